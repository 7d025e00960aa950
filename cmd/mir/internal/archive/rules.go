package archive

import (
	"cmp"
	"fmt"
	"iter"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/protocol"
)

// This file applies the saved rules, so that a mistyped or forgotten option cannot publish what earlier
// runs have left out. Every source that contains a file must allow it, however the command reaches it.

// candidate is something that a run would publish. A rule ignores what is not known yet.
type candidate struct {
	paths    []string // from a source's top; on a website, a file has its own and its article's
	isPage   bool     // it is an article, whose files an --include may still choose
	picture  *picture // with all its credits, or nil
	hasCodes bool
}

// rule is one option that a source has saved.
type rule struct {
	Selection
	source *savedSource
	option string // as it is typed
	reason string // why it holds a file, as in "is held by …"
}

func (r *rule) forbids(c *candidate) bool {
	byPath := r.excludes(c.paths...) || (len(c.paths) > 0 && !c.isPage && !r.choosesPath(c.paths...))
	byCredit := c.picture != nil && (r.refusal(c.picture) != "" || r.doubts(c.picture) || r.awaits(c.picture))
	return byPath || byCredit || (c.hasCodes && r.option == "--no-content-code")
}

// rulesOf returns a rule for each option of a filter. They are not compiled yet.
func rulesOf(source *savedSource, f filter) (rules []*rule) {
	add := func(selection Selection, flag string, values ...string) {
		var words []string
		for _, value := range values {
			words = append(words, flag+" "+cli.ShellQuote(value))
		}
		option := cmp.Or(strings.Join(words, " "), flag)
		reason := fmt.Sprintf("is held by the saved option %s of %s", option, source.name())
		rules = append(rules, &rule{Selection: selection, source: source, option: option, reason: reason})
	}
	for _, text := range f.Exclude {
		add(Selection{Exclude: []string{text}}, "--exclude", text)
	}
	for _, text := range f.ExcludeCredit {
		add(Selection{ExcludeCredit: []string{text}}, "--exclude-credit", text)
	}
	if len(f.Include) > 0 {
		add(Selection{Include: f.Include}, "--include", f.Include...)
	}
	if len(f.Credit) > 0 {
		add(Selection{Credit: f.Credit}, "--credit", f.Credit...)
	}
	if f.NoCodes {
		add(Selection{}, "--no-content-code")
	}
	return rules
}

// rulebook has the saved rules that bind a command. It is safe for concurrent use once the run has begun.
type rulebook struct {
	saved     *savedSources
	hasRules  bool                    // any source has a rule that the command does not repeat
	kind      protocol.AssertionType  // of the run
	sources   map[string]*savedSource // by [placeOf]
	lists     []*savedSource          // the sitemaps and feeds of the websites that the command names
	own       map[string]*savedSource // for each argument that is a folder or a website
	unmatched []string                // the new exclusions that match nothing
	forgotten []string                // the own sources' rules that the command does not repeat, and a yes removes
}

// heldBy returns the saved rules that forbid what a run would publish about a file or an article.
func (b *rulebook) heldBy(f *file, c candidate) (holding []*rule) {
	own := b.own[f.argument]
	apply := func(source *savedSource) {
		for _, r := range source.rules {
			if r.forbids(&c) && (source == own || !b.isWaived(r, f)) {
				holding = append(holding, r)
			}
		}
	}
	if IsAddress(f.argument) {
		for _, list := range b.lists {
			apply(list)
		}
	}
	for top, folder := range around(b.sources, f.realPath) {
		c.paths = []string{filepath.ToSlash(f.realPath[len(top):])}
		apply(folder)
	}
	return holding
}

// isWaived reports whether a yes has lifted a rule for the argument that has led to a file.
func (b *rulebook) isWaived(r *rule, f *file) bool {
	waives := func(s *savedSource) bool { // a yes to deny a folder must not let its files be claimed
		return s != nil && s.Type == b.kind && slices.Contains(s.Waives[r.source.Source], r.option)
	}
	for _, folder := range around(b.sources, f.top) {
		if waives(folder) {
			return true
		}
	}
	return waives(b.own[f.argument])
}

// overlapping returns the sources that share files with an argument, including its own.
func (b *rulebook) overlapping(arg string) (sources []*savedSource) {
	if IsAddress(arg) {
		return b.lists
	}
	path, _ := realPath(arg) // the run reports a missing file
	for _, outer := range around(b.sources, path) {
		sources = append(sources, outer)
	}
	if b.own[arg] != nil {
		start := placeOf(path) + string(filepath.Separator)
		for place, inner := range b.sources {
			if strings.HasPrefix(place, start) {
				sources = append(sources, inner)
			}
		}
	}
	return sources
}

// mayHold reports whether any saved rule concerns an argument.
func (b *rulebook) mayHold(arg string) bool {
	return slices.ContainsFunc(b.overlapping(arg), func(s *savedSource) bool { return len(s.rules) > 0 })
}

// placeOf returns the same text for all spellings of a real path, because some file systems accept any case.
func placeOf(path string) string { return strings.ToLower(norm.NFC.String(path)) }

// around yields the values of a real path and of the folders above it, each with its own path.
func around[T any](byPlace map[string]T, path string) iter.Seq2[string, T] {
	return func(yield func(string, T) bool) {
		for last := ""; path != last; last, path = path, filepath.Dir(path) {
			if value, found := byPlace[placeOf(path)]; found && !yield(path, value) {
				return
			}
		}
	}
}
