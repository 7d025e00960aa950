package private

import (
	"context"
	"encoding/json"
	"errors"
	"time"

	"mirnode/internal/serving/moderation/restore"
	"mirnode/store"
)

// erasure is the state of an erased event in the journal of revocations. Its JSON is a stored format.
type erasure struct {
	Domain  string    `json:"domain"`
	At      time.Time `json:"at"`
	Issuers []string  `json:"issuers,omitempty"` // only for an erased user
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
	traces = append(traces, e.Store.TraceUser(e.idsOf(scope.Issuer), scope.Domain, scope.Subject))
	if erased, err = e.erase(ctx, traces); err != nil || e.Forget == nil {
		return erased, err
	}
	if public, err := e.Public(ctx, scope.Domain, scope.Subject); public || err != nil {
		return erased, err
	}
	owner, err := e.Owner(ctx, scope.Subject)
	if err != nil {
		return erased, err
	}
	return erased, e.Forget(ctx, scope.Domain, scope.Subject, owner == scope.Domain)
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
	states := restore.States{}
	for _, trace := range traces {
		state, err := json.Marshal(erasure{trace.Domain, trace.At.UTC().Truncate(time.Millisecond), trace.Issuers})
		if err != nil {
			return 0, err
		}
		states[restore.Key{Kind: restore.PrivateErasure, Hash: trace.Event}] = string(state)
	}
	if err := e.Revocations.Record(ctx, states); err != nil {
		return 0, err
	}
	return e.Store.ErasePrivate(context.WithoutCancel(ctx), traces)
}

// ReapplyErasures erases the events that the journal says are erased, and returns how many of them
// the store still held.
func (e *Events) ReapplyErasures(ctx context.Context) (erased int, _ error) {
	var traces []store.PrivateTrace
	for key, state := range e.Revocations.All(restore.PrivateErasure) {
		var recorded erasure
		if err := json.Unmarshal([]byte(state), &recorded); err != nil {
			return 0, err
		}
		traces = append(traces, store.PrivateTrace{
			Event: key.Hash, Domain: recorded.Domain, At: recorded.At, Issuers: recorded.Issuers,
		})
	}
	return e.Store.ErasePrivate(ctx, traces)
}
