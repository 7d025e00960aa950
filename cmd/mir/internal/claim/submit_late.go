package claim

import (
	"bytes"
	"encoding/json"
	"slices"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/amount"
	"mirnode/verifier"
)

// lateClaims counts the claims that a node has stored after their key had ended. No history counts those.
type lateClaims struct {
	count      int
	anyExpired bool // the key of at least one had expired, which its domain can undo
}

// add looks at how the node has verified a claim that it holds.
func (l *lateClaims) add(flags []string, duplicate bool) {
	hadExpired := slices.Contains(flags, verifier.FlagKeyExpiredSince)
	// A duplicate keeps the flags of its first submission, although the domain may since have moved the expiry.
	if slices.Contains(flags, client.FlagLoggedAfterKeyEnded) || (hadExpired && !duplicate) {
		l.count++
		l.anyExpired = l.anyExpired || hadExpired
	}
}

// addResult does the same as add for one result of a batch.
func (l *lateClaims) addResult(result *submitResult) {
	var verified client.Verified
	hasNoFlags := bytes.Contains(result.Verified, []byte(`"flags":[]`)) // which spares most results the decoding
	if hasNoFlags || json.Unmarshal(result.Verified, &verified) != nil {
		return
	}
	l.add(verified.Flags, result.Duplicate != nil && *result.Duplicate)
}

// warn says that the claims do not count, and what to do. It prints nothing if there are none.
func (l *lateClaims) warn(cmd *cobra.Command) {
	switch {
	case l.count == 0:
	case l.anyExpired:
		cli.Note(cmd, "warning: the node has stored %s that will not count, because the key had expired by then. "+
			"If that key was never stolen, give it a future expiry or none in your mir.json, wait until the node's "+
			"peers have the claims, and then restore the expiry. The manual has the steps, under "+
			`"Claims from another registry".`, amount.Count(l.count, "claim"))
	default:
		cli.Note(cmd, "warning: the node has stored %s that will not count, because the key had been reported as "+
			"stolen or had ended in another way. Sign the claims again with a new key that your domain publishes.",
			amount.Count(l.count, "claim"))
	}
}
