package store

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"mirnode/protocol"
	"mirnode/store/internal/privatedb"
	"mirnode/store/internal/removal"
	"mirnode/store/kv"
)

// TracePrivate returns the traces of an issuer's private claims about a subject (unless that is ""),
// and of those with these sigHashes. others has the sigHashes that no private claim has or had. Each
// trace is that of an event which is erased singly.
func (s *Store) TracePrivate(
	ctx context.Context, issuer, subject string, sigHashes [][32]byte,
) (traces []PrivateTrace, others [][32]byte, _ error) {
	others = slices.Clone(sigHashes)
	err := s.viewPrivate(ctx, func(db privatedb.DB) error {
		var states []privatedb.State
		if subject != "" {
			states = db.About(s.subjectMark(strings.ToLower(subject)))
		}
		shelf := s.privateShelf(issuer)
		others = slices.DeleteFunc(others, func(sigHash [32]byte) bool {
			state := db.StateByID(sigHash)
			states = append(states, state)
			return state.Erased() || state.Held() && state.Key.IndexKey == shelf
		})
		for _, state := range states {
			if state.Held() && state.Key.IndexKey == shelf {
				traces = append(traces, s.traceSingly(db, state))
			}
		}
		return nil
	})
	return traces, others, err
}

// TraceUser returns the trace that erases a user: from now on, [Past.Erasure] reports all events about
// the subject (in lower case) that have happened by now. The subject need not be the domain's own,
// because the trace concerns no other domain, and gives the subject no owner. issuers are the IDs of the
// issuer that erases the user.
func (s *Store) TraceUser(issuers []string, domain, subject string) PrivateTrace {
	event := privatedb.NewEvent(s.subjectMark(subject), s.userMark(domain))
	return PrivateTrace{Event: event, At: s.options.Now(), Issuers: issuers, Logged: true}
}

// HeldByOthers reports whether private claims about a subject belong to any issuer besides these IDs.
func (s *Store) HeldByOthers(ctx context.Context, issuers []string, subject string) (held bool, _ error) {
	err := s.viewPrivate(ctx, func(db privatedb.DB) error {
		held = slices.ContainsFunc(db.About(s.subjectMark(strings.ToLower(subject))), func(state privatedb.State) bool {
			return state.Held() && !s.belongsTo(state, issuers)
		})
		return nil
	})
	return held, err
}

// belongsTo reports whether a held event is on the shelf of one of the issuers.
func (s *Store) belongsTo(state privatedb.State, issuers []string) bool {
	return slices.ContainsFunc(issuers, func(issuer string) bool { return state.Key.IndexKey == s.privateShelf(issuer) })
}

// eraseUserClaims erases the claims that an erased user still has, and returns their number. A restored
// copy can have some that no trace names, because they had been undone before the erasure.
func (s *Store) eraseUserClaims(db privatedb.DB, user PrivateTrace) (erased int, _ error) {
	if len(user.Issuers) == 0 {
		return 0, nil
	}
	for _, state := range db.About(user.Event[:]) {
		if !state.Held() || !s.belongsTo(state, user.Issuers) {
			continue
		}
		if claim, err := db.Claim(state.Key); err == nil && !claim.IngestedAt.After(user.At) {
			if err := db.Erase(state, claim.Host(), user.At); err != nil {
				return erased, err
			}
			erased++
		}
	}
	return erased, nil
}

func (s *Store) userMark(domain string) []byte { return s.mark("erased user of %s", domain) }

// tracePrivate returns the trace of an event that is held, without an entry in the log or a time.
func (s *Store) tracePrivate(db privatedb.DB, state privatedb.State) PrivateTrace {
	trace := PrivateTrace{Event: state.Event, At: s.options.Now()}
	if claim, err := db.Claim(state.Key); err == nil { // damage must not stand in the way of an erasure
		trace.Domain = claim.Host()
	}
	return trace
}

// traceWithTime returns the trace of a held event that is erased at a time, with its [ErasedTime].
func (s *Store) traceWithTime(db privatedb.DB, state privatedb.State, at time.Time) PrivateTrace {
	trace := PrivateTrace{Event: state.Event, At: at}
	held, err := db.Claim(state.Key)
	if err != nil { // damage must not stand in the way of an erasure
		return trace
	}
	trace.Domain = held.Host()
	if claim, err := protocol.ParseClaim(held.Raw); err == nil {
		trace.Time = s.erasedTime(claim, held.IngestedAt.UnixMilli(), &ErasedError{Reason: privateReason, At: at})
	}
	return trace
}

