package checklist

import (
	"cmp"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/internal/reading/position"
	"mirnode/internal/serving/services/issuers"
	"mirnode/internal/serving/trust/anchors"
)

// Handover is what a published key still has to sign, so that the issuer's earlier statements outlast
// the keys and the domain under which they were made.
type Handover struct {
	Domain  string           // the verified one
	Signers []client.TeamKey // the working keys that it publishes
	// Thefts are the lost keys whose theft the domain has not declared, and Predecessors are the revoked
	// keys for whose past no working key vouches.
	Thefts, Predecessors []Ended
	// Declared are the lost keys whose theft the domain has declared. A later notice corrects the time.
	Declared []Ended
	// From is the domain that the issuer has left without signing the change, or "".
	From string
}

// Ended is a key that has been stolen or revoked.
type Ended struct {
	client.TeamKey
	At time.Time // when it was stolen, or else revoked
}

// AwaitsNotice reports whether a key is among Thefts. Its time is then only the word of whoever
// revoked it, and the signer has to choose the domain's own.
func (h Handover) AwaitsNotice(fingerprint string) bool {
	return slices.ContainsFunc(h.Thefts, func(e Ended) bool { return e.Fingerprint == fingerprint })
}

// State says whether anything is left to sign, and whether there is a key that can sign it.
func (h Handover) State() State {
	return stateOf(len(h.Signers) > 0, len(h.Thefts)+len(h.Predecessors) == 0 && h.From == "")
}

// HandoverOf works out what is left to sign for an issuer with these keys.
func HandoverOf(issuer *issuers.State, keys []client.TeamKey) Handover {
	h := Handover{Domain: issuer.Domain}
	set, keyring := issuer.Anchors(), issuer.Keyring(issuer.Domain)
	for _, key := range keys {
		ended := Ended{key, cmp.Or(LostSince(&key), key.RevokedAt)}
		if ended.At.IsZero() {
			if key.Anchor == client.AnchorDomain {
				h.Signers = append(h.Signers, key)
			}
			continue
		}
		wasAnchored := keyring.Speaks(position.Signature{Key: key.Fingerprint})
		declared := keyring.Stolen(position.Signature{Key: key.Fingerprint, Logged: ended.At})
		undeclared := wasAnchored && !key.CompromisedAt.IsZero() && !declared
		if undeclared {
			h.Thefts = append(h.Thefts, ended)
		}
		if since := keyring.StolenSince(key.Fingerprint); !since.IsZero() {
			h.Declared = append(h.Declared, Ended{key, since})
		}
		// Nodes count the notice of a theft only from a key that vouches for the stolen one.
		if undeclared || set.Stranded(h.Domain, key.Fingerprint, ended.At) {
			h.Predecessors = append(h.Predecessors, ended)
		}
	}
	if before := issuer.DomainsBefore(h.Domain); len(before) > 0 {
		from := before[len(before)-1]
		unknownThere := func(k client.TeamKey) bool { return !set.Vouched(from, k.Fingerprint, anchors.FromNowOn) }
		signers := slices.DeleteFunc(slices.Clone(h.Signers), unknownThere)
		if len(signers) > 0 && !set.Changed(from, h.Domain, time.Time{}) {
			h.From = from
			h.Signers = signers
		}
	}
	return h
}
