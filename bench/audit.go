package bench

import (
	"context"
	"errors"
	"fmt"
	"net/http"
)

// historyConnections is more than for other look-ups, since each request waits for a sync that all share.
const historyConnections = 256

// benchAudit measures what the access log costs: look-ups with an API key, and histories. The limit is a
// look-up without a key at the same node. They take turns.
func benchAudit(ctx context.Context, w *suite) (all []Measurement, err error) {
	dir, err := w.hold(ctx)
	if err != nil {
		return nil, err
	}
	node, err := w.openPartnerNode(ctx, dir)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, node.close()) }()
	if err := waitProcessed(ctx, node.store); err != nil {
		return nil, err
	}
	for _, c := range []struct {
		path        string
		connections int
	}{{"/claims?subject=", serveConnections}, {"/history?subject=", historyConnections}} {
		var rates [2][]float64
		for round := range 2 * lookupRounds {
			requests, keyed := make([][]byte, w.Requests), round%2
			for i := range requests {
				subject := w.corpus.subject((round*w.Requests + i) % w.Held)
				if requests[i] = get("/claims?subject=" + subject); keyed == 1 {
					requests[i] = get(c.path+subject, "x-api-key: "+node.apiKey)
				}
			}
			result, err := load{
				address: node.address, connections: c.connections, total: len(requests), want: http.StatusOK,
				request: func(i int) []byte { return requests[i] },
			}.run(ctx)
			if err = errors.Join(err, node.audit.Sync(ctx)); err != nil {
				return nil, err
			}
			rates[keyed] = append(rates[keyed], result.rate)
		}
		name := fmt.Sprintf("GET %s with a key, %d connections, %d claims held", c.path, c.connections, w.Held)
		m := Measurement{Name: name, Value: median(rates[1]), Unit: "/s"}
		all = append(all, against(m, "GET /claims?subject= without", median(rates[0]), "≥ 0.8 ×", 0, 0.8))
	}
	return all, nil
}
