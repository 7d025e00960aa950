package client

import "time"

// LogIn is a log-in of a person, as GET /auth/session returns it.
type LogIn struct {
	Session Session `json:"session" answer:"required"`
	// Warnings are links to log in to the account that were used elsewhere lately.
	Warnings []AccountEvent `json:"warnings"`
}

// Session is a browser or a program that is logged in.
type Session struct {
	ID          string    `json:"id"`
	Account     string    `json:"account"`
	Email       string    `json:"email"`
	Device      string    `json:"device"` // as in "Firefox on Windows", or a program's name for itself
	Created     time.Time `json:"created"`
	Used        time.Time `json:"used"`                 // last, to the hour
	Expires     time.Time `json:"expires"`              // unless it is used
	Confirmed   time.Time `json:"confirmed,omitzero"`   // when its owner last showed to be there
	ConfirmedBy string    `json:"confirmedBy,omitzero"` // "link", "code", "passkey" or "reset"
	Scopes      []string  `json:"scopes,omitzero"`      // of a program
	Current     bool      `json:"current"`              // the one that asks
}

// AccountEvent is something that happened to an account.
type AccountEvent struct {
	Kind   string    `json:"kind"` // docs/reference/accounts.md lists them
	Time   time.Time `json:"time"`
	Device string    `json:"device,omitzero"`
	Detail string    `json:"detail,omitzero"`
}

// Passkey is a passkey of an account.
type Passkey struct {
	ID      string    `json:"id"`
	Name    string    `json:"name"`
	Created time.Time `json:"created"`
	Used    time.Time `json:"used,omitzero"`
	// Reported is when it was reported as lost, or zero. Removal is when that report removes it, and
	// is zero after an objection.
	Reported time.Time `json:"reported,omitzero"`
	Removal  time.Time `json:"removal,omitzero"`
}

// Objection says that a passkey has objected to being reported as lost. It lasts until the operator
// resets the account.
type Objection struct {
	Account string    `json:"account"` // its ID
	Time    time.Time `json:"time"`
}

// DomainBack is the answer of POST /auth/domain-back.
type DomainBack struct {
	Domain string `json:"domain"` // at which emailed links count again
	// Barred means that links still do not count, because the request has set sessionOnly.
	Barred bool `json:"barred,omitzero"`
}

// AccountReset is the answer of POST /admin/accounts/{account}/reset.
type AccountReset struct {
	Account string    `json:"reset" answer:"required"` // its ID
	Email   string    `json:"email"`                   // its address from now on
	URL     string    `json:"url"`                     // a secret link that opens the account once
	Expires time.Time `json:"expires"`
}

// AccountExport is all that a node holds on an account.
type AccountExport struct {
	Account  string         `json:"account"`
	Email    string         `json:"email"`
	Created  time.Time      `json:"created"`
	Passkeys []Passkey      `json:"passkeys"`
	Sessions []Session      `json:"sessions"`
	Events   []AccountEvent `json:"events"`
	// Organisations that it is in.
	Organisations []Organisation `json:"organisations"`
	Links         []Link         `json:"links"`
	SigningKeys   []KeyNote      `json:"signingKeys"` // the notes on the keys that it owns
	// Queries are the newest about its links, and Rows its own newest in the access log: 10,000 each.
	Queries *Queries    `json:"queries"`
	Rows    []ProvenRow `json:"rows"`
}

// Account is an account as the node's operator sees it.
type Account struct {
	ID       string    `json:"id" answer:"required"`
	Email    string    `json:"email"`
	Created  time.Time `json:"created"`
	Sessions int       `json:"sessions"`
	Passkeys int       `json:"passkeys"`
}

// AccountPage is a page of GET /admin/accounts.
type AccountPage struct {
	Accounts  []Account `json:"accounts" answer:"required"`
	NextAfter *string   `json:"nextAfter"` // nil: there are no more
}

// Organisation is a group of people who share issuers.
type Organisation struct {
	ID      string    `json:"id"`
	Name    string    `json:"name"`
	Created time.Time `json:"created"`
	Role    string    `json:"role,omitzero"` // of who asks: owner, admin or member; "": only invited
}

// Organisations is the answer of GET /orgs.
type Organisations struct {
	Organisations []Organisation `json:"organisations" answer:"required"`
	Invitations   []Organisation `json:"invitations"` // those that wait for an answer
}

// OrganisationDetails is the answer of GET /orgs/{orgId}.
type OrganisationDetails struct {
	Organisation
	Members     []Member     `json:"members" answer:"required"`
	Invitations []Invitation `json:"invitations"`
	Issuers     []string     `json:"issuers"` // their IDs
}

// Member is a person in an organisation.
type Member struct {
	Account string    `json:"account"`
	Email   string    `json:"email"`
	Role    string    `json:"role"`
	Since   time.Time `json:"since"`
	You     bool      `json:"you"`
}

// The kinds of a [Credential].
const (
	CredentialAPIKey  = "api-key"
	CredentialWebhook = "webhook"
)

// Credential is an API key or a webhook that a person created for an issuer. It keeps working after
// that person has left the organisation.
type Credential struct {
	Kind      string `json:"kind"` // CredentialAPIKey or CredentialWebhook
	ID        string `json:"id"`
	Issuer    string `json:"issuer"`
	Name      string `json:"name"`      // the key's label, or the webhook's URL
	CreatedBy string `json:"createdBy"` // the ID of an account
}

// Credentials is the answer of GET and DELETE /orgs/{orgId}/members/{account}/credentials.
type Credentials struct {
	Credentials []Credential `json:"credentials"`
}

// RemovedMember is the answer of DELETE /orgs/{orgId}/members/{account}.
type RemovedMember struct {
	Account string `json:"removed"`
	// Credentials are those that the member created and that still work. A member who leaves is not
	// shown them.
	Credentials []Credential `json:"credentials,omitempty"`
}

// Invitation is one that waits for its answer.
type Invitation struct {
	Email   string    `json:"email"`
	Role    string    `json:"role,omitzero"` // in an organisation
	Expires time.Time `json:"expires"`
}

// Invited is the answer to an operator who invited an address.
type Invited struct {
	Email   string    `json:"invited" answer:"required"`
	Expires time.Time `json:"expires"`
	URL     string    `json:"url"` // where the person signs up
}

// NewIssuer is the answer of POST /issuers to a person.
type NewIssuer struct {
	ID           string `json:"id"`
	Name         string `json:"name"`
	Status       string `json:"status"`
	Organisation string `json:"organisation"`
	APIKey       string `json:"apiKey"` // shown this once
}

// UnfinishedReset is the reset of an account whose owner has yet to add or decline a passkey.
type UnfinishedReset struct {
	Account string    `json:"account"` // its ID
	Time    time.Time `json:"time"`
}

// Bar says that emailed links to a domain no longer admit a team's members, because it may have a new owner.
type Bar struct {
	Organisation string    `json:"organisation"` // its ID
	Domain       string    `json:"domain"`
	Since        time.Time `json:"since"` // when the node stopped counting the domain's record
}
