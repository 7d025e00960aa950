package archive

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/amount"
)

// This file stops a mistyped or forgotten option from publishing what earlier runs have left out.
// The options alone say whether a run needs a second look (filter.go). A dry run with the earlier
// options then says which files are safe, so no rule about patterns, credits or articles is
// repeated. The options of the folders around a file count too (overlap.go).

// mostShown bounds the files that a second look names at a terminal.
const mostShown = 10

// listing is what a dry run would publish about a file.
type listing struct {
	name     string
	article  string // the address of the article that its statement would name
	hasCodes bool
}

// approval has what a run may publish, by hash.
type approval map[string]listing

// covers reports whether the approval is for this file, and for everything that is published with
// it.
func (a approval) covers(hash string, wanted listing) bool {
	approved, found := a[hash]
	return found && approved.article == wanted.article && (approved.hasCodes || !wanted.hasCodes)
}

func (r *run) listingOf(f *file) listing {
	return listing{name: f.name, article: f.picture.article.URL, hasCodes: len(r.plan(f).Wanted()) > 0}
}

// widening is a source for which the run's options may let more through than the earlier ones.
type widening struct {
	arg       string
	earlier   *filter
	isChanged bool       // the options themselves differ
	renamed   []renaming // the excluded folders that the options no longer match
}

// limit returns the filter that lets through no more than the earlier runs did.
func (w *widening) limit() *filter {
	limit := *w.earlier
	for _, folder := range w.renamed {
		limit.Exclude = union(limit.Exclude, []string{folder.pattern()})
	}
	return &limit
}

// history is what a run knows about the options of earlier runs. Its trials share it.
type history struct {
	saved   *baselines
	known   *knownFolders
	sources map[string]*baseline // for each argument that is a folder or a website
	layouts map[string]layout    // for the same arguments, as this run has found them
	// vanished has the excluded folders that are gone, and that no new folder resembles.
	vanished []string

	withoutCodes     map[string]bool // the hashes of the files that were named with --no-content-code
	cannotKeepChoice bool            // further ones cannot be saved, and the user has been told
}

// recall reads the options of earlier runs, and finds the sources for which this run's are wider.
func (r *run) recall(args []string) (err error) {
	if r.saved, err = loadBaselines(r.Folder); err != nil {
		return err
	}
	if r.known, err = r.saved.folders(&r.Options); err != nil {
		return err
	}
	if r.withoutCodes, err = loadWithoutCodes(r.Folder); err != nil {
		return err
	}
	r.sources = map[string]*baseline{}
	r.layouts = map[string]layout{}
	for _, arg := range args {
		if info, err := os.Stat(arg); !IsAddress(arg) && (err != nil || !info.IsDir()) {
			continue
		}
		var heeds []string
		if r.isFirstOver(arg) { // otherwise, its runs have begun before any options were saved
			heeds = r.known.overlapping(arg)
		}
		if r.sources[arg], err = r.saved.own(&r.Options, arg, heeds); err != nil {
			return err
		}
		earlier, _ := r.saved.find(&r.Options, arg)
		var renamed []renaming
		if r.layouts[arg], renamed, err = r.survey(arg, earlier); err != nil {
			return err
		}
		if r.Yes || earlier == nil {
			continue
		}
		current := new(r.filterFor(arg))
		switch {
		case !earlier.allows(current):
			r.widened = append(r.widened, widening{arg: arg, earlier: &earlier.Usual, isChanged: true, renamed: renamed})
		case len(renamed) > 0:
			r.widened = append(r.widened, widening{arg: arg, earlier: current, renamed: renamed})
		}
	}
	if len(args) == 1 && len(r.sources) == 0 { // a file that is named alone needs no second look
		r.known = nil
	}
	return nil
}

// mayAsk reports whether a person is there to answer a question.
func (r *run) mayAsk() bool { return !r.Yes && cli.Attended(r.cmd) && !cli.WantsJSON(r.cmd) }

// agree decides what the run may publish, before it begins. It asks if somebody can answer, and
// saves the options that need no second look or have had one. The error ends the command.
func (r *run) agree(args []string, isFirst bool) (err error) {
	if err := r.recall(args); err != nil {
		return err
	}
	r.warnOfVanished()
	if r.DryRun {
		return nil
	}
	if len(r.widened) > 0 {
		if r.approved, err = r.listWithEarlierOptions(args); err != nil {
			return err
		}
	}
	if r.mayAsk() {
		if err := r.askIfNeeded(args, isFirst); err != nil {
			return err
		}
	}
	if len(r.sources) == 0 {
		return nil
	}
	for _, arg := range args {
		isWidened := slices.ContainsFunc(r.widened, func(w widening) bool { return w.arg == arg })
		if own := r.sources[arg]; own != nil && !isWidened {
			own.Layout = r.layouts[arg]
			r.saved.record(&r.Options, arg, own)
		}
	}
	return r.saved.save()
}

