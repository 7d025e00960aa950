package bench

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/cluster/market"
)

const (
	sharingEvents = 20 // of each customer at each shop
	// sharingRounds stays within the burst of the nodes' default rate limits.
	sharingRounds = 300
	sharingSetUp  = 3 * time.Minute
)

// sharer is a customer of the benchmark. The first shop asks about each of them in turn.
type sharer struct {
	user    string
	node    int   // that has the account
	shops   []int // that the customer shares
	seconds []float64
}

// benchSharing compares a history of three shops at one home with one of three shops at three homes.
// The second takes the longest way: the customer's account is not at the asking shop's home.
func benchSharing(ctx context.Context, w *suite) (_ []Measurement, err error) {
	c, err := startCluster(ctx, cluster.Options{
		Dir: filepath.Join(w.dir, "sharing"), Nodes: 3, Program: w.Program, Accounts: true,
	})
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, c.Close()) }()
	single := &sharer{user: "single", shops: []int{0}}
	local := &sharer{user: "local", shops: []int{0, 1, 2}}
	spread := &sharer{user: "spread", node: 1, shops: []int{0, 3, 4}}
	customers := []*sharer{single, local, spread}
	asker, err := openMarket(ctx, c.State(), []int{0, 0, 0, 1, 2}, customers)
	if err != nil {
		return nil, err
	}
	for range min(w.Spread, sharingRounds) {
		for _, customer := range customers {
			if err := customer.timeHistory(ctx, asker); err != nil {
				return nil, err
			}
		}
	}
	ratio := median(spread.seconds) / median(local.seconds)
	return []Measurement{
		{Name: "a history of one shop", Value: 1000 * median(single.seconds), Unit: "ms"},
		{Name: "a history of three shops at one home", Value: 1000 * median(local.seconds), Unit: "ms"},
		{Name: "a history of three shops at three homes", Value: 1000 * median(spread.seconds), Unit: "ms"},
		{
			Name: "a history at three homes, compared with one home", Value: ratio, Unit: "×",
		},
	}, nil
}

// openMarket opens a shop at each of the homes, links the customers, and returns the first shop.
func openMarket(ctx context.Context, state cluster.State, homes []int, customers []*sharer) (*market.Shop, error) {
	ctx, cancel := context.WithTimeout(ctx, sharingSetUp)
	defer cancel()
	shops := make([]market.Shop, len(homes))
	for i, home := range homes {
		shops[i].Domain = fmt.Sprintf("shop%d.test", i)
		if err := shops[i].Open(ctx, state.Dir, state.Nodes[home], client.EventsPublic); err != nil {
			return nil, err
		}
	}
	for _, customer := range customers {
		if err := customer.link(ctx, state, shops); err != nil {
			return nil, err
		}
	}
	return &shops[0], nil
}

func (s *sharer) link(ctx context.Context, state cluster.State, shops []market.Shop) error {
	customer, err := market.SignUp(ctx, state.Dir, state.Nodes[s.node], s.user+"@example.org")
	if err != nil {
		return err
	}
	for _, i := range s.shops {
		if err := shops[i].Sell(ctx, s.user, sharingEvents); err != nil {
			return err
		}
		if _, err := customer.Share(ctx, &shops[i], s.user); err != nil {
			return err
		}
	}
	_, err = shops[0].AwaitHistory(ctx, s.user)
	return err
}

func (s *sharer) timeHistory(ctx context.Context, asker *market.Shop) error {
	began := time.Now()
	h, err := asker.Home.History(ctx, client.Person{User: s.user})
	s.seconds = append(s.seconds, time.Since(began).Seconds())
	if want := uint64(sharingEvents * len(s.shops)); err == nil && h.Events != want {
		return fmt.Errorf("the history of %q has %d of %d events", s.user, h.Events, want)
	}
	return err
}
