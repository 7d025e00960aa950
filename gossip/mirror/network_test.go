package mirror_test

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"sync"
	"syscall"
	"testing"
	"testing/synctest"
)

// The tests of this package run in bubbles of testing/synctest, whose clock only advances while
// every goroutine waits. A time limit therefore costs no real time, and a busy machine cannot
// exceed it. A goroutine that reads from a socket does not count as waiting, so the nodes talk
// through pipes.

// runInBubble is t.Run for a subtest that makes a world. A bubble cannot have subtests of its own.
func runInBubble(t *testing.T, name string, test func(t *testing.T)) {
	t.Helper()
	t.Run(name, func(t *testing.T) { synctest.Test(t, test) })
}

// network connects HTTP clients and servers in memory. It is safe for concurrent use.
type network struct {
	mu        sync.Mutex
	listeners map[string]*listener // by address; owned by mu
}

// serve starts a server at a new address. It runs until it is closed or the test ends.
func (n *network) serve(t testing.TB, handler http.HandlerFunc) *httptest.Server {
	n.mu.Lock()
	defer n.mu.Unlock()
	l := &listener{
		address:  fmt.Sprintf("server%d.invalid:80", len(n.listeners)),
		incoming: make(chan net.Conn),
		closed:   make(chan struct{}),
	}
	if n.listeners == nil {
		n.listeners = make(map[string]*listener)
	}
	n.listeners[l.address] = l
	server := &httptest.Server{Listener: l, Config: &http.Server{Handler: handler}}
	server.Start()
	t.Cleanup(server.Close)
	return server
}

// client returns a client that reaches this network's servers, and nothing else.
func (n *network) client(t testing.TB) *http.Client {
	transport := &http.Transport{DialContext: n.dial}
	t.Cleanup(transport.CloseIdleConnections)
	return &http.Client{Transport: transport}
}

func (n *network) dial(ctx context.Context, _, address string) (net.Conn, error) {
	n.mu.Lock()
	l := n.listeners[address]
	n.mu.Unlock()
	if l == nil {
		return nil, fmt.Errorf("dial %s: %w", address, syscall.EHOSTUNREACH)
	}
	near, far := net.Pipe()
	select {
	case l.incoming <- far:
		return near, nil
	case <-l.closed:
		return nil, fmt.Errorf("dial %s: %w", address, syscall.ECONNREFUSED)
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// listener is a net.Listener of a network, and its own net.Addr.
type listener struct {
	address  string
	incoming chan net.Conn
	closed   chan struct{}
	closing  sync.Once
}

func (l *listener) Accept() (net.Conn, error) {
	select {
	case conn := <-l.incoming:
		return conn, nil
	case <-l.closed:
		return nil, net.ErrClosed
	}
}

func (l *listener) Close() error {
	l.closing.Do(func() { close(l.closed) })
	return nil
}

func (l *listener) Addr() net.Addr  { return l }
func (l *listener) Network() string { return "memory" }
func (l *listener) String() string  { return l.address }
