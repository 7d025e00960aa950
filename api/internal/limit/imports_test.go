package limit

import (
	"context"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

func TestImportsTakeTurns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		set := NewSet(Options{})
		set.importTurns = newQuota[string](1, 1, maxImports, importPatience) // as on two processors
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
		defer cancel()
		var shops sync.WaitGroup
		var many, one atomic.Int64
		send := func(domain string, turns *atomic.Int64) {
			for ctx.Err() == nil {
				_ = set.InTurn(ctx, domain, func() error {
					turns.Add(1)
					time.Sleep(100 * time.Millisecond)
					return nil
				})
			}
		}
		for _, domain := range []string{"many.example", "many.example", "a.many.example", "b.many.example"} {
			shops.Go(func() { send(domain, &many) })
		}
		shops.Go(func() { send("one.example", &one) })
		shops.Wait()
		if many.Load() < 48 || one.Load() < 48 {
			t.Errorf("four connections got %d turns and one got %d, want about 50 each", many.Load(), one.Load())
		}

		for i := range maxImportsOfShop + 1 {
			if _, err := set.AdmitImport("many.example"); (err == nil) != (i < maxImportsOfShop) {
				t.Errorf("AdmitImport number %d = %v, want room for %d", i+1, err, maxImportsOfShop)
			}
		}
		if _, err := set.AdmitImport("one.example"); err != nil {
			t.Errorf("AdmitImport of another shop = %v, want nil", err)
		}
	})
}
