package feed

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"mirnode/client"
	"mirnode/internal/base/strictjson"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/store/kv"
)

// PageEvents bounds the events that one Read looks at.
const PageEvents = 100

// types are those that a Filter can choose from.
var types = []string{
	client.FeedClaim, client.FeedAssertion, client.FeedDispute, client.FeedKey, client.FeedFork,
	client.FeedWebhookFailing, client.FeedWebhookDisabled, client.FeedNamesake,
	client.FeedKeyAdded, client.FeedKeyRevoked, client.FeedKeyEndorsed, client.FeedKeyUnanchored,
	client.FeedAssertionRevoked, client.FeedErasure, client.FeedLinkAccepted, client.FeedLinkEnded,
	client.FeedDomainFailing, client.FeedDomainLost, client.FeedDomainChanged, client.FeedKeyVouched,
	client.FeedEventsLost, client.FeedEventsWaiting, client.FeedDomainKeyReported, client.FeedDomainKeyRevoked,
}

// Filter selects events. Tests and gaps pass every filter.
type Filter struct {
	Types   []string // none: all
	Subject string   // in lower case: claims about it alone
	Alerts  bool     // alerts alone
}

// Check returns a refusal for an unknown type.
func (f *Filter) Check() error {
	for _, typ := range f.Types {
		if !slices.Contains(types, typ) {
			return refuse("the types are "+strings.Join(types, ", "), "%.40q is not an event type", typ)
		}
	}
	return nil
}

func (f *Filter) passes(e *client.FeedEvent) bool {
	return passesEveryFilter(e.Type) || (f.admits(e.Type, e.Alert) && (f.Subject == "" || f.Subject == e.Data.Subject))
}

func passesEveryFilter(typ string) bool { return typ == client.FeedTest || typ == client.FeedGap }

func (f *Filter) admits(typ string, alert bool) bool {
	return (len(f.Types) == 0 || slices.Contains(f.Types, typ)) && (alert || !f.Alerts)
}

// dropsUnread reports whether a stored event cannot pass, which it tells without the cost of decoding. The
// event's own type precedes that in its data, and no text in JSON has a bare quotation mark.
func (f *Filter) dropsUnread(stored []byte) bool {
	_, rest, found := bytes.Cut(stored, []byte(`"type":"`))
	typ, _, _ := bytes.Cut(rest, []byte(`"`))
	alert := !bytes.Contains(stored, []byte(`"alert":false`))
	return found && !passesEveryFilter(string(typ)) && !f.admits(string(typ), alert)
}

// Event is an event as readers get it. They share it, and must not change it.
type Event struct {
	Cursor uint64 // its ID
	client.FeedEvent
	JSON []byte
}

func encode(events []numbered) []*Event {
	encoded := make([]*Event, len(events))
	for i := range events {
		text, _ := strictjson.MarshalAnswer(&events[i].FeedEvent) // it was encoded for the file
		encoded[i] = &Event{events[i].id, events[i].FeedEvent, text}
	}
	return encoded
}

// topic wakes the readers of one issuer.
type topic struct {
	mu      sync.Mutex
	commits uint64
	next    *batch // nil while nobody waits
}

// batch is the events of an issuer's next commit. Readers that have all before it take them from here,
// so that ten thousand of them read the file no more often than one.
type batch struct {
	number uint64        // of the commits before it
	done   chan struct{} // closed when the rest is set
	events []*Event      // nil if they are more than a page
}

func (f *Feed) topic(issuer string) *topic {
	t, _ := f.topics.LoadOrStore(issuer, new(topic))
	return t.(*topic)
}

func (t *topic) publish(events []numbered) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.commits++; t.next == nil {
		return
	}
	if len(events) <= PageEvents {
		t.next.events = encode(events)
	}
	close(t.next.done)
	t.next = nil
}

// await returns the batch to come, and whether it is the one after last.
func (t *topic) await(last *batch) (next *batch, adjacent bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.next == nil {
		t.next = &batch{number: t.commits, done: make(chan struct{})}
	}
	return t.next, last != nil && last.number+1 == t.commits
}

// Reader reads an issuer's events in order, each once. It is for one goroutine, and needs no closing.
type Reader struct {
	Cursor uint64 // the last event that it has passed

	f      *Feed
	issuer string
	filter Filter
	topic  *topic
	batch  *batch // that follows Cursor, or has events up to it; nil: the file has more
}

