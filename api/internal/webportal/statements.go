package webportal

import (
	"context"

	"github.com/gin-gonic/gin"

	"mirnode/api/pages/portal"
	"mirnode/client"
	"mirnode/internal/serving/services/assertions"
	"mirnode/internal/serving/services/issuers"
	"mirnode/protocol"
)

// maxCounted bounds each total of an issuer's statements.
const maxCounted = 250_000

// Lists has the two lists of an issuer's public page: its denials, and its other statements.
type Lists interface {
	Listed(ctx context.Context, l assertions.Listing) (_ []client.Assertion, next string, _ error)
	CountListed(ctx context.Context, l assertions.Listing, most int) (int, error)
}

func (a *API) listingOf(ctx context.Context, v *portal.View) (assertions.Listing, error) {
	state, err := a.Issuers.IssuerState(ctx, v.Issuer.ID)
	return assertions.Listing{Name: v.Issuer.ID, Issuers: []*issuers.State{state}}, err
}

// nextStatements returns the page of statements at the view's cursor, and the next cursor. Denials
// come from their own list, so that no archive can bury them.
func (a *API) nextStatements(c *gin.Context, v *portal.View, limit int) ([]client.Assertion, string, error) {
	ctx := c.Request.Context()
	if a.Lists == nil || v.Query.Get("type") != string(protocol.NotIssuedBy) {
		page, err := a.Assertions.List(ctx, v.Issuer.ID, limit, v.Cursor, &v.Caller)
		if err != nil {
			return nil, "", err
		}
		return page.Assertions, page.NextCursor, nil
	}
	listing, err := a.listingOf(ctx, v)
	if err != nil {
		return nil, "", err
	}
	listing.Denials = true
	listing.Limit, listing.Cursor = limit, v.Cursor
	denials, next, err := a.Lists.Listed(ctx, listing)
	if err != nil {
		return nil, "", err
	}
	ids := make([]string, len(denials))
	for i := range denials {
		ids[i] = denials[i].ID
	}
	denials, err = a.readAssertions(c, v, ids) // with the files' names and the team's notes
	return denials, next, err
}

// portalCounts counts the issuer's statements.
func portalCounts(a *API, c *gin.Context, v *portal.View) error {
	if a.Lists == nil {
		return nil
	}
	ctx := c.Request.Context()
	listing, err := a.listingOf(ctx, v)
	if err != nil {
		return err
	}
	others, err := a.Lists.CountListed(ctx, listing, maxCounted)
	if err != nil {
		return err
	}
	listing.Denials = true
	denials, err := a.Lists.CountListed(ctx, listing, maxCounted)
	v.Totals = portal.Totals{Statements: others + denials, Denials: denials, Partial: max(others, denials) == maxCounted}
	return err
}
