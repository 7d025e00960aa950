package mirror_test

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/gossip/mirror"
	"mirnode/internal/testkit/testtier"
	"mirnode/protocol"
	"mirnode/store"
)

// logsErasure makes the node log a notice that it erased a claim.
func (n *node) logsErasure(c *protocol.Claim, domain string) {
	n.t.Helper()
	notice, err := protocol.ErasureDraft{
		Node: n.domain, Network: n.origin.Network, Record: c.RecordHash(), ClaimDomain: domain, Reason: "asked for by the subject", ErasedAt: start,
	}.Sign(n.key)
	if err != nil {
		n.t.Fatal(err)
	}
	n.logs(notice)
}

func (n *node) erased(c *protocol.Claim) bool {
	n.t.Helper()
	_, err := n.store.Claim(n.t.Context(), c.SigHash())
	return errors.As(err, new(*store.ErasedError))
}

func TestErasureNotices(t *testing.T) {
	cases := []struct {
		name    string
		domain  string // the claim's
		says    string // the claim's, as the notice states it
		trusted bool
		want    bool
	}{
		{"of the claim's own domain", "node1.test", "node1.test", false, true},
		{"of another node", "shop.test", "shop.test", false, false},
		{"of another node that is trusted", "shop.test", "shop.test", true, true},
		{"with a wrong domain for the claim", "shop.test", "node1.test", false, false},
	}
	for _, c := range cases {
		for _, first := range []string{"the claim first", "the notice first"} {
			runInBubble(t, c.name+", "+first, func(t *testing.T) {
				w := newWorld(t)
				one, holder := w.node("node1.test"), w.node("holder.test")
				two := w.node("node2.test", func(o *mirror.Options) {
					if c.trusted {
						o.TrustErasures = []string{"node1.test"}
					}
				})
				record := claimOf(t, c.domain, c.domain, 1)
				holder.takes(record)
				one.logsErasure(record, c.says)
				if first == "the claim first" {
					two.pull(holder, holder.origin)
					two.pull(one, one.origin)
				} else {
					two.pull(one, one.origin)
					two.pull(holder, holder.origin)
				}
				if got := two.erased(record); got != c.want {
					if _, err := two.store.Claim(t.Context(), record.SigHash()); !c.want || !errors.Is(err, store.ErrNotFound) {
						t.Errorf("erased: %v, want %v (%v)", got, c.want, err)
					}
				}
				if logStatus := two.logStatus(holder.origin); logStatus.Processed != 1 {
					t.Errorf("processed %d", logStatus.Processed)
				}
			})
		}
	}
}

func TestRecordsErasedAtTheOriginAreNotFetchedAgain(t *testing.T) {
	synctest.Test(t, testRecordsErasedAtTheOriginAreNotFetchedAgain)
}

func testRecordsErasedAtTheOriginAreNotFetchedAgain(t *testing.T) {
	w := newWorld(t)
	one, two := w.node("node1.test"), w.node("node2.test")
	gone := claim(t, 1)
	one.takes(claim(t, 0), gone)
	if err := one.store.EraseClaim(t.Context(), gone.SigHash(), "by law", nil); err != nil {
		t.Fatal(err)
	}
	two.pull(one, one.origin)
	two.same(one)
	two.lacks(gone)
	if logStatus := two.logStatus(one.origin); logStatus.Missing != 0 {
		t.Errorf("%d are asked for again", logStatus.Missing)
	}
}

func TestAPendingNoticeSurvivesARestart(t *testing.T) {
	synctest.Test(t, testAPendingNoticeSurvivesARestart)
}

func testAPendingNoticeSurvivesARestart(t *testing.T) {
	w := newWorld(t)
	one, holder := w.node("node1.test"), w.node("holder.test")
	dir, origin := t.TempDir(), protocol.Origin{Domain: "node2.test", Network: protocol.Development, Epoch: 1}
	two := w.nodeAt(origin, dir, true)
	late, submitted := claimOf(t, "node1.test", "node1.test", 1), claimOf(t, "node1.test", "node1.test", 2)
	one.logsErasure(late, "node1.test")
	one.logsErasure(submitted, "node1.test")
	two.pull(one, one.origin)
	if err := two.store.Close(); err != nil {
		t.Fatal(err)
	}
	two = w.nodeAt(origin, dir, true)
	holder.takes(late)
	two.pull(holder, holder.origin)
	two.lacks(late)
	two.takes(submitted) // submitted to this node, not mirrored
	w.clock.move(time.Hour)
	two.retry()
	if !two.erased(submitted) {
		t.Error("a claim that was submitted here is still served")
	}
}

