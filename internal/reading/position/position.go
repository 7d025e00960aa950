// Package position decides what each domain says about a file, and in which order a reader hears it.
// Nodes, pages and commands only render its result. It is pure, so a reader can repeat the decision
// on proved records and their own DNS answers.
//
// # The rules
//
//  1. A domain's position depends only on its own keys. An assertion, a revocation or a content code
//     counts for the domain if the domain vouched for the key when the record was logged. What the
//     issuer's home says about it changes neither the position nor its place (keys.go, Decide).
//  2. Others add sentences, and never replace one. The domain that the reader asked about leads, and
//     otherwise the one that has been verified longest (arrange.go). A link to a statement puts its
//     speaker before them (speaker.go).
//  3. "Nothing" needs full knowledge, so the result says if records may be missing.
//
// # From records to an answer
//
// [Decide] applies the first rule to signed records, whose signatures the caller has verified.
// [Arrange] is its second half, and gives the member "positions" of the API. testdata/vectors.json
// holds other implementations to the same results.
//
// [Weigh] turns the [Evidence] of a look-up, whether proved or not, into the one [Answer] that every
// reader gets: whose the file is, what else is said about it, and how well each statement's file
// matches. To tell readers a new fact, add it to Answer here, and give it a text in package words.
package position

import (
	"slices"
	"time"

	"mirnode/client"
	"mirnode/protocol"
)

// Input has the facts about one file. A zero time means that something has not happened, or that its
// time is not known.
type Input struct {
	Asked      string      `json:"asked,omitzero"` // the domain that the reader asked about, in lower case
	Issuers    []Issuer    `json:"issuers"`
	Statements []Statement `json:"statements"`
	// Coverage is a state of [client.Coverage]. Anything but "current" and "" makes the result incomplete.
	Coverage string `json:"coverage,omitzero"`
}

// Issuer is an issuer together with a domain that has published its token. An issuer that has held
// several domains is listed once for each.
type Issuer struct {
	ID     string    `json:"id"`              // the same for all IDs of an issuer that has moved
	Domain string    `json:"domain,omitzero"` // "" for none
	Since  time.Time `json:"since,omitzero"`  // since when the domain has been verified
	// FirstSight means that Since is only when the caller first looked, so the true time may be earlier.
	FirstSight bool `json:"firstSight,omitzero"`
	// MovedTo is the domain to which the issuer has moved from this one with its own signature.
	MovedTo string `json:"movedTo,omitzero"`
	// Status is what the home says. It matters only among issuers without a domain.
	Status protocol.IssuerStatus `json:"status,omitzero"`
	// Keys has those of the issuer's keys that the domain has published, revoked or declared stolen.
	Keys         []Key         `json:"keys,omitempty"`
	Endorsements []Endorsement `json:"endorsements,omitempty"`
	// Reported has, by fingerprint, since when the issuer's record says that others had a key. A home
	// can invent that, so it only causes a caution.
	Reported map[string]time.Time `json:"reported,omitempty"`
}

// Signature is a key's verified signature on a record.
type Signature struct {
	Key    string    `json:"key"`    // the key's fingerprint
	Logged time.Time `json:"logged"` // when the record was logged; never the time that its signer wrote
}

// Statement is an assertion with the records that amend it.
type Statement struct {
	ID     string `json:"id"`
	Issuer string `json:"issuer"`
	// Domain is the one that the issuer held when the assertion was logged. It counts only if Issuers
	// has the issuer with this domain.
	Domain   string                 `json:"domain,omitzero"`
	Type     protocol.AssertionType `json:"type"`
	Disputes string                 `json:"disputes,omitzero"` // the ID of the assertion that it names
	Signature
	Revocations []Signature `json:"revocations,omitempty"` // in the order of the log
	// KeysRemoved means that the domain used to publish keys of the issuer, although Issuer.Keys has none.
	KeysRemoved bool `json:"keysRemoved,omitzero"`

	// Similar is the hash of the file that the assertion is about, if that file only looks like the one
	// in question. Code is then the signature on the content code that says so.
	Similar string    `json:"similar,omitzero"`
	Code    Signature `json:"code,omitzero"`
}

