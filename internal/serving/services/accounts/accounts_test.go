package accounts_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/services/accounts"
)

const (
	firefox    = "Mozilla/5.0 (X11; Linux x86_64; rv:150.0) Gecko/20100101 Firefox/150.0"
	newFirefox = "Mozilla/5.0 (X11; Linux x86_64; rv:151.0) Gecko/20100101 Firefox/151.0"
	phone      = "Mozilla/5.0 (iPhone; CPU iPhone OS 19_1 like Mac OS X) AppleWebKit/605.1.15 (KHTML, like Gecko) Version/19.1 Mobile/15E148 Safari/604.1"
)

// mailbox is a Mailer that keeps the mails. It fails for those with the subject neverSent, and a nil
// mailbox fails for all.
type mailbox chan *accounts.Mail

const neverSent = "This mail is never sent"

// sideEffects matches the alerts that the set-up of many tests causes, which a mailbox drops.
// recovery_test.go checks them.
var sideEffects = regexp.MustCompile(`A passkey was|Your team has a new owner|An account was deleted`)

var digestItem = regexp.MustCompile(`(?m)^\d+\. .*`)

func (b mailbox) Send(_ context.Context, m *accounts.Mail) error {
	if b == nil || m.Subject == neverSent {
		return errors.New("the mail server is away")
	}
	subjects := digestItem.FindAllString(m.Text, -1)
	if subjects == nil {
		subjects = []string{m.Subject}
	}
	if len(slices.DeleteFunc(subjects, sideEffects.MatchString)) > 0 {
		b <- m
	}
	return nil
}

var linkIn = regexp.MustCompile(`https://node\.test/auth/link\?token=(\S+)`)

// node are the accounts of a node, and what they mailed.
type node struct {
	*accounts.Accounts
	t    *testing.T
	dir  string
	mail mailbox

	mu   sync.Mutex
	now  time.Time
	sold map[string]time.Time // the domains that show a sign of a new owner
}

func (n *node) clock() time.Time { n.mu.Lock(); defer n.mu.Unlock(); return n.now }

func (n *node) wait(d time.Duration) { n.mu.Lock(); defer n.mu.Unlock(); n.now = n.now.Add(d) }

func open(t *testing.T, signup accounts.Signup) *node {
	t.Helper()
	n := &node{t: t, dir: t.TempDir(), mail: make(mailbox, 100), now: time.Date(2026, 12, 24, 12, 0, 0, 0, time.UTC)}
	n.start(signup)
	t.Cleanup(func() {
		if err := n.Close(); err != nil {
			t.Error(err)
		}
	})
	return n
}

func (n *node) start(signup accounts.Signup) {
	n.t.Helper()
	var err error
	n.Accounts, err = accounts.Open(accounts.Options{
		Path: filepath.Join(n.dir, "accounts.db"), KeyFile: filepath.Join(n.dir, "key"), Signup: signup, URL: "https://node.test",
		Mailer: n.mail, Now: n.clock, SoldDomains: func(string) map[string]time.Time { return n.sold },
	})
	if err != nil {
		n.t.Fatal(err)
	}
}

// asks asks for a link, and returns the token that is mailed.
func (n *node) asks(email, nonce, userAgent string) (token string) {
	n.t.Helper()
	if err := n.RequestLink(accounts.LinkRequest{Email: email, Nonce: nonce, Device: accounts.DeviceOf(userAgent)}); err != nil {
		n.t.Fatal(err)
	}
	found := linkIn.FindStringSubmatch((<-n.mail).Text)
	if found == nil {
		n.t.Fatal("the mail has no link")
	}
	return found[1]
}

// logsIn opens a session.
func (n *node) logsIn(email, nonce, userAgent string) *accounts.Session {
	n.t.Helper()
	s, err := n.UseLink(n.asks(email, nonce, userAgent), nonce, accounts.DeviceOf(userAgent))
	if err != nil {
		n.t.Fatal(err)
	}
	return s
}

func isRefused(err error, kind refusal.Kind) bool {
	var r *refusal.Error
	return errors.As(err, &r) && r.Kind == kind
}

