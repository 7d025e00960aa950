package timeline

import (
	"maps"
	"slices"
	"time"

	"mirnode/client"
)

// An owner must always be able to undo a thief's notice. Usually a successor of its signer corrects the date.
// Where there is none, revoking the signer cancels the notice instead. This file says how far that goes.

// cancelWithin is how long after its removal or expiry a key's revocation still cancels its notices. Whoever
// finds the key later cannot undo a repair with it.
const cancelWithin = 30 * 24 * time.Hour

// tooLateToCancel reports whether a revocation at a time leaves a key's notices alone, given when the key was
// removed or expired, which may be zero.
func tooLateToCancel(unpublished, at time.Time) bool {
	return !unpublished.IsZero() && at.Sub(unpublished) > cancelWithin
}

func (j *judge) revokedInTime(signer string) bool {
	revoked := j.declared.revoked(signer)
	return !revoked.IsZero() && !tooLateToCancel(j.Unpublished(signer), revoked)
}

// correctable returns the part of a notice's scope in which a successor of its signer could correct it.
func (j *judge) correctable(n *notice) scope {
	hasSuccessor := func(by ...relation) bool {
		return slices.ContainsFunc(follow(by, n.Other)[1:], func(key string) bool {
			return key != n.key && j.keys[key].seen && !j.disowned[key] // a thief can make the stolen key a successor
		})
	}
	if hasSuccessor(j.linked) {
		return n.scope
	}
	issuers := slices.Clone(n.scope.issuers)
	if n.scope.all {
		issuers = slices.Sorted(maps.Keys(j.inIssuer))
	}
	return scope{
		issuers: slices.DeleteFunc(issuers, func(id string) bool { return !hasSuccessor(j.linked, j.inIssuer[id]) }),
		notices: n.scope.notices && hasSuccessor(j.succeeded),
	}
}

// revocationCancels returns what revoking its signer now would do to a notice that counts.
func (j *judge) revocationCancels(n *notice) string {
	if n.basis == client.BasisOlder || j.keys[n.Other].longGone || !j.declared.revoked(n.Other).IsZero() {
		return ""
	}
	switch left := j.correctable(n); {
	case !left.hasRecords():
		return client.CancelsAll
	case left.all != n.scope.all || len(left.issuers) < len(n.scope.issuers):
		return client.CancelsPart
	}
	return ""
}
