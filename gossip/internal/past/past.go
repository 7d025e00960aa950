// Package past keeps logs reachable after their node has changed its key, or is gone.
//
// Every node signs a list of the logs that it holds (package loglist). A [Keeper] makes this node's
// list (own.go), and surveys those of its peers:
//
//  1. It reads the lists of the named peers, and of other peers that have had earlier logs (lists.go).
//     The roll of observers inherits from their marks.
//  2. It decides which of the listed logs this node wants, and whether there is enough evidence for
//     each log's key and end (evidence.go). The peer registry then records the log as retired.
//  3. It pulls retired logs, up to their end, from any peer that holds them (survey.go).
//  4. It reports the logs that this node knows of and does not hold.
//
// Under the transitive policy, a survey also chooses the running logs of other nodes that this node
// follows through its named peers (relay.go). Package planner pulls those, and the logs under the current
// key of an admitted peer.
package past

import (
	"context"
	"crypto/ed25519"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"mirnode/gossip/planner"
	"mirnode/internal/base/wait"
	"mirnode/internal/format/loglist"
	"mirnode/internal/serving/peers"
	"mirnode/internal/serving/trust/quorum"
	"mirnode/internal/serving/trust/roll"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/verifier"
)

const (
	// After the peers have changed, the pause between surveys doubles from surveySoon to surveyEvery.
	surveySoon, surveyEvery = time.Second, 10 * time.Minute
	// surveyPerPeer lengthens that pause beyond 24 named peers. Each of them lists every log, so the
	// traffic would otherwise grow with the square of their number.
	surveyPerPeer = surveyEvery / 24
	// watchEvery is how often the Keeper checks whether the peers have changed.
	watchEvery = 250 * time.Millisecond
	// requestTimeout bounds reading one list, comparing two checkpoints, or looking up one key.
	requestTimeout = 10 * time.Second
)

// Evidence is what a Keeper decides by. Store and Keys are required.
type Evidence struct {
	Store *store.Store
	Keys  verifier.KeySource
	// Quorum is how many named peers must vouch for a log. Default and minimum: 2.
	Quorum int
	// Revoked reports whether a key was revoked, which overrides what its domain publishes. It may be nil.
	Revoked func(domain, fingerprint string) bool
	// AcceptGaps has, by origin, the size up to which copies without enough evidence are not reported as missing.
	AcceptGaps map[string]uint64
}

// Puller updates a mirror from a peer. [*mirror.Mirror] implements it.
type Puller interface {
	PullWithin(ctx context.Context, from peers.Peer, origin protocol.Origin, to uint64,
		patience time.Duration) (planner.PullResult, error)
}

// Options configure a Keeper. All of them are required.
type Options struct {
	Evidence
	Origin   protocol.Origin    // of the local log
	Key      ed25519.PrivateKey // the node key; nil for a node without a domain
	Registry *peers.Registry
	Client   *peers.Client
	Mirror   Puller
	Roll     *roll.Roll
	Coverage Coverage
	Now      func() time.Time
	Logger   *slog.Logger
}

// MissingLog is a log that this node knows of and does not hold, or holds only in part. The names
// of its fields are stored.
type MissingLog struct {
	Origin string
	Size   uint64 // the most entries that a peer lists; 0 if no peer lists the log
	Held   uint64
	// Wanted is false for the log of a running node that is not a peer.
	Wanted bool
	Reason string   // a sentence for the operator
	Peers  []string // the domains of the peers that list the log or wrote it
}

// Keeper lists, surveys and fetches logs. It is safe for concurrent use.
type Keeper struct {
	o   Options
	own ownList

	// Owned by Run.
	observers *quorum.Electorate      // the named ones, as of the current survey
	lists     map[string]loglist.List // the newest list of each peer that has one, by domain
	taken     map[string][]time.Time  // when logs of peers that are not named were retired, by domain
	recalled  []MissingLog            // the findings of the last run that still stand
	saved     []byte                  // the findings as the store has them

	mu      sync.Mutex
	missing []MissingLog        // owned by mu; replaced, never changed
	follows map[string][]string // owned by mu; the logs that Follows has noted, by the peer's domain
	news    atomic.Bool         // those logs have changed since the last survey

	hasSurveyed atomic.Bool
}

// New returns a Keeper. It sends nothing.
func New(o Options) *Keeper {
	k := &Keeper{
		o: o, lists: make(map[string]loglist.List), taken: make(map[string][]time.Time),
		follows: make(map[string][]string),
	}
	k.recall()
	return k
}

// Run surveys the peers' logs until ctx ends. It must be called once.
func (k *Keeper) Run(ctx context.Context) {
	var surveyed []protocol.Origin
	var due time.Time // by the system's clock, which the pauses follow
	pause := surveySoon
	for wait.For(ctx, watchEvery) {
		var current []protocol.Origin
		for _, p := range k.o.Registry.Admitted() {
			current = append(current, p.Origin)
		}
		if k.news.Swap(false) || !slices.Equal(current, surveyed) {
			surveyed, due, pause = current, time.Time{}, surveySoon
		}
		// A decision waits for the first answer of every named peer, since any of them may know better.
		if time.Now().Before(due) || k.o.Registry.Seeking() {
			continue
		}
		if k.survey(ctx) {
			pause = surveySoon
		}
		k.hasSurveyed.Store(len(current) > 0)
		longest := max(surveyEvery, surveyPerPeer*time.Duration(len(k.o.Registry.Named())))
		due, pause = time.Now().Add(pause), min(2*pause, longest)
	}
}

// HasSurveyed reports whether the last survey had a peer to ask, so that Missing means something.
func (k *Keeper) HasSurveyed() bool { return k.hasSurveyed.Load() }

// Missing returns the logs that the last survey found missing, and that have not arrived since.
func (k *Keeper) Missing() (list []MissingLog) {
	k.mu.Lock()
	defer k.mu.Unlock()
	for _, m := range k.missing {
		if status, held := k.o.Store.LogStatus(m.Origin); held && m.Reason != otherKey {
			if m.Held = status.Processed; m.Held >= m.Size {
				continue
			}
		}
		list = append(list, m)
	}
	return list
}
