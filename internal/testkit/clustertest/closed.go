package clustertest

import (
	"net"
	"testing"
)

// ClosedAddress returns an address on loopback, with its port, that refuses TCP connections and UDP
// packets until the test ends: both ports are held by sockets that are connected to others.
func ClosedAddress(t testing.TB) string {
	t.Helper()
	for range 100 {
		if address := holdPort(t); address != "" {
			return address
		}
	}
	t.Fatal("no port is free for both TCP and UDP")
	return ""
}

// holdPort returns "" where the port that TCP got is taken for UDP.
func holdPort(t testing.TB) string {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	held, err := net.Dial("tcp", listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	other, err := listener.Accept()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _, _ = held.Close(), other.Close() })
	port := held.LocalAddr().(*net.TCPAddr).Port
	// Connected to itself, the socket takes packets from no other one.
	at := &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1), Port: port}
	packets, err := net.DialUDP("udp", at, at)
	if err != nil {
		return ""
	}
	t.Cleanup(func() { _ = packets.Close() })
	return at.String()
}