// TestNoticesOfOneDomainLeaveRoomForOthers: notices about unknown records are limited for each
// domain, the operator is told when the limit is reached, and notices expire.
func TestNoticesOfOneDomainLeaveRoomForOthers(t *testing.T) {
	testtier.Long(t)
	synctest.Test(t, testNoticesOfOneDomainLeaveRoomForOthers)
}

func testNoticesOfOneDomainLeaveRoomForOthers(t *testing.T) {
	w := newWorld(t)
	var got bytes.Buffer // read only when nothing runs
	evil, shop, holder := w.node("evil.test"), w.node("node1.test"), w.node("holder.test")
	two := w.node("node2.test", func(o *mirror.Options) { o.Logger = slog.New(slog.NewTextHandler(&got, nil)) })
	mine, early, late := claimOf(t, "node1.test", "node1.test", 1), claimOf(t, "evil.test", "evil.test", 1), claimOf(t, "evil.test", "evil.test", 2)
	evil.logsErasure(early, "evil.test")
	shop.logsErasure(mine, "node1.test")
	two.pull(evil, evil.origin)
	two.pull(shop, shop.origin)
	var logging sync.WaitGroup
	for part := range 50 {
		logging.Go(func() {
			for i := range 12 {
				// about any domain's records
				evil.logsErasure(claimOf(t, "node1.test", "node1.test", 1_000+12*part+i), "evil.test")
			}
		})
	}
	logging.Wait()
	evil.logsErasure(mine, "evil.test") // do not affect the notice of the record's own domain
	evil.logsErasure(late, "evil.test")
	two.pull(evil, evil.origin)
	if n := strings.Count(got.String(), "no room for more erasure notices"); n != 1 || !strings.Contains(got.String(), "evil.test") {
		t.Errorf("the full limit was logged %d times", n)
	}
	other := claimOf(t, "node1.test", "node1.test", 2)
	shop.logsErasure(other, "node1.test")
	two.pull(shop, shop.origin)
	holder.takes(mine, early, other, late)
	two.pull(holder, holder.origin)
	for name, c := range map[string]*protocol.Claim{"the shop's": mine, "another of the shop's": other, "the flood's first": early} {
		if _, err := two.store.Claim(t.Context(), c.SigHash()); err == nil {
			t.Errorf("%s is served", name)
		}
	}
	two.holds(late) // past the limit
	w.clock.move(91 * 24 * time.Hour)
	two.retry()
	kept, err := two.store.State("mirror-notices")
	if err != nil || len(kept) != 0 {
		t.Errorf("%d notices are kept after three months (%v)", len(kept), err)
	}
}

func TestARestoredNodeHonoursItsOwnNotice(t *testing.T) {
	synctest.Test(t, testARestoredNodeHonoursItsOwnNotice)
}

func testARestoredNodeHonoursItsOwnNotice(t *testing.T) {
	w := newWorld(t)
	two, dir, gone, kept := w.node("node2.test"), t.TempDir(), claim(t, 1), claim(t, 2)
	before := w.nodeAt(ownOrigin, dir, true)
	before.takes(gone, kept)
	if err := before.store.Close(); err != nil {
		t.Fatal(err)
	}
	old := backup(t, dir)
	before = w.nodeAt(ownOrigin, dir, true)
	before.logsErasure(gone, gone.Host())
	two.pull(before, ownOrigin)

	restored := w.nodeAt(ownOrigin, old, false)
	if err := restored.mirror.Confirm(t.Context(), ownOrigin, false); err != nil {
		t.Fatal(err)
	}
	if !restored.erased(gone) || restored.erased(kept) || two.erased(gone) {
		t.Errorf("erased here: %v; another claim: %v; at a peer that does not trust the notice: %v",
			restored.erased(gone), restored.erased(kept), two.erased(gone))
	}
}

func TestADomainsNoticeWaitsForTheDelay(t *testing.T) {
	synctest.Test(t, testADomainsNoticeWaitsForTheDelay)
}

