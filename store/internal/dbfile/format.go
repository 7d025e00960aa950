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
			version := format.First - 1 // of an empty file
			if meta := tx.Bucket(MetaBucket); meta != nil {
				value := meta.Get(versionKey)
				if len(value) != 8 {
					return &kv.CorruptError{File: f.Path, Reason: "it has no format version"}
				}
				if version = binary.BigEndian.Uint64(value); version < format.First {
					return fmt.Errorf("%s has version %d, which no release wrote", f.Path, version)
				}
			}
			if version > newest {
				return fmt.Errorf("%w: %s has version %d, but this program supports up to %d",
					ErrNewerFormat, f.Path, version, newest)
			}
			if done = version == newest; done {
				return ErrNothingToDo
			}
			if err := format.Steps[version+1-format.First](tx); err != nil {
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
