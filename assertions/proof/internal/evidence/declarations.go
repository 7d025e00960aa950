package evidence

import (
	"crypto/ed25519"
	"slices"

	"mirnode/protocol"
)

// Declarations are records that one key has signed, and that need no list. Nothing shows that the
// node has sent them all, and whoever has the key today can have added some.
type Declarations struct {
	Endorsements []*protocol.Endorsement
	Predecessors []*protocol.Predecessor
	Changes      []*protocol.DomainChange
	Revocations  []*protocol.KeyRevocation // of the key itself
	Notices      []*protocol.KeyCompromise
	Links        []*protocol.KeySuccession // from earlier keys to this one
	Withdrawals  []*protocol.DirectRevocation
}

// signerOf returns the fingerprint that a declaration names, or "" for other records.
func signerOf(record protocol.Record) (fingerprint string) {
	switch r := record.(type) {
	case *protocol.Endorsement:
		return r.KeyFingerprint
	case *protocol.Predecessor:
		return r.KeyFingerprint
	case *protocol.DomainChange:
		return r.KeyFingerprint
	case *protocol.DirectRevocation:
		return r.KeyFingerprint
	case *protocol.KeyRevocation:
		return r.Fingerprint
	case *protocol.KeySuccession:
		return r.Fingerprint
	case *protocol.KeyCompromise:
		_, fingerprint = r.Signer()
	}
	return fingerprint
}

// DeclaredBy returns the declarations that verify with a key, in the reader's network.
func (s *Store) DeclaredBy(key *protocol.IssuerKey) Declarations {
	d, known := s.declared[key.Fingerprint]
	if known {
		return d
	}
	for _, record := range s.unverified[key.Fingerprint] {
		switch r := record.(type) {
		case *protocol.Endorsement:
			d.Endorsements = appendIf(d.Endorsements, r, r.SignedBy(key))
		case *protocol.Predecessor:
			d.Predecessors = appendIf(d.Predecessors, r, r.SignedBy(key))
		case *protocol.DomainChange:
			d.Changes = appendIf(d.Changes, r, r.SignedBy(key))
		case *protocol.DirectRevocation:
			d.Withdrawals = appendIf(d.Withdrawals, r, key.Verify(r.Signed, r.Signature()))
		case *protocol.KeyRevocation: // its parser has verified it
			d.Revocations = appendIf(d.Revocations, r, r.Network() == s.reader.Network)
		case *protocol.KeySuccession: // its parser has verified both signatures
			d.Links = appendIf(d.Links, r, r.Network() == s.reader.Network)
		case *protocol.KeyCompromise:
			valid := r.Network() == s.reader.Network && key.Verify(r.Canonical(), r.Signature())
			d.Notices = appendIf(d.Notices, r, valid)
		}
	}
	s.declared[key.Fingerprint] = d
	return d
}

// DeclaredByDomain returns the declarations that verify with a key which a domain publishes.
func (s *Store) DeclaredByDomain(public ed25519.PublicKey) Declarations {
	key, err := protocol.NewIssuerKey(protocol.Ed25519, public)
	if err != nil {
		return Declarations{}
	}
	return s.DeclaredBy(&key)
}

// Lineage returns the fingerprints of the keys that a domain's key continues, directly or not.
func (s *Store) Lineage(domain string, public ed25519.PublicKey) (earlier []string) {
	keys := []ed25519.PublicKey{public}
	for i := 0; i < len(keys); i++ { // the list grows
		for _, link := range s.DeclaredByDomain(keys[i]).Links {
			if link.Domain == domain && !slices.Contains(earlier, link.PreviousFingerprint) {
				earlier = append(earlier, link.PreviousFingerprint)
				keys = append(keys, link.Previous)
			}
		}
	}
	return earlier
}

func appendIf[T any](list []T, record T, valid bool) []T {
	if valid {
		return append(list, record)
	}
	return list
}
