package coverage

import (
	"cmp"
	"encoding/json"
	"slices"
	"sync"
	"time"

	"mirnode/client"
	"mirnode/protocol"
)

const (
	// DefaultStaleAfter is the age at which a log becomes stale, unless the operator sets another.
	DefaultStaleAfter = 10 * time.Minute
	// silenceCounts is how long the silence of a log counts if this node's operator did not name it.
	silenceCounts = 24 * time.Hour
	// catchUpWithin is how long a mirror may take to reach a signed checkpoint before it is behind.
	catchUpWithin = 30 * time.Second
	// MaxReported bounds the logs that are known only from the details of peers.
	MaxReported = 2_048
	// maxSights bounds the sights of one log that wait for its entries.
	maxSights = 4
	// rounding is how much a time can gain on its way through other nodes, which round to milliseconds.
	// A smaller gain is this node's own knowledge coming back.
	rounding = 10 * time.Millisecond
)

// Where a node keeps the result of [Tracker.Save] in its store.
const (
	StateSpace = "coverage"
	StateKey   = "details"
)

// sight says that a log had no more entries than this at a time.
type sight struct {
	size uint64
	at   time.Time
}

// tracked is what is known of one log.
type tracked struct {
	origin   protocol.Origin
	name     string    // of the origin
	known    time.Time // when this process learned of the log
	asOf     time.Time // the latest sight whose entries are processed
	sights   []sight   // those that are not, oldest first
	namedAt  time.Time // see [client.CoveredLog]
	namedBy  string    // the named peer to which namedAt is owed; "" after a restart, unless it was away
	orphaned bool      // that peer is away, so this node renews namedAt, and other peers may only echo it
	reported time.Time // when a named peer last said that it follows the log
	awaited  sight     // a size that the log had reached, and for which a named peer is waiting
	facts    Log       // as of the last judgement
	inquiry
}

// lastSight returns the time of the latest sight, or the zero time.
func (l *tracked) lastSight() time.Time {
	last := l.asOf
	for _, s := range l.sights {
		last = latest(last, s.at)
	}
	return last
}

// heard returns the time of the latest sight or, without any, when the log became known.
func (l *tracked) heard() time.Time {
	heard := l.lastSight()
	if heard.IsZero() {
		return l.known
	}
	return heard
}

// Tracker collects sights and judges the logs. It is safe for concurrent use.
type Tracker struct {
	View
	staleAfter  time.Duration
	silentAfter time.Duration
	grace       time.Duration // how much older than usual a log's time may be before its node is asked
	seed        uint64

	mu       sync.Mutex
	deserted bool                         // owned by mu; see isDeserted
	logs     []*tracked                   // owned by mu; sorted by domain and name
	byOrigin map[protocol.Origin]*tracked // owned by mu; the same logs
	byName   map[string]*tracked          // owned by mu; the same again
	// owed has a signed size of each log that is not processed yet, and when it was first known. It is
	// owned by mu.
	owed map[protocol.Origin]sight
}

// Options configure a Tracker. The zero value has a node's default timers.
type Options struct {
	StaleAfter time.Duration // the age at which a log becomes stale; the shorter limits follow from it
	PollEvery  time.Duration // no log is overdue within three polls
	Seed       uint64        // of the jitter
}

// NewTracker returns a Tracker, which has no judgement before the first Judge.
func NewTracker(o Options) *Tracker {
	staleAfter := cmp.Or(o.StaleAfter, DefaultStaleAfter)
	grace := max(staleAfter/20, 3*o.PollEvery)
	return &Tracker{
		staleAfter: staleAfter, silentAfter: min(4*grace, staleAfter), grace: grace, seed: o.Seed,
		byOrigin: make(map[protocol.Origin]*tracked), byName: make(map[string]*tracked),
		owed: make(map[protocol.Origin]sight),
	}
}

// StaleAfter returns the age at which a log becomes stale.
func (t *Tracker) StaleAfter() time.Duration { return t.staleAfter }