// traceSingly returns the trace of a held event that is erased now, with its time and an entry in the log.
func (s *Store) traceSingly(db privatedb.DB, state privatedb.State) PrivateTrace {
	trace := s.traceWithTime(db, state, s.options.Now())
	trace.Logged = true
	return trace
}

// TraceAnyPrivate returns the trace of a private claim, whichever issuer it belongs to. Errors:
// ErrNotFound, or an *ErasedError.
func (s *Store) TraceAnyPrivate(ctx context.Context, sigHash [32]byte) (trace PrivateTrace, _ error) {
	missing := ErrNotFound
	err := s.viewPrivate(ctx, func(db privatedb.DB) error {
		if state := db.StateByID(sigHash); state.Held() {
			trace, missing = s.traceSingly(db, state), nil
		} else if state.Erased() {
			missing = &ErasedError{Reason: privateReason, At: state.ErasedAt}
		}
		return nil
	})
	return trace, cmp.Or(err, missing)
}

// PurgePrivate erases the private claims of some issuers, and those of every domain for which
// causeOf returns a cause. It reads all private claims, a batch at a time. It returns how many it
// has erased for each issuer or cause, even after an error. The saved rules of those issuers go too.
func (s *Store) PurgePrivate(
	ctx context.Context, issuers []string, causeOf func(domain string) string,
) (erased map[string]int, _ error) {
	shelves := make(map[uint64]string)
	for _, issuer := range issuers {
		shelves[s.privateShelf(issuer)] = issuer
	}
	erased = make(map[string]int)
	if err := s.forgetRules(ctx, func(key []byte) bool { return shelves[beUint64(key)] != "" }); err != nil {
		return erased, err
	}
	var after privatedb.Event
	for {
		var states []privatedb.State
		found := make(map[string][]PrivateTrace)
		err := s.viewPrivate(ctx, func(db privatedb.DB) error {
			states = db.StatesAfter(after, MaxBatch)
			for _, state := range db.ExpectHeld(states) {
				trace, cause := s.tracePrivate(db, state), shelves[state.Key.IndexKey]
				if cause == "" {
					kv.Call(func() { cause = causeOf(trace.Domain) })
				}
				if cause != "" {
					found[cause] = append(found[cause], trace)
				}
			}
			return nil
		})
		if err != nil || len(states) == 0 {
			return erased, err
		}
		for cause, traces := range found {
			count, err := s.ErasePrivate(ctx, traces)
			if erased[cause] += count; err != nil {
				return erased, err
			}
		}
		after = states[len(states)-1].Event
	}
}

// ErasePrivate deletes private claims with their salts, so that their commitments can no longer be
// opened here, and keeps their events from coming back even if they are not held. It never waits for
// the local log, and returns how many claims it deleted. Errors are those of writing.
func (s *Store) ErasePrivate(ctx context.Context, traces []PrivateTrace) (erased int, _ error) {
	for batch := range slices.Chunk(traces, MaxBatch) {
		events := make([]privatedb.Event, len(batch))
		for i := range batch {
			events[i] = batch[i].Event
		}
		r, deleted := &request{weight: len(batch), waitForResult: true}, 0
		r.work = func(t *transaction) (refused, failed error) {
			db, err := privatedb.Create(t.tx)
			if err != nil {
				return nil, err
			}
			db.ExpectErasures(events)
			deleted = 0
			for _, trace := range batch {
				count, err := t.erasePrivate(db, trace)
				if err != nil {
					return nil, err
				}
				deleted += count
			}
			return nil, nil
		}
		if err := s.submit(ctx, r).err; err != nil {
			return erased, err
		}
		erased += deleted
	}
	return erased, nil
}

// erasePrivate applies one trace, unless that has been done, and returns how many claims it has deleted.
func (t *transaction) erasePrivate(db privatedb.DB, trace PrivateTrace) (deleted int, _ error) {
	state := db.State(trace.Event)
	// The erasure of a user has no domain, and a later one advances it.
	if state.Erased() && (trace.Domain != "" || trace.At.UnixMilli() <= state.ErasedAt.UnixMilli()) {
		return 0, nil
	}
	t.changed = true
	if err := db.Erase(state, trace.Domain, trace.At); err != nil {
		return 0, err
	}
	deleted, err := t.store.eraseUserClaims(db, trace)
	if err != nil {
		return 0, err
	}
	if state.Held() {
		deleted++
	}
	if trace.Domain == "" {
		err = t.dropErasedTimes(trace)
	} else {
		err = t.keepErasedTime(trace.Time)
	}
	if err != nil || !trace.Logged {
		return deleted, err
	}
	action := removal.EraseEvent
	if len(trace.Issuers) > 0 {
		action = removal.EraseUser
	}
	return deleted, t.logRemoval(removal.New(action, trace.Event), trace.At)
}
