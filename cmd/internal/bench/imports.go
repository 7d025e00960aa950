package bench

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"mirnode/client"
	"mirnode/internal/base/wait"
)

const (
	// liveEvery is the time between two live requests of one kind.
	liveEvery = 50 * time.Millisecond
	// idleRequests is the most live requests of each kind that an idle node gets.
	idleRequests = 100
)

// measureImport measures a shop's private import at a node with default limits: its rate, what it does to
// the shop's live requests, and how it shares the node with another shop's import.
func (w *suite) measureImport(ctx context.Context, store string, rows int) (all []Measurement, err error) {
	title := fmt.Sprintf("%s, an import of %d rows with default limits", store, rows)
	w.print("  %s", title)
	orders := slices.Collect(slices.Chunk(ordersByTime(3*rows), rows))
	free, err := w.openShop(ctx, w.builds()[0], store, privateEvents)
	if err != nil {
		return nil, err
	}
	unlimited, err := free.send(ctx, orders[0])
	if err := errors.Join(err, free.close()); err != nil {
		return nil, err
	}

	s, err := w.openShop(ctx, w.builds()[0], store, privateEvents, defaultLimits()...)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, s.close()) }()
	limited, err := s.send(ctx, orders[0])
	if err != nil {
		return nil, err
	}
	add := func(name string, value float64, unit, limit string, bound float64) {
		all = append(all, against(Measurement{Name: title + ": " + name, Value: value, Unit: unit}, limit, bound))
	}
	add("new rows", limited.rate(), "/s", "without limits", unlimited.rate())

	apiKey, err := s.partner.keyFor(ctx, "events", "history")
	if err != nil {
		return nil, err
	}
	live := s.liveRequests(s.partner.home.WithAPIKey(apiKey), orders[1])
	idle, err := timeLive(ctx, live, func() error {
		wait.For(ctx, time.Duration(min(idleRequests, rows/100))*liveEvery)
		return nil
	})
	if err != nil {
		return nil, err
	}
	busy, err := timeLive(ctx, live, func() error { return s.partner.importOrders(ctx, orders[1], func() {}) })
	if err != nil {
		return nil, err
	}
	for i, request := range live {
		add("p95 of "+request.name, busy[i], "ms", "an idle node", idle[i])
	}

	larger, err := s.importBesideAnother(ctx, orders[2])
	add("the larger share of two shops", 100*larger, "%", "an equal share", 50)
	return all, err
}

// liveRequest is one kind of request that a shop's server sends while customers are waiting.
type liveRequest struct {
	name string
	send func(ctx context.Context) error
}

// liveRequests returns requests about the customers of some orders, from the same shop and address as
// the import. The partner's client repeats no request, so each refusal is an error.
func (s *shop) liveRequests(home *client.Client, orders []order) []liveRequest {
	var sent atomic.Int64
	next := func() order {
		const stride = 7_919
		n := sent.Add(1)
		return order{customer: orders[int(n)*stride%len(orders)].customer, at: time.Now(), id: fmt.Sprint("live-", n)}
	}
	return []liveRequest{
		{"a live order", func(ctx context.Context) error {
			_, err := home.SendEvent(ctx, next().event())
			return err
		}},
		{"a history", func(ctx context.Context) error {
			_, err := home.History(ctx, client.Person{User: next().event().UserExternalID})
			return err
		}},
		{"a look-up", func(ctx context.Context) error {
			_, err := home.Claims(ctx, client.ClaimQuery{Domain: s.partner.domain})
			return err
		}},
	}
}

func (o order) event() client.Event {
	return client.Event{
		UserExternalID: fmt.Sprint("c", o.customer), Type: "transaction.completed",
		OccurredAt: o.at.Format(time.RFC3339), EventExternalID: o.id,
	}
}

// timeLive sends the requests until during returns, and returns the p95 of each kind in milliseconds. It
// does not wait for answers, because slow periods would otherwise get fewer requests.
func timeLive(ctx context.Context, live []liveRequest, during func() error) (p95 []float64, _ error) {
	var mu sync.Mutex
	times := make([][]time.Duration, len(live))
	var group errgroup.Group
	running, stop := context.WithCancel(ctx)
	defer stop()
	group.Go(func() error {
		defer stop()
		return during()
	})
	for more := true; more; more = wait.For(running, liveEvery) {
		for i, request := range live {
			group.Go(func() error {
				began := time.Now()
				if err := request.send(ctx); err != nil {
					return fmt.Errorf("%s: %w", request.name, err)
				}
				mu.Lock()
				defer mu.Unlock()
				times[i] = append(times[i], time.Since(began))
				return nil
			})
		}
	}
	if err := group.Wait(); err != nil {
		return nil, err
	}
	for _, ofKind := range times {
		slices.Sort(ofKind)
		p95 = append(p95, milliseconds(share(0.95, ofKind)))
	}
	return p95, nil
}

// importOrders sends orders with the client library, and calls stored after each order. A refusal is an error.
func (p *partner) importOrders(ctx context.Context, orders []order, stored func()) error {
	apiKey, err := p.keyFor(ctx, "events")
	if err != nil {
		return err
	}
	home := p.home.WithAPIKey(apiKey)
	events := func(yield func(client.Event) bool) {
		for _, o := range orders {
			if !yield(o.event()) {
				return
			}
		}
	}
	for result, err := range home.SendEvents(ctx, events, client.SubmitOptions{NoReceipts: true}) {
		if err == nil {
			err = result.Err()
		}
		if err != nil {
			return err
		}
		stored()
	}
	return nil
}

// importBesideAnother has this shop and a new one import the same orders at once. It returns the faster
// shop's share, from 0.5 to 1, of the rows that were stored when it finished.
func (s *shop) importBesideAnother(ctx context.Context, orders []order) (float64, error) {
	other, err := newPartner(ctx, s.operator, s.partner.home.WithAPIKey(""), s.partner.names, "other.example.org")
	if err != nil {
		return 0, err
	}
	if err := other.enableEvents(ctx, privateEvents); err != nil {
		return 0, err
	}
	var stored atomic.Int64
	atFirstEnd := sync.OnceValue(stored.Load)
	var group errgroup.Group
	for _, p := range []*partner{s.partner, other} {
		group.Go(func() error {
			defer atFirstEnd()
			return p.importOrders(ctx, orders, func() { stored.Add(1) })
		})
	}
	err = group.Wait()
	return float64(len(orders)) / float64(atFirstEnd()), err
}
