package archive

import (
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
)

// This file keeps a folder's saved options in force when its files are reached in another way:
// through a subfolder, through a parent, or by their names. A file that those options leave out
// needs a second look.

// knownFolder is a folder that has a baseline.
type knownFolder struct {
	*baseline
	info      fs.FileInfo
	path      string // absolute, without symbolic links
	selection Selection
}

// knownFolders finds the known folders around a file. It is safe for concurrent use, and nil knows
// no folder.
type knownFolders struct {
	all []*knownFolder

	mu    sync.Mutex
	found map[string][]enclosure // by the path of a directory
}

// enclosure is a known folder, with the path by which a file has been reached in it.
type enclosure struct {
	folder *knownFolder
	top    string
}

// folders returns the issuer's known folders that still exist, each with the baseline that applies
// to the run's type.
func (b *baselines) folders(o *Options) (*knownFolders, error) {
	known := &knownFolders{found: map[string][]enclosure{}}
	for _, one := range b.all {
		if one.Issuer != o.Issuer || IsAddress(one.Source) {
			continue
		}
		path, err := realPath(b.pathOf(one.Source))
		if err != nil {
			continue
		}
		info, err := os.Stat(path)
		if err != nil {
			continue
		}
		if one.Type != o.Type {
			if borrowed, _ := b.find(o, path); borrowed != one {
				continue
			}
		}
		options, err := one.Usual.applyTo(Options{})
		if err != nil {
			return nil, err
		}
		known.all = append(known.all, &knownFolder{baseline: one, info: info, path: path, selection: options.Selection})
	}
	return known, nil
}

// realPath returns the absolute path of a file, without symbolic links.
func realPath(name string) (string, error) {
	path, err := filepath.Abs(name)
	if err != nil {
		return "", err
	}
	return filepath.EvalSymlinks(path)
}

// around returns the known folders that contain the file at a real path, or that are this file.
func (k *knownFolders) around(path string) []enclosure {
	if k == nil || len(k.all) == 0 {
		return nil
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.search(path)
}

// search compares directories instead of their names, which some file systems accept in any case.
func (k *knownFolders) search(path string) []enclosure {
	found, isKnown := k.found[path]
	if isKnown {
		return found
	}
	if parent := filepath.Dir(path); parent != path {
		found = slices.Clone(k.search(parent))
	}
	info, err := os.Stat(path)
	if err != nil || !info.IsDir() {
		return found
	}
	for _, folder := range k.all {
		if os.SameFile(folder.info, info) {
			found = append(found, enclosure{folder, path})
		}
	}
	k.found[path] = found
	return found
}

// overlapping returns the sources of the known folders that lie around or inside a folder or a
// file.
func (k *knownFolders) overlapping(name string) (sources []string) {
	path, err := realPath(name)
	if k == nil || err != nil {
		return nil
	}
	for _, outer := range k.around(filepath.Dir(path)) {
		sources = append(sources, outer.folder.Source)
	}
	for _, inner := range k.all {
		if rest, err := filepath.Rel(path, inner.path); err == nil && rest != "." && filepath.IsLocal(rest) {
			sources = append(sources, inner.Source)
		}
	}
	return union(sources)
}

// rulingOut returns the known folders whose options leave out a file, and that its source heeds.
// The file's picture must have all its credits.
func (k *knownFolders) rulingOut(f *file) (folders []*knownFolder) {
	if f.realPath == "" {
		return nil
	}
	for _, outer := range k.around(filepath.Dir(f.realPath)) {
		if f.source != nil && !slices.Contains(f.source.Heeds, outer.folder.Source) {
			continue
		}
		selection := &outer.folder.selection
		if !selection.choosesPath(filepath.ToSlash(f.realPath[len(outer.top):])) || selection.refusal(f.picture) != "" {
			folders = append(folders, outer.folder)
		}
	}
	return folders
}

// conflicts has the files that a run would publish although the options of known folders leave them
// out.
type conflicts []*file

// describe names the options of those folders, in whole sentences.
func (c conflicts) describe() string {
	sentences := map[string]bool{}
	for _, f := range c {
		for _, folder := range f.ruledOutBy {
			sentences[fmt.Sprintf("Earlier runs over %s had %s.", folder.Source, &folder.Usual)] = true
		}
	}
	return strings.Join(slices.Sorted(maps.Keys(sentences)), " ")
}

func (c conflicts) names() (names []string) {
	for _, f := range c {
		names = append(names, f.name)
	}
	return names
}

// accept stops the files' sources from heeding the folders that have ruled the files out. The
// caller saves the baselines.
func (c conflicts) accept() {
	for _, f := range c {
		for _, folder := range f.ruledOutBy {
			if source := f.source; source != nil {
				source.Heeds = slices.DeleteFunc(source.Heeds, func(one string) bool { return one == folder.Source })
			}
		}
	}
}
