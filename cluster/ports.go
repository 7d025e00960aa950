package cluster

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"math/rand/v2"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"runtime"
	"sync"
	"syscall"

	"github.com/google/renameio/v2"
)

// Ports of nodes are chosen below those that systems use for outgoing connections (32768 and up on
// Linux, 49152 elsewhere), so that a restarted node finds its port free.
const (
	firstPort = 10_000
	lastPort  = 32_000
	freeTries = 200

	portTries = 3 // starts of a cluster whose ports others take
)

// errPortTaken means that a node did not start because another program has its port: it was free when
// it was chosen.
var errPortTaken = errors.New("another program is using the node's port")

// ports are chosen once for a folder, kept in ports.json, and reused at each start, so that
// addresses which people wrote down stay valid.
type ports struct {
	kept  map[string]uint16 // by listener: "dns", "https", "node1 api", "node1 operator", "node1 gossip"
	taken map[netip.AddrPort]bool
	log   *slog.Logger
}

func portsPath(dir string) string { return filepath.Join(dir, "ports.json") }

// openPorts reads ports.json. If that fails, new ports are chosen, and the cluster starts all the
// same.
func openPorts(dir string, log *slog.Logger) *ports {
	p := &ports{kept: make(map[string]uint16), taken: make(map[netip.AddrPort]bool), log: log}
	data, err := os.ReadFile(portsPath(dir))
	if err == nil {
		err = json.Unmarshal(data, &p.kept)
	}
	if p.kept == nil { // the file holds null
		p.kept = make(map[string]uint16)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		log.Warn("the folder's saved ports cannot be read, so new ones are chosen: earlier addresses are no longer "+
			"valid", "file", portsPath(dir), "error", err)
		p.kept = make(map[string]uint16)
	}
	return p
}

// choose returns the port of the named listener: the one that it had, if that is free, or else a
// new one, which is logged and kept.
func (p *ports) choose(name string, address netip.Addr) (netip.AddrPort, error) {
	before := p.kept[name]
	if at := netip.AddrPortFrom(address, before); before != 0 && !p.taken[at] && tryPort(at) == nil {
		p.taken[at] = true
		return at, nil
	}
	at, err := freePort(address, p.taken)
	if err != nil {
		return at, err
	}
	if before != 0 {
		p.log.Warn("another program is using one of this folder's ports, so a new port was chosen: addresses with "+
			"the old port are no longer valid", "for", name, "old", before, "new", at.Port())
	}
	p.kept[name] = at.Port()
	return at, nil
}

// save writes all ports, also those of nodes that are not in this run.
func (p *ports) save(dir string) error {
	data, err := json.MarshalIndent(p.kept, "", "  ")
	if err != nil {
		return err
	}
	return renameio.WriteFile(portsPath(dir), append(data, '\n'), 0o600)
}

// chosen has the ports that any cluster of this process has chosen, each with its reservation or nil.
var chosen sync.Map

// reserve reports whether no other cluster has chosen a port. A port looks free until its node starts
// and while it is stopped, so clusters avoid each other's for as long as they find others. On Linux,
// an abstract socket tells the clusters of other processes, until this process ends.
func reserve(at netip.AddrPort) bool {
	if _, before := chosen.LoadOrStore(at, nil); before {
		return false
	}
	if runtime.GOOS != "linux" {
		return true
	}
	reservation, err := new(net.ListenConfig).ListenPacket(context.Background(), "unixgram", "@mirnode-port-"+at.String())
	chosen.Store(at, reservation)
	return err == nil
}

// freePort finds a port of the address that is free for TCP and UDP, and not among the taken ones.
func freePort(address netip.Addr, taken map[netip.AddrPort]bool) (netip.AddrPort, error) {
	var failed error
	for try := range freeTries {
		at := netip.AddrPortFrom(address, uint16(firstPort+
			rand.IntN(lastPort-firstPort))) //nolint:gosec // any free port will do
		if taken[at] || !reserve(at) && try < freeTries/2 {
			continue
		}
		if failed = tryPort(at); failed == nil {
			taken[at] = true
			return at, nil
		}
	}
	return netip.AddrPort{}, fmt.Errorf("no free port on %s: %w", address, failed)
}

// tryPort returns nil if a port is free for TCP and UDP, and leaves it free.
func tryPort(at netip.AddrPort) error {
	// A process that started meanwhile would keep copies of the sockets until it runs its program.
	// On other systems, package net takes this lock itself, and taking it twice could deadlock.
	if runtime.GOOS == "linux" {
		syscall.ForkLock.RLock()
		defer syscall.ForkLock.RUnlock()
	}
	listener, err := new(net.ListenConfig).Listen(context.Background(), "tcp4", at.String())
	if err != nil {
		return err
	}
	packets, err := new(net.ListenConfig).ListenPacket(context.Background(), "udp4", at.String())
	if err != nil {
		return errors.Join(err, listener.Close())
	}
	return errors.Join(packets.Close(), listener.Close())
}

// hasNodeAddresses reports whether this machine has the addresses by which proxies tell the nodes
// apart.
func hasNodeAddresses() bool {
	listener, err := new(net.ListenConfig).Listen(context.Background(), "tcp4",
		netip.AddrPortFrom(sourceOf(0), 0).String())
	if err != nil {
		return false
	}
	_ = listener.Close()
	return true
}
