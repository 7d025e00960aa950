package coverage

import (
	"cmp"
	"maps"
	"slices"
	"sort"
	"strings"
	"time"

	"mirnode/client"
	"mirnode/protocol"
)

// Log is what the node itself knows about one log.
type Log struct {
	Source    string // one of client's Source constants; "" for a log that the node does not follow
	Held      bool   // the store has the log, even if it is empty
	Processed uint64
	Waiting   uint64 // see [client.CoveredLog]
	Signed    uint64 // the size of the largest checkpoint that the node knows of
	Retired   bool   // its key no longer says how long it is
	Frozen    bool
	Merged    bool   // the log is frozen, and the node has the issuers' records from all its branches
	Lacking   bool   // following the log does not bring some entries
	Listed    bool   // it is lacking, and a named peer holds it
	Unheld    bool   // it is the node's own log, and the node has lost entries that it had signed for
	HeldBack  bool   // a record of an issuer is missing, in quarantine or postponed
	Stuck     bool   // a bug keeps the node from reading one of its records
	Failure   string // why the last request to the log's node failed, if that node is a peer
	RelayDown bool   // the log is relayed, and the peer that relays it does not answer
	Unrelayed bool   // the log is relayed, and its node may have missing bodies that no relay has
	Closed    bool   // its node has closed; see package closure
	OtherKey  string // see [client.CoveredLog]
}

func (l Log) named() bool { return l.Source == client.SourceOwn || l.Source == client.SourceNamed }

// Facts are the input of a judgement.
type Facts struct {
	Now       time.Time
	Logs      map[protocol.Origin]Log
	Unfound   map[string]Log           // the named peers whose log is not known, with only Failure and Closed
	Blocked   func(domain string) bool // whose logs the operator does not want
	Mirror    Mirror                   // zero for a node with a domain
	AllClosed bool                     // there are named peers, and all of them have closed
}

// Mirror is what a node without a domain adds to its coverage.
type Mirror struct {
	Of         string // the URL of a public node, for links and for writes
	CatchingUp bool   // it has never been ready, so its answers are partial whatever its logs say
}

// Judge decides how current each log is and whether it counts, and publishes the result.
func (t *Tracker) Judge(f Facts) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.deserted = isDeserted(f)
	t.takeFacts(f)
	t.renewNames(f.Now)
	t.forgetObsolete(f)
	t.advance(f.Now)
	t.noteOwed(f.Logs, f.Now)
	lines := t.judgeLogs(f)
	summary, staleHomes := t.summarise(lines, f.Now)
	for origin, log := range f.Logs {
		if log.Listed && !anyCounts(lines, origin.Domain) {
			summary.Lacking++
		}
		if log.Held || log.Source != "" {
			summary.Logs++
		}
	}
	summary.MirrorOf = f.Mirror.Of
	summary.Alone = isAlone(lines)
	if f.Mirror.CatchingUp {
		summary.State = client.CoveragePartial
		summary.Reasons = append(summary.Reasons, client.ReasonCatchingUp)
		slices.Sort(summary.Reasons)
	}
	t.publish(client.CoverageDetails{
		Time: millis(f.Now), StaleAfterSeconds: t.staleAfter.Seconds(), Coverage: summary, Logs: lines,
	}, staleHomes)
}

// takeFacts tracks the logs that the node follows, and gives each tracked log its facts. The caller
// holds mu.
func (t *Tracker) takeFacts(f Facts) {
	for _, l := range t.logs {
		if t.isChosen(l.facts) && !t.isChosen(f.Logs[l.origin]) { // the peer was removed, or has closed
			l.namedAt = time.Time{}
		}
		l.facts = Log{}
	}
	for origin, log := range f.Logs {
		if log.Source != "" || t.byOrigin[origin] != nil {
			t.track(origin, f.Now).facts = log
		}
	}
}

