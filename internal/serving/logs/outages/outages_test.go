package outages_test

import (
	"flag"
	"testing"

	"mirnode/internal/serving/logs/outages"
)

var (
	nodes = flag.Int("nodes", 12, "the number of nodes in TestOutagesQualifyFewAnswers")
	days  = flag.Int("days", 15, "the number of days in TestOutagesQualifyFewAnswers")
)

func run(t *testing.T, c outages.Config) outages.Report {
	t.Helper()
	r, err := outages.Run(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func TestOutagesQualifyFewAnswers(t *testing.T) {
	r := run(t, outages.Config{Nodes: *nodes, Days: *days, Seed: 1})
	t.Logf("%+v", r)
	if r.WarnedStatements == 0 || r.WarnedStatements >= 0.02 {
		t.Errorf("%.2f %% of the statements carry a warning, want some, but under 2 %%", 100*r.WarnedStatements)
	}
	if r.NobodySeconds == 0 || r.NobodySeconds > 120 {
		t.Errorf("a node said nobody %.0f s after a denial, want a dead relay that costs up to 120 s", r.NobodySeconds)
	}
	if r.MissedSeconds > 600 {
		t.Errorf("a node lacked a denial for %.0f s, want no more than the longest pause of 600 s", r.MissedSeconds)
	}
}

func TestASeedRepeatsItsRun(t *testing.T) {
	c := outages.Config{Nodes: 6, Days: 5, Seed: 2}
	if first, second := run(t, c), run(t, c); first != second {
		t.Errorf("the second run gave %+v, want %+v", second, first)
	}
}
