package archive

import (
	"fmt"
	"net/url"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"

	"golang.org/x/text/unicode/norm"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/lazyregexp"
)

// Selection chooses files by their paths and their credits. Upper and lower case are the same to it. The
// zero value chooses all files.
type Selection struct {
	// Include and Exclude are patterns. One without a slash matches the name of a file or of any folder
	// above it, and one with a slash matches a path from the top. * and ? stay within a name, ** does not,
	// and {a,b} matches either. A web address stands for its path.
	Include, Exclude []string
	// Credit and ExcludeCredit are texts that a credit may contain.
	Credit, ExcludeCredit []string

	include, exclude      []pattern
	credit, excludeCredit []pattern // without expressions
}

// pattern is a compiled pattern.
type pattern struct {
	given      string
	expression *regexp.Regexp
	matched    *atomic.Bool // shared with the pattern's forms for each folder
}

func (s *Selection) compile() (err error) {
	for _, text := range slices.Concat(s.Credit, s.ExcludeCredit) {
		if strings.TrimSpace(text) == "" {
			return fmt.Errorf("the credit %q is empty, and would match every credit", text)
		}
	}
	for _, text := range s.Credit {
		s.credit = append(s.credit, pattern{given: text, matched: new(atomic.Bool)})
	}
	for _, text := range s.ExcludeCredit {
		s.excludeCredit = append(s.excludeCredit, pattern{given: text, matched: new(atomic.Bool)})
	}
	if s.include, err = compilePatterns(s.Include); err != nil {
		return err
	}
	s.exclude, err = compilePatterns(s.Exclude)
	return err
}

// inFolder returns the selection for a folder that was named on the command line. A pattern may then also
// begin with that name, as the paths in the output do, or be an absolute path.
func (s *Selection) inFolder(name string) (_ *Selection, err error) {
	inner := *s
	if inner.include, err = fromTop(s.include, name); err != nil {
		return nil, err
	}
	inner.exclude, err = fromTop(s.exclude, name)
	return &inner, err
}

// fromTop adds a second form of each pattern that is a path into a folder.
func fromTop(patterns []pattern, folder string) ([]pattern, error) {
	all := slices.Clone(patterns)
	for _, p := range patterns {
		inner, found := pathInside(folder, p.given)
		if !found {
			continue
		}
		var err error
		if p.expression, err = compilePattern(inner); err != nil {
			return nil, err
		}
		all = append(all, p)
	}
	return all, nil
}

// fromTopOf returns patterns as they are saved for a folder or a website, sorted. A path that leads into
// the folder from the working directory then begins at the folder's top.
func fromTopOf(arg string, patterns []string) []string {
	all := slices.Clone(patterns)
	for i, text := range all {
		isPath := strings.Contains(strings.TrimSuffix(filepath.ToSlash(text), "/"), "/")
		if inner, found := pathInside(arg, text); found && isPath && !IsAddress(arg) {
			all[i] = inner
		}
	}
	return union(all)
}

// excludesArgument reports whether an exclusion covers a file or a folder that is an argument. The folders
// above it do not count, so that /tmp/photos can be signed with --exclude tmp. For a file, its own folder
// counts, and so do all folders inside the working directory.
func (s *Selection) excludesArgument(arg string) (isCovered bool) {
	inner, isInside := pathInside(".", arg)
	if !isInside {
		inner = filepath.ToSlash(absolute(arg))
	}
	above := path.Dir(inner)
	if isFile(arg) {
		above = path.Dir(above)
	}
	patterns, _ := fromTop(s.exclude, ".") // they have been compiled before
	for _, p := range patterns {
		if p.matchesPath(inner) && ((isInside && isFile(arg)) || !p.matchesPath(above)) {
			p.matched.Store(true)
			isCovered = true
		}
	}
	return isCovered
}

// pathInside reads a pattern as a path from the working directory. If that leads into the folder, it
// returns the pattern for the same path from the folder's top.
func pathInside(folder, given string) (inner string, found bool) {
	rest, found := strings.CutPrefix(absolute(given), absolute(folder)+string(filepath.Separator))
	return "/" + filepath.ToSlash(rest), found
}

