package conformance_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"mirnode/conformance/cases"
)

var progressLine = regexp.MustCompile(`(?m)^\d+ of (?P<total>\d+), .*?(?P<left>, [^,]+ left)?(?:: (?P<section>\S+))?$`)

// checkProgress checks that a whole run has named one total, its sections, and the time that is left.
func checkProgress(t *testing.T, got run) {
	t.Helper()
	total := fmt.Sprint(len(got.statuses))
	if want := "Testing a cluster of 3 nodes with " + total + " cases.\n"; !strings.Contains(got.messages, want) {
		t.Errorf("the messages lack %q:\n%s", want, got.messages)
	}
	estimated := false
	for _, match := range progressLine.FindAllStringSubmatch(got.messages, -1) {
		if match[1] != total || !slices.Contains(cases.Sections(), match[3]) {
			t.Errorf("the progress is %q, want the total %s and a section", match[0], total)
		}
		estimated = estimated || match[2] != ""
	}
	if !estimated {
		t.Errorf("the progress never says how much time is left:\n%s", got.messages)
	}
}
