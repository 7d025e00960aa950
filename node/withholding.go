package node

import (
	"context"

	"mirnode/internal/moderation/withholding"
)

// newWithheldList returns what the operator withholds.
func (p *parts) newWithheldList() *withholding.List {
	i := &p.issuing
	if p.key == nil { // a node without a domain has no issuers
		return nil
	}
	return withholding.New(withholding.Options{
		Book: p.decisions, Store: p.store, Node: p.config.Domain,
		// The list calls these only when all parts are open.
		IDs:     func(issuer string) []string { return i.directory.IDs(issuer) },
		Changed: func() { i.directory.Refresh() },
		Lifted:  func(ctx context.Context, issuer string) error { return i.hosted.RestoreName(ctx, issuer) },
	})
}
