package accounts_test

import (
	"net/netip"
	"testing"
	"time"

	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/services/accounts"
)

// linksFor asks for 12 links from one network address, and returns how many requests were accepted.
func (n *node) linksFor(email string, requester byte, mark string) (accepted int) {
	n.t.Helper()
	for range 12 {
		err := n.RequestLink(accounts.LinkRequest{
			Email: email, Nonce: accounts.NewNonce(), Requester: netip.AddrFrom4([4]byte{127, 0, 0, requester}), Mark: mark,
		})
		if err == nil {
			accepted++
		} else if !isRefused(err, refusal.TooMany) {
			n.t.Fatal(err)
		}
	}
	return accepted
}

// TestLinkBudgets gets the same answers for an address with an account and for one that cannot have any.
func TestLinkBudgets(t *testing.T) {
	n := open(t, accounts.SignupInvited)
	if _, err := n.Invite("anna@example.org"); err != nil {
		t.Fatal(err)
	}
	n.logsIn("anna@example.org", accounts.NewNonce(), firefox)
	for _, email := range []string{"anna@example.org", "nobody@example.org"} {
		for range 2 {
			n.wait(15 * time.Minute)
			for requester, want := range []int{5, 5, 5, 5, 0} {
				if got := n.linksFor(email, byte(requester), ""); got != want {
					t.Errorf("%s: requester %d got %d links, want %d", email, requester, got, want)
				}
			}
		}
	}
}

func TestStrangersCannotLockAnybodyOut(t *testing.T) {
	n, nonce := open(t, accounts.SignupOpen), accounts.NewNonce()
	anna, ben := n.logsIn("anna@example.org", nonce, firefox), n.logsIn("ben@example.org", nonce, firefox)
	expired := n.MarkBrowser(anna)
	n.wait(accounts.MarkLifetime)
	anna, other := n.logsIn("anna@example.org", nonce, firefox), n.logsIn("anna@example.org", nonce, phone)
	mark := n.MarkBrowser(anna)
	for requester := range byte(5) {
		n.linksFor("anna@example.org", requester, "")
	}
	for name, useless := range map[string]string{
		"no mark": "", "an expired mark": expired, "the mark of another address": n.MarkBrowser(ben),
		"an altered mark": mark[:24] + expired[24:],
	} {
		if got := n.linksFor("anna@example.org", 9, useless); got != 0 {
			t.Errorf("%s got %d links", name, got)
		}
	}
	for _, s := range []*accounts.Session{anna, other} {
		if got := n.linksFor("Anna@example.org", 0, n.MarkBrowser(s)); got != 5 {
			t.Errorf("%s got %d links from the reserve", s.Device, got)
		}
		for i := range 6 {
			err := n.RequestConfirmation(s, nonce, accounts.DeviceOf(firefox))
			if i < 5 && err != nil || i == 5 && !isRefused(err, refusal.TooMany) {
				t.Errorf("%s, confirmation %d: %v", s.Device, i+1, err)
			}
		}
	}
}
