package accounts_test

import (
	"slices"
	"testing"

	"mirnode/internal/serving/services/accounts"
)

func TestAnErasedSubjectLeavesNoLink(t *testing.T) {
	n := open(t, accounts.SignupOpen)
	anna := n.logsIn("anna@example.org", accounts.NewNonce(), firefox)
	for _, offer := range []struct {
		domain, subject string
		accepted        bool
	}{
		{"shop.example", "linked", true}, {"shop.example", "invited", false},
		{"shop.example", "other", true}, {"another.example", "linked", true},
	} {
		code, err := n.OfferSubject(accounts.Subject{Issuer: offer.domain, Domain: offer.domain, Subject: offer.subject})
		if err == nil && offer.accepted {
			_, err = n.AcceptSubject(anna, code, accounts.Consent{})
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	for _, subject := range []string{"linked", "invited"} {
		if err := n.ForgetSubject("shop.example", subject); err != nil {
			t.Fatal(err)
		}
	}
	var left []string
	err := n.EachSubject(func(subject string) { left = append(left, subject) })
	if slices.Sort(left); err != nil || !slices.Equal(left, []string{"linked", "other"}) {
		t.Errorf("the links that are left are %v, %v, want linked and other", left, err)
	}
	if linked, err := n.LinkedSubjects("shop.example", "linked"); err != nil || len(linked) > 0 {
		t.Errorf("the shop still finds %+v, %v", linked, err)
	}
}
