package catchup_test

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/client"
	"mirnode/internal/serving/logs/catchup"
)

type emptyStore struct{}

func (emptyStore) State(string) (map[string][]byte, error) { return map[string][]byte{}, nil }

func (emptyStore) PutState(context.Context, string, string, []byte) error { return nil }

func TestAMirrorNamesWhatHoldsRecordsBack(t *testing.T) {
	full := &client.StorageBudgets{Postponed: 1, Full: true}
	restarted := &client.StorageBudgets{Postponed: 1, DomainLimit: 1e8, StrangersLimit: 1e9}
	spent := &client.StorageBudgets{
		Postponed: 1, Refused: 1, DomainLimit: 1e6, StrangersLimit: 4e6, StrangersBytes: 4e6,
	}
	for name, test := range map[string]struct {
		facts          catchup.Facts
		want, unwanted string
	}{
		"both budgets": {catchup.Facts{Budgets: spent}, "domain_mb_per_day and limits.strangers", "disk"},
		"a restart":    {catchup.Facts{Budgets: restarted}, "", "budget"},
		"a full disk":  {catchup.Facts{Budgets: full}, "delete its folder, and start it with --keep", "store_mb"},
		"a full store": {catchup.Facts{Budgets: full, StoreIsLimited: true}, "limits.store_mb", "larger disk"},
		"no claims":    {catchup.Facts{Budgets: full, AssertionsOnly: true}, "delete its folder", "--keep-kinds"},
	} {
		test.facts.Coverage = &client.CoverageDetails{}
		watcher, err := catchup.Open(emptyStore{}, func() catchup.Facts { return test.facts })
		if err != nil {
			t.Fatal(err)
		}
		got := strings.Join(watcher.Status().Notes, " ")
		if !strings.Contains(got, test.want) || strings.Contains(got, test.unwanted) {
			t.Errorf("%s: the notes are %q, want %q and not %q", name, got, test.want, test.unwanted)
		}
	}
}

func TestAMirrorEstimatesTheRest(t *testing.T) { synctest.Test(t, testAMirrorEstimatesTheRest) }

func testAMirrorEstimatesTheRest(t *testing.T) {
	// An earlier run has processed a million entries.
	facts := catchup.Facts{
		Coverage: &client.CoverageDetails{Logs: []client.CoveredLog{{Origin: "a.example/mir", Size: 1_000_000}}},
		History:  func(string) uint64 { return 51_100_000 },
		Budgets:  &client.StorageBudgets{ReserveBytes: 2e9},
		Received: 1e9, Stored: 2e9,
	}
	watcher, err := catchup.Open(emptyStore{}, func() catchup.Facts { return facts })
	if err != nil {
		t.Fatal(err)
	}
	if got, want := watcher.Status().Progress, "It has checked 1,000,000 of 51,100,000 log entries."; got != want {
		t.Errorf("at the start, the progress is %q, want %q", got, want)
	}
	time.Sleep(5 * time.Second) // in virtual time
	facts.Coverage.Logs[0].Size += 100_000
	facts.Coverage.Logs[0].Waiting = 2_177
	facts.Received += 30e6
	facts.Stored += 57e6
	const want = "It has checked 1,100,000 of 51,100,000 log entries. The records of 2,177 checked entries are still " +
		"missing. The rest will take about 42 minutes, 15.0 GB of downloads and 28.5 GB of disk space."
	if got := watcher.Status().Progress; got != want {
		t.Errorf("after five seconds, the progress is %q, want %q", got, want)
	}
	for _, test := range []struct {
		free           int64
		assertionsOnly bool
		want           string
	}{{31e9, false, ""}, {30e9, false, "--keep-kinds assertions"}, {30e9, true, "a larger disk"}} {
		facts.Budgets.FreeBytes = test.free
		facts.AssertionsOnly = test.assertionsOnly
		got := strings.Join(watcher.Status().Notes, " ")
		if !strings.Contains(got, test.want) || (test.want == "" && got != "") {
			t.Errorf("with %d bytes free, the notes are %q, want %q", test.free, got, test.want)
		}
	}
}
