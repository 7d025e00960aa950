package block_test

import (
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/internal/base/patience"
	"mirnode/internal/serving/moderation/block"
	"mirnode/internal/serving/moderation/decision"
	"mirnode/internal/serving/moderation/restore"
	"mirnode/internal/serving/view"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/translog"
)

var (
	key    = ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	origin = protocol.Origin{Domain: "node.test", Network: protocol.Development, Epoch: 1}
	purge  = client.BlockOrder{Reason: "spam", Purge: true}
)

var quiet = slog.New(slog.DiscardHandler)

func must(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

// open opens the parts of a node in a folder, and leaves it to the caller to run the list.
func open(t *testing.T, dir string) (*store.Store, *block.List) {
	t.Helper()
	signer, err := translog.NewSigner(origin.String(), key)
	must(t, err)
	s, err := store.Open(filepath.Join(dir, "store"), store.Options{
		Log: &store.LogOptions{Origin: origin, Signer: signer, SignedFile: filepath.Join(dir, "signed")},
	})
	must(t, err)
	t.Cleanup(func() { must(t, s.Close()) })
	journal, err := restore.Open(t.Context(), restore.Options{Store: s, Path: filepath.Join(dir, "journal")})
	must(t, err)
	book, err := decision.Open(t.Context(), decision.Options{
		Store: s, Journal: journal, Node: origin.Domain, Network: origin.Network, Key: key, Logger: quiet, Now: time.Now,
	})
	must(t, err)
	list, err := block.Open(block.Options{Store: s, Decisions: book, Node: origin.Domain, Logger: quiet})
	must(t, err)
	return s, list
}

func TestAnInterruptedPurgeIsFinishedAtTheNextStart(t *testing.T) {
	dir, ctx := t.TempDir(), t.Context()
	s, list := open(t, dir)
	var claims []store.ClaimToAppend
	for i := range 30 {
		domain := []string{"spam.test", "A.Spam.test", "nospam.test"}[i%3]
		claim, err := (&protocol.Draft{
			Type: "mir.transaction.completed", Domain: domain, Subject: protocol.Subject(domain, fmt.Sprint(i)),
			Timestamp: "2026-01-01T00:00:00Z",
		}).Sign(key)
		must(t, err)
		claims = append(claims, store.ClaimToAppend{Claim: claim})
	}
	_, err := s.AppendClaims(ctx, claims)
	must(t, err)

	// The node stops after the decision and one removal.
	if result, err := list.Block(ctx, "spam.test", purge, 0); err != nil || !result.Purging {
		t.Fatalf("Block() = %+v, %v, want a purge under way", result, err)
	}
	_, err = s.RemoveRecords(ctx, []store.Removal{{Seq: 1, Cause: "spam.test", Reason: "purged"}})
	must(t, err, s.Close())

	s, list = open(t, dir)
	working, stop := context.WithCancel(ctx)
	var running sync.WaitGroup
	running.Go(func() { view.Run(working, quiet, list.Part().Jobs...) })
	result, err := list.Block(ctx, "spam.test", purge, patience.Scale(time.Minute)) // a repetition only waits
	stop()
	running.Wait()
	if err != nil || result.Purging || result.Removed != 19 {
		t.Fatalf("%+v, %v; want 19 further removals", result, err)
	}
	must(t, s.FlushIndex(ctx), s.Close())

	s, _ = open(t, dir)
	for i, c := range claims {
		_, err := s.Claim(ctx, c.Claim.SigHash())
		if _, gone := errors.AsType[*store.ErasedError](err); gone != (i%3 != 2) || !gone && err != nil {
			t.Errorf("the claim of %s: %v", c.Claim.Domain, err)
		}
	}
	if log, _ := s.LogStatus(origin.String()); log.Size != 31 || s.Stats().Claims != 10 {
		t.Errorf("the log has %d entries and the store %d claims; want 31 and 10", log.Size, s.Stats().Claims)
	}
	must(t, s.Check(ctx))
}

func TestAFaultyLineIsNamed(t *testing.T) {
	for text, want := range map[string]string{
		"a.test\n\nhttps://b.test/\n":         "line 3: \"https://b.test/\" is neither",
		"# ours\ra.test\rexample.org\r":       "line 3: a block of example.org",
		"#\x00\n\x00a\x00.\x00b\x00":          "UTF-16 without a byte order mark",
		"a.test\n# ours\rexample.org\n":       "line 3: a block of example.org",
		"# ours\nexample.org\n":               "line 2: a block of example.org would cover this node's own domain",
		"a.test " + strings.Repeat("x", 1025): "line 1: the reason",
	} {
		path := filepath.Join(t.TempDir(), "blocklist")
		must(t, os.WriteFile(path, []byte(text), 0o600))
		if _, err := block.ReadFile(path, "node.example.org"); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v; want %q", err, want)
		}
	}
}
