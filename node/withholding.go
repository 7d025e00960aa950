package node

import (
	"context"

	"mirnode/internal/serving/moderation/withholding"
	"mirnode/internal/serving/view"
)

// openWithholding reads what the operator withholds.
func (p *parts) openWithholding(context.Context) (view.Part, error) {
	i := &p.issuing
	i.withheld = withholding.New(withholding.Options{
		Book: p.decisions, Store: p.store, Node: p.config.Domain,
		IDs:     func(issuer string) []string { return i.directory.IDs(issuer) },
		Changed: func() { i.directory.Refresh() },
		Lifted:  func(ctx context.Context, issuer string) error { return i.hosted.RestoreName(ctx, issuer) },
	})
	return view.Part{}, nil
}
