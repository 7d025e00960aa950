package store

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"sync"
	"time"

	"mirnode/protocol"
)

// Heading is what a caller needs to know of an assertion to decide whether to read it.
type Heading struct {
	Seq  uint64 // see Record.Seq
	Home uint64 // a number that tells homes apart
	// Issuer is the issuer's ID. If the record is damaged and no other record reveals the ID, it is a
	// text that tells the issuer from others.
	Issuer   string
	Type     protocol.AssertionType
	Key      string    // the fingerprint of the signing key; "" if the record is damaged
	LoggedAt time.Time // see AssertionState.HomeIngestedAt
	SeenAt   time.Time // see Record.IngestedAt
	Revoked  bool      // a revocation is held; AssertionState says whether it counts
	Damaged  bool      // the record cannot be read
	// NotBefore is AssertionState.LoggedAt, or zero if the record is damaged.
	NotBefore time.Time
	// BelievedAt is AssertionState.BelievedAt, or zero if the record is damaged.
	BelievedAt time.Time
	// Position is AssertionState.HomePosition, or the zero value if the record is damaged.
	Position LogPosition
}

// OutlineArtifact returns the headings of all assertions about an artifact, in the order of
// VisitArtifact. There are at most MaxKeptOfHome for each home. The index has only a short hash of
// each issuer, so the IDs come from the records, and are remembered for the next call.
func (s *Store) OutlineArtifact(ctx context.Context, artifact [32]byte) (outline []Heading, err error) {
	r, err := s.read(ctx)
	if err != nil {
		return nil, err
	}
	defer r.end(&err)
	all := ArtifactQuery{Limit: math.MaxInt, PerHome: math.MaxInt, Scan: math.MaxInt}
	r.collect(s.indexKeys.Artifact(&artifact), &all)
	outline = make([]Heading, len(r.found))
	var unread []uint64
	for i, e := range r.found {
		outline[i] = Heading{
			Seq: e.At.Seq(), Home: e.Home(), Type: e.Type(), LoggedAt: e.At.InactiveKey().Time(),
			Revoked: e.At.IsInactive(),
		}
		if !s.headings.recall(&outline[i], &artifact) {
			unread = append(unread, e.At.Seq())
		}
	}
	r.expect(unread)
	for i := range outline {
		if outline[i].Issuer != "" {
			continue
		}
		if err := cmp.Or(ctx.Err(), r.readHeading(&outline[i], &artifact)); err != nil {
			return nil, err
		}
	}
	for i := range outline {
		outline[i].NotBefore = s.loggedAt(outline[i].Position)
		outline[i].BelievedAt = s.believedAt(outline[i].Position)
	}
	r.nameDamaged(outline)
	return slices.DeleteFunc(outline, func(h Heading) bool { return h.Issuer == "" }), nil
}

// readHeading completes a heading from its record. The issuer stays empty if the record is damaged,
// or is not an assertion about the artifact.
func (r *reader) readHeading(h *Heading, artifact *[32]byte) error {
	held, err := r.load(h.Seq)
	if err != nil {
		h.Damaged = true
		return r.store.db.PassOver(err)
	}
	if held && r.state.Artifact == *artifact {
		h.Issuer, h.SeenAt, h.Position = string(r.state.Issuer), r.state.IngestedAt, homePosition(&r.state.Record)
		h.Key = string(r.state.KeyFingerprint)
		r.store.headings.remember(h, artifact)
	}
	return nil
}

// nameDamaged tells the issuers of damaged records by their hashes in r.found, so that damage
// neither hides a conflict nor invents one.
func (r *reader) nameDamaged(outline []Heading) {
	if !slices.ContainsFunc(outline, func(h Heading) bool { return h.Damaged }) {
		return
	}
	known := map[uint64]string{}
	for i := range outline {
		if outline[i].Issuer != "" {
			known[r.found[i].Issuer()] = outline[i].Issuer
		}
	}
	for i := range outline {
		if hash := r.found[i].Issuer(); outline[i].Damaged {
			outline[i].Issuer = cmp.Or(known[hash], fmt.Sprintf("unknown_%016x", hash))
		}
	}
}

// maxRemembered bounds a headingCache, at about 330 bytes for each assertion.
const maxRemembered = 1 << 16

// headingCache has the parts of headings that only records have, by sequence. They never change. The
// zero value is an empty cache.
type headingCache struct {
	mu    sync.RWMutex
	bySeq map[uint64]remembered
}

type remembered struct {
	artifact [32]byte
	issuer   string
	key      string
	seenAt   time.Time
	position LogPosition
}

func (c *headingCache) recall(h *Heading, artifact *[32]byte) bool {
	c.mu.RLock()
	defer c.mu.RUnlock()
	known, found := c.bySeq[h.Seq]
	if !found || known.artifact != *artifact {
		return false
	}
	h.Issuer, h.SeenAt, h.Position = known.issuer, known.seenAt, known.position
	h.Key = known.key
	return true
}

func (c *headingCache) remember(h *Heading, artifact *[32]byte) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.bySeq == nil || len(c.bySeq) >= maxRemembered {
		c.bySeq = map[uint64]remembered{}
	}
	c.bySeq[h.Seq] = remembered{*artifact, h.Issuer, h.Key, h.SeenAt, h.Position}
}

// VisitHeadings passes the assertions with these sequences, which are from OutlineArtifact, to visit
// in the same order. It calls damaged for those that cannot be read, and skips those that are no
// longer held. Both functions are bound as in VisitArtifact.
func (s *Store) VisitHeadings(
	ctx context.Context, seqs []uint64, visit func(*AssertionState), damaged func(seq uint64),
) (err error) {
	r, err := s.read(ctx)
	if err != nil {
		return err
	}
	defer r.end(&err)
	r.expect(seqs)
	for _, seq := range seqs {
		if err := ctx.Err(); err != nil {
			return err
		}
		held, err := r.load(seq)
		switch {
		case err == nil && held:
			r.show(visit)
		case err == nil:
		case s.db.PassOver(err) != nil:
			return err
		default:
			damaged(seq)
		}
	}
	return nil
}
