package bench

import (
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"

	"golang.org/x/mod/sumdb/note"

	"mirnode/protocol"
	"mirnode/store"
)

// Peers are systems that somebody might use instead of a node. The caller supplies them, so that
// their code stays out of the program that is shipped.
type Peers struct {
	// OpenLog creates a Tessera log in an empty folder. add returns when all of its entries are
	// synced and in the tree, and is safe for concurrent use.
	OpenLog func(ctx context.Context, dir string, signer note.Signer) (
		add func(ctx context.Context, entries [][]byte) error, stop func() error, err error)
	// OpenTable creates a table in the PostgreSQL database at url, and returns a server that keeps
	// claims there. keys are the public keys by their fingerprints. stop drops the table.
	OpenTable func(ctx context.Context, url string, keys map[string]ed25519.PublicKey) (
		server http.Handler, stop func() error, err error)
}

const withoutPeers = "  left out: this program was built without the tag peers, which `make bench` sets"

// benchTessera compares ingestion in batches with Tessera's POSIX log. Tessera neither verifies nor
// indexes its entries, so it shows what durable appends to a Merkle log cost by themselves.
func benchTessera(ctx context.Context, w *suite) (all []Measurement, err error) {
	if w.Peers == nil {
		w.print(withoutPeers)
		return nil, nil
	}
	claims, err := w.corpus.claims(ctx, 0, w.Batch)
	if err != nil {
		return nil, err
	}
	raw := documents(claims)
	verified, err := w.besideTessera(ctx, "verified", nil, work{
		name: "ingest in batches of 1,000: parse, verify, sync, index", count: len(raw),
		do: ingesting(raw),
	})
	if err != nil {
		return nil, err
	}
	appended, err := w.besideTessera(ctx, "appended", claims, work{
		name: "append verified claims in batches of 1,000: sync, index", count: len(raw), do: ingesting(raw),
	})
	return append(verified, appended...), err
}

// besideTessera has an empty store and an empty Tessera log do the work. If parsed is not nil, the
// store appends these claims in turn instead of verifying the documents.
func (w *suite) besideTessera(
	ctx context.Context, name string, parsed []*protocol.Claim, do work,
) (all []Measurement, err error) {
	signer, err := benchSigner()
	if err != nil {
		return nil, err
	}
	dir, err := w.tesseraFolder()
	if err != nil {
		return nil, err
	}
	add, stop, err := w.Peers.OpenLog(ctx, dir, signer)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, stop()) }()
	tessera := &contender{name: "Tessera's POSIX log", ingest: func(ctx context.Context, raw [][]byte) error {
		return inBatches(ctx, raw, add)
	}}
	err = w.withStore(name, func(s *store.Store) (err error) {
		check := w.corpus.verifier()
		node := &contender{
			name:   name,
			ingest: func(ctx context.Context, raw [][]byte) error { return ingest(ctx, s, check, raw) },
			settle: func(ctx context.Context) error { return waitProcessed(ctx, s) },
		}
		if parsed != nil {
			node.ingest = func(ctx context.Context, raw [][]byte) error {
				next := parsed[:len(raw)]
				parsed = parsed[len(raw):]
				return inBatches(ctx, next, func(ctx context.Context, claims []*protocol.Claim) error {
					return appendClaims(ctx, s, claims)
				})
			}
		}
		all, err = contest{node, tessera, lookupRounds}.run(ctx, do)
		return err
	})
	return all, err
}

// tesseraFolder creates an empty folder, away from those of earlier runs.
//
// Tessera creates thousands of files, which the benchmark deletes at its end. Without a journal, ext4
// avoids the inodes of files that were deleted in the last minutes, and steps over each of them for
// every new file nearby. Each run in the same place would therefore slow Tessera down further. The
// node has only a few files, and would not suffer.
func (w *suite) tesseraFolder() (string, error) {
	parent := filepath.Join(w.dir, "tessera")
	if err := os.MkdirAll(parent, 0o750); err != nil {
		return "", err
	}
	placeChildrenApart(parent)
	return os.MkdirTemp(parent, "")
}

// benchTable compares the node with the obvious alternative: gin, crypto/ed25519 and one indexed
// PostgreSQL table. Both get the same requests.
func benchTable(ctx context.Context, w *suite) (all []Measurement, err error) {
	switch {
	case w.Peers == nil:
		w.print(withoutPeers)
		return nil, nil
	case w.Database == "":
		w.print(withoutDatabase)
		return nil, nil
	}
	claims, err := w.corpus.claims(ctx, 0, w.Batch+w.Requests)
	if err != nil {
		return nil, err
	}
	server, drop, err := w.Peers.OpenTable(ctx, w.Database, w.corpus.publicKeys())
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, drop()) }()
	address, stop, err := serve(ctx, server)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, stop()) }()

	table := &contender{name: "gin with a PostgreSQL table", address: address}
	raw, held := documents(claims), fmt.Sprintf(", %d claims held", len(claims))
	some := func(i int) *protocol.Claim { return claims[i*(len(claims)/w.Requests)] }
	err = w.withNode(ctx, "beside-table", func(node *wholeNode) (err error) {
		all, err = contest{node.contender, table, lookupRounds}.run(ctx,
			work{name: "POST /claims/batch of 1,000", count: w.Batch, do: submittingBatches(raw)},
			work{name: "POST /claims, 64 connections", count: w.Requests, do: submitting(raw[w.Batch:])},
			work{
				name: "GET /claims/{id}" + held, count: w.Requests,
				do: finding(func(i int) string { return "/claims/" + some(i).ID() }),
			},
			work{
				name: "GET /claims?subject=" + held, count: w.Requests,
				do: finding(func(i int) string { return "/claims?subject=" + some(i).Subject }),
			})
		return err
	})
	return all, err
}
