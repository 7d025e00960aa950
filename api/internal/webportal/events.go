package webportal

import (
	"bytes"
	"context"

	"github.com/gin-gonic/gin"

	"mirnode/api/pages/portal"
	"mirnode/client"
	"mirnode/protocol"
	"mirnode/store"
)

// This file reads what the tabs show about a shop's events.

// maxTotalled bounds the events that one request adds up.
const maxTotalled = 5 * store.MaxLimit

// portalEvents reads the keys that sign the issuer's events, and its latest events.
func portalEvents(limit int) portalPart {
	return func(a *API, c *gin.Context, v *portal.View) error {
		if a.Events == nil || v.Caller.Domain == "" {
			return nil
		}
		keys, err := a.eventKeys(c, v)
		if err != nil {
			return err
		}
		v.EventKeys, v.Visibility = keys.Keys, keys.Visibility
		v.NeedsSecret = keys.SecretState == client.SecretNeeded
		v.Private = make(map[string]bool)
		query := store.Query{Domain: v.Caller.Domain, Limit: limit}
		_, err = a.visitEvents(c.Request.Context(), v.Issuer.ID, query, func(claim *protocol.Claim, private bool) {
			v.Claims, v.Private[claim.ID()] = append(v.Claims, claim), private
		})
		return err
	}
}

// portalTotals adds up the issuer's latest events by their type.
func portalTotals(a *API, c *gin.Context, v *portal.View) (err error) {
	if a.Events == nil || v.Caller.Domain == "" {
		return nil
	}
	query := store.Query{Domain: v.Caller.Domain, Limit: store.MaxLimit}
	add := func(claim *protocol.Claim, _ bool) { v.Totals.Add(claim) }
	for range maxTotalled / store.MaxLimit {
		if query.Cursor, err = a.visitEvents(c.Request.Context(), v.Issuer.ID, query, add); query.Cursor == "" {
			break
		}
	}
	v.Totals.Partial = query.Cursor != ""
	return err
}

// visitEvents reads a page of the issuer's private events together with its domain's public claims,
// and returns the cursor of the next page.
func (a *API) visitEvents(
	ctx context.Context, issuer string, query store.Query, visit func(claim *protocol.Claim, private bool),
) (cursor string, _ error) {
	take := func(raw []byte, private bool) {
		if claim, err := protocol.ParseClaim(raw); err == nil {
			visit(claim, private)
		}
	}
	if a.Events.Private == nil {
		return a.Claims.Visit(ctx, query, func(r *store.Record) { take(bytes.Clone(r.Raw), false) })
	}
	page, cursor, err := a.Events.Private.List(ctx, issuer, query)
	for i := range page {
		take(page[i].Raw, page[i].Salt != nil)
	}
	return cursor, err
}

// eventKeys describes the keys that sign the issuer's events. It asks the domain, unless the page has
// only just shown the record.
func (a *API) eventKeys(c *gin.Context, v *portal.View) (*client.EventKeys, error) {
	if v.Query.Has("unchecked") {
		return a.Events.KnownKeys(c.Request.Context(), v.Issuer.ID, v.Caller.Domain)
	}
	return a.Events.CheckKeys(c.Request.Context(), a.Wire.ClientKey(c), v.Issuer.ID, v.Caller.Domain)
}
