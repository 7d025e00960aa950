package logindex

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/internal/base/wait"
	"mirnode/internal/serving/peers"
)

// Every log signs a new head at each heartbeat, and every node needs it. To keep that cheap, a node
// polls a few steady partners for whatever has changed, so the number of its requests does not grow
// with the federation. It asks for a single log only if readers are waiting for the head, or if the
// partners do not deliver it. So partners cannot keep a head from a node.
//
// All nodes sign at the same moments by their clocks (sameBeat), and a node polls quickly only while
// it expects a head. A few polls in a row therefore carry all heads across the federation. A log that
// is out of step, such as that of another implementation, travels just as fast, but costs further
// polls.
const (
	maxPartners = 3
	// A heartbeat is divided into steps. A node polls at each step while it expects a head, and
	// otherwise after quietSteps, for checks, faults and the heads that come at other times.
	stepsPerHeartbeat = 30
	quietSteps        = 10
	// surveyEvery is the number of steps after which one more peer is asked for all its heads. That
	// repairs anything that was missed, and spreads the faults of a mirror that is nobody's partner.
	surveyEvery    = 10 * stepsPerHeartbeat
	maxCursorBytes = 64
)

var errAway = errors.New("the peer is away")

// polled is what a node remembers of its last poll of a peer.
type polled struct {
	at     time.Time
	cursor string // "" if the peer can only send all its heads
	failed bool
}

// exchange polls the partners in turn until ctx ends.
func (s *Service) exchange(ctx context.Context) {
	if s.o.Registry == nil {
		return
	}
	last := make(map[string]polled) // by domain
	turn := 0
	dueStep := quietSteps
	for step := 1; wait.For(ctx, s.o.Heartbeat/stepsPerHeartbeat); step++ {
		surveying := step%surveyEvery == 0
		if step < dueStep && !surveying && !slices.ContainsFunc(s.all(), s.expectsHead) {
			continue
		}
		dueStep = step + quietSteps
		turn++
		maps.DeleteFunc(last, func(_ string, p polled) bool { return time.Since(p.at) > maxPause })
		ranked := s.rankPeers(last)
		if len(ranked) == 0 {
			continue
		}
		partner := ranked[turn%min(len(ranked), maxPartners)]
		if before := last[partner.Domain]; before.cursor != "" || time.Since(before.at) >= s.askEvery() {
			last[partner.Domain] = s.poll(ctx, partner, before.cursor)
		}
		if surveying {
			p := ranked[step/surveyEvery%len(ranked)]
			last[p.Domain] = s.poll(ctx, p, "")
		}
	}
}

// sameBeat reports whether no heartbeat lies between two times.
func (s *Service) sameBeat(a, b time.Time) bool {
	return a.Truncate(s.o.Heartbeat).Equal(b.Truncate(s.o.Heartbeat))
}

// expectsHead reports whether a mirrored log's next head should be on its way. It gives up after half
// a heartbeat, so that a node that is down does not keep all others polling.
func (s *Service) expectsHead(l *log) bool {
	l.mu.RLock()
	defer l.mu.RUnlock()
	if l.own || l.head == nil || len(l.offers) > 0 {
		return false
	}
	overdue := s.o.Now().Sub(l.head.Time) - s.o.Heartbeat
	return overdue > 0 && overdue < s.o.Heartbeat/2
}

// rankPeers returns the peers with the best partners first. Those that answer come before those that
// do not, and named ones before strangers. Beyond that, each node has a fixed order of its own, so
// that the partners of all nodes form a random graph, in which paths are short.
func (s *Service) rankPeers(last map[string]polled) []peers.Peer {
	ranked := slices.Clone(s.o.Registry.Admitted())
	ranks := make(map[string][]byte, len(ranked))
	for _, p := range ranked {
		rank := sha256.Sum256([]byte(s.o.Origin.Domain + " " + p.Domain))
		switch {
		case last[p.Domain].failed:
			rank[0] = 2
		case !p.Configured:
			rank[0] = 1
		default:
			rank[0] = 0
		}
		ranks[p.Domain] = rank[:]
	}
	slices.SortFunc(ranked, func(a, b peers.Peer) int { return bytes.Compare(ranks[a.Domain], ranks[b.Domain]) })
	return ranked
}

// poll fetches the heads that have changed at a peer since the cursor, or all of them if it is "".
func (s *Service) poll(ctx context.Context, p peers.Peer, cursor string) polled {
	query := ""
	if cursor != "" {
		query = "?since=" + url.QueryEscape(cursor)
	}
	fresh, next, err := s.fetchHeads(ctx, p, query)
	status, answered := errors.AsType[*peers.StatusError](err)
	if err != nil && (!answered || status.Code >= http.StatusInternalServerError) {
		// The cursor outlasts an outage, because a partner without one is polled only rarely.
		return polled{at: time.Now(), cursor: cursor, failed: true}
	}
	if err != nil || len(next) > maxCursorBytes { // the client has reported a failed request
		return polled{at: time.Now(), failed: true}
	}
	for _, l := range fresh {
		l.mu.Lock()
		l.deliveredAt = time.Now()
		l.mu.Unlock()
	}
	return polled{at: time.Now(), cursor: next}
}

