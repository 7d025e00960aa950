package partial

import (
	"context"
	"encoding/hex"
	"errors"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/trust/keyhistory"
	"mirnode/store"
)

const (
	// claimLife and pageLife are how long a fetched claim and a fetched list are served from the cache.
	// They bound how late a reader sees an erasure, a block or a new claim.
	claimLife, pageLife = time.Minute, 10 * time.Second
	// historyPages bounds the pages that are fetched for one subject's history, and pageClaims is the
	// most claims that a node returns in one.
	historyPages, pageClaims = 50, 200
)

// Reader is who asks.
type Reader struct {
	// Node is set for another node. It gets only what the store has, so that partial nodes do not ask
	// each other in a circle.
	Node bool
	// Fresh passes over the cache.
	Fresh bool
	// Charge pays for one fetch from the reader's budget, or returns why it cannot. nil: it is free.
	Charge func() error
}

// Page is a verified page of claims from a peer. It must not be changed.
type Page struct {
	Records []store.Record
	Cursor  string // of the next page; "" for none
	Fetched client.Fetched

	arrived map[[32]byte]time.Time // when the peer says that it took each record in, by record hash
	pending bool                   // an omitted claim may be verified in a moment
}

// Claims answers look-ups of claims at a partial node. It is safe for concurrent use. Besides those
// of the store and of Reader.Charge, its errors are refusals of the kind refusal.NotHeld.
type Claims struct {
	keeper  *Keeper
	store   *store.Store
	history *keyhistory.History
	peers   Peers
	cache   *cache
	slots   chan struct{} // tokens: look-ups that are waiting for peers
}

// NewClaims returns the look-ups of a keeper's store, with a cache of at most so many bytes. A
// follower has no peers, and must forward look-ups to its leader.
func NewClaims(k *Keeper, history *keyhistory.History, peers Peers, cacheBytes int) *Claims {
	return &Claims{
		keeper: k, store: k.o.Store, history: history, peers: peers,
		cache: newCache(cacheBytes), slots: make(chan struct{}, maxFetches),
	}
}

// Describe returns the selection, or nil if the node holds all claims. It works on a nil Claims.
func (c *Claims) Describe() *client.Selection {
	if c == nil {
		return nil
	}
	return c.keeper.Describe()
}

func notHeld(what, why string) error {
	return refusal.New(refusal.NotHeld, "ask a node that keeps all claims; GET /node shows which claims a node keeps",
		"this node keeps only some claims and does not hold %s; %s", what, why)
}

// Claim returns the claim with this sigHash, from the store or else from a peer. fetched is nil in the
// first case. It returns store.ErrNotFound only once the node holds all claims again.
func (c *Claims) Claim(
	ctx context.Context, r Reader, sigHash [32]byte,
) (_ store.Record, fetched *client.Fetched, err error) {
	whole := c.keeper.holds(store.Query{}) // first, since widening may end between the two
	record, err := c.store.Claim(ctx, sigHash)
	if whole || !errors.Is(err, store.ErrNotFound) {
		return record, nil, err
	}
	page, err := c.fetch(ctx, r, &question{
		what: "this one", path: "/claims/claim_" + hex.EncodeToString(sigHash[:]), life: claimLife, sigHash: &sigHash,
	})
	if err != nil {
		return store.Record{}, nil, err
	}
	return page.Records[0], &page.Fetched, nil
}

// Find returns a page from a peer, or nil if the store has the whole answer to the query. A cursor
// that belongs to another query is store.ErrCursor.
func (c *Claims) Find(ctx context.Context, r Reader, q store.Query) (*Page, error) {
	if _, _, fetched := splitCursor(q.Cursor); !fetched && c.keeper.holds(q) {
		return nil, nil
	}
	ask, err := listQuestion(q)
	if err != nil {
		return nil, err
	}
	if q.Cursor == "" {
		_, err = c.store.Visit(ctx, q, func(r *store.Record) {
			ask.known = append(ask.known, store.Record{RecordHash: r.RecordHash, ClaimedAt: r.ClaimedAt})
		})
		if err != nil {
			return nil, err
		}
	}
	return c.fetch(ctx, r, ask)
}

// Counts returns the counts of all claims about a subject, as [keyhistory.History.Counts] does at a
// node that holds them all. It returns an error instead of a count that may be too low.
func (c *Claims) Counts(ctx context.Context, subject string) (store.Counts, error) {
	q := store.Query{Subject: subject, Limit: pageClaims}
	if c.keeper.holds(q) {
		return c.history.Counts(ctx, subject)
	}
	records, arrived, err := c.fetchAll(ctx, q)
	if err != nil {
		return store.Counts{}, err
	}
	for more := true; more; more = q.Cursor != "" { // the peer may lack the newest claims of this node
		q.Cursor, err = c.store.Visit(ctx, q, func(r *store.Record) {
			if _, fetched := arrived[r.RecordHash]; !fetched {
				held := *r
				held.Raw, held.Positions = slices.Clone(r.Raw), slices.Clone(r.Positions)
				records, arrived[r.RecordHash] = append(records, held), r.IngestedAt
			}
		})
		if err != nil {
			return store.Counts{}, err
		}
	}
	slices.SortStableFunc(records, func(a, b store.Record) int {
		return arrived[a.RecordHash].Compare(arrived[b.RecordHash])
	})
	return c.history.CountsOf(ctx, subject, records)
}

// fetchAll returns the claims of all pages, and when each arrived at the peer.
func (c *Claims) fetchAll(
	ctx context.Context, q store.Query,
) (records []store.Record, arrived map[[32]byte]time.Time, err error) {
	const what = "the whole history of this subject"
	arrived = make(map[[32]byte]time.Time)
	for range historyPages {
		ask, err := listQuestion(q)
		if err != nil {
			return nil, nil, err
		}
		ask.what = what
		page, err := c.fetch(ctx, Reader{}, ask)
		if err != nil {
			return nil, nil, err
		}
		if page.pending {
			return nil, nil, notHeld(what, "some claims that "+page.Fetched.From+" returned cannot be verified yet")
		}
		for _, r := range page.Records {
			if _, twice := arrived[r.RecordHash]; !twice {
				records, arrived[r.RecordHash] = append(records, r), page.arrived[r.RecordHash]
			}
		}
		if q.Cursor = page.Cursor; q.Cursor == "" {
			return records, arrived, nil
		}
	}
	return nil, nil, notHeld(what, "it is too long to fetch from a peer")
}
