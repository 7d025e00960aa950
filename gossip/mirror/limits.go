package mirror

import (
	"time"

	"mirnode/store"
)

// Bounds of what is taken from a peer. They hold for every peer, far above what an honest one
// sends.
const (
	// MaxPullEntries bounds the entries that one Pull takes.
	MaxPullEntries = 16_384
	// rangeEntries bounds the entries of one request. Servers return no more.
	rangeEntries = 4_096
	// smallRange is the fewest entries that a slow peer is asked for while it answers at all.
	smallRange = 64
	// maxRanges bounds the requests for entries in one Pull. The next Pull asks on.
	maxRanges = 32
	// maxRangeBytes bounds an answer of entries: each is a line of at most 192 bytes and a newline.
	maxRangeBytes = rangeEntries * 193
	// batchBodies bounds the records that are fetched, verified and processed together. A peer's
	// first batches have firstBatch records, and later ones follow its pace; see portions.
	batchBodies = 512
	firstBatch  = TailEntries
	smallBatch  = 16
	// startBatchesFor is how long a Pull starts further batches. It then ends in good order, before
	// its caller's time is up, and the next Pull continues.
	startBatchesFor = 90 * time.Second
	// bodiesAhead is how many such batches one Pull works on at once, so that a distant peer's
	// round trips overlap. Beyond the first batch of each Pull there are at most extraBatches. A
	// batch takes about 1 MB, and 30 MB if all its records have the maximum size.
	bodiesAhead  = 4
	extraBatches = 12
	// maxVerifying bounds the batches that are verified at once, one of each Pull. Records of
	// made-up domains in peers' logs must leave look-ups for local clients.
	maxVerifying = 8
	// maxBodiesBytes bounds an answer of bodies: a server stops after the line that passes 8 MiB.
	maxBodiesBytes = 8<<20 + maxBodyLine
	// maxBodyLine bounds one body as a line of JSON: 16 KiB, where escaping takes up to six bytes
	// for one, and the hash and kind.
	maxBodyLine = 6*16<<10 + 512
	// maxLogs bounds the logs of one answer to a poll, and maxLogPages the answers of one poll.
	maxLogs      = 256
	maxLogPages  = 4
	maxLogsBytes = 2 << 20
	// maxForks bounds the fork proofs that are read of one answer.
	maxForks      = 64
	maxForksBytes = 4 << 20
	// maxSources bounds the further peers that are asked for bodies which one peer lacks.
	maxSources = 3
	// maxCursor bounds a peer's cursor, which is kept and sent back.
	maxCursor = 256
	// retryPatience is how many times longer than in a Pull a domain may take to answer in a Retry.
	retryPatience = 5
)

// Defaults of Limits and of Options.Quorum.
const (
	DefaultQuorum            = 2
	DefaultCallTimeout       = 20 * time.Second
	DefaultVerifyTimeout     = 2 * time.Second
	DefaultAhead             = 5 * time.Minute
	DefaultEntriesPerSecond  = 20_000
	DefaultEntriesPerDay     = 10_000_000
	DefaultFreshTimeout      = 2 * time.Second
	DefaultConfirmPatience   = 10 * time.Second
	DefaultCollectEvery      = 5 * time.Second
	DefaultQuarantineBackoff = 10 * time.Second
	DefaultMissingBackoff    = time.Second
)

// Limits tune a Mirror. Each zero field takes its default.
type Limits struct {
	// CallTimeout bounds one request to a peer, with its whole answer.
	CallTimeout time.Duration
	// VerifyTimeout bounds the verification of one batch, since some of its domains may not answer.
	// Records without a verdict by then are quarantined, and tried again a second later with
	// five times as much time.
	VerifyTimeout time.Duration
	// Ahead is how far an entry's ingestedAt may lie in the future.
	Ahead time.Duration
	// EntriesPerSecond and EntriesPerDay bound what is taken of all logs of one domain together, so
	// that a flood slows only that domain. A refused record costs as much as eight entries.
	EntriesPerSecond, EntriesPerDay int
	// FreshTimeout bounds Fresh.
	FreshTimeout time.Duration
	// ConfirmPatience is how long Confirm waits for slower peers when too few have answered.
	ConfirmPatience time.Duration
	// CollectEvery is the minimum time between two rounds of collecting cosignatures.
	CollectEvery time.Duration
	// QuarantineBackoff is the wait before a quarantined record is first tried again. It doubles,
	// up to six hours. If the record's domain did not answer, the waits begin with store.QuickRetry.
	QuarantineBackoff time.Duration
	// MissingBackoff is the wait before a missing body is asked for again. It grows fourfold, up to
	// a day.
	MissingBackoff time.Duration
	// AssertionsOfHome bounds the assertions of one home about one artifact. The default and the
	// maximum is store.MaxKeptOfHome. Only tests lower it, since all nodes have to agree.
	AssertionsOfHome int
}

func (l Limits) withDefaults() Limits {
	setDefault(&l.CallTimeout, DefaultCallTimeout)
	setDefault(&l.VerifyTimeout, DefaultVerifyTimeout)
	setDefault(&l.Ahead, DefaultAhead)
	setDefault(&l.EntriesPerSecond, DefaultEntriesPerSecond)
	setDefault(&l.EntriesPerDay, DefaultEntriesPerDay)
	setDefault(&l.FreshTimeout, DefaultFreshTimeout)
	setDefault(&l.ConfirmPatience, DefaultConfirmPatience)
	setDefault(&l.CollectEvery, DefaultCollectEvery)
	setDefault(&l.QuarantineBackoff, DefaultQuarantineBackoff)
	setDefault(&l.MissingBackoff, DefaultMissingBackoff)
	setDefault(&l.AssertionsOfHome, store.MaxKeptOfHome)
	return l
}

func setDefault[T int | time.Duration](limit *T, value T) {
	if *limit <= 0 {
		*limit = value
	}
}
