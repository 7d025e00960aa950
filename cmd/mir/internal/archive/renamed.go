package archive

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"unicode/utf8"

	"mirnode/cmd/mir/internal/cli"
)

// This file recognises an excluded folder that has been renamed, so that its pattern no longer
// matches. The earlier options then count as excluding the new name too, and the run needs the same
// second look as one that has dropped an --exclude.

// mostSamples bounds the files by which an excluded folder is remembered.
const mostSamples = 20

// layout has the folders inside a source, by their paths from its top.
type layout struct {
	Open     []string                  `json:"open,omitempty"` // those that are not excluded, sorted
	Excluded map[string]excludedFolder `json:"excluded,omitempty"`
}

// excludedFolder is what a run remembers about a folder that it has left out.
type excludedFolder struct {
	// Inode tells a folder that has been emptied from a new one that has taken its name.
	Inode   uint64   `json:"inode,omitzero"`
	Samples []string `json:"samples,omitempty"` // see [walker.samples]
}

// renaming has the old and the new path of an excluded folder, from the top of its source.
type renaming struct{ from, to string }

// pattern returns an exclusion for the new path, with ? for the characters that a pattern would not
// take literally.
func (r renaming) pattern() string {
	return "/" + strings.Map(func(c rune) rune {
		if c == utf8.RuneError || strings.ContainsRune(`[]{}*\`, c) {
			return '?'
		}
		return c
	}, r.to)
}

// survey returns the present layout of a source, and the renamings since its earlier baseline,
// which may be nil. The layout is empty if no folder is excluded.
func (r *run) survey(arg string, earlier *baseline) (now layout, renamed []renaming, _ error) {
	if IsAddress(arg) || len(r.Exclude) == 0 {
		return layout{}, nil, nil
	}
	w, err := r.newWalker(arg)
	if err != nil {
		return layout{}, nil, err
	}
	ctx := r.cmd.Context()
	now = w.layout(ctx)
	if earlier != nil {
		renamed = w.renamings(ctx, earlier.Layout, now)
	}
	if earlier != nil && len(renamed) == 0 {
		r.vanished = append(r.vanished, w.vanished(earlier.Layout, now)...)
	}
	if len(now.Excluded) == 0 {
		now = layout{}
	}
	return now, renamed, ctx.Err()
}

// layout finds the folders under the walker's root.
func (w *walker) layout(ctx context.Context) layout {
	found := layout{Excluded: map[string]excludedFolder{}}
	w.list(ctx, w.root, func(relative string, d fs.DirEntry) error {
		if !d.IsDir() {
			return nil
		}
		path := filepath.Join(w.root, relative)
		switch {
		case w.excludes(relative + "/"): // the slash lets a pattern such as drafts/** count too
			found.Excluded[relative] = excludedFolder{Inode: inodeOf(path), Samples: w.samples(ctx, path, mostSamples)}
			return fs.SkipDir
		case isUnpublished(path):
			return fs.SkipDir
		}
		found.Open = append(found.Open, relative)
		return nil
	})
	slices.Sort(found.Open)
	return found
}

// renamings returns the new folders that have a file of an excluded folder which is gone. A file
// that has moved out of a folder that is still there, or into one that was there before, is a
// finished draft.
func (w *walker) renamings(ctx context.Context, before, now layout) (found []renaming) {
	lost := map[string]string{} // the path of the folder that had each sample
	for _, relative := range slices.Sorted(maps.Keys(before.Excluded)) {
		folder := before.Excluded[relative]
		path := filepath.Join(w.root, relative)
		if _, err := os.Stat(path); err == nil && inodeOf(path) == folder.Inode {
			continue
		}
		for _, sample := range folder.Samples {
			lost[sample] = relative
		}
	}
	if len(lost) == 0 {
		return nil
	}
	for _, relative := range now.Open {
		if _, isOld := slices.BinarySearch(before.Open, relative); isOld {
			continue
		}
		for _, sample := range w.samples(ctx, filepath.Join(w.root, relative), 0) {
			if from, isLost := lost[sample]; isLost {
				found = append(found, renaming{from: from, to: relative})
				break
			}
		}
	}
	return found
}

// vanished returns the excluded folders that are gone, if a new folder has appeared meanwhile.
func (w *walker) vanished(before, now layout) (names []string) {
	isNew := func(relative string) bool {
		_, isOld := slices.BinarySearch(before.Open, relative)
		return !isOld
	}
	if !slices.ContainsFunc(now.Open, isNew) {
		return nil
	}
	for _, relative := range slices.Sorted(maps.Keys(before.Excluded)) {
		if _, err := os.Stat(filepath.Join(w.root, relative)); errors.Is(err, fs.ErrNotExist) {
			names = append(names, filepath.Join(w.name, relative))
		}
	}
	return names
}

// warnOfVanished covers a renamed folder that has none of its earlier files. That looks just like a
// deleted folder beside a new one, which must not stop a nightly run.
func (r *run) warnOfVanished() {
	if len(r.vanished) > 0 {
		cli.Note(r.cmd, "warning: the excluded folder %s is gone. That is fine if you have deleted it. If you have "+
			"renamed it, make sure that its new name is excluded.", r.vanished[0])
	}
}

// samples returns the path and the size of the first files under a folder, or of all if most is 0.
func (w *walker) samples(ctx context.Context, folder string, most int) (found []string) {
	w.list(ctx, folder, func(relative string, d fs.DirEntry) error {
		if info, err := d.Info(); err == nil && info.Mode().IsRegular() {
			found = append(found, fmt.Sprint(relative, " ", info.Size()))
		}
		if most > 0 && len(found) == most {
			return fs.SkipAll
		}
		return nil
	})
	return found
}

// list visits whatever is under a folder and is not hidden. It passes over anything that cannot be
// read, because the run itself reports that.
func (w *walker) list(ctx context.Context, folder string, visit func(relative string, d fs.DirEntry) error) {
	_ = filepath.WalkDir(folder, func(path string, d fs.DirEntry, err error) error {
		switch {
		case ctx.Err() != nil || err != nil || path == folder:
			return ctx.Err()
		case w.isHidden(d):
			return skip(d)
		}
		return visit(strings.TrimPrefix(filepath.ToSlash(path[len(folder):]), "/"), d)
	})
}
