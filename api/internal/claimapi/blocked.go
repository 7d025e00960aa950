package claimapi

import (
	"context"
	"encoding/hex"

	"mirnode/client"
	"mirnode/internal/strictjson"
	"mirnode/store"
)

// appendBlocks appends the member "blocked" with a comma before it, if a block may have left claims
// out of the answer to a query.
func (a *API) appendBlocks(ctx context.Context, b []byte, query store.Query) (_ []byte, err error) {
	var blocks []client.Block
	if query.Domain != "" {
		blocks = a.Blocks.OfDomain(query.Domain)
	} else {
		var subject [32]byte
		_, _ = hex.Decode(subject[:], []byte(query.Subject)) // findQuery has checked it
		blocks, err = a.Blocks.About(ctx, subject)
	}
	if err != nil || len(blocks) == 0 {
		return b, err
	}
	list, err := strictjson.MarshalAnswer(blocks)
	return append(append(b, `,"blocked":`...), list...), err
}
