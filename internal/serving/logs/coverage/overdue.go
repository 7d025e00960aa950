package coverage

import (
	"encoding/binary"
	"math/rand/v2"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/internal/base/closure"
	"mirnode/protocol"
)

// MaxInquiries bounds the logs whose own nodes are being asked for news at one time. As many may be
// asked for bodies.
const MaxInquiries = 16

// pacing spaces out one kind of question to a log's own node.
type pacing struct {
	asking    bool
	notBefore time.Time
	pause     time.Duration // after the last failure; 0 if there has been an answer since
}

// inquiry decides when a log's own node is asked. There is no mode to leave when a relay returns: its
// news keeps the log from becoming overdue again.
type inquiry struct {
	usual     time.Duration // the age that the log's time usually reaches before news arrives
	jitter    float64       // from 0 to 1, so that the other nodes ask at other times
	failure   string        // the error of the last question for news, until there is news
	bypassing bool          // the log's node has answered while the relay was down
	// The questions are paced separately, so that a node which is slow with bodies delays no news.
	news, bodies pacing
}

// newInquiry returns the state of a log whose usual age is not known yet.
func (t *Tracker) newInquiry(origin protocol.Origin) inquiry {
	hash := origin.Hash()
	random := rand.New(rand.NewPCG(t.seed, binary.BigEndian.Uint64(hash[:]))) //nolint:gosec // jitter is no secret
	return inquiry{usual: t.grace, jitter: random.Float64()}
}

// partOf returns this node's random share of a duration.
func (i *inquiry) partOf(d time.Duration) time.Duration { return time.Duration(i.jitter * float64(d)) }

// patience returns the age at which a log is overdue. However far away the log's node is, that leaves
// time for an answer before the log is silent.
func (t *Tracker) patience(l *tracked) time.Duration {
	return min(l.usual+t.grace, t.grace*7/2) - l.partOf(t.grace/3)
}

// noteNews learns a log's usual age when its time has advanced. The estimate rises at once and falls
// slowly, and an outage raises it by no more than the grace.
func (t *Tracker) noteNews(l *tracked, before, now time.Time) {
	if !l.bypassing && !before.IsZero() {
		age := min(now.Sub(before), t.patience(l))
		l.usual = max(age, l.usual-(l.usual-age)/8)
	}
	if l.news.pause > 0 && now.Sub(l.asOf) < t.patience(l) {
		l.news.pause, l.failure = 0, ""
		l.news.notBefore = now
	}
}

// Overdue returns the logs whose own nodes should be asked for news now, as of the last judgement. The
// caller reports each answer to Saw, and must call Asked once for each log.
func (t *Tracker) Overdue(now time.Time) []protocol.Origin {
	return t.begin(now, func(l *tracked) (*pacing, bool) { return &l.news, t.isOverdue(l, now) })
}

// OverdueBodies returns the logs whose own nodes should be asked now for the bodies that no relay has,
// as of the last judgement. The caller must call AskedForBodies once for each log.
func (t *Tracker) OverdueBodies(now time.Time) []protocol.Origin {
	return t.begin(now, func(l *tracked) (*pacing, bool) { return &l.bodies, l.facts.Unrelayed })
}

// begin chooses the logs whose nodes get one kind of question now. The function returns the pacing of
// that question for a log, and whether there is reason to ask it.
func (t *Tracker) begin(now time.Time, question func(*tracked) (*pacing, bool)) []protocol.Origin {
	t.mu.Lock()
	defer t.mu.Unlock()
	var due []*tracked
	room := MaxInquiries
	for _, l := range t.logs {
		pace, needed := question(l)
		if pace.asking {
			room--
		} else if needed && !now.Before(pace.notBefore) && !l.facts.Frozen {
			due = append(due, l)
		}
	}
	// Strangers come last and get only half of the room, because their nodes may hang on purpose.
	slices.SortStableFunc(due, func(a, b *tracked) int { return b.namedAt.Compare(a.namedAt) })
	var origins []protocol.Origin
	for _, l := range due {
		if room == 0 || room <= MaxInquiries/2 && !t.isMember(l.namedAt, now) {
			break
		}
		room--
		pace, _ := question(l)
		pace.asking = true
		origins = append(origins, l.origin)
	}
	return origins
}

func (t *Tracker) isOverdue(l *tracked, now time.Time) bool {
	if now.Sub(l.known) < t.grace { // the relays get the first chance
		return false
	}
	switch l.facts.Source {
	case client.SourceRelayed:
		return now.Sub(l.asOf) > t.patience(l) || t.peerIsBehind(l, now)
	case client.SourceNamed: // its turn may be far off, but the planner retries a peer that has failed
		return l.facts.Failure == "" && now.Sub(l.heard()) > t.patience(l)
	}
	return false
}

// Asked ends an inquiry that Overdue has begun. The error is nil if the log's node has answered, and
// its text is public. Each failure doubles the pause, up to the time after which a log is stale.
func (t *Tracker) Asked(origin protocol.Origin, err error, now time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	l := t.byOrigin[origin]
	if l == nil {
		return
	}
	l.bypassing = err == nil && l.facts.RelayDown
	l.failure = ""
	if err != nil {
		l.failure = err.Error()
	}
	t.end(l, &l.news, err, now)
}

// AskedForBodies ends an inquiry that OverdueBodies has begun, and pauses as Asked does.
func (t *Tracker) AskedForBodies(origin protocol.Origin, err error, now time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if l := t.byOrigin[origin]; l != nil {
		t.end(l, &l.bodies, err, now)
	}
}

// end decides when a question may be asked again. The caller holds mu.
func (t *Tracker) end(l *tracked, pace *pacing, err error, now time.Time) {
	pace.asking = false
	if err == nil {
		pace.pause = 0
		pace.notBefore = now.Add(t.grace)
		return
	}
	pace.pause = min(max(2*pace.pause, t.grace), t.staleAfter)
	pace.notBefore = now.Add(pace.pause/2 + l.partOf(pace.pause/2))
	if t.isExcused(l, now) {
		pace.notBefore = now.Add(closure.AskEvery)
	}
}