// TestLinks uses links as their owners and as others do, and looks at the verdict, the event and the
// mail of each.
func TestLinks(t *testing.T) {
	mine, other := accounts.NewNonce(), accounts.NewNonce()
	for _, c := range []struct {
		name      string
		before    func(n *node, token string)
		nonce     string
		userAgent string
		refused   refusal.Kind // 0: it logs in
		event     accounts.EventKind
		mailed    string // a part of the mail to the owner; "": none
	}{
		{name: "at once", nonce: mine, userAgent: firefox, event: accounts.EventLogIn},
		{name: "after an update of the browser", nonce: mine, userAgent: newFirefox, event: accounts.EventLogIn},
		{name: "just in time", before: func(n *node, _ string) { n.wait(accounts.LinkLifetime - time.Second) }, nonce: mine, userAgent: firefox, event: accounts.EventLogIn},
		{name: "expired", before: func(n *node, _ string) { n.wait(accounts.LinkLifetime) }, nonce: mine,
			userAgent: firefox, refused: refusal.NotFound, event: accounts.EventLogIn},
		{name: "in another browser", nonce: other, userAgent: firefox, refused: refusal.Forbidden,
			event: accounts.EventIntercepted, mailed: "belongs to another browser"},
		{name: "without a cookie", userAgent: firefox, refused: refusal.Forbidden, event: accounts.EventIntercepted,
			mailed: "belongs to another browser"},
		{name: "on another device", nonce: mine, userAgent: phone, refused: refusal.Forbidden,
			event:  accounts.EventIntercepted,
			mailed: "at node.test in Safari on iOS, but the link belongs to another device"},
		{name: "a second time", before: func(n *node, token string) {
			if _, err := n.UseLink(token, mine, accounts.DeviceOf(firefox)); err != nil {
				n.t.Error(err)
			}
		}, nonce: mine, userAgent: firefox, refused: refusal.NotFound, event: accounts.EventLogIn},
		{name: "after it was used elsewhere", before: func(n *node, token string) {
			if _, err := n.UseLink(token, other, accounts.DeviceOf(phone)); !isRefused(err, refusal.Forbidden) {
				n.t.Error(err)
			}
			<-n.mail
		}, nonce: mine, userAgent: firefox, refused: refusal.NotFound, event: accounts.EventIntercepted},
		{name: "elsewhere twice, which its owner is told once", before: func(n *node, token string) {
			if _, err := n.UseLink(token, other, accounts.DeviceOf(phone)); !isRefused(err, refusal.Forbidden) {
				n.t.Error(err)
			}
			<-n.mail
		}, nonce: other, userAgent: phone, refused: refusal.Forbidden, event: accounts.EventIntercepted},
		{name: "replayed elsewhere", before: func(n *node, token string) {
			if _, err := n.UseLink(token, mine, accounts.DeviceOf(firefox)); err != nil {
				n.t.Error(err)
			}
		}, nonce: other, userAgent: phone, refused: refusal.Forbidden, event: accounts.EventIntercepted,
			mailed: "another device"},
	} {
		t.Run(c.name, func(t *testing.T) {
			n := open(t, accounts.SignupOpen)
			owner := n.logsIn("anna@example.org", mine, firefox)
			token := n.asks("Anna@example.org", mine, firefox)
			if c.before != nil {
				c.before(n, token)
			}
			s, err := n.UseLink(token, c.nonce, accounts.DeviceOf(c.userAgent))
			if c.refused == 0 && (err != nil || s.Account != owner.Account || s.Token == "") || c.refused != 0 && !isRefused(err, c.refused) {
				t.Errorf("UseLink() = %+v, %v, want the owner's session, or else the refusal %v", s, err, c.refused)
			}
			events, err := n.Events(owner)
			if err != nil || events[0].Kind != c.event {
				t.Errorf("events %+v, %v", events, err)
			}
			if c.mailed != "" {
				if m := <-n.mail; m.To != "anna@example.org" || !strings.Contains(strings.ReplaceAll(m.Text, "\n", " "), c.mailed) {
					t.Errorf("mailed: %+v", m)
				}
			}
			if len(n.mail) > 0 {
				t.Errorf("one mail too many: %+v", <-n.mail)
			}
		})
	}
}

