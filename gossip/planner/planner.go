// Package planner decides whom to send hints, whom to poll, and from whom to pull which log.
//
// A Planner is a state machine without goroutines, clock or I/O, and its random numbers come from a
// source that the caller seeds. The same events at the same times give the same actions. So the
// running node and the simulation of a thousand nodes use the same code.
//
// The caller reports each event by a method, with its time, and then calls Next. Next returns the
// actions that are due, and the time by which it must be called again. The actions:
//
//	Poll{Peer, Since}       GET /log/heads at the peer; report LogsAnswered or PollFailed
//	Pull{Peer, Origin, To}  update the mirror of Origin from the peer; report PullEnded
//	SendHint{Peer, Hints}   POST /hint to the peer; report HintEnded
//	Broadcast{Hints}        queue the hints in memberlist; nothing to report
//
// # Rules
//
// A hint says that its sender holds so many entries of a log. Its sender is not authenticated, so a
// hint can only cause one pull or poll. If it was false, no peer is blamed: for a while hints about
// that log cause fewer pulls (Options.LookPause), and a true hint among them leads to the same
// pull.
//
// When the local log or a mirror has grown, which means that its entries are verified, the node
// sends hints once for each new size: over HTTP to a few peers, and by memberlist to all. It does
// not forward the hints that it receives, so that a false one spreads no further.
//
// Neighbours are sent hints first and preferred as sources: some are the peers with the shortest
// round trips, others are random. Polls alone suffice for all nodes to converge. Once all logs are
// equal, only polls remain.
//
// # Forks
//
// Two nodes compare their mirrors when one polls the other. Neither hints nor chance decide whether
// that happens: polls go round all peers, and from time to time a poll asks for all checkpoints
// again. A hint with another root than the mirror's only makes the poll of its sender come sooner.
//
// A Planner is not safe for concurrent use.
package planner

import (
	"math/rand/v2"
	"time"
)

// PeerID is the domain of a peer's descriptor, in lower case.
type PeerID string

// OriginID is the SHA-256 of a log's name, as in hints and in /mirror/{hex}.
type OriginID [32]byte

// Hint says how many entries of a log its sender holds, with the first bytes of the root at that
// size.
type Hint struct {
	Origin OriginID
	Size   uint64
	Root   [4]byte
}

// HintsBody is the body of POST /hint.
type HintsBody struct {
	From  string     `json:"from"` // the sender's domain
	Hints []HintBody `json:"hints"`
}

// HintBody is a Hint with its hashes in hex.
type HintBody struct {
	Origin string `json:"origin"`
	Size   uint64 `json:"size"`
	Root   string `json:"root"`
}

// HintBytes is the size of a hint in binary form: origin, size, root.
const HintBytes = 32 + 8 + 4

// MaxHints bounds the hints of one SendHint or Broadcast, and those that one call of Hinted reads.
const MaxHints = 64

// PeerInfo is an admitted peer and its logs, the current one and those of earlier epochs.
type PeerInfo struct {
	ID PeerID
	// peers of one registrable domain share slots for pulls; "": the peer shares with none
	RegistrableDomain string
	Origins           []OriginID // only the first MaxOriginsPerPeer count
	// Relayed are logs of nodes that are not peers. They are pulled from any peer that has shown them,
	// and otherwise from this one. Unlike a log's own node, it may lack the newest entries.
	Relayed []OriginID
}

// Bounds of what a planner remembers. It ignores the rest.
const (
	MaxPeers          = 4096 // admitted peers
	MaxOrigins        = 8192 // logs, the local one included
	MaxOriginsPerPeer = 16   // logs of one peer: its epochs
)

// Action is a Poll, Pull, SendHint or Broadcast.
type Action interface{ action() }

// Poll asks a peer which logs have changed since its last cursor; "" asks for all.
type Poll struct {
	Peer  PeerID
	Since string
}

// Pull updates the mirror of an origin from a peer. To is the size that the peer is thought to
// hold. It is no limit; Behind in the result compares with it.
type Pull struct {
	Peer   PeerID
	Origin OriginID
	To     uint64
	// Patience is how long to wait for the first answer before the pull ends as Late; 0: until it fails.
	Patience time.Duration
}

// SendHint sends up to MaxHints hints to a peer over HTTP.
type SendHint struct {
	Peer  PeerID
	Hints []Hint
}

// Broadcast queues up to MaxHints hints in memberlist, which keeps the newest of each log.
type Broadcast struct {
	Hints []Hint
}

func (Poll) action()      {}
func (Pull) action()      {}
func (SendHint) action()  {}
func (Broadcast) action() {}

// Outcome is how a pull ended.
type Outcome uint8

// The outcomes of a pull.
const (
	Pulled      Outcome = iota // the peer answered; Size and Behind say more
	Unreachable                // no answer, or 5xx: the peer is backed off, and others are asked
	Busy                       // the peer answered 429 or 503: a short pause
	// the peer sent invalid data: for a while it is not asked, and its hints are ignored
	Refused
	Frozen // the log is frozen: no pulls until Freeze(…, false)
	Local  // the cause is this node (disk full, shutting down): try again later
	Slow   // the peer answered too slowly: as Unreachable, but this node's own link works
	Late   // no answer within the pull's Patience: another peer is asked, and this one is not blamed
)

// PullResult is the result of a pull.
type PullResult struct {
	Size    uint64 // processed entries that are held now, whatever the outcome
	Behind  bool   // the peer answered and holds fewer entries than To
	Outcome Outcome
}

// Planner decides; see the package comment.
type Planner struct {
	self   PeerID
	o      Options
	random *rand.Rand
	start  time.Time     // the first event's time; instants are relative to it
	now    time.Duration // the latest instant seen: time never goes backwards here

	peers      []peer
	peerIndex  map[PeerID]int32
	live       []int32 // the admitted peers, sorted by ID
	freePeers  []int32
	neighbours neighbourhood

	origins      []origin
	originIndex  map[OriginID]int32
	idle         int  // where idleOrigin continues
	noIdleOrigin bool // idleOrigin found none

	timers        timerHeap
	ready         []int32        // origins whose pull is due, oldest first
	pulls         int            // pulls in flight
	perDomain     map[string]int // the same by registrable domain of the source; no zeros
	doubtAt       time.Duration  // the next instant at which a doubted log may be pulled
	grown         []int32        // origins with hints to broadcast
	hintReady     []int32        // peers with hints to send
	polling       pollPlan
	failuresInRow int // consecutive failures over all peers
	actions       []Action
}

// New returns a node's planner. random must not be used elsewhere.
func New(self PeerID, o Options, random *rand.Rand) *Planner {
	return &Planner{
		self: self, o: o.withDefaults(), random: random,
		peerIndex: map[PeerID]int32{}, originIndex: map[OriginID]int32{}, perDomain: map[string]int{},
	}
}

// at converts a time to an instant and advances the planner's time.
func (p *Planner) at(now time.Time) {
	if p.start.IsZero() {
		p.start = now
	}
	p.now = max(p.now, now.Sub(p.start)+1) // +1: zero means "never"
}

// time converts an instant to a time.
func (p *Planner) time(instant time.Duration) time.Time { return p.start.Add(instant - 1) }

// between returns a random duration from low to high.
func (p *Planner) between(low, high time.Duration) time.Duration {
	if high <= low {
		return low
	}
	return low + time.Duration(p.random.Int64N(int64(high-low)))
}
