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

// MaxInquiries bounds the logs whose own nodes are being asked at one time.
const MaxInquiries = 16

// inquiry decides when a log's own node is asked. There is no mode to leave when a relay returns: its
// news keeps the log from becoming overdue again.
type inquiry struct {
	usual     time.Duration // the age that the log's time usually reaches before news arrives
	jitter    float64       // from 0 to 1, so that the other nodes ask at other times
	asking    bool
	notBefore time.Time
	pause     time.Duration // after the last failure; 0 if there has been news since
	failure   string        // its error
	bypassing bool          // the log's node has answered while the relay was down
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
	if l.pause > 0 && now.Sub(l.asOf) < t.patience(l) {
		l.pause, l.failure = 0, ""
		l.notBefore = now
	}
}

// Overdue returns the logs whose own nodes should be asked now, as of the last judgement. The caller
// reports each answer to Saw, and must call Asked once for each log.
func (t *Tracker) Overdue(now time.Time) []protocol.Origin {
	t.mu.Lock()
	defer t.mu.Unlock()
	var due []*tracked
	room := MaxInquiries
	for _, l := range t.logs {
		if l.asking {
			room--
		} else if t.isOverdue(l, now) {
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
		l.asking = true
		origins = append(origins, l.origin)
	}
	return origins
}

func (t *Tracker) isOverdue(l *tracked, now time.Time) bool {
	starting := now.Sub(l.known) < t.grace // the relays get the first chance
	if starting || now.Before(l.notBefore) || l.facts.Frozen {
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
	l.asking = false
	l.bypassing = err == nil && l.facts.RelayDown
	if err == nil {
		l.pause, l.failure = 0, ""
		l.notBefore = now.Add(t.grace)
		return
	}
	l.failure = err.Error()
	l.pause = min(max(2*l.pause, t.grace), t.staleAfter)
	l.notBefore = now.Add(l.pause/2 + l.partOf(l.pause/2))
	if t.isExcused(l, now) {
		l.notBefore = now.Add(closure.AskEvery)
	}
}
