package store_test

import (
	"bytes"
	"encoding/binary"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"mirnode/protocol"
	"mirnode/store"
	"mirnode/store/kv"
	"mirnode/translog"
)

// wantProof checks that a proof commits to a claim, at an index among so many new claims of its request.
func wantProof(t *testing.T, held store.HeldClaim, proof store.PrivateProof, index, size uint64) {
	t.Helper()
	succeed(t, proof.Err)
	entry, err := protocol.ParseEntry(proof.Receipt.Entry)
	succeed(t, err, translog.CheckCommitment(entry.Record, protocol.Commitment(held.Salt, held.RecordHash), proof.List))
	if entry.Kind != protocol.KindPrivateClaim {
		t.Errorf("the entry has the kind %s, want %s", entry.Kind, protocol.KindPrivateClaim)
	}
	if list := proof.List; (list == nil) != (size == 1) || (list != nil && (list.Index != index || list.Size != size)) {
		t.Errorf("the claim has the path %+v, want that of index %d of %d", list, index, size)
	}
}

// rowsIn counts the rows of a bucket in the log.db of a closed store.
func rowsIn(t *testing.T, dir, bucket string) (rows int) {
	t.Helper()
	changeLogDB(t, dir, func(tx kv.Tx) error {
		return kv.Each(tx.Bucket([]byte(bucket)), func(_, _ []byte) error {
			rows++
			return nil
		})
	})
	return rows
}

// changeLogDB runs a transaction on the log.db of a closed store, on the engine under test.
func changeLogDB(t *testing.T, dir string, change func(kv.Tx) error) {
	t.Helper()
	server, err := serverOf(dir)
	succeed(t, err)
	if server != nil {
		succeed(t, server.DB("log", 0).Update(change))
		return
	}
	db, err := kv.OpenBolt(filepath.Join(dir, "log.db"), 0)
	succeed(t, err)
	succeed(t, db.Update(change), db.Close())
}

func TestTheNewClaimsOfARequestShareAnEntry(t *testing.T) {
	ctx, dir, options := t.Context(), t.TempDir(), withLog(store.Options{})
	s := open(t, dir, options)
	run := runOf(s, store.EventsRun, "nightly")
	send := func(run *store.RunRequest, wantEntries uint64, numbers ...int) []store.PrivateResult {
		t.Helper()
		results, err := s.AppendPrivate(ctx, "shop", run, purchases(t, numbers...))
		succeed(t, err)
		if local, _ := s.Own(); local.Size != wantEntries {
			t.Errorf("after the claims %v, the log has %d entries, want %d", numbers, local.Size, wantEntries)
		}
		return results
	}
	want := func(results []store.PrivateResult, positions ...[2]uint64) {
		t.Helper()
		for i, at := range positions {
			wantProof(t, results[i].HeldClaim, results[i].PrivateProof, at[0], at[1])
		}
	}
	erase := func(result store.PrivateResult) {
		t.Helper()
		trace, err := s.TraceAnyPrivate(ctx, result.IDHash)
		succeed(t, err, only(s.ErasePrivate(ctx, []store.PrivateTrace{trace, trace})))
	}
	wantLists := func(when string, lists int) {
		t.Helper()
		succeed(t, s.Close())
		if rows := rowsIn(t, dir, "private lists"); rows != 2*lists {
			t.Errorf("%s, the lists have %d rows, want %d", when, rows, 2*lists)
		}
		s = open(t, dir, options)
	}

	first := send(nil, 1, 1, 2, 1, 3)
	want(first, [2]uint64{0, 3}, [2]uint64{1, 3}, [2]uint64{0, 3}, [2]uint64{2, 3})
	want(send(nil, 2, 2, 4), [2]uint64{1, 3}, [2]uint64{0, 1})
	second := send(run, 3, 5, 4, 6, 7)
	want(second, [2]uint64{0, 3}, [2]uint64{0, 1}, [2]uint64{1, 3}, [2]uint64{2, 3})
	wantLists("after two lists and a single claim", 2)

	erase(first[0])
	erase(first[1])
	erase(second[0])
	want(send(nil, 6, 3, 7, 4), [2]uint64{2, 3}, [2]uint64{2, 3}, [2]uint64{0, 1})
	undo, err := s.TraceUndo(ctx, "shop", run.ID)
	succeed(t, err, only(s.RepeatUndo(ctx, undo)))
	wantLists("after the undo of one list", 1)
	want(send(nil, 7, 3), [2]uint64{2, 3})

	erase(first[3])
	wantLists("after the erasure of the last claim", 0)
	if err := s.ProvePrivate(ctx, first[3].HeldClaim)[0].Err; !errors.Is(err, store.ErrNotConfirmed) {
		t.Errorf("proving a claim that has been erased since it was read gives %v, want ErrNotConfirmed", err)
	}
	succeed(t, s.Check(ctx))
}

