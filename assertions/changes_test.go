package assertions_test

import (
	"slices"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/protocol"
)

// changesFrom reads the list to its end, and moves the cursor. It returns the IDs and the number of pages.
func (h *testHome) changesFrom(cursor *string) (ids []string, pages int) {
	for more := true; more; pages++ {
		b, err := h.service.AppendChanges(h.t.Context(), nil, 50, *cursor)
		must(h.t, err)
		var page client.Changes
		must(h.t, client.Decode(b, &page))
		for _, c := range page.Changes {
			ids = append(ids, c.Assertion.ID)
		}
		*cursor, more = page.Cursor, page.More
	}
	return ids, pages
}

// A peer's records arrive before this node has checked their domain.
func TestChangesWaitForADomain(t *testing.T) {
	h := newTestHome(t)
	late, liar := h.issuerOf(other), h.issuerOf(other)
	for domain, i := range map[string]*issuer{"late.test": late, "liar.test": liar} {
		d := &i.draft
		d.Status, d.VerifiedBy, d.VerifiedAt = protocol.IssuerVerified, protocol.ByDomain, h.clock.Now()
		d.Domain, d.DomainNonce = domain, d.Nonce
		i.publish()
	}
	first := late.says(protocol.NotIssuedBy, artifact(1), "")
	liar.says(protocol.NotIssuedBy, artifact(2), "")
	last := late.says(protocol.NotIssuedBy, artifact(3), "")
	h.flush()

	var cursor string
	expect := func(when string, want ...string) {
		t.Helper()
		if got, _ := h.changesFrom(&cursor); !slices.Equal(got, want) {
			t.Errorf("%s, the list has %q, want %q", when, got, want)
		}
	}
	expect("before any check")
	h.clock.advance(time.Minute)
	h.directory.Confirmed(late.id, "late.test", late.draft.Nonce, h.clock.Now())
	expect("once the first domain is verified", first)
	h.clock.advance(time.Minute)
	expect("once the time for the second domain is up", last)
}

func TestChangesPassOverAnArchive(t *testing.T) {
	h := newTestHome(t)
	news := h.issuerWithDomain("news.test")
	for n := range 1_100 {
		news.says(protocol.IssuedBy, artifact(n), "")
	}
	want := []string{news.says(protocol.NotIssuedBy, artifact(-1), "")}
	h.flush()
	if got, pages := h.changesFrom(new(string)); !slices.Equal(got, want) || pages != 2 {
		t.Errorf("the list has %q on %d pages, want %q after an empty page", got, pages, want)
	}
}
