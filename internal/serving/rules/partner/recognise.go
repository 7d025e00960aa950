package partner

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sort"
	"strings"
	"time"

	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/rules/intake"
	"mirnode/internal/serving/services/events"
	"mirnode/store"
	"mirnode/translog"
)

// An event is a user, a type and a time. This file decides whether the node has an event or has erased it,
// before anything is signed. So it does not matter which key signed the event, for which of the issuer's
// domains, into which log, or whether in private.

// Claims knows what is held about events: a *store.Store.
type Claims interface {
	Visit(ctx context.Context, q store.Query, visit func(*store.Record)) (cursor string, err error)
	FindPrivate(ctx context.Context, events []store.Event) ([]store.PrivateResult, error)
	ReadPasts(ctx context.Context, pasts []*store.Past) error
	ErasedEvents(ctx context.Context, events []store.Event) ([]*store.ErasedError, error)
	PrivateReceipt(ctx context.Context, claim *store.HeldClaim) (*translog.Receipt, error)
	LogReceipt(ctx context.Context, recordHash [32]byte) (translog.Receipt, error)
}

// user is one user of a request.
type user struct {
	subjects []events.Subject // at the present domain, and then at the earlier ones
	open     []*row           // the rows that are no exact repeats, sorted by time
	pasts    []*store.Past    // one for each subject
}

// row is a valid event of a request.
type row struct {
	item      *intake.Item
	index     int // in the request
	user      *user
	claimType string // at the present domain
	at        time.Time
	// inKnownMinute means that a known event would be the same if one of the two had not lost its seconds.
	inKnownMinute bool
}

var errLostSeconds = refusal.New(refusal.Unprocessable,
	"a spreadsheet may drop the seconds when it saves a file, so export the list again, or export only later "+
		"orders. If a list without seconds has been stored, even in part, undo that one first",
	"the list repeats known events with times of another precision, so they would count twice: either these "+
		"times or the earlier ones have no seconds")

// recognise answers the rows whose events are known or erased, and returns the others in their order. The
// caller holds the users' locks. The errors are errLostSeconds, and those of the store.
func (e *Events) recognise(ctx context.Context, rows []*row) (fresh []*row, _ error) {
	hasSeconds := slices.ContainsFunc(rows, func(r *row) bool { return !r.at.Equal(r.at.Truncate(time.Minute)) })
	open, err := e.findExact(ctx, rows)
	if err != nil {
		return nil, err
	}
	if open, err = e.findSame(ctx, open); err != nil {
		return nil, err
	}
	if open, err = e.findErased(ctx, open); err != nil {
		return nil, err
	}
	inKnownMinutes := 0
	for _, r := range open {
		if first := r.firstOfRequest(); first != nil {
			r.item.Repeats = first.item
			continue
		}
		fresh = append(fresh, r)
		if r.inKnownMinute {
			inKnownMinutes++
		}
	}
	// In a list with seconds, a few rows can share the minute of an event that happened on the dot.
	if inKnownMinutes >= 2 && (!hasSeconds || 2*inKnownMinutes > len(fresh)) {
		return nil, errLostSeconds
	}
	return fresh, nil
}

// findExact answers the rows that repeat a private event of the present domain exactly, which is all that
// most rows of a nightly export need. Like the other steps, it returns the rows without an answer.
func (e *Events) findExact(ctx context.Context, rows []*row) ([]*row, error) {
	sought := make([]store.Event, len(rows))
	for i, r := range rows {
		sought[i] = r.eventAt(r.user.subjects[0])
	}
	results, err := e.Claims.FindPrivate(ctx, sought)
	if err != nil {
		return nil, err
	}
	for i, r := range rows {
		if results[i].Duplicate {
			r.know(&results[i].HeldClaim)
		} else if _, erased := errors.AsType[*store.ErasedError](results[i].Err); !erased {
			r.item.Err = results[i].Err
		}
	}
	return unanswered(rows), nil
}

// findSame reads the past of each user once, and answers the rows whose events it has.
func (e *Events) findSame(ctx context.Context, rows []*row) ([]*row, error) {
	var users []*user
	for _, r := range rows {
		if r.user.open == nil {
			users = append(users, r.user)
		}
		r.user.open = append(r.user.open, r)
	}
	var pasts []*store.Past
	for _, u := range users {
		pasts = append(pasts, u.preparePasts()...)
	}
	if err := e.Claims.ReadPasts(ctx, pasts); err != nil {
		return nil, err
	}
	for _, u := range users {
		for _, past := range u.pasts {
			for i := range past.Claims {
				u.compare(&past.Claims[i])
			}
		}
	}
	return unanswered(rows), nil
}

