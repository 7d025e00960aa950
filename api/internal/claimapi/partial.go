package claimapi

import (
	"context"
	"strconv"

	"github.com/gin-gonic/gin"

	"mirnode/client"
	"mirnode/internal/base/strictjson"
	"mirnode/internal/serving/logs/partial"
	"mirnode/internal/serving/peers"
	"mirnode/store"
)

// reader describes the sender of a request to a partial node. Each fetch costs it one look-up.
func (a *API) reader(c *gin.Context, fresh bool) partial.Reader {
	return partial.Reader{
		Node: peers.IsNodeAgent(c.Request.UserAgent()), Fresh: fresh,
		Charge: func() error { return a.Limit.Lookup.Spend(a.Wire.ClientKey(c), 1) },
	}
}

// FindClaim returns a claim by its sigHash. fetched is set if a partial node got it from a peer.
func (a *API) FindClaim(c *gin.Context, sigHash [32]byte) (_ store.Record, fetched *client.Fetched, err error) {
	if a.Partial != nil {
		return a.Partial.Claim(c.Request.Context(), a.reader(c, false), sigHash)
	}
	record, err := a.Reader.Claim(c.Request.Context(), sigHash)
	return record, nil, err
}

// fetchPage returns a page from a peer, or nil if the store has the whole answer.
func (a *API) fetchPage(c *gin.Context, query store.Query, fresh bool) (*partial.Page, error) {
	if a.Partial == nil {
		return nil, nil
	}
	return a.Partial.Find(c.Request.Context(), a.reader(c, fresh), query)
}

// visit passes on the claims of a fetched page or, for nil, those of the store.
func (a *API) visit(
	ctx context.Context, query store.Query, fetched *partial.Page, visit func(*store.Record),
) (cursor string, err error) {
	if fetched == nil {
		return a.Reader.Visit(ctx, query, visit)
	}
	for i := range fetched.Records {
		visit(&fetched.Records[i])
	}
	return fetched.Cursor, nil
}

// appendFetched appends the member "fetched" with a comma before it, or nothing for nil.
func appendFetched(b []byte, f *client.Fetched) []byte {
	if f == nil {
		return b
	}
	b = strictjson.AppendString(append(b, `,"fetched":{"from":`...), f.From)
	return append(strconv.AppendInt(append(b, `,"omitted":`...), int64(f.Omitted), 10), '}')
}
