package reader_test

import (
	"context"
	"crypto/tls"
	"net"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"

	"mirnode/internal/base/seam"
	"mirnode/internal/testkit/bubble"
	"mirnode/reader"
)

// mortalConn loses everything that is written to it once it is dead.
type mortalConn struct {
	net.Conn
	dead atomic.Bool
}

func (c *mortalConn) Write(data []byte) (int, error) {
	if c.dead.Load() {
		return len(data), nil
	}
	return c.Conn.Write(data)
}

func TestAReaderReplacesADeadConnection(t *testing.T) {
	bubble.Run(t, bubble.Options{}, testAReaderReplacesADeadConnection)
}

func testAReaderReplacesADeadConnection(t *testing.T, _ *bubble.Network) {
	listener, err := seam.Listen(t.Context(), "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	var arrived atomic.Bool
	node := &httptest.Server{Listener: listener, EnableHTTP2: true, Config: &http.Server{
		Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			arrived.Store(r.ProtoMajor == 2)
			http.NotFound(w, r)
		}),
	}}
	node.StartTLS()
	defer node.Close()
	var latest atomic.Pointer[mortalConn]
	http.DefaultTransport = &http.Transport{ // the bubble puts the real one back
		ForceAttemptHTTP2: true,
		TLSClientConfig:   &tls.Config{RootCAs: node.Client().Transport.(*http.Transport).TLSClientConfig.RootCAs},
		DialContext: func(ctx context.Context, network, address string) (net.Conn, error) {
			conn, err := seam.DialContext(ctx, network, address)
			mortal := &mortalConn{Conn: conn}
			latest.Store(mortal)
			return mortal, err
		},
	}
	r, err := reader.New(node.URL, reader.Options{})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := r.Check(t.Context(), "connection_test.go"); !arrived.Swap(false) {
		t.Fatalf("the first check gives %v, want it to reach the node with HTTP/2", err)
	}

	latest.Load().dead.Store(true)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	for !arrived.Load() && ctx.Err() == nil {
		_, err = r.Check(ctx, "connection_test.go")
	}
	if !arrived.Load() {
		t.Errorf("a minute after its connection died, a check gives %v, want it to reach the node", err)
	}
}
