package events

import (
	"bytes"
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"mirnode/protocol"
	"mirnode/store"
)

// Claims is the part of a *store.Store that knows what became of an event that was sent before.
type Claims interface {
	Visit(ctx context.Context, q store.Query, visit func(*store.Record)) (cursor string, err error)
	Erasures(ctx context.Context, claims ...*protocol.Claim) ([]*store.ErasedError, error)
}

// Claim returns the claim of an event: the one that an earlier key made, or else one that is signed
// with the key at that place in Keys. The same key always makes the same claim, so an event has one
// claim however often it is sent. Errors: a *protocol.Error for an invalid event, a
// *store.ErasedError if an earlier key's claim was erased, and those of the store.
func (s *Signer) Claim(ctx context.Context, claims Claims, e Event, key int) (*protocol.Claim, error) {
	draft, err := s.Draft(e)
	if err != nil {
		return nil, err
	}
	if s.Replaced {
		if before, err := signedBefore(ctx, claims, draft); err != nil || before != nil {
			return before, err
		}
		if err := s.erasedBefore(ctx, claims, draft, key); err != nil {
			return nil, err
		}
	}
	return s.Sign(draft, key)
}

// signedBefore returns a stored claim with the content of a draft, or nil.
func signedBefore(ctx context.Context, claims Claims, d *protocol.Draft) (found *protocol.Claim, err error) {
	at, err := time.Parse(time.RFC3339, d.Timestamp)
	if err != nil {
		return nil, err
	}
	query := store.Query{
		Subject: d.Subject, Domain: d.Domain, After: at.Add(-time.Nanosecond), Before: at.Add(time.Nanosecond),
	}
	for {
		query.Cursor, err = claims.Visit(ctx, query, func(r *store.Record) {
			claim, err := protocol.ParseClaim(bytes.Clone(r.Raw))
			if err == nil && strings.EqualFold(claim.Type, d.Type) && claim.Metadata() == nil {
				found = claim
			}
		})
		if err != nil || found != nil || query.Cursor == "" {
			return found, err
		}
	}
}

// erasedBefore returns the erasure of a claim that one of the other keys made of a draft. The store
// knows some erasures only by the claim's hashes, and only the key that signed the claim reproduces
// those. The claims that are signed here go no further than the store's check.
func (s *Signer) erasedBefore(ctx context.Context, claims Claims, d *protocol.Draft, key int) error {
	var earlier []*protocol.Claim
	for _, private := range slices.Concat(s.retired, s.private[:key], s.private[key+1:]) {
		claim, err := d.Sign(private)
		if err != nil {
			return err
		}
		earlier = append(earlier, claim)
	}
	erasures, err := claims.Erasures(ctx, earlier...)
	for _, erased := range erasures {
		if erased != nil {
			return erased
		}
	}
	return err
}

// turn lets one key of a domain sign at a time.
type turn struct {
	sync.RWMutex
	fingerprint string
}

// Hold waits until no other key is signing events of the issuer's domain, and keeps it that way
// until release is called. Hold it from [Signer.Claim] until the claim is stored: otherwise a request
// that is repeated just as the keys change would miss the first claim, and make a second one. Any
// number of callers can hold the same key.
func (s *Service) Hold(issuer, domain, fingerprint string) (release func()) {
	stored, _ := s.turns.LoadOrStore(place{issuer, domain}, &turn{fingerprint: fingerprint})
	t := stored.(*turn)
	for {
		if t.RLock(); t.fingerprint == fingerprint {
			return t.RUnlock
		}
		t.RUnlock()
		t.Lock()
		t.fingerprint = fingerprint
		t.Unlock()
	}
}
