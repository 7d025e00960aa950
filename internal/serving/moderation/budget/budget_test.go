package budget_test

import (
	"bytes"
	"crypto/ed25519"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/moderation/budget"
	"mirnode/protocol"
	"mirnode/store"
)

// world is a ledger over a real store, with a clock and a disk that the test sets.
type world struct {
	*budget.Ledger
	t       *testing.T
	options budget.Options
	now     time.Time
	disk    budget.Disk
	log     bytes.Buffer
	made    int
}

func newWorld(t *testing.T, limits budget.Limits) *world {
	t.Helper()
	s, err := store.Open(t.TempDir(), store.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	w := &world{t: t, now: time.Date(2026, 3, 1, 18, 0, 0, 0, time.UTC)}
	w.options = budget.Options{
		Limits: limits, Own: "node.test", Store: s, Disk: func() budget.Disk { return w.disk },
		Partners: func() (created, signedUp []string) {
			return []string{"partner.test"}, []string{"a.signup.test", "b.signup.test", "second.test", "partner.test"}
		},
		Verified: func(issuer string) string { return verified[issuer] },
		Now:      func() time.Time { return w.now }, Logger: slog.New(slog.NewTextHandler(&w.log, nil)),
	}
	w.open()
	return w
}

func (w *world) open() {
	w.t.Helper()
	var err error
	if w.Ledger, err = budget.Open(w.options); err != nil {
		w.t.Fatal(err)
	}
	w.sync()
}

func (w *world) sync() {
	w.t.Helper()
	if err := w.Sync(w.t.Context()); err != nil {
		w.t.Fatal(err)
	}
}

// claim returns a new claim of some age, padded with spaces.
func (w *world) claim(domain string, age time.Duration, padding int) *protocol.Claim {
	w.t.Helper()
	w.made++
	draft := protocol.Draft{
		Type: "mir.transaction.completed", Domain: domain, Subject: protocol.Subject(domain, fmt.Sprint(w.made)),
		Timestamp: w.now.Add(-age).Format(time.RFC3339),
	}
	c, err := draft.Sign(ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)))
	if err == nil {
		c, err = protocol.ParseClaim(slices.Concat(c.Raw()[:1], bytes.Repeat([]byte{' '}, padding), c.Raw()[1:]))
	}
	if err != nil {
		w.t.Fatal(err)
	}
	return c
}

const mostClaims = 150

// fill spends up to mostClaims claims, and returns their cost and the first refusal.
func (w *world) fill(domain string, age time.Duration, padding int) (cost int64, refused *refusal.Error) {
	w.t.Helper()
	for range mostClaims {
		c := w.claim(domain, age, padding)
		if _, err := w.Spend(w.Submitted(c)); err != nil {
			refused, _ = errors.AsType[*refusal.Error](err)
			break
		}
		cost += budget.Cost(c)
	}
	return cost, refused
}

func TestSubdomainsShareABudgetUntilMidnight(t *testing.T) {
	w := newWorld(t, budget.Limits{Domain: 20_000, Exempt: []string{"friend.test"}})
	cost, refused := w.fill("a.spam.co.uk", 0, 0)
	if cost < 18_000 || cost > 20_000 || refused == nil || refused.RetryAfter != 6*time.Hour {
		t.Fatalf("stored %d bytes, and then %+v", cost, refused)
	}
	w.sync()
	w.open()
	for domain, want := range map[string]string{
		"b.spam.co.uk": "nothing", "spam.co.uk": "nothing", "other.co.uk": "a budget", "notfriend.test": "a budget",
		"node.test": "all", "partner.test": "all", "friend.test": "all", "shop.friend.test": "all",
	} {
		got := "a budget"
		if cost, refused := w.fill(domain, 0, 0); refused == nil {
			got = "all"
		} else if cost == 0 {
			got = "nothing"
		}
		if got != want {
			t.Errorf("after a restart, %s stores %s, want %s", domain, got, want)
		}
	}
	w.now = w.now.Add(refused.RetryAfter)
	if again, _ := w.fill("a.spam.co.uk", 0, 0); again != cost {
		t.Errorf("stored %d bytes on the next day, want %d", again, cost)
	}
}

