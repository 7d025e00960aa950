package store

import (
	"context"
	"fmt"
	"slices"
	"time"

	"mirnode/protocol"
	"mirnode/store/internal/envelope"
	"mirnode/store/internal/index"
	"mirnode/store/internal/indexkey"
	"mirnode/store/kv"
)

const (
	// MaxObservedDay bounds the observations of one observer, one domain and one day, by when the
	// key was last seen, that Observations returns: as many as an observer logs that keeps to the
	// rules. The newest of the day count.
	MaxObservedDay = 24
	// MaxObservations bounds the observations of one key by one observer that Observed passes. The last
	// of them is the oldest, so that an intruder cannot bury a key's age under changes to its record.
	MaxObservations = 64
	// maxSkipped bounds the observations that are skipped on the way to the oldest. An honest observer
	// needs over a year to log that many.
	maxSkipped = 10_000
	// MaxObservedKeys bounds those of all keys of a domain.
	MaxObservedKeys = 1_024

	day = 24 * time.Hour
)

// LoggedObservation is a key observation and its log position.
type LoggedObservation struct {
	*protocol.Observation
	Position LogPosition
}

// Observations returns the observations of a domain's keys by this node and by those whose logs are
// mirrored, newest first: up to limit (1 to MaxLimit; 0: DefaultLimit) from the cursor on, which is
// empty for the first page. It returns at most MaxObservedDay of each observer a day, however many
// that logs. Errors wrap ErrInvalid, ErrCursor.
func (s *Store) Observations(
	ctx context.Context, domain string, limit int, cursor string,
) (found []LoggedObservation, next string, err error) {
	h, err := s.history(domain, limit, cursor)
	if err != nil {
		return nil, "", err
	}
	observers := s.observers()
	r, err := s.read(ctx)
	if err != nil {
		return nil, "", err
	}
	defer r.end(&err)
	for _, observer := range observers {
		h.open(r.newIndexReader(), s.indexKeys.ObservedBy(observer, h.domain))
	}
	return h.page(ctx, r)
}

// Observed passes the observations of one key of a domain, or of all with the fingerprint "", to
// visit: those of each observer in turn, newest first, at most MaxObservations or MaxObservedKeys,
// until visit wants no more of that observer. A key that an observer has listed in a
// [protocol.Confirmation] is passed as a further observation, which has no document. visit must
// neither wait nor call the store. Observations of others cost nothing.
func (s *Store) Observed(
	ctx context.Context, domain, fingerprint string, observers []string,
	visit func(o *protocol.Observation) (more bool),
) (err error) {
	r, err := s.read(ctx)
	if err != nil {
		return err
	}
	defer r.end(&err)
	pass := func(o *protocol.Observation) (more bool) {
		kv.Call(func() { more = visit(o) })
		return more
	}
	for _, observer := range observers {
		if err := ctx.Err(); err != nil {
			return err
		}
		if err := r.observedBy(observer, domain, fingerprint, pass); err != nil {
			return err
		}
	}
	return nil
}

// observedBy is Observed for one observer. A logged observation goes before a confirmation of the
// same time, because it may say that the key is gone.
func (r *reader) observedBy(observer, domain, fingerprint string, visit func(*protocol.Observation) bool) error {
	most, one := MaxObservations, []string{fingerprint}
	if fingerprint == "" {
		most, one = MaxObservedKeys, nil
	}
	confirmed, err := r.store.confirmed(r.db, observer, domain, fingerprint)
	if err != nil {
		return err
	}
	passConfirmed := func(after time.Time) (more bool) {
		for more = true; more && len(confirmed) > 0 && confirmed[0].LastSeen.After(after); confirmed = confirmed[1:] {
			more = visit(confirmed[0])
		}
		return more
	}
	r.indexKeys.Start(indexkey.Key{IndexKey: r.store.indexKeys.ObservedBy(observer, domain, one...)}, false)
	e, found, err := r.newestHeard(observer)
	if err != nil {
		return err
	}
	for i := 0; found && i < most; e, found = r.indexKeys.Next() {
		i++
		if fingerprint != "" && i == most {
			e = r.skipToOldest(e)
		}
		o, err := r.observation(e.At.Seq())
		if err != nil {
			return err
		}
		if o == nil || o.Observer != observer || o.Domain != domain || r.store.unheard(observer, &r.record) ||
			fingerprint != "" && o.Key.Fingerprint != fingerprint {
			continue
		}
		if !passConfirmed(o.LastSeen) || !visit(o) {
			return nil
		}
	}
	passConfirmed(time.Time{})
	return nil
}

// unheard reports whether Options.Unheard leaves out one of an observer's records.
func (s *Store) unheard(observer string, r *envelope.Decoded) bool {
	return s.options.Unheard != nil && s.options.Unheard(observer, s.logs.exportedPosition(r.First))
}

// newestHeard returns the next entry of the index key that Options.Unheard does not leave out. What a node
// logs after its removal thus cannot bury what it had logged before.
func (r *reader) newestHeard(observer string) (e indexkey.Entry, found bool, _ error) {
	for range maxSkipped {
		if e, found = r.indexKeys.Next(); !found {
			break
		}
		if err := r.at(e.At.Seq(), &r.record); err != nil || !r.store.unheard(observer, &r.record) {
			return e, true, r.store.db.PassOver(err)
		}
	}
	return e, false, nil
}