// wildcards and sets turn parts of a pattern, as regexp.QuoteMeta has escaped them, into expressions.
var (
	wildcards = strings.NewReplacer(`\*\*/`, `(?:.*/)?`, `\*\*`, `.*`, `\*`, `[^/]*`, `\?`, `[^/]`)
	sets      = strings.NewReplacer(`\[!`, `[^`, `\[`, `[`, `\]`, `]`)
)

// alternatives matches {a,b} in an escaped pattern.
var alternatives = lazyregexp.New(`\\\{([^{}]*)\\\}`)

// special matches the characters that a pattern would not take literally.
var special = lazyregexp.New(`[][{}*\\\x{FFFD}]`)

// literalPattern returns a pattern for one path from the top.
func literalPattern(inner string) string { return "/" + special.ReplaceAllString(inner, "?") }

func compilePatterns(patterns []string) (compiled []pattern, _ error) {
	for _, given := range patterns {
		expression, err := compilePattern(given)
		if err != nil {
			return nil, err
		}
		compiled = append(compiled, pattern{given, expression, new(atomic.Bool)})
	}
	return compiled, nil
}

// cleanPattern returns a pattern without the differences of spelling that do not matter, and reports
// whether it matches only from the top.
func cleanPattern(given string) (text string, isFromTop bool) {
	text = given
	if address, err := url.Parse(given); err == nil && IsAddress(given) {
		text = address.Path
	}
	text = strings.TrimSuffix(norm.NFC.String(strings.ReplaceAll(text, `\`, "/")), "/")
	return strings.TrimPrefix(strings.TrimPrefix(text, "./"), "/"), strings.Contains(text, "/")
}

func compilePattern(given string) (*regexp.Regexp, error) {
	text, isFromTop := cleanPattern(given)
	start := `(?:^|/)`
	if isFromTop {
		start = `^`
	}
	expression := alternatives.ReplaceAllStringFunc(wildcards.Replace(regexp.QuoteMeta(text)), func(set string) string {
		return "(?:" + strings.ReplaceAll(set[2:len(set)-2], ",", "|") + ")"
	})
	// Brackets and braces, as in "[2024] private", also match themselves.
	forms := slices.Compact([]string{sets.Replace(expression), expression, regexp.QuoteMeta(text)})
	compiled, err := regexp.Compile(`(?is)` + start + `(?:` + strings.Join(forms, "|") + `)(?:/|$)`)
	if err != nil || text == "" {
		return nil, fmt.Errorf("%q is not a pattern: write it like '*.jpg', 'agency' or '2019/**/raw'", given)
	}
	return compiled, nil
}

func (p *pattern) matchesPath(path string) bool {
	return p.expression.MatchString(norm.NFC.String(strings.TrimPrefix(path, "/")))
}

// matches reports whether any pattern matches any of the paths, which have slashes, and notes which do.
func matches(patterns []pattern, paths ...string) (found bool) {
	for _, p := range patterns {
		for _, path := range paths {
			if p.matchesPath(path) {
				p.matched.Store(true)
				found = true
			}
		}
	}
	return found
}

func (s *Selection) excludes(paths ...string) bool { return matches(s.exclude, paths...) }

// unmatched returns the options that have not matched anything so far, as they are typed.
func (s *Selection) unmatched() (options []string) {
	for flag, patterns := range map[string][]pattern{
		"--include": s.include, "--exclude": s.exclude, "--credit": s.credit, "--exclude-credit": s.excludeCredit,
	} {
		for _, p := range patterns {
			if !p.matched.Load() {
				options = append(options, flag+" "+cli.ShellQuote(p.given))
			}
		}
	}
	slices.Sort(options)
	return options
}

// choosesPath reports whether a file is chosen. A file on a website has two paths: its own and its page's.
func (s *Selection) choosesPath(paths ...string) bool {
	return !s.excludes(paths...) && (len(s.include) == 0 || matches(s.include, paths...))
}
