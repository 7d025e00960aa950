package node

import "mirnode/internal/logs/coverage"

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
	view.WatchClaims(p.store.MayLackClaims)
	return view
}
