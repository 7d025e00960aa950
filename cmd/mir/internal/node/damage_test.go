package node

import (
	"slices"
	"testing"

	"mirnode/internal/format/damage"
)

const damagedPage = `page 10 of the bucket "records" is damaged`

func TestFindingsShowWhetherRecordsAreLacking(t *testing.T) {
	for _, report := range []damage.Report{
		{Records: 1},
		{Records: 11},
		{Files: []string{"feed.db"}},
		{PrivateClaims: 1},
		{PrivateClaims: 2},
		{Harmless: []string{damagedPage, "damaged records were repaired: 1"}},
	} {
		if got := slices.ContainsFunc(report.Lines(), lackingRecords.MatchString); got != report.Lacks() {
			t.Errorf("the findings %q count as lacking records: %v, want %v", report.Lines(), got, report.Lacks())
		}
	}
}