func TestAVersion10StoreGetsLists(t *testing.T) {
	ctx, dir, options := t.Context(), t.TempDir(), withLog(store.Options{})
	s := open(t, dir, options)
	run := runOf(s, store.EventsRun, "nightly")
	old, err := s.AppendPrivate(ctx, "shop", run, purchases(t, 1))
	succeed(t, err, s.Close())
	changeLogDB(t, dir, func(tx kv.Tx) error {
		ids := tx.Bucket([]byte("private ids"))
		key, event := ids.Cursor().First()
		key, event = bytes.Clone(key), bytes.Clone(event)
		return errors.Join(
			ids.Delete(key), ids.Put(key[1:], event),
			tx.Bucket([]byte("meta")).Put([]byte("version"), binary.BigEndian.AppendUint64(nil, 10)),
		)
	})

	s = open(t, dir, options)
	results, err := s.AppendPrivate(ctx, "shop", nil, purchases(t, 1, 2, 3))
	succeed(t, err)
	wantProof(t, old[0].HeldClaim, results[0].PrivateProof, 0, 1)
	wantProof(t, results[2].HeldClaim, results[2].PrivateProof, 1, 2)
	succeed(t, only(s.PrivateClaim(ctx, "shop", old[0].IDHash)), s.Check(ctx))

	undo, err := s.TraceUndo(ctx, "shop", run.ID)
	succeed(t, err, only(s.RepeatUndo(ctx, undo)), s.Close())
	for _, bucket := range []string{"private claims", "private events", "private ids"} {
		if rows := rowsIn(t, dir, bucket); rows != 2 {
			t.Errorf("after the undo of the older claim, %s has %d rows, want 2", bucket, rows)
		}
	}
}

func TestPrivateClaimsAreFoundInEverySegmentOfTheIDs(t *testing.T) {
	const turn, round = 4096, 256 * 4096
	ctx, dir, options := t.Context(), t.TempDir(), withLog(store.Options{})
	var stored []store.PrivateResult
	for i, next := range []uint64{turn - 2, round - turn - 2, round - 2, 20*round + 7*turn, 0} {
		s := open(t, dir, options)
		results, err := s.AppendPrivate(ctx, "shop", nil, purchases(t, numbersFrom(3*i, 3)...))
		succeed(t, err)
		stored = append(stored, results...)
		for _, result := range stored {
			if held, err := s.PrivateClaim(ctx, "shop", result.IDHash); err != nil || held.Seq != result.Seq {
				t.Errorf("after %d lists, the look-up of claim %d gives claim %d, %v", i+1, result.Seq, held.Seq, err)
			}
		}
		succeed(t, s.Close())
		changeLogDB(t, dir, func(tx kv.Tx) error { return tx.Bucket([]byte("private claims")).SetSequence(next) })
	}
}

func TestDamagedLeavesOfAList(t *testing.T) {
	ctx, dir, options := t.Context(), t.TempDir(), withLog(store.Options{})
	s := open(t, dir, options)
	list, err := s.AppendPrivate(ctx, "shop", nil, purchases(t, 1, 2, 3))
	succeed(t, err, only(s.AppendPrivate(ctx, "shop", nil, purchases(t, 4, 5))), s.Close())
	path := filepath.Join(dir, "log.db")
	leaf := list[0].List.Hashes[0]
	succeed(t, os.WriteFile(path, bytes.ReplaceAll(readFile(t, path), leaf, make([]byte, len(leaf))), 0o600))

	s = open(t, dir, options)
	if proof := s.ProvePrivate(ctx, list[0].HeldClaim)[0]; proof.Err == nil {
		t.Errorf("damaged leaves give the proof %+v, want an error", proof)
	}
	if report, err := s.Scrub(ctx); err != nil || report.PrivateClaims != 3 {
		t.Errorf("Scrub() = %+v, %v, want the 3 claims of the damaged list", report, err)
	}
	for _, result := range list {
		trace, err := s.TraceAnyPrivate(ctx, result.IDHash)
		succeed(t, err, only(s.ErasePrivate(ctx, []store.PrivateTrace{trace})))
	}
	succeed(t, s.Check(ctx))
}
