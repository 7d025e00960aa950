package archive

import (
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

// baselinesFile is in the issuer's folder. It is no part of the cache, which may be deleted at any
// time, but only a run that has locked the cache writes it.
const baselinesFile = "sources.json"

// baseline has the options with which a folder or a website is signed.
type baseline struct {
	Issuer string                 `json:"issuer"`
	Type   protocol.AssertionType `json:"type"`
	// Source is a web address or a path. A relative path begins at the parent of the issuer's
	// folder, so that the two can be moved together.
	Source string `json:"source"`
	Usual  filter `json:"options"`
	// Part is the filter of the latest run if that chose only some of the files which Usual lets
	// through. Such a run is often made once by hand, and must not stop the nightly one. It becomes
	// usual if the next run repeats it.
	Part *filter `json:"part,omitzero"`
	// Heeds has the sources around or inside this folder whose options also apply to it. They are
	// those that were known before it, because a later run by hand must not stop the nightly one.
	Heeds []string `json:"heeds,omitempty"`
	// Layout has the folders that the latest run found, so that the next one notices a renaming.
	Layout layout `json:"layout,omitzero"`
}

// allows reports whether a run with this filter needs no second look.
func (b *baseline) allows(f *filter) bool {
	return f.isWithin(&b.Usual) || (b.Part != nil && f.isWithin(b.Part))
}

// follow notes the filter of a run that goes ahead. Its exclusions are usual at once, because they
// may be all that keeps a draft private.
func (b *baseline) follow(f filter) {
	f = f.keepingExceptions(&b.Usual)
	isRepeated := b.Part != nil && f.isWithin(b.Part) && b.Part.isWithin(&f)
	if !b.Usual.isWithin(&f) && !isRepeated {
		b.Usual.Exclude = union(b.Usual.Exclude, f.Exclude)
		b.Usual.ExcludeCredit = union(b.Usual.ExcludeCredit, f.ExcludeCredit)
		b.Part = &f
		return
	}
	b.Usual = f
	b.Part = nil
}

// baselines has the baselines of all issuers that share a folder.
type baselines struct {
	path string
	base string      // the absolute path at which relative sources begin
	all  []*baseline // the latest is last
}

func loadBaselines(folder string) (*baselines, error) {
	absolute, err := filepath.Abs(folder)
	if err != nil {
		return nil, err
	}
	b := &baselines{path: filepath.Join(folder, baselinesFile), base: filepath.Dir(absolute)}
	content, err := os.ReadFile(b.path)
	if errors.Is(err, os.ErrNotExist) {
		return b, nil
	}
	if err == nil {
		err = json.Unmarshal(content, &b.all)
	}
	if err != nil {
		return nil, cli.WithHint(fmt.Sprintf("the options of earlier runs cannot be read from %s: %v", b.path, err),
			"If that file is damaged, delete it. Check your options with --dry-run, because the next run accepts them.")
	}
	b.all = slices.DeleteFunc(b.all, func(one *baseline) bool { return one == nil })
	return b, nil
}

// find returns the baseline for a folder or a website, or nil. If the source has none of its own
// for this type, it borrows the latest one for another type, or else for another list of the same
// site, because those have the same files.
func (b *baselines) find(o *Options, arg string) (found *baseline, isOwn bool) {
	var ofSite *baseline
	for _, one := range b.all {
		if one.Issuer != o.Issuer {
			continue
		}
		isSame := b.isSameSource(one.Source, arg)
		switch {
		case isSame && one.Type == o.Type:
			return one, true
		case isSame:
			found = one
		case one.Type == o.Type && IsAddress(arg) && siteOf(one.Source) == siteOf(arg):
			ofSite = one
		}
	}
	if found == nil {
		found = ofSite
	}
	return found, false
}

// isSameSource reports whether an argument names a saved source, in whatever way.
func (b *baselines) isSameSource(source, arg string) bool {
	if IsAddress(source) || IsAddress(arg) {
		return source == plainAddress(arg)
	}
	saved, _ := os.Stat(b.pathOf(source)) // a missing folder is the same as no other
	named, _ := os.Stat(arg)
	return os.SameFile(saved, named)
}

// pathOf returns the absolute path of a saved folder.
func (b *baselines) pathOf(source string) string {
	if filepath.IsAbs(source) {
		return source
	}
	return filepath.Join(b.base, source)
}

// sourceOf returns the text under which an argument is saved. It keeps a symbolic link, which may
// lead to another folder for each release.
func (b *baselines) sourceOf(arg string) (string, error) {
	if IsAddress(arg) {
		return plainAddress(arg), nil
	}
	path, err := filepath.Abs(arg)
	if err != nil {
		return "", err
	}
	if inner, err := filepath.Rel(b.base, path); err == nil && filepath.IsLocal(inner) {
		return inner, nil
	}
	return path, nil
}

// plainAddress returns a web address in one spelling, or "" for any other text.
func plainAddress(address string) string {
	u, err := url.Parse(strings.TrimSpace(address))
	if err != nil || !IsAddress(address) {
		return ""
	}
	path := strings.TrimSuffix(u.Path, "/")
	plain := url.URL{Scheme: "https", Host: siteOf(address), Path: path, RawQuery: u.RawQuery}
	return plain.String()
}

// siteOf returns the host of a web address without "www.", or "" for any other text.
func siteOf(address string) string {
	u, err := url.Parse(strings.TrimSpace(address))
	if err != nil || !IsAddress(address) {
		return ""
	}
	return strings.TrimPrefix(strings.TrimSuffix(strings.ToLower(u.Hostname()), "."), "www.")
}

// own returns the baseline that a source has for the run's type. If it has none, the result has the
// run's options, heeds the given sources, and is saved only after record.
func (b *baselines) own(o *Options, arg string, heeds []string) (*baseline, error) {
	if found, isOwn := b.find(o, arg); isOwn {
		return found, nil
	}
	source, err := b.sourceOf(arg)
	if err != nil {
		return nil, err
	}
	return &baseline{Issuer: o.Issuer, Type: o.Type, Source: source, Usual: o.filterFor(arg), Heeds: heeds}, nil
}

// record notes the options of a run that goes ahead, and makes the source's baseline the latest.
func (b *baselines) record(o *Options, arg string, own *baseline) {
	own.follow(o.filterFor(arg))
	replaced, isOwn := b.find(o, arg) // it is not own if the run has named a new source twice
	b.all = append(slices.DeleteFunc(b.all, func(one *baseline) bool { return isOwn && one == replaced }), own)
}

func (b *baselines) save() error {
	content, err := json.MarshalIndent(b.all, "", "  ")
	if err == nil {
		err = atomicfile.WriteFile(b.path, append(content, '\n'), 0o600)
	}
	if err != nil {
		return fmt.Errorf("the run's options cannot be saved: %w", err)
	}
	return nil
}
