package store

import (
	"context"
	"time"

	"mirnode/internal/format/eventtraits"
	"mirnode/protocol"
	"mirnode/store/internal/indexkey"
	"mirnode/store/internal/privatedb"
	"mirnode/store/kv"
)

// This file finds out what is held about events before anybody signs them.

// Event is what a home's claim of an event says. Domain and Subject are in lower case.
type Event struct {
	Domain, Subject, Type string
	At                    time.Time
	Digest                string // of the shop's ID for the event (package eventtraits), or ""
}

// FindPrivate says for each event whether a private claim states it, or did so and was erased. The claim
// has the event's digest, or has none and exactly the event's time. The results have no receipts.
func (s *Store) FindPrivate(ctx context.Context, events []Event) ([]PrivateResult, error) {
	results := make([]PrivateResult, len(events))
	return results, s.viewPrivate(ctx, func(db privatedb.DB) error {
		names := make([]privatedb.Event, len(events))
		for i, e := range events {
			names[i] = s.privateName(e)
		}
		db.Expect(names)
		for i, name := range names {
			results[i] = s.knownPrivate(db, name)
		}
		return nil
	})
}

// Past is what is held about a subject of a domain. The caller sets the first six fields.
type Past struct {
	Domain, Subject string // in lower case
	// After and Before bound the times of the claims to read, and Wanted chooses among those. It must
	// neither wait nor call the store.
	After, Before time.Time
	Wanted        func(time.Time) bool
	// Digests name public claims that are wanted whatever their times. [Store.FindPrivate] finds private ones.
	Digests []string

	// Claims are the wanted claims of the domain, the private ones first. Damaged ones are left out.
	Claims []PastClaim
	// Erased are the domain's events about the subject that were erased singly, or that are dated after the
	// erasure of their user. They are not bounded by time. Erasures from before log.db 10 are not among them.
	Erased []PastErasure

	store      *Store
	userErased time.Time
	erased     map[privatedb.Event]time.Time // the private events, by their Short
}

// PastClaim is a claim with its type and its metadata.
type PastClaim struct {
	HeldClaim
	Type     string
	Metadata []byte // in canonical form
}

// PastErasure is what is left of an erased event, so that it can be recognised at another precision.
type PastErasure struct {
	Type    string // in lower case
	At      time.Time
	Traits  eventtraits.Traits
	Logged  time.Time // when its claim was first logged
	Erasure *ErasedError
}

// UserErasure returns the erasure of the user if that was at or after an event's time, and otherwise nil.
func (p *Past) UserErasure(at time.Time) *ErasedError {
	if p.userErased.IsZero() || at.Truncate(time.Millisecond).After(p.userErased) {
		return nil
	}
	return &ErasedError{Reason: privateReason, At: p.userErased}
}

// Erasure returns the erasure of the private claim that [Store.FindPrivate] would have found for one of the
// subject's events, or nil.
func (p *Past) Erasure(e Event) *ErasedError {
	when := p.erasedAt(e)
	if when.IsZero() {
		return nil
	}
	return &ErasedError{Reason: privateReason, At: when}
}

func (p *Past) erasedAt(e Event) time.Time {
	if len(p.erased) == 0 {
		return time.Time{}
	}
	return p.erased[p.store.privateName(e).Short()]
}

func (p *Past) wants(at time.Time) (wanted bool) {
	if at.After(p.After) && at.Before(p.Before) {
		kv.Call(func() { wanted = p.Wanted(at) })
	}
	return wanted
}

// ReadPasts completes some pasts. The errors are those of reading.
func (s *Store) ReadPasts(ctx context.Context, pasts []*Past) error {
	if len(pasts) == 0 {
		return nil
	}
	if err := s.viewPrivate(ctx, func(db privatedb.DB) error { return s.readPrivatePasts(db, pasts) }); err != nil {
		return err
	}
	if err := s.readErasedTimes(ctx, pasts); err != nil {
		return err
	}
	hasPublic := make(map[string]bool) // by domain; most shops have no public claim at all
	for _, p := range pasts {
		if _, asked := hasPublic[p.Domain]; !asked {
			found := false
			cursor, err := s.Visit(ctx, Query{Domain: p.Domain, Limit: 1}, func(*Record) { found = true })
			hasPublic[p.Domain] = found || cursor != "" || err != nil // the next read reports the error
		}
		if !hasPublic[p.Domain] {
			continue
		}
		if err := s.readPublicPast(ctx, p); err != nil && !RecordDamaged(err) { // sending it again repairs it
			return err
		}
	}
	return nil
}

func (s *Store) readPrivatePasts(db privatedb.DB, pasts []*Past) error {
	subjects, userMarks := make([][]byte, len(pasts)), make(map[string][]byte)
	for i, p := range pasts {
		subjects[i], p.store, p.Claims = s.subjectMark(p.Subject), s, nil
		if userMarks[p.Domain] == nil {
			userMarks[p.Domain] = s.userMark(p.Domain)
		}
	}
	var keys []indexkey.Key
	var readers []*Past // of each key
	db.AboutEach(subjects, func(i int, state privatedb.State) {
		switch p := pasts[i]; {
		case state.Held():
			if p.wants(state.Key.At.Time()) {
				keys, readers = append(keys, state.Key), append(readers, p)
			}
		case state.Event.Short() == privatedb.NewEvent(subjects[i], userMarks[p.Domain]).Short():
			if state.ErasedAt.After(p.userErased) {
				p.userErased = state.ErasedAt
			}
		case p.erased == nil:
			p.erased = map[privatedb.Event]time.Time{state.Event.Short(): state.ErasedAt}
		default:
			p.erased[state.Event.Short()] = state.ErasedAt
		}
	})
	db.ExpectClaims(keys)
	for i, p := range readers {
		if claim, err := db.Claim(keys[i]); err == nil && claim.Host() == p.Domain {
			p.addClaim(s.heldPrivate(claim))
		}
	}
	return nil
}

func (s *Store) readPublicPast(ctx context.Context, p *Past) (err error) {
	query := Query{Domain: p.Domain, Subject: p.Subject, After: p.After, Before: p.Before, Limit: MaxLimit}
	digests := make(map[string]bool, len(p.Digests))
	for _, digest := range p.Digests {
		digests[digest] = true
	}
	if len(digests) > 0 {
		query.After, query.Before = time.Time{}, time.Time{}
	}
	for more := true; more; more = err == nil && query.Cursor != "" {
		query.Cursor, err = s.Visit(ctx, query, func(r *Record) {
			if p.Wanted(r.ClaimedAt) || digests[string(eventtraits.FindDigest(r.Raw))] {
				p.addClaim(HeldClaim{Record: keep(r)})
			}
		})
	}
	return err
}

func (p *Past) addClaim(held HeldClaim) {
	if claim, err := protocol.ParseClaim(held.Raw); err == nil {
		p.Claims = append(p.Claims, PastClaim{HeldClaim: held, Type: claim.Type, Metadata: claim.Metadata()})
	}
}
