package chaos

import (
	"fmt"
	"strings"
	"sync"

	"mirnode/conformance/cases"
)

// maxReported is how many violations of a guarantee are reported in full: the first ones, since
// most others follow from them.
const maxReported = 10

// findings collects violations by guarantee. Safe for concurrent use.
type findings struct {
	mu         sync.Mutex
	violations map[string][]violation // guarded by mu; at most maxReported each
	count      map[string]int         // guarded by mu
}

func newFindings() *findings {
	return &findings{violations: make(map[string][]violation), count: make(map[string]int)}
}

func (f *findings) fail(w violation) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.count[w.guarantee]++
	if len(f.violations[w.guarantee]) < maxReported {
		f.violations[w.guarantee] = append(f.violations[w.guarantee], w)
	}
}

// report makes a finding for every guarantee.
func (c *checking) report() *Report {
	report := &Report{Plan: c.Plan, Counts: c.counts, findings: make(map[string]*cases.Finding)}
	for _, p := range guarantees {
		report.findings[p.id] = c.finding(p.id)
	}
	return report
}

func (c *checking) finding(id string) *cases.Finding {
	finding := &cases.Finding{Passed: c.findings.count[id] == 0, Duration: c.at()}
	if finding.Passed {
		finding.Message, finding.Skipped = c.evidence(id)
		return finding
	}
	var sent []string
	for _, w := range c.findings.violations[id] {
		sent = append(sent, w.what)
		if len(w.sent)+len(w.got) > 0 {
			finding.Exchanges = append(finding.Exchanges, cases.Exchange{
				What: w.what, Sent: cases.Cut(w.sent), Received: cases.Cut(w.got), At: w.at,
			})
		}
	}
	finding.Message = strings.Join(sent, ".\n") + "."
	if more := c.findings.count[id] - len(sent); more > 0 {
		finding.Message += fmt.Sprintf("\nAnd %d more.", more)
	}
	finding.Exchanges = append(finding.Exchanges, cases.Exchange{
		What:     fmt.Sprintf("what happened, by the seed %q", c.Plan.Settings.Seed),
		Received: cases.Cut([]byte(strings.Join(c.happened, "\n"))),
	})
	return finding
}

// evidence returns what shows that a guarantee held, or why that could not be tested.
func (c *checking) evidence(id string) (message, skipped string) {
	sorts := make(map[string]int)
	for _, b := range c.bad {
		sorts[b.guarantee]++
	}
	logs, ahead := 0, ""
	for i := range c.Nodes {
		if c.snapshot(i).key != nil {
			logs++
		}
		if c.wasAhead(i) {
			ahead = fmt.Sprintf(". The log of node %d is only checked at that node: its clock was far ahead, and its "+
				"peers wait until those times have passed", i+1)
		}
	}
	switch id {
	case kept, spread, receipts:
		if len(c.acks) == 0 {
			return "", "no claim was acknowledged"
		}
		if id == spread && len(c.Nodes) == 1 {
			return "", "needs two nodes"
		}
		return fmt.Sprintf("%d claims were acknowledged, of %d submissions, while %d events happened", len(c.acks),
			c.counts.Submitted, c.counts.Events) + ahead, ""
	case invented:
		requests := 0
		for _, faulty := range c.FaultyPeers {
			requests += faulty.Requests()
		}
		if sorts[id] == 0 || requests == 0 {
			return "", "no node read from a misbehaving peer"
		}
		return fmt.Sprintf("%d claims were forged, and nodes sent the misbehaving peers %d requests for their "+
			"logs and records", sorts[id], requests), ""
	case forged, future:
		if sorts[id] == 0 {
			return "", "there was no such claim"
		}
		return fmt.Sprintf("%d such claims were tried", sorts[id]), ""
	case onlyGrow, singleHistory, agree, noFalseAccusation:
		if logs == 0 {
			return "", "no node has a log"
		}
		return fmt.Sprintf("%d checkpoints of %d logs were seen", c.counts.Checkpoints, logs) + ahead, ""
	case taken:
		if c.counts.Acknowledged == 0 {
			return "", "no claim was acknowledged"
		}
		return fmt.Sprintf("of %d submissions, %d were acknowledged, %d were correctly refused, and %d got no "+
			"answer", c.counts.Submitted, c.counts.Acknowledged, c.counts.Refused, c.counts.Unanswered), ""
	}
	return fmt.Sprintf("all %d nodes accept claims again", len(c.Nodes)), ""
}
