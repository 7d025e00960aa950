package accounts_test

import (
	"testing"

	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/services/accounts"
)

// TestExportAndDeletion takes everything out, and removes it.
func TestExportAndDeletion(t *testing.T) {
	n := open(t, accounts.SignupOpen)
	nonce := accounts.NewNonce()
	s, ben := n.logsIn("anna@example.org", nonce, firefox), n.logsIn("ben@example.org", accounts.NewNonce(), firefox)
	d := newDevice(n)
	if _, err := d.adds(s, "my phone"); err != nil {
		t.Fatal(err)
	}
	all, err := n.Export(s)
	if err != nil || all.Email != "anna@example.org" || len(all.Passkeys) != 1 || len(all.Sessions) != 1 || len(all.Events) != 5 {
		t.Errorf("Export() = %+v, %v, want Anna's address, one passkey, one session and five events", all, err)
	}
	if list, err := n.List("", 10); err != nil || len(list) != 2 {
		t.Errorf("List() = %+v, %v, want two accounts", list, err)
	}
	n.wait(accounts.FreshLifetime)
	if err := n.Delete(s); !isRefused(err, refusal.Unconfirmed) {
		t.Errorf("without a confirmation: %v", err)
	}
	s, err = d.uses(nil)
	if err != nil {
		t.Fatal(err)
	}
	waiting := n.asks("anna@example.org", nonce, firefox)
	if err := n.Delete(s); err != nil {
		t.Fatal(err)
	}
	if _, err := n.UseLink(waiting, nonce, accounts.DeviceOf(firefox)); !isRefused(err, refusal.NotFound) {
		t.Errorf("a link from before makes the account anew: %v", err)
	}
	if _, err := n.Session(s.Token); !isRefused(err, refusal.Unauthenticated) {
		t.Errorf("the session goes on: %v", err)
	}
	if again := n.logsIn("anna@example.org", nonce, firefox); again.Account == s.Account {
		t.Error("the account came back")
	}
	if _, err := n.Session(ben.Token); err != nil {
		t.Error("another person is gone: ", err)
	}
}

// TestTheOperator finds, logs out and removes accounts.
func TestTheOperator(t *testing.T) {
	n := open(t, accounts.SignupOpen)
	s := n.logsIn("anna@example.org", accounts.NewNonce(), firefox)
	for _, name := range []string{"ANNA@example.org", s.Account} {
		if found, err := n.Find(name); err != nil || found.ID != s.Account || found.Sessions != 1 {
			t.Errorf("Find(%s) = %+v, %v, want the account with one session", name, found, err)
		}
	}
	for name, kind := range map[string]refusal.Kind{"ben@example.org": refusal.NotFound, "acc_": refusal.Invalid,
		"": refusal.Invalid, "acc_00000000000000000000000000000000": refusal.NotFound} {
		if _, err := n.Find(name); !isRefused(err, kind) {
			t.Errorf("Find(%q) = %v, want a refusal of the kind %v", name, err, kind)
		}
	}
	if err := n.LogOut(s.Account); err != nil {
		t.Error(err)
	}
	if _, err := n.Session(s.Token); !isRefused(err, refusal.Unauthenticated) {
		t.Errorf("the session goes on: %v", err)
	}
	if _, _, err := n.Remove("anna@example.org"); err != nil {
		t.Error(err)
	}
	if list, err := n.List("", 10); err != nil || len(list) != 0 {
		t.Errorf("List() = %+v, %v, want no accounts", list, err)
	}
}
