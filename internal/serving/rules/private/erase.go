package private

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"time"

	"mirnode/internal/serving/moderation/restore"
	"mirnode/store"
)

// erasure is the state of an erased event in the journal of revocations. Its JSON is a stored format.
type erasure struct {
	Domain  string    `json:"domain"`
	At      time.Time `json:"at"`
	Issuers []string  `json:"issuers,omitempty"` // only for an erased user
	Logged  bool      `json:"logged,omitempty"`
}

// EraseSubject erases an issuer's private events about a subject at once, and returns their number.
// The domain's other events about the subject that have happened by now are refused from then on.
// If the subject has no public claims, its links and its rows in the access log go too; otherwise the
// erasure request for those claims removes them. After an error it can be called again.
func (e *Events) EraseSubject(ctx context.Context, scope Scope) (erased int, _ error) {
	traces, _, err := e.trace(ctx, scope.Issuer, scope.Subject, nil)
	if err != nil {
		return 0, err
	}
	shared, err := e.Store.HeldByOthers(ctx, e.idsOf(scope.Issuer), scope.Subject)
	if err != nil {
		return 0, err
	}
	traces = append(traces, e.Store.TraceUser(e.idsOf(scope.Issuer), scope.Domain, scope.Subject))
	// A user's entry in the log names no issuer, so after a restore it would erase another issuer's events too.
	for i := range traces {
		isEvent := traces[i].Issuers == nil
		traces[i].Logged = isEvent == shared
	}
	if erased, err = e.erase(ctx, traces); err != nil {
		return erased, err
	}
	return erased, e.forget(ctx, scope.Domain, scope.Subject)
}

// forget removes an erased subject's links and its rows in the access log, unless it has public claims.
func (e *Events) forget(ctx context.Context, domain, subject string) error {
	if e.Forget == nil {
		return nil
	}
	if public, err := e.Public(ctx, domain, subject); public || err != nil {
		return err
	}
	owner, err := e.Owner(ctx, subject)
	if err != nil {
		return err
	}
	return e.Forget(ctx, domain, subject, owner == domain)
}

// EraseClaims erases those of the claims that are private events of the issuer. It returns their
// number, and the IDs that still need an erasure request because they are, or may be, public.
func (e *Events) EraseClaims(
	ctx context.Context, issuer string, sigHashes [][32]byte,
) (erased int, public []string, _ error) {
	traces, others, err := e.trace(ctx, issuer, "", sigHashes)
	if err != nil {
		return 0, nil, err
	}
	unknown := make(map[[32]byte]bool)
	for _, sigHash := range others {
		unknown[sigHash] = true
	}
	for _, sigHash := range sigHashes {
		if _, err := e.Store.Claim(ctx, sigHash); unknown[sigHash] || !errors.Is(err, store.ErrNotFound) {
			public = append(public, claimID(sigHash))
		}
	}
	erased, err = e.erase(ctx, traces)
	return erased, public, err
}

// trace is [store.Store.TracePrivate] for all the IDs that an issuer has had.
func (e *Events) trace(
	ctx context.Context, issuer, subject string, sigHashes [][32]byte,
) (traces []store.PrivateTrace, others [][32]byte, _ error) {
	others = sigHashes
	for _, id := range e.idsOf(issuer) {
		found, rest, err := e.Store.TracePrivate(ctx, id, subject, others)
		if err != nil {
			return nil, nil, err
		}
		traces = append(traces, found...)
		others = rest
	}
	return traces, others, nil
}

// EraseAny erases a private event for the node's operator, whichever issuer it belongs to. Errors are
// store.ErrNotFound, a *store.ErasedError if the event was erased before, and faults of the store.
func (e *Events) EraseAny(ctx context.Context, sigHash [32]byte) error {
	if e == nil {
		return store.ErrNotFound
	}
	trace, err := e.Store.TraceAnyPrivate(ctx, sigHash)
	if err == nil {
		_, err = e.erase(ctx, []store.PrivateTrace{trace})
	}
	return err
}

// erase writes the journal first, so that the next start completes an erasure that a crash cut off.
func (e *Events) erase(ctx context.Context, traces []store.PrivateTrace) (erased int, _ error) {
	// Of the traces without a domain, only those of users can cover a time.
	users := slices.DeleteFunc(slices.Clone(traces), func(t store.PrivateTrace) bool { return t.Domain != "" })
	states := e.endCoveredTimes(users)
	for i, trace := range traces {
		if slices.ContainsFunc(users, trace.Time.CoveredBy) {
			traces[i].Time = store.ErasedTime{}
		}
		maps.Copy(states, TimeState(traces[i].Time))
		at := trace.At.UTC().Truncate(time.Millisecond)
		state, err := json.Marshal(erasure{trace.Domain, at, trace.Issuers, trace.Logged})
		if err != nil {
			return 0, err
		}
		if key := (restore.Key{Kind: restore.PrivateErasure, Hash: trace.Event}); !e.recordedAfter(key, at) {
			states[key] = string(state)
		}
	}
	if err := e.Revocations.Record(ctx, states); err != nil {
		return 0, err
	}
	return e.Store.ErasePrivate(context.WithoutCancel(ctx), traces)
}

// reapplyErasures erases the events that the journal says are erased, and returns how many of them
// the store still held.
func (e *Events) reapplyErasures(ctx context.Context) (erased int, _ error) {
	var traces []store.PrivateTrace
	for key, state := range e.Revocations.All(restore.PrivateErasure) {
		var recorded erasure
		if err := json.Unmarshal([]byte(state), &recorded); err != nil {
			return 0, err
		}
		traces = append(traces, store.PrivateTrace{
			Event: key.Hash, Domain: recorded.Domain, At: recorded.At, Issuers: recorded.Issuers, Logged: recorded.Logged,
		})
	}
	return e.Store.ErasePrivate(ctx, traces)
}
