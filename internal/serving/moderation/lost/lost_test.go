package lost_test

import (
	"bytes"
	"crypto/ed25519"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"mirnode/client"
	"mirnode/internal/serving/moderation/lost"
	"mirnode/internal/serving/moderation/restore"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/translog"
)

func must(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

// storeWithLostRecord returns a store whose only record is so damaged that its hash no longer finds it.
func storeWithLostRecord(t *testing.T) (*store.Store, protocol.Record) {
	t.Helper()
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	origin := protocol.Origin{Domain: "home.test", Network: protocol.Development, Epoch: 1}
	signer, err := translog.NewSigner(origin.String(), key)
	must(t, err)
	record, err := protocol.NewKeyRevocation("shop.test", origin.Network, key)
	must(t, err)
	dir, options := t.TempDir(), store.Options{Log: &store.LogOptions{Origin: origin, Signer: signer}}
	s, err := store.Open(dir, options)
	must(t, err)
	_, err = s.AppendRecords(t.Context(), []store.RecordToAppend{{Record: record}})
	must(t, err, s.Close(), os.Remove(filepath.Join(dir, "index.db")))

	path := filepath.Join(dir, "log.db")
	log, err := os.ReadFile(path)
	must(t, err)
	hash := record.RecordHash()
	parts := bytes.Split(log, record.Raw())
	for _, before := range parts[:len(parts)-1] { // the envelope has the hash shortly before the document
		copy(before[bytes.LastIndex(before, hash[:]):], "rotten")
	}
	must(t, os.WriteFile(path, log, 0o600))
	s, err = store.Open(dir, options)
	must(t, err)
	t.Cleanup(func() { must(t, s.Close()) })
	return s, record
}

func TestARepairedRecordIsNoLongerLost(t *testing.T) {
	ctx := t.Context()
	s, record := storeWithLostRecord(t)
	journal, err := restore.Open(ctx, restore.Options{Store: s, Path: filepath.Join(t.TempDir(), "journal"), Restored: true})
	must(t, err)
	// The finder knows a denial only by its hash, so any record can stand for one.
	state := fmt.Sprintf("%x assertion issuer file", record.RecordHash())
	finder := &lost.Finder{Journal: journal, Store: s, Changed: func([]client.LostRecord) {}}
	must(t, journal.Record(ctx, restore.States{restore.Denial.Key("issuer", "file"): state}), finder.Check(ctx))
	if got := finder.Records(); len(got) != 1 {
		t.Fatalf("before the repair, Records() = %v, want one", got)
	}
	must(t, s.Mend(ctx, record, store.Provenance{}), finder.Check(ctx))
	if got := finder.Records(); len(got) != 0 {
		t.Errorf("after the repair, Records() = %v, want none", got)
	}
}
