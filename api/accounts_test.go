package api_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"mirnode/api"
	"mirnode/internal/serving/services/accounts"
)

const (
	browserUA = "Mozilla/5.0 (X11; Linux x86_64; rv:150.0) Gecko/20100101 Firefox/150.0"
	phoneUA   = "Mozilla/5.0 (iPhone; CPU iPhone OS 19_1 like Mac OS X) AppleWebKit/605.1.15 (KHTML, like Gecko) Version/19.1 Safari/604.1"
)

// people is an API whose node has accounts.
type people struct {
	*fixture
	t    *testing.T
	mail chan *accounts.Mail
	// routine gets the mails that have nothing but routine alerts.
	routine chan *accounts.Mail
}

// routineAlert matches the subjects of the alerts that the set-up of many tests causes.
var routineAlert = regexp.MustCompile(`An API key was created|was exported|has a new owner|An account was deleted`)

var digestItem = regexp.MustCompile(`(?m)^\d+\. .*`)

// unreachable is an address for which the mail server fails.
const unreachable = "unreachable@example.org"

func (p people) Send(_ context.Context, m *accounts.Mail) error {
	subjects := digestItem.FindAllString(m.Text, -1)
	if subjects == nil {
		subjects = []string{m.Subject}
	}
	switch {
	case m.To == unreachable:
		return errors.New("the mail server is away")
	case len(slices.DeleteFunc(subjects, routineAlert.MatchString)) > 0:
		p.mail <- m
	case len(p.routine) < cap(p.routine):
		p.routine <- m
	}
	return nil
}

func newPeople(t *testing.T, change ...func(*setup)) people {
	t.Helper()
	return newPeopleWithSignup(t, accounts.SignupOpen, change...)
}

func newPeopleWithSignup(t *testing.T, signup accounts.Signup, change ...func(*setup)) people {
	t.Helper()
	p := people{t: t, mail: make(chan *accounts.Mail, 100), routine: make(chan *accounts.Mail, 100)}
	dir := t.TempDir()
	p.fixture = newFixture(t, append(append([]func(*setup){unlimited}, change...), func(s *setup) {
		var err error
		o := &s.api
		o.Accounts, err = accounts.Open(accounts.Options{
			Path: filepath.Join(dir, "accounts.db"), KeyFile: filepath.Join(dir, "key"), Signup: signup, URL: "https://node.example",
			Mailer: p, Now: o.Now, DB: s.database("accounts"), PayForAccount: o.Storage.SignUp,
		})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() {
			if err := o.Accounts.Close(); err != nil {
				t.Error(err)
			}
		})
	})...)
	return p
}

var mailedLink = regexp.MustCompile(`https://node\.example(/auth/link\?token=(\S+))`)

// link returns the path and the token of the next mail's link.
func (p people) link() (path, token string) {
	p.t.Helper()
	found := mailedLink.FindStringSubmatch((<-p.mail).Text)
	if found == nil {
		p.t.Fatal("the mail has no link")
	}
	return found[1], found[2]
}

// browser keeps cookies.
type browser struct {
	p       people
	agent   string
	cookies map[string]string
	address string // from which it asks; "": any
}

func (p people) browser(agent string) *browser {
	return &browser{p: p, agent: agent, cookies: map[string]string{}}
}

func (b *browser) send(method, target, body string, headers ...string) *httptest.ResponseRecorder {
	b.p.t.Helper()
	r := request(method, target, body, append([]string{"User-Agent", b.agent}, headers...)...)
	if b.address != "" {
		r.RemoteAddr = b.address
	}
	for name, value := range b.cookies {
		r.AddCookie(&http.Cookie{Name: name, Value: value})
	}
	w := b.p.do(b.p.t, r)
	for _, c := range w.Result().Cookies() {
		if !c.Secure || !c.HttpOnly || c.SameSite != http.SameSiteLaxMode || c.Path != "/" {
			b.p.t.Errorf("the cookie %s is not kept safe: %v", c.Name, c)
		}
		if b.cookies[c.Name] = c.Value; c.MaxAge < 0 {
			delete(b.cookies, c.Name)
		}
	}
	return w
}

func (b *browser) form(target string, values url.Values) *httptest.ResponseRecorder {
	return b.send("POST", target, values.Encode(), "Content-Type", "application/x-www-form-urlencoded")
}

func (b *browser) logsIn(email string) {
	b.p.t.Helper()
	if w := b.send("POST", "/auth/magic-link", `{"email":"`+email+`"}`); w.Code != http.StatusAccepted {
		b.p.t.Fatal(w.Code, w.Body)
	}
	_, token := b.p.link()
	if w := b.send("POST", "/auth/magic-link/consume", `{"token":"`+token+`"}`); w.Code != http.StatusOK {
		b.p.t.Fatal(w.Code, w.Body)
	}
}

