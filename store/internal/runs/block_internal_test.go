package runs

import (
	"encoding/binary"
	"slices"
	"testing"
	"time"

	"mirnode/store/internal/indexkey"
)

// FuzzBlock gives its input the right checksum, since no other input gets past that. A block that opens
// must be safe to read, and must keep its rows and fences when it is written again.
func FuzzBlock(f *testing.F) {
	seed := func(key, value []byte) { f.Add(key, value) }
	var rows []indexkey.Entry
	for i := range uint64(4) {
		seed(encode(1, span{until: End()}, rows))
		key := indexkey.Key{IndexKey: i << (16 * i), At: indexkey.At(time.Unix(int64(i)<<20, int64(i)), i+1)}
		rows = append(rows, indexkey.Entry{Key: key, Attribute: i << 40})
	}
	seed(encode(2, span{rows[1].Key, rows[3].Key}, rows[1:3]))
	f.Fuzz(func(t *testing.T, key, value []byte) {
		if content := len(value) - sumBytes; content >= 0 {
			value = binary.BigEndian.AppendUint32(slices.Clone(value[:content]), checksum(key, value[:content]))
		}
		var b, again block
		if b.open(key, value) != nil {
			return
		}
		entries := b.entries(0)
		for _, e := range entries {
			if i := b.search(e.Key); i > len(entries) {
				t.Fatalf("a search found row %d of %d", i, len(entries))
			}
		}
		if err := again.open(encode(1, b.span, entries)); err != nil {
			t.Fatalf("the block does not open after it was written again: %v", err)
		}
		if got := again.entries(0); again.span != b.span || !slices.Equal(got, entries) {
			t.Fatalf("written again, the block has %v in %v, want %v in %v", got, again.span, entries, b.span)
		}
	})
}