// judgeLogs describes all logs in order. The caller holds mu.
func (t *Tracker) judgeLogs(f Facts) []client.CoveredLog {
	lines := make([]client.CoveredLog, 0, len(f.Logs)+len(f.Unfound))
	strangers := t.runningStrangers(f.Now)
	add := func(origin protocol.Origin, l *tracked, log Log) {
		line := t.judgeLog(origin, l, log, f.Now)
		if log.Listed && log.Source == "" && !strangers[origin.Domain] {
			line.Counts = true
		}
		lines = append(lines, line)
	}
	for _, l := range t.logs {
		add(l.origin, l, l.facts)
	}
	for origin, log := range f.Logs {
		if log.Source == "" && t.byOrigin[origin] == nil {
			add(origin, nil, log)
		}
	}
	for name, log := range f.Unfound {
		line := client.CoveredLog{
			Domain: name, Source: client.SourceNamed, State: client.CoverageMissing, Counts: !log.Closed || t.deserted,
			Reason: client.ReasonMissingLog, Health: client.HealthNoContact, Cause: client.CauseUnreachable,
			Error: log.Failure, Closed: log.Closed,
		}
		if !line.Counts {
			line.Health, line.Cause = client.HealthEnded, ""
		}
		line.Counts = line.Counts && !holdsAllOf(name, f, lines)
		lines = append(lines, line)
	}
	slices.SortFunc(lines, func(a, b client.CoveredLog) int {
		if a.Domain == b.Domain {
			return strings.Compare(a.Origin, b.Origin)
		}
		return strings.Compare(a.Domain, b.Domain)
	})
	closed := closedPeers(f)
	for i := range lines { // the earlier logs of a node count if its current log does
		if line := &lines[i]; line.State == client.CoverageMissing {
			line.Counts = anyCounts(lines, line.Domain) || (closed[line.Domain] && line.OtherKey == "")
		}
	}
	return lines
}

// anyCounts reports whether a log of the domain counts. The lines must be sorted.
func anyCounts(lines []client.CoveredLog, domain string) bool {
	first := sort.Search(len(lines), func(i int) bool { return lines[i].Domain >= domain })
	for i := first; i < len(lines) && lines[i].Domain == domain; i++ {
		if lines[i].Counts {
			return true
		}
	}
	return false
}

// renewNames renews the membership of the logs that this node's operator names, and of the logs to
// which a named peer led before it went away. The caller holds mu.
func (t *Tracker) renewNames(now time.Time) {
	for _, l := range t.logs {
		l.orphaned = false
	}
	for _, peer := range t.logs {
		if !peer.facts.named() {
			continue
		}
		silence := now.Sub(peer.heard())
		datable := !peer.asOf.IsZero() || silence <= silenceCounts // other nodes cannot date a log without a time
		if datable && t.isChosen(peer.facts) {
			peer.namedAt, peer.namedBy = now, peer.origin.Domain
		}
		away := peer.facts.Closed || peer.facts.Failure != "" || silence > t.silentAfter
		if !away || peer.facts.Source == client.SourceOwn {
			continue
		}
		for _, l := range t.logs {
			behindPeer := l.namedBy == peer.origin.Domain || l.namedBy == ""
			if behindPeer && l != peer && !l.facts.Closed && t.isMember(l.namedAt, peer.heard()) {
				l.namedAt = now
				l.orphaned = l.namedBy != ""
			}
		}
	}
}

// isMember reports whether a log that was last named at one time is still a member at another.
func (t *Tracker) isMember(namedAt, at time.Time) bool { return at.Sub(namedAt) <= t.staleAfter }

// runningStrangers returns the domains of the nodes that nobody names, and that are not known to have
// fallen silent. The caller holds mu.
func (t *Tracker) runningStrangers(now time.Time) map[string]bool {
	running := make(map[string]bool)
	for _, l := range t.logs {
		followed := l.facts.Source != "" || !l.reported.IsZero()
		if followed && l.namedAt.IsZero() && now.Sub(l.heard()) <= silenceCounts {
			running[l.origin.Domain] = true
		}
	}
	return running
}

// forgetObsolete forgets the logs that nobody follows any more. The caller holds mu.
func (t *Tracker) forgetObsolete(f Facts) {
	t.forget(func(l *tracked) bool {
		return f.Now.Sub(latest(l.reported, l.namedAt)) > t.staleAfter || f.Blocked(l.origin.Domain)
	})
	newest := make(map[string]int) // the epoch of each domain that has had several
	for _, l := range t.logs {
		if l.origin.Epoch > 1 {
			newest[l.origin.Domain] = max(newest[l.origin.Domain], l.origin.Epoch)
		}
	}
	t.forget(func(l *tracked) bool { return l.origin.Epoch < newest[l.origin.Domain] })
}

