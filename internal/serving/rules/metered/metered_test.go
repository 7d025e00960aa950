package metered_test

import (
	"context"
	"crypto/ed25519"
	"errors"
	"net/netip"
	"slices"
	"testing"
	"time"

	"mirnode/discovery"
	"mirnode/internal/serving/rules/metered"
	"mirnode/protocol"
	"mirnode/verifier"
)

var (
	key       = ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	public    = key.Public().(ed25519.PublicKey)
	now       = time.Date(2026, 3, 1, 10, 0, 0, 0, time.UTC)
	asker     = netip.MustParseAddr("192.0.2.1")
	errBudget = errors.New("the budget is used up")
)

// domains all publish the key. Only that of cached.example is in the cache.
type domains struct{ verifier.KeySource }

func (domains) Known(domain, _ string) bool { return domain == "cached.example" }

func (d domains) Keys(_ context.Context, domain string) (*discovery.Report, error) {
	if d.Known(domain, "") {
		return &discovery.Report{FetchedAt: now.Add(-time.Minute)}, nil
	}
	return &discovery.Report{FetchedAt: now}, nil
}

type budget struct{ left int }

func (b *budget) Spend(_ netip.Addr, n int) error {
	if n > b.left {
		return errBudget
	}
	b.left -= n
	return nil
}

func (b *budget) Borrow(client netip.Addr) (func(), error) {
	return func() { b.left++ }, b.Spend(client, 1)
}

type slots struct{ taken, held int }

func (s *slots) Acquire(context.Context) error {
	s.taken++
	s.held++
	return nil
}

func (s *slots) Release() { s.held-- }

type fixture struct {
	*metered.Verifier
	budget      budget
	quick, slow slots
	counted     []string
}

func newFixture(lookups int) *fixture {
	f := &fixture{budget: budget{lookups}}
	d := domains{verifier.StaticKeys(protocol.DomainKey{Public: public, Fingerprint: protocol.Fingerprint(public)})}
	clock := func() time.Time { return now }
	f.Verifier = &metered.Verifier{
		Algorithm: verifier.New(d, verifier.Options{Now: clock}), Slots: &f.quick,
		Keys:  &metered.Keys{Discovery: d, Budget: &f.budget, Slots: &f.slow, Now: clock},
		Count: func(result string) { f.counted = append(f.counted, result) },
	}
	return f
}

func claimOf(t *testing.T, domain string) *protocol.Claim {
	t.Helper()
	draft := protocol.Draft{
		Type: "mir.transaction.completed", Domain: domain, Subject: protocol.Subject(domain, "4711"),
		Timestamp: now.Format(time.RFC3339),
	}
	claim, err := draft.Sign(key)
	if err != nil {
		t.Fatal(err)
	}
	return claim
}

func TestOnlyAKeyOutsideTheCacheCostsALookup(t *testing.T) {
	for name, ask := range map[string]func(f *fixture, domain string) error{
		"VerifyClaim": func(f *fixture, domain string) error {
			_, err := f.VerifyClaim(t.Context(), asker, claimOf(t, domain), verifier.Policy{})
			return err
		},
		"Publishes": func(f *fixture, domain string) error {
			_, err := f.Keys.Publishes(t.Context(), asker, domain, protocol.Fingerprint(public))
			return err
		},
		"Report": func(f *fixture, domain string) error {
			_, err := f.Keys.Report(t.Context(), asker, domain)
			return err
		},
	} {
		f := newFixture(1)
		if err := ask(f, "cached.example"); err != nil || f.budget.left != 1 {
			t.Errorf("%s of a cached key: %v, and %d of 1 look-ups are left", name, err, f.budget.left)
		}
		f.quick.taken, f.slow.taken = 0, 0
		if err := ask(f, "new.example"); err != nil || f.budget.left != 0 || f.slow.taken != 1 || f.quick.taken != 0 {
			t.Errorf("%s of a new key: %v, %+v", name, err, f)
		}
		if err := ask(f, "third.example"); !errors.Is(err, errBudget) || f.quick.held != 0 || f.slow.held != 0 {
			t.Errorf("%s beyond the budget: %v, %+v", name, err, f)
		}
	}
}

func TestABatchPaysOnceForEachKey(t *testing.T) {
	f := newFixture(1)
	var claims []*protocol.Claim
	for _, domain := range []string{"new.example", "third.example", "new.example", "cached.example"} {
		claims = append(claims, claimOf(t, domain))
	}
	for i, outcome := range f.VerifyBatch(t.Context(), asker, claims) {
		refused := i == 1
		if errors.Is(outcome.Err, errBudget) != refused || !refused && outcome.Verdict.Claim != claims[i] {
			t.Errorf("claim %d: %+v", i, outcome)
		}
	}
	if !slices.Equal(f.counted, []string{"ACCEPT", "ACCEPT", "ACCEPT"}) {
		t.Errorf("counted %q", f.counted)
	}
}
