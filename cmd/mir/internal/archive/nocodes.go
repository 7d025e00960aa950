package archive

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/keyfile"
	"mirnode/internal/base/atomicfile"
	"mirnode/internal/media/likeness/scan"
	"mirnode/internal/signing"
	"mirnode/protocol"
)

// This file keeps the choice of no codes for a named file, as a private mark at the home. Without that
// mark, a later run could not tell the choice from a lost answer.

// noCodesFolder is in the issuer's folder. It has an empty file for each marked hash, because a restore of
// the home can lose its marks. Unlike the cache, it needs no lock, so several commands can write to it.
const noCodesFolder = "no-codes"

// findMark notes whether a file is marked on this machine. It first marks a file that is named with
// --no-content-code.
func (r *run) findMark(f *file) error {
	path := filepath.Join(r.Folder, noCodesFolder, f.cached.Facts.Hash)
	if f.isNamed() && !r.Consent.Copies {
		f.isMarked = true
		if !r.DryRun {
			r.writeMark(path)
		}
		return nil
	}
	if !r.hasMarks {
		return nil
	}
	_, err := os.Lstat(path)
	f.isMarked = err == nil
	if errors.Is(err, fs.ErrPermission) {
		return fmt.Errorf("the list of files that must get no codes cannot be read: %w", err)
	}
	return nil
}

// writeMark only warns of a failure, because a container's folder is often read-only.
func (r *run) writeMark(path string) {
	_ = keyfile.MakeFolder(r.Folder) // the next step reports a folder that cannot be written
	err := os.MkdirAll(filepath.Dir(path), 0o700)
	if err == nil {
		err = atomicfile.WriteFile(path, nil, 0o600)
	}
	if err != nil && !r.KeepsRuns {
		r.markMissed.Do(func() {
			cli.Note(r.cmd, "warning: --no-content-code cannot be remembered, so a run over the file's folder would "+
				"publish its codes: %v", err)
		})
	}
}

// staysWithoutCodes reports whether a file is marked, and has not had a code published since.
func (f *file) staysWithoutCodes() bool {
	return (f.isMarked || f.status.NoContentCode) && len(signing.PublishedIn(&f.status)) == 0
}

// lacksMark reports whether the home should have a mark for a file, and does not.
func (r *run) lacksMark(f *file) bool {
	return r.KeepsRuns && f.staysWithoutCodes() && !f.status.NoContentCode
}

// sendMarks sends the marks that the home lacks for files that were signed before. The next run tries a
// refused one again.
func (r *run) sendMarks(files []*file) error {
	var writes []*write
	for _, f := range files {
		if !r.DryRun && f.status.Published != nil && !f.created && r.lacksMark(f) {
			request := writeRequest{AssertionID: f.status.Assertion, Edit: map[string]bool{"noContentCode": true}}
			writes = append(writes, &write{
				sign: func() (writeRequest, error) { return request, nil }, done: func(*client.WriteResult, error) {},
			})
		}
	}
	return r.home.send(writes, nil)
}

// wouldClaimUnseen reports whether a mark keeps a run from comparing a picture, a video or a PDF that
// it is about to claim.
func (r *run) wouldClaimUnseen(f *file) bool {
	isNewClaim := r.Type == protocol.IssuedBy && f.status.Assertion == ""
	return isNewClaim && r.Consent.Copies && scan.Has(f.cached.Facts.Type) && f.staysWithoutCodes()
}
