package moves

import (
	"slices"

	"mirnode/internal/trust/position"
	"mirnode/issuers"
	"mirnode/protocol"
	"mirnode/store"
)

// authorityOf returns the key whose present authority decides about a signature. That is the signing
// key, unless it has been replaced since and a successor vouches for its past. A node that joins late
// then needs no quorum for the record. Only the time in the home's log counts for this, because a thief
// of the old key could write any time into a log of their own.
func (s *Service) authorityOf(issuer *issuers.State, key string, positions []store.LogPosition) string {
	atHome := slices.IndexFunc(positions, func(p store.LogPosition) bool {
		origin, err := protocol.ParseOrigin(p.Origin)
		return err == nil && origin.Domain == issuer.Record.Home
	})
	if atHome < 0 || issuer.Anchored(key) {
		return key
	}
	keyring := issuer.Keyring(issuer.Domain)
	signature := position.Signature{Key: key, Logged: s.o.LoggedAt(positions[atHome])}
	if !keyring.Inherited(signature) || !keyring.Speaks(signature) {
		return key
	}
	for _, successor := range issuer.Record.Keys {
		if issuer.Anchored(successor.Fingerprint) && keyring.Leads(successor.Fingerprint, signature) {
			return successor.Fingerprint
		}
	}
	return key
}
