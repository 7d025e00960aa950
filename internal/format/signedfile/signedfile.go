package signedfile

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"mirnode/internal/base/seam"
	"mirnode/translog"
)

const (
	// slotBytes is the size of a slot of the file. A checkpoint with the longest possible log
	// name needs some 850 bytes.
	slotBytes = 1 << 10
	// maxBytes bounds what is read of the file: two slots for each of a thousand logs.
	maxBytes = 2_000 * slotBytes
	// syncEvery is the least time between two syncs.
	syncEvery = time.Second

	slotHeader = "mir-signed "
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// File is the open file. The zero value keeps nothing. One goroutine may call Keep while another runs
// SyncLoop.
type File struct {
	path  string
	file  *os.File              // nil: there is none, or it cannot be written
	Known map[string]Checkpoint // by the names of their logs, as Open found them
	at    int64                 // the local log's two slots
	slot  int64                 // the one to write next
	Size  uint64                // of the last checkpoint of the local log that the file has
	fault error                 // why it cannot be written at all

	written chan struct{} // capacity 1: there is something to sync
}

// Checkpoint is the content of a slot.
type Checkpoint struct {
	Size uint64 `json:"size"`
	Root []byte `json:"root"`
	Note string `json:"checkpoint"`
}

// Open opens the file, and creates it if there is none. origin is the name of the local log.
// Open never fails, since the store works without the file: Keep reports why it cannot be written.
func Open(path, origin string) *File {
	f := &File{path: path, Known: make(map[string]Checkpoint), written: make(chan struct{}, 1)}
	if path == "" {
		return f
	}
	file, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o600)
	if errors.Is(err, fs.ErrNotExist) && os.MkdirAll(filepath.Dir(path), 0o700) == nil {
		file, err = os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o600)
	}
	f.fault = err
	if err != nil {
		if file, err = os.Open(path); err != nil {
			return f
		}
	}
	if err := f.read(file, origin); err != nil && f.fault == nil {
		f.fault = err
	}
	if f.fault != nil {
		_ = file.Close() // it was only read
		return f
	}
	f.file = file
	return f
}

// Read returns the checkpoints in a file by the names of their logs, and changes nothing. It returns
// none if the file cannot be read.
func Read(path string) map[string]Checkpoint {
	f := &File{path: path, Known: make(map[string]Checkpoint)}
	if file, err := os.Open(path); err == nil {
		_ = f.read(file, "") // after an error, nothing is known
		_ = file.Close()     // it was only read
	}
	return f.Known
}

// read reads all slots, and finds those of the local log.
func (f *File) read(file io.Reader, origin string) error {
	data, err := io.ReadAll(io.LimitReader(file, maxBytes+1))
	if err != nil {
		return err
	}
	if len(data) > maxBytes || len(bytes.Trim(data, "\x00")) > 0 && !bytes.Contains(data, []byte(slotHeader)) {
		return fmt.Errorf("%s is a file of another kind", f.path)
	}
	f.at = -1
	for at := 0; at < len(data); at += slotBytes {
		name, c, ok := readSlot(data[at:min(at+slotBytes, len(data))])
		if !ok {
			continue
		}
		if held, known := f.Known[name]; !known || c.Size >= held.Size {
			f.Known[name] = c
			if name == origin {
				pair := int64(at) &^ (2*slotBytes - 1)
				f.at, f.slot, f.Size = pair, 1-(int64(at)-pair)/slotBytes, c.Size
			}
		}
	}
	if f.at < 0 {
		f.at = (int64(len(data)) + 2*slotBytes - 1) &^ (2*slotBytes - 1)
	}
	return nil
}

// Of returns the checkpoint of that log. Its signature was not verified.
func (c Checkpoint) Of(origin string) translog.Checkpoint {
	return translog.Checkpoint{Origin: origin, Size: c.Size, Root: translog.Hash(c.Root), Note: []byte(c.Note)}
}

// readSlot reads one slot; false for one that is empty or torn.
func readSlot(slot []byte) (origin string, c Checkpoint, ok bool) {
	rest, ours := bytes.CutPrefix(slot, []byte(slotHeader))
	sum, text, _ := bytes.Cut(rest, []byte(" "))
	text = bytes.TrimRight(text, " \n")
	if !ours || string(sum) != fmt.Sprintf("%08x", crc32.Checksum(text, castagnoli)) ||
		json.Unmarshal(text, &c) != nil || len(c.Root) != translog.HashSize {
		return "", c, false
	}
	origin, err := translog.NoteOrigin([]byte(c.Note))
	return origin, c, err == nil
}

// Keep writes a checkpoint of the local log. The committer calls it between the sync of the log and
// the first answer with the checkpoint.
func (f *File) Keep(c translog.Checkpoint) error {
	if f.file == nil || c.Size <= f.Size {
		return f.fault
	}
	text, err := json.Marshal(Checkpoint{Size: c.Size, Root: c.Root[:], Note: string(c.Note)})
	if err != nil {
		return err
	}
	slot := make([]byte, 0, slotBytes)
	slot = fmt.Appendf(slot, "%s%08x %s", slotHeader, crc32.Checksum(text, castagnoli), text)
	if len(slot) >= slotBytes {
		return fmt.Errorf("a checkpoint of %d bytes does not fit in %s", len(c.Note), f.path)
	}
	slot = append(slot, strings.Repeat(" ", slotBytes-1-len(slot))...)
	err = seam.Write(f.path, func() error {
		_, err := f.file.WriteAt(append(slot, '\n'), f.at+f.slot*slotBytes)
		return err
	})
	if err != nil {
		return err
	}
	f.slot, f.Size = 1-f.slot, c.Size
	select {
	case f.written <- struct{}{}:
	default:
	}
	return nil
}

// SyncLoop syncs what was written, until quit is closed.
func (f *File) SyncLoop(quit <-chan struct{}) {
	for {
		select {
		case <-quit:
			return
		case <-f.written:
		}
		_ = f.file.Sync() // a failure is no error: the next sync may succeed
		select {
		case <-quit:
			return
		case <-time.After(syncEvery):
		}
	}
}

// Close syncs and closes the file.
func (f *File) Close() error {
	if f.file == nil {
		return nil
	}
	return errors.Join(f.file.Sync(), f.file.Close())
}
