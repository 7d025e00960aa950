package gossip

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"math"
	"net/http"
	"slices"
	"sync"
	"time"

	"mirnode/client"
	"mirnode/gossip/planner"
	"mirnode/internal/base/contain"
	"mirnode/internal/serving/logs/coverage"
	"mirnode/internal/serving/peers"
	"mirnode/protocol"
)

const (
	// judgeEvery is how often coverage is judged, and judgeSoon how often while the node is out of date.
	judgeEvery, judgeSoon = time.Second, 250 * time.Millisecond
	// savesPerLimit is how often coverage is saved in the time after which a log is stale.
	savesPerLimit = 4
	// reportEvery is how often a named peer is asked for its coverage, unless the interval of polls is set.
	reportEvery = 10 * time.Second
	// reportTimeout and maxReportBytes bound the answer.
	reportTimeout  = 5 * time.Second
	maxReportBytes = 2 << 20
	// olderPeerPause is how long a peer without that route is not asked again.
	olderPeerPause = 10 * time.Minute
)

// Coverage returns the judgement of how complete the node's answers are. It is up to a second old.
func (f *Federation) Coverage() *coverage.View { return &f.coverage.View }

// openCoverage restores the times of the last run, and makes the first judgement.
func (f *Federation) openCoverage() error {
	saved, err := f.o.Store.State(coverage.StateSpace)
	if err != nil {
		return err
	}
	if value := saved[coverage.StateKey]; value != nil {
		if err := f.coverage.Restore(value, f.o.Now()); err != nil {
			f.log.Warn("the stored coverage is ignored", "error", err)
		}
	}
	f.judge(context.Background())
	return nil
}

// keepJudging judges the coverage, logs its changes, and asks about overdue logs. It saves the result
// for the next run.
func (f *Federation) keepJudging(ctx context.Context) {
	var last client.Coverage // as it was saved
	var saved time.Time
	confirmed := f.confirmed
	changes := coverage.ChangeLog{Logger: f.log, Settle: cmp.Or(f.o.Planner.PollEvery, reportEvery)}
	for pause := time.Duration(0); sleep(ctx, pause, confirmed); {
		if f.isConfirmed() {
			confirmed = nil
		}
		f.judge(ctx)
		changes.Note(ctx, f.coverage.Now().Details(f.o.Now()))
		f.askOverdue(ctx)
		summary := f.coverage.Now().Summary()
		changed := summary.State != last.State || summary.Missing != last.Missing ||
			!slices.Equal(summary.Reasons, last.Reasons)
		if changed || time.Since(saved) > f.coverage.StaleAfter()/savesPerLimit {
			f.saveCoverage(ctx)
			last, saved = *summary, time.Now()
		}
		if pause = judgeEvery; summary.OutOfDate() {
			pause = judgeSoon
		}
	}
}

func (f *Federation) saveCoverage(ctx context.Context) {
	if err := f.o.Store.PutState(ctx, coverage.StateSpace, coverage.StateKey, f.coverage.Save()); err != nil {
		f.log.Debug("the coverage cannot be stored", "error", err)
	}
}

func (f *Federation) isConfirmed() bool {
	select {
	case <-f.confirmed:
		return true
	default:
		return false
	}
}

