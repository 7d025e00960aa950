package conformance_test

import (
	"bytes"
	"strings"
	"testing"

	"mirnode/cmd/mir/command"
	"mirnode/internal/testkit/bubble"
)

func TestAReportDoesNotRevealThePublishedKeys(t *testing.T) {
	const run = "conformance --static --domain conf.test --seed zzsecret --only time/current-key --node "
	for _, format := range []string{"text", "json", "junit", "html"} {
		bubble.Run(t, bubble.Seeded(t), func(t *testing.T, _ *bubble.Network) {
			var out, messages bytes.Buffer
			args := strings.Fields(run + slowNode(t, 0) + " --format " + format)
			command.Run(t.Context(), args, command.Streams{Out: &out, Err: &messages})
			if report := out.String(); !strings.Contains(report, "current-key") || strings.Contains(report, "zzsecret") {
				t.Errorf("got this %s report, want the failed case without the seed:\n%.3000s\n%s", format, report, &messages)
			}
		})
	}
}
