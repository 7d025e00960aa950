package client

import "mirnode/protocol"

// Position is what one domain says about a file. Each issuer without a domain has one too. A list of
// positions is in reading order: the domain that has been verified longest comes first, and the other
// leading positions follow it.
type Position struct {
	Domain string `json:"domain,omitzero"` // "" for an issuer without a verified domain
	// Unconfirmed means that the domain has not confirmed the signing key, although it has confirmed
	// others. This is then not the domain's position, and the list may have that as well.
	Unconfirmed bool `json:"unconfirmed,omitzero"`

	Assertion string                 `json:"assertion"` // the ID of the assertion that states the position
	Type      protocol.AssertionType `json:"type"`      // of that assertion
	Withdrawn bool                   `json:"withdrawn,omitzero"`
	// Similar is the hash of the file that the assertion is about, if that is only a similar file.
	Similar string `json:"similar,omitzero"`
	// Also is the ID of the domain's denial of a similar file, if the position is not a denial. If the
	// position is a denial of a similar file, it is the domain's claim to another similar file.
	Also string `json:"also,omitzero"`
	// Caution means that a record behind the position was logged while its key is said to have been stolen.
	Caution bool `json:"caution,omitzero"`

	Leading     bool `json:"leading,omitzero"`     // it gets a sentence of its own, even in a short answer
	Contradicts bool `json:"contradicts,omitzero"` // it contradicts the first position
	// OrderUnknown means that the domain may have been verified longer than that of the first position.
	OrderUnknown bool `json:"orderUnknown,omitzero"`
}
