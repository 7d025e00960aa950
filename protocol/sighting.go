package protocol

import (
	"crypto/ed25519"
	"strings"
	"time"
)

// KindDomainSighting is the kind of [DomainSighting].
const KindDomainSighting Kind = "domain-sighting"

// DomainSighting is a node's statement that it showed an issuer as verified by a domain from one
// time to another, because it found the issuer's token there. It must not be changed.
type DomainSighting struct {
	Observer     string // the domain of the node, in lower case
	IssuerID     string
	Domain       string    // in lower case
	Since, Until time.Time // UTC, in whole milliseconds; Since is not after Until
	Issued       time.Time // the signing key must be valid at this time

	statement
}

var domainSightingShape = shape{
	what: "a sighting of a domain", version: "mirDomainSighting",
	required: []string{
		"mirDomainSighting", "observer", "network", "issuerId", "domain", "since", "until", "issuedAt",
		"keyFingerprint", "sig",
	},
}

// ParseDomainSighting parses a sighting of a domain. It does not verify the signature. The error is
// an [*Error] with [InvalidSchema].
func ParseDomainSighting(data []byte) (*DomainSighting, error) {
	r, err := readStatement(data, &domainSightingShape)
	if err != nil {
		return nil, err
	}
	s := &DomainSighting{
		Observer: r.domain("observer"), IssuerID: r.issuerID(), Domain: r.domain("domain"),
		Since: r.moment("since"), Until: r.moment("until"), Issued: r.moment("issuedAt"), statement: r.signed(),
	}
	if s.Until.Before(s.Since) || s.Issued.Before(s.Until) {
		r.fail("", "since, until and issuedAt are not in this order")
	}
	if err := r.err(); err != nil {
		return nil, err
	}
	if err := s.seal(s, r.root.Literal()); err != nil {
		return nil, err
	}
	return s, nil
}

func (s *DomainSighting) write(w *memberWriter) {
	w.text("domain", s.Domain)
	w.time("issuedAt", s.Issued)
	w.text("issuerId", s.IssuerID)
	w.text("keyFingerprint", s.keyFingerprint)
	w.number("mirDomainSighting", 1)
	w.text("network", string(s.network))
	w.text("observer", s.Observer)
	w.signature()
	w.time("since", s.Since)
	w.time("until", s.Until)
}

// Kind returns [KindDomainSighting].
func (s *DomainSighting) Kind() Kind { return KindDomainSighting }

// Signer returns the observer and the fingerprint of its key.
func (s *DomainSighting) Signer() (domain, fingerprint string) { return s.Observer, s.keyFingerprint }

// IssuedAt returns Issued.
func (s *DomainSighting) IssuedAt() time.Time { return s.Issued }

// Terms returns the issuer's ID, the domain, and the [SightingTerm].
func (s *DomainSighting) Terms() []string {
	return []string{s.IssuerID, s.Domain, SightingTerm(s.Observer, s.IssuerID)}
}

// SightingTerm returns the term that finds one observer's sightings of an issuer, and that no other
// node can add to. With a domain in place of the ID, it finds the observer's confirmations that list
// the domain's keys.
func SightingTerm(observer, issuerID string) string { return issuerID + "@" + observer }

// DomainSightingDraft is an unsigned [DomainSighting]. Its times are truncated to milliseconds.
type DomainSightingDraft struct {
	Observer             string
	Network              Network
	IssuerID, Domain     string
	Since, Until, Issued time.Time
}

// Sign signs the sighting. The error is an [*Error], for an invalid draft or key.
func (d DomainSightingDraft) Sign(key ed25519.PrivateKey) (*DomainSighting, error) {
	fingerprint, err := signingFingerprint(key)
	if err != nil {
		return nil, err
	}
	return ParseDomainSighting(signStatement(&DomainSighting{
		Observer: strings.ToLower(d.Observer), IssuerID: d.IssuerID, Domain: strings.ToLower(d.Domain),
		Since: d.Since, Until: d.Until, Issued: d.Issued,
		statement: statement{network: d.Network, keyFingerprint: fingerprint},
	}, key))
}
