package store_test

import (
	"encoding/binary"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"mirnode/protocol"
	"mirnode/store"
)

// lossy is a store of 600 claims that is closed: the folder, and its log.db as it was when half of
// them were there.
func lossy(t *testing.T) (dir string, older []byte) {
	t.Helper()
	dir = t.TempDir()
	for half := range uint64(2) {
		s, err := store.Open(dir, withLog(crashOptions))
		if err != nil {
			t.Fatal(err)
		}
		var claims []*protocol.Claim
		for id := range uint64(300) {
			claims = append(claims, crashClaim(half*300+id).claim(t))
		}
		mustAppend(t, s, claims[:299]...)
		mustAppend(t, s, claims[299])
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}
		if half == 0 {
			older = readFile(t, filepath.Join(dir, "log.db"))
		}
	}
	holds(t, dir, 600) // a start flushes what is too much for memory
	return dir, older
}

func readFile(t *testing.T, path string) []byte {
	t.Helper()
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return data
}

func writeFile(t *testing.T, path string, data []byte) {
	t.Helper()
	if err := os.WriteFile(path, data, 0o600); err != nil {
		t.Fatal(err)
	}
}

// refused opens a store that must not open, whose error must have all these words.
func refused(t *testing.T, dir string, words ...string) {
	t.Helper()
	s, err := store.Open(dir, withLog(crashOptions))
	if err == nil {
		t.Fatalf("it opens, with %d records", s.Stats().LastSeq)
	}
	if _, ok := errors.AsType[*store.CorruptError](err); !ok {
		t.Errorf("%v is no CorruptError", err)
	}
	for _, word := range append(words, "log.db") {
		if !strings.Contains(err.Error(), word) {
			t.Errorf("%q does not say %q", err, word)
		}
	}
}

// holds opens the store, and sees whether it has so many records.
func holds(t *testing.T, dir string, records uint64) {
	t.Helper()
	s, err := store.Open(dir, withLog(crashOptions))
	if err != nil {
		t.Fatal(err)
	}
	if got := s.Stats().LastSeq; got != records {
		t.Errorf("%d records, want %d", got, records)
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
}

// An index that knows records which the log lacks is what is left of them: nothing goes on as if
// they had never been.
func TestAnOlderLogIsRefused(t *testing.T) {
	dir, older := lossy(t)
	log, index := filepath.Join(dir, "log.db"), filepath.Join(dir, "index.db")
	newer := readFile(t, log)

	writeFile(t, log, older)
	refused(t, dir, "records are missing", "record 300", "remove index.db")
	refused(t, dir, "records are missing") // it does not wear off
	writeFile(t, log, newer)
	holds(t, dir, 600)

	// A copy may lack the index; who removes it takes the log as it is.
	indexed := readFile(t, index)
	writeFile(t, log, older)
	if err := os.Remove(index); err != nil {
		t.Fatal(err)
	}
	holds(t, dir, 300)

	// The older log has gone on another way meanwhile.
	s := open(t, dir, withLog(crashOptions))
	var claims []*protocol.Claim
	for id := range uint64(400) {
		claims = append(claims, crashClaim(5_000+id).claim(t))
	}
	mustAppend(t, s, claims...)
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	writeFile(t, index, indexed)
	refused(t, dir, "differs from the one in index.db", "remove index.db")

	if err := os.Remove(log); err != nil {
		t.Fatal(err)
	}
	refused(t, dir, "missing", "remove index.db")
}

// A log that replaces another one which had more records is a mistake. A full one beside the index
// of a new one is a restored copy.
func TestAnotherLogWithLessIsRefused(t *testing.T) {
	dir, _ := lossy(t)
	small := t.TempDir()
	s := open(t, small, withLog(crashOptions))
	mustAppend(t, s, crashClaim(1).claim(t))
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	holds(t, small, 1)
	log, newLog := filepath.Join(dir, "log.db"), filepath.Join(small, "log.db")
	full, empty := readFile(t, log), readFile(t, newLog)
	writeFile(t, log, empty)
	refused(t, dir, "not the log", "remove index.db")
	writeFile(t, newLog, full)
	holds(t, small, 600)
}

// bbolt goes on from the older of its two headers when the newer one is bad, and the last commit is
// gone.
func TestADamagedHeader(t *testing.T) {
	dir, _ := lossy(t)
	log, index := filepath.Join(dir, "log.db"), filepath.Join(dir, "index.db")
	whole, indexed := readFile(t, log), readFile(t, index)
	const page, meta, transaction = 4096, 16, 48
	newest := 0
	if number := func(p int) uint64 { return binary.NativeEndian.Uint64(whole[p*page+meta+transaction:]) }; number(1) > number(0) {
		newest = page
	}
	damage := func(change func(data []byte)) {
		data := append([]byte(nil), whole...)
		change(data)
		writeFile(t, log, data)
		writeFile(t, index, indexed)
	}
	for at := range 64 { // any byte of it: it is known by the checksum
		if at%16 != 0 && !*thorough {
			continue
		}
		damage(func(data []byte) { data[newest+meta+at] ^= byte(at*37) | 1 })
		holds(t, dir, 600)
	}
	for _, zeroed := range []int{newest, page - newest} { // there is no telling which of the two it was
		damage(func(data []byte) { clear(data[zeroed : zeroed+page]) })
		refused(t, dir, "header", "remove index.db")
		refused(t, dir, "header")
	}
	if err := os.Remove(index); err != nil {
		t.Fatal(err)
	}
	holds(t, dir, 600)
	holds(t, dir, 600) // and the header is good again

	// A power cut may leave a header half written. Its commit was never answered.
	damage(func(data []byte) { copy(data[newest+meta+transaction+8:], "cut off!") })
	if err := os.Remove(index); err != nil { // in which a closed store notes its last record
		t.Fatal(err)
	}
	holds(t, dir, 599)
	holds(t, dir, 599)
}
