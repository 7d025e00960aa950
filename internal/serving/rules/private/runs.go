package private

import (
	"context"

	"mirnode/client"
	"mirnode/store"
)

// Runs returns up to limit of an issuer's runs, the latest first.
func (e *Events) Runs(ctx context.Context, issuer string, limit int) (*client.EventRuns, error) {
	query := store.RunsQuery{Issuer: issuer, Kinds: []store.RunKind{store.EventsRun}, Limit: limit}
	runs, _, err := e.Store.Runs(ctx, query)
	list := &client.EventRuns{IssuerID: issuer, Runs: make([]client.EventRun, len(runs))}
	for i, run := range runs {
		list.Runs[i] = client.EventRun{ID: run.ID.String(), SentAt: run.StartedAt, Events: run.Count, UndoneAt: run.UndoneAt}
	}
	return list, err
}
