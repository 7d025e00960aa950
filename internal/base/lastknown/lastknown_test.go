package lastknown_test

import (
	"testing"
	"testing/synctest"
	"time"

	"mirnode/internal/base/lastknown"
)

func TestAReadThatHangsGivesTheLastValue(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var v lastknown.Value[string]
		thaw := make(chan struct{})
		get := func(value string, hangs bool, want string, wantWait time.Duration) {
			t.Helper()
			began := time.Now()
			got := v.Get(func() string {
				if hangs {
					<-thaw
				}
				return value
			})
			if waited := time.Since(began); got != want || waited != wantWait {
				t.Errorf("Get(%s) = %q after %v, want %q after %v", value, got, waited, want, wantWait)
			}
		}
		get("first", false, "first", 0)
		get("second", true, "first", 2*time.Second)
		get("third", false, "first", 0)
		close(thaw)
		synctest.Wait()
		get("fourth", false, "fourth", 0)
	})
}
