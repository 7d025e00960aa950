package kv_test

import (
	"context"
	"errors"
	"testing"

	"mirnode/internal/testkit/pgtest"
	"mirnode/store/kv"
)

func TestASnapshotShowsOneMomentOfAllDatabases(t *testing.T) {
	t.Parallel()
	pg := pgtest.StartSingle(t)
	server, other := connect(t, pg, "mirnode"), connect(t, pg, "mirnode")
	names := []string{"accounts", "log"}
	for _, name := range names {
		mustPut(t, server.DB(name, 0), "a", "before")
	}
	ended, end := context.WithCancel(t.Context())
	end()
	none := func(string, kv.Tx) error { return nil }
	err := server.Snapshot(t.Context(), names, func(name string, view kv.Tx) error {
		mustPut(t, other.DB("log", 0), "a", "during")
		if err := other.Snapshot(ended, names, none); !errors.Is(err, context.Canceled) {
			t.Errorf("a second snapshot gives %v, want it to wait until its context ends", err)
		}
		if err := connect(t, pg, "another").Snapshot(ended, names, none); err != nil {
			t.Errorf("a snapshot of another node gives %v, want no error", err)
		}
		scratch, err := kv.OpenScratch(t.TempDir(), name)
		if err != nil {
			return err
		}
		defer scratch.Close()
		err = kv.CopyView(t.Context(), view, scratch)
		mustHave(t, scratch, "a", "before")
		return err
	})
	if err = errors.Join(err, other.Snapshot(t.Context(), names, none)); err != nil {
		t.Fatal(err)
	}
}

func TestAnOutageDuringASnapshotLeavesItsCopyUsable(t *testing.T) {
	t.Parallel()
	pg := pgtest.StartSingle(t)
	server := connect(t, pg, "mirnode")
	mustPut(t, server.DB("log", 0), "a", "1")
	scratch, err := kv.OpenScratch(t.TempDir(), "log")
	if err != nil {
		t.Fatal(err)
	}
	defer scratch.Close()
	cut := cuttingDB{scratch, func() {
		pg.Exec("SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_activity WHERE state = 'idle in transaction'")
	}}
	err = server.Snapshot(t.Context(), []string{"log"}, func(_ string, view kv.Tx) error {
		return kv.CopyView(t.Context(), view, cut)
	})
	if !errors.Is(err, kv.ErrUnavailable) {
		t.Errorf("the snapshot gives %v, want ErrUnavailable", err)
	}
	mustPut(t, scratch, "b", "2") // a file that is lost would keep its disk space until the process ends
}

// cuttingDB calls a function before each write.
type cuttingDB struct {
	kv.DB
	cut func()
}

func (c cuttingDB) Update(write func(kv.Tx) error) error {
	c.cut()
	return c.DB.Update(write)
}
