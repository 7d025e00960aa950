package scenario

import (
	"context"
	"net/http"
)

// featureArgs are the members of "feature".
type featureArgs struct {
	// The feature's name for the report, such as "key revocations".
	Name string `json:"name"`
	// A path that only a node with the feature serves.
	Path string `json:"path"`
	// The default is GET. A POST has no body, so a node with the feature refuses it as malformed.
	Method string `json:"method,omitzero"`
}

// requireFeature skips the case if the first node answers a path with 404.
func requireFeature(ctx context.Context, p *play, args *featureArgs) error {
	if err := request(ctx, p, &requestArgs{Path: args.Path, Method: args.Method}); err != nil {
		return err
	}
	if p.answer.status == http.StatusNotFound {
		return skipError("the node does not support " + args.Name)
	}
	return nil
}
