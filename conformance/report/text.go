package report

import (
	"bufio"
	"fmt"
	"io"
	"strings"
	"time"

	"mirnode/conformance"
	"mirnode/conformance/cases"
	"mirnode/internal/base/amount"
)

// Bounds of one failure in the text: enough to recognise it, while all failures still fit a
// scrollback. The other formats have more.
const (
	textExchanges = 4     // the last ones, where the error showed
	textBytes     = 1_200 // of each side of an exchange
	textLines     = 24
	textIDs       = 12 // of the cases that were skipped for one reason
)

// textWidth is where text is wrapped.
const textWidth = 100

// writeText writes the report for a terminal: the causes of untested cases first, then the failures,
// and the verdict last, where it stays visible.
func writeText(w io.Writer, r *conformance.Result) error {
	t := &textReport{w: bufio.NewWriter(w), r: r}
	t.line("MIR conformance: %s", visibleLine(r.Target))
	t.line("%s", strings.Join(facts(r), " · "))
	t.causes()
	t.failures("Failed", conformance.Fail)
	t.brief("Passed, though listed as expected failures", conformance.UnexpectedPass,
		func(o *conformance.Outcome) string { return "listed: " + o.Reason })
	t.failures("Failed, and listed as known", conformance.ExpectedFailure)
	t.brief("Choices of the target (MAY)", conformance.Choice,
		func(o *conformance.Outcome) string { return o.Finding.Choice })
	t.skipped("Not run", skips(r, false))
	t.skipped("Skipped", skips(r, true))
	t.table()
	t.line("")
	t.line("Verdict: %s", visibleLine(Verdict(r)))
	return t.w.Flush()
}

// facts are what a reader needs to run it again.
func facts(r *conformance.Result) []string {
	var list []string
	if selected := extent(r); selected != "" {
		list = append(list, selected)
	}
	list = append(list, "tested "+r.Started.UTC().Format("2006-01-02 15:04:05 UTC"), "took "+
		r.Took.Round(100*time.Millisecond).String())
	for _, f := range []struct{ name, value string }{{"seed", r.Seed}, {"domains below", r.Suffix},
		{"suite", r.Version}} {
		if f.value != "" {
			list = append(list, f.name+" "+visibleLine(f.value))
		}
	}
	return list
}

// textReport is a text report in progress. The writer keeps the first error.
type textReport struct {
	w *bufio.Writer
	r *conformance.Result
}

func (t *textReport) line(format string, args ...any) {
	fmt.Fprintf(t.w, format+"\n", args...)
}

// labelled writes a text of any length, wrapped, and indented behind its label.
func (t *textReport) labelled(label, text string) {
	const indent = 8
	for _, line := range wrap(visibleLine(text[:min(len(text), 8*textBytes)]), textWidth-indent-len(label)) {
		t.line("%*s%s%s", indent, "", label, line)
		label = strings.Repeat(" ", len(label))
	}
}

// failures writes the outcomes of a status with all that is needed to understand and repeat them.
func (t *textReport) failures(title string, status conformance.Status) {
	failed := withStatus(t.r, status)
	if len(failed) == 0 {
		return
	}
	t.line("\n%s (%d)", title, len(failed))
	for _, o := range failed {
		c := o.Case
		t.line("\n  %-6s  %s", c.Requirement.Level, visibleLine(c.ID))
		t.labelled("", c.Title)
		t.labelled("known: ", o.Reason)
		t.labelled("rule:  ", fmt.Sprintf("%q (%s)", c.Requirement.Words, c.Requirement.Section))
		t.labelled("found: ", shown(o.Finding.Message, textBytes, textLines))
		t.labelled("why:   ", c.Why)
		t.labelled("keys:  ", shown(keys(c), textBytes, 1))
		t.exchanges(o.Finding.Exchanges)
		if again := repeat(t.r, c); again != "" {
			t.line("        repeat: %s", again) // not wrapped, so that it can be copied
		}
	}
}