// TestPastedLinks uses links as people and programs copy them from mails.
func TestPastedLinks(t *testing.T) {
	for _, form := range []string{"https://node.test/auth/link?token=%s", " %s. ", "3D%s", "https://node.test/auth/link?token=3D%s", "%s>"} {
		n := open(t, accounts.SignupOpen)
		nonce := accounts.NewNonce()
		if _, err := n.UseLink(fmt.Sprintf(form, n.asks("anna@example.org", nonce, firefox)), nonce, accounts.DeviceOf(firefox)); err != nil {
			t.Errorf("%s: UseLink() = %v, want a session", form, err)
		}
	}
}

// TestAddresses tells which spellings are one address.
func TestAddresses(t *testing.T) {
	n := open(t, accounts.SignupOpen)
	for _, c := range []struct {
		one, other string
		same       bool
	}{
		{"anna@example.org", "ANNA@Example.org", true}, {"m\u00fcller@example.org", "mu\u0308ller@example.org", true},
		{"m\u00fcller@example.org", "M\u00dcLLER@example.org", false}, {"anna@example.org", "anna@example.com", false},
	} {
		a, b := n.logsIn(c.one, accounts.NewNonce(), firefox), n.logsIn(c.other, accounts.NewNonce(), firefox)
		if same := a.Account == b.Account; same != c.same {
			t.Errorf("%s and %s: %v", c.one, c.other, same)
		}
	}
	for _, none := range []string{"an\u200bna@example.org", "anna@example.org, ben@example.org", "Anna <anna@example.org>", "@example.org", ""} {
		err := n.RequestLink(accounts.LinkRequest{Email: none, Nonce: accounts.NewNonce()})
		if !isRefused(err, refusal.Invalid) {
			t.Errorf("%q: RequestLink() = %v, want it refused as invalid", none, err)
		}
	}
}

// TestWhoMaySignUp asks for links with addresses that have no account.
func TestWhoMaySignUp(t *testing.T) {
	for _, c := range []struct {
		signup  accounts.Signup
		invited bool
		mailed  bool
	}{
		{accounts.SignupClosed, false, false}, {accounts.SignupClosed, true, false}, {accounts.SignupInvited, false, false},
		{accounts.SignupInvited, true, true}, {accounts.SignupOpen, false, true},
	} {
		n := open(t, c.signup)
		if c.invited {
			if _, err := n.Invite("ben@example.org"); (err != nil) != (c.signup == accounts.SignupClosed) {
				t.Fatal(err)
			}
		}
		nonce := accounts.NewNonce()
		for _, email := range []string{"ben@example.org", "nobody"} {
			err := n.RequestLink(accounts.LinkRequest{Email: email, Nonce: nonce, Device: accounts.DeviceOf(firefox)})
			if email == "nobody" != isRefused(err, refusal.Invalid) {
				t.Errorf("%s: RequestLink() = %v, want only a malformed address refused as invalid", email, err)
			}
		}
		// Close waits for the mail that is being made.
		if err := n.Close(); err != nil {
			t.Fatal(err)
		}
		if (len(n.mail) == 1) != c.mailed {
			t.Errorf("%s, invited %v: %d mails", c.signup, c.invited, len(n.mail))
		}
		n.start(c.signup)
	}
}

// TestNothingStandsInClear looks for secrets and addresses in the files.
func TestNothingStandsInClear(t *testing.T) {
	n := open(t, accounts.SignupOpen)
	nonce := accounts.NewNonce()
	token := n.asks("anna@example.org", nonce, firefox)
	s, err := n.UseLink(token, nonce, accounts.DeviceOf(firefox))
	if err != nil {
		t.Fatal(err)
	}
	data, err := os.ReadFile(filepath.Join(n.dir, "accounts.db"))
	if err != nil {
		t.Fatal(err)
	}
	for _, secret := range []string{"anna", "example.org", token, nonce, s.Token, "Firefox"} {
		if strings.Contains(string(data), secret) {
			t.Errorf("accounts.db has %s", secret)
		}
	}
}

