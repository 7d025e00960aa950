package bench

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"time"

	"mirnode/internal/base/wait"
	"mirnode/protocol"
	"mirnode/store"
)

const (
	serveConnections = 64 // connections that submit or look up at once
	lookupRounds     = 5  // in which the node and the limit take turns

	heldNode = "held" // the name of the node whose store holds Options.Held claims
)

// serve serves a handler on a loopback port until stop is called.
func serve(ctx context.Context, handler http.Handler) (address string, stop func() error, err error) {
	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return "", nil, err
	}
	server := &http.Server{Handler: handler, ReadHeaderTimeout: 10 * time.Second}
	ended := make(chan error, 1)
	go func() { ended <- server.Serve(listener) }()
	return listener.Addr().String(), func() error {
		err := server.Close()
		if served := <-ended; !errors.Is(served, http.ErrServerClosed) {
			err = errors.Join(err, served)
		}
		return err
	}, nil
}

// submit sends claims [from, from+n) to the node of that name, one a request, and returns what the
// clients saw.
func (w *suite) submit(ctx context.Context, name string, from, n int) (result loadResult, err error) {
	claims, err := w.corpus.claims(ctx, from, from+n)
	if err != nil {
		return result, err
	}
	raw := documents(claims)
	err = w.withNode(ctx, name, func(node *wholeNode) (err error) {
		result, err = profiled(ctx, load{
			address: node.address, connections: serveConnections, total: n, want: http.StatusCreated,
			request: func(i int) []byte { return post("/claims", raw[i]) },
		}.run)
		return err
	})
	return result, err
}

// benchSubmitEmpty measures POST /claims on an empty store.
func benchSubmitEmpty(ctx context.Context, w *suite) ([]Measurement, error) {
	result, err := w.submit(ctx, "empty", 0, w.Requests)
	if err != nil {
		return nil, err
	}
	w.emptyRate = result.rate
	m := Measurement{Name: "POST /claims, 64 connections, empty store", Value: result.rate, Unit: "/s"}
	return []Measurement{m, latency("p99 of these", result)}, nil
}

// benchSubmitHeld measures POST /claims with w.Held claims held, long enough for the indexes to be
// flushed meanwhile. The limit is the rate with an empty store.
func benchSubmitHeld(ctx context.Context, w *suite) ([]Measurement, error) {
	if _, err := w.hold(ctx); err != nil {
		return nil, err
	}
	if w.emptyRate == 0 {
		if _, err := benchSubmitEmpty(ctx, w); err != nil {
			return nil, err
		}
	}
	result, err := w.submit(ctx, heldNode, w.Held, w.Batch)
	if err != nil {
		return nil, err
	}
	m := Measurement{
		Name:  fmt.Sprintf("POST /claims, 64 connections, %d claims held, indexes merging", w.Held),
		Value: result.rate, Unit: "/s",
	}
	w.Held += w.Batch
	return []Measurement{
		against(m, "the same on an empty store", w.emptyRate),
		latency("p99 of these", result),
		{Name: "slowest of these", Value: milliseconds(result.max), Unit: "ms"},
	}, nil
}

func latency(name string, of loadResult) Measurement {
	return Measurement{Name: name, Value: milliseconds(of.p99), Unit: "ms"}
}

func milliseconds(d time.Duration) float64 { return float64(d) / float64(time.Millisecond) }

// benchLookup measures look-ups by claim ID and by subject. The limit is a gin handler that returns
// such answers from memory.
func benchLookup(ctx context.Context, w *suite) (all []Measurement, err error) {
	if _, err := w.hold(ctx); err != nil {
		return nil, err
	}
	known, err := w.corpus.claims(ctx, 0, min(5_000, w.Held))
	if err != nil {
		return nil, err
	}
	err = w.withNode(ctx, heldNode, func(node *wholeNode) error {
		address := node.address
		lookUp := func(name string, path func(c *protocol.Claim) string) comparison {
			return comparison{
				name: fmt.Sprintf("%s, %d claims held", name, w.Held), address: address, whole: `"claimId":"claim_`,
				requests: gets(w.Requests*lookupRounds, func(i int) string { return path(known[i%len(known)]) }),
			}
		}
		anySubject := comparison{
			name: "the same for any subject, not those of 5,000 claims", address: address, whole: `"claimId":"claim_`,
			requests: gets(w.Requests*lookupRounds, func(i int) string {
				return "/claims?subject=" + w.corpus.subject(i%w.Held)
			}),
		}
		all, err = compare(ctx,
			lookUp("GET /claims/{id}", func(c *protocol.Claim) string { return "/claims/" + c.ID() }),
			lookUp("GET /claims?subject=", func(c *protocol.Claim) string { return "/claims?subject=" + c.Subject }),
			anySubject)
		return err
	})
	return all, err
}

// waitProcessed waits until no index keys are being flushed: else look-ups share the machine with
// that.
func waitProcessed(ctx context.Context, s *store.Store) error {
	for s.Stats().FlushingClaims > 0 {
		if !wait.For(ctx, 5*time.Millisecond) {
			return ctx.Err()
		}
	}
	return nil
}
