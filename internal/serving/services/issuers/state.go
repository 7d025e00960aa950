package issuers

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/internal/serving/trust/anchors"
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
	// Dropped is the domain that still publishes the issuer's token, although the issuer's home has
	// dropped the verification. Domain is then "", because that follows the record.
	Dropped Holding
	// Detail explains who made the statement, and what the last domain check found; it may be
	// "".
	Detail string
	JSON   []byte // the issuer object of answers

	// Withheld is set if the operator withholds the name. JSON and Describe then lack it; Record does not.
	Withheld *client.Withheld

	Namesakes *client.Namesakes // nil if there are none
	Past      []Sighting        // this node's sightings of the issuer that have ended, oldest first

	unchecked  bool              // see client.Issuer.DomainUnchecked
	unanchored bool              // see client.Issuer.AnchorsUnchecked
	hidden     bool              // see client.Verification.ByNamedNodes
	age        age               // of Domain, or else of Dropped
	lent       age               // by an earlier domain; see lendAges
	anchors    *anchors.Set      // nil if no domain has published one of its keys
	registry   *anchors.Registry // has the domains' declarations about keys
	periods    []period          // from the issuer's records
	tenures    []tenure          // one for each period, after closeGaps
	readAt     time.Time         // when Record and periods were read; zero if they must be read again
	generation uint64            // the directory's when the state was rendered

	names   nameHistory // set by encode
	renamed time.Time   // when this node saw the name change while the issuer had its domain, or zero

	party     *party // nil unless the issuer has moved, or has revoked a key without its home
	index     int    // of this ID in party
	afterMove bool   // see AfterMove
}

// Describe returns the issuer object of answers, which JSON has in encoded form.
func (s *State) Describe() client.Issuer {
	r := s.Record
	issuer := client.Issuer{ID: r.ID, Name: r.Name, Status: s.Status, Verified: s.Verified, Home: r.Home}
	issuer.Namesakes, issuer.HasAnchoredKey = s.Namesakes, s.HasAnchoredKey()
	issuer.DomainUnchecked = s.unchecked && !s.afterMove
	issuer.AnchorsUnchecked = s.unanchored
	switch s.By {
	case protocol.ByDomain:
		issuer.Verification = &client.Verification{By: s.By, Domain: s.Domain, Since: s.Since}
		issuer.Verification.FirstSight = s.age.joined(s.lent).firstSight()
		issuer.Verification.ByNamedNodes = s.hidden
		issuer.Verification.InheritedSince = s.lent.since
	case protocol.ByActivity:
		issuer.Verification = &client.Verification{By: s.By, VouchedBy: r.Home, Since: s.Since}
	}
	s.describeMoves(&issuer)
	s.describeNames(&issuer)
	if s.Withheld != nil {
		issuer.Name, issuer.Withheld = "", s.Withheld
	}
	return issuer
}

// issuerObject encodes an issuer with its times in timeFormat.
type issuerObject struct {
	client.Issuer
	Verification *verification `json:"verification"`
	Namesakes    *namesakes    `json:"namesakes,omitzero"`
	FormerNames  []formerName  `json:"formerNames,omitempty"`
	NamedSince   string        `json:"namedSince,omitzero"`
}

type namesakes struct {
	Issuers []namesake `json:"issuers"`
	More    int        `json:"more,omitzero"`
}

type namesake struct {
	client.Namesake
	Since      string `json:"since"`
	NamedSince string `json:"namedSince,omitzero"`
	NamedUntil string `json:"namedUntil,omitzero"`
}

type verification struct {
	client.Verification
	Since          string `json:"since"`
	InheritedSince string `json:"inheritedSince,omitzero"`
}

// sinceTolerance is how much later than the home this node may have confirmed the domain before it
// shows its own time.
const sinceTolerance = 24 * time.Hour

