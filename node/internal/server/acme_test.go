package server_test

import (
	"context"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/node/internal/server"
)

// refusingAuthority is a transport that answers every request with a problem document.
type refusingAuthority struct {
	status     int
	retryAfter string
	requests   atomic.Int32
}

func (a *refusingAuthority) RoundTrip(*http.Request) (*http.Response, error) {
	a.requests.Add(1)
	answer := httptest.NewRecorder()
	if a.retryAfter != "" {
		answer.Header().Set("Retry-After", a.retryAfter)
	}
	answer.WriteHeader(a.status)
	answer.WriteString(`{"detail": "the authority's own words"}`)
	return answer.Result(), nil
}

func TestARefusalIsShownAtOnceAndRetriedSlowly(t *testing.T) {
	for _, c := range []struct {
		status     int
		retryAfter string
		want       int32 // requests in a week
	}{
		{http.StatusForbidden, "", 13},
		{http.StatusServiceUnavailable, "soon", 13},
		{http.StatusTooManyRequests, "122400", 5},
		{http.StatusTooManyRequests, "Fri, 07 Jan 2000 23:59:00 GMT", 2}, // the fake clock starts on 1 January 2000
	} {
		synctest.Test(t, func(t *testing.T) {
			authority := &refusingAuthority{status: c.status, retryAfter: c.retryAfter}
			certificates := server.OrderCertificates(server.Authority{
				Directory: "https://ca.test/dir", Host: "node.test", Folder: t.TempDir(),
				HTTP: &http.Client{Transport: authority}, Now: time.Now,
			}, slog.New(slog.DiscardHandler))
			week, cancel := context.WithTimeout(t.Context(), 7*24*time.Hour)
			defer cancel()
			go certificates.Watch(week)
			synctest.Wait()
			if got := certificates.Doubt(); !strings.Contains(got, "the authority's own words") {
				t.Errorf("right after status %d, Doubt() = %q, want the authority's answer", c.status, got)
			}
			<-week.Done()
			if got := authority.requests.Load(); got != c.want {
				t.Errorf("status %d with Retry-After %q led to %d requests in a week, want %d",
					c.status, c.retryAfter, got, c.want)
			}
		})
	}
}
