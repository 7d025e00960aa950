package keymemory_test

import (
	"context"
	"crypto/ed25519"
	"errors"
	"log/slog"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/discovery"
	"mirnode/internal/serving/trust/keymemory"
	"mirnode/internal/serving/view"
	"mirnode/protocol"
)

type silentDomains struct {
	keymemory.Discovery
	asked atomic.Int64
}

func (d *silentDomains) Refresh(context.Context, string) (*discovery.Report, error) {
	d.asked.Add(1)
	return nil, errors.New("SERVFAIL")
}

func TestADormantDomainIsAskedDaily(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const day = 24 * time.Hour
		domains := new(silentDomains)
		memory := keymemory.New(domains, time.Now)
		part := memory.Part(nil)
		memory.LookedUp(&discovery.Report{
			Domain: "shop.test", FetchedAt: time.Now().Add(-60 * day), // the mirror has been switched off since
			Keys: []protocol.DomainKey{{Public: make([]byte, ed25519.PublicKeySize)}},
		})
		go view.Run(t.Context(), slog.New(slog.DiscardHandler), part.Jobs...)
		time.Sleep(7*day + time.Hour)
		if got := domains.asked.Swap(0); got < 1_000 {
			t.Errorf("the domain was asked %d times in the first week, want every ten minutes", got)
		}
		time.Sleep(10 * day)
		if got := domains.asked.Load(); got != 10 {
			t.Errorf("the domain was asked %d times in the next ten days, want 10", got)
		}
	})
}
