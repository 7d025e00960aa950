package store

import (
	"context"
	"crypto/rand"
	"fmt"
	"slices"
	"time"

	"mirnode/internal/format/eventtraits"
	"mirnode/protocol"
	"mirnode/store/internal/envelope"
	"mirnode/store/internal/indexkey"
	"mirnode/store/internal/privatedb"
	"mirnode/store/kv"
)

// A private claim is not a record. It has buckets of its own (package privatedb), no sequence among
// the records and no index keys, so nothing outside the files private*.go can find, count, follow or mirror it.
// The local log has only a commitment to it, which the same transaction writes. The new claims of one request
// share an entry (privateproof.go).

// HeldClaim is a claim that may be private.
type HeldClaim struct {
	Record
	// Salt opens the commitment in the log (see protocol.Commitment). It is nil for a public claim.
	Salt []byte
}

// PrivateResult is the answer about one claim. The zero value means that its event is not held.
type PrivateResult struct {
	HeldClaim
	Duplicate bool // the event was held already, possibly in a claim of another key
	// PrivateProof's Err is an *ErasedError, or a fault that concerns only this claim.
	PrivateProof
}

// PrivateTrace names a private event without giving it away, and is enough to erase the event in
// any copy of this store.
type PrivateTrace struct {
	Event  [32]byte // keyed hashes of the subject and of the event
	Domain string
	At     time.Time // of the erasure
	// Issuers is set for an erased user. It has the IDs whose claims about the user go with the trace.
	Issuers []string
	// Logged means that the erasure gets an entry in the local log.
	Logged bool
	// Time is kept with an erased event, unless it is empty.
	Time ErasedTime
}

// privateReason is the reason of every erasure of a private claim.
const privateReason = "its issuer or this node's operator asked for that"

// privateEvent returns the name under which a private claim is kept.
func (s *Store) privateEvent(c *protocol.Claim) privatedb.Event {
	traits, ok := eventtraits.Parse(c.Metadata())
	if !ok {
		return privatedb.NewEvent(s.subjectMark(c.Subject), s.eventMark(c))
	}
	return s.privateName(Event{Domain: c.Host(), Subject: c.Subject, Type: c.Type, At: c.Time(), Digest: traits.Digest})
}

// privateName marks an event by its digest, or by its time if it has none. The precision of that time does
// not count, because equal instants are one event. The marks are a stored format.
func (s *Store) privateName(e Event) privatedb.Event {
	if e.Digest != "" {
		return privatedb.NewEvent(s.subjectMark(e.Subject), s.mark("event digest %s", e.Digest))
	}
	return privatedb.NewEvent(s.subjectMark(e.Subject), s.markOfEvent(e, ""))
}

func (s *Store) privateEvents(claims []*protocol.Claim) []privatedb.Event {
	events := make([]privatedb.Event, len(claims))
	for i, claim := range claims {
		events[i] = s.privateEvent(claim)
	}
	return events
}

func (s *Store) privateShelf(issuer string) uint64 { return beUint64(s.mark("issuer %s", issuer)) }

