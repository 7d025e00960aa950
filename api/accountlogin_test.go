package api_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"path/filepath"
	"strings"
	"testing"

	"mirnode/api"
	"mirnode/internal/serving/services/accounts"
	"mirnode/internal/testkit/testtier"
)

// TestABrowserThatLoggedInBeforeGetsItsLink has strangers use up both the links of an address and the
// budget of the network that one of them shares with its owner.
func TestABrowserThatLoggedInBeforeGetsItsLink(t *testing.T) {
	testtier.Long(t)
	p := newPeople(t, func(s *setup) {
		s.api.Limits = api.DefaultLimits()
		s.api.Limits.LogIn = api.Rate{}
	})
	anna, stranger := p.browser(browserUA), p.browser(phoneUA)
	anna.address = "198.51.100.0:1234"
	anna.logsIn("anna@example.org")
	expect(t, anna.send("POST", "/auth/logout", ""), http.StatusOK, "")
	for i := range 19 {
		stranger.address = fmt.Sprintf("198.51.100.%d:1234", 1+i/5)
		expect(t, stranger.send("POST", "/auth/magic-link", `{"email":"anna@example.org"}`), http.StatusAccepted, "")
		p.link()
	}
	stranger.address = anna.address
	for range 20 {
		expect(t, stranger.form("/auth/magic-link", url.Values{"email": {"anna@example.org"}}),
			http.StatusTooManyRequests, "")
	}
	stranger.address = "198.51.100.9:1234"
	expect(t, stranger.form("/auth/magic-link", url.Values{"email": {"anna@example.org"}}),
		http.StatusTooManyRequests, "a browser in which you have logged in before")
	anna.logsIn("anna@example.org")
	expect(t, anna.send("POST", "/auth/confirm", ""), http.StatusOK, "")
}

func nodeAt(t *testing.T, origin string, mailer accounts.Mailer) *fixture {
	t.Helper()
	dir := t.TempDir()
	people, err := accounts.Open(accounts.Options{
		Path: filepath.Join(dir, "accounts.db"), KeyFile: filepath.Join(dir, "key"), Signup: accounts.SignupOpen,
		URL: origin, Mailer: mailer,
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = people.Close() })
	return newFixture(t, unlimited, with(func(o *api.Options) { o.Accounts = people }))
}

// TestSafariOnLocalhost logs in with every request addressed to localhost, as a proxy might pass it on.
// Cookies lose their protection only for Safari, and only if the node's own address is http://.
func TestSafariOnLocalhost(t *testing.T) {
	const (
		safari = "Mozilla/5.0 (Macintosh; Intel Mac OS X 10_15_7) AppleWebKit/605.1.15 Version/18.0 Safari/605.1.15"
		chrome = "Mozilla/5.0 (Macintosh; Intel Mac OS X 10_15_7) AppleWebKit/537.36 Chrome/140.0.0.0 Safari/537.36"
	)
	for _, c := range []struct {
		origin, agent string
		secure        bool
	}{
		{"http://node1.localhost:8080", safari, false},
		{"http://node1.localhost:8080", chrome, true},
		{"https://node.example", safari, true},
	} {
		mails := people{mail: make(chan *accounts.Mail, 1)}
		f, jar := nodeAt(t, c.origin, mails), map[string]string{}
		send := func(method, target, body string) *httptest.ResponseRecorder {
			r := request(method, target, body, "User-Agent", c.agent)
			r.Host = "localhost:8080"
			for name, value := range jar {
				r.AddCookie(&http.Cookie{Name: name, Value: value})
			}
			w := httptest.NewRecorder()
			f.api.Handler().ServeHTTP(w, r)
			for _, cookie := range w.Result().Cookies() {
				if cookie.Secure != c.secure || strings.HasPrefix(cookie.Name, "__Host-") != c.secure || !cookie.HttpOnly {
					t.Errorf("%+v: the cookie is %v, want HttpOnly, and Secure with the prefix only if the case says so",
						c, cookie)
				}
				jar[cookie.Name] = cookie.Value
			}
			return w
		}
		expect(t, send("POST", "/auth/magic-link", `{"email":"anna@example.org"}`), http.StatusAccepted, "")
		_, token, _ := strings.Cut((<-mails.mail).Text, "token=")
		expect(t, send("POST", "/auth/magic-link/consume", `{"token":"`+strings.Fields(token)[0]+`"}`), http.StatusOK, "")
		expect(t, send("GET", "/auth/session", ""), http.StatusOK, "anna@example.org")
		if c.secure {
			jar = map[string]string{"mir-session": jar["__Host-mir-session"]}
			expect(t, send("GET", "/auth/session", ""), http.StatusUnauthorized, "")
		}
	}
}

// mailResults is a Mailer whose attempts end as the channel says.
type mailResults chan error

func (r mailResults) Send(context.Context, *accounts.Mail) error { return <-r }

func TestMailFailuresAreReported(t *testing.T) {
	results := make(mailResults, 2)
	results <- errors.New("535 wrong password for node@node.example")
	results <- nil
	f := nodeAt(t, "https://node.example", results)
	const order = `{"email":"anna@example.org"}`
	expect(t, f.operate(t, "POST", "/admin/mail/test", `{"email":"anna"}`), http.StatusBadRequest, "")
	expect(t, f.operate(t, "POST", "/admin/mail/test", order), http.StatusBadGateway, "535 wrong password")
	expect(t, f.operate(t, "GET", "/admin/status", ""), http.StatusOK, `"error":"535 wrong password for (an address)"`)
	expect(t, f.operate(t, "GET", "/metrics", ""), http.StatusOK, "\nmir_mail_failing 1\n")
	// The public could otherwise tell from a failure that an address has an account.
	if w := f.get(t, "/readyz"); strings.Contains(w.Body.String(), "535") {
		t.Error(w.Body)
	}
	expect(t, f.operate(t, "POST", "/admin/mail/test", order), http.StatusOK, `"sentTo":"anna@example.org"`)
	for _, line := range []string{"mir_mail_failing 0", "mir_mail_sent_total 1", "mir_mail_failures_total 1"} {
		expect(t, f.operate(t, "GET", "/metrics", ""), http.StatusOK, "\n"+line+"\n")
	}
}
