package feed_test

import (
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/internal/serving/services/feed"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/translog"
)

func TestANamesakeIsMailedOnceAndMailIsBounded(t *testing.T) {
	check := func(errs ...error) {
		t.Helper()
		if err := errors.Join(errs...); err != nil {
			t.Fatal(err)
		}
	}
	records, herald := storeWithIssuer(t, check)

	var mails []string
	var days atomic.Int64
	dir := t.TempDir()
	tell := func(wantMails int, domains ...string) {
		t.Helper()
		f, err := feed.Open(feed.Options{
			Path: filepath.Join(dir, "feed.db"), Store: records, Node: herald.Home, Keys: noKeys,
			KeyFile: filepath.Join(dir, "master"), MayCreate: func() bool { return true },
			Now: func() time.Time { return time.Now().AddDate(0, 0, int(days.Load())) },
			Mail: func(_, _, text string) error {
				mails = append(mails, text)
				return nil
			},
		})
		check(err)
		for i, domain := range domains {
			check(f.Namesake(herald.ID, client.Namesake{IssuerID: fmt.Sprint(i), Domain: domain, SameName: true}))
		}
		if check(f.Close()); len(mails) != wantMails {
			t.Fatalf("after %q there are %d mails, want %d: %q", domains, len(mails), wantMails, mails)
		}
	}
	tell(1, "cheap.test", "cheap.test", "www.cheap.test")
	tell(1, "cheap.test") // after a restart
	tell(3, "two.test", "three.test", "four.test", "five.test")
	days.Add(2)
	tell(4, "five.test", "six.test")
	if !strings.Contains(mails[3], "The signer 1\n") || strings.Contains(mails[3], "six.test") {
		t.Errorf("the last mail is %q", mails[3])
	}
}

func noKeys(context.Context, string) ([]protocol.DomainKey, error) { return nil, nil }

func storeWithIssuer(t *testing.T, check func(...error)) (*store.Store, *protocol.Issuer) {
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	origin := protocol.Origin{Domain: "node.test", Network: protocol.Development, Epoch: 1}
	signer, err := translog.NewSigner(origin.String(), key)
	check(err)
	records, err := store.Open(t.TempDir(), store.Options{Log: &store.LogOptions{Origin: origin, Signer: signer}})
	check(err)
	t.Cleanup(func() { check(records.Close()) })
	herald, err := protocol.IssuerDraft{
		Home: origin.Domain, Nonce: strings.Repeat("1", 32), Network: origin.Network, Name: "Herald",
		Status: protocol.IssuerVerified, VerifiedBy: protocol.ByDomain, VerifiedAt: time.Now(),
		Domain: "herald.test", DomainNonce: strings.Repeat("2", 32), Sequence: 1, Issued: time.Now(),
	}.Sign(key)
	check(err)
	_, err = records.AppendStatement(t.Context(), herald)
	check(err)
	return records, herald
}

func TestADomainIsWatchedAgainAfterItsWatchWasLost(t *testing.T) {
	check := func(errs ...error) {
		t.Helper()
		if err := errors.Join(errs...); err != nil {
			t.Fatal(err)
		}
	}
	records, herald := storeWithIssuer(t, check)
	options := feed.Options{
		Path: filepath.Join(t.TempDir(), "feed.db"), Store: records, Node: herald.Home, Keys: noKeys,
		Mail: func(_, _, _ string) error { return nil },
	}
	f, err := feed.Open(options) // which leaves a file that is past the issuer's record, and has no watch
	check(err)
	check(f.Close())
	options.Issuers = []*protocol.Issuer{herald}
	f, err = feed.Open(options)
	check(err)
	if got := f.Keys(herald.ID).Domain; got != herald.Domain {
		t.Errorf("the watched domain is %q, want %q", got, herald.Domain)
	}
	check(f.Close())
}
