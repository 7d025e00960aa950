package erasure

import (
	"context"
	"maps"
	"sync"
	"time"

	"mirnode/protocol"
	"mirnode/store"
)

// A request names its subject by a tag, and only a search through all claims of the domain leads back from
// that. A node that joins late has to decide on thousands of requests, so they share one search.

// keepSearchFor is how long the result of a search is kept. It takes some 60 bytes for each subject.
const keepSearchFor = 10 * time.Minute

// searches has the recent searches. The zero value is ready.
type searches struct {
	running sync.Mutex // one search at a time

	mu       sync.Mutex
	byDomain map[string]*search
}

// search has a claim about each subject of one domain.
type search struct {
	// These are guarded by running. A search that is interrupted goes on at the cursor.
	cursor   string
	finished bool

	// These are guarded by mu.
	read   time.Time             // when the latest page was read
	claims map[shortTag][32]byte // the hashes of their IDs
}

// shortTag is the beginning of a subject's tag.
type shortTag [8]byte

// of returns the search through a domain's claims, and begins one if there is none.
func (s *searches) of(domain string, now time.Time) *search {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.byDomain == nil {
		s.byDomain = make(map[string]*search)
	}
	if s.byDomain[domain] == nil {
		s.byDomain[domain] = &search{read: now, claims: make(map[shortTag][32]byte)}
	}
	return s.byDomain[domain]
}

// add adds a claim to the search of its domain, if there is one.
func (s *searches) add(claim *protocol.Claim) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if found := s.byDomain[claim.Host()]; found != nil {
		found.add(claim)
	}
}

func (s *search) add(claim *protocol.Claim) {
	tag := protocol.ErasureTag(claim.Host(), claim.Subject)
	s.claims[shortTag(tag[:])] = claim.SigHash()
}

// expire drops the searches that are older than keepSearchFor.
func (s *searches) expire(now time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	maps.DeleteFunc(s.byDomain, func(_ string, one *search) bool { return now.Sub(one.read).Abs() > keepSearchFor })
}

// claimWithTag returns the hash of the ID of a claim whose subject probably has a request's tag. The error
// is the store's or the context's.
func (q *Requests) claimWithTag(ctx context.Context, r *request) (id [32]byte, found bool, _ error) {
	s := &q.searches
	s.running.Lock()
	defer s.running.Unlock()
	one := s.of(r.Domain, q.o.Now())
	for !one.finished {
		claims, cursor, err := q.page(ctx, store.Query{Domain: r.Domain, Limit: store.MaxLimit, Cursor: one.cursor})
		if err != nil {
			return id, false, err
		}
		s.mu.Lock()
		for _, claim := range claims {
			one.add(claim.Claim)
		}
		one.read = q.o.Now()
		s.mu.Unlock()
		one.cursor = cursor
		one.finished = cursor == ""
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	id, found = one.claims[shortTag(r.Tag[:])]
	return id, found, nil
}

// erasesBySubject reports whether a request is the first to erase one of the claims that the node holds
// about its subject. The error is the store's or the context's.
func (q *Requests) erasesBySubject(ctx context.Context, r *request) (bool, error) {
	id, found, err := q.claimWithTag(ctx, r)
	if !found {
		return false, err
	}
	example, _, err := q.held(ctx, id)
	if example == nil {
		return false, err
	}
	for query := (store.Query{Domain: r.Domain, Subject: example.Subject, Limit: store.MaxLimit}); ; {
		claims, cursor, err := q.page(ctx, query)
		for _, claim := range claims {
			if q.covers(r, claim.Claim) && q.isFirstFor(r, claim.Claim) {
				return true, nil
			}
		}
		if cursor == "" || err != nil {
			return false, err
		}
		query.Cursor = cursor
	}
}
