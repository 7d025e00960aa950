// Package mirror copies the logs of other nodes and verifies every record in them.
//
// A log is a list of entries {ingestedAt, kind, record} under a checkpoint that its node signed. An
// entry holds the SHA-256 of a record; the record's bytes are its body. A mirror is a prefix of
// another node's log, with the bodies of its records.
//
// # From a hint to a served record
//
// A hint says that a log has grown. The planner answers it with a [Mirror.Pull] from some peer,
// which takes each new record through these steps. Nothing of a step counts before it is proven:
//
//	checkpoint   pull.go     read from the peer, and signed by the log's own key
//	entries      entries.go  appended if they lead to the signed root, or to one proven under it
//	bodies       bodies.go   fetched by hash, from that peer or another
//	signatures   verify.go   checked with the key that the signer's domain publishes, or that a
//	                         quorum of observers saw it publish
//	processing   process.go  stored in log order: held, quarantined, refused or missing
//
// A held record is served from then on. [Mirror.Retry] tries quarantined records again, and
// [Mirror.RetryMissing] looks for missing bodies, and for those that were postponed because they
// exceeded a storage budget (budget.go, postponed.go). [Mirror.FetchUnrelayed] asks a relayed log's own
// node for the bodies that no peer has.
//
// Requests are sized to each peer's pace (portions.go), and an interrupted pull keeps what has
// arrived (interrupted.go).
//
// # Records that depend on others
//
// Issuer records, assertions, revocations and metadata edits count only in the logs of the issuer's
// home node, and each depends on records before it in these logs. The files home*.go verify them
// when they are processed; homeRecords has the rules. Declarations have the rules that the owners of
// their kinds supply, which declarations.go applies in log order.
//
// # Peers that send invalid data
//
// Everything that a peer sends is bounded in size, rate and time. What contradicts a signature or a
// hash is an [InvalidDataError], and only the peer that sent it is avoided. Two signed checkpoints
// that contradict each other are a fork: the proof is kept, and the log is frozen.
// [Mirror.MergeForks] then fetches the records in its other branches.
//
// # Bugs
//
// A panic while a peer's data is parsed or verified holds up only that log, and nobody is blamed for it.
// [Mirror.Bugs] lists such logs, and bugs.go has the details.
//
// # Other entry points
//
// [Mirror.LogStatuses] polls a peer. [Mirror.Confirm] recovers the local log from peers before the
// first write. [Mirror.Fresh] pulls one domain's log for a reader. [Mirror.AddCheckpoint] and
// [Mirror.CollectCosignatures] are the two sides of witnessing (c2sp.org/tlog-witness).
package mirror

import (
	"context"
	"crypto/ed25519"
	"errors"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	lru "github.com/hashicorp/golang-lru/v2"
	"golang.org/x/mod/sumdb/note"

	"mirnode/internal/base/recent"
	"mirnode/internal/format/vindex"
	"mirnode/internal/serving/logs/owner"
	"mirnode/internal/serving/moderation/budget"
	"mirnode/internal/serving/peers"
	"mirnode/internal/serving/trust/roll"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/translog"
	"mirnode/verifier"
)

// Client sends HTTP requests to peers. The context bounds a call's time, and limit the bytes of its
// answer. It is safe for concurrent use. Errors: *peers.StatusError for a status other than 200,
// *peers.TooLargeError past the limit, the context's, and any other error where the peer did not
// answer. With the error of an interrupted answer, it may return the part that has arrived.
type Client interface {
	Get(ctx context.Context, p peers.Peer, path string, limit int64) ([]byte, error)
	Post(ctx context.Context, p peers.Peer, path, contentType string, body []byte, limit int64) ([]byte, error)
}

// Registry lists the peers. It is safe for concurrent use and answers from memory.
type Registry interface {
	roll.Peers

	// Admitted returns the peers whose logs we mirror.
	Admitted() []peers.Peer
	// Peer returns the admitted peer of a domain.
	Peer(domain string) (peers.Peer, bool)
	// OriginKey returns the verifier of an admitted origin's checkpoints, earlier epochs included.
	OriginKey(origin string) (note.Verifier, bool)
	// Away reports whether routine requests should skip a peer that keeps failing.
	Away(domain string) bool
	// Complain records what a peer did wrong although it answers. The text is for the operator.
	Complain(domain string, err error)
	// HeldUp records why a peer's log is not taken although the peer did nothing wrong; nil clears
	// it.
	HeldUp(domain string, err error)
	// Wake has the domain's descriptor read again soon.
	Wake(domain string)

	// Closed reports whether a node has closed. Whoever answers in its name may be the domain's next
	// owner. AllClosed reports that of all named peers.
	Closed(domain string) bool
	AllClosed() bool
	// Retired returns where a log ends, if its node no longer writes it. RetiredKey returns the key
	// of such a log.
	Retired(origin string) (peers.RetiredLog, bool)
	RetiredKey(domain, fingerprint string) (ed25519.PublicKey, bool)
	// RelayedOf returns a domain's log, if the node follows it through its peers.
	RelayedOf(domain string) (peers.RelayedLog, bool)
}

