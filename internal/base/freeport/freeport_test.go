package freeport_test

import (
	"errors"
	"net"
	"net/netip"
	"syscall"
	"testing"

	"mirnode/internal/base/freeport"
)

func TestNoPortIsReservedTwice(t *testing.T) {
	seen := map[netip.AddrPort]bool{}
	for range 500 { // among so many random ports, some would be the same
		at, err := freeport.Reserve(netip.MustParseAddr("127.0.0.1"))
		if err != nil || seen[at] || at.Port() >= 32768 {
			t.Fatalf("Reserve() = %v, %v, want a new port that the system does not hand out", at, err)
		}
		seen[at] = true
	}
}

func TestAPortIsTakenIfEitherProtocolUsesIt(t *testing.T) {
	for _, kept := range []string{"TCP", "UDP"} {
		at, err := freeport.Reserve(netip.MustParseAddr("127.0.0.1"))
		if err != nil {
			t.Fatal(err)
		}
		listener, packets, err := freeport.ListenBoth(at.String())
		if err != nil {
			t.Fatal(err)
		}
		if kept == "TCP" {
			packets.Close()
		} else {
			listener.Close()
		}
		if err := freeport.Check(at); !errors.Is(err, syscall.EADDRINUSE) {
			t.Errorf("while %s uses the port, Check() = %v, want EADDRINUSE", kept, err)
		}
		packets.Close()
		listener.Close()
		if err := freeport.Check(at); err != nil {
			t.Errorf("after %s has released the port, Check() = %v, want no error", kept, err)
		}
	}
}

func TestBothProtocolsGetTheSamePort(t *testing.T) {
	listener, packets, err := freeport.ListenBoth("127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	defer packets.Close()
	if tcp, udp := listener.Addr().(*net.TCPAddr).Port, packets.LocalAddr().(*net.UDPAddr).Port; tcp != udp {
		t.Errorf("TCP has the port %d and UDP has %d, want the same", tcp, udp)
	}
}