// render combines an issuer's record and periods, which were read at readAt, with what this node
// has seen in DNS. The caller holds mu.
func (d *Directory) render(record *protocol.Issuer, periods []period, readAt time.Time) *State {
	s := &State{
		Record: record, Status: record.Status, Past: d.ended(record.ID),
		periods: periods, readAt: readAt, generation: d.generation.Load(), anchors: d.options.Anchors.Of(record.ID),
		registry: d.options.Anchors,
	}
	s.Withheld = d.options.Withheld.Issuer(record.ID) // after the generation was read
	seen := d.byIssuer[record.ID]
	s.unanchored = seen.lacksAnchors(s.anchors)
	switch {
	case record.VerifiedBy == protocol.ByDomain && seen.confirms(record):
		sighting := seen.sighting()
		s.By, s.Domain, s.SeenAt = protocol.ByDomain, record.Domain, seen.lastSeen
		s.setAge(sighting.age())
		s.renamed = seen.renamed
		s.hidden = seen.hidden
	case record.VerifiedBy == protocol.ByDomain:
		s.Detail = seen.unconfirmedDetail(record, d.postponed.byKey[record.ID])
		s.unchecked = !seen.hasAsked(record) || seen.unreachable
		if s.Status == protocol.IssuerVerified {
			s.Status = protocol.IssuerUnverified
		}
	case record.VerifiedBy == protocol.ByActivity:
		s.By, s.Since = protocol.ByActivity, record.VerifiedAt
		s.Detail = fmt.Sprintf("%s vouches that this issuer was active and undisputed; the issuer has not "+
			"verified a domain",
			record.Home)
	}
	s.Verified = s.Status == protocol.IssuerVerified
	s.Since = asAnswered(s.Since)
	s.tenures = d.tenures(record, d.closeGaps(record.ID, periods), d.options.Now())
	d.keepDropped(s)
	keepsAge := slices.ContainsFunc(s.tenures, func(t tenure) bool { return !t.kept.since.IsZero() })
	if (keepsAge || s.anchors.HasChanges()) && !d.ledger.concerns(record.ID) { // otherwise join does this for all its IDs
		d.lendAges(s)
		d.inherit(record.ID, s.Domain, s.lent)
	}
	s.Namesakes = d.namesakes(s)
	s.encode()
	return s
}

// outdated returns a copy of the state that the cache does not answer with.
func (s *State) outdated() *State {
	old := *s
	old.readAt = time.Time{}
	return &old
}

// encode sets JSON from the other fields.
func (s *State) encode() {
	s.names = s.readNames()
	o := issuerObject{Issuer: s.Describe(), NamedSince: formatted(s.names.since)}
	for _, n := range o.Issuer.FormerNames.List() {
		o.FormerNames = append(o.FormerNames, formerName{n.Name, formatted(n.Since), formatted(n.Until)})
	}
	if v := o.Issuer.Verification; v != nil {
		o.Verification = &verification{
			Verification: *v, Since: v.Since.Format(timeFormat), InheritedSince: formatted(v.InheritedSince),
		}
	}
	if found := o.Issuer.Namesakes; found != nil {
		o.Namesakes = &namesakes{More: found.More}
		for _, n := range found.Issuers {
			o.Namesakes.Issuers = append(o.Namesakes.Issuers, namesake{
				Namesake: n, Since: n.Since.Format(timeFormat),
				NamedSince: formatted(n.NamedSince), NamedUntil: formatted(n.NamedUntil),
			})
		}
	}
	var err error
	if s.JSON, err = json.Marshal(&o); err != nil {
		panic(err) // strings and booleans
	}
	if s.Withheld != nil { // like the name of an unknown issuer; the issuer's own name comes first
		s.JSON = bytes.Replace(s.JSON, []byte(`"name":""`), []byte(`"name":null`), 1)
	}
}

// confirms reports whether the check found what the record claims. A nil check confirms nothing.
func (c *domainCheck) confirms(record *protocol.Issuer) bool {
	return c != nil && c.isConfirmed() && c.domain == record.Domain && c.nonce == record.DomainNonce
}

// hasAsked reports whether a check, which may be nil, has looked for the record's token.
func (c *domainCheck) hasAsked(record *protocol.Issuer) bool {
	return c != nil && c.domain == record.Domain && c.nonce == record.DomainNonce && !c.lastAsked.IsZero()
}

// unconfirmedDetail explains why an issuer is not shown as verified by its domain although its home
// says so. The check and the postponed one may be nil.
func (c *domainCheck) unconfirmedDetail(record *protocol.Issuer, postponed *postponedCheck) string {
	text := fmt.Sprintf("%s says that this issuer verified the domain %s", record.Home, record.Domain)
	name := protocol.VerifyLabel + record.Domain
	switch {
	case postponed != nil && !postponed.isFirst():
		return text + "; this node has no room to check that at present"
	case !c.hasAsked(record):
		return text + "; this node has not asked the domain yet"
	case c.resolverDown:
		return fmt.Sprintf("%s; this node could not check that, because its own DNS resolver did not answer at %s",
			text, c.lastAsked.UTC().Format(timeFormat))
	case c.hidden:
		return text + "; this mirror's DNS resolver may be hiding the domain, and too few named nodes confirm it"
	case c.unreachable:
		return fmt.Sprintf("%s; this node could not ask %s: the domain did not answer at %s",
			text, name, c.lastAsked.UTC().Format(timeFormat))
	default:
		return fmt.Sprintf("%s; this node did not find the issuer's token at %s at %s",
			text, name, c.lastAsked.UTC().Format(timeFormat))
	}
}
