package block_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"mirnode/internal/base/patience"
	"mirnode/internal/serving/view"
	"mirnode/protocol"
	"mirnode/store"
)

func TestAPurgeErasesPrivateEvents(t *testing.T) {
	ctx := t.Context()
	s, list := open(t, t.TempDir())
	issuer := func(digit string) string { return "issuer_" + strings.Repeat(digit, 32) }
	shops := []struct {
		issuer, domain string
		events         int
		purged         bool
		claims         []*protocol.Claim
	}{
		{issuer: issuer("1"), domain: "a.spam.test", events: store.MaxBatch, purged: true},
		{issuer: issuer("2"), domain: "shop.test", events: 3, purged: true},
		{issuer: issuer("3"), domain: "nospam.test", events: 5},
	}
	for i := range shops {
		shop := &shops[i]
		var batch []store.ClaimToAppend
		for user := range shop.events {
			claim, err := (&protocol.Draft{
				Type: "mir.transaction.completed", Domain: shop.domain, Timestamp: "2026-01-01T00:00:00Z",
				Subject: protocol.Subject(shop.domain, fmt.Sprint(user)),
			}).Sign(key)
			must(t, err)
			batch, shop.claims = append(batch, store.ClaimToAppend{Claim: claim}), append(shop.claims, claim)
		}
		_, err := s.AppendPrivate(ctx, shop.issuer, nil, batch)
		must(t, err)
	}

	working, stop := context.WithCancel(ctx)
	var running sync.WaitGroup
	running.Go(func() { view.Run(working, quiet, list.Part().Jobs...) })
	defer running.Wait()
	defer stop()
	for target, want := range map[string]int{"spam.test": store.MaxBatch, issuer("2"): 3} {
		result, err := list.Block(ctx, target, purge, patience.Scale(time.Minute))
		if err != nil || result.Purging || result.Removed != want {
			t.Errorf("%s: %+v, %v; want %d removals", target, result, err, want)
		}
	}
	for _, shop := range shops {
		var sent []store.Event
		for _, c := range shop.claims {
			sent = append(sent, store.Event{Domain: c.Host(), Subject: c.Subject, Type: c.Type, At: c.Time()})
		}
		results, err := s.FindPrivate(ctx, sent)
		must(t, err)
		for _, result := range results {
			if _, gone := errors.AsType[*store.ErasedError](result.Err); gone != shop.purged || result.Duplicate == gone {
				t.Fatalf("an event of %s: held %v, error %v", shop.domain, result.Duplicate, result.Err)
			}
		}
	}
}
