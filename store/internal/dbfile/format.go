package dbfile

import (
	"encoding/binary"
	"errors"
	"fmt"

	"mirnode/store/kv"
)

// Step upgrades a file's contents to the next format version, within the transaction that it gets.
type Step func(tx kv.Tx) error

// MetaBucket has the format's version, and other single values.
var MetaBucket = []byte("meta")

var versionKey = []byte("version")

// Format is the history of a file's format. The first step fills an empty file in the version that
// release e69e753 had; each further one leads to the next version.
type Format struct {
	First uint64
	Steps []Step
}

func (f Format) newest() uint64 { return f.First + uint64(len(f.Steps)) - 1 }

// Upgrade runs the steps from the file's version on, each in a transaction of its own, so that a
// crash leaves a known version. It refuses versions outside of the format's history.
func (f *File) Upgrade(format Format) error {
	newest := format.newest()
	for {
		done := false
		err := f.Write(func(tx kv.Tx) error {
			version, err := f.CheckVersion(tx, format)
			if err != nil {
				return err
			}
			if done = version == newest; done {
				return ErrNothingToDo
			}
			err = format.Steps[version+1-format.First](tx)
			if errors.Is(err, ErrUnfinished) {
				return nil
			}
			if err != nil {
				return fmt.Errorf("upgrading %s from version %d: %w", f.Path, version, err)
			}
			return tx.Bucket(MetaBucket).Put(versionKey, Number(version+1))
		})
		if done {
			return nil
		}
		if err != nil {
			return err
		}
	}
}

// CheckVersion returns the file's version, and refuses one outside of the format's history. An empty
// file has the version before the first.
func (f *File) CheckVersion(tx kv.Tx, format Format) (uint64, error) {
	if tx.Bucket(MetaBucket) == nil {
		return format.First - 1, nil
	}
	version := Version(tx)
	switch {
	case version == 0:
		return 0, &kv.CorruptError{File: f.Path, Reason: "it has no format version"}
	case version < format.First:
		return 0, fmt.Errorf("%s has version %d, %w", f.Path, version, ErrOlderFormat)
	case version > format.newest():
		return 0, fmt.Errorf("%w: %s has version %d, but this program supports up to %d",
			ErrNewerFormat, f.Path, version, format.newest())
	}
	return version, nil
}

// Version returns the version of a file that is not empty, or 0 if it cannot be read.
func Version(tx kv.Tx) uint64 {
	if value := tx.Bucket(MetaBucket).Get(versionKey); len(value) == 8 {
		return binary.BigEndian.Uint64(value)
	}
	return 0
}

// Outdated reports whether Upgrade would change a file that an earlier version has written. It
// writes nothing, and leaves it to Upgrade to report a damaged version.
func (f *File) Outdated(format Format) (outdated bool, err error) {
	err = f.View(func(tx kv.Tx) error {
		if meta := tx.Bucket(MetaBucket); meta != nil {
			value := meta.Get(versionKey)
			outdated = len(value) == 8 && binary.BigEndian.Uint64(value) < format.newest()
		}
		return nil
	})
	return outdated, err
}

// ErrNothingToDo rolls back a transaction that found nothing to write.
var ErrNothingToDo = errors.New("nothing to do")

// ErrUnfinished has the work of a [Step] committed, and the step called again. The step notes its progress.
var ErrUnfinished = errors.New("the step needs another transaction")

// ErrOlderFormat completes the error about a version before the first of a format.
var ErrOlderFormat = errors.New("which no release wrote")
