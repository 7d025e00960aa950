package issuers

import (
	"cmp"
	"context"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/internal/format/lookalike"
	"mirnode/protocol"
	"mirnode/store"
)

const (
	// maxRecordsRead bounds the records of one issuer that are read to learn its earlier domains.
	// For the time before them, only this node's own sightings count.
	maxRecordsRead = 256
	// maxLookBacks bounds the earlier domains of one issuer that are asked for their token.
	maxLookBacks = 4
)

// History reads an issuer's earlier records. A *store.Store is one.
type History interface {
	// VisitIssuerRecords visits at most limit records, the latest first, each with its Seq in the
	// store, and reports whether there are more.
	VisitIssuerRecords(ctx context.Context, id string, limit int,
		visit func(issuer *protocol.Issuer, seq uint64)) (more bool, err error)
}

// Logged says when a record of an issuer, such as an assertion, was logged.
type Logged struct {
	Seq    uint64    // the record's in this node's store
	At     time.Time // the time in the home's log, or a later one if the home is known to have backdated it
	SeenAt time.Time // when this node received it; may be zero
	// Position is its entry in the home's log, and may be the zero value.
	Position store.LogPosition
}

// Holding is the domain that an issuer held at some time. The zero value means that it had none.
type Holding struct {
	Domain string
	// Confirmed means that this node has seen the domain vouch for the issuer, and knows of nothing
	// that contradicts the time. Otherwise only the home says so, and the fields below are zero.
	Confirmed bool
	// Registrable is the part of Domain that has one owner. Zone is the same, except that all free
	// names below a company's suffix, such as github.io, have one zone.
	Registrable, Zone string
	Since             time.Time // as in State
}

// period is a run of an issuer's records that name the same domain, or none. It is the home's
// statement.
type period struct {
	seq           uint64    // in the store, of its first record
	from          time.Time // when that record was issued
	first         arrival   // of that record
	domain, nonce string
	verifiedAt    time.Time
	names         []naming // that the issuer used in it, oldest first
	unread        bool     // it stands in for records that were too many to read

	attested *attestation // not the home's: what other nodes have seen, or nil
}

// extend returns the periods with a later record added. It leaves its argument unchanged.
func extend(periods []period, r *protocol.Issuer, seq uint64) []period {
	return appendPeriod(slices.Clone(periods), periodOf(r, seq))
}

func periodOf(r *protocol.Issuer, seq uint64) period {
	return period{
		seq: seq, from: r.Issued, domain: r.Domain, nonce: r.DomainNonce, verifiedAt: r.VerifiedAt,
		names: namingOf(r, seq), first: arrival{hash: r.RecordHash()},
	}
}

func appendPeriod(periods []period, p period) []period {
	if len(periods) == 0 || periods[len(periods)-1].domain != p.domain {
		return append(periods, p)
	}
	last := &periods[len(periods)-1]
	last.seq, last.nonce = min(last.seq, p.seq), p.nonce // a late node may get a home's logs in any order
	last.names = withNamings(last.names, p.names...)
	return periods
}

// readPeriods returns an issuer's periods up to a record, oldest first. There is at least one.
func (d *Directory) readPeriods(ctx context.Context, record *protocol.Issuer, seq uint64) ([]period, error) {
	if record.Sequence == 1 {
		return extend(nil, record, seq), nil
	}
	read := []period{periodOf(record, seq)}
	add := func(r *protocol.Issuer, seq uint64) {
		if r.Sequence < record.Sequence {
			read = append(read, periodOf(r, seq))
		}
	}
	more, err := d.options.Store.VisitIssuerRecords(ctx, record.ID, maxRecordsRead, add)
	if err != nil {
		return nil, err
	}
	var periods []period
	if more {
		periods = d.periodsBefore(record.ID, read[len(read)-1])
	}
	for _, p := range slices.Backward(read) {
		periods = appendPeriod(periods, p)
	}
	d.readArrivals(ctx, periods)
	return periods, ctx.Err()
}

// periodsBefore stands in for the records that are too many to read, so that a home cannot hide an
// issuer's past behind new records.
func (d *Directory) periodsBefore(id string, oldest period) []period {
	d.mu.Lock()
	defer d.mu.Unlock()
	periods := []period{{unread: true}}
	for _, s := range d.past.byIssuer[id].Sightings {
		if s.End.Before(oldest.from) {
			periods = append(periods,
				period{from: s.VerifiedAt, domain: s.Domain, nonce: s.Nonce, verifiedAt: s.VerifiedAt},
				period{from: s.End})
		}
	}
	if oldest.domain != "" {
		oldest.seq, oldest.from = 0, oldest.verifiedAt
		periods = append(periods, oldest)
	}
	return periods
}

