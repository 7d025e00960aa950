package node_test

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"

	"mirnode/node/internal/lease"
)

// interruptedWriter calls interrupt whenever a handler uses the response's headers. The API first
// does so before it runs any check.
type interruptedWriter struct {
	http.ResponseWriter
	interrupt func()
}

func (w interruptedWriter) Header() http.Header {
	w.interrupt()
	return w.ResponseWriter.Header()
}

// beginTakeover gives the lease to a process that never finishes its start.
func (s *shared) beginTakeover() {
	s.pg.Exec(`UPDATE mirnode.lease SET epoch = epoch + 1, until = now() + interval '1 hour',
		holder = holder::jsonb || '{"closed": "` + lease.Starting + `"}'`)
}

func TestATakeoverThatBeginsDuringAProbeLeavesTheProcessReady(t *testing.T) {
	s := newShared(t)
	s.ready(&child{url: s.run(t).URL()})
	s.config.DataDir = t.TempDir()
	follower := s.run(t)
	follower.AwaitStart(t.Context())
	s.ready(&child{url: follower.URL()})
	takeOver := func() {
		s.beginTakeover()
		s.awaitText(follower.URL()+"/readyz", "taking over")
	}

	answer := httptest.NewRecorder()
	follower.PublicServer().Handler.ServeHTTP(interruptedWriter{answer, sync.OnceFunc(takeOver)},
		httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/readyz", nil))
	if answer.Code != http.StatusOK || !strings.HasPrefix(answer.Body.String(), `{"ready":true`) {
		t.Fatalf("GET /readyz = %d %s, want 200 and a process that is ready", answer.Code, answer.Body)
	}
	for _, name := range []string{"Retry-After", "Content-Length"} {
		if got := answer.Header().Get(name); got != "" {
			t.Errorf("GET /readyz kept the refusal's header %s: %s, want no such header", name, got)
		}
	}
}

func TestAReplacedLeaderDoesNotSayThatItAcceptsClaims(t *testing.T) {
	s := newShared(t)
	leader := s.ready(&child{url: s.run(t).URL()})
	s.beginTakeover()
	status, body := get(t, http.DefaultClient, leader.url+"/readyz")
	refused := status == http.StatusServiceUnavailable && strings.Contains(body, `"ok":false`)
	if !refused && !strings.Contains(body, "writes have to wait") {
		t.Fatalf("GET /readyz = %d %s, want 503 with a failed check, or the news that writes have to wait", status, body)
	}
}
