package coverage_test

import (
	"testing"

	"mirnode/client"
	"mirnode/internal/serving/logs/coverage"
)

// An operator names a closed node again in order to restore its vote. Its descriptor is gone by then.
func TestNamingANodeWhoseLogHasEnded(t *testing.T) {
	whole := coverage.Log{Held: true, Processed: 1, Retired: true}
	for name, test := range map[string]struct {
		log         coverage.Log
		peerFailure string
		want        string
	}{
		"all of the log is held": {log: whole, want: client.CoverageCurrent},
		"no other peer answers":  {log: whole, peerFailure: "timeout", want: client.CoveragePartial},
		"the log may go on":      {log: coverage.Log{Held: true, Processed: 1}, want: client.CoveragePartial},
		"entries are missing": {
			log: coverage.Log{Held: true, Processed: 1, Retired: true, Lacking: true}, want: client.CoveragePartial,
		},
	} {
		t.Run(name, func(t *testing.T) {
			a := newNode("a.example")
			a.logs[origin("gone.example")] = test.log
			a.logs[origin("b.example")] = coverage.Log{
				Source: client.SourceNamed, Held: true, Processed: 1, Failure: test.peerFailure,
			}
			a.Saw(origin("a.example"), 1, start)
			a.Saw(origin("b.example"), 1, start)
			a.Judge(coverage.Facts{
				Now: start, Logs: a.logs, Blocked: func(string) bool { return false },
				Unfound: map[string]coverage.Log{"gone.example": {Failure: "no such host"}},
			})
			if got := a.Now().Summary(); got.State != test.want {
				t.Errorf("the coverage is %+v, want %s", got, test.want)
			}
		})
	}
}
