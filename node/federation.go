package node

import (
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"sync"
	"time"

	"mirnode/api"
	"mirnode/backup"
	"mirnode/discovery"
	"mirnode/gossip"
	"mirnode/gossip/mirror"
	"mirnode/gossip/peers"
	"mirnode/gossip/planner"
	"mirnode/internal/secret"
	"mirnode/internal/textfile"
	"mirnode/observer"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/translog"
)

// maxGossipKeysBytes bounds the file of gossip keys.
const maxGossipKeysBytes = 64 << 10

// origin returns the name of the node's log. It is zero without a domain, since the node has no log
// then.
func (c *Config) origin() protocol.Origin {
	if c.Domain == "" {
		return protocol.Origin{}
	}
	return protocol.Origin{Domain: c.Domain, Network: protocol.Network(c.Network), Epoch: c.Origin.Epoch}
}

// logOptions returns the options of the node's log, or nil without one. The log accepts no entries
// until the federation has confirmed where it ends.
func (n *Node) logOptions() (*store.LogOptions, error) {
	if n.key == nil {
		return nil, nil
	}
	origin := n.config.origin()
	signer, err := translog.NewSigner(origin.String(), n.key)
	if err != nil {
		return nil, err
	}
	signed, err := n.config.signedFile()
	return &store.LogOptions{
		Origin: origin, Signer: signer, Confirm: true, SignedFile: signed, MaxAhead: mirror.DefaultAhead,
		Ready: n.clocks.Ready,
	}, err
}

// signedFile returns the file with the last signed checkpoint. It is outside of the data folder, so
// that a restored copy of the folder does not replace it.
func (c *Config) signedFile() (string, error) {
	if c.Origin.SignedFile != "" {
		return c.Origin.SignedFile, nil
	}
	dir, err := filepath.Abs(c.DataDir)
	return dir + ".signed", err
}

// openFederation makes the federation and the observer, which logs the keys that the node sees.
// Nothing is sent yet.
func (n *Node) openFederation() (err error) {
	c := &n.config
	settings, err := c.discovery(n.logger)
	if err != nil {
		return err
	}
	source, err := c.Peers.source()
	if err != nil {
		return err
	}
	outside, err := discovery.NewPeerClient(settings, discovery.PeerOptions{Source: source})
	if err != nil {
		return err
	}
	hints, err := c.Gossip.options()
	if err != nil {
		return err
	}
	logger := n.logger.With("package", "gossip")
	n.federation, err = gossip.New(gossip.Options{
		Origin: c.origin(), Key: n.key, URL: c.publicURL(), Source: source, Hints: hints,
		StartAlone: c.Origin.StartAlone,
		Peers: gossip.PeerOptions{
			Domains: c.Peers.Domains, Addresses: c.Peers.Addresses, Admission: peers.Admission(c.Peers.Admission),
			Block: c.Peers.Block, Max: c.Peers.Max,
		},
		Store: n.store, Outside: outside, Verifier: n.verifier, Planner: c.Peers.planner(), Clocks: n.clocks,
		Now: n.now, Logger: logger,
		Mirror: func(registry *peers.Registry, client *peers.Client) (gossip.Mirror, error) {
			n.peerClient = client
			return mirror.New(mirror.Options{
				Store: n.store, Verifier: n.verifier, Client: client, Registry: registry, Nodes: outside,
				Own:           mirror.Own{Origin: c.origin(), Key: n.key},
				Continues:     n.role != nil && n.role.continues,
				TrustErasures: c.Peers.TrustErasures, Quorum: c.Peers.Quorum, Now: n.now, Logger: logger,
			})
		},
	})
	if err != nil {
		return err
	}
	n.observer, err = observer.New(observer.Options{
		Node: c.Domain, Network: c.origin().Network, Key: n.key, Log: n.store, Keys: n.discoverer,
		Domains: []string{c.Domain},
		Logged:  n.federation.Observed, Now: n.now, Logger: n.logger.With("package", "observer"),
	})
	return err
}

// addFederation adds the node's log and its peers to the API's options.
func (n *Node) addFederation(o *api.Options) error {
	o.Origin = n.config.origin()
	name := o.Origin.String()
	cosigner, err := translog.NewCosigner(name, n.key, n.now)
	if err != nil {
		return err
	}
	o.LogKey, o.Witness = translog.VerifierKey(name, n.key.Public().(ed25519.PublicKey)), cosigner.VerifierKey()
	o.Federation = n.federation
	o.SignErasure = func(draft protocol.ErasureDraft) (*protocol.Erasure, error) { return draft.Sign(n.key) }
	return nil
}

// runFederation runs the federation and the observer until ctx ends. The returned function waits
// for them.
func (n *Node) runFederation(ctx context.Context) (wait func()) {
	if n.federation == nil {
		return func() {}
	}
	var running sync.WaitGroup
	running.Go(func() {
		if err := n.federation.Run(ctx); err != nil {
			n.logger.Warn("the federation has stopped", "error", err)
		}
	})
	running.Go(func() {
		if err := n.observer.Run(ctx); err != nil && ctx.Err() == nil {
			n.logger.Error("key observations have stopped", "error", err)
		}
	})
	running.Go(func() { n.watchOwnKey(ctx) })
	running.Go(func() { n.reenter(ctx) })
	return running.Wait
}