// track returns what is known of a log. The caller holds mu.
func (t *Tracker) track(origin protocol.Origin, now time.Time) *tracked {
	l := t.byOrigin[origin]
	if l == nil {
		l = &tracked{origin: origin, name: origin.String(), known: now, inquiry: t.newInquiry(origin)}
		t.byOrigin[origin], t.byName[l.name] = l, l
		i, _ := slices.BinarySearchFunc(t.logs, l, func(a, b *tracked) int {
			return cmp.Or(cmp.Compare(a.origin.Domain, b.origin.Domain), cmp.Compare(a.name, b.name))
		})
		t.logs = slices.Insert(t.logs, i, l)
	}
	return l
}

// forget drops the logs that the node does not follow, and that are obsolete. The caller holds mu.
func (t *Tracker) forget(obsolete func(*tracked) bool) {
	t.logs = slices.DeleteFunc(t.logs, func(l *tracked) bool {
		if l.facts.Source != "" || !obsolete(l) {
			return false
		}
		delete(t.byOrigin, l.origin)
		delete(t.byName, l.name)
		return true
	})
}

// Saw notes the size that a log's own node has shown in answer to a request that was sent at a time.
func (t *Tracker) Saw(origin protocol.Origin, size uint64, at time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.track(origin, at).see(sight{size, at})
}

func (l *tracked) see(s sight) {
	if !s.at.After(l.asOf) {
		return
	}
	// The oldest sights stay, because a mirror that is catching up reaches them first.
	l.sights = append(l.sights[:min(len(l.sights), maxSights-1)], s)
}

// reach advances the log's time to the latest sight whose entries are processed.
func (l *tracked) reach(processed uint64) {
	for _, s := range l.sights {
		if s.size <= processed {
			l.asOf = latest(l.asOf, s.at)
		}
	}
	l.sights = slices.DeleteFunc(l.sights, func(s sight) bool { return !s.at.After(l.asOf) })
}

