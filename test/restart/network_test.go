package restart_test

import (
	"bytes"
	"context"
	"io"
	"net"
	"net/netip"
	"os"
	"sync"
	"syscall"
	"time"
)

// network has TCP connections in memory, because a goroutine that waits on a socket stops a bubble's
// clock. It is safe for concurrent use.
type network struct {
	mu        sync.Mutex
	listeners map[netip.AddrPort]*listener
	conns     []*conn
	unplugged netip.Addr
}

func (n *network) listen(address string) (net.Listener, error) {
	at, err := netip.ParseAddrPort(address)
	if err != nil {
		return nil, err
	}
	l := &listener{at: at, incoming: make(chan net.Conn), closed: make(chan struct{})}
	n.mu.Lock()
	defer n.mu.Unlock()
	n.listeners[at] = l
	return l, nil
}

func (n *network) dial(ctx context.Context, dialer *net.Dialer, _, address string) (net.Conn, error) {
	to, err := netip.ParseAddrPort(address)
	if err == nil && dialer.Control != nil {
		err = dialer.Control("tcp4", address, nil)
	}
	if err != nil {
		return nil, err
	}
	from := netip.MustParseAddrPort("127.0.0.1:1")
	if source, chosen := dialer.LocalAddr.(*net.TCPAddr); chosen {
		from = netip.AddrPortFrom(source.AddrPort().Addr().Unmap(), 1)
	}
	there, back := newStream(), newStream()
	near, far := &conn{from, to, back, there}, &conn{to, from, there, back}
	refused := &net.OpError{Op: "dial", Net: "tcp", Err: syscall.ECONNREFUSED}

	n.mu.Lock()
	l, cutOff := n.listeners[to], near.touches(n.unplugged)
	n.conns = append(n.conns, near)
	n.mu.Unlock()
	if l == nil || cutOff {
		return nil, refused
	}
	select {
	case l.incoming <- far:
		return near, nil
	case <-l.closed:
		return nil, refused
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// unplug ends the connections of a host, and refuses new ones. The zero address plugs it in again.
func (n *network) unplug(host netip.Addr) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.unplugged = host
	for _, c := range n.conns {
		if c.touches(host) {
			c.Close()
		}
	}
}

type listener struct {
	at       netip.AddrPort
	incoming chan net.Conn
	closed   chan struct{}
	closing  sync.Once
}

func (l *listener) Accept() (net.Conn, error) {
	select {
	case c := <-l.incoming:
		return c, nil
	case <-l.closed:
		return nil, net.ErrClosed
	}
}

func (l *listener) Close() error {
	l.closing.Do(func() { close(l.closed) })
	return nil
}

func (l *listener) Addr() net.Addr { return net.TCPAddrFromAddrPort(l.at) }

// stream is one direction of a connection. Unlike with net.Pipe, a write never waits. TLS writes under
// a mutex, and a goroutine that waits for a mutex also stops a bubble's clock.
type stream struct {
	changed  *sync.Cond // its lock guards the rest
	data     bytes.Buffer
	closed   bool
	deadline time.Time
}

func newStream() *stream { return &stream{changed: sync.NewCond(new(sync.Mutex))} }

func (s *stream) change(apply func()) {
	s.changed.L.Lock()
	defer s.changed.L.Unlock()
	apply()
	s.changed.Broadcast()
}

// await waits for a change or for the deadline. The caller holds the lock.
func (s *stream) await() {
	if !s.deadline.IsZero() {
		defer time.AfterFunc(time.Until(s.deadline), func() { s.change(func() {}) }).Stop()
	}
	s.changed.Wait()
}

type conn struct {
	local, remote netip.AddrPort
	in, out       *stream
}

func (c *conn) touches(host netip.Addr) bool {
	return c.local.Addr() == host || c.remote.Addr() == host
}

func (c *conn) Read(p []byte) (int, error) {
	s := c.in
	s.changed.L.Lock()
	defer s.changed.L.Unlock()
	for {
		switch {
		case !s.deadline.IsZero() && !time.Now().Before(s.deadline):
			return 0, os.ErrDeadlineExceeded
		case s.data.Len() > 0:
			return s.data.Read(p)
		case s.closed:
			return 0, io.EOF
		}
		s.await()
	}
}

func (c *conn) Write(p []byte) (n int, err error) {
	c.out.change(func() {
		if c.out.closed {
			err = syscall.EPIPE
			return
		}
		n, err = c.out.data.Write(p)
	})
	return n, err
}

func (c *conn) Close() error {
	c.in.change(func() { c.in.closed = true })
	c.out.change(func() { c.out.closed = true })
	return nil
}

func (c *conn) SetReadDeadline(t time.Time) error {
	c.in.change(func() { c.in.deadline = t })
	return nil
}

func (c *conn) SetDeadline(t time.Time) error    { return c.SetReadDeadline(t) }
func (c *conn) SetWriteDeadline(time.Time) error { return nil }
func (c *conn) LocalAddr() net.Addr              { return net.TCPAddrFromAddrPort(c.local) }
func (c *conn) RemoteAddr() net.Addr             { return net.TCPAddrFromAddrPort(c.remote) }
