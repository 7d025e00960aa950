package coverage

import (
	"cmp"
	"maps"
	"slices"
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
	Merged    bool // the log is frozen, and the node has the issuers' records from all its branches
	Lacking   bool // following the log does not bring some entries
	Listed    bool // it is lacking, and a named peer holds it
	Unheld    bool // it is the node's own log, and the node has lost entries that it had signed for
	HeldBack  bool // a record of an issuer is missing, in quarantine or postponed
}

func (l Log) named() bool { return l.Source == client.SourceOwn || l.Source == client.SourceNamed }

// Facts are the input of a judgement.
type Facts struct {
	Now     time.Time
	Logs    map[protocol.Origin]Log
	Unfound []string                 // the named peers whose log is not known
	Blocked func(domain string) bool // whose logs the operator does not want
}

// Judge decides how current each log is and whether it counts, and publishes the result.
func (t *Tracker) Judge(f Facts) {
	t.mu.Lock()
	defer t.mu.Unlock()
	logs := t.withReported(f)
	lines := make([]client.CoveredLog, 0, len(logs)+len(f.Unfound))
	counting := make(map[string]bool) // by domain
	t.advance(logs, f.Now)
	t.noteOwed(logs, f.Now)
	strangers := t.runningStrangers(logs)
	for origin, log := range logs {
		line := t.judgeLog(origin, log, f.Now)
		line.Counts = line.Counts || log.Listed && log.Source == "" && !strangers[origin.Domain]
		counting[origin.Domain] = counting[origin.Domain] || line.Counts
		lines = append(lines, line)
	}
	for i := range lines { // the earlier logs of a node count if its current log does
		line := &lines[i]
		line.Counts = line.Counts || line.State == client.CoverageMissing && counting[line.Domain]
	}
	for _, name := range f.Unfound {
		lines = append(lines, client.CoveredLog{
			Domain: name, Source: client.SourceNamed, State: client.CoverageMissing, Counts: true,
			Reason: client.ReasonMissingLog,
		})
	}
	slices.SortFunc(lines, func(a, b client.CoveredLog) int {
		return cmp.Or(cmp.Compare(a.Domain, b.Domain), cmp.Compare(a.Origin, b.Origin))
	})
	summary, staleHomes := summarise(lines)
	for origin, log := range logs {
		if log.Listed && !counting[origin.Domain] {
			summary.Lacking++
		}
		if log.Held || log.Source != "" {
			summary.Logs++
		}
	}
	t.publish(client.CoverageDetails{
		Time: millis(f.Now), StaleAfterSeconds: t.staleAfter.Seconds(), Coverage: summary, Logs: lines,
	}, staleHomes)
}

// runningStrangers returns the domains of the nodes that nobody names, and that are not known to have
// fallen silent. The caller holds mu.
func (t *Tracker) runningStrangers(logs map[protocol.Origin]Log) map[string]bool {
	running := make(map[string]bool)
	for _, l := range t.logs {
		heard := l.heard
		if len(l.sights) > 0 { // these may be much older than this node's first news of the log
			heard = l.sights[len(l.sights)-1].at
		}
		followed := logs[l.origin].Source != "" || !l.reported.IsZero()
		if followed && l.namedAt.IsZero() && t.horizon.Sub(heard) <= silenceCounts {
			running[l.origin.Domain] = true
		}
	}
	return running
}

// withReported returns the logs that the node knows itself, and those that only its named peers have
// reported. It forgets the logs that nobody follows any more. The caller holds mu.
func (t *Tracker) withReported(f Facts) map[protocol.Origin]Log {
	logs := make(map[protocol.Origin]Log, len(f.Logs))
	newest := make(map[string]int) // the epoch of each domain
	for origin, log := range f.Logs {
		if logs[origin] = log; log.Source != "" {
			t.track(origin, f.Now)
			newest[origin.Domain] = max(newest[origin.Domain], origin.Epoch)
		}
	}
	maps.DeleteFunc(t.logs, func(_ string, l *tracked) bool {
		recent := t.horizon.Sub(latest(l.reported, l.namedAt)) <= t.staleAfter
		return logs[l.origin].Source == "" && (!recent || f.Blocked(l.origin.Domain))
	})
	for _, l := range t.logs {
		newest[l.origin.Domain] = max(newest[l.origin.Domain], l.origin.Epoch)
	}
	maps.DeleteFunc(t.logs, func(_ string, l *tracked) bool {
		return logs[l.origin].Source == "" && l.origin.Epoch < newest[l.origin.Domain]
	})
	for _, l := range t.logs {
		if _, known := logs[l.origin]; !known {
			logs[l.origin] = Log{}
		}
	}
	return logs
}

