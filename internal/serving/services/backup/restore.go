package backup

import (
	"archive/tar"
	"bufio"
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"filippo.io/age"
	"github.com/klauspost/compress/zstd"

	"mirnode/internal/base/atomicfile"
	"mirnode/internal/format/damage"
	"mirnode/store/kv"
)

// ErrEncrypted means that a backup needs an identity of age.
var ErrEncrypted = errors.New("the backup is encrypted")

// Open returns the archive in a backup's file. identities is the text of age's key file, or "".
func Open(file io.Reader, identities string) (io.Reader, error) {
	buffered := bufio.NewReader(file)
	if start, _ := buffered.Peek(4); string(start) != "age-" {
		return buffered, nil
	}
	if identities == "" {
		return nil, ErrEncrypted
	}
	keys, err := age.ParseIdentities(strings.NewReader(identities))
	if err != nil {
		return nil, errors.New("this file is not an age private key, which has a line that begins with AGE-SECRET-KEY")
	}
	return age.Decrypt(buffered, keys...)
}

// Unpack writes a backup's files into a new folder, and checks them. Damage with which a node can run is
// reported, and is no error.
func Unpack(ctx context.Context, archive io.Reader, dir string, want Expect) (Report, error) {
	if err := os.MkdirAll(filepath.Join(dir, filepath.Dir(LogFile)), 0o700); err != nil {
		return Report{}, err
	}
	err := unpack(ctx, archive, dir)
	if _, ofDisk := errors.AsType[*os.PathError](err); err != nil && !ofDisk && ctx.Err() == nil {
		err = fmt.Errorf("the file is truncated, damaged, or not a backup: %w", err)
	}
	if err != nil {
		return Report{}, err
	}
	if own := filepath.Join(dir, KeyFile); exists(own) {
		want.KeyPath = own
	}
	return checkUsable(ctx, dir, want)
}

func unpack(ctx context.Context, compressed io.Reader, dir string) error {
	plain, err := zstd.NewReader(compressed)
	if err != nil {
		return err
	}
	defer plain.Close()
	for archive, sums := tar.NewReader(plain), ""; ; {
		header, err := archive.Next()
		switch err = cmp.Or(ctx.Err(), err); {
		case err != nil:
			return err
		case header.Name == sumsFile:
			if listed, err := io.ReadAll(io.LimitReader(archive, 4<<10)); string(listed) != sums {
				return cmp.Or(err, errors.New("a checksum is wrong"))
			}
			return nil
		case header.Name != KeyFile && !slices.Contains(databases, header.Name):
			return fmt.Errorf("the archive contains the unknown file %q", header.Name)
		}
		sum := sha256.New()
		err = atomicfile.Write(filepath.Join(dir, header.Name), 0o600, func(w io.Writer) error { //nolint:gosec // a known name
			_, err := io.CopyN(io.MultiWriter(w, sum), archive, header.Size)
			return err
		})
		if err != nil {
			return err
		}
		sums += fmt.Sprintf("%x  %s\n", sum.Sum(nil), header.Name)
	}
}

// exists also counts a link whose target is missing, because its disk may only be unmounted.
func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}

// Both are in the data folder, which may be a mount point, and all that its user can write.
const stagingDir, swappingFile = ".restore", "restore-unfinished"

// Interrupted reports whether a data folder is half restored. No node may start from it.
func Interrupted(dir string) bool { return exists(filepath.Join(dir, swappingFile)) }

// Restore checks a backup, and only then puts it in the place of a stopped node's data. It deletes nothing: it returns
// the folder with what was there, or "". The error is kv.ErrLocked if the node runs.
func Restore(ctx context.Context, archive io.Reader, dir string, want Expect) (_ Report, replaced string, _ error) {
	switch lock, err := openIfThere(dir, LogFile); { // a damaged or missing file has no node either
	case errors.Is(err, kv.ErrLocked):
		return Report{}, "", err
	case err == nil:
		defer lock.Close() //nolint:errcheck // it is not written
	}
	staging := filepath.Join(dir, stagingDir)
	if err := os.RemoveAll(staging); err != nil {
		return Report{}, "", err
	}
	defer os.RemoveAll(staging) //nolint:errcheck // the next restore tries again
	report, err := Unpack(ctx, archive, staging, want)
	if err != nil {
		return report, "", fmt.Errorf("nothing was replaced: %w", err)
	}
	if err := atomicfile.WriteFile(filepath.Join(dir, RestoredFile), []byte(report.Origin), 0o600); err != nil {
		return report, "", err
	}
	if err := atomicfile.WriteFile(filepath.Join(dir, UnseenFile), nil, 0o600); err != nil {
		return report, "", err
	}
	replaced = filepath.Join(dir, replacedPrefix+time.Now().UTC().Format(stamp))
	if err = swap(dir, staging, replaced); os.Remove(replaced) == nil {
		replaced = "" // it was empty
	}
	return report, replaced, err
}

func swap(dir, staging, replaced string) error {
	mark, names := filepath.Join(dir, swappingFile), []string{AccountsFile, AuditFile, FeedFile, filepath.Dir(LogFile)}
	if exists(filepath.Join(staging, KeyFile)) {
		names = append(names, KeyFile)
	}
	names = append(names, copyFile) // its mark is about the data that is replaced
	names = append(names, damage.KeptFiles(dir)...)
	if err := errors.Join(os.Mkdir(replaced, 0o700), atomicfile.WriteFile(mark, nil, 0o600)); err != nil {
		return err
	}
	for _, move := range [][2]string{{dir, replaced}, {staging, dir}} {
		for _, name := range names {
			err := os.Rename(filepath.Join(move[0], name), filepath.Join(move[1], name))
			if err != nil && !errors.Is(err, os.ErrNotExist) {
				return err
			}
		}
		if err := atomicfile.SyncDir(move[1]); err != nil {
			return err
		}
	}
	return os.Remove(mark)
}