func TestReplaysLeaveADomainItsShare(t *testing.T) {
	w := newWorld(t, budget.Limits{Domain: 100_000})
	one := w.Submitted(w.claim("shop.test", 0, 0))
	for range mostClaims {
		if _, err := w.Spend(one); err != nil {
			t.Fatalf("a repeated claim was charged again: %v", err)
		}
	}
	if _, refused := w.fill("shop.test", 0, 1_000); refused == nil || !strings.Contains(refused.Hint, "compact") {
		t.Errorf("padded claims: %+v", refused)
	}
	if _, refused := w.fill("shop.test", 72*time.Hour, 0); refused == nil || !strings.Contains(refused.Message, "old") {
		t.Errorf("old claims: %+v", refused)
	}
	if cost, _ := w.fill("shop.test", time.Hour, 100); cost < 37_000 {
		t.Errorf("only %d bytes were left for the domain's new claims", cost)
	}
}

func TestRefundedClaimsCostNothing(t *testing.T) {
	w := newWorld(t, budget.Limits{Domain: 2_000})
	for range 3 {
		refund, err := w.Spend(w.Submitted(w.claim("shop.test", 0, 0)))
		if err != nil {
			t.Fatal(err)
		}
		refund()
	}
}

func TestFloodsLeaveRoomForSmallDomains(t *testing.T) {
	w := newWorld(t, budget.Limits{Domain: 50_000, Strangers: 100_000})
	for i := range 3 {
		w.fill(fmt.Sprintf("spam%d.test", i), 0, 0)
	}
	if cost, _ := w.fill("small.test", 0, 0); cost == 0 {
		t.Error("three floods locked out a small domain")
	}
	for i := range 30 {
		w.fill(fmt.Sprintf("many%d.test", i), 0, 0)
	}
	if s := w.Status(); s.StrangersBytes < 98_000 || s.StrangersBytes > 100_000 || s.Largest[0].Domain != "spam0.test" {
		t.Errorf("the status is %+v", s)
	}
	if _, refused := w.fill("partner.test", 0, 0); refused != nil {
		t.Errorf("a partner was refused: %v", refused)
	}
}

func TestFollowersShareTheLeadersLedger(t *testing.T) {
	w := newWorld(t, budget.Limits{Domain: 5_000})
	for range 5 {
		w.Count(w.claim("spam.test", 0, 0))
	}
	w.sync()
	w.options.Follower, w.options.Partners = true, nil
	w.open()
	if cost, _ := w.fill("spam.test", 0, 0); cost != 0 {
		t.Errorf("the follower accepted %d more bytes", cost)
	}
	if _, refused := w.fill("partner.test", 0, 0); refused != nil {
		t.Errorf("the follower refused a partner: %v", refused)
	}
}

func TestAFillingDiskWarnsAndThenRefusesStrangers(t *testing.T) {
	const gb = 1_000_000_000
	w := newWorld(t, budget.Limits{Reserve: 2 * gb})
	warned, full := 0, 0
	for day := 1; full == 0 && day < 50; day++ {
		w.disk = budget.Disk{Stored: int64(day) * 2 * gb, Free: 41*gb - int64(day)*2*gb, Capacity: 41 * gb}
		w.now = w.now.Add(24 * time.Hour)
		w.sync()
		if warned == 0 && w.Status().Filling {
			warned = day
		}
		if _, err := w.Spend(w.Submitted(w.claim("shop.test", 0, 0))); err != nil {
			full = day
		}
	}
	if warned != 13 || full != 20 {
		t.Errorf("the ledger warned on day %d and refused on day %d, want days 13 and 20", warned, full)
	}
	if _, refused := w.fill("partner.test", 0, 0); refused != nil {
		t.Errorf("a partner was refused: %v", refused)
	}
}

