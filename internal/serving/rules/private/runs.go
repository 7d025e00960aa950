package private

import (
	"context"
	"encoding/hex"
	"errors"
	"strings"

	"mirnode/client"
	"mirnode/internal/base/refusal"
	"mirnode/store"
)

const runPrefix = "run_"

// Runs returns up to limit of an issuer's runs, the latest first.
func (e *Events) Runs(ctx context.Context, issuer string, limit int) (*client.EventRuns, error) {
	runs, err := e.Store.PrivateRuns(ctx, issuer, limit)
	list := &client.EventRuns{IssuerID: issuer, Runs: make([]client.EventRun, len(runs))}
	for i, run := range runs {
		list.Runs[i] = describeRun(run)
	}
	return list, err
}

// Undo removes the events that a run has stored. Unlike erased events, they can be sent again. The journal
// of revocations is not told, because it must keep its room for erasures, so a restore brings them back.
// The errors are a refusal for an unknown run, and those of the store.
func (e *Events) Undo(ctx context.Context, issuer, id string) (*client.UndoneEvents, error) {
	unknown := refusal.New(refusal.NotFound, "GET /issuers/"+issuer+"/events/runs lists them",
		"the issuer has no such run of private events")
	digits, hasPrefix := strings.CutPrefix(id, runPrefix)
	raw, err := hex.DecodeString(digits)
	if !hasPrefix || err != nil || len(raw) != len(store.PrivateRun{}.ID) {
		return nil, unknown
	}
	// A large run may outlast its request, and must not stay half undone.
	run, removed, err := e.Store.UndoPrivateRun(context.WithoutCancel(ctx), issuer, [16]byte(raw))
	if errors.Is(err, store.ErrNotFound) {
		return nil, unknown
	}
	return &client.UndoneEvents{EventRun: describeRun(run), Removed: removed}, err
}

func describeRun(run store.PrivateRun) client.EventRun {
	return client.EventRun{
		ID: runPrefix + hex.EncodeToString(run.ID[:]), SentAt: run.At, Events: run.Claims, UndoneAt: run.UndoneAt,
	}
}