// tenure is a period together with this node's evidence for it.
type tenure struct {
	period
	windows   []window
	kept      age    // which this node has seen, although the home has since recorded a later time
	lent      age    // by an earlier domain; see lendAges
	change    string // what has happened since, if the issuer no longer holds the domain
	changedAt time.Time
	// replacedBy is the Seq of the record that replaced the domain with another, or 0.
	replacedBy uint64
	// closing is the arrival of the record that ended the period, or the zero value.
	closing arrival
}

// window is the time for which a sighting confirms a holding. A zero time is no bound.
type window struct {
	Holding
	start, end time.Time
	seenBy     time.Time // by when this node must have received a record; set if end is
}

// covers compares the start with the home's time, which a home could move back into an earlier
// owner's years, and the end also with this node's own, which no home can move.
// The end is extended by skew.
func (w *window) covers(l Logged, skew time.Duration) bool {
	if l.At.Before(w.start) {
		return false
	}
	return w.end.IsZero() || (l.At.Sub(w.end) <= skew && l.SeenAt.Sub(w.seenBy) <= skew)
}

// tenures combines an issuer's periods with what this node has seen. The caller holds mu.
func (d *Directory) tenures(record *protocol.Issuer, periods []period, now time.Time) []tenure {
	list := make([]tenure, len(periods))
	if !d.options.Unprompted {
		d.lookBackAll(record, periods, now)
	}
	for i, p := range slices.Backward(periods) {
		list[i].period = p
		if p.domain == "" {
			continue
		}
		var next *period
		if i+1 < len(periods) {
			next = &periods[i+1]
		}
		d.weigh(&list[i], record, next)
	}
	return list
}

// weigh fills in the evidence for a tenure with a domain. next is the period after it, or nil.
func (d *Directory) weigh(t *tenure, record *protocol.Issuer, next *period) {
	var others []Sighting
	for _, id := range d.holders(t.domain) {
		if !d.sameParty(id, record.ID) {
			others = append(others, d.sightings(id, t.domain)...)
		}
	}
	held := Holding{
		Domain: t.domain, Confirmed: true,
		Registrable: lookalike.Registrable(t.domain), Zone: lookalike.Zone(t.domain),
	}
	var last Sighting
	for _, last = range d.sightings(record.ID, t.domain) {
		held.Since = last.since()
		t.windows = append(t.windows,
			window{Holding: held, start: windowStart(last, others), end: last.End, seenBy: last.End})
	}
	if last.predatesClaim() && t.verifiedAt.Before(last.VerifiedAt) {
		original := last
		original.VerifiedAt = t.verifiedAt
		t.kept = original.age()
	}
	if a := t.attested; a != nil {
		// This node gets the home's log about as soon as the observers', unless it saw the end itself.
		w := window{Holding: held, start: a.start(others), end: a.until}
		w.seenBy = a.received.Add(sinceTolerance)
		if last.watched() && !last.missedEnd() {
			w.seenBy = last.End
		}
		if !last.watched() && next == nil {
			last = Sighting{LastSeen: a.until, End: a.until}
		}
		w.Since = (&Sighting{VerifiedAt: t.verifiedAt, FirstSeen: a.since}).since()
		t.windows = slices.Insert(t.windows, 0, w)
	}
	if next != nil {
		t.closing = next.first
	}
	if next != nil && next.domain != "" {
		t.replacedBy = next.seq
	}
	if next != nil && record.Home == d.own {
		// This node signed the period's records itself, after it had found the token.
		held.Since = asAnswered(t.verifiedAt)
		t.windows = slices.Insert(t.windows, 0, window{Holding: held, start: t.from, end: next.from, seenBy: next.from})
	}

	// As with Since, all nodes show the home's time unless they know that it is a day off.
	t.changedAt = last.End
	if next != nil && (last.End.IsZero() || next.from.Sub(last.End) <= sinceTolerance) {
		t.changedAt = next.from
	}
	heldUntil := cmp.Or(t.changedAt, last.LastSeen) // an ID that has moved away may still have its token
	outlasts := func(other Sighting) bool { return other.End.IsZero() || other.LastSeen.After(heldUntil) }
	succeeds := func(other Sighting) bool {
		later := other.VerifiedAt.After(t.verifiedAt) || !last.End.IsZero() && other.FirstSeen.After(last.LastSeen)
		return later && (other.End.IsZero() || other.End.After(heldUntil))
	}
	switch {
	case slices.ContainsFunc(others, succeeds):
		t.change = client.DomainSucceeded
	case record.Domain != "" && record.Domain != t.domain:
		t.change = client.DomainReplaced
	case slices.ContainsFunc(others, outlasts) || d.leftLater(record.ID, t):
		// That happens when an owner returns, which not every node notices.
		t.change = client.DomainSucceeded
	default:
		t.change = client.DomainLapsed
	}
}

