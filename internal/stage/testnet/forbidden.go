package testnet

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"sync/atomic"

	"mirnode/internal/base/seam"
)

// maxForbidden bounds the connections that a Forbidden holds at a time. Further ones are counted, and
// closed at once.
const maxForbidden = 16

// Forbidden is a listener at an address that nodes must not connect to. It serves all that is
// published, with certificates, so that a node which connects takes the keys too, and shows. Its
// methods may be called from several goroutines.
type Forbidden struct {
	listener    net.Listener
	server      *http.Server
	done        chan struct{} // closed when nothing is served any more
	connections atomic.Int64  // so far
	open        atomic.Int64
}

// ListenForbidden listens at an address of this machine, at the port of the HTTPS server, where nodes
// look for documents. The error is that of listening: the machine has no such address, or the port is
// taken. The caller closes it, before the Network.
func (n *Network) ListenForbidden(address netip.Addr) (*Forbidden, error) {
	at := netip.AddrPortFrom(address, n.HTTPS().Port()).String()
	listener, err := seam.Listen(context.Background(), at)
	if err != nil {
		return nil, fmt.Errorf("listen where nodes must not connect: %w", err)
	}
	f := &Forbidden{listener: listener, server: n.https.newServer(headerTimeout), done: make(chan struct{})}
	f.server.ConnState = f.count
	go func() {
		defer close(f.done)
		_ = f.server.ServeTLS(listener, "", "") // until Close
	}()
	return f, nil
}

// count counts connections as they come, and closes those that are too many.
func (f *Forbidden) count(c net.Conn, state http.ConnState) {
	if state == http.StateClosed {
		f.open.Add(-1)
	}
	if state == http.StateNew {
		f.connections.Add(1)
		if f.open.Add(1) > maxForbidden {
			_ = c.Close()
		}
	}
}

// Address is where it listens.
func (f *Forbidden) Address() netip.AddrPort { return f.listener.Addr().(*net.TCPAddr).AddrPort() }

// Connections is how many connections were made so far, whatever came over them.
func (f *Forbidden) Connections() int { return int(f.connections.Load()) }

// Close ends the listening and all connections, and returns when the listener is gone.
func (f *Forbidden) Close() error {
	err := f.server.Close()
	<-f.done
	return err
}