// advance brings the time of each log up to date. The caller holds mu.
func (t *Tracker) advance(now time.Time) {
	for _, l := range t.logs {
		if l.asOf.After(now) { // the clock was set back
			l.asOf, l.known = now, now
			l.news.notBefore, l.bodies.notBefore = now, now
			l.sights = nil
			l.awaited = sight{}
		}
		if l.namedAt.After(now) {
			l.namedAt = now
		}
		l.bypassing = l.bypassing && l.facts.RelayDown
		before := l.asOf
		if !l.facts.Frozen {
			l.reach(l.facts.Processed)
		}
		if l.asOf.After(before) {
			t.noteNews(l, before, now)
		}
	}
}

// judgeLog describes one log. l is nil for a log that is not tracked. The caller holds mu.
func (t *Tracker) judgeLog(origin protocol.Origin, l *tracked, log Log, now time.Time) client.CoveredLog {
	line := client.CoveredLog{
		Domain: origin.Domain, Source: cmp.Or(log.Source, client.SourceNone),
		State: client.CoverageEnded, Size: log.Processed, Waiting: log.Waiting,
		Closed: log.Closed, OtherKey: log.OtherKey,
	}
	switch {
	case l == nil:
		line.Origin = origin.String()
	case t.isExcused(l, now):
		line.Origin = l.name
		line.CurrentAsOf = millis(l.asOf)
		l = nil // it is judged like any other log that has ended
		log.Failure = ""
	default:
		line.Origin = l.name
		line.Counts = t.isChosen(log) || (t.isMember(l.namedAt, now) && now.Sub(l.heard()) <= silenceCounts)
		line.CurrentAsOf, line.NamedAt = millis(l.asOf), millis(l.namedAt)
	}
	owed, waited := t.waitingFor(origin, l, now)
	if waited > usualLag {
		line.KnownSize, line.KnownAt = owed.size, millis(owed.at)
	}
	line.Reason = whyMissing(l, log, waited)
	switch {
	case line.Reason != "":
		line.State = client.CoverageMissing
	case l == nil:
	case now.Sub(l.asOf) > t.staleAfter:
		line.State = client.CoverageStale
	default:
		line.State = client.CoverageCurrent
	}
	t.setHealth(&line, l, log, now)
	return line
}

// waitingFor returns a size of a log that the node has not reached, and for how long that size has been
// known, or zeros. l may be nil. The caller holds mu.
func (t *Tracker) waitingFor(origin protocol.Origin, l *tracked, now time.Time) (sight, time.Duration) {
	owed, short := t.owed[origin]
	if l != nil && t.peerIsBehind(l, now) && (!short || l.awaited.at.Before(owed.at)) {
		owed, short = l.awaited, true
	}
	if !short {
		return sight{}, 0
	}
	return owed, now.Sub(owed.at)
}

// peerIsBehind reports whether a named peer waits for entries that this node lacks too. The peer's word
// is not signed, so any later sight overrides it, and it expires once the log is stale anyway.
func (t *Tracker) peerIsBehind(l *tracked, now time.Time) bool {
	return l.awaited.size > l.facts.Processed && l.awaited.at.After(l.asOf) && now.Sub(l.awaited.at) <= t.staleAfter
}

// whyMissing returns the weightiest reason for which the node lacks records of a log, or "". l may be nil.
func whyMissing(l *tracked, log Log, waited time.Duration) string {
	unfollowed := l != nil && log.Source == "" && len(l.sights) > 0 // so the node will not catch up
	switch {
	// While a frozen log is still its node's current one, nobody can learn what that node accepts.
	case log.Frozen && (!log.Merged || log.Source != ""):
		return client.ReasonFork
	case log.Unheld, log.Stuck && log.Processed < log.Signed:
		return client.ReasonBehind
	case log.Lacking || unfollowed || l != nil && l.asOf.IsZero():
		return client.ReasonMissingLog
	case waited > catchUpWithin:
		return client.ReasonBehind
	case log.HeldBack:
		return client.ReasonHeldBack
	}
	return ""
}

// noteOwed remembers since when the node has not reached a signed size of each log. It keeps the oldest
// such size, so that a mirror which keeps up with a growing log is never behind. The caller holds mu.
func (t *Tracker) noteOwed(logs map[protocol.Origin]Log, now time.Time) {
	maps.DeleteFunc(t.owed, func(origin protocol.Origin, s sight) bool {
		log := logs[origin]
		void := s.size > log.Signed && (log.Retired || log.Frozen || !log.Held) // Signed starts afresh at each start
		return s.size <= log.Processed || void || s.at.After(now)
	})
	for origin, log := range logs {
		if log.Signed > log.Processed && t.owed[origin].size == 0 {
			t.owed[origin] = sight{log.Signed, now}
		}
	}
}
