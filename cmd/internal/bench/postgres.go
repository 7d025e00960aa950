package bench

import (
	"context"
	"crypto/rand"
	"errors"
	"net/url"
	"path/filepath"
	"strings"

	"mirnode/internal/base/masterkey"
	"mirnode/protocol"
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
	server, err := postgres.Open(w.Database, postgres.Options{})
	if err != nil {
		return nil, err
	}
	defer server.Close()
	err = server.DB("log", 0).View(func(tx kv.Tx) error {
		if tx.Paths() != nil {
			return errors.New("the database has data: name another schema, with search_path=NAME in the URL")
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, clearSchema(server)) }()
	claims, err := w.corpus.claims(ctx, 0, w.Batch+lookupRounds*w.Requests)
	if err != nil {
		return nil, err
	}
	raw := documents(claims)
	some := func(i int) *protocol.Claim { return claims[i*(len(claims)/w.Requests)] }
	rows := []work{
		{name: "PostgreSQL: POST /claims/batch of 1,000", count: w.Batch, do: submittingBatches(raw)},
		{
			name: "PostgreSQL: POST /claims, 64 connections", count: len(claims) - w.Batch,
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
	keyFile := filepath.Join(w.dir, "master.key")
	if _, err := masterkey.Read(keyFile, true); err != nil {
		return nil, err
	}
	err = w.withNode(ctx, "bbolt", func(bolt *wholeNode) error {
		return w.withNode(ctx, "postgres", func(pg *wholeNode) (err error) {
			all, err = contest{pg.contender, bolt.contender, lookupRounds}.run(ctx, rows...)
			return err
		}, "store.url="+w.Database, "accounts.key_file="+keyFile)
	})
	return all, err
}

// clearSchema deletes the records that a node has stored in a schema. The tables stay.
func clearSchema(server *postgres.Server) (err error) {
	for _, name := range []string{"log", "index", "audit", "feed"} {
		err = errors.Join(err, server.DB(name, 0).Clear())
	}
	return err
}

// newSchema returns the URL of a database with a schema that no node has used, because a cleared
// table does not grow like a new one.
func newSchema(database string) (string, error) {
	address, err := url.Parse(database)
	if err != nil {
		return "", errors.New("--store-url is not a URL") // the parser's error would show the password
	}
	query := address.Query()
	query.Set("search_path", "mir_bench_"+strings.ToLower(rand.Text()))
	address.RawQuery = query.Encode()
	return address.String(), nil
}