// Verifier verifies records. An error means that there is no verdict: a *protocol.UnreachableError,
// or the context's.
type Verifier interface {
	VerifyBatch(ctx context.Context, claims []*protocol.Claim, p verifier.Policy) []verifier.Outcome
	VerifyStatement(ctx context.Context, s protocol.Statement) (verifier.Verdict, error)
}

// NodeFinder finds the hosts of a domain's nodes: the SRV targets of _mir-node._tcp.{domain}, in
// order of preference.
type NodeFinder interface {
	HomeNodes(ctx context.Context, domain string) ([]string, error)
}

// Own is this node, as far as mirroring needs it.
type Own struct {
	Origin protocol.Origin    // of the local log
	Key    ed25519.PrivateKey // the node key, which signs cosignatures; nil for a node without a domain
}

// keys returns what signs the node's cosignatures and what checks its checkpoints, or nils without a key.
func (o Own) keys(now func() time.Time) (*translog.Cosigner, note.Verifier, error) {
	if o.Key == nil {
		return nil, nil, nil
	}
	cosigner, err := translog.NewCosigner(o.Origin.String(), o.Key, now)
	if err != nil {
		return nil, nil, err
	}
	verifier, err := translog.NewVerifier(o.Origin.String(), o.Key.Public().(ed25519.PublicKey))
	return cosigner, verifier, err
}

// Options configure a Mirror. Store, Verifier, Client, Registry and Own are required; other zero
// fields take their defaults.
type Options struct {
	Store    *store.Store
	Verifier Verifier
	Client   Client
	Registry Registry
	Own      Own
	// Nodes finds a domain's nodes by SRV for Fresh. nil: only a peer of the very domain counts.
	Nodes NodeFinder
	// CheckResolver returns an error while this node's own DNS resolver does not answer. Quarantined
	// records then wait at most a minute. If it is nil, the resolver is assumed to work.
	CheckResolver func(ctx context.Context) error
	// Declarations checks the declarations in mirrored logs. nil: they stay in quarantine.
	Declarations DeclarationChecker
	// Blocks has the domains and issuers whose records are skipped. nil: there are none.
	Blocks Blocks
	// Times decides when entries were logged. nil: every log's own times count.
	Times LogTimes
	// KeyEnds says when keys were revoked or withdrawn. nil: none is known to be.
	KeyEnds KeyEnds
	// Ledger has the storage budgets. A record that exceeds one is postponed. nil: there are none.
	Ledger *budget.Ledger
	// TrustErasures are the domains of nodes whose erasure notices count for any domain's records.
	TrustErasures []string
	// ErasureRequests keeps out the claims that their domains have erased. It may be nil.
	ErasureRequests ErasureRequests
	// KeyAges limits the erasure notices of young keys. If it is nil, only the age of their log does.
	KeyAges KeyAges
	// ErasureDelay is how long the notice of a claim's own domain waits before it is applied.
	ErasureDelay time.Duration
	// Selection says which claims of other nodes' logs are kept. nil: all.
	Selection Selection
	// Quorum is how many distinct observers must have seen a key that its domain does not publish
	// now. Default and minimum: 2.
	Quorum int
	// Continues says that this process saw the local log take entries a moment ago. The first Confirm
	// then asks all peers, and needs no answer.
	Continues bool
	// Restored says that the store comes from a backup, so a clean stop that it records does not count.
	Restored bool
	Limits   Limits
	Now      func() time.Time // default time.Now
	Logger   *slog.Logger     // default: silent
}