// skipToOldest returns the last entry of the index key that is being read, given the present entry.
func (r *reader) skipToOldest(oldest indexkey.Entry) indexkey.Entry {
	for range maxSkipped {
		e, found := r.indexKeys.Next()
		if !found {
			break
		}
		oldest = e
	}
	return oldest
}

// observers returns the domains whose logs are held. A node logs only its own observations.
func (s *Store) observers() (domains []string) {
	s.logs.RLock()
	for _, log := range s.logs.all {
		if origin, err := protocol.ParseOrigin(log.name); err == nil {
			domains = append(domains, origin.Domain)
		}
	}
	s.logs.RUnlock()
	slices.Sort(domains)
	return slices.Compact(domains)
}

// observation reads an observation into r.record; nil for another record, and for a damaged one.
func (r *reader) observation(seq uint64) (*protocol.Observation, error) {
	err := r.at(seq, &r.record)
	if err != nil || r.record.Erased || r.record.Kind != protocol.KindObservation {
		return nil, r.store.db.PassOver(err)
	}
	o, err := parseOnce(r.store.parsed, r.record.Raw, protocol.ParseObservation)
	if err != nil {
		return nil, r.store.db.PassOver(r.store.db.Corrupt(seq, err))
	}
	own := *o // the caller may change its fields
	return &own, nil
}

// history is one page of all observers' observations of a domain's keys.
type history struct {
	store   *Store
	domain  string
	limit   int
	after   indexkey.Sort // the last one of the page before; zero: none
	digest  [8]byte
	streams []*fairStream
}

func (s *Store) history(domain string, limit int, cursor string) (h history, err error) {
	if limit < 0 || limit > MaxLimit {
		return h, fmt.Errorf("%w: the limit is %d, must be 1 to %d", ErrInvalid, limit, MaxLimit)
	}
	h = history{store: s, limit: limit}
	if h.domain, err = protocol.ParseDomain(domain); err != nil {
		return h, fmt.Errorf("%w: %w", ErrInvalid, err)
	}
	setDefault(&h.limit, DefaultLimit)
	h.digest = (&scan{kind: protocol.KindObservation, domain: h.domain}).digest()
	if cursor != "" {
		if h.after, err = s.openCursor(cursor, h.digest); err != nil {
			return h, err
		}
	}
	return h, nil
}

// fairStream returns the observations of one observer that count: so many of each day.
type fairStream struct {
	*index.Reader
	at      indexkey.Sort // the next one
	day     time.Time     // that of the next one
	counted int           // on that day, with the next one
}

// open begins with an observer's observations at the start of the page. Those of the same day that
// earlier pages had are counted too.
func (h *history) open(from *index.Reader, indexKey uint64) {
	f, first := &fairStream{Reader: from}, indexkey.Key{IndexKey: indexKey}
	if h.after != (indexkey.Sort{}) {
		first.At = indexkey.At(h.after.Time().UTC().Truncate(day).Add(day), 0) // after all of the next day and later
	}
	f.Start(first, false)
	for f.advance() {
		if h.after == (indexkey.Sort{}) || f.at.Compare(h.after) > 0 {
			h.streams = append(h.streams, f)
			return
		}
	}
}

// advance goes to the next observation that counts. When a day's share is used, it goes to the day
// before.
func (f *fairStream) advance() bool {
	for {
		e, found := f.Next()
		if !found {
			return false
		}
		today := e.At.Time().Truncate(day)
		if !today.Equal(f.day) {
			f.day, f.counted = today, 0
		}
		if f.counted == MaxObservedDay {
			f.Start(indexkey.Key{IndexKey: e.IndexKey, At: indexkey.At(today, 0)}, false)
			continue
		}
		f.at = e.At
		f.counted++
		return true
	}
}

// page reads observations, the newest of all observers first, until the page is full.
func (h *history) page(ctx context.Context, r *reader) (found []LoggedObservation, next string, err error) {
	last := h.after
	for range h.store.options.ScanKeys {
		if err := ctx.Err(); err != nil {
			return nil, "", err
		}
		best := -1
		for i, f := range h.streams {
			if best < 0 || f.at.Compare(h.streams[best].at) < 0 {
				best = i
			}
		}
		if best < 0 {
			return found, "", nil
		}
		if len(found) == h.limit {
			break
		}
		f := h.streams[best]
		last = f.at
		o, err := r.observation(f.at.Seq())
		if err != nil {
			return nil, "", err
		}
		if o != nil && o.Domain == h.domain {
			if err := h.store.complete(&r.record, r.db); err != nil {
				return nil, "", err
			}
			logged := LoggedObservation{Observation: o}
			if len(r.record.Positions) > 0 {
				logged.Position = r.record.Positions[0]
			}
			found = append(found, logged)
		}
		if !f.advance() {
			h.streams = slices.Delete(h.streams, best, best+1)
		}
	}
	return found, h.store.indexKeys.Cursor(last, h.digest), nil
}
