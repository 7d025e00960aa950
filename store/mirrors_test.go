package store_test

import (
	"errors"
	"fmt"
	"sync"
	"testing"

	"mirnode/protocol"
	"mirnode/store"
)

// However many logs a domain begins, it leaves a quarter of all mirrors, so that others find room.
func TestMirrorsOfOneDomainAreBounded(t *testing.T) {
	s := open(t, t.TempDir(), store.Options{})
	origin := func(domain string, epoch int) protocol.Origin {
		return protocol.Origin{Domain: domain, Network: protocol.Development, Epoch: epoch}
	}
	const most = store.MaxMirrors * 3 / 4
	var opening sync.WaitGroup // together, so that they share transactions
	for epoch := 1; epoch <= most; epoch++ {
		opening.Go(func() {
			if err := s.OpenMirror(t.Context(), origin("many.test", epoch)); err != nil {
				t.Errorf("log %d of a domain: %v", epoch, err)
			}
		})
	}
	opening.Wait()
	if err := s.OpenMirror(t.Context(), origin("many.test", most+1)); !errors.Is(err, store.ErrFull) {
		t.Errorf("one log too many: %v", err)
	}
	if err := s.OpenMirror(t.Context(), origin("many.test", 1)); err != nil {
		t.Errorf("one that is held: %v", err)
	}
	for i := range 20 {
		if err := s.OpenMirror(t.Context(), origin(fmt.Sprintf("node%d.test", i), 1)); err != nil {
			t.Errorf("another domain's: %v", err)
		}
	}
}
