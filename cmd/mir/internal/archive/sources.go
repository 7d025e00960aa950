package archive

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/atomicfile"
	"mirnode/protocol"
)

// This file keeps the rules of each folder and website between runs. rules.go applies them.

// sourcesFile is in the issuer's folder. It is no part of the cache, which may be deleted at any
// time, but only a run that has locked the cache writes it.
const sourcesFile = "sources.json"

// filter has the options that keep something of a source from being published. Its lists are sorted,
// and its patterns mean the same in any working directory.
type filter struct {
	Include       []string `json:"include,omitempty"`
	Exclude       []string `json:"exclude,omitempty"`
	Credit        []string `json:"credit,omitempty"`
	ExcludeCredit []string `json:"excludeCredit,omitempty"`
	NoCodes       bool     `json:"noContentCode,omitzero"`
}

// filterFor returns the filter that the options apply to a folder or a website.
func (o *Options) filterFor(arg string) filter {
	f := filter{
		Include: fromTopOf(arg, o.Include), Exclude: fromTopOf(arg, o.Exclude),
		Credit: union(o.Credit), ExcludeCredit: union(o.ExcludeCredit), NoCodes: !o.Consent.Copies,
	}
	if !IsAddress(arg) && o.excludesArgument(arg) {
		f.Exclude = union(f.Exclude, []string{"*"})
	}
	return f
}

// union returns the texts of all lists, sorted and each once.
func union(lists ...[]string) []string {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(lists...))))
}

// savedRules are the rules of a source, as they are saved here and at the home.
type savedRules struct {
	Usual filter `json:"options"`
	// Part has the --include and --credit of the latest run. They become usual only if the next run
	// repeats them, because a run that is made once by hand must not stop the nightly one.
	Part filter `json:"part,omitzero"`
	// Waives has the rules of other sources that a yes has lifted for the arguments inside this one.
	Waives map[string][]string `json:"waives,omitempty"`
}

// follow adds the filter of a run to the rules. Only a yes removes any.
func (s *savedRules) follow(f filter, yes bool) {
	choose := func(saved, waiting, given []string) []string {
		isNarrower := len(given) > 0 && (len(saved) == 0 || len(union(saved, given)) == len(saved))
		if (isNarrower && slices.Equal(given, waiting)) || (!isNarrower && yes) {
			return given
		}
		return saved
	}
	next := f
	next.Include = choose(s.Usual.Include, s.Part.Include, f.Include)
	next.Credit = choose(s.Usual.Credit, s.Part.Credit, f.Credit)
	if !yes {
		next.Exclude = union(s.Usual.Exclude, f.Exclude)
		next.ExcludeCredit = union(s.Usual.ExcludeCredit, f.ExcludeCredit)
		next.NoCodes = s.Usual.NoCodes || f.NoCodes
	}
	s.Usual = next
	s.Part = filter{Include: f.Include, Credit: f.Credit}
}

// savedSource is a folder or a website that has been signed with one type of assertion.
type savedSource struct {
	Issuer string                 `json:"issuer"`
	Type   protocol.AssertionType `json:"type"`
	// Source is a path, or what [siteKey] makes of a web address. A relative path begins at the parent
	// of the issuer's folder, so that the two can be moved together.
	Source string `json:"source"`
	savedRules
	Layout layout `json:"layout,omitzero"`

	isCopy bool    // it is the home's, and this machine has none
	rules  []*rule // those that the command has to be held to
}

// name returns a folder's path, or a website's host.
func (s *savedSource) name() string { return cmp.Or(siteOf(s.Source), s.Source) }

// beyond returns the saved rules that a filter does not repeat. The others cannot hold anything in its run.
func (s *savedSource) beyond(given filter) []*rule {
	repeated := rulesOf(s, given)
	return slices.DeleteFunc(rulesOf(s, s.Usual), func(saved *rule) bool {
		return slices.ContainsFunc(repeated, func(one *rule) bool { return one.option == saved.option })
	})
}

// options returns a source's rules as they are typed.
func (s *savedSource) options() (options []string) {
	for _, r := range s.rules {
		options = append(options, r.option)
	}
	return options
}

// waive lifts the present rules of another source for the arguments inside this one.
func (s *savedSource) waive(other *savedSource) {
	if s.Waives == nil {
		s.Waives = map[string][]string{}
	}
	s.Waives[other.Source] = union(s.Waives[other.Source], other.options())
}

// savedSources has the sources of all issuers that share a folder.
type savedSources struct {
	folder, path string
	all          []*savedSource // the latest is last
}

func loadSources(folder string) (*savedSources, error) {
	s := &savedSources{folder: folder, path: filepath.Join(folder, sourcesFile)}
	content, err := os.ReadFile(s.path)
	if errors.Is(err, os.ErrNotExist) {
		return s, nil
	}
	if err == nil {
		err = json.Unmarshal(content, &s.all)
	}
	if err != nil {
		return nil, cli.WithHint(fmt.Sprintf("the options of earlier runs cannot be read from %s: %v", s.path, err),
			"If that file is damaged, delete it. Check your options with --dry-run, because the next run may accept them.")
	}
	s.all = slices.DeleteFunc(s.all, func(one *savedSource) bool { return one == nil })
	for _, one := range s.all { // earlier versions saved whole addresses, and let the choice of no codes wait
		if IsAddress(one.Source) && !strings.Contains(one.Source, "#") {
			one.Source = siteKey(one.Source)
		}
		one.Usual.NoCodes = one.Usual.NoCodes || one.Part.NoCodes
	}
	return s, nil
}

func (s *savedSources) save() error {
	own := slices.DeleteFunc(slices.Clone(s.all), func(one *savedSource) bool { return one.isCopy })
	content, err := json.MarshalIndent(own, "", "  ")
	if err == nil {
		err = atomicfile.WriteFile(s.path, append(content, '\n'), 0o600)
	}
	if err != nil {
		return fmt.Errorf("the run's options cannot be saved: %w", err)
	}
	return nil
}

// placeOf returns the key of a source in a [rulebook], or "" for a folder that is gone.
func (s *savedSources) placeOf(source string) string {
	if IsAddress(source) {
		return source
	}
	if !filepath.IsAbs(source) {
		source = filepath.Join(absolute(s.folder), "..", source)
	}
	path, _ := realPath(source)
	return placeOf(path)
}

// sourceOf returns the text under which an argument is saved in an issuer's folder. It keeps a symbolic
// link, which may lead to another folder for each release.
func sourceOf(folder, arg string) string {
	if IsAddress(arg) {
		return siteKey(arg)
	}
	path := absolute(arg)
	if inner, err := filepath.Rel(filepath.Dir(absolute(folder)), path); err == nil && filepath.IsLocal(inner) {
		path = inner
	}
	return filepath.ToSlash(path)
}

// siteKey returns the same text for every spelling of a web address. It shows only the host, because
// the rest may hold a token.
func siteKey(address string) string {
	var rest string
	if u, err := url.Parse(strings.TrimSpace(address)); err == nil {
		rest = strings.TrimSuffix(u.Path, "/") + "?" + u.RawQuery
	}
	digest := sha256.Sum256([]byte(rest))
	return fmt.Sprintf("https://%s/#%x", siteOf(address), digest[:8])
}

// siteOf returns the host of a web address without "www.", or "" for any other text.
func siteOf(address string) string {
	u, err := url.Parse(strings.TrimSpace(address))
	if err != nil || !IsAddress(address) {
		return ""
	}
	return strings.TrimPrefix(strings.TrimSuffix(strings.ToLower(u.Hostname()), "."), "www.")
}
