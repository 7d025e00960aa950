package runs

import (
	"context"
	"encoding/hex"
	"errors"

	"mirnode/client"
	"mirnode/internal/base/refusal"
	"mirnode/internal/format/dateline"
	"mirnode/internal/serving/rules/organisation"
	"mirnode/internal/serving/services/assertions"
	"mirnode/protocol"
	"mirnode/store"
)

// MaxAssertions is the largest page of a run's assertions.
const MaxAssertions = 1000

// Contents reads the assertions of runs.
type Contents interface {
	RunAssertions(ctx context.Context, issuer string, run *store.Run, limit int, cursor string) (
		ids [][32]byte, next string, _ error)
	Assertion(ctx context.Context, id [32]byte) (store.AssertionState, error)
	FileName(ctx context.Context, issuer string, artifact [32]byte) (string, error)
}

// Undoer records that runs of assertions are undone.
type Undoer interface {
	NoteRunUndone(ctx context.Context, issuer string, seen *store.Run) (*store.Run, error)
}

// Events undoes runs of events: a *private.Events.
type Events interface {
	UndoRun(ctx context.Context, issuer string, seen *store.Run) (_ *store.Run, removed int, _ error)
}

// Show returns a run with a page of its assertions.
func (r *Rules) Show(ctx context.Context, actor *organisation.Actor, id string, page Page) (*client.RunDetails, error) {
	run, err := r.find(ctx, actor, id)
	if err != nil {
		return nil, err
	}
	described, err := r.describe(ctx, actor, run)
	if err != nil {
		return nil, err
	}
	details := &client.RunDetails{Run: described[0]}
	details.NextCursor, err = r.eachAssertion(ctx, actor.Issuer, run, page,
		func(row client.RunAssertion, artifact [32]byte) (err error) {
			row.FileName, err = r.Store.FileName(ctx, actor.Issuer, artifact)
			details.Assertions = append(details.Assertions, row)
			return err
		})
	return details, err
}

// eachAssertion passes a page of a run's assertions to visit, and returns the cursor of the next page. It
// leaves out any that the operator has purged.
func (r *Rules) eachAssertion(
	ctx context.Context, issuer string, run *store.Run, page Page, visit func(client.RunAssertion, [32]byte) error,
) (next string, _ error) {
	ids, next, err := r.Store.RunAssertions(ctx, issuer, run, page.Limit, page.Cursor)
	if err != nil {
		return "", Explain(err)
	}
	for _, id := range ids {
		state, err := r.Store.Assertion(ctx, id)
		if errors.Is(err, store.ErrNotFound) {
			continue
		}
		if err != nil {
			return "", err
		}
		row, err := r.follow(ctx, state)
		if err == nil {
			err = visit(row, state.Artifact)
		}
		if err != nil {
			return "", err
		}
	}
	return next, nil
}

// follow says what has become of a run's assertion. A successor that has only added a date takes its place.
func (r *Rules) follow(ctx context.Context, state store.AssertionState) (client.RunAssertion, error) {
	row := client.RunAssertion{
		ID: protocol.AssertionID(state.IDHash), Type: protocol.AssertionType(state.Type),
		ArtifactHash: hex.EncodeToString(state.Artifact[:]),
	}
	for range assertions.MaxOfIssuer {
		if state.Revocation == nil {
			row.Active = protocol.AssertionID(state.IDHash)
			break
		}
		if state.SupersededBy == nil {
			break
		}
		revocation, err := protocol.ParseAnyRevocation(state.Revocation.Raw)
		if err != nil {
			return row, err
		}
		if revocation.Reason != dateline.Reason {
			row.SupersededBy = protocol.AssertionID(*state.SupersededBy)
			break
		}
		state, err = r.Store.Assertion(ctx, *state.SupersededBy)
		if errors.Is(err, store.ErrNotFound) { // the operator has purged it
			break
		}
		if err != nil {
			return row, err
		}
	}
	return row, nil
}

// Undo undoes a run, and can be repeated. isNew is false if the run was undone already. Unless only is "",
// a run of another kind counts as unknown.
//
// It removes the events of a run. Unlike erased events, they can be sent again. The journal of revocations
// and the log remember the undo, so that a restore does not bring them back.
//
// The home cannot sign, so it only records that the assertions of a run have been revoked. While one is
// still active, the error is a refusal of the kind Conflict.
func (r *Rules) Undo(
	ctx context.Context, actor *organisation.Actor, id string, only client.RunKind,
) (_ *client.UndoneRun, isNew bool, _ error) {
	run, err := r.find(ctx, actor, id)
	if err != nil {
		return nil, false, err
	}
	if only != "" && kindOf(run).name != only {
		return nil, false, refusal.New(refusal.NotFound, "GET /issuers/"+actor.Issuer+"/runs lists both kinds",
			"the issuer has no such run of %s", only)
	}
	isNew = run.UndoneAt.IsZero()
	removed := 0
	if run.Kind == store.EventsRun {
		run, removed, err = r.undoEvents(ctx, actor, run)
	} else {
		run, err = r.undoAssertions(ctx, actor.Issuer, run)
	}
	if err != nil {
		return nil, false, err
	}
	described, err := r.describe(context.WithoutCancel(ctx), actor, run)
	if err != nil {
		return nil, false, err
	}
	return &client.UndoneRun{Run: described[0], Removed: removed}, isNew || removed > 0, nil
}

func (r *Rules) undoEvents(ctx context.Context, actor *organisation.Actor, run *store.Run) (*store.Run, int, error) {
	if actor.Session != nil {
		if err := r.Accounts.Confirmed(actor.Session); err != nil {
			return nil, 0, err
		}
	}
	// A large run may outlast its request, and must not stay half undone.
	return r.Events.UndoRun(context.WithoutCancel(ctx), actor.Issuer, run)
}

func (r *Rules) undoAssertions(ctx context.Context, issuer string, run *store.Run) (*store.Run, error) {
	hint := "revoke each assertion that GET /issuers/" + issuer + "/runs/" + run.ID.String() +
		" lists as active, and then send this request again"
	refuseActive := func(row client.RunAssertion, _ [32]byte) error {
		if row.Active == "" {
			return nil
		}
		return refusal.New(refusal.Conflict, hint, "the run is not undone yet, because %s is still active", row.Active)
	}
	for cursor, more := "", true; more; more = cursor != "" {
		var err error
		if cursor, err = r.eachAssertion(ctx, issuer, run, Page{MaxAssertions, cursor}, refuseActive); err != nil {
			return nil, err
		}
	}
	undone, err := r.Store.NoteRunUndone(ctx, issuer, run)
	if errors.Is(err, store.ErrConflict) {
		return nil, refusal.New(refusal.Conflict, hint, "the run is not undone yet, because it has just stored more")
	}
	return undone, err
}