func (t *textReport) exchanges(all []cases.Exchange) {
	if more := len(all) - textExchanges; more > 0 {
		t.line("        (%s before these: see --format html or json)", amount.Count(more, "exchange"))
		all = all[more:]
	}
	for i := range all {
		e := &all[i]
		t.line("        %s%s", offsetText(e.At, "  "), visibleLine(shown(e.What, textBytes, 1)))
		t.bytes("> ", e.Sent)
		t.bytes("< ", e.Received)
	}
}

// bytes writes one side of an exchange, each line behind a mark.
func (t *textReport) bytes(symbol string, b []byte) {
	if len(b) == 0 {
		return
	}
	for line := range strings.SplitSeq(strings.TrimRight(shown(string(b), textBytes, textLines), "\n"), "\n") {
		t.line("        %s", strings.TrimRight(symbol+line, " "))
	}
}

// brief lists the outcomes of a status, each with its note.
func (t *textReport) brief(title string, status conformance.Status, about func(*conformance.Outcome) string) {
	list := withStatus(t.r, status)
	if len(list) == 0 {
		return
	}
	t.line("\n%s (%d)\n", title, len(list))
	for _, o := range list {
		t.line("  %-6s  %s", o.Case.Requirement.Level, visibleLine(o.Case.ID))
		t.labelled("", o.Case.Title)
		if got := about(o); got != "" {
			t.labelled("→ ", got)
		}
	}
}

func (t *textReport) skipped(title string, list []skipped) {
	if len(list) == 0 {
		return
	}
	all := 0
	for _, s := range list {
		all += len(s.IDs)
	}
	t.line("\n%s (%d)", title, all)
	for _, s := range list {
		t.line("\n  %s: %s", amount.Count(len(s.IDs), "case"), visibleLine(s.Reason))
		t.labelled("", someIDs(s.IDs))
	}
}

// someIDs lists the first IDs, and counts the others.
func someIDs(ids []string) string {
	if len(ids) <= textIDs {
		return strings.Join(ids, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(ids[:textIDs], ", "), len(ids)-textIDs)
}

// causes writes each cause of untested cases once, with one of these cases as an example.
func (t *textReport) causes() {
	all := causes(t.r)
	if len(all) == 0 {
		return
	}
	t.line("\nCould not be tested (%d)", t.r.Untested())
	for _, c := range all {
		t.line("\n  %s, because %s", amount.Count(len(c.Untested), "case"), visibleLine(c.Text))
		t.labelled("", someIDs(idsOf(c.Untested)))
		if len(c.Failed) > 0 {
			t.labelled("", "The same cause may explain why these failed: "+someIDs(idsOf(c.Failed)))
		}
		example := c.Untested[0]
		t.labelled("found: ", example.Case.ID+", "+shown(example.Finding.Message, textBytes, textLines))
		if again := repeat(t.r, example.Case); again != "" {
			t.line("        repeat: %s", again)
		}
	}
}

// table counts by section and by level.
func (t *textReport) table() {
	row := func(name string, c conformance.Counts) {
		t.line("  %-14s %7s %7s %9s %8s %8s", name, number(c.Pass), number(c.Fail+c.UnexpectedPass),
			number(c.ExpectedFailure), number(c.Choice), number(c.Skip))
	}
	t.line("\n  %-14s %7s %7s %9s %8s %8s", "", "passed", "failed", "known", "choices", "not run")
	for _, s := range sections(t.r) {
		row(visibleLine(s.Name), s.Counts)
	}
	t.line("")
	for _, l := range t.r.CountsByLevel() {
		row(string(l.Level), l.Counts)
	}
}

// number leaves zeros out, so that the others stand out.
func number(n int) string {
	if n == 0 {
		return "·"
	}
	return fmt.Sprint(n)
}

// wrap breaks a text of one line at spaces. A word that is longer than the width stays whole.
func wrap(text string, width int) []string {
	var lines []string
	line := ""
	for word := range strings.FieldsSeq(text) {
		switch {
		case line == "":
			line = word
		case len([]rune(line))+1+len([]rune(word)) > width:
			lines, line = append(lines, line), word
		default:
			line += " " + word
		}
	}
	if line != "" {
		lines = append(lines, line)
	}
	return lines
}
