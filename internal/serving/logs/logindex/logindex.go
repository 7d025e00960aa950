// Package logindex keeps the verifiable index (see package vindex) of every log that a node holds,
// and proves answers with it.
//
// The index is derived data, and no write waits for it. Each log takes these steps in the background:
//
//  1. The entries that the store has processed are scanned, and each that the index covers becomes a
//     row with its keys (scan.go). If the store lacks a body, the peers are asked for it, and failing
//     that for its keys (peers.go).
//  2. The rows are saved in log.db (rows.go), so a start reads no bodies, and a record keeps its keys
//     after its body has been purged. A crash loses only rows that are scanned again.
//  3. A head is found (heads.go). The node signs those of its own logs, and asks its peers for the
//     others (poll.go). They send only what has changed (changes.go).
//  4. The rows up to the head's size are added to a tree, most of which is in scratch files. The
//     tree therefore always belongs to one head, however far the log has grown since.
//  5. A mirror compares the roots. If they are equal, it signs a check and serves proofs (prove.go).
//     If not, it keeps the signed statement as a fault (faults.go).
//
// On a shared database each process has its own trees, and only the leader talks to peers (follow.go).
package logindex

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	lru "github.com/hashicorp/golang-lru/v2"
	"golang.org/x/mod/sumdb/note"

	"mirnode/client"
	"mirnode/internal/base/mapped"
	"mirnode/internal/base/recent"
	"mirnode/internal/base/wait"
	"mirnode/internal/format/vindex"
	"mirnode/internal/serving/view"
	"mirnode/protocol"
	"mirnode/store"
)

const (
	// DefaultHeartbeat is how often an idle log's head is signed again.
	DefaultHeartbeat = 30 * time.Second
	// DefaultRootEvery is the least time between two entries of the kind index-root.
	DefaultRootEvery = 10 * time.Minute

	tick      = 200 * time.Millisecond // between two looks at the logs
	saveEvery = 10 * time.Second       // for the rows and the head of a log that changes
	// saveHeartbeatEvery is for a head that differs from the saved one only in its time.
	saveHeartbeatEvery = time.Hour
	maxPause           = 5 * time.Minute // after repeated failures
	// mirrorWorkers bounds three things separately: the mirrored logs that are indexed at a time, the
	// requests for heads, and the searches for heads that nobody had the last time. Under one bound,
	// the searches for the heads of closed nodes would delay the indexes of all others.
	mirrorWorkers = 8
)

// Options configure a Service. Store and Origin are required.
type Options struct {
	Store  *store.Store
	Origin protocol.Origin // of the local log
	Signer note.Signer     // the key of the local log; nil at a mirror, which signs nothing
	// Folder is where the trees have their scratch files. If it is "", they are wholly in memory.
	Folder string

	// Registry and Client are nil for a node that mirrors nothing.
	Registry Registry
	Client   Client
	// Withheld returns the notice for which a record must not be handed out, or nil. It may be nil.
	Withheld func(kind protocol.Kind, body []byte) *client.Withheld
	// Holders returns the IDs of the issuers that hold a domain. It may be nil.
	Holders func(domain string) []string
	// Blocks returns the blocks because of which the store may lack records of an issuer. It may be nil.
	Blocks func(ctx context.Context, issuer string) ([]client.Block, error)

	// Shared is set if several processes share the store, and Follower in those that do not lead.
	// A follower has neither Registry nor Client. See follow.go.
	Shared, Follower bool

	Heartbeat time.Duration    // zero means DefaultHeartbeat
	RootEvery time.Duration    // zero means DefaultRootEvery
	Now       func() time.Time // the time in heads; nil means time.Now
	Logger    *slog.Logger     // nil means silence
}

// Service has the indexes of all logs. It is safe for concurrent use.
type Service struct {
	o      Options
	folder *mapped.Folder // may be nil

	adding sync.Mutex
	logs   atomic.Pointer[[]*log] // sorted by origin; replaced, never changed
	saved  map[string]savedState  // as it was at the start

	versions   versions
	selections recent.Cache[question, asked]
	issuers    recent.Cache[vindex.Hash, *protocol.Issuer] // parsed records, by their hashes
}

