package bench

import (
	"context"
	"errors"
	"fmt"
	"time"

	"mirnode/client"
	"mirnode/internal/base/wait"
	"mirnode/internal/serving/moderation/budget"
	"mirnode/node"
)

// budgetsFor is the value of Options.Missed for which mirror-history has three daily budgets of claims.
const budgetsFor = 100_000

// benchMirrorHistory has a new mirror with the default limits catch up with three times a domain's
// daily budget. The corpus's domains have one registrable domain, so they share a budget.
func benchMirrorHistory(ctx context.Context, w *suite) (_ []Measurement, err error) {
	claim, err := w.corpus.claim(0)
	if err != nil {
		return nil, err
	}
	daily := int64(node.Default().Storage.DomainMBPerDay) * 1e6
	count := int(3*daily*int64(w.Missed)/budgetsFor/budget.Cost(claim)) + 1
	home, cost, err := w.homeWithClaims(ctx, "mirror-history", count)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, home.Close()) }()
	mirror, err := home.runMirror(ctx, "mirror", "", watchCatchUp)
	if err != nil {
		return nil, err
	}
	name := fmt.Sprintf("a new mirror and %d claims of one domain: ", count)
	taken := Measurement{Name: name + "taken in one go", Value: float64(cost) / 1e6, Unit: "MB"}
	stored := mirror.store.LogBytes + mirror.store.IndexBytes
	return []Measurement{
		against(taken, "its daily budget", float64(daily)/1e6),
		{Name: name + "time to catch up", Value: mirror.took.Seconds(), Unit: "s"},
		{Name: name + "download", Value: float64(mirror.received) / 1e6, Unit: "MB"},
		{Name: name + "store", Value: float64(stored) / 1e6, Unit: "MB"},
	}, nil
}

// benchPostponed has one mirror catch up with Options.Missed claims. Another postpones them for a tiny
// budget, and fetches them after a restart without it. Both times count from the start of the process.
func benchPostponed(ctx context.Context, w *suite) (_ []Measurement, err error) {
	count := max(w.Missed, 1_000) // fewer would fit into the smallest budget
	home, _, err := w.homeWithClaims(ctx, "postponed", count)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, home.Close()) }()
	direct, err := home.runMirror(ctx, "direct", "", watchCatchUp)
	if err != nil {
		return nil, err
	}
	limited, err := home.runMirror(ctx, "late", "domain_mb_per_day: 1", watchPostponing)
	if err != nil {
		return nil, err
	}
	late, err := home.runMirror(ctx, "late", "", watchCatchUp)
	if err != nil {
		return nil, err
	}
	rate := Measurement{
		Name:  fmt.Sprintf("fetching %d postponed claims", limited.postponed),
		Value: float64(limited.postponed) / late.took.Seconds(), Unit: "/s",
	}
	return []Measurement{against(rate, "catching up", float64(count)/direct.took.Seconds())}, nil
}

// watchPostponing waits until a mirror has processed all entries of a log, with or without their records.
func watchPostponing(ctx context.Context, log client.HeldLog, _ time.Time, _ int, operator string) (*mirroring, error) {
	for wait.For(ctx, catchUpLook) {
		status, err := statusAt(ctx, operator)
		if err != nil {
			return nil, err
		}
		for _, held := range status.Logs {
			if held.Origin == log.Origin && held.Processed >= log.Size {
				return &mirroring{postponed: held.Missing}, nil
			}
		}
	}
	return nil, ctx.Err()
}

// homeWithClaims starts a node that holds so many claims. It also returns the bytes that they count as.
func (w *suite) homeWithClaims(ctx context.Context, name string, count int) (_ joining, cost int64, err error) {
	const atOnce = 50_000
	c, err := w.federation(ctx, name, 1, noStorageBudget)
	if err != nil {
		return joining{}, 0, err
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, c.Close())
		}
	}()
	nodes, closeIdle, err := clientsOf(c)
	if err != nil {
		return joining{}, 0, err
	}
	defer closeIdle()
	w.print("  submitting %d claims", count)
	for from := 0; from < count; from += atOnce {
		claims, err := w.corpus.claims(ctx, from, min(from+atOnce, count))
		if err == nil {
			err = sendBatches(ctx, nodes[joinedHome], claims)
		}
		if err != nil {
			return joining{}, 0, err
		}
		for _, claim := range claims {
			cost += budget.Cost(claim)
		}
	}
	err = contenderOf(c.State().Nodes[joinedHome], "the home").settle(ctx)
	return joining{Cluster: c, build: w.builds()[0]}, cost, err
}
