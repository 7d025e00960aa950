package bench

import (
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"mirnode/client"
	"mirnode/internal/base/wait"
	"mirnode/protocol"
)

const (
	// sampleRows is the most rows over which the cost of a row is averaged.
	sampleRows = 100_000
	// denyEvery is the time between two denials during an import.
	denyEvery = 2 * time.Second
)

// benchImportScale imports the largest export at a node with default limits, while another issuer of that
// node denies files. A peer mirrors the node, and runs the other build if there is one.
func benchImportScale(ctx context.Context, w *suite) ([]Measurement, error) {
	return w.onEachStore(func(store string) ([]Measurement, error) {
		return w.importBesidePeer(ctx, store, slices.Max(w.Rows))
	})
}

func (w *suite) importBesidePeer(ctx context.Context, store string, rows int) (all []Measurement, err error) {
	s, err := w.openShopWith(ctx, w.builds()[0], store, privateEvents, defaultLimits(), w.homeBehindPeer)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, s.close()) }()
	newsroom, err := newRemoteSigner(ctx, s.node, "Newsroom")
	if err != nil {
		return nil, err
	}
	peer, err := client.New(s.cluster.State().Nodes[0].URL, client.Options{Patience: client.NoRetries})
	if err != nil {
		return nil, err
	}

	group, ctx := errgroup.WithContext(ctx)
	importing, stop := context.WithCancel(ctx)
	group.Go(func() (err error) {
		defer stop()
		all, err = w.importInSteps(ctx, s, withIDs(ordersByTime(rows)))
		return err
	})
	var delays []time.Duration
	group.Go(func() error {
		// The log is mirrored in order, so the last denial also shows that the peer has the whole import.
		for last := false; !last; wait.For(importing, denyEvery) {
			last = importing.Err() != nil
			delay, err := newsroom.denyAndAwait(ctx, len(delays), peer)
			if err != nil {
				return err
			}
			delays = append(delays, delay)
		}
		return nil
	})
	if err := group.Wait(); err != nil {
		return nil, err
	}
	slices.Sort(delays)
	all = append(all,
		Measurement{Name: "until the peer has a denial, median", Value: milliseconds(share(0.5, delays)), Unit: "ms"},
		Measurement{Name: "until the peer has a denial, longest", Value: milliseconds(share(1, delays)), Unit: "ms"},
	)
	for i := range all {
		all[i].Name = fmt.Sprintf("%s, an import of %d rows: %s", store, rows, all[i].Name)
	}
	return all, nil
}

// importInSteps sends the orders as several exports, to compare the cost of the first rows with that of the rows
// at ten times that size, and of the last ones.
func (w *suite) importInSteps(ctx context.Context, s *shop, orders []order) (all []Measurement, _ error) {
	sample := max(1, min(sampleRows, len(orders)/10))
	var first sendCost
	var took time.Duration
	sent := 0
	sendUpTo := func(end int) (cost sendCost, err error) {
		if end > sent {
			cost, err = s.send(ctx, orders[sent:end])
			sent, took = end, took+cost.took
			w.print("  %d rows after %s", sent, took.Round(time.Second))
		}
		return cost, err
	}
	for _, end := range slices.Compact([]int{sample, min(10*sample, len(orders)), len(orders)}) {
		if _, err := sendUpTo(end - sample); err != nil {
			return nil, err
		}
		cost, err := sendUpTo(end)
		if err != nil {
			return nil, err
		}
		if first.rows == 0 {
			first = cost
		}
		if cost.busy > 0 {
			at := fmt.Sprintf(" for a row at %d", end)
			all = append(all,
				against(Measurement{Name: "processor time" + at, Value: cost.microsecondsEach(), Unit: "µs"},
					"the first rows", first.microsecondsEach()),
				Measurement{Name: "written" + at, Value: float64(cost.written) / float64(cost.rows), Unit: "bytes"})
		}
	}
	return append(all,
		Measurement{Name: "the whole import", Value: took.Seconds(), Unit: "s"},
		Measurement{Name: "the node's private memory", Value: float64(ownMemory(s.node.PID)) / 1e6, Unit: "MB"},
	), nil
}

// denyAndAwait denies artifact(i), and returns the time from the request until a peer shows the denial.
func (s *remoteSigner) denyAndAwait(ctx context.Context, i int, peer *client.Client) (time.Duration, error) {
	ctx, cancel := context.WithTimeout(ctx, catchUpPatience)
	defer cancel()
	began := time.Now()
	payload := payloadAbout(i, protocol.NotIssuedBy, s.id, began)
	signed := payload.Encode()
	denial := client.Signed{Payload: string(signed), Signature: ed25519.Sign(s.key, signed)}
	if _, err := s.home.Assert(ctx, client.NewAssertion{Signed: denial}); err != nil {
		return 0, err
	}
	for wait.For(ctx, liveEvery) {
		found, err := peer.LookUp(ctx, fmt.Sprintf("%x", artifact(i)), "")
		if err != nil || len(found.Assertions) > 0 {
			return time.Since(began), err
		}
	}
	return 0, fmt.Errorf("the peer lacks a denial: %w", ctx.Err())
}
