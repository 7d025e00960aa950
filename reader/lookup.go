package reader

import (
	"context"
	"fmt"
	"net/url"

	"mirnode/client"
	"mirnode/internal/format/reply"
)

// lookUpWithRecords is [client.Client.LookUp] with the signed records, which saves a request for each
// statement that is verified.
func lookUpWithRecords(ctx context.Context, node *client.Client, hash string) (*client.Lookup, error) {
	query := url.Values{"hash": {hash}, "records": {"true"}}
	answer, err := node.Do(ctx, client.Request{Path: "/assertions", Query: query})
	if err != nil {
		return nil, err
	}
	if err := answer.Err(); err != nil {
		return nil, err
	}
	exact := new(client.Lookup)
	if err := reply.Decode(reply.Request{Target: "/assertions?" + query.Encode()}, answer.Body, exact); err != nil {
		return nil, fmt.Errorf("%w: %w", client.ErrAnswer, err)
	}
	return exact, nil
}
