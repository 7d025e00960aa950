package client

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/url"
	"time"
)

// AuditRow is a row of a node's access log, in the Elastic Common Schema. docs/guides/read-histories.md explains the
// fields.
type AuditRow struct {
	Time  time.Time `json:"@timestamp"`
	Event struct {
		Sequence uint64   `json:"sequence"`
		Category []string `json:"category"`
		Action   string   `json:"action"`
		Outcome  string   `json:"outcome"`
	} `json:"event"`
	HTTP struct {
		Request  struct{ ID, Method string } `json:"request"`
		Response struct {
			Status int `json:"status_code"`
		} `json:"response"`
	} `json:"http"`
	Observer     struct{ Name string }     `json:"observer"`
	Organisation struct{ ID string }       `json:"organization"` //nolint:misspell // ECS's name
	User         struct{ ID, Name string } `json:"user"`
	MIR          struct {
		Issuer, Name, Domain, Key, Peer, Client, Target, Subject, Answer string
		Omitted                                                          uint64
	} `json:"mir"`
	Batch AuditBatch `json:"batch,omitzero"` // earlier releases have none
	// Trace has the ID from the request's traceparent or X-Request-Id, or "". Earlier releases have none.
	Trace struct{ ID string } `json:"trace,omitzero"`
}

// AuditBatch says what a request has stored or undone.
type AuditBatch struct {
	Run string `json:"run,omitzero"` // the ID of the request's run, or ""
	// Count is how many writes or events a batch or a list has stored, or how many an undo has undone.
	Count int `json:"count,omitzero"`
}

// ProvenRow is a row with what proves it. `mir audit verify` checks it.
type ProvenRow struct {
	Row   string    `json:"row"`   // the JSON of an AuditRow, byte for byte
	Proof *RowProof `json:"proof"` // nil until a root with the row is in the node's log
}

// Parse reads the row.
func (p ProvenRow) Parse() (*AuditRow, error) {
	row := new(AuditRow)
	if json.Unmarshal([]byte(p.Row), row) != nil || row.Time.IsZero() {
		return nil, errors.New("it is not a row of an access log")
	}
	return row, nil
}

// RowProof leads from a row to a root in a node's public log.
type RowProof struct {
	Salt   []byte   `json:"salt"`
	Size   uint64   `json:"size"`   // of the access log's tree
	Hashes [][]byte `json:"hashes"` // the inclusion proof (RFC 6962)
	Origin string   `json:"origin"` // the name of the public log
	Entry  uint64   `json:"entry"`  // the index of the root there
}

// AuditPage is a page of GET /audit/events.
type AuditPage struct {
	Rows   []json.RawMessage `json:"rows" answer:"required"` // AuditRow, or ProvenRow with proofs=true
	Cursor string            `json:"cursor"`                 // of the next page, or of rows to come
	More   bool              `json:"more"`
}

// AuditRows returns the rows of the API key's organisation as the node sends them. The query has the
// parameters of GET /audit/events. The caller closes the result.
func (c *Client) AuditRows(ctx context.Context, query url.Values) (io.ReadCloser, error) {
	return c.Stream(ctx, Request{Path: "/audit/events", Query: query})
}

// AuditRows is [Client.AuditRows] for everybody's rows.
func (o *Operator) AuditRows(ctx context.Context, query url.Values) (io.ReadCloser, error) {
	return o.client.Stream(ctx, Request{Path: "/admin/audit/events", Query: query})
}

// AuditRoot is a root of a node's access log, and its entry in the public log.
type AuditRoot struct {
	Root     string    `json:"root" answer:"required"` // in hex
	Origin   string    `json:"origin"`
	Entry    uint64    `json:"entry"`
	LoggedAt time.Time `json:"loggedAt"`
}

// PublishAuditRoot has the root of all rows so far logged now.
func (o *Operator) PublishAuditRoot(ctx context.Context) (*AuditRoot, error) {
	return post[AuditRoot](ctx, o.client, "/admin/audit/root", nil)
}
