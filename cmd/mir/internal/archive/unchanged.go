package archive

import (
	"context"
	"errors"
	"os"
)

// This file makes sure that a run signs only bytes that a file has now. The cache is trusted to say
// that a file needs nothing, but never to say what is published about it.

var errChanged = errors.New("it has changed since it was read, so run the command again")

// Stamp is what the file system says about the state of a file. Stamps are compared with ==.
type Stamp struct {
	Size     int64 `json:"size"`
	Modified int64 `json:"modified"` // in nanoseconds since 1970
	// Changed is the time of the last change of status, or 0 on Windows. Photo tools restore
	// Modified after an edit, but cannot restore this time.
	Changed int64 `json:"changed,omitzero"`
}

// StampOf returns the stamp of the file at a path. It follows symbolic links.
func StampOf(path string) (Stamp, error) {
	info, err := os.Stat(path)
	if err != nil {
		return Stamp{}, err
	}
	changed, err := changeTime(path)
	return Stamp{Size: info.Size(), Modified: info.ModTime().UnixNano(), Changed: changed}, err
}

// confirm reads a file again if its facts are from an earlier run, and returns errChanged if they
// are out of date. Not every file system shows an edit in the stamp, and a site can replace a
// picture without touching its article.
func (r *run) confirm(ctx context.Context, f *file) error {
	switch {
	case f.current:
		return nil
	case f.download == nil:
		return r.compareHash(f)
	case r.approved != nil: // a trial has just asked the site, and no other bytes are approved
		return nil
	}
	return r.downloadAndCompare(ctx, f, f.cached.Facts)
}

// checkUnchanged returns errChanged if a local file has been written to since it was read.
func (r *run) checkUnchanged(f *file) error {
	if f.cached.Stamp == (Stamp{}) { // it is a download, a pipe or only a hash
		return nil
	}
	now, err := StampOf(f.path)
	switch before := f.cached.Stamp; {
	case err != nil || now == before:
		return err
	case now.Size != before.Size || now.Modified != before.Modified:
		return errChanged
	}
	// The cause may be as harmless as a new mode or a backup's hard link.
	f.cached.Stamp = now
	f.dirty = true
	return r.compareHash(f)
}

// compareHash hashes a local file, and returns errChanged unless its facts have the same hash.
func (r *run) compareHash(f *file) error {
	facts, err := r.Signer.Read(f.path, f.baseName())
	if err == nil && facts.Hash != f.cached.Facts.Hash {
		return errChanged
	}
	return err
}

// fetchAgain downloads a file whose content is needed, although an earlier step or run has read it.
func (r *run) fetchAgain(ctx context.Context, f *file) error {
	if f.path != "" || f.download == nil {
		return nil
	}
	known := f.cached.Facts
	f.cached = entry{} // so that the site cannot answer that nothing has changed
	return r.downloadAndCompare(ctx, f, known)
}

// downloadAndCompare asks the site for a file, and returns errChanged unless it has the known hash.
func (r *run) downloadAndCompare(ctx context.Context, f *file, known *Facts) error {
	if err := f.download(ctx); err != nil {
		return err
	}
	if err := r.read(ctx, f); err != nil {
		return err
	}
	if f.cached.Facts.Hash != known.Hash {
		return errChanged
	}
	f.cached.Facts = known
	return nil
}
