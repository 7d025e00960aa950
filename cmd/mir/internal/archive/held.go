package archive

import (
	"maps"
	"slices"
	"strings"
	"sync"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/amount"
	"mirnode/protocol"
)

// This file keeps back the files that need a yes, and tells the user about them.

// mostShown bounds the files that a question names.
const mostShown = 10

// heldFiles has the files that need a yes. Only add is safe for concurrent use.
type heldFiles struct {
	mu      sync.Mutex
	reasons map[string][]string // by the file's name
	// by has each source whose rules have held a file, with the arguments that led to those files.
	by map[*savedSource]map[string]bool
}

func (h *heldFiles) add(f *file, reason string, rules []*rule) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.reasons[f.name] = union(h.reasons[f.name], []string{reason})
	for _, r := range rules {
		if h.by[r.source] == nil {
			h.by[r.source] = map[string]bool{}
		}
		h.by[r.source][f.argument] = true
	}
}

// show names the first files, each with its reasons.
func (h *heldFiles) show(r *run) {
	names := slices.Sorted(maps.Keys(h.reasons))
	for _, name := range names[:min(len(names), mostShown)] {
		cli.Note(r.cmd, "%s %s.", name, strings.Join(h.reasons[name], ", and "))
	}
	if len(names) > mostShown {
		cli.Note(r.cmd, "Saved rules also hold %s.", amount.Count(len(names)-mostShown, "further file"))
	}
	if len(names) > 0 && r.named == nil {
		cli.Note(r.cmd, "%s", h.describeYes(r.rules))
	}
}

// describeYes says what a yes does beyond this run.
func (h *heldFiles) describeYes(b *rulebook) string {
	for _, args := range h.by {
		if len(args) > 1 || !args[""] {
			return "A yes also applies to later runs." + b.describeForgotten()
		}
	}
	return "A yes for named files applies only once. To remove a rule, confirm a run over its folder." + b.describeForgotten()
}

// describeForgotten returns a sentence about the rules that a yes removes, after a space, or "".
func (b *rulebook) describeForgotten() string {
	if len(b.forgotten) == 0 {
		return ""
	}
	return " A yes removes the saved " + strings.Join(union(b.forgotten), ", and ") + "."
}

// reasonOf returns why rules hold a file. It names all of them, because one yes lifts them all.
func reasonOf(rules []*rule) string {
	var reasons []string
	for _, r := range rules {
		reasons = append(reasons, r.reason)
	}
	return strings.Join(slices.Compact(reasons), ", and ")
}

// holds reports whether rules keep a file or an article from being published. After a yes they do not, but
// the run still notes them.
func (r *run) holds(f *file, rules []*rule) bool {
	if len(rules) == 0 {
		return false
	}
	r.held.add(f, reasonOf(rules), rules)
	return !r.Yes
}

// findRules notes the saved rules that forbid what the run may publish about a file.
func (r *run) findRules(f *file) {
	isDenial := f.isNamed() && r.Type == protocol.NotIssuedBy // the fakes are often in an excluded folder
	if r.rules.hasRules && !isDenial {
		f.heldBy = r.rules.heldBy(f, candidate{picture: f.picture, hasCodes: len(r.plan(f).Wanted()) > 0})
	}
}

// applyRules settles the files about which the run would publish something, although a rule forbids that.
func (r *run) applyRules(files []*file) {
	for _, f := range unsettled(files) {
		if len(f.heldBy) > 0 && r.changeOf(f) != signedBefore && r.holds(f, f.heldBy) {
			r.settle(f, leftOut, reasonOf(f.heldBy))
		}
	}
}

// holdDenied settles a file that is, or resembles, one that the issuer has denied. A yes signs it if it is
// named alone. advice says what to do about any other file, and may be "".
func (r *run) holdDenied(f *file, reason, advice string) {
	if !r.isAlone {
		r.settle(f, heldBack, reason+advice)
		return
	}
	r.held.add(f, reason, nil)
	if r.Yes {
		f.warning = reason
	} else {
		r.settle(f, heldBack, reason)
	}
}

// concludeRules ends a run over folders and websites whose files rules have held. After a yes, it saves
// which rules no longer apply, and otherwise it returns the error that ends the command.
func (r *run) concludeRules() error {
	switch {
	case len(r.held.reasons) == 0 || r.DryRun:
		return nil
	case !r.Yes:
		return cli.Rejected(cli.WithHint("saved rules have held "+amount.Count(len(r.held.reasons), "file"),
			"Look for a forgotten option or a renamed folder. If you mean to sign these files, run the command at a "+
				"terminal, or add --yes. "+r.held.describeYes(r.rules)))
	}
	for other, args := range r.held.by {
		for arg := range args {
			if own := r.rules.own[arg]; own != nil && own != other {
				own.waive(other)
			}
		}
	}
	return r.saveRules()
}
