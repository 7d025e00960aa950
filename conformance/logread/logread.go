// Package logread reads a transparency log over HTTP and verifies all of it. It trusts neither the
// node that serves the log nor the node's implementation of Merkle trees: it is written from the
// public documents alone (C2SP tlog-tiles, tlog-checkpoint, tlog-proof, signed-note; RFC 6962) with
// the libraries of Go's checksum database, and shares no code with the node.
//
// # What a log serves
//
// Below one URL, a node's /log or a mirror's /mirror/{hex SHA-256 of the origin}:
//
//	checkpoint            origin, size, root in base64, each a line; an empty line; signatures
//	tile/L/N[.p/W]        256 hashes (W in the last tile of a level) of level 8·L, 32 bytes each
//	tile/entries/N[.p/W]  256 (or W) entries, each behind its length in two bytes, big-endian
//	entries?start=&end=   the entries, one a line (this project's own; not part of C2SP)
//
// # API
//
// Open returns a Log. Log.Checkpoint reads the checkpoint. Log.Entries and Log.Bundle read entries,
// and Tree computes their root. Log.CheckIncluded and Log.CheckConsistent verify with tiles alone.
// Log.CheckAll does all of it. ParseReceipt and
// ParseFork read offline proofs. Errors of the kinds ErrMalformed, ErrSignature, ErrProof and
// ErrStatus are the log's fault; others mean that it was not reached.
package logread

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"

	"golang.org/x/mod/sumdb/tlog"
)

// Bounds against a log that is hostile or broken.
const (
	maxCheckpointBytes = 64 << 10 // a checkpoint: three lines, and the signatures of hundreds of witnesses
	maxEntriesBytes    = 4 << 20  // one answer of /entries, or of a bundle: 4,096 lines of less than 1 KiB
	maxJSONBytes       = 8 << 20  // statuses of logs, and forks
	maxEntryBytes      = 1 << 10  // one entry: one line of JSON with a time, a kind and a hash
	maxSize            = 1 << 40  // entries of a log; checked before anything is computed from the number
	maxProofHashes     = 64       // of an inclusion or consistency proof: twice the height of a tree of 2^32
	maxReceiptBytes    = 64 << 10
	maxForks           = 1000 // of one answer

	// MaxRead bounds the entries of a log that CheckAll reads, and Entries at once. A larger log is
	// refused, since its root could not be computed within a case's time.
	MaxRead = 200_000

	// TileHeight is the height of a tile: 256 hashes are a full one (C2SP tlog-tiles).
	TileHeight = 8
	tileWidth  = 1 << TileHeight
)

// The kinds of errors that are the log's fault.
var (
	// ErrMalformed reports a document that is not in its form.
	ErrMalformed = errors.New("malformed")
	// ErrSignature reports a missing or wrong signature.
	ErrSignature = errors.New("not signed by the log's key")
	// ErrProof reports documents that contradict each other: a root and its entries, its tiles, or
	// another root.
	ErrProof = errors.New("proof does not hold")
	// ErrStatus reports an answer with another status than 200.
	ErrStatus = errors.New("unexpected status")
)

// Doer sends requests: *http.Client, or the suite's recorder of exchanges. It must bound the time
// of an exchange.
type Doer interface {
	Do(*http.Request) (*http.Response, error)
}

// Options say which log is read.
type Options struct {
	URL    string // of the log: https://node.example/log, or https://node.example/mirror/{hash}; without a final slash
	Key    Key    // the log's own: its name is the origin
	Client Doer   // nil: http.DefaultClient
}

// Log reads a log. It may be used from several goroutines.
type Log struct {
	url    string
	key    Key
	client Doer
}

// Open returns a reader, without any request.
func Open(o Options) (*Log, error) {
	if _, err := o.Key.verifier(); err != nil {
		return nil, err
	}
	if o.Client == nil {
		o.Client = http.DefaultClient
	}
	return &Log{url: strings.TrimSuffix(o.URL, "/"), key: o.Key, client: o.Client}, nil
}

// Key returns the key that verifies the log.
func (l *Log) Key() Key { return l.key }

// get reads a path below the log. Another status than 200, or an answer of more than most bytes, is
// an error.
func (l *Log) get(ctx context.Context, path string, most int64) ([]byte, error) {
	return fetch(ctx, l.client, l.url+"/"+path, most)
}

func fetch(ctx context.Context, client Doer, url string, most int64) ([]byte, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return nil, err
	}
	response, err := client.Do(request)
	if err != nil {
		return nil, err
	}
	defer func() { _ = response.Body.Close() }() // read as far as needed
	if response.StatusCode != http.StatusOK {
		_, _ = io.Copy(io.Discard, io.LimitReader(response.Body, most)) // so that the connection can be used again
		return nil, fmt.Errorf("%w: %s answers %d", ErrStatus, url, response.StatusCode)
	}
	body, err := io.ReadAll(io.LimitReader(response.Body, most+1))
	if err != nil {
		return nil, err
	}
	if int64(len(body)) > most {
		return nil, fmt.Errorf("%w: %s has more than %d bytes", ErrMalformed, url, most)
	}
	return body, nil
}

// Hash is a node of the tree: SHA-256 as in RFC 6962, 2.1.
type Hash = tlog.Hash
