package client

import (
	"slices"
	"time"
)

// The values of [Theft.Basis].
const (
	// BasisLinked means that links lead from the stolen key to the signer.
	BasisLinked = "linked"
	// BasisVouching means that the signer vouches for the stolen key's past within an issuer.
	BasisVouching = "vouching"
	// BasisOlder means that the domain published the signer first.
	BasisOlder = "older"
)

// The values of [Theft.RevocationCancels].
const (
	// CancelsAll means that the notice would no longer count for any record.
	CancelsAll = "all"
	// CancelsPart means that the notice would go on counting only for the records of those issuers in
	// which a successor vouches for the signer, and so not for claims.
	CancelsPart = "part"
)

// Theft is a compromise notice that counts at a node.
type Theft struct {
	// Since is when the key ended. For [BasisOlder], it can be later than the date in the notice.
	Since    time.Time `json:"since"`
	LoggedAt time.Time `json:"loggedAt"`
	SignedBy string    `json:"signedBy"` // the fingerprint of the notice's key
	Basis    string    `json:"basis"`    // why that key may sign the notice, such as [BasisLinked]
	// Issuers has the IDs of the only issuers whose records the notice covers. If it is empty, the notice
	// covers all that the key has signed, including claims.
	Issuers []string `json:"issuers,omitempty"`
	// RevocationCancels says what would happen to the notice if its signer were revoked now: [CancelsAll],
	// [CancelsPart], or "" for nothing.
	RevocationCancels string `json:"revocationCancels,omitempty"`
}

// Theft returns the notice that dates the key's theft for the records of an issuer, or for claims if
// issuerID is "". Facts that were saved before version 0.9 have no Thefts, so their notices decide.
func (f KeyFacts) Theft(issuerID string) (theft Theft, stolen bool) {
	if f.Thefts == nil {
		return f.theftByNotices()
	}
	for _, t := range slices.Backward(f.Thefts) {
		if len(t.Issuers) == 0 || slices.Contains(t.Issuers, issuerID) {
			return t, true
		}
	}
	return Theft{}, false
}

func (f KeyFacts) theftByNotices() (theft Theft, stolen bool) {
	for _, n := range slices.Backward(f.Compromises) {
		if !n.Counts() {
			continue
		}
		theft = Theft{Since: n.Since, LoggedAt: n.LoggedAt, SignedBy: n.SignedBy, Basis: BasisOlder}
		if n.Linked {
			theft.Basis = BasisLinked
			theft.RevocationCancels = CancelsAll
		}
		return theft, true
	}
	return Theft{}, false
}
