package archive

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/keyfile"
	"mirnode/internal/base/atomicfile"
	"mirnode/internal/media/likeness/scan"
	"mirnode/internal/signing"
	"mirnode/protocol"
)

// noCodesFolder is in the issuer's folder. It has an empty file for each hash that the user has
// named with --no-content-code, because the home cannot tell that choice from a lost answer. Unlike
// the cache, it needs no lock, so several commands can write to it at once.
const noCodesFolder = "no-codes"

// KeepWithoutCodes notes in the issuer's folder that runs must publish no codes for a file, and
// reports whether it could. A failure is only a warning, because a container's folder is often read-only.
func KeepWithoutCodes(cmd *cobra.Command, folder, hash string) (saved bool) {
	path := filepath.Join(folder, noCodesFolder, hash)
	_ = keyfile.MakeFolder(folder) // the next step reports a folder that cannot be written
	err := os.MkdirAll(filepath.Dir(path), 0o700)
	if err == nil {
		err = atomicfile.WriteFile(path, nil, 0o600)
	}
	if err != nil {
		cli.Note(cmd, "warning: --no-content-code cannot be remembered, so a run over the file's folder would "+
			"publish its codes: %v", err)
	}
	return err == nil
}

// staysWithoutCodes reports whether the user has named a file with --no-content-code, and has not
// published a code for it since.
func (r *run) staysWithoutCodes(f *file) bool {
	return r.withoutCodes[f.cached.Facts.Hash] && len(signing.PublishedIn(&f.status)) == 0
}

// wouldClaimUnseen reports whether that choice keeps a run from comparing a picture, a video or
// a PDF that it is about to claim.
func (r *run) wouldClaimUnseen(f *file) bool {
	isNewClaim := r.Type == protocol.IssuedBy && f.status.Assertion == ""
	return isNewClaim && r.Consent.Copies && scan.Has(f.cached.Facts.Type) && r.staysWithoutCodes(f)
}

// loadWithoutCodes returns the hashes that [KeepWithoutCodes] has noted.
func loadWithoutCodes(folder string) (map[string]bool, error) {
	entries, err := os.ReadDir(filepath.Join(folder, noCodesFolder))
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return nil, fmt.Errorf("the list of files that must get no codes cannot be read: %w", err)
	}
	hashes := map[string]bool{}
	for _, e := range entries {
		hashes[e.Name()] = true
	}
	return hashes, nil
}
