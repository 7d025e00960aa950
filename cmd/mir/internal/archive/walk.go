package archive

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/lazyregexp"
)

// systemNames are the files and folders that Windows, macOS and storage servers hide, in lower case.
var systemNames = []string{
	"thumbs.db", "desktop.ini", "$recycle.bin", "system volume information", "__macosx", "@eadir", "#recycle",
	"lost+found",
}

// unpublished matches the names of the folders in which storage servers and photo programs keep
// deleted files, old versions and previews.
var unpublished = lazyregexp.New(`(?i)^(` +
	`[@#$~_](recycle|recycle[ ._]?bin|trash|(recently-)?snapshots?|sharesnap|transcode|tmp|__thumb|syno[^/]*)|` +
	`recycle[rd]|recycle ?bin|trashbox|network trash folder|temporary items|@gmt-[^/]*|dfsrprivate|` +
	`files_(trashbin|versions)|backups\.backupdb|captureone|(adobe )?(bridge|media) cache( files)?|` +
	`[^/]*\.(lrdata|lrcat-data|lrlibrary|photos?library|migratedphotolibrary|aplibrary|cocatalog|` +
	`fcpbundle|imovielibrary))$`)

// isUnpublished reports whether a folder is a recycle bin, a snapshot or a program's store.
func isUnpublished(path string) bool {
	name := filepath.Base(path)
	if strings.EqualFold(name, "trash") { // it may as well have the pictures of a story about waste
		sessions, _ := fs.Glob(os.DirFS(filepath.Dir(path)), "*.cosessiondb")
		return len(sessions) > 0
	}
	return unpublished.MatchString(name)
}

// folderSource returns the source for a folder, or for a single file.
func (r *run) folderSource(name string) (source, error) {
	info, err := os.Stat(name)
	if err != nil || !info.IsDir() && !info.Mode().IsRegular() {
		return nil, cli.WithHint(fmt.Sprintf("there is no such file or folder: %q", name),
			"To sign a website, give the address of its sitemap or feed, beginning with https://.")
	}
	w, err := r.newWalker(name)
	if err != nil {
		return nil, err
	}
	argument := ""
	if info.IsDir() {
		argument = name
	}
	return func(ctx context.Context, found func(...*file) error) error {
		beside := &neighbours{cache: r.cache, folders: map[string]map[string][]string{}}
		if r.report.showsProgress() {
			go w.count(ctx, r.report)
		}
		return w.walk(ctx, r.report.add, func(name, path string) error {
			stamp, err := StampOf(path)
			if err != nil {
				r.report.add(failure(name, err))
				return nil
			}
			f := &file{
				name: name, path: path, realPath: path, argument: argument, top: w.root, key: path, cached: r.cache.get(path),
			}
			if f.picture, err = beside.pictureOf(path); err != nil {
				r.report.add(failure(name, errors.New("its sidecar cannot be read: "+failure(name, err).Reason)))
				return nil
			}
			if f.cached.Stamp != stamp || f.cached.Facts == nil {
				f.outdated = f.cached.Facts
				f.cached = entry{Stamp: stamp}
				f.bytes = stamp.Size
			}
			return found(f)
		})
	}, nil
}

// realPath returns the absolute path of a file, without symbolic links.
func realPath(name string) (string, error) { return filepath.EvalSymlinks(absolute(name)) }

// absolute returns the absolute form of a path, or the path itself if the working directory is gone.
func absolute(name string) string {
	path, _ := filepath.Abs(name)
	return cmp.Or(path, name)
}

// isFile reports whether an argument is neither a folder nor a web address.
func isFile(arg string) bool {
	info, err := os.Stat(arg)
	return !IsAddress(arg) && (err != nil || !info.IsDir())
}

// walker finds the chosen files under one argument.
type walker struct {
	*Selection
	name string      // as it was given
	root string      // its absolute path
	own  fs.FileInfo // the issuer's folder, whose keys and lists are never signed

	isExcluded bool // a pattern covers the argument itself
}

func (r *run) newWalker(name string) (*walker, error) {
	root, err := realPath(name)
	if err != nil {
		return nil, err
	}
	own, _ := os.Stat(r.Folder) // the cache is open, so the folder exists
	selection, err := r.inFolder(name)
	if err != nil {
		return nil, err
	}
	isExcluded := r.excludesArgument(name)
	return &walker{Selection: selection, name: name, root: root, own: own, isExcluded: isExcluded}, nil
}

// pathToMatch returns an entry's path from the top of a walk, with slashes. That of a folder ends in a
// slash, so that a pattern such as drafts/** matches the folder itself.
func pathToMatch(inner string, d fs.DirEntry) string {
	inner = strings.TrimPrefix(filepath.ToSlash(inner), "/")
	if d.IsDir() {
		return inner + "/"
	}
	return inner
}

// walk passes each chosen file to visit, and reports what it leaves out, apart from hidden files.
func (w *walker) walk(ctx context.Context, leave func(outcome), visit func(name, path string) error) error {
	return filepath.WalkDir(w.root, func(path string, d fs.DirEntry, err error) error {
		inner := strings.TrimPrefix(path[len(w.root):], string(filepath.Separator))
		name, relative := filepath.Join(w.name, inner), filepath.ToSlash(inner)
		switch {
		case ctx.Err() != nil:
			return ctx.Err()
		case err != nil:
			leave(failure(name, err))
		case inner == "" && w.isExcluded:
			leave(outcome{File: name, Outcome: unselected, Reason: "is excluded"})
			return skip(d)
		case inner != "" && w.isHidden(d):
			return skip(d)
		case d.IsDir() && inner != "" && w.excludes(relative):
			leave(outcome{File: name + string(filepath.Separator), Outcome: unselected, Reason: "is excluded"})
			return fs.SkipDir
		case d.IsDir() && inner != "" && isUnpublished(path):
			leave(outcome{File: name + string(filepath.Separator), Outcome: leftOut,
				Reason: "is a recycle bin, a snapshot or a program's own store; to sign its files, name it as the folder"})
			return fs.SkipDir
		case d.IsDir():
		case !w.choosesPath(cmp.Or(relative, d.Name())):
			leave(outcome{File: name, Outcome: unselected, Reason: "is ruled out by --include or --exclude"})
		case d.Type()&fs.ModeSymlink != 0:
			leave(outcome{File: name, Outcome: leftOut, Reason: "is a symbolic link, and links are not followed"})
		case !d.Type().IsRegular():
			leave(outcome{File: name, Outcome: leftOut, Reason: "is not a regular file"})
		default:
			return visit(name, path)
		}
		return nil
	})
}

func (w *walker) isHidden(d fs.DirEntry) bool {
	if strings.HasPrefix(d.Name(), ".") || slices.Contains(systemNames, strings.ToLower(d.Name())) {
		return true
	}
	if !d.IsDir() {
		return strings.HasPrefix(d.Name(), "~$") // Microsoft Office hides this lock on an open document
	}
	info, err := d.Info()
	return err == nil && os.SameFile(info, w.own)
}

// skip is the result for an entry that a walk passes over.
func skip(d fs.DirEntry) error {
	if d.IsDir() {
		return fs.SkipDir
	}
	return nil
}

// count tells the progress bar how many files there are.
func (w *walker) count(ctx context.Context, to *report) {
	_ = w.walk(ctx, func(outcome) {}, func(string, string) error { // the real walk reports the errors
		to.total.Add(1)
		return nil
	})
}
