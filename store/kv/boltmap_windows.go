package kv

import (
	"encoding/binary"
	"os"
)

// mapBytes lets the memory map grow with the data, because Windows extends a file to the size of
// its map.
const mapBytes = 0

// paddedBytes is the size that release a419a0c0 gave to every file.
const paddedBytes = 64 << 30

// trimPadding cuts such a file down to the pages that it uses. Windows refuses that while another
// process has the file mapped. After any failure the file is merely as large as before.
func trimPadding(path string) {
	if info, err := os.Stat(path); err != nil || info.Size() != paddedBytes {
		return
	}
	file, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return
	}
	defer file.Close() //nolint:errcheck // no data is written
	b := &Bolt{path: path, file: file, page: pageBytes}
	if meta, _ := b.newestHeader(); meta != nil {
		_ = file.Truncate(int64(binary.NativeEndian.Uint64(meta[boltPages:])) * b.page)
	}
}
