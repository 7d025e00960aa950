package client

import (
	"crypto/rand"
	"encoding/hex"
	"encoding/json"
	"time"

	"mirnode/protocol"
)

// The headers by which a request names its run.
const (
	// RunHeader has the run's ID. A node hashes any other text of at most 128 bytes, to get an ID.
	RunHeader = "Mir-Run"
	// RunSourceHeader has the name of the run's source, as percent-encoded UTF-8.
	RunSourceHeader = "Mir-Run-Source"
)

// RunKind says what a run has stored.
type RunKind string

// The kinds of run.
const (
	AssertionsRun RunKind = "assertions"
	EventsRun     RunKind = "events" // only private events belong to a run
)

// Run is what one command, one press of a button or one job of a program has stored at the issuer's home.
type Run struct {
	ID   string  `json:"runId" answer:"required"`
	Kind RunKind `json:"kind"`
	// Source is the sender's name for the folder, website or list, or "". Only the issuer's team sees it.
	Source string `json:"source,omitzero"`
	// Maker is nil for a list of events from before version 1.0.
	Maker     *RunMaker `json:"maker,omitzero"`
	StartedAt time.Time `json:"startedAt"` // when it stored its first assertion or event
	// Count is how many assertions or events it has stored, including any that are revoked or erased by now.
	Count int `json:"count"`
	// UndoneAt is zero unless the run has been undone, and has stored nothing since.
	UndoneAt time.Time `json:"undoneAt,omitzero"`
}

// RunMaker is the account or the API key that has made a run. Exactly one of Account and APIKey is set.
type RunMaker struct {
	Account string `json:"accountId,omitzero"`
	// APIKey is the ID of the key that began the run. Its successors after a rotation are the same maker.
	APIKey string `json:"apiKeyId,omitzero"`
	// Name is the key's label or the account's email address. It is "" if that is gone, or if the
	// caller may not see it.
	Name string `json:"name,omitzero"`
	// Own means that the caller is this maker.
	Own bool `json:"own"`
}

// RunPage is a page of an issuer's runs, beginning with the one that started last.
type RunPage struct {
	IssuerID   string `json:"issuerId" answer:"required"`
	Runs       []Run  `json:"runs" answer:"required"`
	NextCursor string `json:"nextCursor,omitzero"` // "" on the last page
}

// RunDetails is a run with a page of its assertions, in the order in which they were stored.
type RunDetails struct {
	Run
	Assertions []RunAssertion `json:"assertions,omitempty"` // none for a run of events
	NextCursor string         `json:"nextCursor,omitzero"`  // "" on the last page
}

// RunAssertion is an assertion that a run has made.
type RunAssertion struct {
	ID           string                 `json:"id"`
	Type         protocol.AssertionType `json:"type"`
	ArtifactHash string                 `json:"artifactHash"`              // SHA-256, in lower-case hex
	FileName     string                 `json:"originalFilename,omitzero"` // the team's name for the file
	// Active is the ID that undoing the run has to revoke: this assertion's, or that of the successor
	// which has only added a date. It is "" if there is nothing left to revoke.
	Active string `json:"active,omitzero"`
	// SupersededBy is the ID of a successor that says something else, and that undoing this run leaves alone.
	SupersededBy string `json:"supersededBy,omitzero"`
}

// UndoneRun is the answer to the undoing of a run.
type UndoneRun struct {
	Run
	Removed int `json:"removed"` // the events that this request has removed
}

// SavedRules is the home's private copy of the rules with which one maker signs a folder or a website.
type SavedRules struct {
	Source string                 `json:"source"`
	Type   protocol.AssertionType `json:"type"`
	// Rules is a JSON object that the home does not read. Saving none removes the source's copy.
	Rules json.RawMessage `json:"rules,omitzero"`
}

// SavedSources has the rules of a maker's sources. In an answer, the one that was saved last comes last.
type SavedSources struct {
	IssuerID string       `json:"issuerId,omitzero" answer:"required"` // only in an answer
	Sources  []SavedRules `json:"sources"`
}

// NewRunID returns the ID for a new run: run_ and 32 random hex digits.
func NewRunID() string {
	var random [16]byte
	_, _ = rand.Read(random[:]) // never fails
	return "run_" + hex.EncodeToString(random[:])
}

// InRun returns a client whose new assertions and private events belong to a run, so that they can be
// listed and undone together. The ID comes from [NewRunID]. source names the run for the issuer's team,
// such as the file that it was read from, and may be "". A run accepts requests only from its maker.
func (c *Client) InRun(id, source string) *Client {
	in := *c
	in.run = id
	in.runSource = source
	return &in
}
