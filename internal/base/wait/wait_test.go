package wait_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/internal/base/wait"
)

func TestFor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		if !wait.For(t.Context(), time.Hour) || time.Since(began) != time.Hour {
			t.Errorf("an hour took %v", time.Since(began))
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		if !wait.For(ctx, 0) || wait.For(ctx, time.Hour) || wait.For(ctx, 0) {
			t.Error("the end of the context is not reported")
		}
	})
}