// log is the index of one log.
type log struct {
	origin protocol.Origin
	name   string
	own    bool // it is this node's, under the current key or an earlier one
	// succeeded is the epoch of the latest log of the same node that the store holds.
	succeeded  atomic.Int64
	queued     atomic.Bool  // a request for its head is waiting or under way
	assertions atomic.Int64 // in the tree

	// turn has a token while somebody works on the log, and guards the fields up to mu.
	turn       chan struct{}
	loaded     bool
	scanned    uint64       // the number of entries that have been turned into rows
	applied    uint64       // the number of entries whose rows are in the tree
	pending    []row        // the rows between these two
	borrowed   bool         // the tree has keys that a peer has stated
	distrust   bool         // the next load must forget such keys
	logged     vindex.Hash  // the root in the latest index-root entry
	rootDue    time.Time    // when the next such entry may be written
	savedAt    time.Time    // when the rows and the head were last saved
	savedHead  *vindex.Head // nil if there is none
	announced  savedState   // as followers were last told
	askedSize  uint64       // the size of the log when its head was last asked for
	asking     backoff
	failing    backoff
	source     int       // counts through the peers that are asked besides the origin
	searchedAt time.Time // when those peers last had no newer head
	lostAt     time.Time // when the first of those searches in a row ended; zero while the head can be had
	accusedAt  time.Time // when a fault that a peer reported was last examined

	// mu guards the rest. Only the holder of the turn changes the tree, the head and the rows.
	mu      sync.RWMutex
	tree    vindex.Tree
	head    *vindex.Head // the tree's; nil while the tree belongs to none
	note    string       // of head
	signer  int          // the epoch of the key that has signed head
	checks  []string     // of head; replaced, never changed
	offers  []offer      // heads that wait: the oldest and the latest
	accused *vindex.Head // a head that a peer reports as wrong
	fault   *fault
	led     *offer // at a follower, the head of an own log that the leader has announced
	unsaved []row
	stored  uint64 // the number of entries whose rows are saved; after a start it may exceed scanned

	deliveredAt time.Time // when a poll last brought a newer head
}

// backoff spaces attempts by the machine's monotonic clock.
type backoff struct {
	last  time.Time
	pause time.Duration
}

func (b *backoff) due() bool { return time.Since(b.last) >= b.pause }

// note records an attempt and doubles the pause before the next.
func (b *backoff) note(most time.Duration) {
	b.last, b.pause = time.Now(), min(max(2*b.pause, tick), most)
}

// New returns a service that proves nothing until [Service.Run] has read the saved rows.
// The caller must close it.
func New(o Options) (*Service, error) {
	o.Heartbeat, o.RootEvery = cmp.Or(o.Heartbeat, DefaultHeartbeat), cmp.Or(o.RootEvery, DefaultRootEvery)
	if o.Now == nil {
		o.Now = time.Now
	}
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
	s := &Service{o: o}
	if o.Folder != "" {
		s.folder = &mapped.Folder{Path: o.Folder, Logger: o.Logger, Scattered: true}
	}
	s.logs.Store(new([]*log))
	s.selections, _ = lru.New[question, asked](maxSelections) // it fails only for a size below 1
	s.issuers, _ = lru.New[vindex.Hash, *protocol.Issuer](maxParsedIssuers)
	var err error
	if s.saved, err = readSaved(o.Store, stateSpace); err != nil {
		return nil, fmt.Errorf("reading the heads of the index: %w", err)
	}
	s.all()
	if err := s.readAnnounced(); err != nil {
		return nil, fmt.Errorf("reading the heads that the leader has announced: %w", err)
	}
	return s, nil
}

// all returns the logs that the store holds, sorted by origin.
func (s *Service) all() []*log {
	const most = 1 << 16 // far more than a store holds
	if logs := *s.logs.Load(); len(logs) == s.o.Store.LogCount() {
		return logs
	}
	s.adding.Lock()
	defer s.adding.Unlock()
	known := *s.logs.Load()
	logs := slices.Clone(known)
	statuses, _ := s.o.Store.LogStatuses(0, most)
	for i := range statuses {
		if name := statuses[i].Origin; find(known, name) == nil {
			origin, _ := protocol.ParseOrigin(name) // the store has parsed it
			logs = append(logs, &log{
				origin: origin, name: name, turn: make(chan struct{}, 1), fault: s.saved[name].Fault,
				own:     origin.Domain == s.o.Origin.Domain && origin.Epoch <= s.o.Origin.Epoch,
				rootDue: time.Now().Add(s.o.RootEvery), tree: vindex.Tree{Folder: s.folder},
			})
		}
	}
	slices.SortFunc(logs, func(a, b *log) int { return cmp.Compare(a.name, b.name) })
	latest := map[string]int{}
	for _, l := range logs {
		latest[l.origin.Domain] = max(latest[l.origin.Domain], l.origin.Epoch)
	}
	for _, l := range logs {
		l.succeeded.Store(int64(latest[l.origin.Domain]))
	}
	s.logs.Store(&logs)
	return logs
}

func find(logs []*log, origin string) *log {
	compare := func(l *log, name string) int { return cmp.Compare(l.name, name) }
	at, found := slices.BinarySearchFunc(logs, origin, compare)
	if !found {
		return nil
	}
	return logs[at]
}

// Assertions returns how many assertions the index holds. After a start, that grows as the logs are loaded.
func (s *Service) Assertions() (count int64) {
	for _, l := range s.all() {
		count += l.assertions.Load()
	}
	return count
}

// Part runs the service, and passes the leader's heads to followers.
func (s *Service) Part() view.Part {
	return view.Part{
		Follows: view.InSpace(announcedSpace), Follow: view.EachValue(s.takeAnnounced),
		Jobs:  []view.Job{{Step: view.Once(view.Infallible(s.Run))}},
		Close: s.Close,
	}
}

