package problems_test

import (
	"cmp"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"mirnode/internal/base/amount"
	"mirnode/internal/rules/problems"
)

func read(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile("../../../" + path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestTableOfProblems(t *testing.T) {
	var got, want []string
	row := regexp.MustCompile("(?m)^\\| `(?P<name>[a-z-]+)` \\|.*\\|(?P<wait>.*)\\|$")
	for _, found := range row.FindAllStringSubmatch(read(t, "docs/reference/problems.md"), -1) {
		got = append(got, found[1]+" after "+cmp.Or(strings.TrimSpace(found[2]), "0 seconds"))
	}
	for _, name := range append(problems.Names(), problems.Settings, problems.RecoveryFile, problems.Unreachable) {
		want = append(want, name+" after "+amount.Duration(problems.Patience(name)))
	}
	if !slices.Equal(got, want) {
		t.Errorf("the manual lists\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

// The general alert may leave out only the problems that another rule in the file reports.
func TestEveryProblemHasAnAlert(t *testing.T) {
	ownRules := map[string]string{
		problems.NotReady: "MirNotReady", problems.ReadOnly: "MirReadOnly", problems.DiskLow: "MirDiskLow",
		problems.DiskFilling: "MirDiskFilling", problems.CertificateExpiring: "MirCertificateEnds",
		problems.Mail: "MirMailFailing", problems.RevocationsFile: "MirRevocationsFileFailing",
		problems.Unpublished: "MirUnpublished", problems.WitnessAlarm: "MirWitnessAlarm",
		problems.WitnessFailing: "MirWitnessFailing", problems.RestoreUnreviewed: "MirRestoreUnreviewed",
		problems.CutOff: "MirCoverageIncomplete", problems.Incomplete: "MirCoverageIncomplete",
		problems.Fork: "MirCoverageIncomplete",
	}
	rules := read(t, "configs/mirnode-alerts.yml")
	general := regexp.MustCompile(`mir_problem\{name!~"(?P<names>[a-z|-]+)"\} == 1`).FindStringSubmatch(rules)
	if general == nil {
		t.Fatal("mirnode-alerts.yml has no rule on mir_problem, want one")
	}
	for name := range strings.SplitSeq(general[1], "|") {
		if !strings.Contains(rules, "- alert: "+ownRules[name]+"\n") {
			t.Errorf("the general alert leaves out %q, want a rule of its own for it", name)
		}
	}
}
