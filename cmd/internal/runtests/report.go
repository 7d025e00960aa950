package main

import (
	"cmp"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
)

// The bounds of a report. The log has the rest.
const (
	maxExcerpts  = 10  // failures whose output is shown
	excerptLines = 25  // from the beginning of that output, and as many from its end
	maxCases     = 5   // named for each failure
	maxLineRunes = 240 // of any line
)

// caseLine matches a line that names what has failed within a test: a conformance case, a story's step,
// a script's line, a browser's journey, a property's seed or a panic.
var caseLine = regexp.MustCompile(`FAIL (?:case|step|MUST|SHOULD) .*|FAIL: testdata.*|✖ .*ms\)|-rapid\.seed=\d+|^panic: .*`)

// report prints the failures of some runs, and then how many tests have passed. It returns errFailed if
// anything has failed.
func report(logs []string, out io.Writer) error {
	runs, err := readLogs(logs)
	if err != nil {
		return err
	}
	var summary strings.Builder
	counts := map[string]int{}
	failures := 0
	for _, r := range runs {
		for _, t := range r.tests {
			if t.name != "" && !t.left {
				counts[t.action]++
			}
		}
		failed := r.failures()
		for _, t := range failed {
			failures++
			if failures <= maxExcerpts {
				fmt.Fprintf(out, "\n--- %s %s\n%s", t.folder(), t.name, excerpt(t.output.String()))
			}
			r.describe(&summary, t)
		}
		if len(failed) == 0 && (r.end.Failed || r.end.Action == "") {
			failures++
			fmt.Fprintf(&summary, "FAIL go test did not finish its work\n     log:    %s.log\n", r.log)
		}
	}
	fmt.Fprintf(out, "\n%s%d passed, %d failed, %d skipped\n", &summary, counts["pass"], failures, counts["skip"])
	if failures > 0 {
		return errFailed
	}
	return nil
}

// describe names a failing test with its cases, its seed, its log and the command that repeats it.
func (r *results) describe(out io.Writer, t *test) {
	seed := cmp.Or(r.end.Seed, "1")
	fmt.Fprintf(out, "FAIL %s, with the seed %s\n", strings.TrimSpace(t.folder()+" "+t.name), seed)
	var cases []string
	for line := range strings.Lines(t.output.String()) {
		found := shorten(caseLine.FindString(line))
		if found != "" && !slices.Contains(cases, found) && len(cases) < maxCases {
			cases = append(cases, found)
			fmt.Fprintf(out, "     case:   %s\n", found)
		}
	}
	repeat := "make repeat PKG=" + t.folder()
	if t.name != "" {
		repeat += " RUN='" + strings.ReplaceAll(t.pattern(), "'", `'\''`) + "'"
	}
	if r.end.Race {
		repeat += " RACE=1"
	}
	fmt.Fprintf(out, "     log:    %s.log\n     repeat: %s SEED=%s\n", r.log, repeat, seed)
}

// excerpt returns the beginning and the end of a test's output. If a case fails further down, the lines that
// lead up to it take the place of the beginning.
func excerpt(output string) string {
	var lines []string
	for line := range strings.Lines(output) {
		if !strings.HasPrefix(line, "=== ") {
			lines = append(lines, shorten(strings.TrimSuffix(line, "\n"))+"\n")
		}
	}
	failure := slices.IndexFunc(lines, caseLine.MatchString)
	if failure >= excerptLines && failure < len(lines)-excerptLines {
		lines = lines[failure+1-excerptLines:]
	}
	if len(lines) > 2*excerptLines {
		lines = slices.Replace(lines, excerptLines, len(lines)-excerptLines, "    …\n")
	}
	return strings.Join(lines, "")
}

func shorten(line string) string {
	if runes := []rune(line); len(runes) > maxLineRunes {
		return string(runes[:maxLineRunes]) + "…"
	}
	return line
}
