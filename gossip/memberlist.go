package gossip

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log"
	"log/slog"
	"net"
	"net/netip"
	"strings"
	"time"

	"github.com/hashicorp/memberlist"

	"mirnode/gossip/planner"
	"mirnode/internal/serving/peers"
	"mirnode/protocol"
)

// Settings of memberlist.
const (
	// DefaultHintInterval is how often memberlist sends queued hints.
	DefaultHintInterval = 50 * time.Millisecond
	// DefaultProbeEvery is how often memberlist probes one member.
	DefaultProbeEvery = 2 * time.Second
	packetBytes       = 1400
	// maxQueuedHints bounds the logs with queued hints. The newest are kept.
	maxQueuedHints = 2048
	leaveTimeout   = time.Second
	updateTimeout  = 2 * time.Second
	streamTimeout  = 5 * time.Second
	resolveTimeout = 3 * time.Second
	// joinAtOnce bounds the peers that one call of join tries, one after the other.
	joinAtOnce = 4
)

// HintOptions configure memberlist, which carries hints.
type HintOptions struct {
	// Listen is the address and port for UDP and TCP, as in 0.0.0.0:7946. "" turns memberlist off.
	Listen string
	// Advertise is host:port where other nodes reach Listen; the descriptor has it. "" means
	// Listen, which must then name one address.
	Advertise string
	// Keys are the shared keys (ParseKeys); the first one encrypts. Without keys nothing is
	// encrypted, and any node that reaches Listen can take part.
	Keys [][]byte
	// Interval is how often queued hints are sent on. 0: DefaultHintInterval.
	Interval time.Duration
	// ProbeEvery is how often one member is probed. 0: DefaultProbeEvery.
	ProbeEvery time.Duration

	unprobed bool // set by tests: no member is probed, and a suspected one is dead at once
}

// channel runs memberlist, which carries hints and nothing else. The peer registry decides who
// becomes a member, and nothing is decided by who is one.
type channel struct {
	list       *memberlist.Memberlist
	queue      *memberlist.TransmitLimitedQueue
	advertised netip.Addr // the address given to other members; zero: chosen by memberlist
	resolve    func(ctx context.Context, host string) ([]netip.Addr, error)
	log        *slog.Logger
	attempts   map[string]attempt // used only by the goroutine that calls join
}

// attempt is the state of joining a peer.
type attempt struct {
	failures int
	next     time.Time
}

// label separates networks and protocol versions: memberlist drops packets with another label.
func label(n protocol.Network) string {
	return fmt.Sprintf("mir/%d/%s", hintVersion, n)
}

// startChannel starts memberlist on open sockets. advertised is the address given to other members.
// Without one, memberlist chooses a private address of this machine if the sockets listen on all.
// The sockets then belong to the channel; after an error they are closed.
func (f *Federation) startChannel(t *transport, advertised netip.AddrPort) (c *channel, err error) {
	o := f.o.Hints
	c = &channel{
		advertised: advertised.Addr(), resolve: f.o.Outside.Resolve, log: f.log, attempts: make(map[string]attempt),
	}
	c.queue = &memberlist.TransmitLimitedQueue{RetransmitMult: 4, NumNodes: func() int { return c.list.NumMembers() }}
	meta := func() [32]byte { return f.self.Descriptor().RecordHash() }
	d := &delegate{
		self: f.o.Origin.Domain, meta: meta, registry: f.registry, permit: f.o.Outside.Permit, queue: c.queue,
		inbox: f.inbox, log: f.log,
	}
	config := memberlistConfig(f.o, d, t, log.New(&logBridge{f.log}, "", 0))
	if advertised.Addr().IsValid() {
		config.AdvertiseAddr, config.AdvertisePort = advertised.Addr().String(), int(advertised.Port())
	}
	if len(o.Keys) > 0 {
		config.Keyring, err = memberlist.NewKeyring(o.Keys, o.Keys[0])
	}
	if err == nil {
		c.list, err = memberlist.Create(config)
	}
	if err != nil {
		return nil, errors.Join(err, t.Shutdown())
	}
	return c, nil
}

