package store

import (
	"context"
	"errors"
	"fmt"
	"math"

	"mirnode/protocol"
)

// Rule is a condition that the committer checks itself, whatever the caller has checked before.
type Rule uint8

// CheckPreconditions lets a home append a record only if no other record came before it: an
// assertion only if its issuer has no other active one of the type about the artifact, and no other
// successor of what it supersedes; a revocation only of an active assertion, unless another key
// repeats a direct one; an edit only with the next
// sequence number. An assertion that the same call revokes is not active any more. A record
// that is held already is a duplicate, and conflicts with nothing. Revocations and edits need an
// assertion that is held: else ErrNotFound.
const CheckPreconditions Rule = 1

// artifactsOf returns the artifacts that the records are about.
func (s *Store) artifactsOf(ctx context.Context, items []item) ([][32]byte, error) {
	about := make([][32]byte, 0, len(items))
	for i := range items {
		if a, ok := items[i].parsed.(*protocol.Assertion); ok {
			about = append(about, a.Payload.Artifact)
			continue
		}
		if items[i].relation == nil {
			return nil, fmt.Errorf("%w: a record of the kind %q has no preconditions", ErrInvalid, items[i].record.Kind)
		}
		held, err := s.Assertion(ctx, items[i].relation.target.Hash)
		if err != nil {
			return nil, err
		}
		about = append(about, held.Artifact)
	}
	return about, nil
}

// splitByArtifact divides requests into those that one transaction may take, and those about an
// artifact that an earlier one is about too.
func splitByArtifact(requests []*request) (now, later []*request) {
	var taken map[[32]byte]struct{}
	for i, r := range requests {
		waits := false
		for _, artifact := range r.about {
			_, yes := taken[artifact]
			waits = waits || yes
		}
		if waits && now == nil {
			now = append(make([]*request, 0, len(requests)), requests[:i]...)
		}
		for _, artifact := range r.about {
			if taken == nil {
				taken = make(map[[32]byte]struct{})
			}
			taken[artifact] = struct{}{}
		}
		switch {
		case waits:
			later = append(later, r)
		case now != nil:
			now = append(now, r)
		}
	}
	if now == nil {
		now = requests
	}
	return now, later
}

// checkPreconditions returns why a request's records must not be appended; nil if they may. No
// transaction is under way.
func (s *Store) checkPreconditions(r *request) error {
	seen := checkedRecords{
		store: s, revoked: make(map[[32]byte]bool), edited: make(map[[32]byte]bool), seen: make(map[assertionKey]bool),
	}
	for i := range r.items {
		if err := seen.check(r.ctx, &r.items[i]); err != nil {
			return err
		}
	}
	return nil
}

// checkedRecords are the records of a request that were checked already.
type checkedRecords struct {
	store           *Store
	revoked, edited map[[32]byte]bool // assertions
	seen            map[assertionKey]bool
}

// assertionKey is what an issuer can assert once at a time.
type assertionKey struct {
	artifact [32]byte
	issuer   string
	typ      protocol.AssertionType
}

func (c *checkedRecords) check(ctx context.Context, i *item) error {
	if a, ok := i.parsed.(*protocol.Assertion); ok {
		return c.assertion(ctx, i, &a.Payload)
	}
	target := i.relation.target.Hash
	held, err := c.store.Assertion(ctx, target)
	if err != nil {
		return err
	}
	if edit, ok := i.parsed.(*protocol.MetadataEdit); ok {
		again := held.MetadataRecord == i.record.RecordHash
		if !again && (edit.Sequence != held.MetadataSequence+1 || c.edited[target]) {
			return fmt.Errorf("%w: the metadata of %s are at the sequence %d, and the edit has %d",
				ErrConflict, protocol.AssertionID(target), held.MetadataSequence, edit.Sequence)
		}
		c.edited[target] = true
		return nil
	}
	if first := held.Revocation; c.revoked[target] || (first != nil && !first.allows(i)) {
		return fmt.Errorf("%w: %s is already revoked", ErrConflict, protocol.AssertionID(target))
	}
	if r, ok := i.parsed.(*protocol.Revocation); ok {
		if earlier := held.RevocationBy(r.KeyFingerprint); earlier != nil && earlier.RecordHash != i.record.RecordHash {
			return fmt.Errorf("%w: this key has already revoked %s", ErrConflict, protocol.AssertionID(target))
		}
	}
	c.revoked[target] = true
	return nil
}

// allows reports whether a further revocation may be appended after the one that counts: the same record, or
// another key's repetition of a direct revocation, which some nodes may be unable to date.
func (r *RevocationState) allows(further *item) bool {
	var again *protocol.Revocation
	switch of := further.parsed.(type) {
	case *protocol.Revocation:
		again = of
	case *protocol.DirectRevocation:
		again = &of.Revocation
	default:
		return false
	}
	repeats := r.Direct && again.Action == protocol.ActionRevoke && again.KeyFingerprint != string(r.KeyFingerprint)
	return repeats || r.RecordHash == further.record.RecordHash
}

func (c *checkedRecords) assertion(ctx context.Context, i *item, p *protocol.AssertionPayload) error {
	this := assertionKey{p.Artifact, p.IssuerID, p.Type}
	if c.seen[this] {
		return fmt.Errorf("%w: the issuer asserts %s of one artifact twice", ErrConflict, p.Type)
	}
	c.seen[this] = true
	if i.relation.amends() {
		former, err := c.store.Assertion(ctx, i.relation.target.Hash)
		switch {
		case errors.Is(err, ErrNotFound): // the caller has checked whose it is
		case err != nil:
			return err
		case former.SupersededBy != nil && *former.SupersededBy != i.record.IDHash:
			return fmt.Errorf("%w: %s already has a successor", ErrConflict, p.Supersedes)
		}
	}
	q := ArtifactQuery{Type: p.Type, Issuer: p.IssuerID, Limit: MaxLimit, PerHome: MaxLimit, Scan: math.MaxInt}
	if local := c.store.logs.local.Load(); local != nil {
		q.Home = local.origin.Domain
	}
	held, other := false, [32]byte{}
	truncated, err := c.store.VisitArtifact(ctx, p.Artifact, q, func(a *AssertionState) {
		switch {
		case a.IDHash == i.record.IDHash:
			held = true
		case a.Revocation == nil && string(a.Issuer) == p.IssuerID && !c.revoked[a.IDHash]:
			other = a.IDHash
		}
	})
	switch {
	case err != nil || held:
		return err
	case other != [32]byte{}:
		return fmt.Errorf("%w: the issuer has an active %s for this artifact: %s",
			ErrConflict, p.Type, protocol.AssertionID(other))
	case truncated:
		return fmt.Errorf("%w: assertions about an artifact, too many to find out which are active", ErrFull)
	}
	return nil
}
