package hosted_test

import (
	"slices"
	"testing"

	"mirnode/internal/serving/services/hosted"
)

func TestPartnersThatSignedUpAreToldApart(t *testing.T) {
	f := newFakes(t)
	h := f.open(t)
	shop, _ := create(t, h, "Shop")
	f.verify(t, h, shop, "shop.example")
	news, _, err := h.CreateFor(hosted.WithCaller(t.Context(), hosted.Caller{Account: "acc_1"}), press, "News", true)
	if err != nil {
		t.Fatal(err)
	}
	f.verify(t, h, news.Record.ID, "news.example")
	if err := h.SetOrganisation(t.Context(), news.Record.ID, ""); err != nil { // leaving it gains nothing
		t.Fatal(err)
	}
	created, signedUp := h.PartnerDomains()
	if !slices.Equal(created, []string{"shop.example"}) || !slices.Equal(signedUp, []string{"news.example"}) {
		t.Errorf("got %q from the operator and %q from sign-ups, want one domain of each", created, signedUp)
	}
}

func TestPartnersAreListedAgainOnlyAfterAChange(t *testing.T) {
	f := newFakes(t)
	h := f.open(t)
	shop, _ := create(t, h, "Shop")
	for _, domain := range []string{"shop.example", "store.example"} {
		f.verify(t, h, shop, domain)
		if created, _ := h.PartnerDomains(); !slices.Equal(created, []string{domain}) {
			t.Errorf("PartnerDomains() = %q, want only %s", created, domain)
		}
	}
	for _, domain := range []string{"a.example", "b.example", "c.example", "d.example"} {
		other, _ := create(t, h, "Shop")
		f.verify(t, h, other, domain)
	}
	if got := testing.AllocsPerRun(1_000, func() { h.PartnerDomains() }); got > 1 {
		t.Errorf("without a change, PartnerDomains allocates %v times, want only one copy", got)
	}
}

func TestACallerMayChangeItsListOfPartners(t *testing.T) {
	f := newFakes(t)
	h := f.open(t)
	shop, _ := create(t, h, "Shop")
	f.verify(t, h, shop, "shop.example")
	first, _ := h.PartnerDomains()
	clear(first)
	if created, _ := h.PartnerDomains(); !slices.Equal(created, []string{"shop.example"}) {
		t.Errorf("after its result was cleared, PartnerDomains() = %q, want only shop.example", created)
	}
}
