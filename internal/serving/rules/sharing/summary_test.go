package sharing

import (
	"bytes"
	"encoding/csv"
	"encoding/json"
	"os"
	"testing"
	"time"
)

// customersIn returns the exact counts of each customer in a list of orders.
func customersIn(t *testing.T, path string) map[string]*shopCounts {
	t.Helper()
	list, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	rows, err := csv.NewReader(bytes.NewReader(list)).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	customers := map[string]*shopCounts{}
	for _, row := range rows[1:] {
		at, err := time.Parse(time.RFC3339, row[2])
		if err != nil {
			t.Fatal(err)
		}
		if customers[row[0]] == nil {
			customers[row[0]] = &shopCounts{Events: map[string]uint64{}}
		}
		c := customers[row[0]]
		c.Events["mir."+row[1]]++
		widen(&c.FirstSeen, &c.LastSeen, at)
		widen(&c.FirstLogged, &c.LastLogged, at)
	}
	return customers
}

func TestSummariesSingleOutHardlyAnybody(t *testing.T) {
	singledOut := func(summary bool) (alone, all int) {
		alike := map[string]int{}
		for _, c := range customersIn(t, "testdata/orders.csv") {
			c.round(summary)
			statement, err := json.Marshal(c)
			if err != nil || !c.wellFormed() {
				t.Fatalf("the rounded counts %s are not well-formed: %v", statement, err)
			}
			alike[string(statement)]++
			all++
		}
		for _, customers := range alike {
			if customers == 1 {
				alone++
			}
		}
		return alone, all
	}
	if alone, all := singledOut(true); alone*100 > all {
		t.Errorf("summaries single out %d of %d customers, want at most 1 %%", alone, all)
	}
	if alone, all := singledOut(false); alone*100 <= all {
		t.Errorf("exact counts single out %d of %d customers, so the list cannot show a leak", alone, all)
	}
}

func TestASpanMustFitItsYears(t *testing.T) {
	year := time.Date(2025, time.January, 1, 0, 0, 0, 0, time.UTC)
	for _, one := range []struct {
		days          int
		summary, want bool
	}{{0, true, true}, {90, true, true}, {365, true, false}, {-1, true, false}, {90, false, false}} {
		c := shopCounts{
			Events: map[string]uint64{"other": 1}, FirstSeen: year, LastSeen: year, Days: one.days, Summary: one.summary,
		}
		if got := c.wellFormed(); got != one.want {
			t.Errorf("wellFormed() with %d days in one year and summary = %t is %t, want %t",
				one.days, one.summary, got, one.want)
		}
	}
}
