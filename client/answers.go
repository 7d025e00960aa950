package client

// This file has the answers that only confirm a change, or only wrap a list.

// Ended is the answer to ending a session or a link.
type Ended struct {
	ID string `json:"ended" answer:"required"` // "all" for all sessions
}

// Removed is the answer to removing a passkey or a webhook.
type Removed struct {
	ID string `json:"removed" answer:"required"`
}

// Deleted is the answer to deleting an account or an organisation.
type Deleted struct {
	// ID is as the request named it: an operator may name an account by its address.
	ID string `json:"deleted" answer:"required"`
}

// Revoked is the answer to revoking an API key.
type Revoked struct {
	ID string `json:"revoked" answer:"required"`
}

// Erased is the answer to an operator who erased a claim.
type Erased struct {
	ID string `json:"erased" answer:"required"`
}

// Forgotten is the answer to an operator who removed a domain's keys from the cache.
type Forgotten struct {
	Domain string `json:"forgotten" answer:"required"`
}

// LoggedOut is the answer to an operator who ended all sessions of an account.
type LoggedOut struct {
	Account string `json:"loggedOut" answer:"required"` // its ID or its address, as the request named it
}

// PeerOrder is the answer to an operator's order about a peer. One field has the peer's domain.
type PeerOrder struct {
	Asked     string `json:"asked,omitzero"`
	Blocked   string `json:"blocked,omitzero"`
	Unblocked string `json:"unblocked,omitzero"`
	// Note explains the effect of blocking a domain that is no peer.
	Note    string `json:"note,omitzero"`
	Added   string `json:"added,omitzero"`
	Removed string `json:"removed,omitzero"`
	// Stored means that the node has stored the addition or the removal, so its settings need no edit.
	Stored bool `json:"stored,omitzero"`
}

// Renamed is the answer to renaming an organisation.
type Renamed struct {
	Name string `json:"name" answer:"required"`
}

// InvitedMember is the answer to inviting a person to an organisation.
type InvitedMember struct {
	Email string `json:"invited" answer:"required"`
}

// WithdrawnInvitation is the answer to withdrawing an invitation.
type WithdrawnInvitation struct {
	Email string `json:"withdrawn" answer:"required"`
}

// AnsweredInvitation is the answer to a person who accepted or declined an invitation.
type AnsweredInvitation struct {
	Accepted bool `json:"accepted" answer:"required"`
}

// ChangedRole is the answer to giving a member another role.
type ChangedRole struct {
	Role string `json:"role" answer:"required"`
}

// AdoptedIssuer is the answer to moving an issuer into an organisation.
type AdoptedIssuer struct {
	ID string `json:"adopted" answer:"required"`
}

// ReleasedIssuer is the answer to moving an issuer out of its organisation.
type ReleasedIssuer struct {
	ID string `json:"released" answer:"required"`
}

// APIKeys is the answer of GET /issuers/{issuerId}/api-keys.
type APIKeys struct {
	APIKeys []APIKey `json:"apiKeys" answer:"required"`
}

// Descriptors is the answer of GET /peers/descriptors.
type Descriptors struct {
	Descriptors []string `json:"descriptors" answer:"required"` // as signed: protocol.ParseDescriptor
}

// Sessions is the answer of GET /auth/sessions.
type Sessions struct {
	Sessions []Session `json:"sessions" answer:"required"`
}

// Passkeys is the answer of GET /auth/passkeys.
type Passkeys struct {
	Passkeys []Passkey `json:"passkeys" answer:"required"`
}

// AccountEvents is the answer of GET /auth/events.
type AccountEvents struct {
	Events []AccountEvent `json:"events" answer:"required"`
}

// Links is the answer of GET /links.
type Links struct {
	Links []Link `json:"links" answer:"required"`
}

// Invitations is the answer of GET /admin/accounts/invitations.
type Invitations struct {
	Invitations []Invitation `json:"invitations" answer:"required"`
}
