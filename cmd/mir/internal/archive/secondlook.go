package archive

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/amount"
)

// This file stops a mistyped or forgotten option from publishing what earlier runs have left out.
// The options alone say whether a run needs a second look (filter.go). A dry run with the earlier
// options then says which files are safe, so no rule about patterns, credits or articles is
// repeated.

// mostShown bounds the files that a second look names at a terminal.
const mostShown = 10

// listing is what a dry run would publish about a file.
type listing struct {
	name     string
	article  string // the address to which its statement would link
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
	arg     string
	earlier *filter
}

// agree decides what the run may publish, before it begins. It asks if somebody can answer, and
// saves the options that need no second look or have had one. The error ends the command.
func (r *run) agree(args []string, isFirst bool) error {
	saved, err := loadBaselines(r.Folder)
	if err != nil {
		return err
	}
	var accepted []string
	for _, arg := range args {
		if info, err := os.Stat(arg); !IsAddress(arg) && (err != nil || !info.IsDir()) {
			continue
		}
		earlier, _ := saved.find(&r.Options, arg)
		if r.Yes || earlier == nil || earlier.allows(new(r.filterFor(arg))) {
			accepted = append(accepted, arg)
		} else {
			r.widened = append(r.widened, widening{arg, &earlier.Usual})
		}
	}
	if r.DryRun {
		return nil
	}
	if len(r.widened) > 0 {
		if r.approved, err = r.listWithEarlierOptions(args); err != nil {
			return err
		}
	}
	if (isFirst || len(r.widened) > 0) && !r.Yes && cli.Attended(r.cmd) && !cli.WantsJSON(r.cmd) {
		if err := r.ask(args); err != nil {
			return err
		}
		for _, w := range r.widened {
			accepted = append(accepted, w.arg)
		}
		r.widened = nil
	}
	return saved.record(&r.Options, accepted)
}

// listWithEarlierOptions returns what a run over these sources would publish if the widened ones
// still had their earlier options.
func (r *run) listWithEarlierOptions(args []string) (approval, error) {
	groups := map[*filter][]string{} // nil stands for the run's own options
	for _, arg := range args {
		var earlier *filter
		if i := slices.IndexFunc(r.widened, func(w widening) bool { return w.arg == arg }); i >= 0 {
			earlier = r.widened[i].earlier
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

// describeWidening names the earlier options of each widened source, in whole sentences.
func (r *run) describeWidening() string {
	var sentences []string
	for _, w := range r.widened {
		sentences = append(sentences,
			fmt.Sprintf("Earlier runs over %s had %s, and this one has %s.", w.arg, w.earlier, new(r.filterFor(w.arg))))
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
	slices.Sort(names)
	cli.Note(r.cmd, "%s", r.describeWidening())
	if len(names) == 0 {
		cli.Note(r.cmd, "That changes nothing for today's files, but it may for later ones.")
		return
	}
	cli.Note(r.cmd, "The new options let %s through that the earlier ones did not:", amount.Count(len(names), "file"))
	for _, name := range names[:min(len(names), mostShown)] {
		cli.Note(r.cmd, "  %s", name)
	}
	if len(names) > mostShown {
		cli.Note(r.cmd, "  and %d more", len(names)-mostShown)
	}
}

// unconfirmed returns the error that ends a run whose options nobody has confirmed, or nil.
func (r *run) unconfirmed() error {
	if len(r.widened) == 0 {
		return nil
	}
	return cli.Rejected(cli.WithHint(
		"these options may let more through than the earlier ones, so the run has published only what both allow",
		r.describeWidening()+" Look for a mistyped or forgotten option. If you mean the change, run the command "+
			"once at a terminal, or once with --yes."))
}