func TestTheForecastCountsBackupsOnTheSameDisk(t *testing.T) {
	const mb = 1_000_000
	daily := func(newest int64, kept int) budget.Backups {
		return budget.Backups{Newest: newest * mb, Kept: kept, Keep: 7, Every: 24 * time.Hour}
	}
	for name, c := range map[string]struct {
		grown, free int64 // in megabytes; the data has 100 afterwards
		backups     budget.Backups
		growth      int64
		days        float64
	}{
		"no backups":                     {10, 450, budget.Backups{}, 10, 45},
		"seven backups of half its size": {10, 450, daily(50, 7), 45, 10},
		"two backups still to come":      {10, 550, daily(50, 5), 45, 10},
		"backups that will not all fit":  {0, 150, daily(50, 1), 0, 3},
	} {
		w := newWorld(t, budget.Limits{})
		for _, stored := range []int64{100 - c.grown, 100} {
			w.disk = budget.Disk{Stored: stored * mb, Free: c.free * mb, Capacity: 1000 * mb, Backups: c.backups}
			w.now = w.now.Add(24 * time.Hour)
			w.sync()
		}
		s := w.Status()
		if s.GrowthBytes != c.growth*mb || s.DaysLeft == nil || *s.DaysLeft != c.days || s.Filling != (c.days < 7) {
			t.Errorf("with %s, the status is %+v, want a growth of %d MB and %v days", name, s, c.growth, c.days)
		}
	}
}

// mailbox keeps the reasons of the notices that a ledger sends.
type mailbox struct{ reasons []string }

func (*mailbox) Creator(string) string      { return "" }
func (*mailbox) Invited(budget.Sender) bool { return false }

func (m *mailbox) Tell(_ budget.Sender, reason string) error {
	m.reasons = append(m.reasons, reason)
	return nil
}

func TestAnImportLeavesRoomForLiveOrders(t *testing.T) {
	for name, test := range map[string]struct {
		limits budget.Limits
		domain string
		age    time.Duration
		want   int64 // the bytes that the import can use
	}{
		"its own budget":            {budget.Limits{Domain: 10_000}, "second.test", 0, 32_000},
		"its budget for old claims": {budget.Limits{Domain: 20_000}, "second.test", 72 * time.Hour, 32_000},
		"the budget of all":         {budget.Limits{Strangers: 10_000}, "second.test", 0, 25_600},
		"the disk":                  {budget.Limits{Reserve: 50_000}, "second.test", 0, 40_000},
		"the disk, while exempt":    {budget.Limits{Reserve: 50_000}, "partner.test", 0, 40_000},
	} {
		w := newWorld(t, test.limits)
		w.disk = budget.Disk{Free: 100_000, Capacity: 1e9}
		var team mailbox
		w.options.Senders = &team
		w.open()
		var used int64
		for range mostClaims {
			c := w.claim(test.domain, test.age, 0)
			charge := w.Submitted(c).InImport()
			checked := w.Check(charge)
			if _, err := w.Spend(charge); (err == nil) != (checked == nil) {
				t.Errorf("%s: Spend = %v after Check = %v, want them to agree", name, err, checked)
			} else if err == nil {
				used += budget.Cost(c)
			}
		}
		if used > test.want || used < test.want-1_500 {
			t.Errorf("%s: the import has used %d bytes, want just under %d", name, used, test.want)
		}
		if err := w.SendNotices(); err != nil || len(team.reasons) > 0 {
			t.Errorf("%s: SendNotices = %v and told the team %q, want no notice of an import", name, err, team.reasons)
		}
		if live, refused := w.fill(test.domain, test.age, 0); live < 5_000 {
			t.Errorf("%s: live orders got %d bytes and then %v, want at least 5,000", name, live, refused)
		}
	}
}
