package intake_test

import (
	"context"
	"crypto/ed25519"
	"errors"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/internal/serving/rules/intake"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/translog"
	"mirnode/verifier"
)

var (
	shopKey  = ed25519.NewKeyFromSeed([]byte(strings.Repeat("s", ed25519.SeedSize)))
	otherKey = ed25519.NewKeyFromSeed([]byte(strings.Repeat("o", ed25519.SeedSize)))

	errBudget   = errors.New("the domain's budget is used up")
	errPlan     = errors.New("the plan is used up")
	errNotYours = errors.New("the domain is not the partner's")
)

// node is an intake over a real store and a real verifier, which knows shopKey for every domain.
type node struct {
	*intake.Intake
	*store.Store
	algorithm *verifier.Verifier

	verified     int          // claims that reached the verifier
	budget       int          // claims that domains may still store
	beforeAppend func() error // may be nil; its error fails the append
	stall        bool         // the last claim of a batch waits until its time is over
}

func newNode(t testing.TB, hasLog bool) *node {
	t.Helper()
	var options store.Options
	if hasLog {
		origin := protocol.Origin{Domain: "node.example", Network: protocol.Development, Epoch: 1}
		signer, err := translog.NewSigner(origin.String(), otherKey)
		must(t, err)
		options.Log = &store.LogOptions{Origin: origin, Signer: signer}
	}
	s, err := store.Open(t.TempDir(), options)
	must(t, err)
	t.Cleanup(func() { must(t, s.Close()) })
	public := shopKey.Public().(ed25519.PublicKey)
	keys := verifier.StaticKeys(protocol.DomainKey{
		Public: public, Fingerprint: protocol.Fingerprint(public), Channels: []protocol.Channel{protocol.WellKnown},
	})
	n := &node{Store: s, algorithm: verifier.New(keys, verifier.Options{}), budget: 100}
	n.Intake = &intake.Intake{
		Store: n, Erased: s, Verifier: n, Domains: n, Pacer: n, HasLog: hasLog, BatchTime: time.Hour,
	}
	return n
}

func (n *node) AppendClaims(ctx context.Context, claims []store.ClaimToAppend) ([]store.Appended, error) {
	if n.beforeAppend != nil {
		if err := n.beforeAppend(); err != nil {
			return nil, err
		}
	}
	return n.Store.AppendClaims(ctx, claims)
}

func (n *node) VerifyClaim(
	ctx context.Context, _ netip.Addr, c *protocol.Claim, p verifier.Policy,
) (verifier.Verdict, error) {
	n.verified++
	return n.algorithm.VerifyClaim(ctx, c, p)
}

func (n *node) VerifyBatch(ctx context.Context, _ netip.Addr, claims []*protocol.Claim) []verifier.Outcome {
	n.verified += len(claims)
	outcomes := n.algorithm.VerifyBatch(ctx, claims, verifier.Policy{})
	if n.stall {
		<-ctx.Done()
		outcomes[len(claims)-1] = verifier.Outcome{Err: ctx.Err()}
	}
	return outcomes
}

func (n *node) Spend(_ string, claims int) error {
	if claims > n.budget {
		return errBudget
	}
	n.budget -= claims
	return nil
}

func (*node) Rest(context.Context, netip.Addr, int) {}

// plan is a partner's plan with room for so many claims.
type plan struct{ left int }

func (p *plan) Charge(n int) (int, error) {
	counted := min(n, p.left)
	if p.left -= counted; counted < n {
		return counted, errPlan
	}
	return counted, nil
}

func (p *plan) Refund(n int) { p.left += n }

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func sign(t testing.TB, key ed25519.PrivateKey, domain string, user int) *protocol.Claim {
	t.Helper()
	draft := protocol.Draft{
		Type: "mir.transaction.completed", Domain: domain, Subject: protocol.Subject(domain, strconv.Itoa(user)),
		Timestamp: "1999-03-01T10:00:00Z", // the clock of a synctest bubble begins in 2000
	}
	claim, err := draft.Sign(key)
	must(t, err)
	return claim
}