// End returns the cursor of the events to come.
func (f *Feed) End() uint64 { return max(1, f.lastID.Load()) }

// Reader returns a reader of the events behind a cursor; 0: of all that are kept.
func (f *Feed) Reader(issuer string, cursor uint64, filter Filter) *Reader {
	return &Reader{Cursor: cursor, f: f, issuer: issuer, filter: filter, topic: f.topic(issuer)}
}

var closed = func() chan struct{} {
	c := make(chan struct{})
	close(c)
	return c
}()

// Ready returns a channel that is closed when Read may have more.
func (r *Reader) Ready() <-chan struct{} {
	if r.batch == nil {
		return closed
	}
	return r.batch.done
}

// More reports whether Read has more now.
func (r *Reader) More() bool {
	select {
	case <-r.Ready():
		return true
	default:
		return false
	}
}

// Read returns the next events, which may be none. It does not wait for any.
func (r *Reader) Read(ctx context.Context) (passed []*Event, err error) {
	if !r.More() {
		return nil, nil
	}
	next, adjacent := r.topic.await(r.batch)
	if !adjacent || r.batch.events == nil {
		var more bool
		if passed, more, err = r.readFile(ctx); err != nil || more {
			next = nil
		}
		r.batch = next
		return passed, err
	}
	for _, e := range r.batch.events {
		if e.Cursor > r.Cursor {
			if r.Cursor = e.Cursor; r.filter.passes(&e.FeedEvent) {
				passed = append(passed, e)
			}
		}
	}
	r.batch = next
	return passed, nil
}

// readFile moves the cursor past up to PageEvents events of the file, and returns those that pass the
// filter. more reports that the file may have further events. After an error, the cursor has not moved.
func (r *Reader) readFile(ctx context.Context) (passed []*Event, more bool, err error) {
	var events []numbered
	var w struct{ Domain string }
	issuer, cursor := []byte(r.issuer), r.Cursor
	left := PageEvents
	err = r.f.db.View(func(tx kv.Tx) error {
		if last := tx.Bucket(expiredBucket).Get(issuer); last != nil && cursor > 0 && cursor < idOf(last) {
			cursor = idOf(last)
			gap := client.FeedEvent{ID: strconv.FormatUint(cursor, 10), Type: client.FeedGap,
				Time: time.UnixMicro(int64(cursor))}
			events = append(events, numbered{cursor, gap})
			left--
		}
		c := tx.Bucket(eventsBucket).Cursor()
		for k, v := c.Seek(eventKey(r.issuer, cursor+1)); bytes.HasPrefix(k, issuer) && left > 0; k, v = c.Next() {
			cursor = idOf(k)
			left--
			if r.filter.dropsUnread(v) {
				continue
			}
			e := numbered{id: cursor}
			if err := json.Unmarshal(v, &e.FeedEvent); err != nil {
				return err
			}
			events = append(events, e)
		}
		if watched := tx.Bucket(watchesBucket).Get(issuer); watched != nil && len(events) > 0 {
			return json.Unmarshal(watched, &w)
		}
		return nil
	})
	for i := range events {
		if err == nil && events[i].Type == client.FeedClaim {
			err = r.f.completeClaim(ctx, &events[i].Data, w.Domain)
		}
	}
	if err != nil {
		return nil, false, err
	}
	r.Cursor = cursor
	events = slices.DeleteFunc(events, func(e numbered) bool { return !r.filter.passes(&e.FeedEvent) })
	return encode(events), left == 0, nil
}

// completeClaim adds what the file does not have, unless the claim is gone.
func (f *Feed) completeClaim(ctx context.Context, data *client.FeedData, own string) error {
	id, err := protocol.ParseClaimID(data.ClaimID)
	if err != nil {
		return err
	}
	record, err := f.o.Store.Claim(ctx, id)
	if _, erased := errors.AsType[*store.ErasedError](err); erased || errors.Is(err, store.ErrNotFound) ||
		store.RecordDamaged(err) {
		return nil
	}
	if err != nil {
		return err
	}
	claim, err := protocol.ParseClaim(record.Raw)
	if err == nil {
		describeClaim(data, claim, own)
	}
	return err
}
