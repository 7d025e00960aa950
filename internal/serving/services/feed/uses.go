package feed

import (
	"context"
	"maps"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/protocol"
	"mirnode/store"
)

// This file knows what the signing keys of this node's issuers have been used for.

// noteSignature takes an assertion or a revocation, and ignores other records and other homes' issuers.
func (c *change) noteSignature(parsed protocol.Record, held *store.Record) {
	var issuer, fingerprint string
	switch of := parsed.(type) {
	case *protocol.Assertion:
		issuer, fingerprint = of.Payload.IssuerID, of.KeyFingerprint
		if c.watch(issuer).Sequence > 0 {
			c.touched[of.Payload.Artifact] = true
		}
	case *protocol.Revocation:
		issuer, fingerprint = of.IssuerID, of.KeyFingerprint
	case *protocol.DirectRevocation:
		issuer, fingerprint = of.IssuerID, of.KeyFingerprint
	}
	// Whole minutes keep a busy key from causing a write for each of its signatures.
	at, w := held.IngestedAt.UTC().Truncate(time.Minute), c.watch(issuer)
	if w.Sequence > 0 && at.After(w.Used[fingerprint]) {
		used := map[string]time.Time{}
		maps.Copy(used, w.Used)
		used[fingerprint] = at
		c.edit(issuer).Used = used
	}
}

// LastUses returns, by fingerprint, the minute in which each of an issuer's keys last signed an
// assertion or a revocation.
func (f *Feed) LastUses(issuer string) map[string]time.Time {
	f.showing.RLock()
	defer f.showing.RUnlock()
	if w := f.watches[issuer]; w != nil {
		return maps.Clone(w.Used)
	}
	return nil
}

// RevokedBy returns the IDs of the assertions for which some of an issuer's keys have signed a
// revocation since the time given for each key's fingerprint. It reads one page of the events that are
// still kept, and more reports that there are further events.
func (f *Feed) RevokedBy(
	ctx context.Context, issuer string, since map[string]time.Time,
) (ids []string, more bool, _ error) {
	if len(since) == 0 {
		return nil, false, nil
	}
	first := slices.MinFunc(slices.Collect(maps.Values(since)), time.Time.Compare)
	r := &Reader{
		Cursor: uint64(max(0, first.UnixMicro()-1)), f: f, issuer: publicFeed(issuer), topic: new(topic),
		filter: Filter{Types: []string{client.FeedAssertionRevoked}},
	}
	page, err := r.Page(ctx)
	for _, e := range page.Events {
		if at, asked := since[e.Data.Fingerprint]; asked && !e.Time.Before(at) {
			ids = append(ids, e.Data.AssertionID)
		}
	}
	return ids, page.More, err
}
