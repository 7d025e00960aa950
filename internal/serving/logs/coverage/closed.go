package coverage

import (
	"slices"
	"time"

	"mirnode/client"
	"mirnode/internal/base/closure"
)

// Closure excuses only silence. A closed node is no longer a member, so misses do not mention it. Whatever is
// known to be missing from its logs still counts, and its issuers' statements keep their caution.

// Heard returns the time of the latest sight of each domain's logs, whether or not its entries have arrived.
func (t *Tracker) Heard() map[string]time.Time {
	t.mu.Lock()
	defer t.mu.Unlock()
	heard := make(map[string]time.Time, len(t.logs))
	for _, l := range t.logs {
		heard[l.origin.Domain] = latest(heard[l.origin.Domain], l.lastSight())
	}
	return heard
}

// isDeserted reports whether the node has had peers, and all of them have closed. Nothing is excused then,
// because the fault may well be here.
func isDeserted(f Facts) bool {
	for _, log := range f.Logs {
		if log.Source == client.SourceOpen && log.Failure == "" {
			return false
		}
	}
	return f.AllClosed
}

// isExcused reports whether a log's silence no longer matters. Nobody here asks the node of a log that the
// peers have given up, so such a log needs no failures of its own. The caller holds mu.
func (t *Tracker) isExcused(l *tracked, now time.Time) bool {
	silence := now.Sub(l.lastSight())
	switch {
	case t.deserted:
		return false
	case l.facts.Source == "":
		return l.facts.Held && l.facts.Retired && silence >= closure.After
	}
	return l.facts.Closed && silence > t.staleAfter
}

// isChosen reports whether a log is a member on the word of this node's operator. The caller holds mu.
func (t *Tracker) isChosen(log Log) bool {
	return log.named() && log.OtherKey == "" && (!log.Closed || t.deserted)
}

// holdsAllOf reports whether a named peer that cannot be found has only retired logs, which this node holds in
// full. Another named peer must be answering, because nobody else could tell of a later log.
func holdsAllOf(domain string, f Facts, lines []client.CoveredLog) bool {
	var retired, inContact bool
	for origin, log := range f.Logs {
		switch {
		case origin.Domain != domain:
			inContact = inContact || (log.Source == client.SourceNamed && log.Failure == "" && !log.Closed)
		case log.Held && log.Retired:
			retired = true
		default:
			return false
		}
	}
	return retired && inContact && !slices.ContainsFunc(lines, func(line client.CoveredLog) bool {
		return line.Domain == domain && line.State != client.CoverageEnded
	})
}

// closedPeers returns the domains of the named peers that have closed.
func closedPeers(f Facts) map[string]bool {
	closed := make(map[string]bool)
	for origin, log := range f.Logs {
		if log.Closed && log.named() {
			closed[origin.Domain] = true
		}
	}
	return closed
}

// goneHomes returns the domains that can report no further withdrawal, because all their logs have ended, or
// because they may have a new owner.
func goneHomes(lines []client.CoveredLog) map[string]bool {
	gone := make(map[string]bool)
	for i := range lines {
		if lines[i].State == client.CoverageEnded || lines[i].OtherKey != "" {
			gone[lines[i].Domain] = true
		}
	}
	for i := range lines {
		if lines[i].State != client.CoverageEnded && lines[i].OtherKey == "" {
			delete(gone, lines[i].Domain)
		}
	}
	return gone
}