// AppendPrivate stores up to MaxBatch verified claims of an issuer as private ones, and returns when
// they and their one entry in the local log are safe on disk. An event is kept once, whatever key
// signs it. The new claims belong to the run, unless that is nil. Errors: ErrInvalid without a local log,
// and those of CheckRun and AppendClaim.
func (s *Store) AppendPrivate(
	ctx context.Context, issuer string, run *RunRequest, claims []ClaimToAppend,
) ([]PrivateResult, error) {
	if len(claims) > MaxBatch || s.logs.local.Load() == nil {
		return nil, fmt.Errorf("%w: private claims need a local log, and batches of at most %d", ErrInvalid, MaxBatch)
	}
	if err := s.Ready(); err != nil {
		return nil, err
	}
	if err := s.damageRefuses(ctx, protocol.KindClaim); err != nil {
		return nil, err
	}
	r := &request{weight: len(claims), waitForResult: true}
	items, results := make([]item, len(claims)), make([]PrivateResult, len(claims))
	for i, c := range claims {
		var err error
		if items[i], err = s.item(c.Claim, c.Provenance); err != nil {
			return nil, err
		}
		r.bytes += int64(len(items[i].envelope))
		r.mirrored = append(r.mirrored, c.Claim)
	}
	shelf, events := s.privateShelf(issuer), s.privateEvents(r.mirrored)
	earliest, latest := timeSpan(r.mirrored)
	var list *privatedb.List
	r.work = func(t *transaction) (refused, failed error) {
		if err := s.localReady(); err != nil {
			return err, nil
		}
		if err := checkRun(t.tx, shelf, run); err != nil {
			return err, nil
		}
		if err := t.logQueuedRemovals(); err != nil {
			return nil, err
		}
		db, err := privatedb.Create(t.tx)
		if err != nil {
			return nil, err
		}
		db.Expect(events)
		db.ExpectNew(shelf, len(items), earliest, latest)
		if list, err = t.appendPrivate(db, shelf, events, items, results); err != nil {
			return nil, err
		}
		return nil, t.addClaimsToRun(shelf, run, results)
	}
	answer := s.submit(ctx, r)
	if answer.err != nil {
		return nil, answer.err
	}
	s.proveAppended(context.WithoutCancel(ctx), results, list, answer.treeAppend)
	return results, nil
}

// timeSpan returns the earliest and the latest time of some claims.
func timeSpan(claims []*protocol.Claim) (earliest, latest time.Time) {
	if len(claims) == 0 {
		return earliest, latest
	}
	byTime := func(a, b *protocol.Claim) int { return a.Time().Compare(b.Time()) }
	return slices.MinFunc(claims, byTime).Time(), slices.MaxFunc(claims, byTime).Time()
}

// appendPrivate stores the new claims of a request under one entry, and fills in all results but for their
// proofs. It returns the entry's list, which is nil unless several claims are new.
func (t *transaction) appendPrivate(
	db privatedb.DB, shelf uint64, events []privatedb.Event, items []item, results []PrivateResult,
) (list *privatedb.List, _ error) {
	firsts := make(map[privatedb.Event]int, len(items)) // the first item of each new event
	var commitments [][32]byte
	for i := range items {
		if _, repeated := firsts[events[i]]; repeated {
			results[i] = PrivateResult{Duplicate: true}
			continue
		}
		if results[i] = t.refusePrivate(db, events[i], &items[i]); results[i].Duplicate || results[i].Err != nil {
			continue
		}
		firsts[events[i]] = i
		results[i].HeldClaim = HeldClaim{Record: items[i].record, Salt: make([]byte, protocol.SaltBytes)}
		_, _ = rand.Read(results[i].Salt) // never fails
		commitments = append(commitments, results[i].commitment())
	}
	if len(commitments) == 0 {
		return nil, nil
	}
	list, at, err := t.logPrivate(db, commitments)
	if err != nil {
		return nil, err
	}
	for i := range items {
		result, encoded := &results[i], items[i].envelope
		switch first, isNew := firsts[events[i]]; {
		case !isNew, result.Err != nil:
		case first != i:
			result.HeldClaim = results[first].HeldClaim
		default:
			envelope.SetIngested(encoded, t.ingested)
			envelope.SetPosition(encoded, at)
			result.IngestedAt, result.Positions = t.time(), []LogPosition{t.store.logs.exportedPosition(at)}
			if result.Seq, err = db.Put(shelf, events[i], &result.Record, result.Salt, encoded); err != nil {
				return nil, err
			}
		}
	}
	return list, nil
}

