package directory

import (
	"bytes"
	"context"
	"slices"
	"time"

	"mirnode/assertions"
	"mirnode/client"
	"mirnode/internal/trust/keyend"
	"mirnode/internal/trust/keyhistory"
	"mirnode/protocol"
	"mirnode/store"
)

// maxUseRecords bounds the records that KeyUse names.
const maxUseRecords = 20

// KeyUse returns what a key has signed in a domain's name. No index files records by their key, so it
// searches the domain's latest claims, and the latest assertions of the issuers that have held the domain.
func (d *Directory) KeyUse(ctx context.Context, domain, fingerprint string) (*client.KeyUse, error) {
	claims, moreClaims, err := d.claimsBy(ctx, domain, fingerprint)
	if err != nil {
		return nil, err
	}
	statements, moreStatements, err := d.assertionsBy(ctx, domain, fingerprint)
	if err != nil {
		return nil, err
	}
	records := slices.Concat(claims, statements)
	slices.SortStableFunc(records, func(a, b client.SignedRecord) int { return a.LoggedAt.Compare(b.LoggedAt) })
	use := &client.KeyUse{
		Claims: len(claims), Assertions: len(statements), Incomplete: moreClaims || moreStatements,
		Records: records[:min(len(records), maxUseRecords)],
	}
	if len(records) > 0 {
		use.Since = records[0].LoggedAt
	}
	if d.KeyHistory == nil {
		return use, nil
	}
	past, err := d.KeyHistory.Timeline(ctx, domain, fingerprint, time.Time{})
	use.Since = keyend.Earliest(use.Since, past.FirstSeen)
	return use, err
}

// claimsBy returns those of a domain's latest claims that a key has signed, and whether there may be more.
func (d *Directory) claimsBy(
	ctx context.Context, domain, fingerprint string,
) (found []client.SignedRecord, more bool, err error) {
	var next string
	err = d.KeyHistory.Read(ctx, func(keys *keyhistory.Reader) (err error) {
		found = nil
		next, err = d.Records.Visit(ctx, store.Query{Domain: domain, Limit: store.MaxLimit}, func(r *store.Record) {
			claim, err := protocol.ParseClaim(bytes.Clone(r.Raw))
			if err == nil && claim.KeyFingerprint == fingerprint {
				logged := keys.Claim(r).LoggedAt
				found = append(found, client.SignedRecord{ID: claim.ID(), Type: claim.Type, LoggedAt: logged})
			}
		})
		return err
	})
	return found, next != "" || d.Partial.Describe() != nil, err
}

// assertionsBy returns the latest assertions that a key has signed for the present and former holders of
// a domain, and whether there may be more.
func (d *Directory) assertionsBy(
	ctx context.Context, domain, fingerprint string,
) (found []client.SignedRecord, more bool, _ error) {
	if !d.keepsAssertions() {
		return nil, true, nil
	}
	holders := d.Issuers.Holders(domain)
	more = len(holders) > maxHolders
	listing := assertions.Listing{Name: domain, Limit: assertions.MaxListed}
	seen := make(map[string]bool)
	for _, id := range holders[max(0, len(holders)-maxHolders):] {
		state, err := d.present(ctx, id)
		if err != nil {
			return nil, false, err
		}
		if state == nil || seen[state.Record.ID] {
			continue
		}
		seen[state.Record.ID] = true
		if _, listed := state.Record.Key(fingerprint); listed {
			listing.Issuers = append(listing.Issuers, state)
		}
	}
	for _, listing.Denials = range []bool{false, true} {
		page, next, err := d.Assertions.Listed(ctx, listing)
		if err != nil {
			return nil, false, err
		}
		more = more || next != ""
		for i := range page {
			if a := &page[i]; a.KeyFingerprint == fingerprint {
				found = append(found, client.SignedRecord{ID: a.ID, Type: string(a.Type), LoggedAt: a.CreatedAt})
			}
		}
	}
	return found, more, nil
}
