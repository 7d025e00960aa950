package archive

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/amount"
)

// kind is what has become of a file. Its value is that of the member "outcome" in JSON.
type kind string

const (
	signed        kind = "signed"
	completed     kind = "codes-added"
	dated         kind = "date-added"
	signedBefore  kind = "already-signed"
	repeated      kind = "duplicate"
	revoked       kind = "revoked"
	revokedBefore kind = "already-revoked"
	neverArrived  kind = "never-signed"
	unselected    kind = "not-selected"
	otherHost     kind = "other-host"
	leftOut       kind = "left-out"
	heldBack      kind = "held-back"
	failed        kind = "failed"
)

// labels has the words for each kind in a real run and in a dry run, in the order of the summary.
var labels = []struct {
	kind      kind
	done, dry string
}{
	{signed, "signed", "would sign"}, {completed, "codes added", "would add codes"},
	{dated, "date added", "would add date"}, {signedBefore, "already signed", ""}, {repeated, "duplicate", ""},
	{revoked, "revoked", "would revoke"}, {revokedBefore, "already revoked", ""}, {neverArrived, "never signed", ""},
	{unselected, "not selected", ""}, {otherHost, "on another host", ""}, {leftOut, "left out", ""},
	{heldBack, "held back", ""}, {failed, "failed", ""},
}

// outcome is what has become of one file. With --json it is printed as one line.
type outcome struct {
	File      string   `json:"file"`
	Outcome   kind     `json:"outcome"`
	Reason    string   `json:"reason,omitzero"`
	Hash      string   `json:"hash,omitzero"`
	Assertion string   `json:"assertion,omitzero"`
	Article   string   `json:"article,omitzero"`
	Credits   []string `json:"credits,omitempty"`
	Published string   `json:"published,omitzero"` // the day of Article
	Warning   string   `json:"warning,omitzero"`
	New       bool     `json:"new,omitzero"` // no earlier run has held the file back

	host      string // for otherHost
	closed    *disallowedError
	mediaType string
	exactOnly bool // readers cannot find copies of it
	undated   bool // --add-dates would change its statement
}

func failure(name string, err error) outcome {
	if failed, ok := errors.AsType[*fs.PathError](err); ok {
		err = failed.Err // the line names the file already
	}
	return outcome{File: name, Outcome: failed, Reason: cli.FaultOf(err).Message}
}

// verbosity says how much a report prints, besides its progress bar.
type verbosity int

const (
	everything verbosity = iota
	onlyWarnings
	silent
)

// report prints the outcomes, the progress bar and the summary. It is safe for concurrent use.
type report struct {
	done, total atomic.Int64 // files of folders, and pages of websites

	cmd        *cobra.Command
	dryRun     bool
	undoes     string // the ID or name of the run that is being undone, or ""
	shows      verbosity
	failOnHeld bool
	terminal   bool
	stop       func() // ends the progress bar

	mu        sync.Mutex
	errors    io.Writer
	meter     *cli.Meter
	counts    map[kind]int
	hosts     map[string]bool
	review    *review
	closed    map[string][]string // by host, the rules of its robots.txt that were in the way
	newlyHeld map[string]entry    // for the cache
	undated   int
	uncoded   string // a signed file whose copies cannot be found
	finished  bool
	broken    error // why the output cannot be written
}

// newReport starts the progress bar. Until stop is called, every message on the command's error stream
// first takes the bar away.
func newReport(cmd *cobra.Command, dryRun bool) *report {
	r := &report{
		cmd: cmd, dryRun: dryRun, errors: cmd.ErrOrStderr(), meter: cli.NewMeter(cmd),
		counts: map[kind]int{}, hosts: map[string]bool{}, review: newReview(), closed: map[string][]string{},
		newlyHeld: map[string]entry{},
	}
	_, r.terminal = cli.Terminal(r.errors)
	ctx, cancel := context.WithCancel(cmd.Context())
	cmd.SetErr(r)
	r.stop = func() {
		cancel()
		r.mu.Lock()
		defer r.mu.Unlock()
		if !r.finished {
			r.meter.Clear()
		}
		r.finished = true
	}
	go func() {
		for r.terminal && cli.Sleep(ctx, 100*time.Millisecond) {
			r.mu.Lock()
			if !r.finished {
				r.meter.Show(0, r.progress)
			}
			r.mu.Unlock()
		}
	}()
	return r
}

