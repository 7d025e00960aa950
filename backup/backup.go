// Package backup copies a node's data folder while the node runs, checks copies, and puts them back.
//
// A backup is a tar archive, compressed by Zstandard and perhaps encrypted by age, so the usual tools open it. It has
// the files under their names in the data folder, and at its end SHA256SUMS. index.db is left out, since it follows
// from log.db; so are the master key, the last signed checkpoint and the file of revocations, which
// must not be where the data is.
package backup

import (
	"archive/tar"
	"bytes"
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

// Source is what a backup is made of.
type Source struct {
	Dir     string           // the data folder
	Open    map[string]kv.DB // by name: the databases that this process has open. Others are read from Dir
	KeyPath string           // of the node's key; "" leaves it out
}

// Write writes a backup of the moment at which it is called. Writers of the databases go on meanwhile. The error is
// kv.ErrLocked if another process has them open.
func (s Source) Write(w io.Writer) error {
	files := map[string]kv.Snapshot{}
	if s.KeyPath != "" {
		key, err := os.ReadFile(s.KeyPath)
		if err != nil {
			return err
		}
		files[KeyFile] = bytes.NewReader(key)
	}
	for _, name := range databases {
		db := s.Open[name]
		if db == nil {
			bolt, err := openIfThere(s.Dir, name)
			if err != nil {
				return err
			}
			if bolt == nil {
				continue
			}
			defer bolt.Close() //nolint:errcheck // it is only read
			db = bolt
		}
		var view kv.Tx
		if err := db.Begin(func(tx kv.Tx) error { view = tx; return nil }); err != nil {
			return err
		}
		defer db.End(view)
		files[name] = view.(kv.Snapshot)
	}
	return pack(w, files)
}

// openIfThere returns nil for a missing database, unless it is log.db.
func openIfThere(dir, name string) (*kv.Bolt, error) {
	path := filepath.Join(dir, name)
	switch _, err := os.Stat(path); {
	case errors.Is(err, os.ErrNotExist) && name != LogFile:
		return nil, nil
	case err != nil:
		return nil, err
	}
	return kv.OpenBolt(path, time.Second)
}

func pack(w io.Writer, files map[string]kv.Snapshot) error {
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
		if _, err := file.WriteTo(io.MultiWriter(archive, sum)); err != nil {
			return err
		}
		sums = fmt.Appendf(sums, "%x  %s\n", sum.Sum(nil), name)
	}
	return errors.Join(archive.Close(), compressed.Close())
}
