// Package backup copies a node's data folder or database while the node runs, checks copies, and puts them back.
//
// A backup is a tar archive, compressed by Zstandard and perhaps encrypted by age, so the usual tools open it. It has
// the files under their names in the data folder, and at its end SHA256SUMS. index.db is left out, since it follows
// from log.db; so are the master key, the last signed checkpoint and the file of revocations, which
// must not be where the data is. An encrypted backup has the settings and the master key before its
// archive: see package internal/format/recovery.
//
// The free pages of the files are blank in a backup, so it has nothing that was erased. Damaged data is the exception:
// it is copied as it is, because a repair may need those pages.
package backup

import (
	"archive/tar"
	"bytes"
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/klauspost/compress/zstd"

	"mirnode/internal/base/progress"
	"mirnode/store/kv"
)

// The names in a backup.
const (
	AccountsFile = "accounts.db"
	AuditFile    = "audit.db"
	FeedFile     = "feed.db"
	LogFile      = "store/log.db"
	KeyFile      = "node-key.pem"
	sumsFile     = "SHA256SUMS"
)

// databases are in the order in which they are viewed: the others name what log.db has, and must not be ahead of it.
var databases = []string{AccountsFile, AuditFile, FeedFile, LogFile}

// besideLog are the databases that have no check but that of their pages.
var besideLog = []string{AccountsFile, AuditFile, FeedFile}

// Source is what a backup is made of.
type Source struct {
	Dir     string             // the data folder
	Open    map[string]kv.DB   // by name: the databases that this process has open. Others are read from Dir
	KeyPath string             // of the node's key; "" leaves it out
	Key     ed25519.PrivateKey // is used in place of the file at KeyPath, unless it is nil
	// Database has the data, unless it is nil. Dir then only holds scratch files, and Open must be empty.
	Database *Database
}

// Write checks and writes a backup of the moment at which it is called. Writers of the databases go on meanwhile.
// The errors are those of [Source.View] and [View.Write].
func (s Source) Write(w io.Writer) error {
	view, err := s.View(context.Background(), Expect{})
	if err != nil {
		return err
	}
	return view.Write(context.Background(), w, 0)
}

// openIfThere returns nil for a missing database, unless it is log.db.
func openIfThere(dir, name string) (*kv.Bolt, error) {
	path := filepath.Join(dir, name)
	switch _, err := os.Lstat(path); { // OpenBolt refuses a link whose target is missing
	case errors.Is(err, os.ErrNotExist) && name != LogFile:
		return nil, nil
	case err != nil:
		return nil, err
	}
	return kv.OpenBolt(path, time.Second)
}

// pack writes the archive of some files. It only reports its progress to ctx, so w has to fail when that ends.
func pack(ctx context.Context, w io.Writer, files map[string]kv.Snapshot) error {
	stage := progress.Begin(ctx, "packing the data", sizeOf(files))
	compressed, err := zstd.NewWriter(w, zstd.WithEncoderConcurrency(1)) // the other cores are the node's
	if err != nil {
		return err
	}
	archive, sums := tar.NewWriter(compressed), []byte(nil)
	for _, name := range append(slices.Sorted(maps.Keys(files)), sumsFile) {
		file, sum := files[name], sha256.New()
		if name == sumsFile {
			file = bytes.NewReader(sums)
		}
		header := tar.Header{Name: name, Size: file.Size(), Mode: 0o600, ModTime: time.Now().Truncate(time.Second)}
		if err := archive.WriteHeader(&header); err != nil {
			return err
		}
		if _, err := file.WriteTo(io.MultiWriter(archive, sum, stage)); err != nil {
			return err
		}
		sums = fmt.Appendf(sums, "%x  %s\n", sum.Sum(nil), name)
	}
	return errors.Join(archive.Close(), compressed.Close())
}

func sizeOf(files map[string]kv.Snapshot) (size int64) {
	for _, file := range files {
		size += file.Size()
	}
	return size
}