// askIfNeeded asks before a first run, and before one that needs a second look.
func (r *run) askIfNeeded(args []string, isFirst bool) error {
	isNeeded := isFirst || len(r.widened) > 0
	if !isNeeded && slices.ContainsFunc(args, r.heedsOthers) {
		trial, err := r.try(r.Options, args, silent)
		if err != nil {
			return err
		}
		isNeeded = len(trial.conflicts) > 0
	}
	if !isNeeded {
		return nil
	}
	if err := r.ask(args, isFirst); err != nil {
		return err
	}
	r.widened = nil
	r.isConfirmed = true
	return nil
}

// heedsOthers reports whether the options of other folders apply to an argument.
func (r *run) heedsOthers(arg string) bool {
	if own := r.sources[arg]; own != nil {
		return len(own.Heeds) > 0
	}
	return len(r.known.overlapping(arg)) > 0
}

// listWithEarlierOptions returns what a run over these sources would publish if the widened ones
// still had their earlier options.
func (r *run) listWithEarlierOptions(args []string) (approval, error) {
	groups := map[*filter][]string{} // nil stands for the run's own options
	for _, arg := range args {
		var earlier *filter
		if i := slices.IndexFunc(r.widened, func(w widening) bool { return w.arg == arg }); i >= 0 {
			earlier = r.widened[i].limit()
		}
		groups[earlier] = append(groups[earlier], arg)
	}
	listed := approval{}
	for earlier, group := range groups {
		options := r.Options
		if earlier != nil {
			var err error
			if options, err = earlier.applyTo(options); err != nil {
				return nil, err
			}
		}
		trial, err := r.try(options, group, silent)
		if err != nil {
			return nil, err
		}
		maps.Copy(listed, trial.listed)
	}
	return listed, nil
}

// describeEarlierOptions names the options that cause a second look, in whole sentences.
func (r *run) describeEarlierOptions() string {
	var sentences []string
	for _, w := range r.widened {
		if w.isChanged {
			sentences = append(sentences,
				fmt.Sprintf("Earlier runs over %s had %s, and this one has %s.", w.arg, w.earlier, new(r.filterFor(w.arg))))
		}
		for _, folder := range w.renamed[:min(len(w.renamed), mostShown)] {
			sentences = append(sentences,
				fmt.Sprintf("The excluded folder %s seems to have become %s. To leave it out, add --exclude %s.",
					filepath.Join(w.arg, folder.from), filepath.Join(w.arg, folder.to), cli.ShellQuote(folder.pattern())))
		}
	}
	if len(r.conflicts) > 0 {
		sentences = append(sentences, r.conflicts.describe())
	}
	return strings.Join(sentences, " ")
}

// showWidening names the files that only the new options would publish.
func (r *run) showWidening(listed approval) {
	var names []string
	for hash, wanted := range listed {
		if !r.approved.covers(hash, wanted) {
			names = append(names, wanted.name)
		}
	}
	cli.Note(r.cmd, "%s", r.describeEarlierOptions())
	if len(names) == 0 {
		cli.Note(r.cmd, "That changes nothing for today's files, but it may for later ones.")
		return
	}
	cli.Note(r.cmd, "The new options let %s through that the earlier ones did not:", amount.Count(len(names), "file"))
	r.showNames(names)
}

// showConflicts names the files that the options of known folders leave out.
func (r *run) showConflicts(found conflicts) {
	cli.Note(r.cmd, "%s", found.describe())
	cli.Note(r.cmd, "This command lets %s through that those options leave out:", amount.Count(len(found), "file"))
	r.showNames(found.names())
}

func (r *run) showNames(names []string) {
	slices.Sort(names)
	for _, name := range names[:min(len(names), mostShown)] {
		cli.Note(r.cmd, "  %s", name)
	}
	if len(names) > mostShown {
		cli.Note(r.cmd, "  and %d more", len(names)-mostShown)
	}
}

// needsSecondLook reports whether the run has gone beyond the earlier options without confirmation.
func (r *run) needsSecondLook() bool {
	return len(r.widened) > 0 || (len(r.conflicts) > 0 && !r.isConfirmed)
}

// concludeSecondLook returns the error that ends a run whose options nobody has confirmed. If they
// are confirmed, it saves that, so that the same command needs no further look.
func (r *run) concludeSecondLook() error {
	switch {
	case r.DryRun:
		return nil
	case r.needsSecondLook():
		return cli.Rejected(cli.WithHint(
			"these options may let more through than the earlier ones, so the run has published only what both allow",
			r.describeEarlierOptions()+" Look for a mistyped or forgotten option. If you mean the change, run the "+
				"command once at a terminal, or once with --yes."))
	case len(r.conflicts) > 0:
		r.conflicts.accept()
		return r.saved.save()
	}
	return nil
}