func testADomainsNoticeWaitsForTheDelay(t *testing.T) {
	w := newWorld(t)
	one := w.node("node1.test")
	two := w.node("node2.test", func(o *mirror.Options) { o.ErasureDelay = 24 * time.Hour })
	record := claimOf(t, "node1.test", "node1.test", 1)
	one.takes(record)
	one.logsErasure(record, "node1.test")
	two.pull(one, one.origin)
	for _, want := range []bool{false, true} {
		w.clock.move(13 * time.Hour)
		two.retry()
		if got := two.erased(record); got != want {
			t.Errorf("at %v: erased = %v", w.clock.Now(), got)
		}
	}
}

func TestALaterOwnersNodeErasesNoEarlierClaims(t *testing.T) {
	for _, first := range []string{"the claims first", "the notices first"} {
		runInBubble(t, first, func(t *testing.T) {
			w := newWorld(t)
			holder, reader := w.node("holder.test"), w.node("reader.test")
			earlier, later := claimOf(t, "node1.test", "node1.test", 1), claimOf(t, "node1.test", "node1.test", 2)
			holder.takes(earlier)
			w.clock.move(30 * 24 * time.Hour)
			owner := w.node("node1.test")
			holder.takes(later)
			owner.logsErasure(earlier, "node1.test")
			owner.logsErasure(later, "node1.test")
			if first == "the claims first" {
				reader.pull(holder, holder.origin)
			}
			reader.pull(owner, owner.origin)
			reader.pull(holder, holder.origin)
			w.clock.move(time.Hour)
			reader.retry()
			reader.holds(earlier)
			if !reader.erased(later) {
				t.Error("a claim that was logged after the node began is still served")
			}
		})
	}
}

// lateRequests are erasure requests that arrive only after a claim has been checked against them.
type lateRequests struct{ stored func(*protocol.Claim) }

func (lateRequests) Erased(*protocol.Claim) *store.ErasedError { return nil }
func (lateRequests) Repeats(*protocol.Erasure) bool            { return false }
func (r lateRequests) Stored(claim *protocol.Claim)            { r.stored(claim) }

func TestErasureRequestsHearOfAClaimOnceItIsStored(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t)
		holder := w.node("holder.test")
		var two *node
		heard := 0
		two = w.node("node2.test", func(o *mirror.Options) {
			o.ErasureRequests = lateRequests{func(claim *protocol.Claim) {
				heard++
				two.holds(claim)
			}}
		})
		holder.takes(claimOf(t, "shop.test", "shop.test", 1))
		two.pull(holder, holder.origin)
		if heard != 1 {
			t.Errorf("the requests have heard of %d stored claims, want 1", heard)
		}
	})
}

func TestAMalformedNoticeIsRefusedAndTheRestOfTheLogIsRead(t *testing.T) {
	synctest.Test(t, testAMalformedNoticeIsRefusedAndTheRestOfTheLogIsRead)
}

func testAMalformedNoticeIsRefusedAndTheRestOfTheLogIsRead(t *testing.T) {
	w := newWorld(t)
	one, two := w.node("node1.test"), w.node("node2.test")
	notice, err := protocol.ErasureDraft{
		Node: one.domain, Network: one.origin.Network, ClaimDomain: one.domain, Reason: "a mistake", ErasedAt: start,
	}.Sign(one.key)
	if err != nil {
		t.Fatal(err)
	}
	malformed := strings.Replace(string(notice.Raw()), `"record":"`, `"record":"00`, 1)
	hash := sha256.Sum256([]byte(malformed))
	later := claim(t, 1)
	one.takes(later)
	one.shows(
		protocol.Entry{IngestedAt: start, Kind: protocol.KindErasure, Record: hash},
		protocol.Entry{IngestedAt: start, Kind: protocol.KindClaim, Record: later.RecordHash()},
	)
	showLog := one.alter
	one.alters(func(path string, honest []byte) []byte {
		missing := fmt.Appendf(nil, `{"missing":true,"record":"%x"}`, hash)
		served := fmt.Appendf(nil, `{"record":"%x","kind":"erasure","body":%q}`, hash, malformed)
		return bytes.Replace(showLog(path, honest), missing, served, 1)
	})

	two.pull(one, one.origin)
	if got := two.logStatus(one.origin); got.Refused != 1 || got.Missing != 0 {
		t.Errorf("got %d refused and %d missing records, want 1 and 0", got.Refused, got.Missing)
	}
	two.holds(later)
}
