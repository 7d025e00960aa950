package store_test

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"mirnode/store"
)

// Damage of the index that a flush meets has it rebuilt, though the damage is such that bbolt
// cannot even take its transaction back. The store can be closed after that: it leaves the damaged
// file alone.
func TestDamageFoundByAFlush(t *testing.T) {
	for name, damage := range map[string]func(data []byte, page int) bool{
		"every page but the header": func(_ []byte, page int) bool { return page >= 2 },
		"every page":                func([]byte, int) bool { return true },
		"leaves":                    func(data []byte, page int) bool { return page >= 2 && data[page*4096+8] == 2 },
	} {
		t.Run(name, func(t *testing.T) {
			dir, claims := damagedStore(t, "index.db", func(data []byte) []byte { return data })
			s, seen := watched(t, dir)
			path := filepath.Join(dir, "index.db")
			data, err := os.ReadFile(path)
			if err != nil {
				t.Fatal(err)
			}
			for page := range usedPages(data) {
				if damage(data, page) {
					copy(data[page*4096+8:(page+1)*4096], bytes.Repeat([]byte{0xff}, 4096))
				}
			}
			file, err := os.OpenFile(path, os.O_WRONLY, 0)
			if err != nil {
				t.Fatal(err)
			}
			// in place: the store has it mapped
			if _, err := file.WriteAt(data, 0); err != nil || file.Close() != nil {
				t.Fatal(err)
			}
			for id := uint64(10_000); id < 10_200; id++ {
				if _, err := s.AppendClaim(t.Context(), made{id: id}.claim(t), store.Provenance{}); err != nil && !errors.Is(err, store.ErrIndexing) {
					t.Fatal(err)
				}
			}
			seen.await("the index has been rebuilt")
			for _, claim := range claims {
				if _, err := s.Claim(t.Context(), claim.SigHash()); err != nil {
					t.Fatal(err)
				}
			}
		})
	}
}
