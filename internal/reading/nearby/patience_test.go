package nearby_test

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/time/rate"

	"mirnode/client"
	"mirnode/discovery"
	"mirnode/internal/reading/nearby"
)

// limited is a node with a rate limit. All other hosts answer every request.
type limited struct {
	bucket     *rate.Limiter
	retryAfter string
}

func (l *limited) RoundTrip(r *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	if r.URL.Host == "limited.test" && r.URL.Path != "/healthz" && !l.bucket.Allow() {
		w.Header().Set("Retry-After", l.retryAfter)
		http.Error(w, `{"error":"the budget is used up","hint":"wait"}`, http.StatusTooManyRequests)
	}
	return w.Result(), nil
}

func newNodes(t *testing.T, list string, node *limited) *nearby.Nodes {
	nodes, err := nearby.New(list, &http.Client{Transport: node}, discovery.Config{})
	if err != nil {
		t.Fatal(err)
	}
	return nodes
}

// askThrice puts a question that takes three requests.
func askThrice(ctx context.Context, nodes *nearby.Nodes) (string, error) {
	reply, err := nearby.AskPatiently(ctx, nodes, func(node nearby.Node) (none nearby.Reply[int], _ error) {
		for range 3 {
			answer, err := node.Client.Do(ctx, client.Request{Path: "/assertions"})
			if err == nil {
				err = answer.Err()
			}
			if err != nil {
				return none, err
			}
		}
		return none, nil
	})
	return reply.Node.URL, err
}

func TestAReaderWaitsOnlyForItsLastNode(t *testing.T) {
	const alone, withAnother = "https://limited.test", "https://limited.test,https://free.test"
	for name, test := range map[string]struct {
		nodes, retryAfter string
		every, deadline   time.Duration
		want              string
		took              time.Duration
	}{
		"it has room soon":      {alone, "2", 2 * time.Second, time.Hour, alone, 6 * time.Second},
		"another node is free":  {withAnother, "2", 2 * time.Second, time.Hour, "https://free.test", 0},
		"it stays busy":         {alone, "2", time.Hour, time.Hour, "", nearby.Timeout},
		"it asks for too long":  {alone, "3600", time.Hour, time.Hour, "", 0},
		"it names no time":      {alone, "", 2 * time.Second, time.Hour, "", 0},
		"the caller is hurried": {alone, "2", 2 * time.Second, time.Second, "", time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				ctx, cancel := context.WithTimeout(t.Context(), test.deadline)
				defer cancel()
				began := time.Now()
				node := &limited{bucket: rate.NewLimiter(rate.Every(test.every), 1), retryAfter: test.retryAfter}
				got, err := askThrice(ctx, newNodes(t, test.nodes, node))
				if took := time.Since(began); got != test.want || took != test.took {
					t.Errorf("the answer is from %q after %v (%v), want %q after %v", got, took, err, test.want, test.took)
				}
				refusal, refused := errors.AsType[*client.Error](err)
				if test.want == "" && (!refused || refusal.Status != http.StatusTooManyRequests) {
					t.Errorf("AskPatiently returned %v, want the node's refusal", err)
				}
			})
		})
	}
}

func TestNoQuestionLosesEveryRaceForTheRateLimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		nodes := newNodes(t, "https://limited.test", &limited{bucket: rate.NewLimiter(9, 90), retryAfter: "1"})
		var workers sync.WaitGroup
		for worker := range 8 {
			workers.Go(func() {
				time.Sleep(time.Duration(worker) * time.Millisecond) // on synctest's clock, so that they wake in order
				for i := range 100 {
					if _, err := askThrice(t.Context(), nodes); err != nil {
						t.Errorf("question %d of worker %d returned %v, want an answer", i, worker, err)
						return
					}
				}
			})
		}
		workers.Wait()
	})
}
