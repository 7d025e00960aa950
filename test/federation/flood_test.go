package federation_test

import (
	"context"
	"crypto/ed25519"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/mod/sumdb/tlog"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/testkit/clustertest"
	"mirnode/protocol"
	"mirnode/translog"
)

// maxResident bounds the memory of a node during the flood, in bytes. At rest it has some 50 MB.
const maxResident = 256 << 20

// TestFlood has a peer announce a log of 2^30 entries, prove each, and send them as fast as the
// nodes take them. Meanwhile the nodes answer their clients, hold each other's claims, and stay
// small.
func TestFlood(t *testing.T) {
	t.Parallel()
	w := startWorld(t, cluster.Options{Nodes: 2, Flags: func(int) []string {
		return []string{"--peers-domains", "node1.test,node2.test,flood.test", "--peers-poll-every", "1s"}
	}})
	w.startFlood("flood.test")
	mirrored := func(i int, size uint64) {
		w.Await(w.Node(i).Name+" mirrors the flood", func(ctx context.Context) error {
			p, err := w.peer(ctx, i, "flood.test")
			if err == nil && p.MirroredSize < size {
				err = fmt.Errorf("%d entries: %+v", p.MirroredSize, p)
			}
			return err
		})
	}
	for _, i := range w.Running() {
		mirrored(i, 1)
		claims := w.claims(20)
		w.submit(i, claims...)
		w.awaitClaims(w.Running(), claims...)
		mirrored(i, 10_000)
	}
	for _, i := range w.Running() {
		p, err := w.peer(t.Context(), i, "flood.test")
		if err != nil || p.CheckpointSize != 1<<floodLevels || p.LagEntries < 900_000_000 {
			t.Errorf("%s reports of the flood: %+v (%v)", w.Node(i).Name, p, err)
		}
		metrics, err := w.metrics(t.Context(), i)
		if resident := metrics["process_resident_memory_bytes"]; err != nil || resident == 0 || resident > maxResident {
			t.Errorf("%s has %.0f MiB of memory (%v)", w.Node(i).Name, resident/(1<<20), err)
		}
	}
}

const floodLevels = 30

// flood is a peer whose log has 2^30 equal entries: every tile of it is one hash again and again,
// so that it costs the peer nothing to prove any of them.
type flood struct {
	origin     protocol.Origin
	descriptor []byte
	line       []byte // the entry
	levels     [floodLevels + 1]translog.Hash
	checkpoint []byte
}

// startFlood starts the peer at a domain that the nodes expect one at.
func (w *world) startFlood(domain string) {
	w.t.Helper()
	key := w.newSigner(domain).key
	f := &flood{origin: protocol.Origin{Domain: domain, Network: protocol.Development, Epoch: 1}}
	// A kind that no node knows has no records to fetch.
	entry := protocol.Entry{
		IngestedAt: time.Now().Add(-time.Minute).UTC().Truncate(time.Millisecond), Kind: "noise", Record: [32]byte{1},
	}
	f.line = entry.Canonical()
	f.levels[0] = translog.LeafHash(f.line)
	for i := range floodLevels {
		below := tlog.Hash(f.levels[i])
		f.levels[i+1] = translog.Hash(tlog.NodeHash(below, below))
	}
	signer, err := translog.NewSigner(f.origin.String(), key)
	w.Must(err)
	checkpoint, err := translog.SignCheckpoint(signer, 1<<floodLevels, f.levels[floodLevels])
	w.Must(err)
	f.checkpoint = checkpoint.Note

	listener, err := net.Listen("tcp", "127.0.0.1:0")
	w.Must(err)
	port := listener.Addr().(*net.TCPAddr).Port
	descriptor, err := protocol.DescriptorDraft{
		Origin: f.origin, URL: fmt.Sprintf("https://%s:%d", domain, port), LogKey: key.Public().(ed25519.PublicKey),
		Sequence: 1, Issued: time.Now(), ExpiresAt: time.Now().Add(time.Hour),
	}.Sign(key)
	w.Must(err)
	f.descriptor = descriptor.Raw()
	server := &http.Server{
		Handler: f.routes(), ReadHeaderTimeout: clustertest.Patience, ErrorLog: log.New(io.Discard, "", 0),
		TLSConfig: &tls.Config{MinVersion: tls.VersionTLS12,
			GetCertificate: func(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
				return w.Certificate(hello.ServerName)
			}},
	}
	var serving sync.WaitGroup
	serving.Go(func() { _ = server.ServeTLS(listener, "", "") })
	w.t.Cleanup(func() {
		_ = server.Close()
		serving.Wait()
	})

	w.Must(cluster.UpdatePublished(w.State().Dir, func(p *cluster.Published) error {
		d := p.Domain(domain)
		d.Records = append(d.Records, fmt.Sprintf("_mir-node._tcp SRV 0 0 %d %s.", port, domain))
		return nil
	}))
	for _, i := range w.Running() {
		w.Must(w.Operator(i).RetryPeer(w.t.Context(), domain))
	}
}

func (f *flood) routes() http.Handler {
	mux := http.NewServeMux()
	fixed := func(path string, body []byte) {
		mux.HandleFunc(path, func(rw http.ResponseWriter, _ *http.Request) { _, _ = rw.Write(body) })
	}
	fixed("/.well-known/mir-node.json", f.descriptor)
	fixed("/log/checkpoint", f.checkpoint)
	fixed("/log/forks", []byte(`{"forks":[]}`))
	fixed("/peers/descriptors", []byte(`{"descriptors":[]}`))
	logs, _ := json.Marshal(client.LogStatuses{Next: "1", Logs: []client.LogStatus{{
		Origin: f.origin.String(), Size: 1 << floodLevels, Root: strings.Repeat("0", 64),
		Checkpoint: string(f.checkpoint),
	}}})
	fixed("/log/heads", logs)
	mux.HandleFunc("/log/entries", func(rw http.ResponseWriter, r *http.Request) {
		start, _ := strconv.ParseUint(r.URL.Query().Get("start"), 10, 64)
		end, _ := strconv.ParseUint(r.URL.Query().Get("end"), 10, 64)
		for i := start; i < min(end, 1<<floodLevels, start+4096); i++ {
			_, _ = fmt.Fprintf(rw, "%s\n", f.line)
		}
	})
	mux.HandleFunc("/log/", func(rw http.ResponseWriter, r *http.Request) {
		t, entries, err := translog.ParseTilePath(strings.TrimPrefix(r.URL.Path, "/log/"))
		if err != nil || entries || t.Level*translog.TileHeight > floodLevels {
			http.NotFound(rw, r)
			return
		}
		for range t.Width {
			_, _ = rw.Write(f.levels[t.Level*translog.TileHeight][:])
		}
	})
	return mux
}
