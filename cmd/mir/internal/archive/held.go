package archive

import (
	"fmt"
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
	reasons map[string]string // by the file's name
	// by has each source whose rules have held a file, with the arguments that led to those files.
	by map[*savedSource]map[string]bool
}

func (h *heldFiles) add(f *file, reason string, rules []*rule) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.reasons[f.name] = reason
	for _, r := range rules {
		if h.by[r.source] == nil {
			h.by[r.source] = map[string]bool{}
		}
		h.by[r.source][f.argument] = true
	}
}

// describeRules names all options that the holding sources have and the command lacks, in whole sentences.
func (h *heldFiles) describeRules() string {
	var sentences []string
	for source := range h.by {
		sentences = append(sentences,
			fmt.Sprintf("The saved rules of %s include %s.", source.name(), strings.Join(source.options(), " ")))
	}
	return strings.Join(union(sentences), " ")
}

// show names the first files, each with its reason.
func (h *heldFiles) show(r *run) {
	names := slices.Sorted(maps.Keys(h.reasons))
	for _, name := range names[:min(len(names), mostShown)] {
		cli.Note(r.cmd, "%s %s.", name, h.reasons[name])
	}
	if len(names) > mostShown {
		cli.Note(r.cmd, "Saved rules also hold %s.", amount.Count(len(names)-mostShown, "further file"))
	}
	if len(h.by) > 0 && r.named == nil {
		cli.Note(r.cmd, "%s If you answer yes, they no longer apply to this command.", h.describeRules())
	}
}

// holds reports whether rules keep a file or an article from being published. After a yes they do not, but
// the run still notes them.
func (r *run) holds(f *file, rules []*rule) bool {
	if len(rules) == 0 {
		return false
	}
	r.held.add(f, rules[0].reason, rules)
	return !r.Yes
}

// findRules notes the saved rules that forbid what the run may publish about a file.
func (r *run) findRules(f *file) {
	if !f.isNamed() || r.Type != protocol.NotIssuedBy { // the fakes are often in an excluded folder
		f.heldBy = r.rules.heldBy(f, candidate{picture: f.picture, hasCodes: len(r.plan(f).Wanted()) > 0})
	}
}

// applyRules settles the files about which the run would publish something, although a rule forbids that.
func (r *run) applyRules(files []*file) {
	for _, f := range unsettled(files) {
		if len(f.heldBy) > 0 && r.changeOf(f) != signedBefore && r.holds(f, f.heldBy) {
			r.settle(f, leftOut, f.heldBy[0].reason)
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
			r.held.describeRules()+" Look for a mistyped or forgotten option. If you mean the change, run the "+
				"command once at a terminal, or once with --yes."))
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
