package keyend

import (
	"time"

	"mirnode/client"
	"mirnode/protocol"
)

// This file applies what a node says about a claim's key. That can only weaken a verdict, so a reader
// need not trust the node for it.

// OfClaim returns the ends in a node's facts about a claim's key, which may be nil.
func OfClaim(k *client.ClaimKey) Ends {
	if k == nil {
		return Ends{}
	}
	e := Ends{Stolen: k.CompromisedSince, Expired: k.ExpiredAt}
	if k.Status == client.KeyRevoked {
		e.Revoked = JustAfter(k.Since)
	} else {
		e.Withdrawn = JustAfter(k.Since)
	}
	return e
}

// describe completes the words "The key", for a cause that applies.
func (e Ends) describe(cause Cause) string {
	format := func(t time.Time) string { return t.UTC().Format(time.RFC3339) }
	switch cause {
	case Stolen:
		return "is reported as stolen since " + format(e.Stolen)
	case Revoked:
		return "was revoked at " + format(e.Revoked)
	case Withdrawn:
		return "was withdrawn at " + format(e.Withdrawn)
	case Expired:
		return "has counted as expired since " + format(e.Expired)
	}
	return "has ended"
}

// Judge takes a node's facts about a claim whose signature is valid. They may be nil, and logged is zero
// if no log is known to have the claim. The result is a rejection if the claim was logged after its key
// had ended, a note if the key has ended otherwise, and else nothing.
func Judge(k *client.ClaimKey, logged time.Time) (note string, rejection *protocol.Error) {
	ends := OfClaim(k)
	cause := ends.At(logged)
	flagged := k != nil && k.LoggedAfterEnd
	switch {
	case flagged || (cause != "" && !logged.IsZero()):
		rejection = &protocol.Error{
			Code: protocol.KeyNotFound, Message: "its key " + ends.describe(cause) + ", and the claim was logged later",
			Hint: "Somebody else may have made this claim. If it is genuine, its domain can sign it again with a new key.",
		}
		if cause == Expired {
			rejection.Code = protocol.KeyExpired
		}
		return "", rejection
	case cause != "":
		return "its key " + ends.describe(cause) + ", and nothing shows that the claim was made earlier", nil
	case !ends.First().IsZero():
		return "its key " + ends.describe(ends.At(time.Time{})) + ", but the claim was logged earlier", nil
	}
	return "", nil
}
