package keyhistory

import (
	"crypto/sha256"
	"fmt"

	"mirnode/protocol"
	"mirnode/store"
)

// Twins is a set of claims, in which two claims are the same if they agree in every member but keyFingerprint
// and sig. One key would have made one claim of them, so a history counts them once. Different spellings stay
// apart, because otherwise a second key could lower a count.
type Twins map[[16]byte]bool

// Add adds a claim, and reports whether the set had neither that claim nor a twin of it.
func (t Twins) Add(r *store.Record) (isNew bool) {
	before := len(t)
	t[content(r)] = true
	return len(t) > before
}

// Has reports whether the set has a claim or a twin of it.
func (t Twins) Has(r *store.Record) bool { return len(t) > 0 && t[content(r)] }

func content(r *store.Record) [16]byte {
	c, err := protocol.ParseClaim(r.Raw)
	if err != nil {
		return [16]byte(r.RecordHash[:]) // it has no twin
	}
	sum := sha256.Sum256(fmt.Appendf(nil, "%s %s %s %s %s", c.Domain, c.Subject, c.Type, c.Timestamp, c.Metadata()))
	return [16]byte(sum[:])
}

// mayHaveTwins reports whether a domain has signed a subject's claims with more than one key.
func mayHaveTwins(signers []store.Signer) bool {
	keys := make(map[string]string, len(signers))
	for _, s := range signers {
		if other, found := keys[s.Domain]; found && other != s.Fingerprint {
			return true
		}
		keys[s.Domain] = s.Fingerprint
	}
	return false
}
