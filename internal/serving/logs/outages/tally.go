package outages

import (
	"time"

	"mirnode/client"
	"mirnode/internal/reading/position"
	"mirnode/protocol"
)

// tally counts answers. Each is weighted with the seconds for which it stands.
type tally struct {
	answers, warned, qualified, outOfDate float64
	nobody, missed                        time.Duration
	outages, inquiries, steps             int
}

// isQualified reports whether a node's answer with these statements says that something may be missing.
func (n *node) isQualified(statements ...client.Assertion) bool {
	lookup := &client.Lookup{Assertions: statements, Coverage: n.tracker.Now().Summary(statements...)}
	return position.Weigh(position.Evidence{Lookup: lookup}).Incomplete
}

// count asks a node about a file that an issuer at one home has denied, and about an unknown file.
func (t *tally) count(n, home *node, seconds float64) {
	t.answers += seconds
	if n.isQualified(client.Assertion{Type: protocol.NotIssuedBy, Issuer: client.Issuer{Home: home.origin.Domain}}) {
		t.warned += seconds
	}
	if n.isQualified() {
		t.qualified += seconds
	}
	if n.tracker.Now().OutOfDate() {
		t.outOfDate += seconds
	}
}

// countStep counts a node's answers at the end of its turn, when its judgement is as new as a real node's.
func (f *federation) countStep(n *node) {
	f.steps++
	f.count(n, f.nodes[f.random.IntN(len(f.nodes))], step.Seconds())
	if n.isQualified() {
		return
	}
	for _, home := range f.nodes {
		f.nobody = max(f.nobody, f.oldestLacking(n, home))
	}
}

// countQuiet counts the answers of a time in which nothing changes. Each node is asked about another home.
func (f *federation) countQuiet(quiet time.Duration) {
	for i, home := range f.random.Perm(len(f.nodes)) {
		if n := f.nodes[i]; !n.down {
			f.count(n, f.nodes[home], quiet.Seconds())
		}
	}
}

// noteDelays notes for how long a node has lacked denials that it could have fetched.
func (f *federation) noteDelays(n *node) {
	for _, home := range f.nodes {
		if age := f.oldestLacking(n, home); age > f.missed {
			f.missed = max(f.missed, min(age, f.now.Sub(n.upSince), f.now.Sub(home.upSince)))
		}
	}
}

// oldestLacking returns the age of the oldest denial of a running home that a node lacks, or 0.
func (f *federation) oldestLacking(n, home *node) time.Duration {
	held := n.held[home.index]
	if home.down || held == home.held[home.index] {
		return 0
	}
	return f.now.Sub(home.logged[held])
}

func (t *tally) report(c Config) Report {
	return Report{
		Config: c, Outages: t.outages,
		WarnedStatements: t.warned / t.answers, QualifiedMisses: t.qualified / t.answers,
		OutOfDate:     t.outOfDate / t.answers,
		NobodySeconds: t.nobody.Seconds(), MissedSeconds: t.missed.Seconds(),
		Inquiries: float64(t.inquiries) / float64(t.steps) / step.Hours(),
	}
}