func good(t testing.TB, user int) *protocol.Claim { return sign(t, shopKey, "shop.example", user) }

func itemsOf(claims ...*protocol.Claim) []intake.Item {
	items := make([]intake.Item, len(claims))
	for i, claim := range claims {
		items[i].Claim = claim
	}
	return items
}

// outcome puts an item's answer into a word or two.
func outcome(item *intake.Item) string {
	if rejection, ok := errors.AsType[*protocol.Error](item.Err); ok {
		return string(rejection.Code)
	}
	_, erased := errors.AsType[*store.ErasedError](item.Err)
	switch {
	case erased:
		return "erased"
	case item.Err != nil:
		return item.Err.Error()
	case item.Duplicate:
		return "duplicate"
	}
	return "new"
}

func wantOutcomes(t *testing.T, items []intake.Item, want ...string) {
	t.Helper()
	var got []string
	for i := range items {
		got = append(got, outcome(&items[i]))
	}
	if !slices.Equal(got, want) {
		t.Errorf("outcomes %q, want %q", got, want)
	}
}

// ways are the two ways to hand in one claim, which must have the same effects.
var ways = map[string]func(context.Context, *node, intake.Sender, *protocol.Claim) *intake.Item{
	"alone": func(ctx context.Context, n *node, from intake.Sender, claim *protocol.Claim) *intake.Item {
		item, err := n.Accept(ctx, from, claim)
		item.Err = err
		return item
	},
	"in a batch": func(ctx context.Context, n *node, from intake.Sender, claim *protocol.Claim) *intake.Item {
		items := itemsOf(claim)
		n.AcceptBatch(ctx, from, items)
		return &items[0]
	},
}

// TestEachStepCostsWhatItShould ends a claim at each step, and checks what it has used by then.
func TestEachStepCostsWhatItShould(t *testing.T) {
	claim := good(t, 1)
	keep := func(t *testing.T, n *node, c *protocol.Claim) {
		_, err := n.AppendClaim(t.Context(), c, store.Provenance{})
		must(t, err)
	}
	erase := func(t *testing.T, n *node, c *protocol.Claim) {
		keep(t, n, c)
		must(t, n.EraseClaim(t.Context(), c.SigHash(), "on request", nil))
	}
	type used struct{ verifications, budget, plan int }
	for _, test := range []struct {
		name    string
		claim   *protocol.Claim
		prepare func(*testing.T, *node, *plan)
		want    string
		used    used
	}{
		{name: "new", claim: claim, want: "new", used: used{1, 1, 1}},
		{name: "another domain's", claim: sign(t, shopKey, "rival.example", 1), want: errNotYours.Error()},
		{name: "known, with a plan that is used up", claim: claim, want: "duplicate",
			prepare: func(t *testing.T, n *node, p *plan) { keep(t, n, claim); p.left = 0 }},
		{name: "erased", claim: claim, want: "erased",
			prepare: func(t *testing.T, n *node, _ *plan) { erase(t, n, claim) }},
		{name: "the event was erased under another key", claim: claim, want: "erased",
			prepare: func(t *testing.T, n *node, _ *plan) { erase(t, n, sign(t, otherKey, "shop.example", 1)) }},
		{name: "forged", claim: sign(t, otherKey, "shop.example", 1), want: "KEY_NOT_FOUND", used: used{1, 0, 0}},
		{name: "beyond the budget", claim: claim, want: errBudget.Error(), used: used{1, 0, 0},
			prepare: func(_ *testing.T, n *node, _ *plan) { n.budget = 0 }},
		{name: "beyond the plan", claim: claim, want: errPlan.Error(), used: used{1, 1, 0},
			prepare: func(_ *testing.T, _ *node, p *plan) { p.left = 0 }},
		{name: "the append fails", claim: claim, want: store.ErrReadOnly.Error(), used: used{1, 1, 0},
			prepare: func(_ *testing.T, n *node, _ *plan) {
				n.beforeAppend = func() error { return store.ErrReadOnly }
			}},
		{name: "stored meanwhile", claim: claim, want: "duplicate", used: used{1, 1, 0},
			prepare: func(t *testing.T, n *node, _ *plan) {
				n.beforeAppend = func() error { keep(t, n, claim); return nil }
			}},
		{name: "erased meanwhile", claim: claim, want: "erased", used: used{1, 1, 0},
			prepare: func(t *testing.T, n *node, _ *plan) {
				n.beforeAppend = func() error { erase(t, n, claim); return nil }
			}},
	} {
		for way, accept := range ways {
			t.Run(test.name+", "+way, func(t *testing.T) {
				n, p := newNode(t, true), &plan{left: 10}
				if test.prepare != nil {
					test.prepare(t, n, p)
				}
				budget, left := n.budget, p.left
				from := intake.Sender{Plan: p, Owns: func(domain string) error {
					if domain != "shop.example" {
						return errNotYours
					}
					return nil
				}}
				item := accept(t.Context(), n, from, test.claim)
				if got := outcome(item); got != test.want {
					t.Errorf("outcome %q, want %q", got, test.want)
				}
				if got := (used{n.verified, budget - n.budget, left - p.left}); got != test.used {
					t.Errorf("used %+v, want %+v", got, test.used)
				}
			})
		}
	}
}

