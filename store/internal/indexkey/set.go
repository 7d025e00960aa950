package indexkey

import (
	"time"

	"mirnode/protocol"
	"mirnode/store/internal/envelope"
)

// Set has the index keys of a record: three of a claim, two of a key observation, up to three of an
// assertion, one of a revocation, an edit, an issuer record and a content code, none of others.
type Set struct {
	// of a claim: subject, domain, domain and type; of an observation: see ObservedBy, without and
	// with the key
	IndexKeys [3]uint64
	Count     int
	Attribute uint64 // of the first
	At        time.Time
	// Active: the first is the artifact's, of an assertion that is active as far as is known.
	Active bool
}

// Keys returns the keys of the record with this sequence; the first Count of them are set.
func (t *Set) Keys(seq uint64) [3]Key {
	at := At(t.At, seq)
	first := at
	if t.Active {
		first = at.ActiveKey()
	}
	return [3]Key{{t.IndexKeys[0], first}, {t.IndexKeys[1], at}, {t.IndexKeys[2], at}}
}

// Entries returns the keys as entries, the first with its attribute.
func (t *Set) Entries(seq uint64) [3]Entry {
	keys := t.Keys(seq)
	return [3]Entry{{Key: keys[0], Attribute: t.Attribute}, {Key: keys[1]}, {Key: keys[2]}}
}

// OfClaim returns the keys of a claim.
func (h Hasher) OfClaim(c *protocol.Claim) Set {
	return h.OfClaimTexts(c.Subject, c.Host(), c.Type, c.Time())
}

// OfClaimTexts returns the keys of a claim with these texts and this time. host is in lower case.
func (h Hasher) OfClaimTexts(subject, host, typ string, at time.Time) Set {
	domain := h.indexKey(byDomain, host)
	return Set{
		IndexKeys: [3]uint64{h.indexKey(bySubject, subject), domain, h.indexKey(byDomainAndType, host, typ)}, Count: 3,
		Attribute: domain&domainAttribute | h.indexKey(byType, typ)&typeAttribute,
		At:        at,
	}
}

// OfObservation returns the keys of a key observation.
func (h Hasher) OfObservation(o *protocol.Observation) Set {
	one := h.ObservedBy(o.Observer, o.Domain, o.Key.Fingerprint)
	return Set{IndexKeys: [3]uint64{h.ObservedBy(o.Observer, o.Domain), one}, Count: 2, At: o.LastSeen}
}

// OfAssertion returns the keys of an assertion. The caller sets their time, and calls AddHome.
func (h Hasher) OfAssertion(f *envelope.AssertionFacts) Set {
	t := Set{
		IndexKeys: [3]uint64{h.Artifact(&f.Artifact), h.Issuer(string(f.Issuer))}, Count: 2,
		Attribute: h.issuerAttributes(f.Issuer, f.Type), Active: true,
	}
	if string(f.Type) == string(protocol.NotIssuedBy) {
		t.IndexKeys[1] = h.Denials(string(f.Issuer))
	}
	if f.Successor {
		t.IndexKeys[2], t.Count = h.AmendedBy(&f.Supersedes, f.Issuer), 3
	} else { // a successor's artifact is found through its predecessor
		t.IndexKeys[2], t.Count = h.ArtifactPrefix(&f.Artifact), 3
	}
	return t
}

// OfRevocation returns the key of an issuer's revocation of the assertion with this hash in its ID.
// The caller sets its time.
func (h Hasher) OfRevocation(id *[32]byte, issuer []byte) Set {
	return Set{IndexKeys: [3]uint64{h.AmendedBy(id, issuer)}, Count: 1, Attribute: RevocationAttribute}
}

// OfEdit returns the key of an issuer's edit of the assertion with this hash in its ID.
func (h Hasher) OfEdit(id *[32]byte, issuer []byte, sequence uint64) Set {
	return Set{IndexKeys: [3]uint64{h.EditedBy(id, issuer)}, Count: 1, At: BySequence(sequence)}
}

// OfIssuer returns the key of an issuer record.
func (h Hasher) OfIssuer(id string, sequence uint64) Set {
	return Set{IndexKeys: [3]uint64{h.IssuerRecord(id)}, Count: 1, At: BySequence(sequence)}
}

// OfCode returns the key of a content code, or of a record of further codes.
func (h Hasher) OfCode(p *protocol.ContentCodePayload) Set {
	by := byte(byCoded)
	if p.Further != nil {
		by = byFurtherCoded
	}
	return Set{IndexKeys: [3]uint64{h.hashed(by, &p.Artifact, []byte(p.IssuerID))}, Count: 1, At: p.Time}
}
