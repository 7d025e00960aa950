// Package witnesstest runs an independent witness on loopback, for tests.
//
// It uses none of the node's code. Sigsum's library serves the route, parses the request, verifies
// the consistency proof and makes the cosignature. Only the table of logs is written here, because
// Sigsum's own program accepts no logs but Sigsum's.
package witnesstest

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/pem"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"sigsum.org/sigsum-go/pkg/api"
	"sigsum.org/sigsum-go/pkg/checkpoint"
	"sigsum.org/sigsum-go/pkg/crypto"
	"sigsum.org/sigsum-go/pkg/merkle"
	"sigsum.org/sigsum-go/pkg/requests"
	"sigsum.org/sigsum-go/pkg/server"
	"sigsum.org/sigsum-go/pkg/types"

	"mirnode/internal/base/seam"
	"mirnode/internal/testkit/tlstest"
)

// Witness is a running witness. It is safe for concurrent use.
type Witness struct {
	Name string
	Key  string // the verifier key
	URL  string
	CA   []byte // the authority of its certificate, in PEM

	// AsOmniwitness makes it report another root at the same size as omniwitness does: with status 409
	// and an empty body.
	AsOmniwitness atomic.Bool

	signer crypto.Signer
	id     checkpoint.KeyId

	mu       sync.Mutex
	logs     map[string]*log
	requests int
}

// log is what the witness knows of one log.
type log struct {
	key  crypto.PublicKey
	head types.TreeHead
}

// Start starts a witness that knows no log. It stops when the test ends.
func Start(t testing.TB, name string) *Witness {
	t.Helper()
	public, signer, err := crypto.NewKeyPair()
	if err != nil {
		t.Fatal(err)
	}
	verifier := checkpoint.NewNoteVerifier(name, checkpoint.SigTypeCosignature, &public)
	w := &Witness{Name: name, Key: verifier.String(), signer: signer, id: verifier.KeyId, logs: map[string]*log{}}
	ca := tlstest.NewCA(t)
	listener, err := seam.Listen(t.Context(), "127.0.0.1:0") // so that it also works in a bubble
	if err != nil {
		t.Fatal(err)
	}
	handler := w.orAsOmniwitness(http.StripPrefix("/prefix", server.NewWitness(&server.Config{}, w)))
	s := &httptest.Server{Listener: listener, Config: &http.Server{Handler: handler, ReadHeaderTimeout: time.Minute}}
	s.TLS = &tls.Config{
		MinVersion:   tls.VersionTLS12,
		Certificates: []tls.Certificate{ca.Issue(t, tlstest.Leaf{IPs: []net.IP{net.IPv4(127, 0, 0, 1)}})},
	}
	s.StartTLS()
	t.Cleanup(s.Close)
	w.URL, w.CA = s.URL+"/prefix", pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: ca.Certificate.Raw})
	return w
}

func (w *Witness) orAsOmniwitness(sigsum http.Handler) http.Handler {
	return http.HandlerFunc(func(out http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body) // a part of a request is refused below
		var asked requests.AddCheckpoint
		if w.AsOmniwitness.Load() && asked.FromASCII(bytes.NewReader(body)) == nil && w.hasOtherRoot(&asked) {
			out.WriteHeader(http.StatusConflict)
			return
		}
		r.Body = io.NopCloser(bytes.NewReader(body))
		sigsum.ServeHTTP(out, r)
	})
}

func (w *Witness) hasOtherRoot(r *requests.AddCheckpoint) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	known := w.logs[r.Checkpoint.Origin]
	return known != nil && r.OldSize == known.head.Size && r.Checkpoint.Size == known.head.Size &&
		r.Checkpoint.RootHash != known.head.RootHash
}

// Line returns the witness's line for a policy, in which its label is its name.
func (w *Witness) Line() string { return fmt.Sprintf("witness %s %s %s\n", w.Name, w.Key, w.URL) }

// Register has the witness accept a log, and forget what it has cosigned of that log before.
func (w *Witness) Register(origin string, key []byte) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.logs[origin] = &log{key: crypto.PublicKey(key), head: types.TreeHead{RootHash: merkle.HashEmptyTree()}}
}

// Forget has the witness refuse a log.
func (w *Witness) Forget(origin string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	delete(w.logs, origin)
}

// Requests returns how many well-formed requests the witness has received.
func (w *Witness) Requests() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.requests
}

// AddCheckpoint implements Sigsum's api.Witness.
func (w *Witness) AddCheckpoint(_ context.Context, r requests.AddCheckpoint) ([]checkpoint.CosignatureLine, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.requests++
	c := &r.Checkpoint
	known := w.logs[c.Origin]
	switch {
	case known == nil:
		return nil, api.ErrNotFound
	case !crypto.Verify(&known.key, []byte(c.FormatCheckpoint(c.Origin)), &c.Signature):
		return nil, api.ErrForbidden
	case r.OldSize != known.head.Size:
		return nil, api.ErrConflict.WithOldSize(known.head.Size)
	case r.Proof.Verify(&known.head, &c.TreeHead) != nil:
		return nil, api.ErrUnprocessableEntity
	}
	known.head = c.TreeHead
	cosignature, err := c.Cosign(w.signer, uint64(time.Now().Unix()))
	return []checkpoint.CosignatureLine{{KeyName: w.Name, KeyId: w.id, Cosignature: cosignature}}, err
}