// Finding is what the first rule makes of a statement.
type Finding struct {
	ID       string                 `json:"id"`
	Issuer   string                 `json:"-"`
	Type     protocol.AssertionType `json:"-"`
	Disputes string                 `json:"-"`
	Similar  string                 `json:"-"`
	Logged   time.Time              `json:"-"`

	Domain     string                `json:"domain,omitzero"`
	MovedTo    string                `json:"-"`
	Since      time.Time             `json:"-"`
	FirstSight bool                  `json:"-"`
	Status     protocol.IssuerStatus `json:"-"`

	Anchor     string `json:"anchor"` // client.AnchorDomain, client.AnchorEndorsement or client.AnchorHome
	EndorsedBy string `json:"endorsedBy,omitzero"`
	// Unconfirmed means that the domain vouches for other keys of the issuer, but not for this one. The
	// statement is then not the domain's.
	Unconfirmed bool `json:"unconfirmed,omitzero"`
	// Stolen means that it was logged after the time from which the domain says that others had the key.
	Stolen bool `json:"stolen,omitzero"`
	// Caution means that the statement, its content code or its withdrawal was logged during a theft
	// that the domain or the home has declared.
	Caution bool `json:"caution,omitzero"`

	Withdrawn bool `json:"withdrawn,omitzero"`
	// Ignored is how many of the statement's revocations do not count. They are the first ones, so the
	// next one is the withdrawal.
	Ignored int `json:"ignored,omitzero"`

	tenure tenure
	lost   bool // the issuer no longer holds the domain for which the statement speaks
	// holderUntil is when the statement's holder lost the domain, in Unix milliseconds, or 0. noteHolders sets it.
	holderUntil int64

	// said has the statement's words and its match. Only Weigh knows them, so it is nil otherwise.
	said *Said
}

// Result is the decision about one file.
type Result struct {
	// Findings are in the order of the statements. They lack those about similar files that are
	// withdrawn, or whose content code does not count.
	Findings   []Finding         `json:"findings"`
	Positions  []client.Position `json:"positions"` // in reading order
	Incomplete bool              `json:"incomplete"`
}

// Decide returns the position of each domain. The order of the input does not affect the positions.
func Decide(in Input) Result {
	type holder struct{ id, domain string }
	issuers, keyrings := map[holder]Issuer{}, map[holder]*Keyring{}
	for _, issuer := range in.Issuers {
		of := holder{issuer.ID, issuer.Domain}
		issuers[of], keyrings[of] = issuer, NewKeyring(issuer.Keys, issuer.Endorsements)
	}
	findings := []Finding{}
	for _, s := range in.Statements {
		of := holder{s.Issuer, s.Domain}
		issuer, keys := issuers[of], keyrings[of]
		found := find(&s, &issuer, keys)
		if s.Similar == "" || !found.Withdrawn && keys.MayExtend(s.Signature, s.Code) {
			findings = append(findings, found)
		}
	}
	return Result{
		Findings: findings, Positions: append([]client.Position{}, Arrange(findings, in.Asked)...),
		Incomplete: in.Coverage != "" && in.Coverage != client.CoverageCurrent,
	}
}

// find applies the first rule to a statement.
func find(s *Statement, issuer *Issuer, keys *Keyring) Finding {
	f := Finding{
		ID: s.ID, Issuer: s.Issuer, Type: s.Type, Disputes: s.Disputes, Similar: s.Similar, Logged: s.Logged,
		Domain: issuer.Domain, Since: issuer.Since, FirstSight: issuer.FirstSight, Status: issuer.Status,
		Stolen: keys.Stolen(s.Signature), Ignored: len(s.Revocations), MovedTo: issuer.MovedTo,
	}
	f.Anchor, f.EndorsedBy = keys.Anchor(s.Signature)
	f.Unconfirmed = f.Domain != "" && f.Anchor == client.AnchorHome && (keys.HasPublished() || s.KeysRemoved)

	doubted := func(signature Signature) bool {
		return keys.Stolen(signature) || Compromised(issuer.Reported[signature.Key], signature.Logged)
	}
	f.Caution = doubted(s.Signature) || s.Similar != "" && doubted(s.Code)
	ends := func(revocation Signature) bool { return keys.MayEnd(s.Signature, revocation) }
	if first := slices.IndexFunc(s.Revocations, ends); first >= 0 {
		f.Withdrawn, f.Ignored = true, first
		f.Caution = f.Caution || doubted(s.Revocations[first])
	}
	return f
}
