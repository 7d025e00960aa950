package bubble

import (
	"bytes"
	"net"
	"net/netip"
	"time"
)

// maxDatagrams is how many datagrams wait at a socket. Further ones are lost.
const maxDatagrams = 1024

// socket sends and receives UDP datagrams.
type socket struct {
	endpoint
	remote netip.AddrPort // zero unless the socket was dialled
}

// newSocket returns an open socket. The caller holds mu.
func (n *Network) newSocket(at, remote netip.AddrPort) *socket {
	s := &socket{endpoint: n.newEndpoint(at), remote: remote}
	n.sockets[at] = s
	return s
}

func (s *socket) ReadFrom(p []byte) (int, net.Addr, error) {
	s.network.mu.Lock()
	defer s.network.mu.Unlock()
	for {
		if err := s.hindrance("read", s.readDeadline); err != nil {
			return 0, nil, err
		}
		due, ready := s.next()
		if ready {
			first := s.inbox[0]
			s.inbox = s.inbox[1:]
			return copy(p, first.data), net.UDPAddrFromAddrPort(first.from), nil
		}
		s.await(s.readDeadline, due)
	}
}

func (s *socket) WriteTo(p []byte, address net.Addr) (int, error) {
	at := address.(*net.UDPAddr).AddrPort()
	s.network.mu.Lock()
	defer s.network.mu.Unlock()
	if err := s.hindrance("write", s.writeDeadline); err != nil {
		return 0, err
	}
	to := s.network.sockets[netip.AddrPortFrom(at.Addr().Unmap(), at.Port())]
	if to != nil && len(to.inbox) < maxDatagrams && !s.owner.isPaused() {
		due := time.Now().Add(s.network.delay(&s.endpoint, &to.endpoint))
		to.inbox = append(to.inbox, segment{data: bytes.Clone(p), from: s.local, due: due})
		to.changed.Broadcast()
	}
	return len(p), nil
}

func (s *socket) Read(p []byte) (int, error) {
	n, _, err := s.ReadFrom(p)
	return n, err
}

func (s *socket) Write(p []byte) (int, error) { return s.WriteTo(p, s.RemoteAddr()) }
func (s *socket) LocalAddr() net.Addr         { return net.UDPAddrFromAddrPort(s.local) }
func (s *socket) RemoteAddr() net.Addr        { return net.UDPAddrFromAddrPort(s.remote) }
func (s *socket) Close() error                { return s.change(s.abort) }

func (s *socket) abort() {
	if !s.closed {
		delete(s.network.sockets, s.local)
	}
	s.closed = true
	s.changed.Broadcast()
}