// askEvery is the time between two requests for a head that no partner delivers. It is a little less
// than a heartbeat. Otherwise the requests could stay just ahead of the partners for ever.
func (s *Service) askEvery() time.Duration {
	return s.o.Heartbeat * 5 / 6
}

// mustAsk reports whether it is time to ask for a mirrored log's head. That is soon if the index has
// changed, or lacks a head by its node's latest key, which is the one that readers can get. Otherwise
// it is only when the partners are late with the next heartbeat. The caller has the turn.
func (s *Service) mustAsk(l *log) bool {
	if l.own || !l.loaded || !l.failing.due() {
		return false
	}
	l.mu.RLock()
	defer l.mu.RUnlock()
	if l.needsHead() {
		// The pause grows while requests bring nothing, but new entries show that the node is alive.
		status, _ := s.o.Store.LogStatus(l.name)
		return l.asking.due() || status.Size > l.askedSize && time.Since(l.asking.last) >= s.o.Heartbeat/3
	}
	late := time.Since(l.deliveredAt) > s.o.Heartbeat*4/3
	return late && time.Since(l.asking.last) >= s.askEvery()
}

// needsHead reports whether more than the time of a log's head is out of date. The caller holds mu
// and the turn.
func (l *log) needsHead() bool {
	return len(l.offers) == 0 && (l.head == nil || len(l.pending) > 0 || int64(l.signer) < l.succeeded.Load())
}

// askInTurn asks for a log's head once one of the slots is free. The log's turn stays free until then,
// so that a head which a partner delivers meanwhile is checked at once.
func (s *Service) askInTurn(ctx context.Context, l *log, slots chan struct{}) {
	defer l.queued.Store(false)
	slots <- struct{}{}
	defer func() { <-slots }()
	l.turn <- struct{}{}
	defer func() { <-l.turn }()
	if s.mustAsk(l) {
		s.ask(ctx, l)
	}
}

// ask fetches a log's head from its own node, or from other peers if that node does not answer.
func (s *Service) ask(ctx context.Context, l *log) {
	status, _ := s.o.Store.LogStatus(l.name)
	l.askedSize = status.Size
	sources := s.sources(l)
	if len(sources) == 0 {
		l.asking.last, l.asking.pause = time.Now(), time.Second
		return
	}
	defer l.asking.note(s.askEvery())
	resting := s.isResting(l)
	for _, p := range sources {
		home := p.Domain == l.origin.Domain
		if !home && resting {
			return
		}
		fresh, _, err := s.fetchHeads(ctx, p, "?logs="+url.QueryEscape(l.name))
		refusal, refused := errors.AsType[*peers.StatusError](err)
		if slices.Contains(fresh, l) || home && (err == nil || refused && refusal.Code == http.StatusNotFound) {
			l.lostAt = time.Time{}
			return
		}
	}
	l.source += otherSources
	l.searchedAt = time.Now()
	l.lostAt = cmp.Or(l.lostAt, l.searchedAt)
}

// isResting reports whether other peers have recently been asked in vain for a silent log's head. The
// pause grows with the silence, so that a node that is down costs the others little. The partners
// deliver its head when it returns. The caller has the turn.
func (s *Service) isResting(l *log) bool {
	l.mu.RLock()
	defer l.mu.RUnlock()
	var silence time.Duration
	switch {
	case l.head != nil && !l.needsHead():
		silence = s.o.Now().Sub(l.head.Time)
	case !l.lostAt.IsZero():
		silence = time.Since(l.lostAt)
	}
	return time.Since(l.searchedAt) < min(silence*3/4, maxPause)
}

// fetchHeads passes a peer's heads to their logs. It returns the logs that got a newer head, and the
// peer's cursor.
func (s *Service) fetchHeads(ctx context.Context, p peers.Peer, query string) (fresh []*log, next string, _ error) {
	if s.o.Registry.Away(p.Domain) {
		return nil, "", errAway
	}
	var answer client.IndexHeads
	if err := s.get(ctx, p, "/log/index"+query, &answer); err != nil {
		return nil, "", err
	}
	logs := s.all()
	seen := map[*log]bool{nil: true} // a peer cannot have a log's signatures verified again and again
	for i := range answer.Heads {
		l := find(logs, answer.Heads[i].Origin)
		if seen[l] {
			continue
		}
		seen[l] = true
		isNew, invalid := s.receive(l, &answer.Heads[i])
		if invalid != nil && p.Domain == l.origin.Domain { // a mirror may know the log under another key
			s.o.Registry.Complain(p.Domain, fmt.Errorf("the index head of %s is refused: %w", l.name, invalid))
		}
		if isNew {
			fresh = append(fresh, l)
		}
	}
	for origin, end := range answer.Renewed {
		if l := find(logs, origin); !seen[l] {
			if isNew, _ := s.receive(l, l.renewed(end)); isNew { // the peer may have renewed another head
				fresh = append(fresh, l)
			}
		}
	}
	return fresh, answer.Next, nil
}
