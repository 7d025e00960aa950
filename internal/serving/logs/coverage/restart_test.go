package coverage_test

import (
	"slices"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/internal/serving/logs/coverage"
)

func TestAGapThatAPeerHasReportedOutlastsARestart(t *testing.T) {
	c := origin("c.example")
	for name, test := range map[string]struct {
		arrange func(a, b *node)
		want    string
	}{
		"the node does not follow the log": {func(a, _ *node) { delete(a.logs, c) }, client.ReasonMissingLog},
		"a relayed log has not arrived": {
			func(a, _ *node) { a.logs[c] = coverage.Log{Source: client.SourceRelayed} }, client.ReasonMissingLog,
		},
		"the relay is behind": {func(_, b *node) {
			b.logs[c] = coverage.Log{Source: client.SourceNamed, Held: true, Processed: 1, Signed: 5}
		}, client.ReasonBehind},
	} {
		a, b := chain()
		test.arrange(a, b)
		b.judge(5 * time.Second)
		a.ask(b, time.Minute)
		before := a.judge(time.Minute).Reasons

		restarted := newNode(a.domain)
		restarted.logs = a.logs
		if err := restarted.Restore(a.Save(), start.Add(2*time.Minute)); err != nil {
			t.Fatal(err)
		}
		after := restarted.judge(2 * time.Minute).Reasons
		if want := []string{test.want}; !slices.Equal(before, want) || !slices.Equal(after, want) {
			t.Errorf("%s: the reasons are %q, and %q after a restart, want %q", name, before, after, want)
		}
	}
}
