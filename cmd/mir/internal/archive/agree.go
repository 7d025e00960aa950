package archive

import (
	"fmt"
	"slices"
	"strings"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/amount"
	"mirnode/protocol"
)

// This file asks a person before a first run, and before files are signed that need a yes.

// listing is what a dry run would publish about a file.
type listing struct {
	change   kind
	article  string // the address of the article that its statement would name
	hasCodes bool
}

// approval has what a run may publish, by hash.
type approval map[string]listing

// covers reports whether the approval is for this file, and for everything that is published with it.
func (a approval) covers(hash string, wanted listing) bool {
	approved, found := a[hash]
	return found && approved.article == wanted.article && (approved.hasCodes || !wanted.hasCodes)
}

func (r *run) listingOf(f *file) listing {
	return listing{change: r.changeOf(f), article: f.picture.article.URL, hasCodes: len(r.plan(f).Wanted()) > 0}
}

// agree finds the rules that bind the run, asks if somebody can answer, and saves the rules. sourcesOf
// returns the files of the arguments for a trial. The error ends the command before anything is signed.
func (r *run) agree(args []string, sourcesOf func(trial *run) ([]source, error), isFirst bool) (err error) {
	if err := r.recall(args); err != nil || r.DryRun {
		return err
	}
	isUnmatched := len(r.rules.unmatched) > 0
	mayBeDenied := r.isAlone && r.Type == protocol.IssuedBy
	switch {
	case r.Yes && len(r.rules.forgotten) > 0:
		cli.Note(r.cmd, "warning: --yes removes the saved %s.", strings.Join(union(r.rules.forgotten), ", and "))
	case r.Yes:
	case !cli.MayAsk(r.cmd) && isUnmatched:
		return r.rules.errUnmatched()
	case cli.MayAsk(r.cmd) && (isFirst || isUnmatched || mayBeDenied || slices.ContainsFunc(args, r.rules.mayHold)):
		r.Yes, err = r.ask(sourcesOf, isFirst)
		if err == nil && r.Yes {
			err = r.recall(args)
		}
		if err != nil {
			return err
		}
	}
	return r.saveRules()
}

// try does a dry run that lists what the run would publish after a yes. It keeps the codes that it computes.
func (r *run) try(sourcesOf func(trial *run) ([]source, error), shows verbosity) (*run, error) {
	trial := newRun(r.cmd, r.Options, r.cache, nil)
	trial.DryRun = true
	trial.Yes = true
	trial.isTrial = true
	trial.rules = r.rules
	trial.named = r.named
	trial.isAlone = r.isAlone
	defer r.cmd.SetErr(r.cmd.ErrOrStderr())
	trial.report = newReport(r.cmd, true)
	trial.report.shows = shows
	defer trial.report.stop()
	if r.named != nil {
		trial.report.stop() // named files have no progress bar
	}
	sources, err := sourcesOf(trial)
	if err == nil {
		err = trial.signAll(sources)
	}
	return trial, err
}

// ask does a trial, and asks whether to go on if there is any reason. It reports whether the person has
// agreed to files that were held. The error ends the command.
func (r *run) ask(sourcesOf func(trial *run) ([]source, error), isFirst bool) (lifts bool, _ error) {
	shows := silent
	if isFirst {
		cli.Note(r.cmd, "This is the first run here, so you will see a summary before anything is signed.")
		shows = onlyWarnings
	}
	trial, err := r.try(sourcesOf, shows)
	if err != nil {
		return false, err
	}
	lifts = len(trial.held.reasons) > 0
	needsYes := lifts || len(r.rules.unmatched) > 0
	if isFirst || needsYes {
		r.approved = trial.listed
	}
	if !needsYes && (!isFirst || len(trial.listed) == 0) {
		return false, nil
	}
	hint := ""
	if r.named == nil {
		fmt.Fprintf(r.cmd.ErrOrStderr(), "%sSummary (%s).\n", trial.report.review, trial.report.summary(true))
		for _, option := range trial.unmatched() {
			cli.Note(r.cmd, "warning: %s matches nothing.", option)
		}
		hint = "Choose your own work with --credit, --include and --exclude. --dry-run lists every file."
	}
	trial.held.show(r)
	agreed, err := cli.Confirm(r.cmd, trial.listed.question())
	if err != nil || agreed {
		return lifts, err
	}
	return false, cli.Rejected(cli.WithHint("nothing was signed", hint))
}

// question asks whether to publish what a dry run has listed, which includes additions to earlier statements.
func (a approval) question() string {
	counts := map[kind]int{}
	for _, listed := range a {
		counts[listed.change]++
	}
	earlier := amount.Count(len(a)-counts[signed], "file") + " that you have signed before"
	additions := "codes"
	if counts[dated] > 0 {
		additions = "dates or codes"
	}
	switch {
	case len(a) == 0:
		return "There is nothing to sign now. Use these options from now on?"
	case counts[signed] == 0:
		return fmt.Sprintf("What you add is public and permanent. Add %s to %s?", additions, earlier)
	}
	question := "Statements are public and permanent. Sign " + amount.Count(counts[signed], "file")
	if len(a) > counts[signed] {
		question += fmt.Sprintf(", and add %s to %s", additions, earlier)
	}
	return question + "?"
}

// firstSources returns the cache's entries for those folders and websites that no run has signed yet.
func (r *run) firstSources(args []string) map[string]entry {
	first := map[string]entry{}
	for _, arg := range args {
		if !isFile(arg) && r.cache.get(r.sourceKey(arg)).Fetched == "" {
			first[r.sourceKey(arg)] = entry{Fetched: today()}
		}
	}
	return first
}

// sourceKey is the key of the cache's entry which says that a run has signed a source.
func (r *run) sourceKey(arg string) string {
	if !IsAddress(arg) {
		arg = absolute(arg)
	}
	return fmt.Sprint("source ", r.Issuer, " ", r.Type, " ", arg)
}