// Write writes to the error stream.
func (r *report) Write(message []byte) (int, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.meter.Clear()
	return r.errors.Write(message)
}

func (r *report) showsProgress() bool { return r.terminal }

// progress returns the line of the progress bar.
func (r *report) progress(seconds float64) string {
	const width = 24
	done, total := r.done.Load(), r.total.Load()
	if total == 0 {
		return fmt.Sprintf("%s, %.0f s", r.summary(false), seconds)
	}
	done = min(done, total)
	filled := int(width * done / total)
	line := fmt.Sprintf("[%s%s] %d of %d, %d %s", strings.Repeat("#", filled), strings.Repeat("-", width-filled),
		done, total, r.counts[signed], r.label(signed))
	if done > 0 {
		left := time.Duration(seconds * float64(total-done) / float64(done) * float64(time.Second))
		line += fmt.Sprintf(", %v left", left.Round(time.Second))
	}
	return line
}

// note writes a message for people, which --json leaves out.
func (r *report) note(format string, args ...any) {
	if !cli.WantsJSON(r.cmd) && r.shows != silent {
		cli.Note(r.cmd, format, args...)
	}
}

func (r *report) label(of kind) string {
	for _, l := range labels {
		if l.kind == of && r.dryRun {
			return cmp.Or(l.dry, l.done)
		}
		if l.kind == of {
			return l.done
		}
	}
	return string(of)
}

// add counts an outcome. A real run prints only those that somebody should look at, and a dry run or
// --json prints all but the files that were signed before.
func (r *report) add(o outcome) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.finished { // a batch that was still being prepared
		return
	}
	r.tally(&o)
	notable := slices.Contains([]kind{leftOut, heldBack, failed}, o.Outcome) || o.Warning != ""
	isHushed := r.shows == silent || (r.shows == onlyWarnings && o.Warning == "")
	listsAll := r.dryRun || cli.WantsJSON(r.cmd)
	if isHushed || o.Outcome == signedBefore || (!notable && !listsAll) {
		return
	}
	r.meter.Clear()
	switch {
	case r.shows == onlyWarnings: // a person needs it for an answer, wherever the output goes
		fmt.Fprintf(r.errors, "warning: %s.\n", cli.Printable(o.describe()))
	case cli.WantsJSON(r.cmd):
		o.File, o.Reason = strings.ToValidUTF8(o.File, "\uFFFD"), strings.ToValidUTF8(o.Reason, "\uFFFD")
		o.Credits = slices.Clone(o.Credits)
		for i, credit := range o.Credits {
			o.Credits[i] = strings.ToValidUTF8(credit, "\uFFFD")
		}
		r.broken = cmp.Or(r.broken, cli.PrintJSON(r.cmd, o))
	case o.Outcome == failed:
		cli.WriteError(r.errors, r.cmd, fmt.Errorf("%s: %s", cli.Printable(o.File), o.Reason), false)
	default:
		r.broken = cmp.Or(r.broken, cli.Print(r.cmd, "%-15s  %s\n", r.label(o.Outcome), o.describe()))
	}
}

// tally notes what the summary says about an outcome.
func (r *report) tally(o *outcome) {
	r.counts[o.Outcome]++
	r.review.add(o)
	if o.Outcome == signed && o.exactOnly {
		r.uncoded = cmp.Or(r.uncoded, o.File)
	}
	switch {
	case o.host != "":
		r.hosts[o.host] = true
	case o.New:
		r.newlyHeld[heldKey(o.Hash)] = entry{Fetched: today()}
	case o.undated:
		r.undated++
	case o.closed != nil:
		const mostRules = 10
		known := r.closed[o.closed.host]
		if len(known) < mostRules && !slices.Contains(known, o.closed.rule) {
			r.closed[o.closed.host] = append(known, o.closed.rule)
		}
	}
}

func (r *report) count(of kind) int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.counts[of]
}

func (o *outcome) describe() string {
	text := o.File
	if remark := cmp.Or(o.Reason, o.Warning); remark != "" {
		return text + " " + remark
	}
	if len(o.Credits) > 0 {
		text += ", credited to " + strings.Join(o.Credits, "; ")
	}
	if o.Article != "" {
		text += ", in " + o.Article
	}
	if o.Published != "" {
		text += " of " + o.Published
	}
	return text
}

