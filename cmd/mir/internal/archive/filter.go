package archive

import (
	"path/filepath"
	"slices"
	"strings"

	"mirnode/cmd/mir/internal/cli"
)

// filter has the options that decide which files of a source are published. Its lists are sorted,
// and its patterns mean the same in any working directory.
type filter struct {
	Include       []string `json:"include,omitempty"`
	Exclude       []string `json:"exclude,omitempty"`
	Credit        []string `json:"credit,omitempty"`
	ExcludeCredit []string `json:"excludeCredit,omitempty"`
	Hosts         []string `json:"hosts,omitempty"`
	AlsoClaimedBy []string `json:"alsoClaimedBy,omitempty"`
	AlsoRevoked   bool     `json:"alsoRevoked,omitzero"`
	AsIs          bool     `json:"asIs,omitzero"`
	NoCodes       bool     `json:"noContentCode,omitzero"`
}

// filterFor returns the filter that the options apply to a folder or a website.
func (o *Options) filterFor(arg string) filter {
	patterns := func(given []string) []string {
		all := slices.Clone(given)
		for i, text := range all {
			isPath := strings.Contains(strings.TrimSuffix(filepath.ToSlash(text), "/"), "/")
			if inner, found := pathInside(arg, text); found && isPath && !IsAddress(arg) {
				all[i] = inner
			}
		}
		return union(all)
	}
	return filter{
		Include: patterns(o.Include), Exclude: patterns(o.Exclude),
		Credit: union(o.Credit), ExcludeCredit: union(o.ExcludeCredit),
		Hosts: union(o.Hosts), AlsoClaimedBy: union(o.AlsoClaimedBy),
		AlsoRevoked: o.AlsoRevoked, AsIs: o.AsIs, NoCodes: !o.Consent.Copies,
	}
}

// union returns the texts of all lists, sorted and each once.
func union(lists ...[]string) []string {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(lists...))))
}

// applyTo returns the options with this filter in place of their own.
func (f *filter) applyTo(o Options) (Options, error) {
	o.Selection = Selection{Include: f.Include, Exclude: f.Exclude, Credit: f.Credit, ExcludeCredit: f.ExcludeCredit}
	o.Hosts = f.Hosts
	o.AlsoClaimedBy = f.AlsoClaimedBy
	o.AlsoRevoked = f.AlsoRevoked
	o.AsIs = f.AsIs
	o.Consent.Copies = !f.NoCodes
	err := o.compile()
	return o, err
}

// isWithin reports whether the filter is certain to let no more through than another one, whatever
// files the source will have. Content codes count both ways: a run with them publishes more, and a
// run without them cannot hold back the copies of a fake.
func (f *filter) isWithin(other *filter) bool {
	sameCredit := func(a, b string) bool { return fold(a) == fold(b) }
	sameDomain := strings.EqualFold
	choosesNoMore := func(own, others []string, covers func(a, b string) bool) bool {
		return len(others) == 0 || (len(own) > 0 && coverAll(others, own, covers))
	}
	keepsChoices := choosesNoMore(f.Include, other.Include, coversPattern) &&
		choosesNoMore(f.Credit, other.Credit, sameCredit)
	keepsExclusions := coverAll(f.Exclude, other.Exclude, coversPattern) &&
		coverAll(f.ExcludeCredit, other.ExcludeCredit, sameCredit)
	addsNoDomain := coverAll(other.Hosts, f.Hosts, sameDomain) &&
		coverAll(other.AlsoClaimedBy, f.AlsoClaimedBy, sameDomain)
	addsException := (f.AlsoRevoked && !other.AlsoRevoked) || (f.AsIs && !other.AsIs)
	return keepsChoices && keepsExclusions && addsNoDomain && !addsException && f.NoCodes == other.NoCodes
}

// coverAll reports whether each of the inner texts is covered by one of the outer ones.
func coverAll(outer, inner []string, covers func(outer, inner string) bool) bool {
	for _, text := range inner {
		if !slices.ContainsFunc(outer, func(candidate string) bool { return covers(candidate, text) }) {
			return false
		}
	}
	return true
}

// coversPattern reports whether the outer pattern matches every path that the inner one does, as
// '*.jpg' does for '2024/*.jpg'. It reads the inner pattern as a path, and answers no where that
// would prove nothing.
func coversPattern(outer, inner string) bool {
	outerText, outerFromTop := cleanPattern(outer)
	innerText, innerFromTop := cleanPattern(inner)
	if outerFromTop && !innerFromTop {
		return false
	}
	if strings.EqualFold(outerText, innerText) {
		return true
	}
	isLikePath := !strings.ContainsAny(innerText, "[{") && !strings.Contains(innerText, "**")
	if !isLikePath || strings.ContainsAny(outerText, "?[") { // those would match the inner pattern's star
		return false
	}
	expression, err := compilePattern(outer)
	return err == nil && expression.MatchString(innerText)
}

// keepingExceptions returns the filter with the exceptions of an earlier one added. Nobody types an
// exception by mistake, so one that was confirmed once needs no second look when it comes back.
func (f *filter) keepingExceptions(earlier *filter) filter {
	kept := *f
	kept.Hosts = union(f.Hosts, earlier.Hosts)
	kept.AlsoClaimedBy = union(f.AlsoClaimedBy, earlier.AlsoClaimedBy)
	kept.AlsoRevoked = f.AlsoRevoked || earlier.AlsoRevoked
	kept.AsIs = f.AsIs || earlier.AsIs
	return kept
}

// String returns the filter as it would be typed, or says that it is empty.
func (f *filter) String() string {
	var words []string
	list := func(flag string, values []string) {
		for _, value := range values {
			words = append(words, flag, cli.ShellQuote(value))
		}
	}
	toggle := func(flag string, on bool) {
		if on {
			words = append(words, flag)
		}
	}
	list("--include", f.Include)
	list("--exclude", f.Exclude)
	list("--credit", f.Credit)
	list("--exclude-credit", f.ExcludeCredit)
	list("--host", f.Hosts)
	list("--also-claimed-by", f.AlsoClaimedBy)
	toggle("--also-revoked", f.AlsoRevoked)
	toggle("--as-is", f.AsIs)
	toggle("--no-content-code", f.NoCodes)
	if len(words) == 0 {
		return "no options that choose files"
	}
	return strings.Join(words, " ")
}