// reenterPause is the wait after a failed attempt to append records again.
const reenterPause = 10 * time.Second

// reenter appends records of an earlier log to the current one if peers cannot accept them there
// yet, because a wrong clock gave them a time in the future.
func (n *Node) reenter(ctx context.Context) {
	select {
	case <-ctx.Done():
		return
	case <-n.federation.Confirmed():
		_ = os.Remove(filepath.Join(n.config.DataDir, backup.RestoredFile)) // there is seldom one
	}
	for {
		count, err := n.store.Reenter(ctx)
		if count > 0 {
			n.logger.Info("appended records to the current log that an earlier log has at a future time",
				"records", count)
		}
		if err == nil {
			return
		}
		select {
		case <-ctx.Done():
			return
		case <-time.After(reenterPause):
		}
	}
}

// How often the node checks that its domain publishes its key.
const (
	ownKeyMissing = time.Minute
	ownKeyFound   = time.Hour
)

// watchOwnKey warns while the node's domain does not publish the node's key, because clients and
// peers then reject what the node signs.
func (n *Node) watchOwnKey(ctx context.Context) {
	public := n.key.Public().(ed25519.PublicKey)
	wait := time.NewTimer(0)
	defer wait.Stop()
	for warned := false; ; {
		select {
		case <-ctx.Done():
			return
		case <-wait.C:
		}
		_, err := n.discoverer.FindKey(ctx, n.config.Domain, protocol.Fingerprint(public))
		refusal, missing := errors.AsType[*protocol.Error](err)
		n.keyMissing.Store(missing)
		switch {
		case missing && !warned:
			warned = true
			n.logger.Warn("the node's key is not published for its domain: until it is, nobody can verify this node's "+
				"receipts, and peers do not mirror it",
				"domain", n.config.Domain, "why", refusal.Message, "name", "_mir-key."+
					n.config.Domain, "txt", protocol.KeyRecord(public))
		case err == nil && warned:
			warned = false
			n.logger.Info("the node's key is published for its domain", "domain", n.config.Domain)
		}
		if err != nil {
			wait.Reset(ownKeyMissing)
		} else {
			wait.Reset(ownKeyFound)
		}
	}
}

// recheckKey notices soon that a missing key was published. It never fails: the node takes claims all the same.
func (n *Node) recheckKey(ctx context.Context) error {
	if n.keyMissing.Load() {
		_, err := n.discoverer.FindKey(ctx, n.config.Domain, protocol.Fingerprint(n.key.Public().(ed25519.PublicKey)))
		n.keyMissing.Store(err != nil)
	}
	return nil
}

func (n *Node) keyDoubt() string {
	if _, err := n.config.Publish.documents(); err != nil {
		return "a file of the setting publish is invalid, so its mir.json is answered with 503"
	}
	if !n.keyMissing.Load() {
		return ""
	}
	return "the node has not seen its key at its domain yet: until it is there, nobody can verify its receipts"
}

// GossipAddress returns the address for hints from other nodes, or "".
func (n *Node) GossipAddress() string {
	if n.process != nil {
		if r := n.process.role.Load(); r != nil {
			return r.GossipAddress()
		}
	}
	if n.federation == nil {
		return ""
	}
	address, ok := n.federation.HintAddress()
	if !ok {
		return ""
	}
	return address.String()
}

func (c *Config) publicURL() string {
	if c.PublicURL != "" {
		return c.PublicURL
	}
	return "https://" + c.Domain
}

// source returns the local address of connections to peers, or the zero Addr for the system's
// choice.
func (p *Peers) source() (netip.Addr, error) {
	if p.OutgoingAddress == "" {
		return netip.Addr{}, nil
	}
	address, err := netip.ParseAddr(p.OutgoingAddress)
	if err != nil {
		return address, fmt.Errorf("peers.outgoing_address: %w", err)
	}
	return address.Unmap(), nil
}

func (g *Gossip) options() (gossip.HintOptions, error) {
	o := gossip.HintOptions{Listen: g.Listen, Advertise: g.Advertise, Interval: g.Interval}
	if g.Listen == "" || g.Keys == "" {
		return o, nil
	}
	info, err := os.Stat(g.Keys)
	if err == nil && info.Size() > maxGossipKeysBytes {
		err = fmt.Errorf("%s is larger than %d bytes", g.Keys, maxGossipKeysBytes)
	}
	if err != nil {
		return o, fmt.Errorf("gossip.keys: %w", secret.File(err))
	}
	file, err := textfile.Read(g.Keys, textfile.MaxSmall)
	if err == nil {
		o.Keys, err = gossip.ParseKeys(file)
	}
	if err != nil {
		return o, fmt.Errorf("gossip.keys: %w", err)
	}
	return o, nil
}

func (p *Peers) planner() planner.Options { return planner.Options{PollEvery: p.PollEvery} }
