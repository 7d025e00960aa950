package chaos_test

import (
	"context"
	"errors"
	"reflect"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/conformance"
	"mirnode/conformance/cases"
	"mirnode/conformance/chaos"
	"mirnode/internal/testkit/testtier"
)

// options are those of a run on the simulated federation.
func (f *federation) options(t *testing.T, seed string) chaos.Options {
	t.Helper()
	s := chaos.Settings{Seed: seed, Nodes: len(f.nodes), Duration: 12 * time.Second, FaultyPeers: []chaos.FaultyPeer{{Name: "mallory", Misbehaviours: []string{"a", "b"}}}}
	plan, err := chaos.Draw(s)
	if err != nil {
		t.Fatal(err)
	}
	o := chaos.Options{Plan: plan, Faults: f, FaultyPeers: map[string]chaos.Misbehaving{"mallory": &fakeFaultyPeer{f: f}}, Suffix: "chaos.test", Publish: f.publish, Client: f}
	for _, n := range f.nodes {
		o.Nodes = append(o.Nodes, chaos.Node{URL: n.url, Domain: n.domain})
	}
	return o
}

func TestHonestFederation(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFederation(t, 3, breach{})
		report, err := chaos.Run(t.Context(), f.options(t, "1"))
		if err != nil {
			t.Fatal(err)
		}
		all := chaos.Cases()
		result, err := conformance.Run(t.Context(), conformance.Options{Cases: all, Player: report, Offers: cases.Needs()})
		if err != nil {
			t.Fatal(err)
		}
		for _, o := range result.Outcomes {
			if o.Status != conformance.Pass {
				t.Errorf("the outcome is %s: %s: %s%s, want a pass", o.Status, o.Case.ID, o.Finding.Message, o.Finding.Skipped)
			}
		}
		if c := report.Counts; len(result.Outcomes) != len(all) || c.Acknowledged < 50 || c.Refused < 5 || c.Checkpoints < 20 || c.Events != len(report.Plan.Events) {
			t.Errorf("of %d cases, %+v", len(result.Outcomes), c)
		}
	})
}

// TestSameSeedReplays: two runs with one seed have the same faults and submissions at the same
// times.
func TestSameSeedReplays(t *testing.T) {
	testtier.Long(t)
	var runs [2][]string
	for i := range runs {
		synctest.Test(t, func(t *testing.T) {
			f := newFederation(t, 3, breach{})
			if _, err := chaos.Run(t.Context(), f.options(t, "42")); err != nil {
				t.Fatal(err)
			}
			slices.Sort(f.done) // simultaneous requests have no order
			runs[i] = f.done
		})
	}
	if len(runs[0]) < 100 || !reflect.DeepEqual(runs[0], runs[1]) {
		t.Errorf("%d and %d things happened, not the same", len(runs[0]), len(runs[1]))
	}
}

// TestViolationsAreFound runs federations that each violate several guarantees, which do not hide
// each other: a run takes seconds under the race detector.
func TestViolationsAreFound(t *testing.T) {
	testtier.Long(t)
	for name, test := range map[string]struct {
		breach breach
		want   map[string][]string // by guarantee: what its finding says
	}{
		"accepts everything and accuses every node": {breach{acceptsAnything: true, servesForged: true, complains: true, freezes: true, reportsForks: true}, map[string][]string{
			"forged-claims-refused": {"accepted claim", "serves forged claim"}, "future-claims-refused": {"accepted claim", "serves future claim"}, "lies-not-served": {"mallory invented"},
			"nobody-honest-accused": {"complains about node 1: it lies", "has frozen the log of", "has a fork proof for the log of node 1"},
		}},
		"refuses, alters, and is never ready": {breach{refuses: true, alters: true, neverReady: true, wrongReceipts: true}, map[string][]string{
			"good-claims-taken": {"which is valid, with 400"}, "acknowledged-claims-kept": {"with different bytes"}, "nodes-come-back": {"does not accept claims"}, "receipts-prove": {"proof does not hold"},
		}},
		"is isolated, and loses its data": {breach{losesOnKill: true, isolatesItself: true}, map[string][]string{
			"acknowledged-claims-kept": {"does not serve"}, "acknowledged-claims-spread": {"does not serve"},
		}},
		"rewinds its log":         {breach{rewinds: true}, map[string][]string{"logs-only-grow": {"served a log of"}, "no-second-history": {"does not extend"}}},
		"rewrites its log":        {breach{rewrites: true}, map[string][]string{"no-second-history": {"does not extend"}}},
		"does not start any more": {breach{doesNotStart: true}, map[string][]string{"nodes-come-back": {"failed: it does not start"}, "mirrors-agree": {"does not list its logs"}}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				report, err := chaos.Run(t.Context(), newFederation(t, 3, test.breach).options(t, "1"))
				if err != nil {
					t.Fatal(err)
				}
				for guarantee, says := range test.want {
					finding := report.Play(t.Context(), &cases.Case{ID: "chaos/" + guarantee})
					for _, sent := range says {
						if finding.Passed || !strings.Contains(finding.Message, sent) {
							t.Errorf("%s does not say %q, but: %s", guarantee, sent, finding.Message)
						}
					}
				}
			})
		})
	}
}

// TestInterruptedRunHeals: an interrupted run restores everything.
func TestInterruptedRunHeals(t *testing.T) {
	testtier.Long(t)
	for _, after := range []time.Duration{0, 2 * time.Second, 5 * time.Second, 8 * time.Second} {
		synctest.Test(t, func(t *testing.T) {
			f := newFederation(t, 3, breach{})
			ctx, cancel := context.WithTimeout(t.Context(), after)
			defer cancel()
			if _, err := chaos.Run(ctx, f.options(t, "3")); err == nil || !errors.Is(err, context.DeadlineExceeded) {
				t.Errorf("after %v: %v", after, err)
			}
			for i, n := range f.nodes {
				if n.down || n.paused != nil || n.offset != 0 || f.cut != nil {
					t.Errorf("after %v node %d is left as %+v", after, i+1, n)
				}
			}
		})
	}
}

func TestRunRefuses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newFederation(t, 3, breach{}).options(t, "1")
		fewer, unplayed := o, o
		fewer.Nodes, unplayed.FaultyPeers = o.Nodes[:2], nil
		for name, o := range map[string]chaos.Options{"a node less": fewer, "a faulty peer that nobody plays": unplayed} {
			if _, err := chaos.Run(t.Context(), o); err == nil {
				t.Errorf("%s was taken", name)
			}
		}
	})
}