func memberlistConfig(o Options, d *delegate, t memberlist.Transport, logger *log.Logger) *memberlist.Config {
	c := memberlist.DefaultLANConfig()
	c.Name, c.Label, c.Transport, c.Logger = o.Origin.Domain, label(o.Origin.Network), t, logger
	c.Delegate, c.Alive, c.Merge, c.Ping, c.Events = d, d, d, d, d
	c.GossipInterval = o.Hints.Interval
	c.GossipNodes = 4
	c.GossipToTheDeadTime = time.Minute
	c.ProbeInterval, c.ProbeTimeout, c.SuspicionMult = o.Hints.ProbeEvery, o.Hints.ProbeEvery/2, 6
	if o.Hints.unprobed {
		c.ProbeInterval = 0
	}
	c.PushPullInterval, c.TCPTimeout = time.Minute, streamTimeout
	c.UDPBufferSize, c.HandoffQueueDepth = packetBytes, 1024
	c.EnableCompression = false // hashes do not compress
	c.DeadNodeReclaimTime = 30 * time.Second
	return c
}

// send queues hints for all members, the newest of each log.
func (c *channel) send(hints []planner.Hint) {
	for _, h := range hints {
		c.queue.QueueBroadcast(&broadcast{name: string(h.Origin[:]), message: marshalHints([]planner.Hint{h})})
	}
	if c.queue.NumQueued() > maxQueuedHints {
		c.queue.Prune(maxQueuedHints)
	}
}

// members returns the names of the present members.
func (c *channel) members() map[string]bool {
	names := make(map[string]bool)
	for _, n := range c.list.Members() {
		names[n.Name] = true
	}
	return names
}

// join joins peers that are not members, a few at a time, with a growing pause for each that fails.
// It returns when to call it again. A holder of a key can keep a peer out for good, which costs
// only these attempts.
func (c *channel) join(ctx context.Context, list []peers.Peer, now time.Time, most time.Duration) (next time.Time) {
	next = now.Add(most)
	there, tried := c.members(), 0
	known := make(map[string]bool, len(list))
	for _, p := range list {
		known[p.Domain] = true
		gossip := p.Descriptor.Gossip
		if gossip == "" || there[p.Domain] {
			delete(c.attempts, p.Domain)
			continue
		}
		a := c.attempts[p.Domain]
		if a.next.After(now) {
			next = earlier(next, a.next)
			continue
		}
		if tried++; tried > joinAtOnce || ctx.Err() != nil {
			next = now
			break
		}
		if err := c.joinOne(ctx, p.Domain, gossip); err != nil {
			c.log.Debug("a peer cannot be joined", "peer", p.Domain, "error", err)
		}
		a.failures++ // until it is a member
		a.next = now.Add(min(time.Second<<min(a.failures-1, 16), most))
		next = earlier(next, a.next)
		c.attempts[p.Domain] = a
	}
	for domain := range c.attempts {
		if !known[domain] {
			delete(c.attempts, domain)
		}
	}
	return next
}

func (c *channel) joinOne(ctx context.Context, domain, gossip string) error {
	host, port, err := net.SplitHostPort(gossip)
	if err != nil {
		return err
	}
	addresses, err := c.resolve(ctx, host)
	if err != nil {
		return err
	}
	for _, ip := range addresses[:min(len(addresses), 2)] {
		if _, err = c.list.Join([]string{domain + "/" + net.JoinHostPort(ip.String(), port)}); err == nil {
			return nil
		}
	}
	return err
}

// renamed announces this node's new descriptor.
func (c *channel) renamed() {
	if err := c.list.UpdateNode(updateTimeout); err != nil {
		c.log.Debug("not all members have the new descriptor yet", "error", err)
	}
}

// close leaves memberlist, and ends its sockets and goroutines.
func (c *channel) close() error {
	if err := c.list.Leave(leaveTimeout); err != nil {
		c.log.Debug("leaving memberlist was not announced", "error", err)
	}
	return c.list.Shutdown()
}

func earlier(a, b time.Time) time.Time {
	if b.Before(a) {
		return b
	}
	return a
}

// logBridge writes memberlist's log at debug level, since other nodes cause most of its lines.
type logBridge struct{ log *slog.Logger }

// maxLogLine bounds a line, which may quote another node's message.
const maxLogLine = 300

// Write implements io.Writer.
func (b *logBridge) Write(line []byte) (int, error) {
	text := bytes.TrimSpace(line)
	text = text[:min(len(text), maxLogLine)]
	b.log.Debug("memberlist", "line", strings.ToValidUTF8(string(text), "?"))
	return len(line), nil
}
