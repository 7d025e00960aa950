package directory

import (
	"bytes"
	"context"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/internal/reading/keyend"
	"mirnode/internal/serving/services/assertions"
	"mirnode/internal/serving/services/issuers"
	"mirnode/internal/serving/trust/keyhistory"
	"mirnode/protocol"
	"mirnode/store"
)

// maxUseRecords bounds the records that KeyUse names.
const maxUseRecords = 20

// KeyUse returns what a key has signed in a domain's name. No index files records by their key, so it
// searches the domain's latest claims, and the latest assertions of the issuers that have held the domain.
func (d *Directory) KeyUse(ctx context.Context, domain, fingerprint string) (*client.KeyUse, error) {
	claims, moreClaims, err := d.claimsBy(ctx, domain, func(key string, _ time.Time, _ bool) bool {
		return key == fingerprint
	})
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

// CountingClaims returns up to 20 of a domain's latest claims that are not flagged, although their keys have
// signed them since the time that is given for each fingerprint.
func (d *Directory) CountingClaims(
	ctx context.Context, domain string, since map[string]time.Time,
) ([]client.SignedRecord, error) {
	found, _, err := d.claimsBy(ctx, domain, func(key string, logged time.Time, flagged bool) bool {
		from, asked := since[key]
		return asked && !flagged && !logged.Before(from)
	})
	return found[:min(len(found), maxUseRecords)], err
}

// claimsBy returns those of a domain's latest claims that are wanted, and whether there may be more.
func (d *Directory) claimsBy(
	ctx context.Context, domain string, wanted func(key string, logged time.Time, flagged bool) bool,
) (found []client.SignedRecord, more bool, err error) {
	var next string
	err = d.KeyHistory.Read(ctx, func(keys *keyhistory.Reader) (err error) {
		found = nil
		next, err = d.Records.Visit(ctx, store.Query{Domain: domain, Limit: store.MaxLimit}, func(r *store.Record) {
			claim, err := protocol.ParseClaim(bytes.Clone(r.Raw))
			if err != nil {
				return
			}
			judged := keys.Claim(r)
			if wanted(claim.KeyFingerprint, judged.LoggedAt, judged.Key.LoggedAfterEnd) {
				found = append(found, client.SignedRecord{ID: claim.ID(), Type: claim.Type, LoggedAt: judged.LoggedAt})
			}
		})
		return err
	})
	return found, next != "" || d.Partial.Describe() != nil, err
}

// UsersOf returns the present and former holders of a domain that list a key, and whether there may be more.
func (d *Directory) UsersOf(
	ctx context.Context, domain, fingerprint string,
) (users []*issuers.State, more bool, _ error) {
	if !d.keepsAssertions() {
		return nil, true, nil
	}
	holders := d.Issuers.Holders(domain)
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
			users = append(users, state)
		}
	}
	return users, len(holders) > maxHolders, nil
}

// assertionsBy returns the latest assertions that a key has signed for the present and former holders of
// a domain, and whether there may be more.
func (d *Directory) assertionsBy(
	ctx context.Context, domain, fingerprint string,
) (found []client.SignedRecord, more bool, _ error) {
	users, more, err := d.UsersOf(ctx, domain, fingerprint)
	if err != nil || len(users) == 0 {
		return nil, more, err
	}
	listing := assertions.Listing{Name: domain, Issuers: users, Limit: assertions.MaxListed}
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