// judge tells the tracker what the store holds and whom the node follows.
func (f *Federation) judge(ctx context.Context) {
	facts := coverage.Facts{
		Now: f.o.Now(), Blocked: f.registry.Blocked, AllClosed: f.registry.AllClosed(),
		Logs: make(map[protocol.Origin]coverage.Log), Unfound: make(map[string]coverage.Log),
	}
	change := func(name string, apply func(*coverage.Log)) {
		if origin, err := protocol.ParseOrigin(name); err == nil {
			log := facts.Logs[origin]
			apply(&log)
			facts.Logs[origin] = log
		}
	}
	follow := func(name, source, failure string) {
		change(name, func(l *coverage.Log) { l.Source, l.Failure = source, failure })
	}
	unheld := f.o.Store.Unheld() != nil
	statuses, _ := f.o.Store.LogStatuses(0, math.MaxInt)
	for _, s := range statuses {
		if s.Own {
			s.Processed = s.Size
			if f.isConfirmed() && !unheld { // otherwise peers may hold more of it
				f.coverage.Saw(f.o.Origin, s.Size, facts.Now)
			}
		}
		signed := max(s.Size, s.Checkpoint.Size)
		if !s.Frozen {
			signed = max(signed, f.mirror.SignedSize(s.Origin))
		}
		_, retired := f.registry.Retired(s.Origin)
		if f.endsInFuture(s.Origin) {
			signed, retired = s.Processed, true
		}
		change(s.Origin, func(l *coverage.Log) {
			*l = coverage.Log{
				Held: true, Processed: s.Processed, Waiting: s.Quarantined + s.Missing, Signed: signed,
				Retired: retired, Frozen: s.Frozen, Merged: s.Merged, Unheld: s.Own && unheld,
			}
		})
	}
	named := f.registry.Named()
	for _, m := range f.MissingLogs() {
		change(m.Origin, func(l *coverage.Log) {
			l.Lacking = true
			l.Listed = slices.ContainsFunc(m.Peers, func(peer string) bool { return slices.Contains(named, peer) })
		})
	}
	// This comes after the statuses, so that it covers all the entries that they count.
	for _, origin := range f.mirror.HeldBack(ctx) {
		change(origin, func(l *coverage.Log) { l.HeldBack = true })
	}
	for _, bug := range f.mirror.Bugs() {
		change(bug.Origin, func(l *coverage.Log) { l.Stuck = true })
	}
	statusOfPeers := f.registry.Status()
	inContact := make(map[string]bool, len(statusOfPeers))
	for _, s := range statusOfPeers {
		name, failure := cmp.Or(s.Domain, s.Address), failureOf(&s)
		inContact[name] = failure == ""
		switch isNamed := slices.Contains(named, name) || (s.OtherKey != "" && !facts.Blocked(name)); {
		case isNamed && s.Origin == "":
			facts.Unfound[name] = coverage.Log{Failure: failure, Closed: s.Closed}
		case isNamed:
			follow(s.Origin, client.SourceNamed, failure)
			change(s.Origin, func(l *coverage.Log) { l.Closed, l.OtherKey = s.Closed, s.OtherKey })
		case s.Admitted:
			follow(s.Origin, client.SourceOpen, failure)
		}
	}
	answers := func(s peers.Status) bool { return failureOf(&s) == "" }
	f.isolated.Store(len(statusOfPeers) > 0 && !slices.ContainsFunc(statusOfPeers, answers))
	for _, relayed := range f.registry.Relayed() {
		change(relayed.Origin.String(), func(l *coverage.Log) {
			l.Source = client.SourceRelayed
			l.Closed = f.registry.Closed(relayed.Origin.Domain)
			l.RelayDown = !inContact[relayed.Via]
			l.Unrelayed = f.mirror.LacksUnrelayed(relayed.Origin.Domain)
		})
	}
	if f.o.OnlyReads != nil {
		facts.Mirror = f.o.OnlyReads()
		for _, p := range f.registry.Admitted() {
			if facts.Mirror.CatchingUp && !f.knowsLogsOf(p) {
				change(p.Origin.String(), func(l *coverage.Log) { l.Lacking = true })
			}
		}
	} else {
		follow(f.o.Origin.String(), client.SourceOwn, "")
	}
	if f.o.MayLackRecords != nil && f.o.MayLackRecords(ctx) {
		change(f.o.Origin.String(), func(l *coverage.Log) { l.Unheld = true })
	}
	f.coverage.Judge(facts)
}

// knowsLogsOf reports whether the node has tried to find out which other logs a named peer holds.
func (f *Federation) knowsLogsOf(p peers.Peer) bool {
	_, reported := f.reported.Load(p.Domain)
	return !p.Configured || reported && (f.past == nil || f.past.HasSurveyed())
}

// failureOf returns why this node has no contact with a peer, or "".
func failureOf(s *peers.Status) string {
	if s.Admitted && s.Failures == 0 {
		return ""
	}
	return cmp.Or(s.LastError, s.State)
}

// endsInFuture is [mirror.Mirror.EndsInFuture], unless this node's own clock may be the wrong one.
func (f *Federation) endsInFuture(origin string) bool {
	return f.mirror.EndsInFuture(origin) && f.o.Clocks.Disputed() == nil
}