func expect(t *testing.T, w *httptest.ResponseRecorder, status int, part string) {
	t.Helper()
	if w.Code != status || !strings.Contains(w.Body.String(), part) {
		t.Errorf("%d %s, want %d with %q", w.Code, w.Body, status, part)
	}
}

// TestLogInWithoutScripts uses forms alone, after a scanner of mails has opened the link 50 times.
func TestLogInWithoutScripts(t *testing.T) {
	p := newPeople(t)
	b := p.browser(browserUA)
	expect(t, b.send("GET", "/login", ""), http.StatusOK, `action="/auth/magic-link"`)
	expect(t, b.form("/auth/magic-link", url.Values{"email": {"nobody"}}), http.StatusBadRequest, "This is not an email address")
	expect(t, b.form("/auth/magic-link", url.Values{"email": {"anna@example.org"}}), http.StatusOK, "Check your email")
	path, token := p.link()
	scanner := p.browser("scanner")
	for range 50 {
		expect(t, scanner.send("GET", path, ""), http.StatusOK, token)
	}
	w := b.form("/auth/magic-link/consume", url.Values{"token": {token}})
	if expect(t, w, http.StatusSeeOther, ""); w.Header().Get("Location") != "/account" {
		t.Errorf("it leads to %q", w.Header().Get("Location"))
	}
	expect(t, b.send("GET", "/auth/session", ""), http.StatusOK, `"email":"anna@example.org"`)
	expect(t, b.form("/auth/magic-link/consume", url.Values{"token": {token}}), http.StatusNotFound, "This link has already been used")
	expect(t, b.send("GET", "/auth/link?token=%22%3E%3Cscript%3E", ""), http.StatusOK, `value="&#34;&gt;&lt;script&gt;"`)
}

// TestTwoTabs asks twice in one browser, and uses the first link.
func TestTwoTabs(t *testing.T) {
	p := newPeople(t)
	b := p.browser(browserUA)
	b.send("POST", "/auth/magic-link", `{"email":"anna@example.org"}`)
	_, first := p.link()
	b.send("POST", "/auth/magic-link", `{"email":"anna@example.org"}`)
	_, second := p.link()
	for _, token := range []string{first, second} {
		expect(t, b.send("POST", "/auth/magic-link/consume", `{"token":"`+token+`"}`), http.StatusOK, "anna")
	}
	if all := members(t, b.send("GET", "/auth/sessions", ""))["sessions"].([]any); len(all) != 1 {
		t.Errorf("one browser has %d sessions", len(all))
	}
}

// TestAnotherNetwork uses the link at another address than it was asked for from, as telephones do.
func TestAnotherNetwork(t *testing.T) {
	p := newPeople(t)
	b := p.browser(phoneUA)
	b.address = "192.0.2.7:1234"
	b.send("POST", "/auth/magic-link", `{"email":"anna@example.org"}`)
	_, token := p.link()
	b.address = "[2001:db8::7]:1234"
	expect(t, b.send("POST", "/auth/magic-link/consume", `{"token":"`+token+`"}`), http.StatusOK, `"warnings":[]`)
	if events := members(t, b.send("GET", "/auth/events", ""))["events"].([]any); len(events) != 2 || len(p.mail) != 0 {
		t.Errorf("events %v and %d mails", events, len(p.mail))
	}
}

// TestOneClientsMails asks for links to one address after another.
func TestOneClientsMails(t *testing.T) {
	p := newPeople(t, func(s *setup) { s.api.Limits = api.DefaultLimits() })
	b := p.browser(browserUA)
	for i := range 21 {
		status := http.StatusAccepted
		if i == 20 {
			status = http.StatusTooManyRequests
		}
		expect(t, b.send("POST", "/auth/magic-link", fmt.Sprintf(`{"email":"a%d@example.org"}`, i)), status, "")
	}
	other := p.browser(browserUA)
	other.address = "198.51.100.1:1234"
	expect(t, other.send("POST", "/auth/magic-link", `{"email":"b@example.org"}`), http.StatusAccepted, "")
}