func TestARepeatedClaimGetsTheFirstAnswer(t *testing.T) {
	for way, accept := range ways {
		for _, hasLog := range []bool{true, false} {
			n, claim := newNode(t, hasLog), good(t, 1)
			for _, want := range []string{"new", "duplicate"} {
				item := accept(t.Context(), n, intake.Sender{}, claim)
				if outcome(item) != want || item.Record.IDHash != claim.SigHash() || (item.Receipt != nil) != hasLog ||
					!slices.Equal(item.Record.Provenance.Channels, []protocol.Channel{protocol.WellKnown}) {
					t.Errorf("%s, with a log: %t: %+v, want %s", way, hasLog, item, want)
				}
			}
		}
	}
}

func TestABatchAnswersEachClaimAlone(t *testing.T) {
	n, p := newNode(t, true), &plan{left: 2}
	known, forged := good(t, 1), sign(t, otherKey, "shop.example", 2)
	_, err := n.Accept(t.Context(), intake.Sender{}, known)
	must(t, err)
	items := itemsOf(good(t, 3), nil, known, forged, good(t, 3), forged, good(t, 4), good(t, 5))
	items[1].Err = errors.New("unreadable")
	n.AcceptBatch(t.Context(), intake.Sender{Plan: p}, items)
	wantOutcomes(t, items,
		"new", "unreadable", "duplicate", "KEY_NOT_FOUND", "duplicate", "KEY_NOT_FOUND", "new", errPlan.Error())
	if items[4].Receipt == nil || items[4].Receipt.Index != items[0].Receipt.Index {
		t.Errorf("the repeated claim has the receipt %v, and the first %v", items[4].Receipt, items[0].Receipt)
	}
	if claims := n.Stats().Claims; claims != 3 || p.left != 0 || n.verified != 5 {
		t.Errorf("%d claims are stored, the plan has %d left, and %d were verified", claims, p.left, n.verified)
	}
}

func TestAFailedBatchIsRefundedInFull(t *testing.T) {
	n, p := newNode(t, true), &plan{left: 10}
	n.beforeAppend = func() error { return store.ErrReadOnly }
	items := itemsOf(good(t, 1), good(t, 1), good(t, 2))
	n.AcceptBatch(t.Context(), intake.Sender{Plan: p}, items)
	wantOutcomes(t, items, slices.Repeat([]string{store.ErrReadOnly.Error()}, 3)...)
	if p.left != 10 {
		t.Errorf("the plan has %d of 10 left", p.left)
	}
}

// TestASlowDomainDoesNotLoseTheBatch runs on the clock of a bubble, where waiting takes no time.
func TestASlowDomainDoesNotLoseTheBatch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNode(t, true)
		n.stall, n.BatchTime = true, time.Minute
		items := itemsOf(good(t, 1), good(t, 2))
		n.AcceptBatch(t.Context(), intake.Sender{}, items)
		wantOutcomes(t, items, "new", context.DeadlineExceeded.Error())
	})
}
