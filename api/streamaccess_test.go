package api_test

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/internal/serving/services/accounts"
	"mirnode/internal/serving/services/audit"
)

// heldStream is an answer that advances only while the test takes its pieces.
type heldStream struct {
	*httptest.ResponseRecorder
	t       *testing.T
	pieces  chan string
	resume  chan struct{}
	aborted bool // valid once pieces is closed
}

// hold sends a request, and returns its stream once the first piece has been sent.
func (f *fixture) hold(t *testing.T, r *http.Request) *heldStream {
	t.Helper()
	s := &heldStream{ResponseRecorder: httptest.NewRecorder(), t: t, pieces: make(chan string), resume: make(chan struct{})}
	go func() {
		defer close(s.pieces)
		defer func() {
			err, _ := recover().(error)
			s.aborted = errors.Is(err, http.ErrAbortHandler)
		}()
		f.api.Handler().ServeHTTP(s, r.WithContext(t.Context()))
	}()
	t.Cleanup(func() {
		for range s.pieces { // the handler must end before the databases close
		}
	})
	if _, open := <-s.pieces; !open || s.Code != http.StatusOK {
		t.Fatalf("GET %s = %d %s, want a stream", r.URL, s.Code, s.Body)
	}
	return s
}

func (s *heldStream) Flush() {
	s.pieces <- s.Body.String()
	s.Body.Reset()
	select {
	case <-s.resume:
	case <-s.t.Context().Done():
	}
}

// until returns the next pieces, up to the end of the stream or to the piece that contains the text.
func (s *heldStream) until(text string) (got string, ended bool) {
	for !strings.Contains(got, text) {
		s.resume <- struct{}{}
		piece, open := <-s.pieces
		if !open {
			return got, true
		}
		got += piece
	}
	return got, false
}

// readers is a team with an issuer, and with the credentials that can read its streams.
type readers struct {
	*team
	shop       *publisher
	key, keyID string // an API key of the shop with the scope audit
	admin      *browser
}

func newReaders(t *testing.T) *readers {
	t.Helper()
	w := &readers{team: newTeam(t, audited)}
	w.shop = w.publisher(t, "Shop")
	w.adopt(w.shop)
	w.admin = w.members[accounts.RoleAdmin]
	made := w.members[accounts.RoleOwner].send("POST", "/issuers/"+w.shop.id+"/api-keys", encoded(map[string]any{
		"label": "auditor", "scopes": []string{"audit"}, "expires": w.clock.Now().Add(time.Hour),
	}))
	expect(t, made, http.StatusCreated, "apiKey")
	w.key = members(t, made)["apiKey"].(string)
	w.keyID = members(t, made)["key"].(map[string]any)["id"].(string)
	return w
}

// addRows gives the team enough rows for an export of three pages.
func (w *readers) addRows(t *testing.T) {
	t.Helper()
	for range 500 {
		w.api.Audit.Add(audit.Row{Organisation: w.id, Issuer: w.shop.id, Method: "GET", Route: "/events", Status: 200, Category: audit.API})
	}
	must(t, w.api.Audit.Sync(t.Context()))
}

// streamRequest returns the request for "feed", "follow" or "export", with the API key or as the admin.
func (w *readers) streamRequest(stream string, byKey bool) *http.Request {
	target := map[string]string{
		"feed":   "/feed",
		"follow": "/audit/events?format=ndjson&follow=true&organisation=" + w.id,
		"export": "/audit/events?format=csv&organisation=" + w.id,
	}[stream]
	if byKey {
		return request("GET", target, "", "x-api-key", w.key)
	}
	r := request("GET", target, "", "x-issuer", w.shop.id)
	for name, value := range w.admin.cookies {
		r.AddCookie(&http.Cookie{Name: name, Value: value})
	}
	return r
}

// sendTestEvent adds an event to the shop's feed and a row to the access log, which both contain the word "test".
func (w *readers) sendTestEvent(t *testing.T) {
	t.Helper()
	expect(t, w.shop.post(t, "/feed/test", ""), http.StatusOK, "test")
	must(t, w.api.Audit.Sync(t.Context()))
}

// isBrokenOff reports whether the rest of an export has no row, and lacks the final line feed.
func isBrokenOff(rest string) bool {
	return strings.Count(rest, "\n") == 1 && strings.HasSuffix(rest, "not complete.")
}

// A proxy may hide that the node has given up on a stalled reader, which usually happens between two pages.
func TestOnlyAWholeExportEndsWithALineFeed(t *testing.T) {
	t.Parallel()
	w := newReaders(t)
	w.addRows(t)
	export := w.hold(t, w.streamRequest("export", true))
	second, _ := export.until(",")
	last, _ := export.until(",")
	if rest, ended := export.until(","); !ended || rest != "" || export.aborted {
		t.Fatalf("after three pages, the export has %.100q (aborted: %t), want its end", rest, export.aborted)
	}
	if !strings.HasPrefix(second, "\n") || strings.HasSuffix(second, "\n") || !strings.HasSuffix(last, "\r\n") {
		t.Errorf("the second page is %.40q…%q and the last ends with %q, want each line feed held back until the next page",
			second, second[len(second)-4:], last[len(last)-4:])
	}
}

