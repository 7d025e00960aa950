// Package peer plays peers of the nodes under test: correct ones, and misbehaving ones.
//
// A peer is a domain below the suite's suffix. It publishes its key and an SRV record through
// package testnet, and serves over HTTPS what a node serves to its peers: its descriptor, its log's
// checkpoint, tiles and entries, and the records by their hashes. Its
// log holds what a case appends, valid claims and forged ones; and it misbehaves on command (see
// Misbehaviours).
//
// Nodes read their list of peers when they start. So the peers of a run are known before: Plans
// reads them from the cases, one for each case that has a step "peer" and more where the steps name
// more, and Start publishes all of them, correct and with empty logs, unless a plan says otherwise.
//
// # API
//
// Plans returns the peers of a run, Start plays them, Peers.Get finds one. Peer.Append
// and Peer.Rewind change its log, Peer.Fork serves two, Peer.Misbehave starts and ends
// misbehaviour. Peer.Hint sends a node a hint about new entries. Peer.Key signs the peer's own
// statements.
package peer

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/netip"
	"strings"
	"sync"
	"time"

	"mirnode/conformance/logread"
	"mirnode/conformance/vectors"
	"mirnode/internal/stage/testnet"
	"mirnode/protocol"
)

// Names is where the peers are published and served: *testnet.Network.
type Names interface {
	Publish(domain string, d testnet.Domain) error
	Handle(host string, h http.Handler)
	HTTPS() netip.AddrPort
}

// descriptorLife is how long a peer's descriptor is valid: longer than any run.
const descriptorLife = 24 * time.Hour

// descriptorAge is the age of a peer's older descriptor. The peer's key was published an hour ago,
// so before that.
const descriptorAge = 30 * time.Minute

// Options configure Start.
type Options struct {
	Seed    string           // of the keys (vectors.Key); "": vectors.DefaultSeed's "1"
	Network protocol.Network // of the nodes under test; "": development
	Now     func() time.Time // nil: time.Now
	Logger  *slog.Logger     // nil: none
}

func (o *Options) complete() {
	if o.Seed == "" {
		o.Seed = "1"
	}
	if o.Network == "" {
		o.Network = protocol.Development
	}
	if o.Now == nil {
		o.Now = time.Now
	}
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
}

// Peers are all peers of a run. The methods may be called from several goroutines.
type Peers struct {
	byDomain map[string]*Peer
}

// Start publishes the planned peers, and serves them until the network is closed.
func Start(n Names, plans []Plan, o Options) (*Peers, error) {
	o.complete()
	all := &Peers{byDomain: make(map[string]*Peer, len(plans))}
	for _, plan := range plans {
		p, err := newPeer(n, plan, o)
		if err != nil {
			return nil, fmt.Errorf("the peer %s: %w", plan.Domain, err)
		}
		all.byDomain[plan.Domain] = p
		if kept := all.byDomain[plan.Keeps]; kept != nil {
			p.keep(kept.earlier, plan.Extends)
		}
		if err := p.relay(all.byDomain[plan.Relays]); err != nil {
			return nil, fmt.Errorf("the peer %s: %w", plan.Domain, err)
		}
		if plan.Gone {
			continue
		}
		n.Handle(plan.Domain, p)
		if err := p.Publish(); err != nil {
			return nil, fmt.Errorf("the peer %s: %w", plan.Domain, err)
		}
	}
	return all, nil
}

// Get finds a peer by its domain; nil if there is none.
func (p *Peers) Get(domain string) *Peer { return p.byDomain[domain] }

