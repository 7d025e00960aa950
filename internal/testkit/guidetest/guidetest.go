// Package guidetest compares the output that a guide shows with what its commands have printed,
// and the manual's generated tables with the code.
package guidetest

import (
	"regexp"
	"strings"
	"testing"
)

var outputBlock = regexp.MustCompile("(?s)```text\n(?P<lines>.*?)\n```")

// CheckOutput fails the test unless each line of the page's text blocks is a line of the output, in
// the same order. The output may have further lines, and "…" in the page stands for any text.
func CheckOutput(t *testing.T, page, output string) {
	t.Helper()
	blocks := outputBlock.FindAllStringSubmatch(page, -1)
	if len(blocks) == 0 {
		t.Fatal("the guide shows no output, want at least one text block")
	}
	for _, block := range blocks {
		for line := range strings.SplitSeq(block[1], "\n") {
			if line == "" || line == "…" {
				continue
			}
			pattern := "(?m)^" + strings.ReplaceAll(regexp.QuoteMeta(line), "…", ".*") + "$"
			found := regexp.MustCompile(pattern).FindStringIndex(output)
			if found == nil {
				t.Fatalf("the guide shows %q next, but the rest of the output is:\n%.9000s", line, output)
			}
			output = output[found[1]:]
		}
	}
}
