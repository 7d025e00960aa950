package server_test

import (
	"log/slog"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/node/internal/server"
)

func TestRetryEndsThePauseOnlyIfThatCanHelp(t *testing.T) {
	for name, c := range map[string]struct {
		visited, retryAfter string
		want                int32 // attempts that 20 calls cause, one a minute
	}{
		"the name leads here":           {visited: "node.test", want: 2},
		"the name leads elsewhere":      {visited: "other.test"},
		"the authority demands a pause": {visited: "node.test", retryAfter: "86400"},
	} {
		synctest.Test(t, func(t *testing.T) {
			authority := &refusingAuthority{status: http.StatusForbidden, retryAfter: c.retryAfter}
			certificates := server.OrderCertificates(server.Authority{
				Directory: "https://ca.test/dir", Host: "node.test", Folder: t.TempDir(),
				HTTP: &http.Client{Transport: authority}, Now: time.Now,
			}, slog.New(slog.DiscardHandler))
			go certificates.Watch(t.Context())
			<-time.After(10 * time.Hour) // by now, the pause is hours long
			before := authority.requests.Load()
			var accepted int32
			for range 20 {
				if certificates.Retry(func() { certificates.Greet(c.visited) }) == nil {
					accepted++
				}
				<-time.After(time.Minute)
			}
			if got := authority.requests.Load() - before; got != c.want || accepted != c.want {
				t.Errorf("if %s, Retry accepts %d calls and causes %d attempts, want %d", name, accepted, got, c.want)
			}
		})
	}
}
