package accounts_test

import (
	"fmt"
	"strings"
	"testing"

	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/services/accounts"
)

func TestNamesRefuseControlCharacters(t *testing.T) {
	n := open(t, accounts.SignupOpen)
	anna := n.person("anna@example.org")
	shop, err := n.NewOrganisation(anna, "Shop")
	n.succeeds(err)
	for name, refused := range map[string]bool{
		"a\x1b[2Jb": true, "a\u009bb": true, "a\u202eb": true, "a\u2066b": true, "a\u200fb": true, "a\u2028b": true,
		"a\xffb": true, "می\u200cخواهم": false, "חנות 👩\u200d💻": false,
	} {
		_, created := n.NewOrganisation(anna, name)
		_, added := newDevice(n).adds(anna, name)
		for what, err := range map[string]error{
			"a new organisation": created, "renaming": n.RenameOrganisation(anna, shop.ID, name), "a passkey": added,
		} {
			if refused && !isRefused(err, refusal.Invalid) || !refused && err != nil {
				t.Errorf("%s with the name %+q: %v", what, name, err)
			}
		}
	}
}

func TestStoredNamesAreShownHarmlessly(t *testing.T) {
	n, pia, id := openReleased(t)
	olga := n.person("olga@example.org")
	in, _, err1 := n.Organisations(olga)
	passkeys, err2 := n.Passkeys(olga)
	events, err3 := n.Events(olga)
	n.succeeds(err1, err2, err3)
	refusal := n.RenameOrganisation(n.person("ben@xn--bcher-kva.example"), id, "Mine")
	invitation := n.invites(pia, id, "new@example.org", accounts.RoleMember)
	shown := fmt.Sprint(in, passkeys, events, refusal, invitation)
	if strings.ContainsAny(shown, "\x1b\u202e") || in[0].Name != "Shop\ufffdgpj" {
		t.Errorf("the names are shown as %+q, want their control characters replaced", shown)
	}
}

// TestInvitationsMailNoLinks: anybody can name an organisation and invite anybody, so the mail leaves
// out a name that its reader could follow or call.
func TestInvitationsMailNoLinks(t *testing.T) {
	n := open(t, accounts.SignupOpen)
	anna := n.person("anna@example.org")
	for i, c := range []struct {
		name   string
		mailed bool
	}{
		{"Boots & Sons, Ltd.", true}, {"St. Mary's (Studio 54)", true}, {"Bücher-Stube", true}, {"新闻", true},
		{"https://evil.example/login", false}, {"Log in at evil.example", false}, {"evil。example", false},
		{"evil\u2009.\u2009example", false}, {"help@evil", false}, {"Call 0800 123 456", false},
		{`\\evil\share`, false}, {"x” is locked, so “y", false},
	} {
		o, err := n.NewOrganisation(anna, c.name)
		n.succeeds(err)
		m := n.invites(anna, o.ID, fmt.Sprintf("guest%d@example.org", i), accounts.RoleMember)
		if strings.Contains(m.Subject+m.Text, c.name) != c.mailed || !strings.Contains(m.Text, "https://node.test/portal/invitation") {
			t.Errorf("the invitation to %q:\n%s", c.name, m.Text)
		}
	}
}
