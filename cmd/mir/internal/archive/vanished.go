package archive

import (
	"cmp"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

// This file notices that an excluded folder is gone. It may have been renamed, so that its pattern no
// longer matches. Each folder that is new in that run, and in which the pattern matches nothing, is then
// held until a yes.

// layout has the folders inside a source, by their paths from its top. Only this machine keeps it.
type layout struct {
	Top  uint64   `json:"top,omitzero"`   // the inode of the source itself
	Open []string `json:"open,omitempty"` // those that are not excluded, sorted
	// Excluded has those that are excluded, or that have a file which is excluded by its path.
	Excluded map[string]excludedFolder `json:"excluded,omitempty"`
	// Doubtful has those that may be an excluded folder under a new name.
	Doubtful map[string]excludedFolder `json:"doubtful,omitempty"`
}

// excludedFolder is what a run remembers about a folder whose files it has left out.
type excludedFolder struct {
	// Inode tells a folder that has been emptied from a new one that has taken its name.
	Inode    uint64   `json:"inode,omitzero"`
	Patterns []string `json:"patterns,omitempty"`
	Was      string   `json:"was,omitzero"` // for a doubtful folder, the path of the excluded one
}

// survey replaces the layout of the source that an argument names.
func (r *run) survey(arg string, own *savedSource) error {
	before := own.Layout
	own.Layout = layout{}
	if IsAddress(arg) || len(own.Usual.Exclude) == 0 {
		return nil
	}
	w, err := r.newWalker(arg)
	if err != nil {
		return err
	}
	patterns, err := compilePatterns(own.Usual.Exclude)
	if err != nil {
		return err
	}
	now := r.layoutOf(w, patterns)
	if !r.Yes {
		now.Doubtful = now.doubts(&before, w.root)
	}
	if len(now.Excluded)+len(now.Doubtful) > 0 {
		own.Layout = now
	}
	return r.cmd.Context().Err()
}

// layoutOf finds the folders under a walker's root. It passes over anything that cannot be read, because
// the run itself reports that.
func (r *run) layoutOf(w *walker, patterns []pattern) layout {
	found := layout{Top: inodeOf(w.root), Excluded: map[string]excludedFolder{}}
	exclude := func(folder, text string) {
		known := found.Excluded[folder]
		if !slices.Contains(known.Patterns, text) {
			found.Excluded[folder] = excludedFolder{
				Inode: inodeOf(filepath.Join(w.root, folder)), Patterns: append(known.Patterns, text),
			}
		}
	}
	_ = filepath.WalkDir(w.root, func(name string, d fs.DirEntry, err error) error {
		switch {
		case r.cmd.Context().Err() != nil || err != nil || name == w.root:
			return r.cmd.Context().Err()
		case w.isHidden(d) || (d.IsDir() && isUnpublished(name)):
			return skip(d)
		}
		inner := pathToMatch(name[len(w.root):], d)
		folder := path.Dir(inner) // of a folder, its own path
		for i, p := range patterns {
			// A pattern that matches a file's name still does so after any renaming of its folder.
			one := patterns[i : i+1]
			mayMatch := d.IsDir() || (folder != "." && strings.Contains(p.given, "/"))
			if mayMatch && matches(one, inner) && (d.IsDir() || !matches(one, d.Name())) {
				exclude(folder, p.given)
			}
		}
		if _, isExcluded := found.Excluded[folder]; d.IsDir() && isExcluded {
			return fs.SkipDir
		}
		if d.IsDir() {
			found.Open = append(found.Open, folder)
		}
		return nil
	})
	slices.Sort(found.Open)
	return found
}

func (l *layout) isOpen(folder string) bool {
	_, found := slices.BinarySearch(l.Open, folder)
	return found || folder == "."
}

// doubts returns the folders of this layout that may be an excluded one of an earlier layout.
func (l *layout) doubts(before *layout, root string) map[string]excludedFolder {
	doubtful := map[string]excludedFolder{}
	fresh := slices.DeleteFunc(slices.Clone(l.Open), func(folder string) bool {
		return before.isOpen(folder) || !before.isOpen(path.Dir(folder))
	})
	earlier := map[string]excludedFolder{}
	maps.Copy(earlier, before.Excluded)
	maps.Copy(earlier, before.Doubtful)
	for _, name := range slices.Sorted(maps.Keys(earlier)) {
		folder := earlier[name]
		if folder.Was != "" && l.isOpen(name) {
			doubtful[name] = folder
		}
		// In a new copy of the whole source, such as a fresh checkout, every inode has changed.
		isCopy := before.Top != l.Top
		_, err := os.Stat(filepath.Join(root, name))
		if err == nil && (isCopy || inodeOf(filepath.Join(root, name)) == folder.Inode) {
			continue
		}
		for _, newName := range fresh {
			if !l.matchesInside(newName, folder.Patterns) {
				doubtful[newName] = excludedFolder{
					Inode: inodeOf(filepath.Join(root, newName)), Patterns: folder.Patterns, Was: cmp.Or(folder.Was, name),
				}
			}
		}
	}
	return doubtful
}

// matchesInside reports whether one of the patterns excludes anything in a folder.
func (l *layout) matchesInside(folder string, patterns []string) bool {
	for name, excluded := range l.Excluded {
		isShared := slices.ContainsFunc(excluded.Patterns, func(text string) bool { return slices.Contains(patterns, text) })
		if isShared && strings.HasPrefix(name+"/", folder+"/") {
			return true
		}
	}
	return false
}

// doubtsOf returns a rule for each doubtful folder of a source.
func doubtsOf(source *savedSource) (rules []*rule) {
	for _, name := range slices.Sorted(maps.Keys(source.Layout.Doubtful)) {
		one := rulesOf(source, filter{Exclude: []string{literalPattern(name)}})[0]
		one.reason = fmt.Sprintf("is in a new folder that may be the excluded folder %s, which is gone (to leave it out, "+
			"add %s)", path.Join(source.name(), source.Layout.Doubtful[name].Was), one.option)
		rules = append(rules, one)
	}
	return rules
}
