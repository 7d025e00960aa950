package settings

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"mirnode/discovery"
	"mirnode/internal/base/atomicfile"
	"mirnode/internal/serving/logs/owner"
	"mirnode/protocol"
)

// A mirror is a node with named peers and without a domain. This file has its defaults and its checks.

// networkFile is the file in a mirror's data folder that names its network. No other node has one.
const networkFile = "mirror-network"

// IsMirror reports whether the node has named peers and no domain.
func (c Effective) IsMirror() bool { return c.Domain == "" && c.FirstPeer() != "" }

// FirstPeer returns the domain or the address of the peer that was named first, or "".
func (c Effective) FirstPeer() string {
	named := c.NamedPeers()
	if len(named) == 0 {
		return ""
	}
	return named[0]
}

// NamedPeers returns the domains and the addresses of the named peers, in the user's order.
func (c Effective) NamedPeers() (named []string) {
	all := slices.Concat(c.Peers.Domains, c.Peers.Addresses)
	for _, name := range slices.Concat(c.mirrored, all) {
		if slices.Contains(all, name) && !slices.Contains(named, name) {
			named = append(named, name)
		}
	}
	return named
}

// Self returns the name by which the parts of the node know their own node, even if it is a mirror.
func (c Effective) Self() protocol.Origin {
	if c.IsMirror() {
		return protocol.Origin{Domain: owner.Nobody, Network: protocol.Network(c.Network), Epoch: 1}
	}
	return c.LogOrigin()
}

// OnlyThisMachine reports whether the node is a mirror that other machines cannot reach.
func (c Effective) OnlyThisMachine() bool { return c.IsMirror() && onLoopback(c.Listen) }

// mirrorDefaults sets the defaults of `mir mirror`. An empty network is found out at the start.
func (c *Config) mirrorDefaults(environ []string) {
	c.Network = ""
	c.DataDir = mirrorFolder(environ)
	c.Peers.Admission = AdmitTransitive
	c.Log.Level = "warn"
	c.Store.MergeClaims = 50_000 // more flushes cost little, and a laptop has less memory to spare
}

// mirrorFolder returns where this user's programs keep their data, or "" if the user has no home folder.
func mirrorFolder(environ []string) string {
	variables := make(map[string]string)
	for _, line := range environ {
		name, value, _ := strings.Cut(line, "=")
		variables[name] = value
	}
	base, home := variables["XDG_DATA_HOME"], variables["HOME"]
	switch {
	case filepath.IsAbs(base):
	case home == "":
		return ""
	case runtime.GOOS == "darwin":
		base = filepath.Join(home, "Library", "Application Support")
	default:
		base = filepath.Join(home, ".local", "share")
	}
	return filepath.Join(base, "mirnode", "mirror")
}

// addMirrored adds the nodes that `mir mirror` names to the peers.
func (c *Config) addMirrored(names []string) error {
	if c.Domain != "" {
		return fmt.Errorf("domain: a mirror has no domain, but it is set to %s: remove it, or run `mir node`", c.Domain)
	}
	for _, name := range splitList(strings.Join(names, ",")) {
		if domain, err := protocol.ParseDomain(name); err == nil {
			name = domain
			c.Peers.Domains = append(c.Peers.Domains, name)
		} else if checkURL("", name) == nil {
			name = normalURL(name)
			c.Peers.Addresses = append(c.Peers.Addresses, name)
		} else {
			return fmt.Errorf("%q is not a node: name it by its domain, as in node.example, or by its https:// address", name)
		}
		c.mirrored = append(c.mirrored, name)
	}
	if !c.effective().IsMirror() {
		return errors.New("name the node to mirror, as in `mir mirror node.example`")
	}
	if c.effective().OnlyThisMachine() && c.Limits.ReadPerSecond == Default().Limits.ReadPerSecond {
		c.Limits.ReadPerSecond = 0 // its only client is its own user
	}
	return nil
}

