package testnet

import (
	"bytes"
	"context"
	"crypto/tls"
	"io"
	"net"
	"sync"
	"time"

	"mirnode/internal/base/wait"
)

const (
	firstByteTimeout = 5 * time.Second
	maxConnections   = 1024                  // that Accept has not returned; more wait in the system's queue
	acceptPause      = 20 * time.Millisecond // after an error, such as no file descriptors left
	tlsHandshake     = 22                    // the first byte of a TLS connection: the content type (RFC 8446, 5.1)
)

// listener sorts connections by their first byte: Accept returns them with TLS where the client
// began it.
type listener struct {
	net.Listener
	network  *Network
	tls      *tls.Config
	accepted chan net.Conn
	slots    chan struct{}
	busy     sync.WaitGroup
	ctx      context.Context //nolint:containedctx // ends when the listener is closed
	cancel   context.CancelFunc
}

func newListener(n *Network, plain net.Listener, settings *tls.Config) *listener {
	l := &listener{
		Listener: plain, network: n, tls: settings, accepted: make(chan net.Conn),
		slots: make(chan struct{}, maxConnections),
	}
	l.ctx, l.cancel = context.WithCancel(context.Background())
	l.busy.Go(l.run)
	return l
}

// Accept implements net.Listener.
func (l *listener) Accept() (net.Conn, error) {
	select {
	case c := <-l.accepted:
		return c, nil
	case <-l.ctx.Done():
		return nil, net.ErrClosed
	}
}

// Close ends the listening, and the connections that Accept has not returned.
func (l *listener) Close() error {
	l.cancel()
	return l.Listener.Close()
}

// wait closes the listener, and returns when nothing runs any more.
func (l *listener) wait() {
	_ = l.Close()
	l.busy.Wait()
}

func (l *listener) run() {
	for {
		select {
		case l.slots <- struct{}{}:
		case <-l.ctx.Done():
			return
		}
		c, err := l.Listener.Accept()
		if err != nil {
			<-l.slots
			if !wait.For(l.ctx, acceptPause) {
				return
			}
			continue
		}
		l.busy.Go(func() {
			defer func() { <-l.slots }()
			l.sort(c)
		})
	}
}

// sort reads a connection's first byte, and hands the connection on.
func (l *listener) sort(c net.Conn) {
	first := make([]byte, 1)
	_ = c.SetReadDeadline(time.Now().Add(firstByteTimeout))
	raw := c // c is replaced below, while this may run
	stop := context.AfterFunc(l.ctx, func() { _ = raw.Close() })
	_, err := io.ReadFull(c, first)
	stop() // the server closes its connections itself
	if err != nil {
		_ = c.Close()
		return
	}
	_ = c.SetReadDeadline(time.Time{})
	c = &replayed{Conn: c, first: bytes.NewReader(first)}
	// A whole tree has nothing in clear text: the server says so.
	if first[0] == tlsHandshake || l.network.suffix == "" {
		c = tls.Server(c, l.tls)
	}
	select {
	case l.accepted <- c:
	case <-l.ctx.Done():
		_ = c.Close()
	}
}

// replayed is a connection whose first bytes were read already.
type replayed struct {
	net.Conn
	first *bytes.Reader
}

// Read returns the first bytes again, then the rest.
func (r *replayed) Read(b []byte) (int, error) {
	if r.first.Len() > 0 {
		return r.first.Read(b)
	}
	return r.Conn.Read(b)
}
