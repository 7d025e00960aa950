// Package store keeps everything that a node must not lose, in two files of one folder. Below it,
// package kv is the ordered key-value layer, with bbolt as its engine; processes.go has what changes on a database.
//
// log.db is the truth: the records in order of arrival, each under an 8-byte big-endian sequence
// number, as a small binary envelope (package envelope) around the document's bytes as they were
// received. It only grows at its end, which a B+tree of whole pages does fast. index.db is derived
// from it, and may be deleted at any time: it leads from a record's hash, and from a claim's ID,
// subject, domain and type, to sequence numbers. Its keys are random, which a B+tree of whole pages
// does slowly. So they gather in a memtable first, and are flushed later as a sorted run. Until then
// memory answers, and after a crash the missing rest is read from log.db.
//
// Beside the records log.db has logs: the node's local log, and mirrors of other nodes'. A log is a
// list of entries, each of which commits to a record by its hash, and the tiles of the Merkle tree
// over them (package translog). The local log gets an entry for each record that this node takes
// in: record, entry, tree and checkpoint are one transaction, and the answer has a receipt. A
// mirror gets entries whose tree was proved (AppendEntries). Their bodies follow (Process): they
// are verified and served, in quarantine, missing, or refused. A record that several logs have is
// kept once.
//
// A record's body is its document, which an erasure removes, while its entries stay. A note is an
// issuer's own remark on an assertion, which only this node has; a signed note is the text of a
// checkpoint.
//
// All writes pass through one goroutine, the committer. It takes all requests that wait into one
// transaction, syncs it to disk, and only then answers: many callers share one sync, and none waits
// for a timer. Clients' requests come before those of mirrors. append.go has the path of an append
// from top to bottom, and docs/spec/storage.md the formats, the bounds and the reasons.
//
// The formats have packages of their own under internal, each of which explains its bytes: envelope
// for a record, logdb for log.db, logtree for a log's tree, backlog for quarantined and missing
// bodies, and indexkey, index and runs for index.db. internal/format/signedfile has the checkpoints
// outside of the folder. Package scrub finds damage, damage.go decides what follows from it, and
// mend.go and repair.go remove it.
//
// A [Store] is safe for concurrent use.
//
// This package may change in any release, because it is not one of the promised packages that
// docs/reference/versions.md lists.
package store

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/mod/sumdb/note"
	"golang.org/x/sync/semaphore"

	"mirnode/internal/base/deadlink"
	"mirnode/internal/base/mapped"
	"mirnode/internal/format/signedfile"
	"mirnode/protocol"
	"mirnode/store/internal/index"
	"mirnode/store/internal/indexkey"
	"mirnode/store/internal/logdb"
	"mirnode/store/internal/tally"
	"mirnode/store/kv"
)

// Store holds the records of one node. Open opens it, and Close closes it.
type Store struct {
	markers sync.Pool // of the HMAC for mark, because setting its key costs as much as using it

	parsed    parsedRecords
	options   Options
	logger    *slog.Logger
	db        *logdb.File // log.db
	indexKeys indexkey.Hasher

	// queue has the requests for the committer, which is the only goroutine that appends to log.db
	// and to the active memtable.
	queue  chan *request
	queued *semaphore.Weighted // bytes of records that wait or are being written
	// mirrored and mirrorQuota are the same for mirrors, which come second.
	mirrored    chan *request
	mirrorQuota *semaphore.Weighted
	rounds      int // number of transactions; the committer's

	logs logs

	// state guards the memtables' contents, which of them is which, and the index file that goes
	// with them.
	state struct {
		sync.RWMutex
		index.Index
	}
	// writing is held during each transaction of the committer, and by the flush loop to wait for
	// its end.
	writing     sync.Mutex
	flushWanted chan struct{}   // wakes the flush loop, which also rebuilds a damaged index
	flushEarly  *index.Memtable // is flushed even if it is not full; guarded by state
	settled     atomic.Uint64   // how often the flush loop has run out of work
	flushed     chan struct{}   // wakes a committer that waits for room in the active memtable

	// The committer's after Open.
	lastSeq uint64
	lookups index.Batch // memory for transaction.lookUp

	// time of the local log's last entry, Unix milliseconds: time never steps back in the log
	lastIngested atomic.Int64
	signed       *signedfile.File // the committer's after Open

	removalsQueued atomic.Bool // false only if the queues of privateremovals.go are empty

	identifying sync.Mutex // held while damaged records are identified
	mending     struct {
		sync.Mutex
		tried map[uint64]bool // the damaged records that cannot be mended without their documents
	}

	readers   readers
	kept      *tally.Cache
	codes     codeIndex
	headings  headingCache
	committed chan struct{} // see Committed

	sharing sharing
	ids     *index.Filter // nil in files
	// keys is a filter of the index keys on disk. It is nil until keysWanted is signalled: see filterKeys.
	keys       atomic.Pointer[index.Filter]
	keysWanted chan struct{}

	fault  faults
	counts counters

	quit     chan struct{} // closed by Close
	closing  sync.Once
	stopped  chan struct{} // closed when the committer has answered all requests
	routines sync.WaitGroup
	closeErr error
}