// shownSizes has the size of each peer's own log at its last poll, because the answer to a poll leaves
// out the logs that have not changed. The zero value is ready.
type shownSizes struct {
	mu    sync.Mutex
	sizes map[string]shownSize // owned by mu; by domain
}

type shownSize struct {
	origin protocol.Origin
	size   uint64
}

// polled returns the size of a peer's own log after a poll, or false if it is not known.
func (s *shownSizes) polled(p peers.Peer, hints []planner.Hint, everything bool) (uint64, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	shown, known := s.sizes[p.Domain]
	if everything || shown.origin != p.Origin {
		shown, known = shownSize{origin: p.Origin}, everything
	}
	id := planner.OriginID(p.Origin.Hash())
	for _, h := range hints {
		if h.Origin == id {
			shown.size, known = h.Size, true
		}
	}
	if known {
		if s.sizes == nil {
			s.sizes = make(map[string]shownSize)
		}
		s.sizes[p.Domain] = shown
	}
	return shown.size, known
}

// keepOnly forgets the nodes that are no longer peers.
func (s *shownSizes) keepOnly(admitted []peers.Peer) {
	s.mu.Lock()
	defer s.mu.Unlock()
	kept := make(map[string]shownSize, len(admitted))
	for _, p := range admitted {
		if shown, known := s.sizes[p.Domain]; known {
			kept[p.Domain] = shown
		}
	}
	s.sizes = kept
}

// keepReports asks the named peers in turn how current their logs are. That is the only way to learn
// it of a relayed log, and in a large federation it is much quicker than polling every node. A peer
// that was never asked does not wait for its turn.
func (f *Federation) keepReports(ctx context.Context) {
	every := cmp.Or(f.o.Planner.PollEvery, reportEvery)
	due := make(map[string]time.Time) // by domain; the earliest is asked next
	var next time.Time                // by the system's clock, which the pauses follow
	for sleep(ctx, min(every, judgeSoon), nil) {
		named := slices.DeleteFunc(slices.Clone(f.registry.Admitted()), func(p peers.Peer) bool {
			return !p.Configured || due[p.Domain].After(time.Now())
		})
		if len(named) == 0 {
			continue
		}
		p := slices.MinFunc(named, func(a, b peers.Peer) int { return due[a.Domain].Compare(due[b.Domain]) })
		if !due[p.Domain].IsZero() && time.Now().Before(next) {
			continue
		}
		next = time.Now().Add(jitter(every)) // a peer that hangs takes no more than its turn
		due[p.Domain] = time.Now()
		if f.registry.Away(p.Domain) {
			continue
		}
		err := contain.Call(f.log, func() error { return f.readReport(ctx, p) })
		f.reported.Store(p.Domain, true)
		if status, ok := errors.AsType[*peers.StatusError](err); ok && status.Code == http.StatusNotFound {
			due[p.Domain] = time.Now().Add(olderPeerPause)
		} else if err != nil {
			f.log.Debug("a peer's coverage cannot be read", "peer", p.Domain, "error", err)
		}
	}
}

func (f *Federation) readReport(ctx context.Context, p peers.Peer) error {
	ctx, cancel := context.WithTimeout(ctx, reportTimeout)
	defer cancel()
	began := f.o.Now()
	body, err := f.client.Get(ctx, p, coverage.Path, maxReportBytes)
	if err != nil {
		return err
	}
	var details client.CoverageDetails
	if err := json.Unmarshal(body, &details); err != nil {
		return err
	}
	f.coverage.Learn(p.Origin, &details, began)
	f.heardFrom(ctx, p)
	if f.past != nil {
		var followed []string
		for _, l := range details.Logs {
			if l.Source != client.SourceNone && l.Size > 0 {
				followed = append(followed, l.Origin)
			}
		}
		f.past.Follows(p.Domain, followed)
	}
	return nil
}

// heardFrom must follow every answer, other than to a poll, that makes a node's log count as current.
// Otherwise this node would seem to be in contact again, while a backoff kept it from seeing the other
// logs that the peer holds. An issuer who moved here in that time would lose those entries.
func (f *Federation) heardFrom(ctx context.Context, p peers.Peer) {
	f.do(ctx, func(d *driver) { d.planner.Heard(d.now(), planner.PeerID(p.Domain)) })
}
