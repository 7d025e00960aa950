package assertions_test

import (
	"fmt"
	"log/slog"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/internal/serving/moderation/block"
	"mirnode/internal/serving/moderation/decision"
	"mirnode/internal/serving/moderation/restore"
	"mirnode/internal/serving/services/assertions"
	"mirnode/internal/serving/view"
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
	h.expectChanges(&cursor, "once the first domain is verified", first, last)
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
	for n := range 300 { // more than a page, a review and a saved chunk have
		want = append(want, busy.says(protocol.NotIssuedBy, artifact(n), ""))
	}
	want = append(want, quiet.says(protocol.NotIssuedBy, artifact(300), ""))
	prompt := news.says(protocol.NotIssuedBy, artifact(301), "")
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
	want = append(want, busy.says(protocol.NotIssuedBy, artifact(302), ""))
	h.flush()
	h.service = h.serviceWith(h.refusals)
	var got []string
	for range 10 { // each request reviews some files
		ids, _ := h.changesFrom(&cursor)
		got = append(got, ids...)
	}
	slices.Sort(got)
	if slices.Sort(want); !slices.Equal(got, want) {
		t.Errorf("after the outage, the list has %q, want %q", got, want)
	}
	h.service = h.serviceWith(h.refusals)
	h.expectChanges(&cursor, "when nothing has changed")
}

func TestChangesFollowABlock(t *testing.T) {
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
	h.flush()
	h.clock.advance(time.Hour)
	_, err = blocks.Block(t.Context(), news.id, client.BlockOrder{Reason: "A mistake"}, 0)
	must(t, err)
	var cursor string
	h.expectChanges(&cursor, "during the block, which leaves the denial in look-ups", denial)
	_, err = blocks.Unblock(t.Context(), news.id, "")
	must(t, err)
	h.expectChanges(&cursor, "after the block", denial)
	h.expectChanges(&cursor, "when nothing has changed")

	for n := range 100 { // false claims to domains must not delay the review
		h.issuerClaiming(fmt.Sprintf("liar%d.test", n)).says(protocol.NotIssuedBy, artifact(1+n), "")
	}
	h.flush()
	var follower listFollower
	follower.expect(t, h.service, "before the second block", denial)
	_, err = blocks.Block(t.Context(), news.id, client.BlockOrder{Reason: "Spam"}, 0)
	must(t, err)
	cursor = follower.cursor
	h.expectChanges(&cursor, "when the second block begins", denial)
	follower.expect(t, h.service, "during the second block", denial)
}

func TestChangesFollowAReplacedDenial(t *testing.T) {
	h := newTestHome(t)
	news := h.issuerWithDomain("news.test")
	denial := news.says(protocol.NotIssuedBy, artifact(0), "")
	h.flush()
	var follower listFollower
	follower.expect(t, h.service, "after the denial", denial)

	h.issuerOf(other).says(protocol.IssuedBy, artifact(0), "")
	h.flush()
	h.expectChanges(&follower.cursor, "after a claim by an issuer without a domain")

	h.clock.advance(time.Minute)
	news.says(protocol.IssuedBy, artifact(0), "")
	h.flush()
	follower.expect(t, h.service, "after the domain's claim")
}

func TestChangesStartAgain(t *testing.T) {
	h := newTestHome(t)
	denial := h.issuerWithDomain("news.test").says(protocol.NotIssuedBy, artifact(0), "")
	h.flush()
	var cursor string
	for _, tail := range []string{"", ".0.0.9"} {
		cursor = h.store.SealCursor([16]byte{15: 1}, "changes"+tail) + tail
		h.expectChanges(&cursor, "with a cursor of release 0.5", denial)
	}
	for _, lost := range []string{"0", "head"} {
		must(t, h.store.PutState(t.Context(), "changes", lost, nil))
		h.clock.advance(time.Second)
		h.service = h.serviceWith(h.refusals)
		h.expectChanges(&cursor, "after the loss of the saved value "+lost, denial)
	}
}

// A follower only reads, so the leader's job has to advance the list although nobody asks the leader.
func TestChangesAdvanceInTheBackground(t *testing.T) {
	h := newTestHome(t)
	denial := h.issuerWithDomain("news.test").says(protocol.NotIssuedBy, artifact(0), "")
	h.flush()
	leader := h.service.ChangesPart(view.Leader)
	h.service = h.serviceWith(h.refusals)
	follower := h.service.ChangesPart(view.Follower)
	var cursor string
	h.expectChanges(&cursor, "before the leader's job")
	_, err := leader.Jobs[0].Step(t.Context())
	must(t, err)
	must(t, follower.Load(t.Context()))
	h.expectChanges(&cursor, "after the leader's job", denial)
}

// BenchmarkReviewOfChanges measures a request that finds nothing new, and reviews 32 of the listed files.
func BenchmarkReviewOfChanges(b *testing.B) {
	h := newTestHome(b)
	news := h.issuerWithDomain("news.test")
	for n := range 3_200 {
		news.says(protocol.NotIssuedBy, artifact(n), "")
	}
	h.flush()
	var cursor string
	h.changesFrom(&cursor)
	for b.Loop() {
		h.changesFrom(&cursor)
	}
}
