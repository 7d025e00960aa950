package feed_test

import (
	"bytes"
	"crypto/ed25519"
	"errors"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"mirnode/internal/base/patience"
	"mirnode/internal/serving/services/feed"
	"mirnode/protocol"
	"mirnode/store"
)

func TestInventedKeysCannotFloodOrHideARevocation(t *testing.T) {
	check := func(errs ...error) {
		t.Helper()
		if err := errors.Join(errs...); err != nil {
			t.Fatal(err)
		}
	}
	records, herald := storeWithIssuer(t, check)
	revocations := make([]*protocol.KeyRevocation, 6)
	mails := make(chan string, len(revocations))
	f, err := feed.Open(feed.Options{
		Path: filepath.Join(t.TempDir(), "feed.db"), Store: records, Node: herald.Home, Keys: noKeys,
		Mail: func(_, _, text string) error {
			mails <- text
			return nil
		},
	})
	check(err)
	defer func() { check(f.Close()) }()
	for i := range revocations {
		key := ed25519.NewKeyFromSeed(bytes.Repeat([]byte{byte(i)}, ed25519.SeedSize))
		revocations[i], err = protocol.NewKeyRevocation(herald.Domain, protocol.Development, key)
		check(err)
	}
	own := revocations[len(revocations)-1].Fingerprint
	check(f.Acknowledge(t.Context(), herald.ID, own))
	for _, revocation := range revocations {
		_, err := records.AppendRecords(t.Context(), []store.RecordToAppend{{Record: revocation}})
		check(err)
	}

	var mailed string
	for !strings.Contains(mailed, own) {
		select {
		case text := <-mails:
			mailed += text
		case <-time.After(patience.Scale(10 * time.Second)):
			t.Fatalf("the mails are %q, want one about the key %s", mailed, own)
		}
	}
	if got := strings.Count(mailed, "can no longer sign"); got < 2 || got > 3 {
		t.Errorf("%d revocations were mailed, want 2, or 3 if midnight has passed:\n%s", got, mailed)
	}
}
