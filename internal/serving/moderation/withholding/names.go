package withholding

import (
	"context"
	"math"

	"mirnode/protocol"
)

// nameless reports whether a record has the issuer's ID in place of a name.
func nameless(r *protocol.Issuer) bool { return r.Name == r.ID }

// NameToSign returns the name for the record that follows previous at the issuer's home.
//
// While the name is withheld, that is the issuer's ID. A new record with the name could not be
// handed to any peer, so that none would learn of a suspension or a revoked key. Afterwards it is
// the last name that the issuer had. The error is the store's.
func (l *List) NameToSign(ctx context.Context, previous *protocol.Issuer) (string, error) {
	if l.Issuer(previous.ID) != nil {
		return previous.ID, nil
	}
	name := previous.Name
	if l == nil || !nameless(previous) {
		return name, nil
	}
	_, err := l.o.Store.VisitIssuerRecords(ctx, previous.ID, math.MaxInt, func(r *protocol.Issuer, _ uint64) {
		if name == previous.ID {
			name = r.Name
		}
	})
	return name, err
}