// Learn takes the sights from the details of a named peer, which were requested at a time. It uses
// only the ages of the peer's times, so the two clocks need not agree.
func (t *Tracker) Learn(peer protocol.Origin, details *client.CoverageDetails, at time.Time) {
	ours := func(theirs time.Time) time.Time {
		if theirs.IsZero() {
			return theirs
		}
		return at.Add(-max(0, details.Time.Sub(theirs)))
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	for i := range min(len(details.Logs), MaxReported) {
		line := &details.Logs[i]
		if line.State == client.CoverageEnded {
			continue
		}
		l := t.byName[line.Origin]
		if l == nil {
			origin, err := protocol.ParseOrigin(line.Origin)
			if err != nil || origin.Network != peer.Network || len(t.logs) >= MaxReported {
				continue
			}
			l = t.track(origin, at)
		}
		if namedAt := ours(line.NamedAt); namedAt.After(l.namedAt.Add(rounding)) && !l.orphaned {
			l.namedAt, l.namedBy = namedAt, peer.Domain
		}
		if line.Source == client.SourceNone {
			continue
		}
		l.reported = at
		if asOf := ours(line.CurrentAsOf); asOf.After(l.asOf.Add(rounding)) {
			l.see(sight{line.Size, asOf})
		}
		if line.Reason == client.ReasonBehind && ours(line.KnownAt).After(l.awaited.at.Add(rounding)) {
			l.awaited = sight{line.KnownSize, ours(line.KnownAt)}
		}
	}
}

// CurrentAsOf returns the time up to which the node has all entries of a log, or the zero time.
func (t *Tracker) CurrentAsOf(origin string) time.Time {
	t.mu.Lock()
	defer t.mu.Unlock()
	if l := t.byName[origin]; l != nil {
		return l.asOf
	}
	return time.Time{}
}

// Counts reports whether a log of the domain counted at the last judgement.
func (t *Tracker) Counts(domain string) bool {
	j := t.Now()
	return j != nil && anyCounts(j.details.Logs, domain)
}

// savedLog is what a restart keeps of a log. Its members are named as in [client.CoveredLog].
type savedLog struct {
	Origin      string    `json:"origin"`
	CurrentAsOf time.Time `json:"currentAsOf"`
	NamedAt     time.Time `json:"namedAt,omitzero"`
	NamedBy     string    `json:"namedBy,omitzero"` // set while that peer is away
	Owed        uint64    `json:"owed,omitzero"`    // the signed size that the node is behind, if it is
	// KnownSize and KnownAt are set instead of Owed if only a named peer says that the node is behind.
	KnownSize uint64    `json:"knownSize,omitzero"`
	KnownAt   time.Time `json:"knownAt,omitzero"`
}

// savedJudgement is the result of [Tracker.Save].
type savedJudgement struct {
	client.CoverageDetails
	Logs []savedLog `json:"logs"`
}

// Save returns the last judgement for [Tracker.Restore] and [View.Follow], or nil if there is none.
// It lists only the logs that have a time, or that make answers partial.
func (t *Tracker) Save() []byte {
	j := t.Now()
	if j == nil {
		return nil
	}
	saved := savedJudgement{CoverageDetails: j.details}
	saved.Coverage.Silent = nil // its domains would need room, and nothing reads them
	var gaps, counting, others []savedLog
	for _, l := range j.details.Logs {
		timed := !l.CurrentAsOf.IsZero() && l.Source != client.SourceNone
		switch line := t.savedLine(&l, j.details.Time); {
		case l.Counts && l.Reason != "" && (timed || !line.NamedAt.IsZero()):
			gaps = append(gaps, line)
		case timed && l.Counts:
			counting = append(counting, line)
		case timed:
			others = append(others, line)
		}
	}
	all := slices.Concat(gaps, counting, others)
	for count := min(len(all), maxSaved); ; count /= 2 {
		saved.Logs = all[:count]
		encoded, _ := json.Marshal(saved) // it has only strings, numbers and times of our own clock
		if len(encoded) <= maxSavedBytes || count == 0 {
			return encoded
		}
	}
}

// savedLine returns what a restart keeps of a log.
func (t *Tracker) savedLine(l *client.CoveredLog, now time.Time) savedLog {
	line := savedLog{Origin: l.Origin, Owed: t.owedOf(l)}
	if l.Source != client.SourceNone {
		line.CurrentAsOf = l.CurrentAsOf
	}
	// The settings of the next run decide about peers.
	if l.Source != client.SourceOwn && l.Source != client.SourceNamed && t.isMember(l.NamedAt, now) {
		line.NamedAt = l.NamedAt
		line.NamedBy = t.awayPeerOf(l.Origin)
	}
	if l.Reason == client.ReasonBehind && line.Owed == 0 && l.Source != client.SourceOwn {
		line.KnownSize, line.KnownAt = l.KnownSize, l.KnownAt
	}
	return line
}

// awayPeerOf returns the named peer that led to a log before it went away, or "".
func (t *Tracker) awayPeerOf(origin string) string {
	t.mu.Lock()
	defer t.mu.Unlock()
	if l := t.byName[origin]; l != nil && l.orphaned {
		return l.namedBy
	}
	return ""
}

// owedOf returns the signed size that a mirror is behind, or 0.
func (t *Tracker) owedOf(l *client.CoveredLog) uint64 {
	origin, err := protocol.ParseOrigin(l.Origin)
	if err != nil || l.Reason != client.ReasonBehind || l.Source == client.SourceOwn {
		return 0
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.owed[origin].size
}

// maxSaved and maxSavedBytes bound the saved logs, so that they fit into one value of the store. Those
// that count come first. The others are missing after a restart, until the next contact.
const maxSaved, maxSavedBytes = 160, 64 << 10

// Restore takes over the times that Save has returned, except for those in the future. A log that was
// behind still is, because its node may never show that checkpoint again.
func (t *Tracker) Restore(saved []byte, now time.Time) error {
	var details savedJudgement
	if err := json.Unmarshal(saved, &details); err != nil {
		return err
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, line := range details.Logs {
		if origin, err := protocol.ParseOrigin(line.Origin); err == nil && !line.CurrentAsOf.After(now) {
			l := t.track(origin, now)
			l.asOf, l.namedAt = line.CurrentAsOf, line.NamedAt
			l.namedBy = line.NamedBy
			l.awaited = sight{line.KnownSize, line.KnownAt}
			if line.Owed > 0 {
				t.owed[origin] = sight{size: line.Owed}
			}
		}
	}
	return nil
}

func latest(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}