// advance brings the time of each log up to date, and then the horizon. The caller holds mu.
func (t *Tracker) advance(logs map[protocol.Origin]Log, now time.Time) {
	t.horizon = now
	for _, l := range t.logs {
		log := logs[l.origin]
		if l.asOf.After(now) { // the clock was set back
			l.asOf, l.heard, l.namedAt, l.sights = now, now, time.Time{}, nil
		}
		if !log.Frozen {
			l.reach(log.Processed)
		}
		if log.named() && now.Sub(l.heard) <= silenceCounts {
			l.namedAt = now
		}
	}
	// An earlier horizon lets the logs behind a further break count, and those may move it again.
	for at := (time.Time{}); !at.Equal(t.horizon); {
		at = t.horizon
		for _, l := range t.logs {
			if (logs[l.origin].named() || t.counts(l, at)) && !l.asOf.IsZero() && l.asOf.Before(t.horizon) {
				t.horizon = l.asOf
			}
		}
	}
}

// counts reports whether a log that this node's operator did not name counts at a time.
func (t *Tracker) counts(l *tracked, at time.Time) bool {
	return at.Sub(l.namedAt) <= t.staleAfter && at.Sub(l.heard) <= silenceCounts
}

// judgeLog describes one log. The caller holds mu.
func (t *Tracker) judgeLog(origin protocol.Origin, log Log, now time.Time) client.CoveredLog {
	line := client.CoveredLog{
		Origin: origin.String(), Domain: origin.Domain, Source: cmp.Or(log.Source, client.SourceNone),
		State: client.CoverageEnded, Size: log.Processed, Waiting: log.Waiting,
	}
	l := t.logs[line.Origin]
	if l != nil {
		line.Counts = log.named() || t.counts(l, t.horizon)
		line.CurrentAsOf, line.NamedAt = millis(l.asOf), millis(l.namedAt)
	}
	line.Reason = t.whyMissing(origin, log, now)
	switch {
	case line.Reason != "":
		line.State = client.CoverageMissing
	case l == nil:
	case now.Sub(l.asOf) > t.staleAfter:
		line.State = client.CoverageStale
	default:
		line.State = client.CoverageCurrent
	}
	return line
}

// whyMissing returns the weightiest reason for which the node lacks records of a log, or "". The caller
// holds mu.
func (t *Tracker) whyMissing(origin protocol.Origin, log Log, now time.Time) string {
	l := t.logs[origin.String()]
	owed, short := t.owed[origin]
	unfollowed := l != nil && log.Source == "" && len(l.sights) > 0 // so the node will not catch up
	switch {
	// While a frozen log is still its node's current one, nobody can learn what that node accepts.
	case log.Frozen && (!log.Merged || log.Source != ""):
		return client.ReasonFork
	case log.Unheld:
		return client.ReasonBehind
	case log.Lacking || unfollowed || l != nil && l.asOf.IsZero():
		return client.ReasonMissingLog
	case short && now.Sub(owed.at) > catchUpWithin:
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
		if _, known := t.owed[origin]; !known && log.Signed > log.Processed {
			t.owed[origin] = sight{log.Signed, now}
		}
	}
}

// summarise returns the coverage without the number of logs, and the domains that are set aside.
func summarise(lines []client.CoveredLog) (c client.Coverage, staleHomes map[string]bool) {
	staleHomes = make(map[string]bool)
	for _, line := range lines {
		switch gap := line.State == client.CoverageStale || line.State == client.CoverageMissing; {
		case !line.Counts && gap:
			c.SetAside++
			staleHomes[line.Domain] = true
		case !line.Counts:
		case line.State == client.CoverageMissing:
			c.Missing++
			c.Reasons = append(c.Reasons, line.Reason)
		default:
			if gap {
				c.Stale++
			}
			if c.CurrentAsOf.IsZero() || line.CurrentAsOf.Before(c.CurrentAsOf) {
				c.CurrentAsOf = line.CurrentAsOf
			}
		}
	}
	slices.Sort(c.Reasons)
	c.Reasons = slices.Compact(c.Reasons)
	switch {
	case c.Missing > 0:
		c.State = client.CoveragePartial
	case c.Stale > 0:
		c.State = client.CoverageStale
	default:
		c.State = client.CoverageCurrent
	}
	return c, staleHomes
}
