package accounts_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/services/accounts"
)

// TestInternationalDomains: browsers send a domain in Punycode or in Unicode, and all forms are one
// address.
func TestInternationalDomains(t *testing.T) {
	forms := []string{"@bücher.example", "@xn--bcher-kva.example", "@BÜCHER.example", "@bu\u0308cher.example"}
	for i, form := range forms {
		other := forms[(i+1)%len(forms)]
		n := open(t, accounts.SignupInvited)
		_, err := n.Invite("anna" + form)
		n.succeeds(err)
		if _, err := n.Invite("gone" + form); err != nil || n.WithdrawInvitation("gone"+other) != nil {
			t.Fatalf("an invitation to %s is not found as %s: %v", form, other, err)
		}
		anna := n.person("anna" + other)
		if again := n.person("anna" + form); again.Account != anna.Account {
			t.Errorf("%s and %s have two accounts", form, other)
		}
		shop, err := n.NewOrganisation(anna, "Shop")
		n.succeeds(err)
		n.invites(anna, shop.ID, "ben"+form, accounts.RoleMember)
		n.succeeds(n.AnswerInvitation(n.person("ben"+other), shop.ID, true))
		if err := n.InviteMember(anna, shop.ID, "ben"+form, accounts.RoleMember); !isRefused(err, refusal.Invalid) {
			t.Errorf("inviting a member again: %v", err)
		}
		n.invites(anna, shop.ID, "cleo"+form, accounts.RoleMember)
		n.succeeds(n.Uninvite(anna, shop.ID, "cleo"+other))
		_, _, err = n.Remove("ben" + form)
		n.succeeds(err)
		if _, err := n.Find("ben" + other); !isRefused(err, refusal.NotFound) {
			t.Errorf("a deleted account: %v", err)
		}
	}
}

// TestDifferentAddressesStayApart: these pairs can belong to different people.
func TestDifferentAddressesStayApart(t *testing.T) {
	n := open(t, accounts.SignupOpen)
	for one, other := range map[string]string{
		"a@straße.example": "a@strasse.example", "b@bücher.example": "b@bucher.example",
		"Ü@example.org": "ü@example.org", "c@ü_1.example": "c@ü_2.example",
	} {
		if n.person(one).Account == n.person(other).Account {
			t.Errorf("%s and %s share an account", one, other)
		}
	}
}

// TestMailsGoToTheComparedAddress: a link must prove the mailbox by which invitations are found, and
// many mail servers accept a domain in ASCII only.
func TestMailsGoToTheComparedAddress(t *testing.T) {
	for typed, want := range map[string]string{
		"Anna@Bücher.example": "<Anna@xn--bcher-kva.example>", "anna@ｅxample.org": "<anna@example.org>",
	} {
		box := accounts.Mailbox{Folder: t.TempDir()}
		if err := box.Send(t.Context(), &accounts.Mail{To: typed, Subject: "Hello", Text: "Hello"}); err != nil {
			t.Fatal(err)
		}
		files, _ := filepath.Glob(filepath.Join(box.Folder, "*.eml"))
		if text, err := os.ReadFile(files[0]); err != nil || !strings.Contains(string(text), "To: "+want) {
			t.Errorf("the mail to %s: %s, %v", typed, text, err)
		}
	}
}

// TestAddressesOfTheRelease opens accounts and invitations that were stored under either form.
func TestAddressesOfTheRelease(t *testing.T) {
	const unicode, punycode = "@bücher.example", "@xn--bcher-kva.example"
	n, pia, id := openReleased(t)
	found := func(email string) string {
		t.Helper()
		account, err := n.Find(email)
		n.succeeds(err)
		return account.ID
	}
	check := func() {
		t.Helper()
		for _, name := range []string{"anna", "ben", "cleo"} {
			if account := found(name + punycode); n.person(name+unicode).Account != account {
				t.Errorf("%s has two accounts", name)
			}
		}
		for _, twin := range []string{"twin" + unicode, "twin" + punycode} {
			if s := n.person(twin); s.Email != twin {
				t.Errorf("%s logs in as %s", twin, s.Email)
			}
		}
	}
	check()
	n.succeeds(n.Close(),
		os.WriteFile(filepath.Join(n.dir, "key"), []byte(strings.Repeat("cd", 32)+"\n"+releasedMasterKey), 0o600))
	n.start(accounts.SignupInvited)
	check() // under a new master key

	_, _, err := n.Remove("twin" + unicode)
	n.succeeds(err)
	if s := n.person("twin" + unicode); s.Email != "twin"+punycode {
		t.Errorf("after one twin is deleted, the other is %s", s.Email)
	}

	// Ben joined when he was invited a second time. The first invitation must not bring him back.
	ben, dora := n.person("ben"+punycode), n.person("dora"+punycode)
	if in, invited, err := n.Organisations(ben); err != nil || len(in) != 1 || len(invited) != 0 {
		t.Errorf("Ben is in %v and invited to %v: %v", in, invited, err)
	}
	n.succeeds(n.RemoveMember(pia, id, ben.Account), n.AnswerInvitation(dora, id, true),
		n.Uninvite(pia, id, "emil"+unicode))
	if got := n.invited(pia, id); got != "heir@example.org" {
		t.Errorf("the invitations are %s", got)
	}
}
