package events_test

import (
	"path/filepath"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"

	"mirnode/internal/serving/services/events"
)

func TestOneKeySignsAtATime(t *testing.T) {
	s, err := events.Open(events.Options{Store: state{}, KeyFile: filepath.Join(t.TempDir(), "master")})
	if err != nil {
		t.Fatal(err)
	}
	first, second := s.Hold(issuer, domain, "old"), s.Hold(issuer, domain, "old") // one key can be held twice
	s.Hold("issuer_2", domain, "new")()
	first()
	second()

	var signing [2]atomic.Int32
	var requests sync.WaitGroup
	for i := range 200 {
		requests.Go(func() {
			key := i % 2
			defer s.Hold(issuer, domain, []string{"old", "new"}[key])()
			signing[key].Add(1)
			defer signing[key].Add(-1)
			if runtime.Gosched(); signing[1-key].Load() > 0 {
				t.Error("both keys sign at once")
			}
		})
	}
	requests.Wait()
}
