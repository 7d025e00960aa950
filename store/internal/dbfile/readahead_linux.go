package dbfile

import (
	"os"

	"golang.org/x/sys/unix"

	"mirnode/store/kv"
)

// adviceBytes is what Linux reads for one piece of advice with its default settings.
const adviceBytes = 128 << 10

// ReadAhead has the operating system read the whole file in order, until stop returns true. bbolt turns
// read-ahead off, so each page that is not cached would otherwise be a read of its own. It does nothing
// for a database, or for a file that would fill more than half of the memory.
func (f *File) ReadAhead(stop func() bool) {
	var system unix.Sysinfo_t
	if _, shared := f.DB.(kv.Shared); shared || unix.Sysinfo(&system) != nil {
		return
	}
	size := f.Size()
	if uint64(size)/uint64(system.Unit) > uint64(system.Totalram)/2 { //nolint:unconvert // it has 32 bits elsewhere
		return
	}
	file, err := os.Open(f.Path)
	if err != nil {
		return
	}
	defer file.Close() //nolint:errcheck // nothing was written
	for at := int64(0); at < size && !stop(); at += adviceBytes {
		if unix.Fadvise(int(file.Fd()), at, adviceBytes, unix.FADV_WILLNEED) != nil {
			return
		}
	}
}
