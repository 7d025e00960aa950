package client

import (
	"time"

	"mirnode/protocol"
)

// What a node's operator can withhold.
const (
	// WithheldText is the free text: an issuer's name, or an assertion's scope, context, media type,
	// metadata and reason for revocation.
	WithheldText = "text"
	// WithheldRecord is the whole record. For an issuer, that includes all its assertions.
	WithheldRecord = "record"
)

// TypeWithheld is the type of an entry that stands in for an assertion which the node withholds as
// a whole. Nobody can sign an assertion of this type.
const TypeWithheld protocol.AssertionType = "WITHHELD"

// Withheld says that the operator of the answering node has decided not to show something. Other
// nodes may still show it.
type Withheld struct {
	ID     string    `json:"id" answer:"required"` // of the assertion or the issuer that the decision is about
	What   string    `json:"what"`                 // [WithheldText] or [WithheldRecord]
	By     string    `json:"by"`                   // the node's domain
	At     time.Time `json:"at"`
	Reason string    `json:"reason"`
	Legal  bool      `json:"legal,omitzero"` // the operator acts on a legal demand
}

// Whole reports whether the whole record is withheld. It is false for nil.
func (w *Withheld) Whole() bool { return w != nil && w.What == WithheldRecord }

// WithheldList is the answer of GET /admin/withheld.
type WithheldList struct {
	Withheld []Withheld `json:"withheld" answer:"required"` // oldest first
}

// Lifted is the answer of POST /admin/withheld/{id}/lift.
type Lifted struct {
	ID string `json:"lifted" answer:"required"`
}
