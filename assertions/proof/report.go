package proof

import (
	"cmp"
	"maps"
	"slices"

	"mirnode/assertions/proof/internal/evidence"
	"mirnode/protocol"
)

// report collects what a verdict rests on, and what is missing there.
type report struct {
	network  protocol.Network
	logs     []*evidence.Log // a log appears once for each reason to rely on it
	optional map[string]bool // by origin: the log is set aside if it cannot be proved
	gaps     evidence.Gaps
}

// maxFindings bounds the findings of each verdict, since a stranger can add records to a log.
const maxFindings = 20

// require keeps logs from being set aside. That excuses a log's silence, but never its records.
func (r *report) require(logs ...*evidence.Log) {
	for _, log := range logs {
		delete(r.optional, log.Origin)
	}
}

// conclude turns the gaps into findings and verdicts.
func (r *report) conclude() *Completeness {
	result := &Completeness{Verdict: Complete, Logs: []LogVerdict{}}
	logs := r.logVerdicts()
	for _, gap := range r.gaps {
		f := Finding{
			Verdict: Verdict(cmp.Or(gap.Verdict, evidence.Unproved)), Origin: gap.Origin, Record: gap.Record,
			Admitted: gap.Admitted, Text: gap.Text,
		}
		excused := r.optional[f.Origin] && !f.accuses()
		if log := logs[f.Origin]; log != nil {
			log.Verdict = worse(log.Verdict, f.Verdict)
			log.SetAside = log.SetAside || excused
		}
		if !excused {
			result.add(f)
		}
	}
	for _, origin := range slices.Sorted(maps.Keys(logs)) {
		log := logs[origin]
		result.Logs = append(result.Logs, *log)
		if !log.SetAside && !log.Closed {
			result.AsOf = earliest(result.AsOf, log.AsOf)
		}
	}
	if result.AsOf.IsZero() && result.Verdict == Complete {
		result.add(Finding{Verdict: Unproved, Text: "The proof covers no log of the " + string(r.network) + " network."})
	}
	slices.SortStableFunc(result.Findings, func(a, b Finding) int {
		return slices.Index(verdicts, b.Verdict) - slices.Index(verdicts, a.Verdict)
	})
	return result
}

// logVerdicts describes each log once, by its origin. A log is closed only if it is closed for everybody.
func (r *report) logVerdicts() map[string]*LogVerdict {
	logs := map[string]*LogVerdict{}
	for _, log := range r.logs {
		v := logs[log.Origin]
		if v == nil {
			v = &LogVerdict{
				Origin: log.Origin, Verdict: Complete, AsOf: log.AsOf, Size: log.Size, CheckedBy: log.CheckedBy, Closed: true,
			}
			logs[log.Origin] = v
		}
		v.Closed = v.Closed && log.Closed
		if log.Selected {
			v.Selected = true
			v.CheckedBy = nil
		}
	}
	return logs
}

// add lowers the verdict, and lists the finding unless there are enough like it.
func (c *Completeness) add(f Finding) {
	c.Verdict = worse(c.Verdict, f.Verdict)
	alike := 0
	for _, other := range c.Findings {
		if other.Text == f.Text {
			return
		}
		if other.Verdict == f.Verdict && other.Admitted == f.Admitted {
			alike++
		}
	}
	if alike < maxFindings {
		c.Findings = append(c.Findings, f)
	}
}