// Peer is one node that the suite plays. Its methods may be called from several goroutines.
type Peer struct {
	names  Names
	domain string
	origin protocol.Origin
	key    ed25519.PrivateKey
	now    func() time.Time
	logger *slog.Logger
	routes sync.Map // the handlers of [Peer.Handle], by path
	// earlier are its own earlier logs, and kept those that it lists and serves; never changed.
	earlier, kept []EarlierLog
	relayed       *Peer  // whose current log it lists and serves too; nil: nobody's; never changed
	evidence      string // see [Plan.Evidence]; never changed
	noSRV         bool   // its domain has no SRV record; never changed

	changing sync.RWMutex // held by Change, so that no request sees half of one

	mu    sync.Mutex
	log   *log // what is served; guarded by mu
	other *log // what is served to all but the first client; nil: the same; guarded by mu
	// first is the address that gets log while other is not nil; "": no client yet; guarded by mu.
	first        string
	misbehaviour *misbehaviour  // nil: none; guarded by mu
	descriptor   []byte         // guarded by mu
	sequence     uint64         // of the descriptor; guarded by mu
	indexHead    []byte         // nil: it has no index; guarded by mu
	indexFault   []byte         // the head that it reports as wrong; nil: none; guarded by mu
	requests     map[string]int // requests by path; guarded by mu
	callers      map[call]bool  // who has asked for what since the last Change; guarded by mu
	// revealed is the log whose checkpoint the addresses in hiddenFrom get; nil: log. Both are guarded
	// by mu.
	revealed   *log
	hiddenFrom []string
}

func newPeer(n Names, plan Plan, o Options) (*Peer, error) {
	p := &Peer{
		names: n, domain: plan.Domain, key: vectors.Key(o.Seed, "peer "+plan.Domain), now: o.Now, logger: o.Logger,
		requests: make(map[string]int), callers: make(map[call]bool),
		origin:   protocol.Origin{Domain: plan.Domain, Network: o.Network, Epoch: 1 + plan.Earlier},
		evidence: plan.Evidence,
		// Nodes would not order descriptors by a number that is a Unix time in the future.
		sequence: uint64(o.Now().Unix()),
	}
	switch plan.Descriptor {
	case withoutSRV:
		plan.Descriptor = ""
		p.noSRV = true
	case lentAddress:
		plan.Descriptor = ""
		p.origin.Domain = "other." + p.domain
	}
	empty, err := p.sign(&log{})
	if err != nil {
		return nil, err
	}
	p.log = empty
	if err := p.writePast(o.Seed, plan.Earlier); err != nil {
		return nil, err
	}
	if err := p.logEvidence(); err != nil {
		return nil, err
	}
	return p, p.SetDescriptor(plan.Descriptor)
}

// Domain is the peer's domain.
func (p *Peer) Domain() string { return p.domain }

// Origin is the name of the peer's log.
func (p *Peer) Origin() string { return p.origin.String() }

// LogKey is the public key of the peer's log.
func (p *Peer) LogKey() logread.Key {
	return logread.Key{Origin: p.Origin(), Public: p.key.Public().(ed25519.PublicKey)}
}

// Size is the number of entries of the peer's log.
func (p *Peer) Size() int64 {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.log.tree.Size()
}

// LastRecord returns the record hash in the last entry of the peer's log, or zeros if it has none.
func (p *Peer) LastRecord() [32]byte {
	lines := p.shown().lines
	if len(lines) == 0 {
		return [32]byte{}
	}
	entry, _ := logread.ParseEntry(lines[len(lines)-1]) // a malformed one has no hash
	return entry.Record
}

// Checkpoint returns the signed checkpoint that the peer shows, which may be a lie.
func (p *Peer) Checkpoint() []byte { return p.shown().note }

// shown returns the log as the peer shows it, apart from a fork.
func (p *Peer) shown() *log {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.misbehaviour != nil && p.misbehaviour.log != nil {
		return p.misbehaviour.log
	}
	return p.log
}

