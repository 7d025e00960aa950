package accounts_test

import (
	"testing"

	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/services/accounts"
)

func TestACodeAdmitsOneCustomer(t *testing.T) {
	n := open(t, accounts.SignupInvited)
	code, err := n.OfferSubject(accounts.Subject{Domain: "boots.test", Issuer: "issuer", Subject: "subject"})
	if err != nil {
		t.Fatal(err)
	}
	nonce, device := accounts.NewNonce(), accounts.DeviceOf(firefox)
	var tokens []string
	for _, email := range []string{"anna@example.org", "ben@example.org"} {
		if err := n.RequestLink(accounts.LinkRequest{Email: email, Nonce: nonce, Device: device, Code: code}); err != nil {
			t.Fatal(err)
		}
		tokens = append(tokens, linkIn.FindStringSubmatch((<-n.mail).Text)[1])
	}
	anna, err := n.UseLink(tokens[0], nonce, device)
	if err != nil {
		t.Fatalf("the first sign-up with a code = %v, want a session", err)
	}
	if _, err := n.UseLink(tokens[1], nonce, device); !isRefused(err, refusal.Forbidden) {
		t.Errorf("the second sign-up with the code = %v, want a refusal", err)
	}
	if _, err := n.NewOrganisation(anna, "Mine"); !isRefused(err, refusal.Forbidden) {
		t.Errorf("a customer's NewOrganisation = %v, want a refusal", err)
	}
	if _, err := n.Invite(anna.Email); err != nil {
		t.Fatal(err)
	}
	if _, err := n.NewOrganisation(anna, "Mine"); err != nil {
		t.Errorf("NewOrganisation after the operator's invitation = %v, want no error", err)
	}
}
