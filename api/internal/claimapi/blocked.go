package claimapi

import (
	"context"

	"mirnode/client"
	"mirnode/internal/base/strictjson"
	"mirnode/store"
)

// appendBlocks appends the member "blocked" with a comma before it, if a block may have left claims
// out of the answer to a query.
func (a *API) appendBlocks(ctx context.Context, b []byte, query store.Query) (_ []byte, err error) {
	var blocks []client.Block
	if query.Domain != "" {
		blocks = a.Blocks.OfDomain(query.Domain)
	} else {
		blocks, err = a.Blocks.OfSubject(ctx, query.Subject, "")
	}
	if err != nil || len(blocks) == 0 {
		return b, err
	}
	list, err := strictjson.MarshalAnswer(blocks)
	return append(append(b, `,"blocked":`...), list...), err
}