// summary returns the counts in one line. complete says whether the run has reached its end.
func (r *report) summary(complete bool) string {
	var parts []string
	for _, l := range labels {
		if count := r.counts[l.kind]; count > 0 {
			parts = append(parts, fmt.Sprintf("%s: %d", r.label(l.kind), count))
		}
	}
	if len(parts) == 0 && !complete {
		return "no results yet"
	}
	return cmp.Or(strings.Join(parts, ", "), "no files found")
}

// finish prints the summary. stopped is why the run ended early, or nil. The result ends the command.
func (r *report) finish(j *journal, stopped error) error {
	r.stop()
	var err error
	if cli.WantsJSON(r.cmd) {
		err = r.printJSON(j, stopped == nil)
	} else {
		err = r.printText(j, stopped == nil)
	}
	switch err = cmp.Or(r.broken, err); {
	case stopped != nil:
		return stopped
	case err != nil || r.counts[failed] > 0:
		return cli.Rejected(err)
	case r.failOnHeld && len(r.newlyHeld) > 0:
		return cli.Rejected(cli.WithHint("this run has held back "+amount.Count(len(r.newlyHeld), "new file"),
			"Check the lines that begin with \"held back\". The same files will not make another run fail."))
	}
	return nil
}

func (r *report) printJSON(j *journal, complete bool) error {
	summary := struct {
		Counts   map[kind]int `json:"counts"`
		Complete bool         `json:"complete"`
		DryRun   bool         `json:"dryRun,omitzero"`
		Run      string       `json:"run,omitzero"`
		Receipts string       `json:"receiptFile,omitzero"`
		Review   *review      `json:"review,omitzero"`
	}{Counts: r.counts, Complete: complete, DryRun: r.dryRun, Run: r.undoes}
	if j.name != "" {
		summary.Run = j.id
		summary.Receipts = j.receiptsPath()
	}
	if r.dryRun && r.undoes == "" {
		summary.Review = r.review
	}
	return cli.PrintJSON(r.cmd, summary)
}

func (r *report) printText(j *journal, complete bool) error {
	heading := "Finished"
	switch {
	case !complete:
		heading = "Stopped"
	case r.dryRun:
		heading = "Finished the dry run"
	}
	took := time.Duration(r.meter.Seconds() * float64(time.Second)).Round(100 * time.Millisecond)
	text := fmt.Sprintf("%s after %v (%s).\n", heading, took, r.summary(complete))
	if r.dryRun {
		text = r.review.String() + text
	}
	if r.undoes != "" {
		text += "These assertions are from the run " + cli.Printable(r.undoes) + ".\n"
	}
	if hosts := slices.Sorted(maps.Keys(r.hosts)); len(hosts) > 0 {
		text += "If another host is yours, add --host NAME. The others were: " +
			cli.Printable(strings.Join(hosts[:min(len(hosts), 10)], ", ")) + "\n"
	}
	for _, host := range slices.Sorted(maps.Keys(r.closed)) {
		text += "To let this program in, add these lines to https://" + cli.Printable(host) + "/robots.txt. For mir, they " +
			"replace the rules for all robots:\n  User-agent: " + robotName + "\n"
		for _, rule := range r.closed[host] {
			text += "  Allow: " + cli.Printable(rule) + "\n"
		}
	}
	if r.uncoded != "" {
		text += "Readers will find only exact copies of files that are not pictures, videos or PDFs, such as " +
			cli.Printable(r.uncoded) + ". For public sound files, add --detail-code --recordings.\n"
	}
	if r.undated > 0 {
		text += "To add the date of publication to " +
			amount.Count(r.undated, "earlier statement") + ", use --add-dates.\n"
	}
	if !complete && cli.ChangeUnanswered(r.cmd.Context()) {
		text += "An answer is missing, so the node may have carried out more than this summary shows.\n"
	}
	if !complete && (len(r.counts) > 0 || j.name != "" || r.undoes != "") {
		text += "Run the same command again to continue.\n"
	}
	if j.name != "" {
		text += "The receipts are in " + cli.Printable(j.receiptsPath()) + ".\n"
	}
	if j.mayHaveSigned(r.cmd.Context()) {
		text += cli.Suggested(r.cmd, "To undo this run: mir assertion revoke --run "+j.id+"\n")
	}
	_, err := io.WriteString(r.cmd.OutOrStdout(), text)
	return err
}