// Open opens or creates the store in the folder dir, and brings index.db up to date with log.db.
// It rebuilds an index that is missing or damaged. The folder is created with mode 0700 and the
// files with 0600. Errors: ErrLocked if another process has the store open, ErrNewerFormat if a
// later version wrote it, *CorruptError if log.db is damaged.
func Open(dir string, options Options) (*Store, error) {
	options, err := options.withDefaults()
	if err != nil {
		return nil, err
	}
	if err := cmp.Or(deadlink.Check(dir), os.MkdirAll(dir, 0o700)); err != nil {
		return nil, fmt.Errorf("creating the store's folder: %w", err)
	}
	path := filepath.Join(dir, logdb.Name)
	db, err := logdb.Open(path, options.logOptions())
	if err != nil {
		return nil, logdb.Advised(path, err)
	}
	s := &Store{
		options:     options,
		logger:      options.Logger,
		db:          db,
		parsed:      newParsedRecords(),
		indexKeys:   indexkey.NewHasher(db.Identity),
		queue:       make(chan *request, options.QueueRequests),
		queued:      semaphore.NewWeighted(options.QueueBytes),
		mirrored:    make(chan *request, mirrorRequests),
		mirrorQuota: semaphore.NewWeighted(options.QueueBytes),
		flushWanted: make(chan struct{}, 1),
		keysWanted:  make(chan struct{}, 1),
		flushed:     make(chan struct{}, 1),
		kept:        tally.NewCache(),
		committed:   make(chan struct{}, 1),
		quit:        make(chan struct{}),
		stopped:     make(chan struct{}),
	}
	s.fault.changed = make(chan struct{}, 1)
	s.logs.init(options.Logger)
	s.codes.open(&mapped.Folder{Path: dir, Logger: options.Logger})
	if options.Shared != nil {
		s.readers.Pause() // others write too
	}
	s.signed = &signedfile.File{}
	if err := s.start(dir); err != nil {
		return nil, errors.Join(logdb.Advised(path, err), s.signed.Close(), s.db.Close())
	}
	return s, nil
}

// start reads where log.db ends, opens the index, brings it up to date, and starts the goroutines.
func (s *Store) start(dir string) error {
	began := time.Now()
	if err := s.noteCleared(); err != nil { // first, so that no change after the end is missed
		return err
	}
	if err := s.repair(); err != nil {
		return err
	}
	end, err := s.db.Extent()
	if err != nil {
		return err
	}
	s.setEnd(end)
	if err := s.noteQueuedRemovals(); err != nil {
		return err
	}
	if s.options.Shared != nil && end.Seq <= index.MaxFiltered {
		s.ids = new(index.Filter)
	}
	// The index comes first: it knows whether log.db is an older copy, which must not be written
	// to.
	file, err := index.Open(s.db, end.Seq, s.indexOptions(dir))
	if err != nil {
		return err
	}
	caughtUp, err := s.load(file)
	if errors.Is(err, ErrIndexing) && !s.options.follower() { // catching up has met a damaged block
		_ = file.Close() // it is discarded
		if file, err = file.Replace(end.Seq); err != nil {
			return err
		}
		caughtUp, err = s.catchUp(file)
	}
	if err != nil {
		return errors.Join(err, file.Close())
	}
	s.db.Views = &s.readers
	s.logger.Info("store open", "records", end.Seq, "erased", end.Erased, "caught_up", caughtUp, "took",
		time.Since(began).Round(time.Millisecond))
	s.routines.Add(3)
	go s.commitLoop()
	go s.mendLoop()
	go s.flushLoop()
	s.routines.Go(func() { s.signed.SyncLoop(s.quit) })
	s.routines.Go(s.filterKeys)
	s.routines.Go(func() { file.ReadAhead(s.stopping) })
	if s.ids != nil {
		s.routines.Go(func() { s.ids.Fill(s.index, s.options.ProbeInterval, s.quit) })
	}
	if err := s.recallSigned(noContext); err != nil {
		close(s.quit)
		s.routines.Wait()
		return errors.Join(err, s.index().Close())
	}
	if s.options.follower() {
		return nil
	}
	if err := s.moveOlderRuns(noContext); err != nil { // a full disk must not prevent a start
		s.logger.Warn("the runs of events from an earlier release cannot be undone until the next start", "error", err)
	}
	return nil
}

func (o *Options) logOptions() logdb.Options {
	options := logdb.Options{Logger: o.Logger, LockTimeout: o.LockTimeout, Follower: o.follower()}
	if o.Shared != nil {
		options.Shared = o.Shared.DB("log")
	}
	return options
}

