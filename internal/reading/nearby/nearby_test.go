package nearby_test

import (
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/client"
	"mirnode/discovery"
	"mirnode/internal/reading/nearby"
)

// oneFrozen answers every probe, except those of the host frozen.test.
type oneFrozen struct{}

func (oneFrozen) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.URL.Host == "frozen.test" {
		<-r.Context().Done()
		return nil, r.Context().Err()
	}
	return httptest.NewRecorder().Result(), nil
}

func TestAFrozenNodeDoesNotHoldUpAnswers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sender := &http.Client{Transport: oneFrozen{}}
		nodes, err := nearby.New("https://a.test,https://frozen.test,https://b.test", sender, discovery.Config{})
		if err != nil {
			t.Fatal(err)
		}
		check := func(want time.Duration) {
			began, asked := time.Now(), 0
			_, err := nearby.Ask(t.Context(), nodes, func(nearby.Node) (nearby.Reply[int], error) {
				asked++
				return nearby.Reply[int]{Coverage: &client.Coverage{State: client.CoverageStale}}, nil
			})
			if took := time.Since(began); err != nil || asked != 2 || took > want {
				t.Errorf("Ask took %v and asked %d nodes (%v), want at most %v and 2 nodes", took, asked, err, want)
			}
		}
		check(nearby.Timeout / 5)
		check(0)
		time.Sleep(nearby.Timeout) // on synctest's clock, until the probe has failed
		check(nearby.Timeout / 5)
		time.Sleep(nearby.Timeout)
	})
}
