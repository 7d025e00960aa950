package claim

import (
	"cmp"
	"net/url"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/reading/keyend"
	"mirnode/protocol"
	"mirnode/verifier"
)

// This file judges the key of a claim that the node has not returned.

// judgeKeyNow adds what the node knows about the key of a claim that has no log's time. A revoked or stolen
// key is a rejection, since a thief could otherwise do better by not submitting. If the node cannot tell whether
// the claim was logged in time, there is no verdict. An expiry is only a warning.
func (c *Checker) judgeKeyNow(k *Check) {
	var err error
	if k.KeyStatus, err = AskKey(c.node, k.claim); err != nil {
		k.Warning = "the node has not said whether the key was revoked or reported as stolen: " + cli.FaultOf(err).Message
		return
	}
	note, _ := keyend.Judge(k.KeyStatus, time.Time{})
	if note == "" {
		return
	}
	switch {
	case !keyend.OfClaim(k.KeyStatus).Disowned() || k.Signature != signatureValid:
		k.Warning = "the node says that " + note
	case k.notKept && !k.isDatedAfterItsKey():
		k.Result, k.Error = cli.ResultUnreachable, "the node says that "+note
		k.Hint = "Ask a node that keeps all claims, because the claim may have been logged before its key ended."
	default:
		rejected := verifier.Verdict{Code: protocol.KeyNotFound}
		k.Result, k.Code = rejected.Result(), rejected.Code
		k.Error = "the node says that " + note
		k.KeyRevoked = k.KeyStatus.Status == client.KeyRevoked
	}
}

// isDatedAfterItsKey reports whether no node can have logged the claim before its key ended, because each would
// have refused it as dated in the future.
func (k *Check) isDatedAfterItsKey() bool {
	_, late := keyend.Judge(k.KeyStatus, k.claim.Time().Add(-protocol.ClockSkew))
	return late != nil
}

// AskKey returns the present state of a claim's key, or nil if the node does not know that key. It sends only
// the claim's domain. The error is that of the request.
func AskKey(node *cli.Client, claim *protocol.Claim) (*client.ClaimKey, error) {
	report, _, err := cli.Get[client.KeyReport](node, "/domains/"+url.PathEscape(claim.Host())+"/keys")
	if err != nil {
		return nil, err
	}
	return keyNow(report, claim.KeyFingerprint), nil
}

// keyNow returns the state of a key in a node's report on its domain, or nil if the report lacks that key.
func keyNow(report *client.KeyReport, fingerprint string) *client.ClaimKey {
	var key client.ClaimKey
	for _, published := range report.Keys {
		if published.Fingerprint != fingerprint {
			continue
		}
		key.Status = client.KeyPublished
		if keyend.Published(protocol.DomainKey{Expires: published.Expires}).At(time.Now()) != "" {
			key.ExpiredAt = published.Expires
		}
	}
	if i := slices.IndexFunc(report.KeyFacts, func(f client.KeyFacts) bool { return f.Fingerprint == fingerprint }); i >= 0 {
		facts := report.KeyFacts[i]
		if theft, stolen := facts.Theft(""); stolen {
			key.CompromisedSince = theft.Since
		}
		if !facts.RevokedAt.IsZero() {
			key.Status, key.Since = client.KeyRevoked, facts.RevokedAt
		}
	}
	if key == (client.ClaimKey{}) {
		return nil
	}
	key.Status = cmp.Or(key.Status, client.KeyWithdrawn)
	return &key
}
