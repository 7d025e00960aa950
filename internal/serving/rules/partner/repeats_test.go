package partner

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"mirnode/internal/serving/services/events"
	"mirnode/internal/testkit/pgtest"
	"mirnode/internal/testkit/testtier"
	"mirnode/store"
	"mirnode/store/kv"
	"mirnode/store/kv/postgres"
)

func TestIdempotencyKeysSurviveRestarts(t *testing.T) {
	t.Run("bbolt", func(t *testing.T) { testRepeats(t, store.Options{}) })
	t.Run("PostgreSQL", func(t *testing.T) {
		testtier.Long(t)
		server, err := postgres.Open(pgtest.StartSingle(t).URL("repeats"), postgres.Options{})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(server.Close)
		testRepeats(t, store.Options{
			Shared: &store.SharedOptions{DB: func(name string) kv.Shared { return server.DB(name, 0) }},
		})
	})
}

func testRepeats(t *testing.T, options store.Options) {
	const limit = 6
	dir, now := t.TempDir(), time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	var state *store.Store
	var repeats *Repeats
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	restart := func() {
		t.Helper()
		var err error
		if state != nil {
			must(state.Close())
		}
		state, err = store.Open(dir, options)
		must(err)
		now = now.Add(time.Minute)
		repeats = NewRepeats(func() time.Time { return now }, state)
		repeats.limit = limit
	}
	restart()
	t.Cleanup(func() { must(state.Close()) })
	send := func(issuer, key, body string, outcome error) (arrived time.Time, err error) {
		from := &Sender{issuer: issuer, signer: &events.Signer{}}
		err = repeats.Do(t.Context(), from, key, []byte(body), func(at time.Time) error {
			arrived = at
			return outcome
		})
		return arrived, err
	}
	sent := func(issuer, key, body string) time.Time {
		t.Helper()
		arrived, err := send(issuer, key, body, nil)
		must(err)
		return arrived
	}
	stored := func() map[string][]byte {
		t.Helper()
		values, err := state.State(repeatSpace)
		must(err)
		return values
	}

	first := sent("small", "order-of-anna", "anna")
	timedOut, _ := send("small", "timed out", "ben", errors.ErrUnsupported)
	_, _ = send("small", "refused", "a mistake", errors.ErrUnsupported)
	if sent("small", "", "anna").Equal(sent("small", "", "anna")) {
		t.Error("two requests without a key got the same time")
	}
	for name, value := range stored() {
		for _, secret := range []string{"anna", fmt.Sprintf("%.8x", sha256.Sum256([]byte("anna")))} {
			if strings.Contains(name+string(value), secret) {
				t.Errorf("%s: %s reveals the user", name, value)
			}
		}
	}

	restart()
	if !sent("small", "order-of-anna", "anna").Equal(first) || !sent("small", "timed out", "ben").Equal(timedOut) {
		t.Error("a retry got another time after a restart")
	}
	sent("small", "refused", "corrected")
	for _, key := range []string{"order-of-anna", "timed out", "refused"} {
		if _, err := send("small", key, "another body", nil); !errors.Is(err, errOtherBody) {
			t.Errorf("%s with another body: %v", key, err)
		}
	}

	var racing sync.WaitGroup
	var times [8]time.Time
	for i := range times {
		racing.Go(func() { times[i], _ = send("large", "order-of-anna", "at once", nil) })
	}
	racing.Wait()
	for _, at := range times {
		if at.IsZero() || !at.Equal(times[0]) {
			t.Fatalf("simultaneous retries got the times %v", times)
		}
	}

	for i := range 3 * limit {
		sent("large", fmt.Sprint(i), "flood")
	}
	restart()
	if n := len(stored()); n != limit {
		t.Errorf("%d keys are stored, want %d", n, limit)
	}
	if !sent("small", "order-of-anna", "anna").Equal(first) {
		t.Error("another issuer's flood pushed a key out")
	}

	now = now.Add(repeatTime)
	sent("small", "order-of-anna", "another body")
	if n := len(stored()); n != 1 {
		t.Errorf("%d keys are stored a day later, want 1", n)
	}
}
