package issuers

import (
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/protocol"
)

// timeFormat is the format of times in answers: UTC, with milliseconds.
const timeFormat = "2006-01-02T15:04:05.000Z"

// State is an issuer as this node knows it. It is read-only.
type State struct {
	Record *protocol.Issuer
	// Status is the record's, or UNVERIFIED where the record names a domain that this node has not
	// confirmed.
	Status   protocol.IssuerStatus
	Verified bool // Status is VERIFIED
	// By is "domain" or "activity", or "" where the issuer is not verified. A review does not
	// change it.
	By     string
	Domain string    // the issuer's domain if this node found its token in DNS, else ""
	Since  time.Time // since when it is shown as verified, in whole milliseconds; zero where By is ""
	SeenAt time.Time // when this node last found the token; zero where Domain is ""
	// Detail explains who made the statement, and what the last domain check found; it may be
	// "".
	Detail string
	JSON   []byte // the issuer object of answers

	anchors    []string // fingerprints of keys that the domain publishes
	renderedAt time.Time
}

// Anchored reports whether this node saw that the issuer's own domain publishes the key, so that
// the home's statement is not needed. Only Ed25519 keys can be published, so others are never
// anchored.
func (s *State) Anchored(fingerprint string) bool { return slices.Contains(s.anchors, fingerprint) }

// Describe returns the issuer object of answers, which JSON has in encoded form.
func (s *State) Describe() client.Issuer {
	r := s.Record
	issuer := client.Issuer{ID: r.ID, Name: r.Name, Status: s.Status, Verified: s.Verified, Home: r.Home}
	switch s.By {
	case protocol.ByDomain:
		issuer.Verification = &client.Verification{By: s.By, Domain: s.Domain, Since: s.Since}
	case protocol.ByActivity:
		issuer.Verification = &client.Verification{By: s.By, VouchedBy: r.Home, Since: s.Since}
	}
	return issuer
}

// issuerObject encodes an issuer with the time of its verification in timeFormat.
type issuerObject struct {
	client.Issuer
	Verification *verification `json:"verification"`
}

type verification struct {
	client.Verification
	Since string `json:"since"`
}

// sinceTolerance is how much later than the home this node may have confirmed the domain before it
// shows its own time.
const sinceTolerance = 24 * time.Hour

// render combines the record with this node's check of the domain, which may be nil. It changes
// neither. The time since which an issuer is verified is the record's, so that all nodes give the
// same answer. But a home can write any time into a new log: where this node first confirmed the
// domain more than a day later, it shows that time.
func render(record *protocol.Issuer, seen *domainCheck, now time.Time) *State {
	s := &State{Record: record, Status: record.Status, renderedAt: now}
	switch {
	case record.VerifiedBy == protocol.ByDomain && seen.confirms(record):
		s.By, s.Domain, s.SeenAt = protocol.ByDomain, record.Domain, seen.lastSeen
		s.anchors = slices.Clone(seen.anchors)
		if s.Since = record.VerifiedAt; seen.firstSeen.Sub(record.VerifiedAt) > sinceTolerance {
			s.Since = seen.firstSeen
		}
	case record.VerifiedBy == protocol.ByDomain:
		s.Detail = seen.unconfirmedDetail(record)
		if s.Status == protocol.IssuerVerified {
			s.Status = protocol.IssuerUnverified
		}
	case record.VerifiedBy == protocol.ByActivity:
		s.By, s.Since = protocol.ByActivity, record.VerifiedAt
		s.Detail = fmt.Sprintf("%s vouches that this issuer was active and undisputed; no domain was shown",
			record.Home)
	}
	s.Verified = s.Status == protocol.IssuerVerified
	s.Since = s.Since.UTC().Truncate(time.Millisecond)
	o := issuerObject{Issuer: s.Describe()}
	if v := o.Issuer.Verification; v != nil {
		o.Verification = &verification{Verification: *v, Since: v.Since.Format(timeFormat)}
	}
	var err error
	if s.JSON, err = json.Marshal(&o); err != nil {
		panic(err) // strings and booleans
	}
	return s
}

// confirms reports whether the check found what the record claims. A nil check confirms nothing.
func (c *domainCheck) confirms(record *protocol.Issuer) bool {
	return c != nil && c.isConfirmed() && c.domain == record.Domain && c.nonce == record.DomainNonce
}

// unconfirmedDetail explains why an issuer is not shown as verified by its domain although its home
// says so.
func (c *domainCheck) unconfirmedDetail(record *protocol.Issuer) string {
	text := fmt.Sprintf("%s says that this issuer verified the domain %s", record.Home, record.Domain)
	name := protocol.VerifyLabel + record.Domain
	switch {
	case c == nil || c.domain != record.Domain || c.nonce != record.DomainNonce || c.lastAsked.IsZero():
		return text + "; this node has not asked the domain yet"
	case c.unreachable:
		return fmt.Sprintf("%s; this node could not ask %s: the domain did not answer at %s",
			text, name, c.lastAsked.UTC().Format(timeFormat))
	default:
		return fmt.Sprintf("%s; this node did not find the issuer's token at %s at %s",
			text, name, c.lastAsked.UTC().Format(timeFormat))
	}
}
