package scenario

import (
	"context"
	"net/http"
	"slices"

	"mirnode/conformance/cases"
)

// lacksFeature returns why the nodes cannot run a case, as far as only they can tell, or "". A node that
// does not answer lacks nothing: the case's own steps report that.
func (p *play) lacksFeature(ctx context.Context, node string, c *cases.Case) string {
	if !slices.Contains(c.Needs, cases.NeedKeyHistory) {
		return ""
	}
	a, err := p.get(ctx, node+"/declarations/late-entries?term=example.test")
	if err == nil && a.status == http.StatusNotFound {
		return "the node does not judge claims by when they were logged: it knows no late-entries declarations"
	}
	return ""
}
