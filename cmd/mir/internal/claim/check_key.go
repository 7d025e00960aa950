package claim

import (
	"time"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/keysource"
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
	if k.KeyStatus, err = c.ends.Of(k.claim); err != nil {
		k.Warning = keysource.Unsaid(err)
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

// withKeyEnd returns the report of `mir lookup` on a claim that the protocol has accepted, if the node says that
// its key has ended. Only then does the node learn the claim's ID. Otherwise it returns nil, as does a nil Checker.
func (c *Checker) withKeyEnd(verdict verifier.Verdict, err error) *verifyReport {
	if c == nil || err != nil || !verdict.Accepted() || keyend.OfClaim(c.ends.OrWarn(verdict.Claim)).First().IsZero() {
		return nil
	}
	c.asking.Lock()
	defer c.asking.Unlock()
	check := c.parsed(verdict.Claim)
	if note, _ := keyend.Judge(check.KeyStatus, check.LoggedAt); note != "" && check.exit() == nil {
		check.Warning = "the node says that " + note
	}
	return check.verifyReport
}
