package client

import (
	"time"
)

// This file has the facts that answers state about an issuer's identity and authority. A node states
// them without judging.

// Namesakes lists the other domain-verified issuers that a reader could take for an issuer.
type Namesakes struct {
	Issuers []Namesake `json:"issuers"`       // those that have been verified longest come first
	More    int        `json:"more,omitzero"` // how many further ones the node knows
}

// Namesake is an issuer of another registrable domain with the same name or a similar domain.
type Namesake struct {
	IssuerID      string    `json:"issuerId"`
	Domain        string    `json:"domain"`
	Name          string    `json:"name"`                   // "" if the node withholds it
	Since         time.Time `json:"since"`                  // since when its domain has been verified
	SameName      bool      `json:"sameName,omitzero"`      // the two names look the same
	SimilarDomain bool      `json:"similarDomain,omitzero"` // the two domains look alike
	// PartOfName is set together with SameName if one name only contains the other, as "Daily Herald
	// Online" contains "The Daily Herald".
	PartOfName bool `json:"partOfName,omitzero"`
	// OrderUnknown means that the answering node came too late to tell which of the two domains was
	// verified first. Since may then be only its first sight of the namesake.
	OrderUnknown bool `json:"orderUnknown,omitzero"`

	// NamedSince is set if the namesake took the shared name after it had verified its domain, and
	// NamedUntil if it has given that name up. Name is always its present name.
	NamedSince time.Time `json:"namedSince,omitzero"`
	NamedUntil time.Time `json:"namedUntil,omitzero"`
	// FormerName is set if the shared name is not the issuer's present name, but this earlier one.
	FormerName string `json:"formerName,omitzero"`
}

// The changes that [LoggedDomain] reports.
const (
	DomainLapsed    = "lapsed"    // the domain no longer publishes the issuer's token
	DomainReplaced  = "replaced"  // the issuer has verified another domain
	DomainSucceeded = "succeeded" // another issuer has verified the domain
	DomainDropped   = "dropped"   // the home has dropped the verification, but the domain still publishes the token
	DomainAdded     = "added"     // the issuer had no verified domain then, and has one now
)

// LoggedDomain is the domain that an issuer held when an assertion was logged. An answer has it only
// if that differs from the issuer's present verification.
type LoggedDomain struct {
	Domain    string    `json:"domain,omitzero"`    // "" if the issuer had none
	Since     time.Time `json:"since,omitzero"`     // since when it had been verified
	Change    string    `json:"change"`             // what has happened since, such as [DomainLapsed]
	ChangedAt time.Time `json:"changedAt,omitzero"` // when the answering node learned of the change
	// Unconfirmed means that the answering node never saw the domain vouch for the issuer, so only the
	// issuer's home says that it did.
	Unconfirmed bool `json:"unconfirmed,omitzero"`
	FirstSight  bool `json:"firstSight,omitzero"` // as in [Verification]

	InheritedSince time.Time `json:"inheritedSince,omitzero"` // as in [Verification]
	// MovedTo is the domain to which the issuer has since moved, if a key of both domains has
	// signed the change. The assertion is then found under both domains.
	MovedTo string `json:"movedTo,omitzero"`
}

// ReportedRevocation is a logged revocation that does not end its assertion, because its key was not
// anchored or had been stolen.
type ReportedRevocation struct {
	At             time.Time `json:"at"`         // when the home logged it, or when a direct one was signed
	Revocation     string    `json:"revocation"` // REVOKED or SUPERSEDED
	Reason         string    `json:"reason,omitzero"`
	KeyFingerprint string    `json:"keyFingerprint"`
}
