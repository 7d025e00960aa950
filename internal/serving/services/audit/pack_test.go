package audit_test

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"slices"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/internal/serving/services/audit"
	"mirnode/internal/testkit/testtier"
	"mirnode/store/kv"
)

const segment = 8192

// lookUp is the row of a platform's look-up with an API key.
func lookUp(random *rand.Rand) audit.Row {
	return audit.Row{
		Category: audit.API, Method: "GET", Route: "/assertions", Status: 200, Request: fmt.Sprintf("%016x", random.Uint64()),
		Client: netip.MustParseAddr("192.0.2.7"), Organisation: "org_5d41402abc4b2a76b9719d911017c592",
		Issuer: "issuer_0f5cb7a2d7b7e2b44b7fb2c6a1c6ad4e", Key: "key_7d793037a0760186", Name: "Harbour News", Domain: "news.example",
	}
}

func TestALookUpTakesLittleSpace(t *testing.T) {
	testtier.Long(t)
	inWorld(t, func(t *testing.T, w *world) {
		random := rand.New(rand.NewPCG(1, 1))
		fill := func(segments int) int64 {
			for i := range segments * segment {
				w.ahead.Add(int64(200 * time.Millisecond))
				if w.Add(lookUp(random)); i%512 == 511 {
					w.pass(0)
				}
			}
			return w.DB().Size()
		}
		before := fill(2) // the loose rows of the open segment reuse their pages from here on
		each := (fill(4) - before) / (4 * segment)
		if t.Logf("a row takes %d bytes", each); each > 150 {
			t.Errorf("a row takes %d bytes, want at most 150", each)
		}
	})
}

// mixedRows adds rows of three accounts, one of which is rare.
func (w *world) mixedRows(count int) {
	for i := range count {
		account := fmt.Sprint("acc_", i%2)
		if i%1000 == 7 {
			account = "acc_rare"
		}
		w.Add(audit.Row{Account: account})
	}
}

func sequencesOf(rows []client.ProvenRow) (sequences []uint64) {
	for _, row := range rows {
		sequences = append(sequences, parsed(row).Event.Sequence)
	}
	return sequences
}

// checkDeletions deletes the rare account's rows among the first segment's, and then lets all expire.
func (w *world) checkDeletions(count int) {
	w.t.Helper()
	rare := sequencesOf(w.read(audit.Query{Of: []string{"acc_rare"}}))
	if want := []uint64{7, 1007, 2007, 3007, 4007, 5007, 6007, 7007, 8007}; !slices.Equal(rare, want) {
		w.t.Errorf("the rare account has the rows %v, want %v", rare, want)
	}
	w.must(w.Forget(w.t.Context(), "acc_rare"))
	w.pass(25 * time.Hour)
	w.proved(count - len(rare))
	if got := w.read(audit.Query{Of: []string{"acc_0"}, Newest: true}); len(got) != count/2 {
		w.t.Errorf("another account has %d rows afterwards, want %d", len(got), count/2)
	}
	w.pass(audit.DefaultKeep)
	w.must(w.DB().View(func(tx kv.Tx) error {
		for _, bucket := range []string{"rows", "terms"} {
			if key, _ := tx.Bucket([]byte(bucket)).Cursor().First(); key != nil {
				w.t.Errorf("after all rows have expired, %s still has the key %x", bucket, key)
			}
		}
		return nil
	}))
}

func TestPackedRowsKeepTheirProofsAndCanBeDeleted(t *testing.T) {
	testtier.Long(t)
	inWorld(t, func(_ *testing.T, w *world) {
		w.mixedRows(segment + 100)
		w.checkDeletions(segment + 100)
	})
}

// The file is rewritten as version 1 wrote it: loose rows, each with its own keys.
func TestAFileOfVersion1(t *testing.T) {
	testtier.Scenario(t)
	inWorld(t, func(_ *testing.T, w *world) {
		w.mixedRows(segment + 100)
		w.pass(25 * time.Hour)
		rows := w.read(audit.Query{Proofs: true})
		w.must(w.DB().Update(func(tx kv.Tx) error {
			stored, terms := tx.Bucket([]byte("rows")), tx.Bucket([]byte("terms"))
			for _, bucket := range []kv.Bucket{stored, terms} {
				for _, key := range keysOf(bucket) {
					w.must(bucket.Delete(key))
				}
			}
			for i, row := range rows {
				term := sha256.Sum256([]byte(parsed(row).User.ID))
				at := binary.BigEndian.AppendUint64(nil, uint64(parsed(row).Time.UnixMilli()))
				value := slices.Concat(at, term[:16], make([]byte, 16), row.Proof.Salt, []byte(row.Row))
				w.must(stored.Put(binary.BigEndian.AppendUint64(nil, uint64(i)), value))
				if i < segment {
					w.must(terms.Put(binary.BigEndian.AppendUint16(slices.Concat(make([]byte, 4), term[:16]), uint16(i)), nil))
				}
			}
			return tx.Bucket([]byte("meta")).Put([]byte("format"), []byte("1"))
		}))
		w.must(w.Close())
		w.open()
		w.checkDeletions(segment + 100)
	})
}

func keysOf(bucket kv.Bucket) (keys [][]byte) {
	c := bucket.Cursor()
	for key, _ := c.First(); key != nil; key, _ = c.Next() {
		keys = append(keys, bytes.Clone(key))
	}
	return keys
}

func TestADamagedPackCostsOnlyItsOwnRows(t *testing.T) {
	testtier.Long(t)
	inWorld(t, func(t *testing.T, w *world) {
		w.mixedRows(segment)
		w.pass(25 * time.Hour)
		w.must(w.DB().Update(func(tx kv.Tx) error {
			rows := tx.Bucket([]byte("rows"))
			key := keysOf(rows)[3]
			pack := bytes.Clone(rows.Get(key))
			pack[len(pack)/2] ^= 1
			return rows.Put(key, pack)
		}))
		w.proved(segment - 32)
		w.pass(audit.DefaultKeep)
		w.must(w.DB().View(func(tx kv.Tx) error {
			if left := keysOf(tx.Bucket([]byte("rows"))); len(left) > 0 {
				t.Errorf("after all rows have expired, the keys %x are left, want none", left)
			}
			return nil
		}))
	})
}
