package webportal

import (
	"context"
	"slices"
	"time"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/wire"
	"mirnode/api/pages/portal"
	"mirnode/client"
	"mirnode/internal/serving/rules/checklist"
	"mirnode/protocol"
)

// This file reads what the keys that have ended did, for the checklist. No index files statements by their
// key, so the searches are bounded, and the page links to the complete lists.

const (
	reviewedPages   = 10
	reviewedPerPage = 200
	// maxWithdrawalsRead bounds the withdrawn statements whose signer one request looks up.
	maxWithdrawalsRead = 200
)

// portalSuspects reads what compromised keys have signed and withdrawn.
func portalSuspects(a *API, c *gin.Context, v *portal.View) error {
	signed, err := a.Organisations.SignedAfterLoss(c.Request.Context(), actorOf(v), v.Keys, v.Query.Get("cursor"))
	if err != nil {
		return err
	}
	v.Assertions, v.Cursor = signed.Assertions, signed.Cursor
	v.MoreRevoked = signed.MoreRevoked
	withdrawn, err := a.readAssertions(c, v, signed.Revoked)
	for i := range withdrawn {
		if withdrawn[i].Revoked { // declaring the theft has restored the others
			v.Revoked = append(v.Revoked, withdrawn[i].ID)
		}
	}
	return err
}

// portalClaims reads the claims that compromised keys have signed, and that still count.
func portalClaims(a *API, c *gin.Context, v *portal.View) (err error) {
	since := map[string]time.Time{}
	for i := range v.Keys {
		if lost := checklist.LostSince(&v.Keys[i]); !lost.IsZero() {
			since[v.Keys[i].Fingerprint] = lost
		}
	}
	if len(since) > 0 && v.Caller.Domain != "" {
		v.Checklist.Claims, err = a.Directory.CountingClaims(c.Request.Context(), v.Caller.Domain, since)
	}
	return err
}

// portalReviews reads what the other revoked keys last signed and withdrew.
func portalReviews(a *API, c *gin.Context, v *portal.View) error {
	ctx := c.Request.Context()
	added := map[string]time.Time{}
	for i := range v.Keys {
		if key := &v.Keys[i]; checklist.NeedsReview(key) {
			added[key.Fingerprint] = key.Created
		}
	}
	if len(added) == 0 {
		return nil
	}
	acts, withdrawn, err := a.latestActs(ctx, v)
	if err != nil {
		return err
	}
	if a.Feed != nil { // it knows the recent withdrawals, however old their statements are
		recent, _, err := a.Feed.RevokedBy(ctx, v.Issuer.ID, added)
		if err != nil {
			return err
		}
		slices.Reverse(recent)
		withdrawn = slices.Concat(recent, withdrawn)
	}
	withdrawals, err := a.readWithdrawals(ctx, v, withdrawn[:min(len(withdrawn), maxWithdrawalsRead)])
	v.Checklist.Reviews = checklist.ReviewsOf(v.Keys, append(acts, withdrawals...))
	return err
}

// latestActs returns the signing of each of the issuer's latest statements, and the IDs of the withdrawn ones.
func (a *API) latestActs(ctx context.Context, v *portal.View) (acts []checklist.Act, withdrawn []string, _ error) {
	cursor := ""
	for range reviewedPages {
		page, err := a.Assertions.List(ctx, v.Issuer.ID, reviewedPerPage, cursor, &v.Caller)
		if err != nil {
			return nil, nil, err
		}
		for i := range page.Assertions {
			one := &page.Assertions[i]
			acts = append(acts, checklist.Act{Key: one.KeyFingerprint, Statement: one, At: one.CreatedAt})
			if one.Revoked {
				withdrawn = append(withdrawn, one.ID)
			}
		}
		if cursor = page.NextCursor; cursor == "" {
			break
		}
	}
	return acts, withdrawn, nil
}

// readWithdrawals returns the withdrawals that have ended the statements with some IDs.
func (a *API) readWithdrawals(ctx context.Context, v *portal.View, ids []string) (acts []checklist.Act, _ error) {
	for _, text := range slices.Compact(slices.Sorted(slices.Values(ids))) {
		id, err := protocol.ParseAssertionID(text)
		if err != nil {
			return nil, err
		}
		one, err := a.Assertions.Get(ctx, id, &v.Caller)
		if wire.RefusalOf(err) != nil { // the statement is gone
			continue
		}
		if err != nil {
			return nil, err
		}
		if record := one.Proof.Revocation; record != nil {
			acts = append(acts, checklist.Act{
				Key: signerOf(record), Statement: &one.Assertion, Withdrew: true, At: one.Assertion.RevokedAt,
			})
		}
	}
	return acts, nil
}

// signerOf returns the fingerprint in a revocation of either form, or "" if the node withholds the record.
func signerOf(revocation *client.ProvenRecord) string {
	if usual, err := protocol.ParseRevocation([]byte(revocation.Record)); err == nil {
		return usual.KeyFingerprint
	}
	if direct, err := protocol.ParseDirectRevocation([]byte(revocation.Record)); err == nil {
		return direct.KeyFingerprint
	}
	return ""
}
