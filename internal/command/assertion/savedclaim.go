package assertion

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"mirnode/assertions/proof"
	"mirnode/client"
	"mirnode/internal/command/cli"
	"mirnode/internal/trust/keyend"
	"mirnode/protocol"
)

// openKeyEnd begins the line about what no saved proof of a claim can show.
const openKeyEnd = "that its key has not been revoked or stolen"

// verifySavedClaim verifies the claim in a saved proof, and says what has become of its key.
func verifySavedClaim(
	cmd *cobra.Command, saved *proof.SavedClaim, retired proof.RetiredKeys, network protocol.Network,
	keys proof.DomainKeys,
) (*assertionReport, *cli.Exit) {
	r := new(assertionReport)
	source := refreshKeyFacts(cmd, saved)
	c, logged, err := saved.VerifyRetired(cmd.Context(), network, keys, retired)
	note, late := keyend.Judge(saved.Key, saved.LoggedAt)
	if rejection, ok := errors.AsType[*protocol.Error](err); ok && late != nil && c != nil && rejection.Code == late.Code {
		rejection.Message, rejection.Hint = source+" says that "+late.Message, late.Hint
		r.keyEnded = true
	}
	if err != nil {
		return r.conclude(err)
	}
	r.ClaimID, r.Type, r.Key = c.ID(), c.Type, c.KeyFingerprint
	r.Proved = []string{fmt.Sprintf("%s signed %s about the subject %s, dated %s.", c.Host(), c.Type, c.Subject,
		cli.FormatTime(c.Time()))}
	r.Open = []string{"that what the domain says is true"}
	if logged != nil {
		r.Origin, r.Index, r.LoggedAt = logged.Origin, &logged.Index, logged.At
		r.Proved = append(r.Proved, fmt.Sprintf("It is entry %d in the log %s.", logged.Index, logged.Origin))
	}
	if logged != nil && logged.Undated {
		r.doubtful = true
		r.Open = append(r.Open, "when it was logged: the log's key has expired, and whoever still has it can backdate an entry")
	}
	if note != "" {
		r.Changed = append(r.Changed, source+" says that "+note)
	} else if hasExpired(c, keys) {
		r.Changed = append(r.Changed, "its key has expired, and whoever still has it can backdate a claim")
	}
	r.Open = append(r.Open, openKeyEnd+": to ask a node, run mir claim get "+c.ID()+" --verify"+sameMirrorFlag(cmd))
	return r.conclude(nil)
}

// refreshKeyFacts replaces the file's facts about the claim's key with those of the node that the user has
// named, which may know of a later theft or of a correction. It returns whose facts they are.
func refreshKeyFacts(cmd *cobra.Command, saved *proof.SavedClaim) (source string) {
	const file = "the node that saved the file"
	offline := cli.Flag(cmd, flagSavedKeys) == "true" || cli.Flag(cmd, cli.FlagLogKey) != ""
	claim, err := protocol.ParseClaim([]byte(saved.Record))
	if err != nil || offline || !cli.NamesNode(cmd) {
		return file
	}
	node, err := cli.NewReader(cmd)
	if err != nil {
		return file
	}
	stored, _, err := cli.Get[client.StoredClaim](node, "/claims/"+claim.ID())
	if err != nil || stored.Key == nil {
		return file // the report says that a later end is not ruled out
	}
	saved.Key, saved.LoggedAt = stored.Key, stored.LoggedAt
	return node.Base.Host
}

// hasExpired reports whether a claim's domain publishes its key with an expiry that has passed.
func hasExpired(c *protocol.Claim, keys proof.DomainKeys) bool {
	published, _ := keys(c.Host()) // the verification has just found them
	return slices.ContainsFunc(published, func(key protocol.DomainKey) bool {
		return key.Fingerprint == c.KeyFingerprint && keyend.Published(key).At(time.Now()) != ""
	})
}
