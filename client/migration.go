package client

import "time"

// Move names another ID of an issuer that has moved from one home to another.
type Move struct {
	IssuerID string    `json:"issuerId"`
	Home     string    `json:"home"` // the domain of that ID's home node
	At       time.Time `json:"at"`   // when the issuer signed the move
	// DatedBy is the domain of another node, if only its log shows that the move preceded the end of its key.
	DatedBy string `json:"datedBy,omitzero"`
}

// Party returns the ID under which the issuer acts now. Two issuer objects stand for the same party if
// their Party is the same, so use it rather than ID to group or compare issuers.
func (i *Issuer) Party() string {
	if i.MovedTo != nil && !i.AfterMove {
		return i.MovedTo.IssuerID
	}
	return i.ID
}

// MigrationProof has the records with which an issuer acted without its home, as far as an answer
// depends on them. Each is the text of a signed record.
type MigrationProof struct {
	Moves          []string `json:"moves,omitzero"`          // oldest first
	Issuers        []string `json:"issuers,omitzero"`        // the records of the issuer's other IDs
	KeyRevocations []string `json:"keyRevocations,omitzero"` // of the key that signed the assertion
}