func (s *Store) indexOptions(dir string) index.Options {
	options := index.Options{
		Dir: dir, Logger: s.logger, LockTimeout: s.options.LockTimeout, FlushRecords: s.options.FlushClaims,
	}
	if shared := s.options.Shared; shared != nil {
		options.Shared = func() kv.DB { return shared.DB("index") }
		if !shared.Follower {
			options.Clear = shared.clearIndex
		}
	}
	return options
}

// load reads the logs, and the records that the index lacks. It returns the number of these.
func (s *Store) load(file *index.File) (caughtUp uint64, err error) {
	if err := s.loadLogs(); err != nil {
		return 0, err
	}
	if err := s.checkLogs(); err != nil {
		return 0, err
	}
	if err := s.openLocalLog(); err != nil {
		return 0, err
	}
	if local := s.logs.local.Load(); local != nil {
		s.logs.latest = s.latestKnown(local.origin)
	}
	return s.catchUp(file)
}

// Close closes the store. It finishes and answers requests that are being written, and answers
// those that wait with ErrClosed. It flushes the index keys in memory if there are many, and leaves
// an unfinished merge to the next start. Close waits for reads in flight. A second call does nothing
// and returns the same error.
func (s *Store) Close() error {
	s.closing.Do(func() {
		close(s.quit)
		s.routines.Wait()
		s.writing.Lock() // for a Refresh
		defer s.writing.Unlock()
		s.readers.end()
		s.codes.close()
		s.flushAtClose()
		s.noteReach()
		s.closeErr = errors.Join(s.signed.Close(), s.index().Close(), s.db.Close())
	})
	return s.closeErr
}

// noteReach writes into the index how far log.db goes, so that the next start notices an older
// log.db.
func (s *Store) noteReach() {
	file := s.index()
	if s.db.Healthy() != nil || file.Healthy() != nil || s.lastSeq == 0 || s.options.Shared != nil {
		return
	}
	if err := file.SetReach(s.lastSeq); err != nil {
		s.logger.Warn("the high-water mark of the index could not be written", "error", err)
	}
}

// counters are the figures of Stats. Each is changed by the goroutine that does the work.
type counters struct {
	lastSeq, erased, statements        atomic.Uint64
	commits, committed                 atomic.Uint64
	batchSizes                         [len(BatchBounds) + 1]atomic.Uint64
	flushes, flushedClaims, flushSlice atomic.Uint64
	lastFlush, slowed                  atomic.Int64
}

// Options tune a store. The zero value is right for a node; each zero field takes its default.
type Options struct {
	// Log is the local log. Nil: there is none, and records get no entries and no receipts.
	Log *LogOptions
	// CheckLogs gets the logs in the order in which they were created, before the local log is opened.
	// Its error ends Open. It must not call the store. Nil: any logs are accepted.
	CheckLogs func([]LogStatus) error
	// Shared puts the store into a database. Nil: it is in files.
	Shared *SharedOptions
	// Logger gets a line for opening, rebuilding, read-only mode and damage. Default: nothing is
	// logged.
	Logger *slog.Logger
	// Now is the clock that ingestedAt is read from. Default: time.Now.
	Now func() time.Time
	// Learned is called with each issuer record that is newly held, from this node or a mirror, in
	// order of arrival, when it is safe on disk and readable. It is called with observations and
	// declarations too, also with those of other processes, and again when one of them is mended or
	// a further log names a declaration. It must neither block nor call the store. Nil: nothing is
	// called.
	Learned func(protocol.Record)
	// MayEnd decides whether a revocation or a successor ends an assertion. It is called while the
	// assertion is read, so it must neither wait nor call the store, and must not keep its arguments.
	// Nil: all of them do.
	MayEnd func(*AssertionState, Ending) bool
	// LoggedAt returns when an entry was logged, which is later than its log says if the log is known to
	// have backdated it. It is called as MayEnd is. Nil: all logs are believed.
	LoggedAt func(LogPosition) time.Time
	// BelievedAt returns when an issuer's home logged an entry, as far as that decides whether a key had
	// ended. It is called as MayEnd is. Nil: all logs are believed.
	BelievedAt func(LogPosition) time.Time
	// Unheard reports whether an entry lies beyond the part of an observer's logs that counts, so that
	// Observed leaves it out. It is called as MayEnd is. Nil: all entries count.
	Unheard func(observer string, p LogPosition) bool
	// Direct decides which direct revocations count. Nil: all of them do.
	Direct DirectJudge
	// Left returns the move by which an issuer has left an ID, or nil. What the ID's home has logged
	// since then amends nothing. It is called as MayEnd is. Nil: no issuer has moved.
	Left func(issuer []byte) *protocol.Move
	// Erased is called after a claim was erased, with its record hash. Its error becomes
	// that of the erasure, which stays. It may call the store. Nil: nothing is called.
	Erased func(ctx context.Context, record [32]byte, trace ErasureTrace) error
	// UserErased reports whether a request to erase the claim's subject covers the claim's time, so that
	// its erasure needs no [ErasedTime]. It is called as MayEnd is. Nil: no request does.
	UserErased func(*protocol.Claim) bool
	// Relearning is called before entries that peers return are added to the local log. An error
	// keeps them out. It may call the store. Nil: nothing is called.
	Relearning func(ctx context.Context) error
	// FlushClaims is how many claims gather in memory before their index keys are written to disk.
	// At worst four times as many are there, of about 230 bytes each.
	// Default 200,000; at least 16.
	FlushClaims int
	// QueueRequests bounds the append calls that wait. Default 1,024.
	QueueRequests int
	// QueueBytes bounds the record bytes that wait or are being written; further callers wait for
	// room. Mirrors have as many again. Default 64 MiB.
	QueueBytes int64
	// ScanKeys bounds the index keys that one Find reads before it returns what it has, with a
	// cursor. It also bounds the records whose content codes are loaded in one step. Default 10,000.
	ScanKeys int
	// LockTimeout is how long Open waits for another process to close the store. Default 2 s.
	LockTimeout time.Duration
	// ProbeInterval is how often a store in read-only mode tries to write again. Default 5 s.
	ProbeInterval time.Duration

	// acceptLoss is told of each damaged part of the state that the start gives up. Nil: the start fails.
	acceptLoss func(what string)
}

