package settings

import (
	"errors"
	"fmt"
	"net/netip"
	"path/filepath"

	"mirnode/gossip"
	"mirnode/internal/base/secret"
	"mirnode/internal/base/textfile"
	"mirnode/protocol"
)

// maxGossipKeysBytes bounds the file of gossip keys.
const maxGossipKeysBytes = 64 << 10

// LogOrigin returns the name of the node's log. It is zero without a domain, since the node has
// no log then.
func (c Effective) LogOrigin() protocol.Origin {
	if c.Domain == "" {
		return protocol.Origin{}
	}
	return protocol.Origin{Domain: c.Domain, Network: protocol.Network(c.Network), Epoch: c.Origin.Epoch}
}

// SignedFile returns the file with the last signed checkpoint. It is outside of the data folder, so
// that a restored copy of the folder does not replace it.
func (c Effective) SignedFile() (string, error) {
	if c.Origin.SignedFile != "" {
		return c.Origin.SignedFile, nil
	}
	dir, err := filepath.Abs(c.DataDir)
	if c.IsMirror() { // it signs nothing, and deleting its folder must leave nothing behind
		return filepath.Join(dir, "mirror"), err
	}
	return dir + ".signed", err
}

// RevocationsFile returns the file in which the node keeps its revocations, deletions and erasures.
// It is next to the file of origin.signed_file, outside the data folder.
func (c *Config) RevocationsFile() (string, error) {
	signed, err := c.effective().SignedFile()
	return signed + ".revocations", err
}

// OwnURL returns the URL at which other nodes reach this one.
func (c Effective) OwnURL() string {
	if c.PublicURL != "" {
		return c.PublicURL
	}
	return "https://" + c.Domain
}

// PeerSource returns the local address of connections to peers, or the zero Addr for the system's
// choice.
func (c Effective) PeerSource() (netip.Addr, error) {
	p := &c.Peers
	if p.OutgoingAddress == "" {
		return netip.Addr{}, nil
	}
	address, err := netip.ParseAddr(p.OutgoingAddress)
	if err != nil {
		return address, fmt.Errorf("peers.outgoing_address: %w", err)
	}
	return address.Unmap(), nil
}

// Hints returns the options for memberlist, with the keys from the file gossip.keys.
func (c Effective) Hints() (gossip.HintOptions, error) {
	g := &c.Gossip
	o := gossip.HintOptions{Listen: g.Listen, Advertise: g.Advertise, Interval: g.Interval}
	if g.Listen == "" || g.Keys == "" {
		return o, nil
	}
	file, err := textfile.Read(g.Keys, maxGossipKeysBytes)
	if errors.Is(err, textfile.ErrTooLarge) {
		err = fmt.Errorf("%s is larger than %d bytes", g.Keys, maxGossipKeysBytes)
	}
	if err != nil {
		return o, fmt.Errorf("gossip.keys: %w", secret.File(err))
	}
	o.Keys, err = gossip.ParseKeys(file)
	if err != nil {
		return o, fmt.Errorf("gossip.keys: %w", err)
	}
	return o, nil
}
