package bench

import (
	"context"
	"errors"
	"path/filepath"

	"mirnode/api"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/store/kv"
	"mirnode/store/kv/postgres"
)

const withoutDatabase = "  left out: it needs --store-url"

// benchPostgres does the same work on both engines, which take turns.
func benchPostgres(ctx context.Context, w *suite) (all []Measurement, err error) {
	if w.Database == "" {
		w.print(withoutDatabase)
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
	claims, err := w.corpus.claims(ctx, 0, w.Batch+lookupRounds*w.Requests)
	if err != nil {
		return nil, err
	}
	raw := documents(claims)
	some := func(i int) *protocol.Claim { return claims[i*(len(claims)/w.Requests)] }
	rows := []work{
		{name: "PostgreSQL: ingest in batches of 1,000", count: w.Batch, target: 0.5, do: ingesting(raw)},
		{
			name: "PostgreSQL: POST /claims, 64 connections", count: len(claims) - w.Batch, target: 0.6,
			do: submitting(raw[w.Batch:]),
		},
		{
			name: "PostgreSQL: GET /claims/{id}, processor time", count: w.Requests, busy: true,
			do: finding(func(i int) string { return "/claims/" + some(i).ID() }),
		},
		{
			name: "PostgreSQL: GET /claims?subject=, processor time", count: w.Requests, busy: true,
			do: finding(func(i int) string { return "/claims?subject=" + some(i).Subject }),
		},
	}
	err = w.withEngine(ctx, "bbolt", nil, func(bolt *contender, _ *store.Store) error {
		shared := &store.SharedOptions{DB: db}
		return w.withEngine(ctx, "postgres", shared, func(pg *contender, _ *store.Store) (err error) {
			all, err = contest{pg, bolt, lookupRounds}.run(ctx, rows...)
			return err
		})
	})
	return all, err
}

// withEngine serves a new store of that name while use runs. It is in files if shared is nil.
func (w *suite) withEngine(
	ctx context.Context, name string, shared *store.SharedOptions, use func(*contender, *store.Store) error,
) (err error) {
	s, err := openStoreOn(filepath.Join(w.dir, name), shared)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, s.Close()) }()
	address, stop, err := w.serveStore(ctx, api.Options{Store: s})
	if err != nil {
		return err
	}
	check := w.corpus.verifier()
	node := &contender{
		name: name, address: address,
		ingest: func(ctx context.Context, raw [][]byte) error { return ingest(ctx, s, check, raw) },
		settle: func(ctx context.Context) error { return waitProcessed(ctx, s) },
	}
	return errors.Join(use(node, s), stop())
}
