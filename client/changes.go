package client

import (
	"context"
	"slices"

	"mirnode/iscc"
)

// Changes is a page of the list of what verified domains have newly denied, disputed or labelled, and of
// what they have withdrawn, in the order in which one node has learned of it.
type Changes struct {
	Changes []Change `json:"changes"`
	// Cursor continues the list at the same node, also after a restart. It is never empty.
	Cursor string `json:"cursor" answer:"required"`
	// More means that the next page is ready now. A page can be empty although there are more.
	More bool `json:"more"`
	// Blocked has up to ten blocks because of which this node lacks content codes.
	Blocked  []Block   `json:"blocked,omitempty"`
	Coverage *Coverage `json:"coverage,omitempty"` // nil if the node does not say
}

// Change is a statement that is new, has been withdrawn, or has gained codes. The same statement can
// appear on several pages.
type Change struct {
	Domain    string    `json:"domain"`    // the verified domain for which the statement speaks
	Assertion Assertion `json:"assertion"` // as it is now
	Codes     []string  `json:"codes"`     // of its file, and of that file's crops or frames
}

// Changes returns the changes after a cursor. The cursor "" begins with the oldest one, and "now"
// returns only the cursor for future changes. Older nodes do not have the route. Status 400 means that
// the cursor is another node's, or is newer than a backup that was restored: begin again with "".
func (c *Client) Changes(ctx context.Context, cursor string) (*Changes, error) {
	return get[Changes](ctx, c, "/assertions/changes", query("cursor", cursor))
}

// Concerns reports whether the change may alter the answer about a file with this SHA-256 and these
// content codes. It sends nothing. Check such a file again, because similar codes alone prove nothing.
func (c *Change) Concerns(hash string, codes []string) bool {
	if c.Assertion.ArtifactHash == hash {
		return true
	}
	published := parseCodes(c.Codes)
	return slices.ContainsFunc(parseCodes(codes), func(code iscc.Code) bool {
		return slices.ContainsFunc(published, code.Similar)
	})
}

// parseCodes leaves out any code that this version cannot read.
func parseCodes(texts []string) (codes []iscc.Code) {
	for _, text := range texts {
		if code, err := iscc.Parse(text); err == nil {
			codes = append(codes, code)
		}
	}
	return codes
}