// Publish publishes the peer's key and address. Start has called it.
func (p *Peer) Publish() error {
	created, err := json.Marshal(p.now().Add(-time.Hour).UTC().Format(time.RFC3339))
	if err != nil {
		return err
	}
	var keys []testnet.Key
	for _, public := range p.publishedKeys() {
		keys = append(keys, testnet.Key{
			Public: vectors.Base64URL(public), Fingerprint: vectors.Fingerprint(public),
			Created: created, Expires: json.RawMessage("null"),
		})
	}
	expired := p.ExpiredKey().Public().(ed25519.PublicKey)
	keys = append(keys, testnet.Key{
		Public: vectors.Base64URL(expired), Fingerprint: vectors.Fingerprint(expired), Created: created,
		Expires:  fmt.Appendf(nil, "%q", p.now().Add(-30*time.Minute).UTC().Format(time.RFC3339)),
		Channels: []string{string(protocol.WellKnown)}, // a TXT record has no expiry
	})
	if p.origin.Domain != p.domain {
		if err := p.names.Publish(p.origin.Domain, testnet.Domain{TTL: 3600, Keys: keys}); err != nil {
			return err
		}
	}
	published := testnet.Domain{TTL: 3600, Keys: keys}
	if !p.noSRV {
		published.Records = []string{fmt.Sprintf("_mir-node._tcp SRV 0 0 %d %s.", p.names.HTTPS().Port(), p.domain)}
	}
	return p.names.Publish(p.domain, published)
}

// Append appends records to the peer's log, with the given time as that of their arrival, and signs
// the new checkpoint.
func (p *Peer) Append(at time.Time, records ...Record) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	grown, err := p.sign(p.log.with(at, records))
	if err != nil {
		return err
	}
	p.log = grown
	return nil
}

// Rewind makes the peer serve its log with this many entries.
func (p *Peer) Rewind(size int64) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	shorter, err := p.sign(&log{lines: p.log.entries(0, size), bodies: p.log.bodies})
	if err != nil {
		return err
	}
	p.log = shorter
	return nil
}

// Fork continues the log in two ways: the address that asks first gets first, all others second.
// Nodes that share an address get the same.
func (p *Peer) Fork(at time.Time, first, second []Record) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	one, err := p.sign(p.log.with(at, first))
	if err != nil {
		return err
	}
	two, err := p.sign(p.log.with(at, second))
	if err != nil {
		return err
	}
	p.log, p.other, p.first = one, two, ""
	return nil
}

// Misbehave starts one of Misbehaviours; "" ends it. One about entries or checkpoints is about the
// log at that time.
func (p *Peer) Misbehave(name string) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if name == "" {
		p.misbehaviour = nil
		return nil
	}
	found := misbehaviours[name]
	if found == nil {
		return fmt.Errorf("a peer cannot misbehave as %q; there are %s", name, strings.Join(Misbehaviours(), ", "))
	}
	shown, err := found(p)
	if err != nil {
		return err
	}
	p.misbehaviour = shown
	return nil
}

// Hint sends a hint to the node at the URL: the peer's log has as many entries as it serves, or
// shownSize, if that is not 0. Nodes ignore hints about entries that they have.
func (p *Peer) Hint(ctx context.Context, client logread.Doer, node string, shownSize int64) error {
	p.mu.Lock()
	shown := p.log
	if p.other != nil && p.other.tree.Size() > shown.tree.Size() {
		shown = p.other
	}
	size, root := shown.tree.Size(), shown.tree.Root()
	if p.misbehaviour != nil && p.misbehaviour.size > 0 {
		size = p.misbehaviour.size
	}
	if shownSize > 0 {
		size = shownSize
	}
	p.mu.Unlock()
	return p.sendHint(ctx, client, node, size, root)
}

func (p *Peer) sendHint(ctx context.Context, client logread.Doer, node string, size int64, root logread.Hash) error {
	body := fmt.Sprintf(`{"from":%q,"hints":[{"origin":"%x","size":%d,"root":"%x"}]}`, p.domain, p.origin.Hash(),
		size, root[:4])
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, node+"/hint", bytes.NewReader([]byte(body)))
	if err != nil {
		return err
	}
	request.Header.Set("Content-Type", "application/json")
	response, err := client.Do(request)
	if err != nil {
		return err
	}
	defer func() { _ = response.Body.Close() }() // read as far as needed
	_, _ = io.Copy(io.Discard, io.LimitReader(response.Body, maxHintAnswer))
	if response.StatusCode != http.StatusAccepted {
		return fmt.Errorf("%w: %s/hint answers %d", logread.ErrStatus, node, response.StatusCode)
	}
	return nil
}

// maxHintAnswer is how much of a node's answer to a hint is read, in bytes, so that its connection
// can be reused.
const maxHintAnswer = 4 << 10
