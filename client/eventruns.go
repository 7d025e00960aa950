package client

import (
	"context"
	"time"
)

// EventRun is the private events that one list has stored.
type EventRun struct {
	ID     string    `json:"runId" answer:"required"`
	SentAt time.Time `json:"sentAt"` // when it stored its first event
	Events int       `json:"events"` // that it stored, including any that have been erased since
	// UndoneAt is zero unless the run has been undone.
	UndoneAt time.Time `json:"undoneAt,omitzero"`
}

// EventRuns are an issuer's latest 200 runs. The first is the one that started last.
type EventRuns struct {
	IssuerID string     `json:"issuerId" answer:"required"`
	Runs     []EventRun `json:"runs" answer:"required"`
}

// UndoneEvents is the answer to the undoing of a run.
type UndoneEvents struct {
	EventRun
	Removed int `json:"removed"` // the events that this request has removed
}

// EventRuns returns an issuer's latest runs of private events. The API key needs the scope manage.
// [Client.Runs] has the same runs in pages, with their sources and makers.
func (c *Client) EventRuns(ctx context.Context, issuer string) (*EventRuns, error) {
	return get[EventRuns](ctx, c, path("issuers", issuer, "events", "runs"), nil)
}

// UndoEvents removes the private events that a run has stored. They can be sent again, unlike erased ones.
// Repeating the call is harmless. The API key needs the scope manage.
func (c *Client) UndoEvents(ctx context.Context, issuer, run string) (*UndoneEvents, error) {
	return post[UndoneEvents](ctx, c, path("issuers", issuer, "events", "runs", run, "undo"), nil)
}