// Mirror keeps the mirrors of other nodes' logs up to date. It is safe for concurrent use; pulls of
// one log run one at a time.
type Mirror struct {
	store    *store.Store
	verifier Verifier
	client   Client
	registry Registry
	nodes    NodeFinder
	own      Own
	ownKey   note.Verifier      // checks checkpoints of our local log
	cosigner *translog.Cosigner // signs what we mirror
	trusted  map[string]bool    // nodes whose erasures count for any domain
	quorum   int
	roll     *roll.Roll
	limits   Limits
	now      func() time.Time
	log      *slog.Logger

	selection Selection

	refusedIssuers sync.Map // by domain, the error for the last issuer's record that was refused in its logs

	declarations DeclarationChecker
	blocks       Blocks
	times        LogTimes
	keyEnds      KeyEnds
	keyAges      KeyAges
	requests     ErasureRequests
	erasureDelay time.Duration

	continues bool     // Options.Continues, until it is used; guarded by the lock of the local log
	lastStop  stopKind // guarded by the lock of the local log
	intact    bool     // guarded likewise; that log holds all that this machine has signed, and was not restored

	origins originLocks
	// homeLocks are by domain. The holder verifies and processes the records of that home's logs
	// that depend on earlier ones.
	homeLocks originLocks
	extra     chan struct{}      // tokens: batches beyond the first of a pull
	verifying chan struct{}      // tokens: batches that are being verified
	budgets   budgets            // for entries
	ledger    *budget.Ledger     // for bodies
	observed  *verifier.Verifier // verifies with keys that a quorum observed
	fresh     freshCalls
	witness   witnessState
	collect   collectState
	notices   notices
	slow      pauses // the peers that are not asked for missing bodies
	repairs   repairState
	clock     latestTime
	resolver  resolverHealth
	lastCheck reconsidered
	shelf     shelf
	ahead     aheadCheckpoints
	future    sync.Map // a futureEntry for each origin: see EndsInFuture
	signed    signedSizes
	heldBack  heldBackLogs
	merges    merges
	bugs      metBugs
	unrelayed sync.Map // the domains for which LacksUnrelayed is true
	// retrying holds a token from reading a list of missing bodies until their outcomes are stored.
	retrying chan struct{}
	// owners has the issuer of each missing issuer record, and unexplained the logs whose peers could not
	// name one. See homeowners.go.
	owners      recent.Cache[positionName, vindex.Key]
	unexplained pauses
	noTail      recent.Cache[string, time.Time] // by domain: when the peer lacked that route

	history          historyRequests
	postponedShare   atomic.Int64 // see retryPostponed
	postponedNotices postponedNotices

	entryPortions, bodyPortions *portions
	spare                       recent.Cache[spareKey, protocol.Record] // see interrupted.go
}

// New makes a Mirror. It returns an error for invalid options, or when the store cannot be read.
func New(o Options) (*Mirror, error) {
	switch {
	case o.Store == nil || o.Verifier == nil || o.Client == nil || o.Registry == nil:
		return nil, errors.New("a mirror needs a store, a verifier, a client and a peer registry")
	case len(o.Own.Key) != ed25519.PrivateKeySize && o.Own.Origin.Domain != owner.Nobody:
		return nil, errors.New("a mirror needs the node's key")
	case o.Quorum != 0 && o.Quorum < 2:
		return nil, errors.New("a quorum must be at least 2 observers, so that one lying observer is not enough")
	}
	if o.Now == nil {
		o.Now = time.Now
	}
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
	if o.Quorum == 0 {
		o.Quorum = DefaultQuorum
	}
	cosigner, ownKey, err := o.Own.keys(o.Now)
	if err != nil {
		return nil, err
	}
	m := &Mirror{
		store: o.Store, verifier: o.Verifier, client: o.Client, registry: o.Registry, nodes: o.Nodes, own: o.Own,
		ownKey: ownKey, cosigner: cosigner, declarations: o.Declarations, times: o.Times, keyEnds: o.KeyEnds,
		ledger:  o.Ledger,
		trusted: make(map[string]bool), continues: o.Continues, blocks: o.Blocks,
		requests: o.ErasureRequests, erasureDelay: o.ErasureDelay, keyAges: o.KeyAges,
		selection: o.Selection,
		resolver:  resolverHealth{check: o.CheckResolver},
		quorum:    o.Quorum, limits: o.Limits.withDefaults(), now: o.Now, log: o.Logger,
		extra: make(chan struct{}, extraBatches), verifying: make(chan struct{}, maxVerifying),
		retrying: make(chan struct{}, 1),
	}
	for _, domain := range o.TrustErasures {
		m.trusted[domain] = true
	}
	if err := errors.Join(m.notices.load(o.Store), m.postponedNotices.load(o.Store), m.openRoll()); err != nil {
		return nil, err
	}
	m.lastCheck.observers = m.electorate()
	m.noTail, _ = lru.New[string, time.Time](store.MaxMirrors) // it fails only for a size below 1
	m.owners, _ = lru.New[positionName, vindex.Key](store.MaxMissing)
	m.spare, _ = lru.New[spareKey, protocol.Record](maxSpare)
	m.entryPortions = newPortions(rangeEntries, smallRange, rangeEntries)
	m.bodyPortions = newPortions(firstBatch, smallBatch, batchBodies)
	if err := m.recallStop(o.Restored); err != nil {
		return nil, err
	}
	m.budgets.init(&m.limits)
	m.recallUnrelayed()
	m.observed = verifier.New(observedSource{}, verifier.Options{ExpandedKeys: 64, Now: o.Now})
	return m, m.checkCheckpoints(context.Background())
}

// key returns the verifier of an origin's checkpoints, the local log's included.
func (m *Mirror) key(origin string) (note.Verifier, bool) {
	if origin == m.own.Origin.String() {
		return m.ownKey, m.ownKey != nil
	}
	return m.registry.OriginKey(origin)
}