// TestTheMasterKey: without the key the accounts do not open, and no other key replaces it.
func TestTheMasterKey(t *testing.T) {
	n := open(t, accounts.SignupOpen)
	n.logsIn("anna@example.org", accounts.NewNonce(), firefox)
	if err := n.Close(); err != nil {
		t.Fatal(err)
	}
	key := filepath.Join(n.dir, "key")
	right, err := os.ReadFile(key)
	if err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]string{"lost": "", "another": strings.Repeat("ab", 32) + "\n", "cut off": string(right[:20])} {
		if err := os.Remove(key); err != nil && !errors.Is(err, os.ErrNotExist) {
			t.Fatal(err)
		}
		if text != "" {
			if err := os.WriteFile(key, []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		_, err := accounts.Open(accounts.Options{Path: filepath.Join(n.dir, "accounts.db"), KeyFile: key, Mailer: n.mail})
		var wrong *accounts.KeyError
		if !errors.As(err, &wrong) {
			t.Errorf("%s: Open() = %v, want a KeyError", name, err)
		}
	}
	if err := os.WriteFile(key, right, 0o600); err != nil {
		t.Fatal(err)
	}
	n.start(accounts.SignupClosed)
	n.logsIn("anna@example.org", accounts.NewNonce(), firefox)
}

// TestMasterKeyIsReplaced writes a new one above it, and removes it after the next start.
func TestMasterKeyIsReplaced(t *testing.T) {
	n := open(t, accounts.SignupInvited)
	if _, err := n.Invite("anna@example.org"); err != nil {
		t.Fatal(err)
	}
	s := n.logsIn("anna@example.org", accounts.NewNonce(), firefox)
	shop, err := n.NewOrganisation(s, "Shop")
	if err != nil {
		t.Fatal(err)
	}
	if err := n.InviteMember(s, shop.ID, "ben@example.org", accounts.RoleMember); err != nil {
		t.Fatal(err)
	}
	<-n.mail
	file := filepath.Join(n.dir, "key")
	former, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	for _, lines := range []string{strings.Repeat("ab", 32) + "\n" + string(former), strings.Repeat("ab", 32) + "\n"} {
		if err := errors.Join(n.Close(), os.WriteFile(file, []byte(lines), 0o600)); err != nil {
			t.Fatal(err)
		}
		n.start(accounts.SignupInvited)
		if again, err := n.Session(s.Token); err != nil || again.Email != "anna@example.org" {
			t.Errorf("Session() = %+v, %v, want Anna's session", again, err)
		}
	}
	if again := n.logsIn("Anna@example.org", accounts.NewNonce(), firefox); again.Account != s.Account {
		t.Error("she has another account")
	}
	ben := n.logsIn("ben@example.org", accounts.NewNonce(), firefox)
	if _, invited, err := n.Organisations(ben); err != nil || len(invited) != 1 {
		t.Errorf("the invitation is lost: %v, %v", invited, err)
	}
}

func TestWithdrawnInvitationEndsItsLink(t *testing.T) {
	n, nonce := open(t, accounts.SignupInvited), accounts.NewNonce()
	_, err := n.Invite("ben@example.org")
	token := n.asks("ben@example.org", nonce, firefox)
	if err := errors.Join(err, n.WithdrawInvitation("ben@example.org")); err != nil {
		t.Fatal(err)
	}
	if _, err := n.UseLink(token, nonce, accounts.DeviceOf(firefox)); !isRefused(err, refusal.Forbidden) {
		t.Error(err)
	}
}

func TestSubjectsOutlastTheMasterKey(t *testing.T) {
	n := open(t, accounts.SignupOpen)
	code, _ := n.OfferSubject(accounts.Subject{Issuer: "shop", Subject: "s"})
	if _, err := n.AcceptSubject(n.logsIn("anna@example.org", accounts.NewNonce(), firefox), code,
		accounts.Consent{}); err != nil {
		t.Fatal(err)
	}
	key, next := filepath.Join(n.dir, "key"), strings.Repeat("ab", 32)+"\n"
	former, _ := os.ReadFile(key)
	n.Close()
	for i, keys := range []string{next, next + string(former)} {
		os.WriteFile(key, []byte(keys), 0o600)
		if err := accounts.CheckKey(filepath.Join(n.dir, "accounts.db"), key); (err == nil) != (i == 1) {
			t.Errorf("check %d: %v", i, err)
		}
	}
	n.start(accounts.SignupOpen)
	if linked, err := n.LinkedSubjects("shop", "s"); len(linked) != 1 {
		t.Error(linked, err)
	}
}
