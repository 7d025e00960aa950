package conformance

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"mirnode/conformance/cases"
	"mirnode/internal/base/nearest"
)

// PatternError reports a pattern that matches no case. It is probably misspelt, and a run without
// it would test less than intended.
type PatternError struct {
	Pattern string
	Near    string // the name that was probably meant; "": none is similar
}

// Error names the pattern.
func (e *PatternError) Error() string { return fmt.Sprintf("no case matches %q", e.Pattern) }

// Choose returns the cases that match any of only (none: all) and none of skip, in their order. A
// pattern is
//
//   - a section ("keys"), an ID ("keys/rotation"), or a glob of one of these ("*/version-*", see [path.Match]);
//   - "level=MUST", "kind=verdict" or "need=faults" (case-insensitive).
//
// A pattern that matches none of the cases is a [*PatternError].
func Choose(all []cases.Case, only, skip []string) ([]cases.Case, error) {
	for _, patterns := range [][]string{only, skip} {
		for _, p := range patterns {
			if !slices.ContainsFunc(all, func(c cases.Case) bool { return matches(p, &c) }) {
				return nil, &PatternError{Pattern: p, Near: nearestPattern(p, all)}
			}
		}
	}
	var chosen []cases.Case
	for _, c := range all {
		fits := func(pattern string) bool { return matches(pattern, &c) }
		if (len(only) == 0 || slices.ContainsFunc(only, fits)) && !slices.ContainsFunc(skip, fits) {
			chosen = append(chosen, c)
		}
	}
	return chosen, nil
}

// matches reports whether the pattern names the case. A malformed glob matches nothing.
func matches(pattern string, c *cases.Case) bool {
	if key, value, ok := strings.Cut(pattern, "="); ok {
		switch strings.ToLower(key) {
		case "level":
			return strings.EqualFold(value, string(c.Requirement.Level))
		case "kind":
			return strings.EqualFold(value, string(c.Kind))
		case "need":
			return slices.ContainsFunc(c.Needs, func(n cases.Need) bool { return strings.EqualFold(value, string(n)) })
		}
		return false
	}
	return slices.ContainsFunc([]string{c.ID, c.Section()}, func(name string) bool {
		ok, err := path.Match(pattern, name)
		return err == nil && ok
	})
}

func nearestPattern(pattern string, all []cases.Case) string {
	var known []string
	for _, l := range cases.Levels() {
		known = append(known, "level="+string(l))
	}
	for _, k := range []cases.Kind{cases.KindVerdict, cases.KindSigner, cases.KindScenario} {
		known = append(known, "kind="+string(k))
	}
	for _, n := range cases.Needs() {
		known = append(known, "need="+string(n))
	}
	known = append(known, cases.Sections()...)
	for i := range all {
		known = append(known, all[i].ID)
	}
	return nearest.Name(pattern, known)
}
