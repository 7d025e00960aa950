package assertions_test

import (
	"slices"
	"testing"

	"mirnode/client"
	"mirnode/internal/serving/services/assertions"
	"mirnode/protocol"
)

func TestASearchListsADomainsWithdrawalsApart(t *testing.T) {
	h := newTestHome(t)
	code, files := looksOf(artifact(0)), 0
	publish := func(i *issuer) [32]byte {
		files++
		h.flush()
		id := i.mustCreate(protocol.IssuedBy, artifact(files)).State.IDHash
		i.codes(artifact(files), code)
		h.flush()
		return id
	}
	withdraw := func(i *issuer) string {
		id := publish(i)
		_, err := i.revoke(id)
		must(t, err)
		return protocol.AssertionID(id)
	}
	flood, wire := h.issuerWithDomain("flood.test"), h.issuerWithDomain("wire.test")
	withdraw(h.issuer())
	reworded := publish(wire)
	_, err := wire.supersede(reworded, wire.payload(protocol.NotIssuedBy, artifact(files)))
	must(t, err)
	if got := h.similar(code, client.Filter{}, ""); len(got.Matches) != 1 || got.Withdrawn != nil {
		t.Fatalf("a rewording and a stranger's withdrawal give %+v, want one match and no withdrawal", got)
	}

	want := withdraw(wire)
	for range assertions.MaxSimilar {
		withdraw(flood)
	}
	got := h.similar(code, client.Filter{}, "")
	if len(got.Matches) != 1 || len(got.Withdrawn) != assertions.MaxSimilar || got.Withdrawn[1].Assertions[0].ID != want {
		t.Errorf("got %d matches and the withdrawals %+v, want one match, and %s as the second of ten",
			len(got.Matches), got.Withdrawn, want)
	}
	if got := h.similar(code, client.Filter{Domain: "wire.test"}, ""); len(got.Withdrawn) != 1 {
		t.Errorf("the filter for wire.test gives %d withdrawals, want 1", len(got.Withdrawn))
	}
}

func TestACrowdOfClaimsDoesNotBuryALabel(t *testing.T) {
	h := newTestHome(t)
	file, code, herald := artifact(0), looksOf(artifact(0)), h.issuerWithDomain("herald.test")
	own := herald.says(protocol.Intent, file, "satire")
	herald.says(protocol.IssuedBy, file, "")
	for _, i := range h.crowd(assertions.MaxShownOfHome+5, "paper%d.test") {
		i.says(protocol.IssuedBy, file, "")
		i.codes(file, code)
	}
	checker := h.issuerWithDomain("check.test")
	other := checker.says(protocol.Method, file, "AI-generated")
	checker.codes(file, code)
	h.flush()
	if got := idsOf(h.filtered(file, client.Filter{}, "").Assertions); !slices.Contains(got, own) {
		t.Errorf("the first page has %v, want it to have the leading domain's label %s", got, own)
	}
	isLabel := func(m client.Match) bool { return m.Assertions[0].ID == other }
	if got := h.similar(code, client.Filter{}, "").Matches; !slices.ContainsFunc(got, isLabel) {
		t.Errorf("the first %d similar files lack the other domain's label", len(got))
	}
}
