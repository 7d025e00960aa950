package backlog_test

import (
	"fmt"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"mirnode/protocol"
	"mirnode/store/internal/backlog"
	"mirnode/store/internal/envelope"
	"mirnode/store/kv"
)

// change runs a function in a transaction of a new file that has the backlog's buckets.
func change(t *testing.T, use func(tx kv.Tx, b backlog.Backlog)) {
	t.Helper()
	db, err := kv.OpenBolt(filepath.Join(t.TempDir(), "log.db"), time.Second)
	must(t, err)
	defer db.Close()
	must(t, db.Update(func(tx kv.Tx) error {
		for _, name := range backlog.Buckets() {
			_, err := tx.CreateBucket(name)
			must(t, err)
		}
		use(tx, backlog.In(tx, "log.db"))
		return nil
	}))
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// stored lists all keys and values, in hex.
func stored(tx kv.Tx) (lines []string) {
	for _, name := range backlog.Buckets() {
		_ = kv.Each(tx.Bucket(name), func(k, v []byte) error {
			lines = append(lines, fmt.Sprintf("%s %x=%x", name, k, v))
			return nil
		})
	}
	return lines
}

func TestQuarantinedBodyIsFoundByEachIndexAndLeavesNoKeyBehind(t *testing.T) {
	change(t, func(tx kv.Tx, b backlog.Backlog) {
		hash := [32]byte{1}
		must(t, b.Add(hash, &backlog.Body{
			Kind: protocol.KindAssertion, Log: 2, Index: 3, Since: 4, Next: 5, Wants: "issuer", ID: "own", Raw: []byte("{}"),
		}))
		must(t, b.AddPosition(hash, envelope.Position{Log: 2, Index: 3}))
		const want = `{"kind":"assertion","log":2,"index":3,"since":4,"next":5,"attempts":0,` +
			`"domain":"issuer","fingerprint":"","offers":"own"}` + "\n{}"
		if got := tx.Bucket([]byte("quarantine")).Get(hash[:]); string(got) != want {
			t.Errorf("stored %q, want %q", got, want)
		}
		_, err := b.Postpone(hash, time.UnixMilli(9), "another")
		must(t, err)
		if len(b.QuarantineDue(time.UnixMilli(8), 9, 9))+len(b.Wanting("issuer", "", [32]byte{}, 9)) > 0 {
			t.Error("it is still found as it was before it was postponed")
		}
		offering, err := b.Offering("own")
		must(t, err)
		for i, found := range [][][32]byte{
			b.QuarantineDue(time.UnixMilli(9), 9, 9), b.Wanting("another", "", [32]byte{}, 9), offering,
		} {
			if !slices.Equal(found, [][32]byte{hash}) {
				t.Errorf("search %d found %x", i, found)
			}
		}
		body, positions, err := b.Remove(hash)
		if err != nil || body.Attempts != 1 || len(positions) != 1 || stored(tx) != nil {
			t.Errorf("removed %+v at %v (%v), and left %q", body, positions, err, stored(tx))
		}
	})
}

func TestMissingBodyMovesInItsSchedule(t *testing.T) {
	change(t, func(tx kv.Tx, b backlog.Backlog) {
		m := backlog.Miss{Log: 2, Index: 3, Next: 4}
		must(t, b.AddMissing(m))
		must(t, b.Retry(m, 1, time.UnixMilli(0).Add(time.Hour)))
		page := backlog.MissingSchedule(func(int) time.Duration { return time.Minute }).After(time.UnixMilli(0))
		page.Read(b)
		if moved, err := page.MakeDue(b, time.UnixMilli(5)); err != nil || !moved || page.More() {
			t.Fatalf("moved: %t, more: %t, %v", moved, page.More(), err)
		}
		want := []string{
			"missing 000000020000000000000003=00000000000000010000000000000005",
			"missing due 0000000000000005000000020000000000000003=",
		}
		if got := stored(tx); !slices.Equal(got, want) {
			t.Errorf("stored %q, want %q", got, want)
		}
		m, _ = b.Missing(2, 3)
		if must(t, b.RemoveMissing(m)); stored(tx) != nil {
			t.Errorf("%q is left", stored(tx))
		}
	})
}