// preparePasts sorts the open rows, and asks for the claims whose times can matter to them.
func (u *user) preparePasts() []*store.Past {
	slices.SortStableFunc(u.open, func(a, b *row) int { return a.at.Compare(b.at) })
	wanted := func(at time.Time) bool {
		return slices.ContainsFunc(u.within(time.Minute, at), func(r *row) bool {
			return sameTime(r.at, at) || differInSeconds(r.at, at)
		})
	}
	after, before := u.open[0].at.Add(-time.Minute), u.open[len(u.open)-1].at.Add(time.Minute)
	for _, s := range u.subjects {
		past := &store.Past{Domain: s.Domain, Subject: s.Hash, After: after, Before: before, Wanted: wanted}
		u.pasts = append(u.pasts, past)
	}
	return u.pasts
}

// within returns the open rows that are less than a duration away from a time.
func (u *user) within(d time.Duration, at time.Time) []*row {
	after, before := at.Add(-d), at.Add(d)
	from := sort.Search(len(u.open), func(i int) bool { return u.open[i].at.After(after) })
	until := sort.Search(len(u.open), func(i int) bool { return !u.open[i].at.Before(before) })
	return u.open[from:until]
}

// compare answers the rows that a stored claim states. Of several such claims, a row gets the first that
// has exactly its time, or else the first.
func (u *user) compare(claim *store.PastClaim) {
	for _, r := range u.within(time.Minute, claim.ClaimedAt) {
		switch {
		case !sameType(r.claimType, claim.Type):
		case !sameTime(r.at, claim.ClaimedAt):
			r.inKnownMinute = r.inKnownMinute || differInSeconds(r.at, claim.ClaimedAt)
		case !r.item.Duplicate, r.at.Equal(claim.ClaimedAt) && !r.at.Equal(r.item.Record.ClaimedAt):
			r.know(&claim.HeldClaim)
		}
	}
}

// findErased refuses the rows whose user has been erased since, or whose event has been erased.
func (e *Events) findErased(ctx context.Context, rows []*row) ([]*row, error) {
	var sought []store.Event
	for _, r := range rows {
		for _, subject := range r.user.subjects {
			sought = append(sought, r.eventAt(subject))
		}
	}
	marks, err := e.Claims.ErasedEvents(ctx, sought)
	if err != nil {
		return nil, err
	}
	next := 0
	for _, r := range rows {
		for _, past := range r.user.pasts {
			requested := e.Intake.Requests.ErasedSubject(past.Domain, past.Subject, r.at)
			erased := cmp.Or(requested, marks[next], past.Erasure(sought[next].Type, r.at))
			if erased != nil && r.item.Err == nil {
				r.item.Err = erased
			}
			next++
		}
	}
	return unanswered(rows), nil
}

// firstOfRequest returns an earlier row that is going to store the same event, or nil.
func (r *row) firstOfRequest() *row {
	for _, other := range r.user.within(time.Second, r.at) {
		stores := other.index < r.index && !other.isAnswered() && other.item.Repeats == nil
		if stores && sameTime(other.at, r.at) && sameType(other.claimType, r.claimType) {
			return other
		}
	}
	return nil
}

// eventAt returns the row's event as it would have been signed for one of the user's subjects.
func (r *row) eventAt(subject events.Subject) store.Event {
	event := store.Event{Domain: subject.Domain, Subject: subject.Hash, Type: r.claimType, At: r.at}
	if _, name, isOwn := strings.Cut(r.claimType, ":"); isOwn {
		event.Type = subject.Domain + ":" + name
	}
	return event
}

func (r *row) know(claim *store.HeldClaim) {
	r.item.Record, r.item.Salt, r.item.Duplicate = claim.Record, claim.Salt, true
}

func (r *row) isAnswered() bool { return r.item.Duplicate || r.item.Err != nil }

func unanswered(rows []*row) []*row { return slices.DeleteFunc(rows, (*row).isAnswered) }

// sameType compares a domain's own types after their colons, because they begin with the domain.
func sameType(a, b string) bool {
	name := func(claimType string) string { return claimType[max(0, strings.IndexByte(claimType, ':')):] }
	return strings.EqualFold(name(a), name(b))
}

// sameTime reports whether two times differ by less than the unit of the coarser one. One of them may then
// be the other, cut or rounded. Cutting all times to seconds would merge real events instead.
func sameTime(a, b time.Time) bool { return a.Sub(b).Abs() < max(unitOf(a), unitOf(b)) }

func unitOf(t time.Time) time.Duration {
	switch fraction := time.Duration(t.Nanosecond()); {
	case fraction == 0:
		return time.Second
	case fraction%time.Millisecond == 0:
		return time.Millisecond
	}
	return time.Nanosecond
}

// differInSeconds reports whether exactly one of two times is the start of the other's minute.
func differInSeconds(a, b time.Time) bool {
	return !a.Equal(b) && (a.Equal(b.Truncate(time.Minute)) || b.Equal(a.Truncate(time.Minute)))
}
