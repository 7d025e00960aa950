package bench

import (
	"context"
	"fmt"
	"net/http"
	"time"

	"mirnode/store"
)

// historyConnections is more than for other look-ups, since each request waits for a sync that all share.
const historyConnections = 256

// benchAudit measures what the access log costs: look-ups with an API key, and histories. The limit is a
// look-up without a key at the same node. They take turns.
func benchAudit(ctx context.Context, w *suite) (all []Measurement, err error) {
	if _, err := w.hold(ctx); err != nil {
		return nil, err
	}
	err = w.withNode(ctx, heldNode, func(node *wholeNode) (err error) {
		all, err = w.loggedLookUps(ctx, node)
		return err
	})
	if err != nil {
		return nil, err
	}
	err = w.withStore(heldNode, func(s *store.Store) error {
		counts, err := w.countsBesideLookup(ctx, s)
		all = append(all, counts)
		return err
	})
	return all, err
}

func (w *suite) loggedLookUps(ctx context.Context, node *wholeNode) (all []Measurement, _ error) {
	shop, err := newPartner(ctx, node.operator, node.public, w.dir, "reader.example.com")
	if err != nil {
		return nil, err
	}
	apiKey, err := shop.keyFor(ctx, "lookup", "history")
	if err != nil {
		return nil, err
	}
	for _, c := range []struct {
		path        string
		connections int
	}{
		{"/claims?subject=", serveConnections},
		{"/history?subject=", historyConnections}, // the disk decides
	} {
		var rates [2][]float64
		for round := range 2 * lookupRounds {
			requests, keyed := make([][]byte, w.Requests), round%2
			for i := range requests {
				subject := w.corpus.subject((round*w.Requests + i) % w.Held)
				if requests[i] = get("/claims?subject=" + subject); keyed == 1 {
					requests[i] = get(c.path+subject, "x-api-key: "+apiKey)
				}
			}
			result, err := load{
				address: node.address, connections: c.connections, total: len(requests), want: http.StatusOK,
				request: func(i int) []byte { return requests[i] },
			}.run(ctx)
			if err != nil {
				return nil, err
			}
			rates[keyed] = append(rates[keyed], result.rate)
		}
		name := fmt.Sprintf("GET %s with a key, %d connections, %d claims held", c.path, c.connections, w.Held)
		m := Measurement{Name: name, Value: median(rates[1]), Unit: "/s"}
		all = append(all, against(m, "GET /claims?subject= without", median(rates[0])))
	}
	return all, nil
}

// countsBesideLookup measures the store alone, without the sync that each history waits for. Each subject is
// asked about once in each round, so that its counts are kept from the second on.
func (w *suite) countsBesideLookup(ctx context.Context, s *store.Store) (_ Measurement, err error) {
	subjects := make([]string, min(w.Held, 10_000))
	for i := range subjects {
		subjects[i] = w.corpus.subject(i)
	}
	var rates [2][]float64
	for round := range 2 * lookupRounds {
		began := time.Now()
		for i := 0; i < len(subjects) && err == nil; i++ {
			if round%2 == 0 {
				_, err = s.Visit(ctx, store.Query{Subject: subjects[i]}, func(*store.Record) {})
			} else {
				_, err = s.Counts(ctx, subjects[i])
			}
		}
		rates[round%2] = append(rates[round%2], float64(len(subjects))/time.Since(began).Seconds())
	}
	m := Measurement{Name: "kept counts of a subject, in the store, one core", Value: median(rates[1]), Unit: "/s"}
	return against(m, "finding its claims", median(rates[0])), err
}
