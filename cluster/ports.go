package cluster

import (
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"log/slog"
	"net/netip"
	"os"
	"path/filepath"

	"mirnode/internal/base/atomicfile"
	"mirnode/internal/base/freeport"
	"mirnode/internal/base/seam"
)

// portTries is how often a cluster starts if other programs take its ports.
const portTries = 3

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
	if at := netip.AddrPortFrom(address, before); before != 0 && !p.taken[at] && freeport.Check(at) == nil {
		p.taken[at] = true
		return at, nil
	}
	at, err := freeport.Reserve(address)
	for err == nil && p.taken[at] { // a port from an earlier run has no reservation
		at, err = freeport.Reserve(address)
	}
	if err != nil {
		return at, err
	}
	p.taken[at] = true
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
	return atomicfile.WriteFile(portsPath(dir), append(data, '\n'), 0o600)
}

// hasNodeAddresses reports whether this machine has the addresses by which proxies tell the nodes
// apart.
func hasNodeAddresses() bool {
	listener, err := seam.Listen(context.Background(), netip.AddrPortFrom(sourceOf(0), 0).String())
	if err != nil {
		return false
	}
	_ = listener.Close()
	return true
}
