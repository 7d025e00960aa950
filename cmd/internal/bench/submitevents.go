package bench

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"
)

// benchSubmitEvents measures POST /events. The limit is POST /claims at the same node, for which
// clients sign themselves. The two take turns.
func benchSubmitEvents(ctx context.Context, w *suite) (_ []Measurement, err error) {
	node, err := w.startNode(ctx, "submit-events", "discovery.refetch_age=10ms", "discovery.refetch_every=10ms")
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, node.close()) }()
	shop, err := newPartner(ctx, node.operator, node.public, w.dir, "events.example.com")
	if err != nil {
		return nil, err
	}
	if err := shop.enableEvents(ctx, publicEvents); err != nil {
		return nil, err
	}
	apiKey, err := shop.keyFor(ctx, "events")
	if err != nil {
		return nil, err
	}

	each := max(1, w.Requests/lookupRounds)
	claims, err := w.corpus.claims(ctx, 0, each*lookupRounds)
	if err != nil {
		return nil, err
	}
	var rates, limits, p99 []float64
	for round := range lookupRounds {
		send := func(request func(i int) []byte) (loadResult, error) {
			return load{
				address: node.address, connections: serveConnections, total: each, want: http.StatusCreated,
				request: func(i int) []byte { return request(round*each + i) },
			}.run(ctx)
		}
		limit, err := send(func(i int) []byte { return post("/claims", claims[i].Raw()) })
		if err != nil {
			return nil, err
		}
		result, err := send(func(i int) []byte { return post("/events", w.event(i), "x-api-key: "+apiKey) })
		if err != nil {
			return nil, err
		}
		rates, limits = append(rates, result.rate), append(limits, limit.rate)
		p99 = append(p99, milliseconds(result.p99))
	}
	m := Measurement{Name: "POST /events, 64 connections, one event each", Value: median(rates), Unit: "/s"}
	return []Measurement{
		against(m, "POST /claims at the same node", median(limits)),
		{Name: "p99 of these", Value: median(p99), Unit: "ms"},
	}, nil
}

// event returns the body of a request with event i.
func (w *suite) event(i int) []byte {
	return fmt.Appendf(nil, `{"userExternalId":"user-%d","eventType":%q,"occurredAt":%q}`, i,
		w.corpus.types[i%len(w.corpus.types)], w.corpus.start.Add(time.Duration(i)*time.Second).Format(time.RFC3339))
}
