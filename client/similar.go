package client

import "context"

// Similar is what is asserted about files that look like one. None of it is about that file itself.
type Similar struct {
	Code      string  `json:"similarTo"`
	Bits      int     `json:"bits"`      // of Code
	Threshold int     `json:"threshold"` // the greatest Distance
	Matches   []Match `json:"similar" answer:"required"`
	Truncated bool    `json:"truncated"` // there may be more
	Guidance  string  `json:"guidance"`
	Cursor    string  `json:"cursor,omitzero"` // leads to the rest
	// More is how many further matches the cursor leads to. Among thousands of similar codes it also
	// counts some whose assertions were revoked.
	More int `json:"more,omitzero"`
	// Blocked has up to ten blocks because of which this node lacks content codes. The node cannot
	// tell whether any of those codes would have matched.
	Blocked []Block `json:"blocked,omitempty"`

	Coverage *Coverage `json:"coverage,omitempty"` // which logs the answer draws on; nil if the node does not say
}

// Match is a file for which an issuer signed a similar code.
type Match struct {
	ArtifactHash string      `json:"artifactHash"`
	Distance     int         `json:"distance"` // bits that differ
	Code         string      `json:"code"`
	ProvenRecord             // protocol.ParseContentCode reads it
	Assertions   []Assertion `json:"assertions"` // that issuer's active ones
}

// LookUpSimilar finds files by a content code, which package iscc/media makes.
func (c *Client) LookUpSimilar(ctx context.Context, code string) (*Similar, error) {
	return c.LookUpSimilarFiltered(ctx, code, Filter{}, "")
}

// LookUpSimilarFiltered is [Client.LookUpSimilar] for the issuers that the filter selects. cursor is
// "" or that of an answer that was truncated.
func (c *Client) LookUpSimilarFiltered(ctx context.Context, code string, f Filter, cursor string) (*Similar, error) {
	return get[Similar](ctx, c, "/assertions",
		query("similar", code, "domain", f.Domain, "issuer", f.Issuer, "cursor", cursor))
}

// AddContentCode adds a protocol.ContentCodePayload to an active assertion. It needs the scope "write".
func (c *Client) AddContentCode(ctx context.Context, id string, code Signed) (*Written, error) {
	return post[Written](ctx, c, path("assertions", id, "content-code"), code)
}
