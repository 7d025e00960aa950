package accounts_test

import (
	"testing"

	"mirnode/internal/serving/services/accounts"
)

func TestALinkFollowsItsShopOnlyOnce(t *testing.T) {
	n := open(t, accounts.SignupOpen)
	link := accounts.Subject{ID: "first", Issuer: "shop", Subject: "anna", Node: "peer.test"}
	for range 2 { // the first answer may have been lost
		if err := n.CarrySubject(link, nil); err != nil {
			t.Fatalf("CarrySubject = %v, want no error", err)
		}
	}
	rival := accounts.Subject{ID: "second", Issuer: "shop", Subject: "anna", Node: "other.test"}
	if n.CarrySubject(rival, nil) == nil {
		t.Error("a second link of the subject was carried, want a refusal")
	}
	if err := n.WithdrawSubject("shop", link.ID); err != nil {
		t.Fatal(err)
	}
	if n.CarrySubject(link, nil) == nil {
		t.Error("a link that the shop has ended was carried again, want a refusal")
	}
}
