package mirror

import (
	"context"
	"slices"
	"sync"
	"time"

	"mirnode/protocol"
)

// This file reports what a mirror knows that it lacks, for the coverage of answers.

// heldBackShare bounds the time that is spent on finding held-back records to one part in so many.
const heldBackShare = 20

// heldBackLogs has the last result of Store.HeldBack. The zero value is ready.
type heldBackLogs struct {
	mu      sync.Mutex
	origins []string  // owned by mu
	next    time.Time // owned by mu; by the system's clock
}

// HeldBack returns the origins of the logs with records of issuers that are missing, in quarantine or
// postponed. It may name a log twice. If the store cannot be read, or a flood of waiting bodies makes
// that slow, the last result stays for a while.
func (m *Mirror) HeldBack(ctx context.Context) []string {
	h := &m.heldBack
	h.mu.Lock()
	defer h.mu.Unlock()
	if began := time.Now(); !began.Before(h.next) {
		if origins, err := m.store.HeldBack(ctx); err == nil {
			h.origins = origins
		}
		h.next = began.Add(min(heldBackShare*time.Since(began), time.Minute))
	}
	return slices.Concat(h.origins, m.PostponedAssertions())
}

// signedSizes has the size of the largest checkpoint that each log is known to have signed, since the
// node started. The zero value is ready.
type signedSizes struct {
	mu    sync.Mutex
	sizes map[string]uint64 // owned by mu; by origin, of admitted logs only
}

func (s *signedSizes) note(origin string, size uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.sizes == nil {
		s.sizes = make(map[string]uint64)
	}
	s.sizes[origin] = max(s.sizes[origin], size)
}

// SignedSize returns the size of the largest checkpoint of a log that a peer has shown since the node
// started. It is 0 for a retired log, whose key no longer says how long it is.
func (m *Mirror) SignedSize(origin string) uint64 {
	if m.isRetired(origin) {
		return 0
	}
	m.signed.mu.Lock()
	defer m.signed.mu.Unlock()
	return m.signed.sizes[origin]
}

// futureEntry is the first entry of a log that is dated in the future.
type futureEntry struct {
	index uint64
	at    time.Time
}

// noteFuture remembers an entry that the log has signed, if the log's node has begun a later log.
func (m *Mirror) noteFuture(origin protocol.Origin, entry futureEntry) {
	p, admitted := m.registry.Peer(origin.Domain)
	if ended := admitted && p.Origin.Epoch > origin.Epoch || m.isRetired(origin.String()); !ended {
		return
	}
	if _, known := m.future.Swap(origin.String(), entry); !known {
		m.log.Info("an earlier log ends with entries that are dated in the future, and count only from then",
			"origin", origin.String(), "from", entry.at)
	}
}

// EndsInFuture reports whether a log has ended, and the mirror lacks only entries that a wrong clock has
// dated in the future. The log's time counts, so they are not missing before that time has come. The
// node's next log repeats the records that cannot wait.
func (m *Mirror) EndsInFuture(origin string) bool {
	noted, _ := m.future.Load(origin)
	entry, known := noted.(futureEntry)
	return known && m.processed(origin) >= entry.index && entry.at.After(m.now())
}
