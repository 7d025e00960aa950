package archive

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/amount"
)

// mostCredits bounds the credits in each list of a review for people. JSON has all of them.
const mostCredits = 50

// review sums up a dry run, so that a person need not read a line for each file.
type review struct {
	// These count the files that would be signed, by credit ("" for none) and by media type.
	Credits map[string]int `json:"credits"`
	Kinds   map[string]int `json:"kinds"`
	// Unselected counts by credit the files that their credits rule out.
	Unselected map[string]int `json:"notSelected"`
	Unmatched  []string       `json:"unmatched,omitempty"` // the options that have matched nothing

	examples map[string]string // a file of each kind
}

func newReview() *review {
	return &review{
		Credits: map[string]int{}, Kinds: map[string]int{}, Unselected: map[string]int{}, examples: map[string]string{},
	}
}

func (v *review) add(o *outcome) {
	counts := v.Unselected
	switch {
	case o.Outcome == signed:
		counts = v.Credits
		v.Kinds[o.mediaType]++
		v.examples[o.mediaType] = cmp.Or(v.examples[o.mediaType], o.File)
	case o.Outcome != unselected || o.Hash == "":
		return
	}
	if len(o.Credits) == 0 {
		counts[""]++
	}
	for _, credit := range o.Credits {
		counts[strings.ToValidUTF8(credit, "\uFFFD")]++
	}
}

// String returns the review for people, in whole lines.
func (v *review) String() string {
	var text strings.Builder
	list := func(heading string, counts map[string]int, most int, describe func(string) string) {
		if len(counts) == 0 {
			return
		}
		names := slices.SortedFunc(maps.Keys(counts), func(a, b string) int {
			return cmp.Or(counts[b]-counts[a], cmp.Compare(a, b))
		})
		fmt.Fprintf(&text, "\n%s\n", heading)
		for _, name := range names[:min(len(names), most)] {
			fmt.Fprintf(&text, "%8d  %s\n", counts[name], cli.Printable(describe(name)))
		}
		if len(names) > most {
			fmt.Fprintf(&text, "%8s  and %d more, which --dry-run --json lists\n", "", len(names)-most)
		}
	}
	credit := func(name string) string { return cmp.Or(name, "(no credit)") }
	list("Files that are not selected, by credit:", v.Unselected, mostCredits, credit)
	list("Files to sign, by credit:", v.Credits, mostCredits, credit)
	list("Files to sign, by kind:", v.Kinds, len(v.Kinds), func(kind string) string {
		return cmp.Or(kind, "unknown") + ", such as " + v.examples[kind]
	})
	if text.Len() > 0 {
		text.WriteString("\n")
	}
	return text.String()
}

// firstSources returns the cache's entries for those folders and websites that no run has signed
// yet.
func (r *run) firstSources(args []string) map[string]entry {
	first := map[string]entry{}
	for _, arg := range args {
		if info, err := os.Stat(arg); (err != nil || info.IsDir()) && r.isFirstOver(arg) {
			first[r.sourceKey(arg)] = entry{Fetched: today()}
		}
	}
	return first
}

func (r *run) isFirstOver(arg string) bool { return r.cache.get(r.sourceKey(arg)).Fetched == "" }

// sourceKey is the key of the cache's entry which says that a run has signed a source.
func (r *run) sourceKey(arg string) string {
	if path, err := filepath.Abs(arg); err == nil && !IsAddress(arg) {
		arg = path
	}
	return fmt.Sprint("source ", r.Issuer, " ", r.Type, " ", arg)
}

// try does a dry run whose result decides what the real run may publish. The cache keeps the codes
// that it computes.
func (r *run) try(options Options, args []string, shows verbosity) (*run, error) {
	options.DryRun = true
	trial := newRun(r.cmd, options, r.cache)
	trial.isTrial = true
	trial.history = r.history
	defer r.cmd.SetErr(r.cmd.ErrOrStderr())
	trial.report = newReport(r.cmd, true)
	trial.report.shows = shows
	defer trial.report.stop()
	sources, err := trial.sourcesOf(args)
	if err == nil {
		err = trial.signAll(sources)
	}
	return trial, err
}

// ask does a dry run, shows its summary, and asks whether to go on. The error ends the command.
func (r *run) ask(args []string, isFirst bool) error {
	isWidened := len(r.widened) > 0
	switch {
	case slices.ContainsFunc(r.widened, func(w widening) bool { return w.isChanged }):
		cli.Note(r.cmd, "The options have changed, so you will see a summary before anything is signed.")
	case isFirst:
		cli.Note(r.cmd, "This is the first run here, so you will see a summary before anything is signed.")
	default:
		cli.Note(r.cmd, "Some files need a second look, so you will see a summary before anything is signed.")
	}
	trial, err := r.try(r.Options, args, onlyWarnings)
	if err != nil {
		return err
	}
	if len(trial.listed) == 0 && !isWidened {
		r.approved = trial.listed
		return nil
	}
	fmt.Fprintf(r.cmd.ErrOrStderr(), "%sSummary (%s).\n", trial.report.review, trial.report.summary(true))
	trial.warnOfUnmatched()
	hint := "Choose your own work with --credit, --include and --exclude. --dry-run lists every file."
	if isWidened {
		r.showWidening(trial.listed)
	}
	if len(trial.conflicts) > 0 {
		r.showConflicts(trial.conflicts)
	}
	if isWidened || len(trial.conflicts) > 0 {
		hint = "Look for a mistyped or forgotten option. --dry-run lists every file."
	}
	r.approved = trial.listed
	agreed, err := cli.Confirm(r.cmd, trial.question())
	if err != nil || agreed {
		return err
	}
	return cli.Rejected(cli.WithHint("nothing was signed", hint))
}

// question asks whether to publish what a dry run has listed, which includes additions to earlier statements.
func (r *run) question() string {
	if len(r.listed) == 0 {
		return "There is nothing to sign now. Use the new options from now on?"
	}
	fresh := r.report.count(signed)
	earlier := amount.Count(len(r.listed)-fresh, "file") + " that you have signed before"
	additions := "codes"
	if r.report.count(dated) > 0 {
		additions = "dates or codes"
	}
	if fresh == 0 {
		return fmt.Sprintf("What you add is public and permanent. Add %s to %s?", additions, earlier)
	}
	question := "Statements are public and permanent. Sign " + amount.Count(fresh, "file")
	if len(r.listed) > fresh {
		question += fmt.Sprintf(", and add %s to %s", additions, earlier)
	}
	return question + "?"
}

// warnOfUnmatched warns of the options that have matched nothing, which are often mistyped.
func (r *run) warnOfUnmatched() {
	r.report.review.Unmatched = r.unmatched()
	for _, option := range r.report.review.Unmatched {
		r.report.note("warning: %s matches nothing.", option)
	}
}
