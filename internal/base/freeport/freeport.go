// Package freeport finds ports that are free for both TCP and UDP.
//
// Use [ListenBoth] if this process is going to listen, and [Reserve] if another program is, or if a
// server must find its port again after a restart.
package freeport

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"net/netip"
	"runtime"
	"strings"
	"sync"
	"syscall"

	"mirnode/internal/base/seam"
)

// Reserved ports are below those that systems hand out themselves (32768 and up on Linux, 49152
// elsewhere), so that no outgoing connection takes one before its server starts.
const (
	firstPort = 10_000
	lastPort  = 32_000
	tries     = 200
)

// ListenBoth listens for TCP and UDP at an address. If its port is 0, the system chooses one.
func ListenBoth(address string) (net.Listener, net.PacketConn, error) {
	for try := 1; ; try++ {
		listener, err := seam.Listen(context.Background(), address)
		if err != nil {
			return nil, nil, err
		}
		packets, err := seam.ListenPacket(context.Background(), listener.Addr().String())
		if err == nil {
			return listener, packets, nil
		}
		// The system only made sure that the port was free for TCP.
		err = errors.Join(err, listener.Close())
		if !strings.HasSuffix(address, ":0") || try == tries {
			return nil, nil, err
		}
	}
}

// Reserve returns a free port of an address. A port also looks free until its server starts, and while
// the server is stopped, so Reserve avoids the ports that it has returned before for as long as it
// finds others. On Linux, it also avoids those that other running processes have reserved.
func Reserve(address netip.Addr) (netip.AddrPort, error) {
	var failed error
	for try := range tries {
		port := firstPort + rand.IntN(lastPort-firstPort) //nolint:gosec // any free port will do
		at := netip.AddrPortFrom(address, uint16(port))
		if !claim(at) && try < tries/2 {
			continue
		}
		if failed = Check(at); failed == nil {
			return at, nil
		}
	}
	return netip.AddrPort{}, fmt.Errorf("no free port on %s: %w", address, failed)
}

// claimed has the ports that this process has reserved, each with its abstract socket or nil.
var claimed sync.Map

// claim reports whether nobody has reserved a port before. On Linux, an abstract socket tells other
// processes of the reservation, until this process ends.
func claim(at netip.AddrPort) bool {
	if _, before := claimed.LoadOrStore(at, nil); before {
		return false
	}
	if runtime.GOOS != "linux" || seam.InMemory() {
		return true
	}
	socket, err := new(net.ListenConfig).ListenPacket(context.Background(), "unixgram", "@mirnode-port-"+at.String())
	claimed.Store(at, socket)
	return err == nil
}

// Check returns nil if a port is free, and leaves it free.
func Check(at netip.AddrPort) error {
	// A process that started meanwhile would keep copies of the sockets until it runs its program.
	// On other systems, package net takes this lock itself, and taking it twice could deadlock.
	if runtime.GOOS == "linux" {
		syscall.ForkLock.RLock()
		defer syscall.ForkLock.RUnlock()
	}
	listener, packets, err := ListenBoth(at.String())
	if err != nil {
		return err
	}
	return errors.Join(packets.Close(), listener.Close())
}
