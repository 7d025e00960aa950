package assertion

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"mirnode/assertions/proof"
	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/keysource"
	"mirnode/internal/reading/keyend"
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
	source, node := "the node that saved the file", namedNode(cmd)
	refreshed := node != nil && refreshKeyFacts(node, saved)
	if refreshed {
		source = node.Base.Host
	}
	c, logged, err := saved.VerifyRetired(cmd.Context(), network, keys, retired)
	note, late := keyend.Judge(saved.Key, saved.LoggedAt)
	if err == nil && node != nil && !refreshed {
		// Even a node that lacks the claim knows these. Without it, the report leaves a later end open.
		now, _ := keysource.NewEnds(cmd, node).Of(c)
		if key := keysource.Disowned(now); key != nil {
			source = node.Base.Host
			if note, late = judgeProved(key, logged); late != nil {
				err = late
			}
		}
	}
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
	r.Open = append(r.Open, openKeyEnd+": to ask a node, run "+cli.Suggested(cmd, "mir claim get "+c.ID()+" --verify"))
	return r.conclude(nil)
}

// namedNode returns the node that the user has named, or nil if there is none or the proof is checked offline.
func namedNode(cmd *cobra.Command) *cli.Client {
	offline := cli.Flag(cmd, flagSavedKeys) == "true" || cli.Flag(cmd, cli.FlagLogKey) != ""
	if offline || !cli.NamesNode(cmd) {
		return nil
	}
	node, err := cli.NewReader(cmd)
	if err != nil {
		return nil
	}
	return node
}

// refreshKeyFacts replaces the file's facts about the claim's key with those of a node, which may know of a later
// theft or of a correction. It reports whether the node had them.
func refreshKeyFacts(node *cli.Client, saved *proof.SavedClaim) bool {
	c, err := protocol.ParseClaim([]byte(saved.Record))
	if err != nil {
		return false
	}
	stored, _, err := cli.Get[client.StoredClaim](node, "/claims/"+c.ID())
	if err != nil || stored.Key == nil {
		return false
	}
	saved.Key, saved.LoggedAt = stored.Key, stored.LoggedAt
	return true
}

// judgeProved is keyend.Judge for a revoked or stolen key, as of the time in a proof's receipt. A proof without a
// receipt is rejected, since a thief could otherwise do better by not submitting.
func judgeProved(key *client.ClaimKey, logged *proof.Logged) (note string, rejection *protocol.Error) {
	if logged != nil && !logged.Undated {
		return keyend.Judge(key, logged.At)
	}
	note, _ = keyend.Judge(key, time.Time{})
	if logged == nil {
		return "", &protocol.Error{Code: protocol.KeyNotFound, Message: note}
	}
	return note, nil
}

// hasExpired reports whether a claim's domain publishes its key with an expiry that has passed.
func hasExpired(c *protocol.Claim, keys proof.DomainKeys) bool {
	published, _ := keys(c.Host()) // the verification has just found them
	return slices.ContainsFunc(published, func(key protocol.DomainKey) bool {
		return key.Fingerprint == c.KeyFingerprint && keyend.Published(key).At(time.Now()) != ""
	})
}
