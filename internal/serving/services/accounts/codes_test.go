package accounts_test

import (
	"errors"
	"regexp"
	"testing"
	"time"

	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/services/accounts"
)

const codeOwner = "cora@example.org"

var codeIn = regexp.MustCompile(`(?m)^\d{4} \d{4}$`)

// logInMail is an email that a browser has asked for.
type logInMail struct{ nonce, code, token string }

func (n *node) asksForCode(nonce string) logInMail {
	n.t.Helper()
	err := n.RequestLink(accounts.LinkRequest{Email: codeOwner, Nonce: nonce, Device: accounts.DeviceOf(phone)})
	if err != nil {
		n.t.Fatal(err)
	}
	text := (<-n.mail).Text
	return logInMail{nonce: nonce, code: codeIn.FindString(text), token: linkIn.FindStringSubmatch(text)[1]}
}

func (n *node) entersCode(m logInMail) (*accounts.Session, error) {
	return n.UseCode(codeOwner, m.code, m.nonce, accounts.DeviceOf(phone))
}

func (n *node) logsInByCode() *accounts.Session {
	n.t.Helper()
	s, err := n.entersCode(n.asksForCode(accounts.NewNonce()))
	if err != nil {
		n.t.Fatal(err)
	}
	return s
}

func (n *node) confirmsByLink(s *accounts.Session) *accounts.Session {
	n.t.Helper()
	nonce := accounts.NewNonce()
	if err := n.RequestConfirmation(s, nonce, accounts.DeviceOf(phone)); err != nil {
		n.t.Fatal(err)
	}
	s, err := n.UseLink(linkIn.FindStringSubmatch((<-n.mail).Text)[1], nonce, accounts.DeviceOf(phone))
	if err != nil {
		n.t.Fatal(err)
	}
	return s
}

func TestCodeEndsWithItsLink(t *testing.T) {
	for name, spoil := range map[string]func(*node, *logInMail){
		"in another browser":  func(_ *node, m *logInMail) { m.nonce = accounts.NewNonce() },
		"without a cookie":    func(_ *node, m *logInMail) { m.nonce = "" },
		"too late":            func(n *node, _ *logInMail) { n.wait(accounts.LinkLifetime) },
		"after a newer email": func(n *node, m *logInMail) { n.asksForCode(m.nonce) },
		"a second time":       func(n *node, m *logInMail) { _, _ = n.entersCode(*m) },
		"after the link was used elsewhere": func(n *node, m *logInMail) {
			_, _ = n.UseLink(m.token, "", accounts.DeviceOf(firefox))
		},
	} {
		t.Run(name, func(t *testing.T) {
			n := open(t, accounts.SignupOpen)
			mail := n.asksForCode(accounts.NewNonce())
			spoil(n, &mail)
			if _, err := n.entersCode(mail); !isRefused(err, refusal.NotFound) {
				t.Errorf("UseCode = %v, want a refusal of kind NotFound", err)
			}
		})
	}
}

func TestWrongCodesCountAcrossRequestsAndRestarts(t *testing.T) {
	n := open(t, accounts.SignupOpen)
	var mail logInMail
	for range 5 {
		mail = n.asksForCode(accounts.NewNonce())
		guess := mail
		guess.code = string(mail.code[0]^1) + mail.code[1:]
		if _, err := n.entersCode(guess); !isRefused(err, refusal.NotFound) {
			t.Fatalf("UseCode with a wrong code = %v, want a refusal of kind NotFound", err)
		}
		if err := n.Close(); err != nil {
			t.Fatal(err)
		}
		n.start(accounts.SignupOpen)
	}
	if _, err := n.entersCode(mail); !isRefused(err, refusal.NotFound) {
		t.Errorf("UseCode with the right code after five wrong ones = %v, want a refusal", err)
	}
	if _, err := n.UseLink(mail.token, mail.nonce, accounts.DeviceOf(phone)); err != nil {
		t.Errorf("UseLink after five wrong codes = %v, want a session", err)
	}
	if got := n.asksForCode(mail.nonce).code; got != "" {
		t.Errorf("the next email has the code %q, want none", got)
	}
	n.wait(time.Hour)
	if _, err := n.entersCode(n.asksForCode(mail.nonce)); err != nil {
		t.Errorf("UseCode an hour later = %v, want a session", err)
	}
}

func TestLimitedSession(t *testing.T) {
	n := open(t, accounts.SignupOpen)
	nonce := accounts.NewNonce()
	team, err := n.NewOrganisation(n.logsIn(codeOwner, nonce, firefox), "Team")
	if err != nil {
		t.Fatal(err)
	}
	s := n.logsInByCode()
	offer, err := n.OfferSubject(accounts.Subject{Issuer: "issuer_1", Domain: "shop.test", Subject: "ab"})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := n.AcceptSubject(s, offer, accounts.Consent{Shared: true}); err != nil {
		t.Errorf("sharing a history = %v, want success", err)
	}
	if role, err := n.RoleIn(s, team.ID); !errors.Is(err, accounts.ErrLimited) {
		t.Errorf("RoleIn = %q, %v, want ErrLimited", role, err)
	}
	if _, err := n.BeginNewPasskey(s); !errors.Is(err, accounts.ErrLimited) {
		t.Errorf("BeginNewPasskey = %v, want ErrLimited", err)
	}

	n.wait(accounts.LostPasskeyWait)
	s = n.confirmsByLink(s)
	if s.Limited() || n.IsOld(s) {
		t.Errorf("after a confirmation, Limited = %t and IsOld = %t, want neither", s.Limited(), n.IsOld(s))
	}
}
