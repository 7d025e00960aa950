package node

import "mirnode/internal/logs/coverage"

// coverageView returns the coverage for the API. It is nil for a node without a domain.
func (p *parts) coverageView() *coverage.View {
	switch {
	case p.federation != nil:
		return p.federation.Coverage()
	case p.board != nil:
		return p.board.Coverage()
	}
	return nil
}
