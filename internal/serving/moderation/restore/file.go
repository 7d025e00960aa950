package restore

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"mirnode/internal/base/atomicfile"
	"mirnode/internal/base/seam"
)

// spareLines is how many outdated lines a file may have, beyond one for each entry, before it is
// rewritten without them.
const spareLines = 1_000

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// file is the copy of the journal outside the data folder.
type file struct {
	path    string
	lines   int
	damaged bool // a whole line was unreadable
	// appendable is false if the file is missing, ends in a torn line, or has missed a write.
	appendable bool
	// unreadable is why the file could not be read. Such a file is never replaced, since it may hold
	// the only copy of some entries.
	unreadable error
}

// current reports whether a file with these entries has missed no write, as far as it can show: it is
// whole, it ends with a clean stop, and a later run could have added to it.
func (f *file) current(found entries) bool {
	stop := found[stopKey].State
	return !f.damaged && stop != "" && stop == found[markKey].State && f.replaceable()
}

// read returns all entries that can be read. A last line without its newline is the remains of a
// crash, and was never acknowledged to anybody.
func (f *file) read() entries {
	*f = file{path: f.path}
	text, err := os.ReadFile(f.path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		f.unreadable = err
	}
	found, torn := f.parse(text)
	f.appendable = err == nil && !torn && !f.damaged
	return found
}

// parse returns the entries in the file's text, and reports whether its last line is torn.
func (f *file) parse(text []byte) (found entries, torn bool) {
	found = entries{}
	for line := range bytes.Lines(text) {
		f.lines++
		line, whole := bytes.CutSuffix(line, []byte("\n"))
		sum, value, _ := bytes.Cut(line, []byte(" "))
		var e entry
		switch {
		case !whole:
			torn = true
		case string(sum) != checksum(value) || json.Unmarshal(value, &e) != nil:
			f.damaged = true
		default:
			found.add(e)
		}
	}
	return found, torn
}

func checksum(value []byte) string { return fmt.Sprintf("%08x", crc32.Checksum(value, castagnoli)) }

// write adds the fresh entries, and returns when they are safe on disk. If it cannot append, if
// most lines are outdated, or if a line has to go, it replaces the file atomically with all entries.
func (f *file) write(fresh, all entries) error {
	if f.unreadable != nil {
		return f.unreadable
	}
	mayAppend := f.appendable && f.lines <= 2*len(all)+spareLines && !fresh.endErasedTime()
	if mayAppend && f.append(fresh) == nil {
		return nil
	}
	err := os.MkdirAll(filepath.Dir(f.path), 0o700)
	if err == nil {
		err = atomicfile.Write(f.path, 0o600, func(w io.Writer) error { return writeLines(w, all) })
	}
	f.appendable, f.lines = err == nil, len(all)
	return err
}

// replaceable reports whether the file could be written anew, without writing it.
func (f *file) replaceable() bool {
	if f.unreadable != nil || os.MkdirAll(filepath.Dir(f.path), 0o700) != nil {
		return false
	}
	probe, err := os.CreateTemp(filepath.Dir(f.path), atomicfile.Unfinished)
	if err != nil {
		return false
	}
	_, err = probe.WriteString("\n")
	return errors.Join(err, probe.Close(), os.Remove(probe.Name())) == nil
}

// append opens the file each time, so that it notices a file that was deleted.
func (f *file) append(fresh entries) error {
	out, err := os.OpenFile(f.path, os.O_WRONLY|os.O_APPEND, 0)
	if err != nil {
		return err
	}
	f.lines += len(fresh)
	err = seam.Write(f.path, func() error { return writeLines(out, fresh) })
	return errors.Join(err, out.Sync(), out.Close())
}

func writeLines(w io.Writer, list entries) error {
	buffered := bufio.NewWriter(w)
	for _, e := range list.sorted() {
		value := e.encode()
		_, _ = fmt.Fprintf(buffered, "%s %s\n", checksum(value), value) // Flush returns the error
	}
	return buffered.Flush()
}