// refusePrivate returns the answer to a claim whose event is held or erased, and otherwise the zero value.
func (t *transaction) refusePrivate(db privatedb.DB, event privatedb.Event, i *item) PrivateResult {
	result := t.store.knownPrivate(db, event)
	if result.Duplicate || result.Err != nil {
		return result
	}
	if erased := t.erasedEvent(i.parsed); erased != nil {
		result.Err = erased
	}
	return result
}

// logPrivate appends the entry of the claims that are stored next. It has the commitment of a single claim,
// or the root of the list of several.
func (t *transaction) logPrivate(
	db privatedb.DB, commitments [][32]byte,
) (list *privatedb.List, at envelope.Position, err error) {
	if len(commitments) == 1 {
		at, err = t.appendEntry(protocol.KindPrivateClaim, commitments[0])
		return nil, at, err
	}
	list = db.NewList(commitments)
	if at, err = t.appendEntry(protocol.KindPrivateClaim, list.Root()); err != nil {
		return nil, at, err
	}
	return list, at, db.PutList(at, list)
}

func (s *Store) knownPrivate(db privatedb.DB, event privatedb.Event) (result PrivateResult) {
	switch state := db.State(event); {
	case state.Erased():
		result.Err = &ErasedError{Reason: privateReason, At: state.ErasedAt}
	case state.Held():
		claim, err := db.Claim(state.Key)
		result.HeldClaim, result.Duplicate, result.Err = s.heldPrivate(claim), err == nil, err
	}
	return result
}

func (s *Store) heldPrivate(c *privatedb.Claim) HeldClaim {
	if c == nil {
		return HeldClaim{}
	}
	held := HeldClaim{Record: c.Record, Salt: c.Salt}
	held.Positions = []LogPosition{s.logs.exportedPosition(c.First)}
	return held
}

// viewPrivate calls read unless the store has never had a private claim.
func (s *Store) viewPrivate(ctx context.Context, read func(privatedb.DB) error) error {
	return s.view(ctx, func(tx kv.Tx) error {
		if db, exists := privatedb.Open(tx); exists {
			return read(db)
		}
		return nil
	})
}

// PrivateClaim returns one of an issuer's private claims. Errors: ErrNotFound, also if the claim is
// another issuer's or was erased.
func (s *Store) PrivateClaim(ctx context.Context, issuer string, sigHash [32]byte) (held HeldClaim, _ error) {
	err := s.viewPrivate(ctx, func(db privatedb.DB) error {
		state := db.StateByID(sigHash)
		if !state.Held() || state.Key.IndexKey != s.privateShelf(issuer) {
			return nil
		}
		claim, err := db.Claim(state.Key)
		held = s.heldPrivate(claim)
		return err
	})
	if err == nil && (held.Salt == nil || held.IDHash != sigHash) {
		return HeldClaim{}, ErrNotFound
	}
	return held, err
}

// HasPrivate reports whether an issuer has any private claims.
func (s *Store) HasPrivate(ctx context.Context, issuer string) (has bool, _ error) {
	err := s.viewPrivate(ctx, func(db privatedb.DB) error {
		for range db.Shelf(indexkey.Key{IndexKey: s.privateShelf(issuer)}) {
			has = true
			break
		}
		return nil
	})
	return has, err
}

// PrivateOwner returns the domain of a subject's private claims, including erased ones, or "".
func (s *Store) PrivateOwner(ctx context.Context, subject string) (domain string, _ error) {
	err := s.viewPrivate(ctx, func(db privatedb.DB) (err error) {
		domain, err = db.Owner(s.subjectMark(subject))
		return err
	})
	return domain, err
}

// EachPrivate passes all private claims about a subject (in lower case) to visit, whichever issuer
// they belong to. visit must neither wait nor call the store.
func (s *Store) EachPrivate(ctx context.Context, subject string, visit func(r *Record, domain, typ string)) error {
	return s.eachPrivate(ctx, subject, func(indexkey.Key) bool { return false }, visit)
}