func TestStreamsEndWithTheirAccess(t *testing.T) {
	t.Parallel()
	byOwner := func(method string, path func(*readers) string, body string) func(*testing.T, *readers) {
		return func(t *testing.T, w *readers) {
			expect(t, w.members[accounts.RoleOwner].send(method, path(w), body), http.StatusOK, "")
		}
	}
	ofAdmin := func(w *readers) string {
		return "/orgs/" + w.id + "/members/" + decoded[client.LogIn](t, w.admin.send("GET", "/auth/session", "")).Session.Account
	}
	ofTeam := func(w *readers) string { return "/orgs/" + w.id }
	for name, c := range map[string]struct {
		byKey bool
		end   func(*testing.T, *readers)
	}{
		"the key is revoked": {true, byOwner("DELETE", func(w *readers) string {
			return "/issuers/" + w.shop.id + "/api-keys/" + w.keyID
		}, "")},
		"the key expires": {true, func(_ *testing.T, w *readers) { w.clock.advance(2 * time.Hour) }},
		"the key's issuer is released": {true, byOwner("DELETE", func(w *readers) string {
			return "/orgs/" + w.id + "/issuers/" + w.shop.id
		}, "")},
		"the key's team is deleted":   {true, byOwner("DELETE", ofTeam, "")},
		"the admin's team is deleted": {false, byOwner("DELETE", ofTeam, "")},
		"the admin is removed":        {false, byOwner("DELETE", ofAdmin, "")},
		"the admin becomes a member":  {false, byOwner("PATCH", ofAdmin, `{"role":"member"}`)},
		"the admin logs out": {false, func(t *testing.T, w *readers) {
			expect(t, w.admin.send("POST", "/auth/logout", ""), http.StatusOK, "")
		}},
		"the operator logs the admin out": {false, func(t *testing.T, w *readers) {
			w.operated(t, "POST", "/admin/accounts/ben@example.org/logout", "{}", http.StatusOK)
		}},
		"the operator deletes the account": {false, func(t *testing.T, w *readers) {
			w.operated(t, "DELETE", "/admin/accounts/ben@example.org", "", http.StatusOK)
		}},
		"the session expires": {false, func(_ *testing.T, w *readers) { w.clock.advance(accounts.IdleLifetime + time.Hour) }},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newReaders(t)
			feed, follow := w.hold(t, w.streamRequest("feed", c.byKey)), w.hold(t, w.streamRequest("follow", c.byKey))
			w.addRows(t)
			export := w.hold(t, w.streamRequest("export", c.byKey))
			c.end(t, w)
			w.sendTestEvent(t)
			if got, ended := feed.until("test"); !ended || got != "" {
				t.Errorf("the feed goes on with %q, want it to end", got)
			}
			if got, ended := follow.until("test"); !ended || strings.TrimSpace(got) != "" {
				t.Errorf("the access log goes on with %.200q, want it to end", got)
			}
			if got, _ := export.until("test"); !export.aborted || !isBrokenOff(got) {
				t.Errorf("the export goes on with %.200q (aborted: %t), want it to break off within a line", got, export.aborted)
			}
		})
	}
}

func TestStreamsFollowATeamsIssuers(t *testing.T) {
	t.Parallel()
	w := newReaders(t)
	leaving, joining := w.publisher(t, "Leaving"), w.publisher(t, "Joining")
	w.bringIn(leaving)
	follow := w.hold(t, w.streamRequest("follow", true))
	w.addRows(t)
	export := w.hold(t, w.streamRequest("export", true))

	expect(t, w.members[accounts.RoleOwner].send("DELETE", "/orgs/"+w.id+"/issuers/"+leaving.id, ""), http.StatusOK, leaving.id)
	leaving.send(t, "GET", "/feed/keys", "")
	joining.send(t, "GET", "/webhooks", "")
	w.bringIn(joining)
	w.sendTestEvent(t)
	got, ended := follow.until("/feed/test")
	if ended || strings.Contains(got, "/feed/keys") || !strings.Contains(got, "/webhooks") {
		t.Errorf("the stream (ended: %t) has %.300q…, want it to go on with the rows of the new issuer, and without those of the released one",
			ended, got)
	}
	if got, _ := export.until("/feed/keys"); !export.aborted || !isBrokenOff(got) {
		t.Errorf("the export goes on with %.200q, want it to break off, since it would lack some of the released issuer's rows", got)
	}
}

func TestAStreamDoesNotUseItsSession(t *testing.T) {
	t.Parallel()
	w := newReaders(t)
	w.clock.advance(25 * time.Hour) // so that the request for the stream rotates the token
	feed := w.hold(t, w.streamRequest("feed", false))
	for range 2 {
		w.clock.advance(accounts.IdleLifetime/2 - time.Minute)
		w.sendTestEvent(t)
		if got, ended := feed.until("feed.test"); ended {
			t.Fatalf("the feed ends after %q, want it to last as long as the session", got)
		}
	}
	w.clock.advance(time.Hour)
	w.sendTestEvent(t)
	if got, ended := feed.until("feed.test"); !ended {
		t.Errorf("the feed goes on with %q, want it to end with the session, which nobody has used", got)
	}
}
