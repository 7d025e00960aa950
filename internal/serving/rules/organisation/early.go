package organisation

import (
	"context"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/internal/serving/rules/checklist"
	"mirnode/internal/serving/services/assertions"
	"mirnode/internal/serving/services/issuers"
)

// Lists has an issuer's denials and its other statements: an *assertions.Service.
type Lists interface {
	Listed(ctx context.Context, l assertions.Listing) (_ []client.Assertion, next string, _ error)
}

const (
	// maxEarly bounds the statements that [Rules.SignedBeforeDomain] returns.
	maxEarly = 100
	// maxEarlySearched bounds those that it reads in each list, which keeps superseded ones for good.
	maxEarlySearched = 2000
)

// SignedBeforeDomain returns the statements that an issuer should sign again, so that readers see its
// domain on them. Denials come first. more reports that it has left some out.
func (r *Rules) SignedBeforeDomain(ctx context.Context, issuer string) (found []client.Assertion, more bool, _ error) {
	state, err := r.Directory.Issuer(ctx, issuer)
	if err != nil || state.Domain == "" || r.Lists == nil {
		return nil, false, err
	}
	// A domain's age can be inherited, and then begins before its verification.
	verified := slices.MaxFunc([]time.Time{state.Since, state.Record.VerifiedAt}, time.Time.Compare)
	// This node has dated both the verification and the statements. A margin for differing clocks would
	// make every request read the archive that an issuer signs right after its verification.
	before := verified.Add(time.Millisecond)
	for _, denials := range []bool{true, false} {
		listing := assertions.Listing{
			Name: issuer, Issuers: []*issuers.State{state}, Denials: denials,
			Limit: searchedAtOnce, Before: before,
		}
		for range maxEarlySearched / searchedAtOnce {
			page, next, err := r.Lists.Listed(ctx, listing)
			if err != nil {
				return nil, false, err
			}
			for i := range page {
				if checklist.SignedBeforeDomain(&page[i]) {
					found = append(found, page[i])
				}
			}
			if len(found) > maxEarly {
				return found[:maxEarly], true, nil
			}
			if listing.Cursor = next; next == "" {
				break
			}
		}
	}
	return found, false, nil
}

// earlyItems returns the item about the statements that were signed before the domain, if there are any.
func (r *Rules) earlyItems(ctx context.Context, state *issuers.State) ([]client.AttentionItem, error) {
	early, more, err := r.SignedBeforeDomain(ctx, state.Record.ID)
	if len(early) == 0 {
		return nil, err
	}
	return []client.AttentionItem{{
		Kind: client.AttentionBeforeDomain, Since: state.Since, Domain: state.Domain, Files: len(early), MoreFiles: more,
	}}, nil
}
