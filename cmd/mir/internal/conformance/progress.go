package conformance

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"time"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/conformance"
	"mirnode/conformance/cases"
)

// How often progress is shown.
const (
	caseLineEvery = 100 * time.Millisecond // the line that is updated on a terminal
	caseNoteEvery = 10 * time.Second       // a new line elsewhere
)

// caseProgress shows the progress of a run on the error stream: one updated line on a terminal, an
// occasional line elsewhere. Failures and new causes of untested cases are shown at once, and with
// verbose everything is.
type caseProgress struct {
	out               io.Writer
	paint             cli.Paint
	terminal, verbose bool
	began, shown      time.Time

	section         string // of the case that has started last
	estimate        *estimate
	causes          []string // for which a case could not be tested
	done, total     int
	failed, skipped int
	untold          bool // the note that further failures are not shown was printed
}

func newCaseProgress(r *conformanceRun, chosen []cases.Case, offers []cases.Need) *caseProgress {
	out, now := r.cmd.ErrOrStderr(), time.Now()
	_, terminal := cli.Terminal(out)
	return &caseProgress{
		out: out, paint: cli.NewPaint(out), terminal: terminal, verbose: r.verbose, began: now, shown: now,
		total: len(chosen), estimate: newEstimate(chosen, offers, r.parallel),
	}
}

// event handles one event of the run. The engine calls it from one goroutine at a time.
func (p *caseProgress) event(e conformance.Event) {
	if e.Outcome == nil {
		p.section = e.Case.Section()
	} else {
		p.done++
		p.estimate.finish(e.Case)
		p.caseDone(e.Outcome)
	}
	p.count()
}

func (p *caseProgress) caseDone(o *conformance.Outcome) {
	var bom string
	switch o.Status {
	case conformance.Fail:
		p.failed++
		if bom = p.paint.Red("FAIL"); o.Case.Requirement.Level == cases.Should {
			bom = p.paint.Yellow("FAIL")
		}
	case conformance.UnexpectedPass:
		p.failed++
		bom = p.paint.Red("pass, unexpected")
	case conformance.Skip:
		p.skipped++
		bom = p.paint.Dim("skip")
		if o.Finding.Untested {
			bom = p.paint.Yellow("skip")
		}
	case conformance.ExpectedFailure:
		bom = p.paint.Dim("fail, expected")
	case conformance.Choice:
		bom = p.paint.Green("choice")
	default:
		bom = p.paint.Green("pass")
	}
	firstOfItsCause := o.Finding.Untested && !slices.Contains(p.causes, o.Finding.Cause)
	if firstOfItsCause {
		p.causes = append(p.causes, o.Finding.Cause)
	}
	if !p.verbose && !firstOfItsCause && o.Status != conformance.Fail && o.Status != conformance.UnexpectedPass {
		return
	}
	if p.failed > maxFailuresShown && !p.verbose {
		if !p.untold {
			p.untold = true
			p.clear()
			fmt.Fprintln(p.out, "Further failures are in the report; -v prints them here.")
		}
		return
	}
	p.clear()
	fmt.Fprintf(p.out, "%s %s %s", bom, o.Case.Requirement.Level, o.Case.ID)
	if p.verbose && o.Status != conformance.Skip {
		fmt.Fprintf(p.out, " %s", p.paint.Dim(o.Finding.Duration.Round(time.Millisecond).String()))
	}
	if why := cmp.Or(o.Finding.Skipped, o.Finding.Message+o.Finding.Choice); why != "" {
		fmt.Fprintf(p.out, ": %s", cli.Printable(caseText(why)))
	}
	fmt.Fprintln(p.out)
}

// maxFailuresShown bounds the failures that get a line, so that other messages stay visible.
const maxFailuresShown = 10

// maxProgressText bounds the text of a finding in a line, in runes. The report has all of it.
const maxProgressText = 200

func caseText(text string) string {
	if runes := []rune(text); len(runes) > maxProgressText {
		return string(runes[:maxProgressText]) + "…"
	}
	return text
}

// clear removes the progress line.
func (p *caseProgress) clear() {
	if p.terminal {
		fmt.Fprint(p.out, "\r\x1b[K")
	}
}

// count updates the progress if it is due.
func (p *caseProgress) count() {
	every := caseNoteEvery
	if p.terminal {
		every = caseLineEvery
	}
	now := time.Now()
	if now.Sub(p.shown) < every {
		return
	}
	p.shown = now
	line := p.line()
	if p.terminal {
		fmt.Fprintf(p.out, "\r\x1b[K%s", line)
	} else {
		fmt.Fprintln(p.out, line)
	}
}

func (p *caseProgress) line() string {
	line := fmt.Sprintf("%d of %d, %d failed", p.done, p.total, p.failed)
	if p.skipped > 0 {
		line += fmt.Sprintf(", %d skipped", p.skipped)
	}
	elapsed := time.Since(p.began)
	line += fmt.Sprintf(", %v", elapsed.Round(time.Second))
	if left := p.estimate.left(elapsed); left != "" {
		line += ", " + left
	}
	if p.section != "" {
		line += ": " + p.section
	}
	return line
}

// end clears the progress line for later output.
func (p *caseProgress) end() { p.clear() }
