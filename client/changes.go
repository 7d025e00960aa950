package client

import "context"

// Changes is a page of the list of files that verified domains have denied, disputed or labelled. A file
// is listed again whenever its answer changes at the node.
type Changes struct {
	// Changes has the present denials, disputes and labels of the page's files, including withdrawn ones.
	Changes []Change `json:"changes"`
	// Files has the hashes of the page's files, including those of which no statement is left to show.
	Files []string `json:"files"`
	// Cursor continues the list at the same node, also after a restart. It is never empty.
	Cursor string `json:"cursor" answer:"required"`
	// More means that the next page is ready now. A page can be empty although there are more.
	More bool `json:"more"`
	// Blocked has up to ten blocks because of which this node lacks content codes.
	Blocked  []Block   `json:"blocked,omitempty"`
	Coverage *Coverage `json:"coverage,omitempty"` // nil if the node does not say
}

// Change is a statement about a file whose answer has changed. It can appear on several pages.
type Change struct {
	Domain    string    `json:"domain"`    // the verified domain for which the statement speaks
	Assertion Assertion `json:"assertion"` // as it is now
	Codes     []string  `json:"codes"`     // of its file, and of that file's crops or frames
	// InForce means that a look-up of the exact file gives the statement as its domain's own, present word.
	// It is false if the statement was withdrawn or replaced, or was signed with a stolen key.
	InForce bool `json:"inForce"`
}

// Changes returns the changes after a cursor. The cursor "" begins with the oldest one, and "now"
// returns only the cursor for future changes. Status 400 means that the cursor is
// another node's, or is newer than a backup that was restored: begin again with "".
func (c *Client) Changes(ctx context.Context, cursor string) (*Changes, error) {
	return get[Changes](ctx, c, "/assertions/changes", query("cursor", cursor))
}
