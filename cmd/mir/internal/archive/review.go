package archive

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"mirnode/cmd/mir/internal/cli"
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

// warnOfUnmatched warns of the options that have matched nothing, which are often mistyped.
func (r *run) warnOfUnmatched() {
	r.report.review.Unmatched = r.unmatched()
	for _, option := range r.report.review.Unmatched {
		r.report.note("warning: %s matches nothing.", option)
	}
}