// checkMirror refuses the settings that only make sense for a node which takes writes or speaks for somebody.
func (c *Config) checkMirror() error {
	if !c.effective().IsMirror() {
		return nil
	}
	var faults []error
	for _, setting := range c.Settings() {
		if slices.Contains([]string{"publish", "accounts.url", "store.url"}, setting.Key) && setting.Value() != "" {
			faults = append(faults, fmt.Errorf("%s: a node with peers and no domain is a mirror, which cannot use "+
				"this setting: remove it, or set domain", setting.Key))
		}
	}
	return errors.Join(faults...)
}

// SettleNetwork keeps a mirror's data apart from that of other nodes, and gives a mirror without a network
// that of its data, or else that of the first peer that answers. The data folder must exist.
func (c Effective) SettleNetwork(ctx context.Context) error {
	path := filepath.Join(c.DataDir, networkFile)
	saved, err := os.ReadFile(path)
	network := strings.TrimSpace(string(saved))
	switch {
	case errors.Is(err, fs.ErrNotExist) && !c.IsMirror():
		return nil
	case errors.Is(err, fs.ErrNotExist):
		return c.beginMirror(ctx, path)
	case err != nil:
		return fmt.Errorf("data_dir: %w", err)
	case !c.IsMirror():
		return fmt.Errorf("data_dir: %s has the data of a mirror: run `mir mirror`, or name an empty folder", c.DataDir)
	case c.Network != "" && c.Network != network:
		return fmt.Errorf("network: the mirror in %s belongs to the %s network: name another data folder for %s",
			c.DataDir, network, c.Network)
	}
	c.Network = network
	return oneOf(path, network, Production, Staging, Development)
}

func (c Effective) beginMirror(ctx context.Context, path string) (err error) {
	if _, err := os.Stat(filepath.Join(c.DataDir, StoreFolder)); err == nil {
		return fmt.Errorf("data_dir: %s has the data of a node that is not a mirror: name an empty folder", c.DataDir)
	}
	if c.Network == "" {
		if c.Network, err = c.findNetwork(ctx); err != nil {
			return err
		}
	}
	if err := atomicfile.WriteFile(path, []byte(c.Network+"\n"), 0o600); err != nil {
		return fmt.Errorf("data_dir: %w", err)
	}
	return nil
}

// findNetwork returns the network of the first named node that answers.
func (c Effective) findNetwork(ctx context.Context) (string, error) {
	var failures []error
	for _, peer := range c.NamedPeers() {
		network, err := c.networkOf(ctx, peer)
		if err == nil {
			return network, nil
		}
		failures = append(failures, fmt.Errorf("cannot find the node %s: %w", peer, err))
	}
	return "", fmt.Errorf("a mirror needs one of its nodes for its first start: %w", errors.Join(failures...))
}

// networkOf reads a node's network from its descriptor. The registry of peers verifies that descriptor
// before anything is mirrored.
func (c Effective) networkOf(ctx context.Context, peer string) (network string, failed error) {
	outside, err := c.NewOutside(slog.New(slog.DiscardHandler))
	if err != nil {
		return "", err
	}
	defer outside.CloseIdleConnections()
	places := []string{peer + discovery.NodePath}
	if slices.Contains(c.Peers.Domains, peer) {
		places, failed = outside.NodeURLs(ctx, peer)
	}
	for _, place := range places {
		descriptor, err := readDescriptor(ctx, outside, place)
		if err == nil {
			return string(descriptor.Network()), nil
		}
		failed = cmp.Or(failed, fmt.Errorf("%s: %w", place, err))
	}
	return "", failed
}

func readDescriptor(ctx context.Context, outside *discovery.PeerClient, place string) (*protocol.Descriptor, error) {
	ctx, cancel := context.WithTimeout(ctx, 2*reachTimeout)
	defer cancel()
	body, status, err := outside.Document(ctx, place)
	switch {
	case err != nil:
		return nil, errors.New(discovery.Explain(err))
	case status != http.StatusOK:
		return nil, fmt.Errorf("it answered %d %s", status, http.StatusText(status))
	}
	return protocol.ParseDescriptor(body)
}