// LogOptions are the options of the local log.
type LogOptions struct {
	// Origin is the log's name. With another epoch than before the store begins another log, and
	// keeps the earlier one.
	Origin protocol.Origin
	// Signer signs the log's checkpoints; its name is the origin's.
	Signer note.Signer
	// Confirm keeps the log closed until Store.StartWriting, so that a node that was restored from
	// an older backup can fetch its own longer log from its peers first.
	Confirm bool
	// SignedFile is where the last signed checkpoint is kept outside of the store's folder, so that
	// an older copy of the folder is noticed. "": nowhere.
	SignedFile string
	// MaxAhead is how far in the future the log's last entry may lie. While it is further ahead,
	// the log takes no entries. Zero: there is no bound.
	MaxAhead time.Duration
	// Ready returns why the log must take no entries now, beyond what the store knows. Nil: there
	// is nothing else. It is called with each commit, and must not block.
	Ready func() error
	// Held returns why this process must not write the log at all, as a copy of a running node must not. Its
	// error goes before every other reason. It may be nil, and must not block.
	Held func() error
}

const (
	// MaxBatch is the most claims that one AppendClaims takes.
	MaxBatch = 10_000
	// MaxAppendRecords is the most records that one AppendRecords takes.
	MaxAppendRecords = 16
	// DefaultLimit is how many records a page has if the query does not say.
	DefaultLimit = 50
	// MaxLimit is the most records of a page.
	MaxLimit = 1_000

	minFlushClaims = 16
	// mirrorRequests bounds the requests of mirrors that wait.
	mirrorRequests = 256
	// maxCommitClaims and maxCommitBytes bound what is gathered into one transaction. A single
	// larger request still fits alone.
	maxCommitClaims = 4_096
	maxCommitBytes  = 16 << 20
)

func (o Options) withDefaults() (Options, error) {
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
	if o.Now == nil {
		o.Now = time.Now
	}
	setDefault(&o.FlushClaims, 200_000)
	setDefault(&o.QueueRequests, 1_024)
	setDefault(&o.QueueBytes, 64<<20)
	setDefault(&o.ScanKeys, 10_000)
	setDefault(&o.LockTimeout, 2*time.Second)
	setDefault(&o.ProbeInterval, 5*time.Second)
	switch {
	case o.FlushClaims < minFlushClaims:
		return o, fmt.Errorf("store: FlushClaims is %d, must be at least %d", o.FlushClaims, minFlushClaims)
	case o.QueueRequests < 0 || o.QueueBytes < 0 || o.ScanKeys < 0 || o.LockTimeout < 0 || o.ProbeInterval < 0:
		return o, fmt.Errorf("store: options must not be negative")
	}
	return o, nil
}

func beUint64(b []byte) uint64 { return binary.BigEndian.Uint64(b) }

func setDefault[T comparable](field *T, value T) {
	*field = cmp.Or(*field, value)
}

func (s *Store) setEnd(end logdb.Extent) {
	s.lastSeq = end.Seq
	s.counts.lastSeq.Store(end.Seq)
	s.counts.erased.Store(end.Erased)
	s.counts.statements.Store(end.Statements)
	s.logs.tombstones.Store(end.Tombstones)
}