// TestAccountRoutes does what the page of an account does, and what others must not.
func TestAccountRoutes(t *testing.T) {
	p := newPeople(t)
	b, other := p.browser(browserUA), p.browser(phoneUA)
	b.logsIn("anna@example.org")
	other.logsIn("anna@example.org")
	b.send("POST", "/auth/magic-link", `{"email":"anna@example.org"}`)
	_, token := p.link()
	expect(t, other.send("POST", "/auth/magic-link/consume", `{"token":"`+token+`"}`), http.StatusForbidden, "belongs to another device")
	<-p.mail
	expect(t, b.send("GET", "/auth/session", ""), http.StatusOK, `"detail":"it belongs to another device"}]`)
	expect(t, b.send("GET", "/auth/sessions", ""), http.StatusOK, `"device":"Safari on iOS"`)
	expect(t, b.send("GET", "/auth/events", ""), http.StatusOK, `"kind":"link-refused"`)
	expect(t, b.send("GET", "/auth/passkeys", ""), http.StatusOK, `{"passkeys":[]}`)
	expect(t, b.send("POST", "/auth/passkeys/options", ""), http.StatusOK, `"residentKey":"required"`)
	expect(t, b.send("POST", "/auth/export", ""), http.StatusForbidden, "a link is not enough")
	expect(t, b.send("DELETE", "/auth/account", ""), http.StatusForbidden, "a link is not enough")
	expect(t, b.send("POST", "/auth/confirm", ""), http.StatusOK, "600")
	expect(t, p.browser(browserUA).send("GET", "/auth/session", ""), http.StatusUnauthorized, "there is no session")
	for _, site := range []string{"cross-site", "same-site"} {
		expect(t, b.send("DELETE", "/auth/sessions", "", "Sec-Fetch-Site", site), http.StatusForbidden, "another site sent this")
	}
	if w := b.send("GET", "/auth/session", "", "Origin", "https://evil.example"); w.Header().Get("Access-Control-Allow-Origin") != "" {
		t.Error("other sites may read who is logged in")
	}
	expect(t, b.send("DELETE", "/auth/sessions", ""), http.StatusOK, "all")
	expect(t, other.send("GET", "/auth/session", ""), http.StatusUnauthorized, "")
}

// programFor has a program log in for a person, and returns its header Authorization.
func (p people) programFor(b *browser) string {
	p.t.Helper()
	program := p.browser("mir")
	codes := members(p.t, program.form("/auth/device", url.Values{"client_id": {"mir"}}))
	expect(p.t, b.send("POST", "/auth/device/decide", encoded(map[string]any{"code": codes["user_code"], "allow": true})), http.StatusOK, "true")
	w := program.form("/auth/token", url.Values{
		"grant_type": {"urn:ietf:params:oauth:grant-type:device_code"}, "device_code": {codes["device_code"].(string)},
	})
	return "Bearer " + members(p.t, w)["access_token"].(string)
}

// TestProgramsLogIn is RFC 8628's way.
func TestProgramsLogIn(t *testing.T) {
	p := newPeople(t)
	b, program := p.browser(browserUA), p.browser("mir")
	b.logsIn("anna@example.org")
	expect(t, program.form("/auth/device", url.Values{"client_id": {" "}}), http.StatusBadRequest, `"error":"invalid_request"`)
	expect(t, program.form("/auth/device", url.Values{"client_id": {"mir"}, "scope": {"all"}}), http.StatusBadRequest, `"error":"invalid_scope"`)
	w := program.form("/auth/device", url.Values{"client_id": {"mir on a laptop"}})
	codes := members(t, w)
	ask := func() *httptest.ResponseRecorder {
		return program.form("/auth/token", url.Values{"grant_type": {"urn:ietf:params:oauth:grant-type:device_code"}, "device_code": {codes["device_code"].(string)}})
	}
	expect(t, ask(), http.StatusBadRequest, "authorization_pending")
	code := `{"code":"` + codes["user_code"].(string) + `"`
	expect(t, b.send("POST", "/auth/device/show", code+`}`), http.StatusOK, "mir on a laptop")
	expect(t, b.send("POST", "/auth/device/decide", code+`,"allow":true}`), http.StatusOK, "true")
	w = ask()
	expect(t, w, http.StatusOK, "mir_session_")
	bearer := "Bearer " + members(t, w)["access_token"].(string)
	expect(t, program.send("GET", "/auth/session", "", "Authorization", bearer), http.StatusOK, `"scopes":["account"]`)
	expect(t, program.send("GET", "/auth/sessions", "", "Authorization", bearer), http.StatusForbidden, "programs are not allowed to do this")
	expect(t, program.send("POST", "/auth/logout", "", "Authorization", bearer), http.StatusOK, "ended")
	expect(t, program.send("GET", "/auth/session", "", "Authorization", bearer), http.StatusUnauthorized, "")
}

// TestWithoutAccounts: a node has none unless its operator switches them on.
func TestWithoutAccounts(t *testing.T) {
	f := newFixture(t, unlimited)
	expect(t, f.get(t, "/login"), http.StatusNotFound, "this node does not offer accounts")
	expect(t, f.post(t, "/auth/magic-link", `{"email":"anna@example.org"}`), http.StatusNotFound, "this node does not offer accounts")
}
