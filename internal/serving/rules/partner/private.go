package partner

import (
	"context"

	"mirnode/client"
	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/rules/private"
	"mirnode/internal/serving/services/hosted"
)

var errNoPrivateEvents = refusal.New(refusal.Forbidden, "ask the node's operator", "this node keeps no private events")

// ShowPrivate returns one of an issuer's private events, with its receipt.
func (e *Events) ShowPrivate(ctx context.Context, issuer string, sigHash [32]byte) (*client.PrivateEvent, error) {
	if err := e.Standing.May(issuer, hosted.ActionLookup); err != nil {
		return nil, err
	}
	return e.Private.Show(ctx, private.Scope{Issuer: issuer}, sigHash)
}
