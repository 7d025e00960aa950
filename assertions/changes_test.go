package assertions_test

import (
	"fmt"
	"log/slog"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"mirnode/assertions"
	"mirnode/client"
	"mirnode/internal/moderation/block"
	"mirnode/internal/moderation/decision"
	"mirnode/internal/moderation/restore"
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

func (h *testHome) expectChanges(cursor *string, when string, want ...string) {
	h.t.Helper()
	if got, _ := h.changesFrom(cursor); !slices.Equal(got, want) {
		h.t.Errorf("%s, the list has %q, want %q", when, got, want)
	}
}

// issuerClaiming returns a peer's issuer whose domain this node has not checked.
func (h *testHome) issuerClaiming(domain string) *issuer {
	i := h.issuerOf(other)
	d := &i.draft
	d.Status, d.VerifiedBy, d.VerifiedAt = protocol.IssuerVerified, protocol.ByDomain, h.clock.Now()
	d.Domain, d.DomainNonce = domain, d.Nonce
	i.publish()
	return i
}

// A peer's records arrive before this node has checked their domain.
func TestChangesWaitForADomain(t *testing.T) {
	h := newTestHome(t)
	late := h.issuerClaiming("late.test")
	liar := h.issuerClaiming("liar.test")
	first := late.says(protocol.NotIssuedBy, artifact(1), "")
	liar.says(protocol.NotIssuedBy, artifact(2), "")
	last := late.says(protocol.NotIssuedBy, artifact(3), "")
	h.flush()

	var cursor string
	h.expectChanges(&cursor, "before any check")
	h.clock.advance(time.Minute)
	h.directory.Confirmed(late.id, "late.test", late.draft.Nonce, h.clock.Now())
	h.expectChanges(&cursor, "once the first domain is verified", first)
	h.clock.advance(time.Minute)
	h.expectChanges(&cursor, "once the time for the second domain is up", last)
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

func TestChangesReturnToDomainsAfterAnOutage(t *testing.T) {
	h := newTestHome(t)
	busy := h.issuerClaiming("busy.test")
	quiet := h.issuerClaiming("quiet.test")
	news := h.issuerWithDomain("news.test")
	var want []string
	for n := range 60 { // more than a page has, and more than a cursor could remember one by one
		want = append(want, busy.says(protocol.NotIssuedBy, artifact(n), ""))
	}
	want = append(want, quiet.says(protocol.NotIssuedBy, artifact(60), ""))
	prompt := news.says(protocol.NotIssuedBy, artifact(61), "")
	h.flush()
	h.clock.advance(time.Hour)
	var cursor string
	h.expectChanges(&cursor, "during the outage", prompt)
	h.expectChanges(&cursor, "later in the outage")
	if _, err := h.service.AppendChanges(t.Context(), nil, 50, cursor+".9"); err == nil {
		t.Error("a cursor with an added number was accepted, want a refusal")
	}

	for _, i := range []*issuer{busy, quiet} {
		h.directory.Confirmed(i.id, i.draft.Domain, i.draft.Nonce, h.clock.Now())
	}
	want = append(want, busy.says(protocol.NotIssuedBy, artifact(62), ""))
	h.flush()
	h.service = h.serviceWith(h.refusals)
	h.expectChanges(&cursor, "after the outage", want...)
	h.expectChanges(&cursor, "when nothing has changed")
}

func TestChangesReturnToALiftedBlock(t *testing.T) {
	h := newTestHome(t)
	logger := slog.New(slog.DiscardHandler)
	path := filepath.Join(t.TempDir(), "journal")
	journal, err := restore.Open(t.Context(), restore.Options{Store: h.store, Path: path})
	must(t, err)
	book, err := decision.Open(t.Context(), decision.Options{
		Store: h.store, Journal: journal, Logger: logger, Now: h.clock.Now,
	})
	must(t, err)
	blocks, err := block.Open(block.Options{Store: h.store, Decisions: book, Logger: logger})
	must(t, err)
	h.service, err = assertions.New(assertions.Options{
		Store: h.store, Issuers: h.directory, Blocks: blocks, Network: protocol.Development, Now: h.clock.Now,
	})
	must(t, err)

	news := h.issuerWithDomain("news.test")
	denial := news.says(protocol.NotIssuedBy, artifact(0), "")
	for n := range 50 { // enough to fill the cursor
		h.issuerClaiming(fmt.Sprintf("liar%d.test", n)).says(protocol.NotIssuedBy, artifact(n), "")
	}
	h.flush()
	h.clock.advance(time.Hour)
	_, err = blocks.Block(t.Context(), news.id, client.BlockOrder{Reason: "A mistake"}, 0)
	must(t, err)
	var cursor string
	h.expectChanges(&cursor, "during the block")
	_, err = blocks.Unblock(t.Context(), news.id, "")
	must(t, err)
	h.expectChanges(&cursor, "after the block", denial)
	h.expectChanges(&cursor, "when nothing has changed")
}
