package coverage

import (
	"slices"
	"time"

	"mirnode/client"
)

// maxSilentDomains bounds the silent nodes that an answer names.
const maxSilentDomains = 8

// summarise returns the coverage without the number of logs, and the domains that are silent or set
// aside.
func (t *Tracker) summarise(lines []client.CoveredLog, now time.Time) (c client.Coverage, staleHomes map[string]bool) {
	staleHomes = goneHomes(lines)
	c.CutOff = t.deserted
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
				c.CutOff = c.CutOff || line.Source == client.SourceOwn // no peer has confirmed its end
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
	case c.Stale > 0 || t.deserted:
		c.State = client.CoverageStale
	default:
		c.State = client.CoverageCurrent
	}
	c.Silent = t.silence(lines, now, staleHomes)
	if c.Silent != nil {
		others := c.Silent.Of
		if slices.ContainsFunc(lines, func(line client.CoveredLog) bool { return line.Source == client.SourceOwn }) {
			others--
		}
		c.CutOff = c.CutOff || 2*c.Silent.Nodes > others
	}
	if c.CutOff && c.Silent != nil && c.State == client.CoverageCurrent {
		c.CurrentAsOf = c.Silent.Since // the silent logs may no longer count
	}
	return c, staleHomes
}

// silence describes the silent members and adds them to staleHomes. It returns nil if there are none.
func (t *Tracker) silence(lines []client.CoveredLog, now time.Time, staleHomes map[string]bool) *client.Silence {
	var s client.Silence
	for i := range lines {
		line := &lines[i]
		if !t.isMember(line.NamedAt, now) {
			continue
		}
		s.Of++
		if line.Source == client.SourceOwn || !t.isSilent(line, now) {
			continue
		}
		s.Nodes++
		staleHomes[line.Domain] = true
		if len(s.Domains) < maxSilentDomains {
			s.Domains = append(s.Domains, line.Domain)
		}
		if s.Since.IsZero() || line.CurrentAsOf.Before(s.Since) {
			s.Since = line.CurrentAsOf
		}
	}
	if s.Nodes == 0 {
		return nil
	}
	return &s
}

// isSilent reports whether a log lacks nothing but recent news. A stranger's log may take longer,
// because a node with many peers polls each of them seldom.
func (t *Tracker) isSilent(line *client.CoveredLog, now time.Time) bool {
	late := line.State == client.CoverageCurrent && line.Counts && now.Sub(line.CurrentAsOf) > t.silentAfter
	return late || line.State == client.CoverageStale
}