// leftLater reports whether another issuer held a tenure's domain beyond its end, and then changed to a new
// domain. This node may not have looked for that issuer's token in between. The caller holds mu.
func (d *Directory) leftLater(id string, t *tenure) bool {
	return slices.ContainsFunc(d.holders(t.domain), func(other string) bool {
		present := d.byIssuer[other]
		if present == nil || present.domain == t.domain || d.sameParty(other, id) {
			return false
		}
		left, _ := d.lastEnded(other, t.domain)
		return left.End.After(t.changedAt) && left.End.Sub(present.verifiedAt).Abs() <= protocol.ClockSkew
	})
}

// windowStart returns the earliest time for which a sighting counts. A token that is there now also
// vouches for what the issuer logged before this node looked, unless the node knows that the token
// was missing then, or that the domain had an earlier owner.
func windowStart(s Sighting, others []Sighting) time.Time {
	start := s.Absent
	for _, other := range others {
		if other.watched() && other.LastSeen.Before(s.FirstSeen) && other.LastSeen.After(start) {
			start = other.LastSeen
		}
	}
	if start.IsZero() {
		return start
	}
	return start.Add(-sinceTolerance)
}

// tenureAt returns the tenure in which a record was logged. Both the order in the store and the
// home's times must put the record after the tenure's start: the order keeps a home from dating a
// new domain back, and the times place a record that arrived late.
func (s *State) tenureAt(l Logged) *tenure {
	i := len(s.tenures) - 1
	for i > 0 && (s.tenures[i].seq > l.Seq || s.tenures[i].from.After(l.At)) {
		i--
	}
	return s.adoptingTenure(i, l)
}

// holding returns the tenure's domain, and whether it is confirmed for a record. A change of domain ends the
// windows by this node's clock, which can be behind the times of the records just before the change. The
// order of the log therefore decides, but only as far as clocks may differ: the token may have gone long
// before the home logged the change.
func (t *tenure) holding(l Logged) Holding {
	precedesEnd := t.closing.follows(l)
	if precedesEnd && l.SeenAt.After(t.closing.at) {
		l.SeenAt = t.closing.at
	}
	var skew time.Duration
	if l.Seq < t.replacedBy || (precedesEnd && t.replacedBy > 0) {
		skew = protocol.ClockSkew
	}
	for i := range t.windows {
		if t.windows[i].covers(l, skew) {
			return t.windows[i].Holding
		}
	}
	return Holding{Domain: t.domain}
}

// HeldAt returns the domain that the issuer held when one of its records was logged.
func (s *State) HeldAt(l Logged) Holding {
	if len(s.tenures) == 0 {
		return Holding{}
	}
	return s.tenureAt(l).holding(l)
}

// DomainWhenLogged returns the domain that the issuer held when one of its records was logged, and
// what has changed since. It returns nil if the issuer's present verification says the same.
func (s *State) DomainWhenLogged(l Logged) *client.LoggedDomain {
	if len(s.tenures) == 0 {
		return nil
	}
	t := s.tenureAt(l)
	held := t.holding(l)
	switch {
	case held.Domain == s.Domain && (held.Confirmed || s.Domain == ""):
		return nil
	case held.Domain == s.Domain || held.Domain == "":
		return &client.LoggedDomain{
			Domain: held.Domain, Unconfirmed: held.Domain != "", Change: client.DomainAdded, ChangedAt: s.Since,
		}
	case !held.Confirmed && s.Domain == "" && held.Domain == s.Record.Domain:
		return nil // the issuer's detail already reports what the home says
	}
	return &client.LoggedDomain{
		Domain: held.Domain, Since: held.Since, Unconfirmed: !held.Confirmed,
		FirstSight: held.Since.After(t.verifiedAt) || t.lent.firstSight(), InheritedSince: t.lent.since,
		Change: t.change, ChangedAt: asAnswered(t.changedAt),
	}
}
