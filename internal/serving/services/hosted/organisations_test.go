package hosted_test

import (
	"slices"
	"strings"
	"testing"

	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/services/hosted"
)

var press, shops = "org_" + strings.Repeat("a1", 16), "org_" + strings.Repeat("b2", 16)

// TestOrganisations makes issuers of organisations up to their limit, and moves others in and out.
func TestOrganisations(t *testing.T) {
	f := newFakes(t)
	small := func(o *hosted.Options) { o.Policy.PerOrganisation = 2 }
	h := f.open(t, small)
	alone, key := create(t, h, "Alone")
	want := func(organisation string, ids ...string) {
		t.Helper()
		slices.Sort(ids)
		if got := h.OfOrganisation(organisation); !slices.Equal(got, ids) {
			t.Errorf("%s has %v, want %v", organisation, got, ids)
		}
	}
	payer := func(payer, organisation string) {
		t.Helper()
		if c, err := h.Authenticate(key); err != nil || c.Payer != payer || c.Organisation != organisation {
			t.Errorf("Authenticate() = %+v, %v, want the payer %s and the organisation %q", c, err, payer, organisation)
		}
	}
	payer(alone, "")

	var made []string
	for range 2 {
		issuer, _, err := h.CreateFor(t.Context(), press, "News", true)
		if err != nil || issuer.Organisation != press {
			t.Fatalf("CreateFor() = %+v, %v, want an issuer of the organisation", issuer, err)
		}
		made = append(made, issuer.Record.ID)
	}
	_, _, err := h.CreateFor(t.Context(), press, "News", true)
	wantKind(t, "a third issuer", err, refusal.Forbidden)
	for _, odd := range []string{"", "org_", strings.ToUpper(press), press + "0", made[0], press[:34] + "xy"} {
		_, _, err := h.CreateFor(t.Context(), odd, "News", true)
		wantKind(t, odd, err, refusal.Invalid)
	}

	if err := h.SetOrganisation(t.Context(), alone, press); err != nil { // the limit is for making them
		t.Error(err)
	}
	payer(press, press)
	want(press, append(made, alone)...)
	wantKind(t, "another's issuer", h.SetOrganisation(t.Context(), alone, shops), refusal.Invalid)
	wantKind(t, "no organisation", h.SetOrganisation(t.Context(), alone, "press"), refusal.Invalid)
	wantKind(t, "no issuer", h.SetOrganisation(t.Context(), "issuer_"+strings.Repeat("0", 32), press), refusal.NotFound)

	h = f.open(t, small) // a restart
	want(press, append(made, alone)...)
	payer(press, press)
	if h.OrganisationOf(alone) != press || issuerOf(t, h, alone).Organisation != press || h.OrganisationOf("?") != "" {
		t.Error("the organisation was lost")
	}
	for _, id := range append(made, alone) {
		if err := h.SetOrganisation(t.Context(), id, ""); err != nil {
			t.Error(err)
		}
	}
	want(press)
	payer(alone, "")
	if err := h.SetOrganisation(t.Context(), alone, shops); err != nil {
		t.Error(err)
	}
	want(shops, alone)
}
