package server

import (
	"net"
	"net/netip"
	"sync"

	"mirnode/internal/base/address"
)

// perClientListener limits the open connections of each client. address.Client defines what one
// client is, as for rate limits. It is safe for concurrent use.
type perClientListener struct {
	net.Listener
	limit  int
	exempt []netip.Prefix // proxies, which have many clients

	mu   sync.Mutex
	open map[netip.Addr]int // at most one entry for each open connection
}

// limitPerClient returns a listener that closes a client's connections above the limit; 0 means no
// limit.
func limitPerClient(l net.Listener, limit int, exempt []netip.Prefix) net.Listener {
	if limit <= 0 {
		return l
	}
	return &perClientListener{Listener: l, limit: limit, exempt: exempt, open: make(map[netip.Addr]int)}
}

// Accept returns the next connection whose client is within its limit.
func (l *perClientListener) Accept() (net.Conn, error) {
	for {
		connection, err := l.Listener.Accept()
		if err != nil {
			return nil, err
		}
		client, counted := l.client(connection.RemoteAddr())
		if !counted {
			return connection, nil
		}
		if l.acquire(client) {
			return &countedConnection{Conn: connection, release: sync.OnceFunc(func() { l.release(client) })}, nil
		}
		_ = connection.Close() // nothing was sent on it
	}
}

// client returns the client that an address belongs to, and whether it is limited.
func (l *perClientListener) client(remote net.Addr) (netip.Addr, bool) {
	tcp, ok := remote.(*net.TCPAddr)
	if !ok {
		return netip.Addr{}, false
	}
	from := address.Plain(tcp.AddrPort().Addr())
	for _, prefix := range l.exempt {
		if prefix.Contains(from) {
			return from, false
		}
	}
	return address.Client(from), true
}

func (l *perClientListener) acquire(client netip.Addr) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.open[client] >= l.limit {
		return false
	}
	l.open[client]++
	return true
}

func (l *perClientListener) release(client netip.Addr) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.open[client]--; l.open[client] == 0 {
		delete(l.open, client)
	}
}

// countedConnection releases its slot when it is closed.
type countedConnection struct {
	net.Conn
	release func()
}

func (c *countedConnection) Close() error {
	c.release()
	return c.Conn.Close()
}
