package archive

import (
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"
)

// Selection chooses files by their paths and their credits. Upper and lower case are the same to it. The
// zero value chooses all files.
type Selection struct {
	// Include and Exclude are patterns. One without a slash matches the name of a file or of any folder
	// above it, and one with a slash matches a path from the top. * and ? stay within a name, ** does not,
	// and {a,b} matches either.
	Include, Exclude []string
	// Credit and ExcludeCredit are texts that a credit may contain.
	Credit, ExcludeCredit []string

	include, exclude []*regexp.Regexp
}

func (s *Selection) compile() (err error) {
	for _, text := range slices.Concat(s.Credit, s.ExcludeCredit) {
		if strings.TrimSpace(text) == "" {
			return fmt.Errorf("the credit %q is empty, and would match every credit", text)
		}
	}
	if s.include, err = compilePatterns(s.Include); err != nil {
		return err
	}
	s.exclude, err = compilePatterns(s.Exclude)
	return err
}

// inFolder returns the selection for a folder that was named on the command line. A pattern may then also
// begin with that name, as the paths in the output do.
func (s *Selection) inFolder(name string) (*Selection, error) {
	prefix := filepath.ToSlash(filepath.Clean(name)) + "/"
	fromTop := func(patterns []string) []string {
		all := slices.Clone(patterns)
		for _, pattern := range patterns {
			if rest, found := strings.CutPrefix(filepath.ToSlash(filepath.Clean(pattern)), prefix); found {
				all = append(all, "/"+rest)
			}
		}
		return all
	}
	inner := *s
	inner.Include, inner.Exclude = fromTop(s.Include), fromTop(s.Exclude)
	return &inner, inner.compile()
}

// wildcards turns the wildcards of a pattern, as regexp.QuoteMeta has escaped them, into expressions.
var wildcards = strings.NewReplacer(`\*\*/`, `(?:.*/)?`, `\*\*`, `.*`, `\*`, `[^/]*`, `\?`, `[^/]`,
	`\[!`, `[^`, `\[`, `[`, `\]`, `]`)

// alternatives matches {a,b} in an escaped pattern.
var alternatives = regexp.MustCompile(`\\\{([^{}]*)\\\}`)

func compilePatterns(patterns []string) (compiled []*regexp.Regexp, _ error) {
	for _, pattern := range patterns {
		text := strings.TrimSuffix(norm.NFC.String(strings.ReplaceAll(pattern, `\`, "/")), "/")
		start := `(?:^|/)`
		if strings.Contains(text, "/") {
			start, text = `^`, strings.TrimPrefix(strings.TrimPrefix(text, "./"), "/")
		}
		expression := alternatives.ReplaceAllStringFunc(wildcards.Replace(regexp.QuoteMeta(text)), func(set string) string {
			return "(?:" + strings.ReplaceAll(set[2:len(set)-2], ",", "|") + ")"
		})
		one, err := regexp.Compile(`(?is)` + start + expression + `(?:/|$)`)
		if err != nil || text == "" {
			return nil, fmt.Errorf("%q is not a pattern: write it like '*.jpg', 'agency' or '2019/**/raw'", pattern)
		}
		compiled = append(compiled, one)
	}
	return compiled, nil
}

// matches reports whether any pattern matches any of the paths, which have slashes.
func matches(patterns []*regexp.Regexp, paths ...string) bool {
	return slices.ContainsFunc(paths, func(path string) bool {
		path = norm.NFC.String(strings.TrimPrefix(path, "/"))
		return slices.ContainsFunc(patterns, func(p *regexp.Regexp) bool { return p.MatchString(path) })
	})
}

// choosesPath reports whether a file is chosen. A file on a website has two paths: its own and its page's.
func (s *Selection) choosesPath(paths ...string) bool {
	return !matches(s.exclude, paths...) && (len(s.include) == 0 || matches(s.include, paths...))
}

// choosesCredits reports whether a file with these credits is chosen.
func (s *Selection) choosesCredits(credits []string) bool {
	fold := func(text string) string { return strings.ToLower(norm.NFC.String(strings.TrimSpace(text))) }
	all := fold(strings.Join(credits, "\n"))
	credited := func(text string) bool { return strings.Contains(all, fold(text)) }
	included := len(s.Credit) == 0 || slices.ContainsFunc(s.Credit, credited)
	return included && !slices.ContainsFunc(s.ExcludeCredit, credited)
}
