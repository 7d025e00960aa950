package hosted_test

import (
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/services/hosted"
	"mirnode/store"
)

func TestParseTier(t *testing.T) {
	for text, want := range map[string]string{
		"lookups=30/minute writes=60/minute events=1000/day events=20000/month": "",
		" claims=1/second\n claims=5/day ":                                      "",
		"":                                                                      "no limits",
		"lookups":                                                               "write it like",
		"lookups=30":                                                            "write it like",
		"lookups=x/minute":                                                      "write it like",
		"lookups=0/minute":                                                      "from 1 to",
		"lookups=-1/minute":                                                     "from 1 to",
		"lookups=9999999999/minute":                                             "from 1 to",
		"reads=30/minute":                                                       "lookups, writes, events, claims",
		"lookups=30/week":                                                       "second, minute, hour, day, month",
		"lookups=30/minute lookups=1/hour":                                      "already a limit on lookups per minute",
		"events=30/day events=1/day":                                            "already a limit on events per day",
	} {
		tier, err := hosted.ParseTier(text)
		switch {
		case want == "" && (err != nil || tier.String() != strings.Join(strings.Fields(text), " ")):
			t.Errorf("ParseTier(%q) = %s, %v, want the same text", text, tier, err)
		case want != "" && (err == nil || !strings.Contains(err.Error(), want)):
			t.Errorf("%q: %v, want %s", text, err, want)
		}
	}
}

// TestQuotas: the issuers of an organisation share its plan and its quotas. What was used is known after
// a restart, and after a crash but for the last minute.
func TestQuotas(t *testing.T) {
	synctest.Test(t, func(t *testing.T) { // it begins at midnight UTC on 1 January 2000
		f := newFakes(t)
		shop, err := hosted.ParseTier("events=10/day events=15/month")
		if err != nil {
			t.Fatal(err)
		}
		open := func() *hosted.Issuers {
			return f.open(t, func(o *hosted.Options) { o.Policy.Tiers = map[string]hosted.Tier{"shop": shop} })
		}
		h := open()
		run(t, h)
		first, firstKey := create(t, h, "First")
		second, secondKey := create(t, h, "Second")
		if err := h.SetPlan(t.Context(), second, "own", time.Time{}); err != nil {
			t.Fatal(err)
		}
		for _, id := range []string{first, second} {
			if err := h.SetOrganisation(t.Context(), id, shops); err != nil {
				t.Fatal(err)
			}
		}
		if got := issuerOf(t, h, second); got.Plan != "own" {
			t.Errorf("an issuer lost its plan by joining an organisation without one: %+v", got)
		}
		if err := h.SetPlan(t.Context(), first, "shop", time.Now().Add(31*day)); err != nil {
			t.Fatal(err)
		}
		charge := func(what, key string, n int, want refusal.Kind, wait time.Duration) {
			t.Helper()
			caller, err := h.Authenticate(key)
			if err != nil {
				t.Fatal(err)
			}
			counted, err := h.Charge(caller, hosted.UseEvents, n)
			wantKind(t, what, err, want)
			if err == nil && counted != n || err != nil && counted >= n {
				t.Errorf("%s: %d of %d were counted", what, counted, n)
			}
			var r *refusal.Error
			if errors.As(err, &r) && r.RetryAfter != wait {
				t.Errorf("%s: again in %v, want %v: %s; %s", what, r.RetryAfter, wait, r.Message, r.Hint)
			}
		}
		charge("seven", firstKey, 7, 0, 0)
		charge("three more, of another issuer", secondKey, 3, 0, 0)
		time.Sleep(61 * time.Second) // what is older than a minute survives a crash
		h = open()
		charge("one more after a crash", firstKey, 1, refusal.TooMany, day-61*time.Second)
		time.Sleep(day - 61*time.Second)
		charge("six the next day, of which five count", firstKey, 6, refusal.TooMany, 30*day)
		f.set(func() { f.failPut = store.ErrReadOnly })
		if err := h.SaveUsage(t.Context()); !errors.Is(err, store.ErrReadOnly) {
			t.Error(err)
		}
		f.set(func() { f.failPut = nil })
		if err := h.SaveUsage(t.Context()); err != nil { // what could not be saved is not forgotten
			t.Error(err)
		}
		h = open()
		charge("the month's last", firstKey, 1, refusal.TooMany, 30*day)
		usage, err := h.Usage(t.Context(), second)
		if err != nil || usage.Payer != shops || usage.Plan != "shop" || usage.Tier != "shop" || len(usage.Counts) != 10 {
			t.Errorf("Usage() = %+v, %v, want the organisation's plan shop, with ten counts", usage, err)
		}
		if err := errors.Join(h.SetOrganisation(t.Context(), first, ""), h.SetPlan(t.Context(), first, "shop", time.Time{})); err != nil {
			t.Error(err)
		}
		charge("after it left the organisation", firstKey, 1, refusal.TooMany, 30*day)
		if err := errors.Join(h.SetPlan(t.Context(), first, "", time.Time{}), h.SetOrganisation(t.Context(), first, shops)); err != nil {
			t.Error(err)
		}
		time.Sleep(30 * day) // the plan has ended
		charge("without a plan", firstKey, 1000, 0, 0)
		if err := h.SetPlan(t.Context(), second, "", time.Time{}); err != nil {
			t.Error(err)
		}
		for _, id := range []string{first, second} {
			if got := issuerOf(t, h, id); got.Plan != "" || !got.PlanUntil.IsZero() {
				t.Errorf("a plan is left: %+v", got)
			}
		}
	})
}
