package node

import (
	"io"
	"slices"
	"strings"
	"testing"

	"mirnode/client"
	"mirnode/internal/command/cli"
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

func TestStatusFitsItsAdviceToTheDamage(t *testing.T) {
	for want, findings := range map[string][]string{
		"mir store compact":                {damagedPage},
		"Check the disk. After the repair": {"11 records are damaged", damagedPage},
		"Backups fail":                     {`accounts.db is damaged: page 4 of the bucket "links" is damaged`},
		"what can be read":                 damage.Report{Files: []string{"audit.db"}}.Lines(),
	} {
		s := &screen{Page: cli.NewPage(io.Discard), Status: &client.Status{}}
		s.Machine.Scrub = &client.Scrub{Damage: findings}
		s.files()
		if len(s.todo) != 1 || !strings.Contains(s.todo[0], want) {
			t.Errorf("the advice about %q is %q, want it to contain %q", findings, s.todo, want)
		}
	}
}

func TestANodeWithoutPeersIsNotToldToCheckThem(t *testing.T) {
	s := &screen{Status: &client.Status{}}
	if advice := s.mend("coverage", "answers are partial"); !strings.Contains(advice, "has no peers") {
		t.Errorf("the advice is %q, want it to say that the node has no peers", advice)
	}
}
