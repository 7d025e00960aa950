package node

import (
	"context"
	"strings"

	"mirnode/internal/serving/logs/coverage"
)

// coverageView returns the coverage for the API, which includes the store's damage.
func (p *parts) coverageView() *coverage.View {
	view := coverage.WithoutLogs()
	switch {
	case p.federation != nil:
		view = p.federation.Coverage()
	case p.board != nil && p.config.Domain != "":
		view = p.board.Coverage()
	}
	view.Watch(p.store.DamageMark)
	view.WatchClaims(p.mayLackClaims)
	return view
}

// mayLackClaims reports whether a list may lack claims. A record without a body could belong to any list, so
// it counts only in an observer's log. Otherwise one stranger could qualify every answer.
func (p *parts) mayLackClaims(ctx context.Context, domain, subject string) bool {
	ofObserver := func(origin string) bool {
		node, _, _ := strings.Cut(origin, "/")
		return p.observers.current.Get().Has(node)
	}
	return p.store.LacksBodies(ofObserver) || p.store.MayLackClaims(ctx, domain, subject)
}
