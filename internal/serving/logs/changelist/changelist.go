// Package changelist keeps the order of a node's list of changes.
//
// It has one rule: a file moves to the end of the list whenever the digest of its answer changes. The
// package does not know why answers change, so it cannot overlook a cause. It looks at a file when a
// record about that file arrives, and it reviews all files in turn, because an answer also depends on
// keys, domains, the operator's decisions and the time (update.go).
//
// Readers see only what has been saved (saved.go). After a crash, the saved digests differ from the
// answers that have changed meanwhile, so the review finds those changes again.
package changelist

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"mirnode/internal/serving/view"
	"mirnode/store"
)

// Answers is what a list needs to know about files. Its methods are never called concurrently.
type Answers interface {
	// Touched reads a bounded number of the records after a sequence. It returns the files that those
	// records are about, and the last sequence that it has read.
	Touched(ctx context.Context, after uint64) (files []Touch, last uint64, err error)
	// Summarise describes the present answer about a file.
	Summarise(ctx context.Context, file [32]byte) (Summary, error)
	// Causes returns a number that changes whenever something happens that may change answers, apart from
	// the records that Touched returns. It only makes the review faster, so it may miss or invent a cause.
	Causes() uint64
}

// Touch says that a record about a file has arrived.
type Touch struct {
	File  [32]byte
	Warns bool // the record may put the file on the list, now or later
}

// Summary stands for the answer about a file.
type Summary struct {
	Digest uint64
	Warns  bool // the answer has a statement that puts the file on the list
}

// Entry is a file's place in the list. Its fields are a stored format.
type Entry struct {
	File   [32]byte
	Digest uint64
	// Revision grows with each change in the list, and is 0 if the file has never been listed. It is at
	// least the time in microseconds, so that a restored node does not use a revision twice.
	Revision uint64
}

// List is the order of one store's changes. It is safe for concurrent use.
type List struct {
	store    *store.Store
	answers  Answers
	now      func() time.Time
	follower bool

	turn     chan struct{} // has a token while somebody updates the list, which guards the next fields
	loaded   bool
	followed uint64 // the last record that has been considered; it may be ahead of the saved one
	causes   uint64 // as of the last update
	reviewed [2]int // the next slot to review among the listed files, and among the others

	eager atomic.Int64 // for how many more updates the review is faster

	mu     sync.RWMutex // a leader writes the next fields only during its turn
	head   head
	chunks [][]Entry
	slots  map[[32]byte]int
}

// New returns the list of a store. It reads nothing yet.
func New(s *store.Store, answers Answers, now func() time.Time) *List {
	return &List{store: s, answers: answers, now: now, turn: make(chan struct{}, 1), slots: map[[32]byte]int{}}
}

// Part declares the list's background work in a process with a role. Call it before any other method.
// Without the part, the list advances only when [List.Update] is called.
func (l *List) Part(role view.Role) view.Part {
	l.follower = role == view.Follower
	return view.Part{
		Load:    func(context.Context) error { return l.load() },
		Follows: view.InSpace(space),
		Follow: func(_ context.Context, changed []store.StateValue) error {
			l.apply(changed)
			return nil
		},
		Jobs: []view.Job{{
			Failure: "cannot update the list of changes, so it will try again", Role: view.Leader,
			Step: l.step, Retry: 10 * time.Second,
		}},
	}
}

// Latest returns the revision of the last change, or 0.
func (l *List) Latest() uint64 {
	l.mu.RLock()
	defer l.mu.RUnlock()
	return l.head.Revision
}

// Files returns how many files the list holds in memory, including those that it does not show yet.
func (l *List) Files() int {
	l.mu.RLock()
	defer l.mu.RUnlock()
	return len(l.slots)
}

// After returns the first files that have changed after a revision, in order. The limit is at least 1.
func (l *List) After(revision uint64, limit int) (first []Entry) {
	l.mu.RLock()
	defer l.mu.RUnlock()
	last := l.head.Revision
	if revision >= last {
		return nil
	}
	for _, chunk := range l.chunks {
		for _, e := range chunk {
			if e.Revision <= revision || e.Revision > last {
				continue
			}
			at, _ := slices.BinarySearchFunc(first, e, byRevision)
			if first = slices.Insert(first, at, e); len(first) > limit {
				first = first[:limit]
				last = first[limit-1].Revision
			}
		}
	}
	return first
}

func byRevision(a, b Entry) int { return cmp.Compare(a.Revision, b.Revision) }