// Close frees the scratch files, after which no log is proved. [Service.Run] must have returned.
// The error is always nil.
func (s *Service) Close() error {
	for _, l := range s.all() {
		l.turn <- struct{}{}
		l.unload()
		<-l.turn
	}
	return nil
}

// Run keeps the indexes up to date until ctx ends, and then saves them.
func (s *Service) Run(ctx context.Context) {
	var working sync.WaitGroup
	working.Go(func() { s.exchange(ctx) })
	slots := make(chan struct{}, mirrorWorkers)
	requests := make(chan struct{}, mirrorWorkers)
	searches := make(chan struct{}, mirrorWorkers)
	for running := true; running; running = wait.For(ctx, tick) {
		for _, l := range s.all() {
			select {
			case l.turn <- struct{}{}:
			default:
				continue
			}
			if s.mustAsk(l) && l.queued.CompareAndSwap(false, true) {
				queue := requests
				if !l.lostAt.IsZero() {
					queue = searches
				}
				working.Go(func() { s.askInTurn(ctx, l, queue) })
			}
			if !l.failing.due() || !s.hasWork(l) {
				<-l.turn
				continue
			}
			working.Go(func() {
				defer func() { <-l.turn }()
				if !l.own { // slow peers must not delay the heartbeat
					slots <- struct{}{}
					defer func() { <-slots }()
				}
				s.noteResult(ctx, l, s.work(ctx, l))
			})
		}
	}
	working.Wait()
	for _, l := range s.all() {
		l.turn <- struct{}{}
		if err := s.save(context.WithoutCancel(ctx), l); err != nil {
			s.o.Logger.Info("the index is not saved, so the next start will redo some of it",
				"log", l.name, "error", err)
		}
		<-l.turn
	}
}

// hasWork spares an idle mirror a goroutine at each tick. The caller has the turn.
func (s *Service) hasWork(l *log) bool {
	status, _ := s.o.Store.LogStatus(l.name)
	l.mu.RLock()
	defer l.mu.RUnlock()
	return l.own || !l.loaded || len(l.offers) > 0 || l.accused != nil || l.mustSave() ||
		l.head != nil && l.scanned < min(status.Processed, l.applied+maxAhead) || s.mustAnnounce(l)
}

// work takes all the steps that are due for a log. The caller has the turn.
func (s *Service) work(ctx context.Context, l *log) error {
	if err := s.load(ctx, l); err != nil {
		return err
	}
	var err error
	if l.own {
		if l.origin == s.o.Origin {
			err = s.o.Store.Refresh() // other processes on a database append claims
		}
		if err == nil {
			err = s.sign(ctx, l)
		}
		if err == nil && !s.o.Follower {
			err = s.logRoot(ctx, l)
		}
	} else {
		err = s.follow(ctx, l)
	}
	if l.mustSave() {
		err = errors.Join(err, s.save(ctx, l))
	}
	return errors.Join(err, s.announce(ctx, l))
}

func (s *Service) noteResult(ctx context.Context, l *log, err error) {
	if err == nil || ctx.Err() != nil {
		l.failing = backoff{}
		return
	}
	const worthAWarning = 10 * time.Second // most failures pass within moments
	before := l.failing.pause
	if l.failing.note(maxPause); before < worthAWarning && l.failing.pause >= worthAWarning {
		s.o.Logger.Warn("the index of a log is falling behind, so its proofs are missing or old",
			"log", l.name, "error", err)
	}
}

// Sync indexes all that the node's own logs have, and saves it. Call it before bodies are purged,
// because nobody else may be able to tell the node their keys afterwards. A nil Service does nothing.
func (s *Service) Sync(ctx context.Context) error {
	if s == nil {
		return nil
	}
	for _, l := range s.all() {
		if !l.own {
			continue
		}
		select {
		case l.turn <- struct{}{}:
		case <-ctx.Done():
			return ctx.Err()
		}
		err := s.load(ctx, l)
		if err == nil {
			err = s.sign(ctx, l)
		}
		if errors.Is(err, errNoKeys) { // an entry that is already lost must not prevent every purge
			err = nil
		}
		err = errors.Join(err, s.save(ctx, l))
		<-l.turn
		if err != nil {
			return fmt.Errorf("indexing %s: %w", l.name, err)
		}
	}
	return nil
}

// freshen lets a reader see the node's latest writes, unless that would take more than a moment.
func (s *Service) freshen(ctx context.Context, l *log) {
	status, _ := s.o.Store.LogStatus(l.name)
	l.mu.RLock()
	current := l.head != nil && l.head.Size == status.Size
	l.mu.RUnlock()
	if current {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, tick)
	defer cancel()
	select {
	case l.turn <- struct{}{}:
	case <-ctx.Done():
		return
	}
	defer func() { <-l.turn }()
	if l.loaded && l.failing.pause == 0 && status.Size <= l.scanned+scanEntries {
		_ = s.sign(ctx, l) // the reader gets the previous head, and Run reports what keeps failing
	}
}
