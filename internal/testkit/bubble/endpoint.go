package bubble

import (
	"net"
	"net/netip"
	"os"
	"sync"
	"time"
)

// endpoint is what all kinds of sockets have in common. The network's mutex guards it.
type endpoint struct {
	network *Network
	local   netip.AddrPort
	owner   *Process // nil unless the address is a node's
	changed *sync.Cond
	closed  bool

	inbox                       []segment
	readDeadline, writeDeadline time.Time
}

// segment is a datagram, or a piece of a connection's data.
type segment struct {
	data []byte // nil marks the end of a connection
	from netip.AddrPort
	due  time.Time
}

// newEndpoint returns an open endpoint. The caller holds mu.
func (n *Network) newEndpoint(at netip.AddrPort) endpoint {
	return endpoint{network: n, local: at, owner: n.ownerOf(at), changed: sync.NewCond(&n.mu)}
}

// host names the endpoint's machine in a way that is the same in every run.
func (e *endpoint) host() string {
	if e.owner != nil {
		return e.owner.config.Domain
	}
	return e.local.Addr().String()
}

func (e *endpoint) change(apply func()) error {
	e.network.mu.Lock()
	defer e.network.mu.Unlock()
	apply()
	e.changed.Broadcast()
	return nil
}

// await waits for a change, or for the earlier of two times. A zero time never comes. The caller holds mu.
func (e *endpoint) await(one, other time.Time) {
	if one.IsZero() || (!other.IsZero() && other.Before(one)) {
		one = other
	}
	if !one.IsZero() {
		defer time.AfterFunc(time.Until(one), func() { _ = e.change(func() {}) }).Stop()
	}
	e.changed.Wait()
}

// hindrance returns the error of an operation that can no longer succeed, or nil.
func (e *endpoint) hindrance(operation string, deadline time.Time) error {
	switch {
	case e.closed:
		return &net.OpError{Op: operation, Net: "tcp", Err: net.ErrClosed}
	case !deadline.IsZero() && !time.Now().Before(deadline):
		return &net.OpError{Op: operation, Net: "tcp", Err: os.ErrDeadlineExceeded}
	}
	return nil
}

// next reports whether the inbox has a segment that can be read now. If not, it returns when the
// first one is due, or the zero time.
func (e *endpoint) next() (due time.Time, ready bool) {
	if len(e.inbox) == 0 || e.owner.isPaused() {
		return time.Time{}, false
	}
	return e.inbox[0].due, !time.Now().Before(e.inbox[0].due)
}

func (e *endpoint) SetReadDeadline(t time.Time) error { return e.change(func() { e.readDeadline = t }) }

func (e *endpoint) SetWriteDeadline(t time.Time) error {
	return e.change(func() { e.writeDeadline = t })
}

func (e *endpoint) SetDeadline(t time.Time) error {
	return e.change(func() { e.readDeadline, e.writeDeadline = t, t })
}
