package client

import (
	"encoding/json"

	"mirnode/protocol"
)

// WriteResult is the outcome of one write in the answer to POST /assertions/batch.
type WriteResult struct {
	Index int `json:"index"` // of the write in the request, from 0
	// Status is 201 for a write that is new, 200 for a duplicate or an edit, and otherwise that of the refusal.
	Status int `json:"status" answer:"required"`
	// Proven is the answer of GET /assertions/{id} after an assertion or a revocation: see [ProvenAssertion].
	Proven json.RawMessage `json:"proven,omitzero"`
	// Lookup is the link to share for an assertion. Earlier releases leave it out.
	Lookup string `json:"lookup,omitzero"`

	Message string        `json:"error,omitzero"`
	Hint    string        `json:"hint,omitzero"`
	Code    protocol.Code `json:"code,omitzero"`
	// RetryAfter is in how many seconds the same write can succeed, or 0 if waiting does not help.
	RetryAfter int `json:"retryAfter,omitzero"`
}

// FileStatus is what an issuer should know before it makes an assertion of one type about a file. It
// is part of the answer to POST /assertions/check.
type FileStatus struct {
	Hash string `json:"hash" answer:"required"`
	// Assertion is the ID of the issuer's active assertion of the type, or "".
	Assertion string `json:"assertion,omitzero"`
	// Lacks has the kinds of code that the issuer has not published for that assertion. It is empty if
	// the issuer made the assertion at an earlier home, where the codes would have to go.
	Lacks []protocol.Kind `json:"lacks,omitempty"`
	// Published names what readers get for that assertion: "code", "further", "detail" and the names of
	// attachments. It is nil if Lacks is empty because of an earlier home.
	Published []string `json:"published,omitzero"`
	// Context is the signed context of that assertion.
	Context string `json:"context,omitzero"`
	// NoContentCode means that the issuer has chosen to publish no codes for the file, with an assertion
	// of any type. Earlier releases do not keep that choice.
	NoContentCode bool `json:"noContentCode,omitzero"`

	// Apart from Claimed, the other members are set only if Assertion is not.

	// Revoked is the ID of an assertion of the type that the issuer has revoked, or "".
	Revoked string `json:"revoked,omitzero"`
	// Opposite is an active assertion of the issuer, or of its domain, that the new one would contradict.
	Opposite *RelatedAssertion `json:"opposite,omitzero"`
	// Denied has up to ten similar files that the issuer or its domain has denied, so that the
	// caller can compare them in detail. It is empty if the file itself is denied, or if more than
	// ten match strongly.
	Denied []RelatedAssertion `json:"denied,omitempty"`
	// Claimed has up to ten similar files that the issuer or its domain has claimed, if the type is
	// NOT_ISSUED_BY or if Denied is not empty.
	Claimed []RelatedAssertion `json:"claimed,omitempty"`
	// Claims has an active ISSUED_BY of each other verified domain, if the type is ISSUED_BY.
	Claims []RelatedAssertion `json:"claims,omitempty"`
}

// RelatedAssertion is an assertion about a file, or about one that looks like it.
type RelatedAssertion struct {
	ID      string `json:"id"`
	Domain  string `json:"domain,omitzero"`  // "" for an issuer without a verified domain
	Similar string `json:"similar,omitzero"` // the hash of its file, if that is only a similar one
	// Grade, Distance and Detail are as in [Match]. FileStatus.Opposite lacks them, and so does the
	// claim of a domain that has several.
	Grade    Grade  `json:"grade,omitzero"`
	Distance int    `json:"distance,omitzero"`
	Detail   string `json:"detail,omitzero"`
	// Title is the title of an element of FileStatus.Claimed, or else the caller's own name for its file.
	Title string `json:"title,omitzero"`
	// Newcomer means that Domain has been verified for less than 30 days, and that readers would
	// see the issuer's claim first.
	Newcomer bool `json:"newcomer,omitzero"`
}
