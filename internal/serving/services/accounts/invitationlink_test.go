package accounts_test

import (
	"path/filepath"
	"strings"
	"testing"
	"time"

	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/services/accounts"
)

const invitee = "editor@news.example"

// invitesByLink returns the token of a new invitation link.
func (n *node) invitesByLink(email string) string {
	n.t.Helper()
	url, _, err := n.InviteByLink(email)
	if err != nil {
		n.t.Fatal(err)
	}
	return strings.TrimPrefix(url, "https://node.test/auth/link?invitation=")
}

func TestInvitationLinks(t *testing.T) {
	for _, c := range []struct {
		name   string
		before func(n *node, token string)
		works  bool
	}{
		{"just in time", func(n *node, _ string) { n.wait(time.Hour - time.Second) }, true},
		{"after somebody else was invited", func(n *node, _ string) { n.invitesByLink("ben@news.example") }, true},
		{"expired", func(n *node, _ string) { n.wait(time.Hour) }, false},
		{"replaced", func(n *node, _ string) { n.invitesByLink(strings.ToUpper(invitee)) }, false},
		{"withdrawn", func(n *node, _ string) { _ = n.WithdrawInvitation(invitee) }, false},
		{"after signing up by email", func(n *node, _ string) { n.logsIn(invitee, accounts.NewNonce(), firefox) }, false},
		{"a second time", func(n *node, token string) { _, _ = n.UseLink(token, "", accounts.DeviceOf(phone)) }, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			n := open(t, accounts.SignupOpen) // so that only the link decides
			token := n.invitesByLink(invitee)
			c.before(n, token)
			if email, err := n.InvitedAddress(token); (email == invitee) != c.works {
				t.Errorf("InvitedAddress = %q, %v; want the address: %t", email, err, c.works)
			}
			s, err := n.UseLink(token, "", accounts.DeviceOf(phone))
			if (s != nil) != c.works || isRefused(err, refusal.NotFound) == c.works {
				t.Errorf("UseLink = %+v, %v; want a session: %t", s, err, c.works)
			}
		})
	}
}

func TestAnExistingAccountGetsNoInvitationLink(t *testing.T) {
	n := open(t, accounts.SignupOpen)
	n.logsIn(invitee, accounts.NewNonce(), firefox)
	if url, _, err := n.InviteByLink(strings.ToUpper(invitee)); url != "" || !isRefused(err, refusal.Invalid) {
		t.Errorf("InviteByLink = %q, %v; want a refusal", url, err)
	}
	emailed := n.asks("ben@news.example", accounts.NewNonce(), firefox)
	if email, err := n.InvitedAddress(emailed); !isRefused(err, refusal.NotFound) {
		t.Errorf("InvitedAddress of an emailed link = %q, %v; want a refusal", email, err)
	}
}

func TestAccountsWithoutMail(t *testing.T) {
	n := &node{t: t, dir: t.TempDir(), now: time.Now()}
	var err error
	n.Accounts, err = accounts.Open(accounts.Options{
		Path: filepath.Join(n.dir, "accounts.db"), KeyFile: filepath.Join(n.dir, "key"),
		Signup: accounts.SignupInvited, URL: "https://node.test", Now: n.clock,
	})
	if err != nil {
		t.Fatal(err)
	}
	defer n.Close()
	s, err := n.UseLink(n.invitesByLink(invitee), "", accounts.DeviceOf(phone))
	if err != nil {
		t.Fatal(err)
	}
	for call, err := range map[string]error{
		"RequestLink":         n.RequestLink(accounts.LinkRequest{Email: invitee, Nonce: accounts.NewNonce()}),
		"RequestConfirmation": n.RequestConfirmation(s, accounts.NewNonce(), accounts.DeviceOf(phone)),
		"SendTestMail":        n.SendTestMail(t.Context(), invitee),
	} {
		if !isRefused(err, refusal.Forbidden) {
			t.Errorf("%s returned %v, want a refusal", call, err)
		}
	}
	n.wait(24 * time.Hour)
	if _, err := n.BeginNewPasskey(s); err != nil {
		t.Errorf("a day after signing up, BeginNewPasskey returned %v, want it to allow the first passkey", err)
	}
}
