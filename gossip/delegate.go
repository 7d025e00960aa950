package gossip

import (
	"errors"
	"log/slog"
	"net/netip"
	"time"

	"github.com/hashicorp/memberlist"

	"mirnode/gossip/planner"
	"mirnode/internal/base/contain"
)

// members decides which of memberlist's messages are accepted. [*peers.Registry] implements it. It
// answers from memory.
type members interface {
	KnownDescriptor(domain string, hash [32]byte) bool
	Wake(domain string)
}

var (
	errUnknownMember  = errors.New("its name and metadata do not match the descriptor of any known peer")
	errTooManyMembers = errors.New("it lists more members than are allowed")
)

// maxMembers bounds the members in one message of another node.
const maxMembers = 4096

// delegate is called by memberlist. It does not block, verify signatures or send requests.
type delegate struct {
	self     string
	meta     func() [32]byte // hash of this node's current descriptor
	registry members
	permit   func(netip.Addr) error
	queue    *memberlist.TransmitLimitedQueue
	inbox    *inbox
	log      *slog.Logger
}

var (
	_ memberlist.Delegate      = (*delegate)(nil)
	_ memberlist.AliveDelegate = (*delegate)(nil)
	_ memberlist.MergeDelegate = (*delegate)(nil)
	_ memberlist.PingDelegate  = (*delegate)(nil)
	_ memberlist.EventDelegate = (*delegate)(nil)
)

// NodeMeta implements memberlist.Delegate.
func (d *delegate) NodeMeta(limit int) []byte {
	hash := d.meta()
	return hash[:min(limit, len(hash))]
}

// NotifyMsg implements memberlist.Delegate: it copies and queues hints. They are not forwarded.
func (d *delegate) NotifyMsg(message []byte) {
	hints, err := contain.Value(d.log, func() ([]planner.Hint, error) { return parseHints(message) })
	if err == nil {
		d.inbox.add("", hints)
	}
}

// GetBroadcasts implements memberlist.Delegate.
func (d *delegate) GetBroadcasts(overhead, limit int) [][]byte {
	return d.queue.GetBroadcasts(overhead, limit)
}

// LocalState implements memberlist.Delegate. The exchange of members carries no other data.
func (d *delegate) LocalState(bool) []byte { return nil }

// MergeRemoteState implements memberlist.Delegate.
func (d *delegate) MergeRemoteState([]byte, bool) {}

// NotifyAlive implements memberlist.AliveDelegate: only peers with a known descriptor become
// members. An unknown descriptor makes the registry read the peer's descriptor again.
func (d *delegate) NotifyAlive(n *memberlist.Node) error {
	return contain.Call(d.log, func() error { return d.checkMember(n) })
}

func (d *delegate) checkMember(n *memberlist.Node) error {
	if n.Name == d.self {
		return nil
	}
	if ip, ok := netip.AddrFromSlice(n.Addr); !ok || d.permit(ip.Unmap()) != nil {
		return errForbidden
	}
	if d.knows(n) {
		return nil
	}
	d.registry.Wake(n.Name)
	return errUnknownMember
}

// NotifyMerge implements memberlist.MergeDelegate. It refuses a node that knows none of this node's
// peers: it is of another federation.
func (d *delegate) NotifyMerge(list []*memberlist.Node) error {
	return contain.Call(d.log, func() error { return d.checkMembers(list) })
}

func (d *delegate) checkMembers(list []*memberlist.Node) error {
	if len(list) > maxMembers {
		return errTooManyMembers
	}
	for _, n := range list {
		if n.Name != d.self && d.knows(n) {
			return nil
		}
	}
	for _, n := range list[:min(len(list), maxWaitingTimes)] {
		d.registry.Wake(n.Name) // the descriptor may be new
	}
	return errUnknownMember
}

func (d *delegate) knows(n *memberlist.Node) bool {
	return len(n.Meta) == 32 && d.registry.KnownDescriptor(n.Name, [32]byte(n.Meta))
}

// AckPayload implements memberlist.PingDelegate.
func (d *delegate) AckPayload() []byte { return nil }

// NotifyPingComplete implements memberlist.PingDelegate.
func (d *delegate) NotifyPingComplete(other *memberlist.Node, roundTrip time.Duration, _ []byte) {
	d.inbox.measured(planner.PeerID(other.Name), roundTrip)
}

// NotifyJoin implements memberlist.EventDelegate.
func (d *delegate) NotifyJoin(n *memberlist.Node) {
	d.log.Debug("a memberlist member joined", "member", n.Name)
}

// NotifyLeave implements memberlist.EventDelegate.
func (d *delegate) NotifyLeave(n *memberlist.Node) {
	d.log.Debug("a memberlist member left, or was reported as gone", "member", n.Name)
}

// NotifyUpdate implements memberlist.EventDelegate.
func (d *delegate) NotifyUpdate(*memberlist.Node) {}

// broadcast is one hint in memberlist's queue.
type broadcast struct {
	name    string // of the log
	message []byte
}

var _ memberlist.NamedBroadcast = (*broadcast)(nil)

// Invalidates implements memberlist.Broadcast: a log's newest hint replaces older ones.
func (b *broadcast) Invalidates(other memberlist.Broadcast) bool {
	o, ok := other.(memberlist.NamedBroadcast)
	return ok && o.Name() == b.name
}

// Name implements memberlist.NamedBroadcast.
func (b *broadcast) Name() string { return b.name }

// Message implements memberlist.Broadcast.
func (b *broadcast) Message() []byte { return b.message }

// Finished implements memberlist.Broadcast.
func (b *broadcast) Finished() {}
