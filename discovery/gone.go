package discovery

import (
	"slices"

	"mirnode/protocol"
)

// Gone reports whether the look-up shows that the domain does not publish a key: every channel in
// which the key was last seen has answered without it, and no other channel shows it. If seenIn is
// empty, the key could be anywhere, so both channels must have answered. An undecided key is not gone.
//
// Verdicts, observations, anchors and the status of keys all rest on this one rule
// (docs/spec/protocol.md, When a key is gone).
func (r *Report) Gone(fingerprint string, seenIn []protocol.Channel) bool {
	if r.has(fingerprint) {
		return false
	}
	if slices.Contains(r.Undecided, fingerprint) {
		return false
	}
	if len(seenIn) == 0 {
		return !r.unreachable()
	}
	return !slices.ContainsFunc(seenIn, r.silent)
}

func (r *Report) has(fingerprint string) bool {
	return slices.ContainsFunc(r.Keys, func(k protocol.DomainKey) bool { return k.Fingerprint == fingerprint })
}

// silent reports whether a channel gave no answer.
func (r *Report) silent(channel protocol.Channel) bool {
	if channel == protocol.DNS {
		return r.DNS.Status == StatusUnreachable
	}
	return r.WellKnown.Status == StatusUnreachable
}
