package bench

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"path/filepath"
	"runtime"
	"time"

	"mirnode/api"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/store/kv"
	"mirnode/store/kv/postgres"
)

// benchPostgres does the same work on both engines.
func benchPostgres(ctx context.Context, w *suite) (all []Measurement, err error) {
	if w.Database == "" {
		w.print("  left out: it needs --store-url")
		return nil, nil
	}
	server, err := postgres.Open(w.Database, false)
	if err != nil {
		return nil, err
	}
	defer server.Close()
	db := func(name string) kv.Shared { return server.DB(name, 0) }
	err = db("log").View(func(tx kv.Tx) error {
		if tx.Paths() != nil {
			return errors.New("the database has data: name another schema, with search_path=NAME in the URL")
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, db("log").Clear(), db("index").Clear()) }()
	claims, err := w.corpus.claims(ctx, 0, w.Batch+w.Requests)
	if err != nil {
		return nil, err
	}
	bolt, err := w.onEngine(ctx, "bolt", nil, claims)
	if err != nil {
		return nil, err
	}
	got, err := w.onEngine(ctx, "postgres", &store.SharedOptions{DB: db}, claims)
	if err != nil {
		return nil, err
	}
	for i, m := range []Measurement{
		{Name: "ingest in batches of 1,000", Unit: "/s", Target: "≥ 0.5 ×", Ratio: 0.5},
		{Name: "POST /claims, 64 connections", Unit: "/s", Target: "≥ 0.6 ×", Ratio: 0.6},
		{Name: "GET /claims/{id}, time of all processors", Unit: "µs"},
		{Name: "GET /claims?subject=, time of all processors", Unit: "µs"},
	} {
		m.Name, m.Value = "PostgreSQL: "+m.Name, got[i]
		all = append(all, against(m, "bbolt", bolt[i], m.Target, 0, m.Ratio))
	}
	return all, nil
}

// onEngine returns the figures of benchPostgres. The look-ups keep all processors busy, those of a database on this
// machine too.
func (w *suite) onEngine(
	ctx context.Context, name string, shared *store.SharedOptions, claims []*protocol.Claim,
) (figures [4]float64, err error) {
	s, err := openStoreOn(filepath.Join(w.dir, name), shared)
	if err != nil {
		return figures, err
	}
	defer func() { err = errors.Join(err, s.Close()) }()
	raw, began := documents(claims[:w.Batch]), time.Now()
	_, err = ingest(ctx, s, w.corpus.verifier(), raw)
	if err = cmp.Or(err, waitProcessed(ctx, s)); err != nil {
		return figures, err
	}
	figures[0] = float64(w.Batch) / time.Since(began).Seconds() // with the end of a flush
	address, stop, err := w.serveStore(ctx, api.Options{Store: s})
	if err != nil {
		return figures, err
	}
	defer func() { err = errors.Join(err, stop()) }()
	for i, l := range []load{
		{want: http.StatusCreated, request: func(i int) []byte { return post("/claims", claims[w.Batch+i].Raw()) }},
		{want: http.StatusOK, request: func(i int) []byte { return get("/claims/" + claims[i].ID()) }},
		{want: http.StatusOK, request: func(i int) []byte { return get("/claims?subject=" + claims[i].Subject) }},
	} {
		l.address, l.connections, l.total = address, serveConnections, w.Requests
		result, err := l.run(ctx)
		if err = cmp.Or(err, waitProcessed(ctx, s)); err != nil {
			return figures, err
		}
		if figures[1+i] = result.rate; i > 0 {
			figures[1+i] = 1e6 * float64(runtime.NumCPU()) / result.rate
		}
	}
	return figures, nil
}
