package client

import "time"

// EventKeys are the keys with which an issuer's home signs the events of the issuer's domain.
type EventKeys struct {
	IssuerID string     `json:"issuerId" answer:"required"`
	Domain   string     `json:"domain" answer:"required"`
	Keys     []EventKey `json:"keys" answer:"required"` // oldest first; two while one is being replaced
	Next     string     `json:"next"`                   // what to do next, for people
	// Visibility is EventsPrivate or EventsPublic, and applies to future events.
	Visibility string `json:"visibility,omitempty"`
	// SecretState is one of the Secret constants. It is empty if the node has no subject secret for the
	// domain, and in the answers of earlier releases.
	SecretState string `json:"secretState,omitempty"`
	// Warning is set only by nodes before 1.0, while events are public because the issuer has not chosen.
	Warning string `json:"warning,omitempty"`
}

// EventKey is one of them, with the TXT record that the domain publishes.
type EventKey struct {
	Fingerprint    string    `json:"fingerprint"`
	State          string    `json:"state"` // published, missing, or unknown if the domain does not answer
	PublishedSince time.Time `json:"publishedSince,omitzero"`
	CreatedAt      time.Time `json:"createdAt"`
	Name           string    `json:"name"`
	Value          string    `json:"value"`
	Record         string    `json:"record"` // in the form of a zone file
}

// WithdrawnEvents is the answer to the withdrawal of an issuer's event keys.
type WithdrawnEvents struct {
	IssuerID  string `json:"issuerId" answer:"required"`
	Withdrawn bool   `json:"withdrawn" answer:"required"`
}

// ExportedEventKeys are the private keys for a domain's events, as PEM. They are secret.
type ExportedEventKeys struct {
	Domain      string   `json:"domain"`                        // "" if the request has forErasure
	PrivateKeys []string `json:"privateKeys" answer:"required"` // in the order of EventKeys.Keys
	// ErasureKeys takes the place of both if the request has forErasure, which nodes before 1.0 refuse.
	// It has the keys of each present or earlier domain with public events, the oldest key of a domain first.
	ErasureKeys []ErasureKey `json:"erasureKeys,omitzero"`
}

// ErasureKey is a private key that may be needed to erase a domain's public events.
type ErasureKey struct {
	Domain     string `json:"domain"`
	PrivateKey string `json:"privateKey"` // as PEM
	Published  bool   `json:"published"`  // when the node last asked the domain
}

// ImportedSecret is the answer to the import of a subject secret.
type ImportedSecret struct {
	Domain   string `json:"domain" answer:"required"`
	Imported bool   `json:"imported"`
}

// SubjectSecret is the secret from which the subjects of a domain's users are derived.
type SubjectSecret struct {
	Domain string `json:"domain" answer:"required"`
	Secret string `json:"secret" answer:"required"`
}

// ExportedSecret is a subject secret with what a shop takes to its next home.
type ExportedSecret struct {
	SubjectSecret
	// ErasedUsers is a page of the users whom the domain has erased, and NextCursor asks for the next
	// page. Earlier releases send neither.
	ErasedUsers []ErasedUser `json:"erasedUsers,omitempty"`
	NextCursor  string       `json:"nextCursor,omitempty"`
	// State is one of the Secret constants, or empty in the answers of earlier releases.
	State string `json:"secretState,omitempty"`
}

// The states of a subject secret.
const (
	SecretUnused = "unused" // the node has created it, and will use it for the first event
	SecretNeeded = "needed" // the domain has a past, so it has to import its secret or ask for a new one
	SecretChosen = "chosen" // the domain has done that, and can still import another secret
	SecretUsed   = "used"   // something was signed with it, so it is final
)

// MaxErasedUsers is the largest number of erased users in one export or import of a subject secret.
const MaxErasedUsers = 5000

// ErasedUser lets a domain's next home refuse the events of a user whom the domain has erased.
type ErasedUser struct {
	Digest   string    `json:"digest"` // 32 hex digits, derived from the user's subject and the subject secret
	ErasedAt time.Time `json:"erasedAt"`
}
