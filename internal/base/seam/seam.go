// Package seam is where a node touches the network and its stores, so that a test can stand in between.
//
// test/restart uses it to run whole nodes on a network in memory, and to stop one at a chosen write.
// No setting leads here, and [Install] panics outside a test. In the program, each function therefore
// does only what its name says.
package seam

import (
	"context"
	"net"
	"sync/atomic"
	"testing"
)

// Hooks replace the functions of the same names. All are required, and are called concurrently.
type Hooks struct {
	// Dial must call the dialer's Control, which guards against private addresses.
	Dial    func(ctx context.Context, dialer *net.Dialer, network, address string) (net.Conn, error)
	Listen  func(address string) (net.Listener, error)
	Write   func(store string, commit func() error) error
	Reading func(store string)
}

var installed atomic.Pointer[Hooks]

// Install puts hooks in force for the whole process, until remove is called.
func Install(h Hooks) (remove func()) {
	if !testing.Testing() {
		panic("seam: only a test may install hooks")
	}
	installed.Store(&h)
	return func() { installed.Store(nil) }
}

// Dial connects to an address with the dialer.
func Dial(ctx context.Context, dialer *net.Dialer, network, address string) (net.Conn, error) {
	if h := installed.Load(); h != nil {
		return h.Dial(ctx, dialer, network, address)
	}
	return dialer.DialContext(ctx, network, address)
}

// Listen binds a TCP address.
func Listen(ctx context.Context, address string) (net.Listener, error) {
	if h := installed.Load(); h != nil {
		return h.Listen(address)
	}
	return new(net.ListenConfig).Listen(ctx, "tcp", address)
}

// Write calls commit, which makes one change to a store, and returns its error. store is the path of a
// file, or the name of a DB on PostgreSQL. A test may return an error without calling commit.
func Write(store string, commit func() error) error {
	if h := installed.Load(); h != nil {
		return h.Write(store, commit)
	}
	return commit()
}

// Reading announces that a store is about to be read.
func Reading(store string) {
	if h := installed.Load(); h != nil {
		h.Reading(store)
	}
}