// EachPrivateOf is [Store.EachPrivate] for the private claims of some issuers.
func (s *Store) EachPrivateOf(
	ctx context.Context, issuers []string, subject string, visit func(r *Record, domain, typ string),
) error {
	shelves := make([]uint64, len(issuers))
	for i, issuer := range issuers {
		shelves[i] = s.privateShelf(issuer)
	}
	return s.eachPrivate(ctx, subject, func(key indexkey.Key) bool { return !slices.Contains(shelves, key.IndexKey) }, visit)
}

func (s *Store) eachPrivate(
	ctx context.Context, subject string, skip func(indexkey.Key) bool, visit func(r *Record, domain, typ string),
) error {
	return s.viewPrivate(ctx, func(db privatedb.DB) error {
		keys := slices.DeleteFunc(db.KeysAbout(s.subjectMark(subject)), skip)
		db.ExpectClaims(keys)
		for _, key := range keys {
			claim, err := db.Claim(key)
			if err != nil {
				return err
			}
			held := s.heldPrivate(claim)
			kv.Call(func() { visit(&held.Record, claim.Host(), string(claim.Type)) })
		}
		return ctx.Err()
	})
}

// privatePage returns a page of an issuer's private claims, and the position up to which it has read:
// the end of the range, unless there may be more.
func (s *Store) privatePage(
	ctx context.Context, issuer string, c *scan,
) (page []HeldClaim, reached indexkey.Sort, _ error) {
	reached = indexkey.Last()
	err := s.viewPrivate(ctx, func(db privatedb.DB) error {
		from := indexkey.Key{IndexKey: s.privateShelf(issuer), At: c.from.At}
		claims := db.Shelf(from)
		if c.subject != "" {
			claims = db.ShelfAbout(from, s.subjectMark(c.subject))
		}
		last, read := from.At, 0
		var seen privatedb.Claim // a filter may pass over thousands, so only those of the page are copied
		for key, value := range claims {
			if c.after && key == from {
				continue
			}
			if key.At.Compare(c.until.At) >= 0 {
				break
			}
			if read++; len(page) == c.limit || read > s.options.ScanKeys {
				reached = last
				break
			}
			if err := seen.Peek(key, value); err != nil {
				return err
			}
			if (c.typ == "" || string(seen.Type) == c.typ) && (c.domain == "" || seen.Host() == c.domain) {
				claim, err := privatedb.Decode(key, value)
				if err != nil {
					return err
				}
				page = append(page, s.heldPrivate(claim))
			}
			last = key.At
		}
		return nil
	})
	return page, reached, err
}

// PrivatePage is [Store.Visit] for an issuer's private claims. With public set, the page also has the
// public claims that match the query, in one order and under the same cursors.
func (s *Store) PrivatePage(
	ctx context.Context, issuer string, q Query, public bool,
) (page []HeldClaim, cursor string, _ error) {
	c, err := s.scan(q)
	if err != nil {
		return nil, "", err
	}
	page, reached, err := s.privatePage(ctx, issuer, &c)
	if err == nil && public {
		cursor, err = s.Visit(ctx, q, func(r *Record) { page = append(page, HeldClaim{Record: keep(r)}) })
	}
	if err != nil {
		return nil, "", err
	}
	// The page ends where the first of the two lists has stopped reading.
	if at, err := s.openCursor(cursor, c.digest()); err == nil && at.Compare(reached) < 0 {
		reached = at
	}
	order := func(c HeldClaim) indexkey.Sort { return indexkey.At(c.ClaimedAt, c.Seq) }
	page = slices.DeleteFunc(page, func(c HeldClaim) bool { return order(c).Compare(reached) > 0 })
	slices.SortFunc(page, func(a, b HeldClaim) int { return order(a).Compare(order(b)) })
	if len(page) > c.limit {
		page, reached = page[:c.limit], order(page[c.limit-1])
	}
	if reached == indexkey.Last() {
		return page, "", nil
	}
	return page, s.indexKeys.Cursor(reached, c.digest()), nil
}
