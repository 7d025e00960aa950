package bench

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/cluster/market"
)

const (
	checkoutWait     = 200 * time.Millisecond
	checkoutRequests = 100
	// checkoutsPerPause take about a second, so they are over before a check finds the node silent.
	checkoutsPerPause = 5

	checkoutUser   = "anna"
	customersNode  = 1
	checkoutWarmUp = time.Minute
)

// checkout is a shop that asks about a customer whose node is paused.
type checkout struct {
	cluster *cluster.Cluster
	shop    *market.Shop
	hurried *client.Client // sends Mir-Wait
}

// benchCheckout measures how long a history takes while the customer's node hangs.
func benchCheckout(ctx context.Context, w *suite) (_ []Measurement, err error) {
	c, err := startCluster(ctx, cluster.Options{
		Dir: filepath.Join(w.dir, "checkout"), Nodes: 2, Program: w.Program, Accounts: true,
	})
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, c.Close()) }()
	b := &checkout{cluster: c}
	customer := &sharer{user: checkoutUser, node: customersNode, shops: []int{0, 1}}
	if b.shop, err = openMarket(ctx, c.State(), []int{0, customersNode}, []*sharer{customer}); err != nil {
		return nil, err
	}
	// The header has no deadline of the client's beside it, so that a late answer is measured too.
	sender := &http.Client{Transport: hurriedTransport{}, Timeout: client.DefaultTimeout}
	b.hurried, err = client.New(c.State().Nodes[0].URL, client.Options{APIKey: b.shop.APIKey, HTTP: sender})
	if err != nil {
		return nil, err
	}
	requests := min(w.Spread, checkoutRequests)
	early, err := b.beforeSilence(ctx, requests)
	if err != nil {
		return nil, err
	}
	late, err := b.afterSilence(ctx, requests)
	if err != nil {
		return nil, err
	}
	return []Measurement{
		inTime("partial histories with Mir-Wait: 200, before the node counts as silent", early),
		inTime("partial histories without Mir-Wait, once the node counts as silent", late),
	}, nil
}

// beforeSilence times histories that each have to give up on the node, by pausing it again and again.
func (b *checkout) beforeSilence(ctx context.Context, requests int) (took []time.Duration, _ error) {
	for len(took) < requests {
		if err := b.cluster.Pause(customersNode); err != nil {
			return nil, err
		}
		round, err := timePartialHistories(ctx, b.hurried, min(checkoutsPerPause, requests-len(took)))
		if err := errors.Join(err, b.resume(ctx)); err != nil {
			return nil, err
		}
		took = append(took, round...)
	}
	return took, nil
}

// afterSilence times the histories that follow one which has waited for the node in vain.
func (b *checkout) afterSilence(ctx context.Context, requests int) ([]time.Duration, error) {
	if err := b.cluster.Pause(customersNode); err != nil {
		return nil, err
	}
	took, err := timePartialHistories(ctx, b.shop.Home, 1+requests)
	if err := errors.Join(err, b.resume(ctx)); err != nil {
		return nil, err
	}
	return took[1:], nil
}

// resume lets the node continue, and waits until histories are whole again.
func (b *checkout) resume(ctx context.Context) error {
	if err := b.cluster.Resume(customersNode); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, checkoutWarmUp)
	defer cancel()
	_, err := b.shop.AwaitHistory(ctx, checkoutUser)
	return err
}

// timePartialHistories fails unless every history has the shop's own events, and says that it is partial.
func timePartialHistories(ctx context.Context, home *client.Client, requests int) ([]time.Duration, error) {
	took := make([]time.Duration, requests)
	for i := range took {
		began := time.Now()
		h, err := home.History(ctx, client.Person{User: checkoutUser})
		took[i] = time.Since(began)
		if err != nil {
			return nil, err
		}
		isPartial := len(h.Unanswered) > 0 && h.Coverage != nil && h.Coverage.State == client.CoveragePartial
		if !isPartial || h.Events != sharingEvents {
			return nil, fmt.Errorf("a history has %d events and lacks %v, but should be partial with %d events",
				h.Events, h.Unanswered, sharingEvents)
		}
	}
	return took, nil
}

// inTime reports the time within which 99 of 100 histories have arrived.
func inTime(name string, took []time.Duration) Measurement {
	slices.Sort(took)
	p99 := took[len(took)-1-len(took)/100]
	return Measurement{
		Name: name + ": p99", Value: 1000 * p99.Seconds(), Unit: "ms",
	}
}

// hurriedTransport adds Mir-Wait to every request.
type hurriedTransport struct{}

// RoundTrip implements http.RoundTripper.
func (hurriedTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	r.Header.Set(client.WaitHeader, strconv.FormatInt(checkoutWait.Milliseconds(), 10))
	return http.DefaultTransport.RoundTrip(r)
}
