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
)

// kind is what has become of a file. Its value is that of the member "outcome" in JSON.
type kind string

const (
	signed        kind = "signed"
	completed     kind = "codes-added"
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
	{signedBefore, "already signed", ""}, {repeated, "duplicate", ""},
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

	host string // for otherHost
}

func failure(name string, err error) outcome {
	if failed, ok := errors.AsType[*fs.PathError](err); ok {
		err = failed.Err // the line names the file already
	}
	return outcome{File: name, Outcome: failed, Reason: cli.FaultOf(err).Message}
}

// report prints the outcomes, the progress bar and the summary. It is safe for concurrent use.
type report struct {
	done, total atomic.Int64 // files of folders, and pages of websites

	cmd      *cobra.Command
	dryRun   bool
	undoes   string // the name of the run that is being undone, or ""
	terminal bool
	stop     func() // ends the progress bar

	mu       sync.Mutex
	errors   io.Writer
	meter    *cli.Meter
	counts   map[kind]int
	hosts    map[string]bool
	finished bool
	broken   error // why the output cannot be written
}

// newReport starts the progress bar. Until stop is called, every message on the command's error stream
// first takes the bar away.
func newReport(cmd *cobra.Command, dryRun bool) *report {
	r := &report{
		cmd: cmd, dryRun: dryRun, errors: cmd.ErrOrStderr(), meter: cli.NewMeter(cmd),
		counts: map[kind]int{}, hosts: map[string]bool{},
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
		return fmt.Sprintf("%s, %.0f s", r.summary(), seconds)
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
	if !cli.WantsJSON(r.cmd) {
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
	r.counts[o.Outcome]++
	if o.host != "" {
		r.hosts[o.host] = true
	}
	notable := slices.Contains([]kind{leftOut, heldBack, failed}, o.Outcome)
	if o.Outcome == signedBefore || !notable && !r.dryRun && !cli.WantsJSON(r.cmd) {
		return
	}
	r.meter.Clear()
	switch {
	case cli.WantsJSON(r.cmd):
		o.File, o.Reason = strings.ToValidUTF8(o.File, "\uFFFD"), strings.ToValidUTF8(o.Reason, "\uFFFD")
		o.Credits = slices.Clone(o.Credits)
		for i, credit := range o.Credits {
			o.Credits[i] = strings.ToValidUTF8(credit, "\uFFFD")
		}
		r.broken = cmp.Or(r.broken, cli.PrintJSON(r.cmd, o))
	case o.Outcome == failed:
		cli.PrintError(r.errors, fmt.Errorf("%s: %s", cli.Printable(o.File), o.Reason), false)
	default:
		r.broken = cmp.Or(r.broken, cli.Print(r.cmd, "%-15s  %s\n", r.label(o.Outcome), o.describe()))
	}
}

func (o *outcome) describe() string {
	text := o.File
	if o.Reason != "" {
		return text + " " + o.Reason
	}
	if len(o.Credits) > 0 {
		text += ", credited to " + strings.Join(o.Credits, "; ")
	}
	if o.Article != "" {
		text += ", in " + o.Article
	}
	return text
}

// summary returns the counts in one line.
func (r *report) summary() string {
	var parts []string
	for _, l := range labels {
		if count := r.counts[l.kind]; count > 0 {
			parts = append(parts, fmt.Sprintf("%s: %d", r.label(l.kind), count))
		}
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
	}{Counts: r.counts, Complete: complete, DryRun: r.dryRun, Run: cmp.Or(j.name, r.undoes)}
	if j.name != "" {
		summary.Receipts = j.receiptsPath()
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
	text := fmt.Sprintf("%s after %v (%s).\n", heading, took, r.summary())
	if r.undoes != "" {
		text += "These assertions are from the run " + cli.Printable(r.undoes) + ".\n"
	}
	if hosts := slices.Sorted(maps.Keys(r.hosts)); len(hosts) > 0 {
		text += "If another host is yours, add --host NAME. The others were: " +
			cli.Printable(strings.Join(hosts[:min(len(hosts), 10)], ", ")) + "\n"
	}
	if !complete && (len(r.counts) > 0 || j.name != "") {
		text += "Run the same command again to continue.\n"
	}
	if j.name != "" {
		text += "The receipts are in " + cli.Printable(j.receiptsPath()) + ".\n" +
			"To undo this run: mir assertion revoke" + cli.SameFlags(r.cmd, "identity") + " --run " + j.name + "\n"
	}
	_, err := io.WriteString(r.cmd.OutOrStdout(), text)
	return err
}
