package log

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/keysource"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/translog"
)

// AuditRoots are the roots of a node's access log that its public logs have.
type AuditRoots struct {
	Roots []store.AuditRoot // in the order of the logs
	Sizes map[string]uint64 // of the logs that were read, by name
}

// ReadAuditRoots reads and verifies all logs of a domain that a node holds, its own or as mirrors.
func ReadAuditRoots(cmd *cobra.Command, node *cli.Client, keys *keysource.LogKeys, domain string) (*AuditRoots, error) {
	base, err := newSource(cmd, node)
	if err != nil {
		return nil, err
	}
	origins, err := base.logsOf(cmd.Context(), domain)
	if err != nil {
		return nil, err
	}
	if len(origins) < origins[len(origins)-1].Epoch {
		cli.Note(cmd, "warning: %s lacks earlier logs of %s. A root in one of them could contradict older rows: "+
			"ask a node that has them.", node.Base.Host, domain)
	}
	found := &AuditRoots{Sizes: map[string]uint64{}}
	for _, origin := range origins {
		s := *base
		s.useMirror(origin)
		_, verifier, checkpoint, err := s.checkpoint(cmd.Context(), keys)
		if err != nil {
			return nil, err
		}
		found.Sizes[s.mirror] = checkpoint.Size
		note := func(_ context.Context, index uint64, e protocol.Entry) error {
			if e.Kind == protocol.KindAuditRoot {
				at := store.LogPosition{Origin: s.mirror, Index: index, IngestedAt: e.IngestedAt}
				found.Roots = append(found.Roots, store.AuditRoot{Root: e.Record, LogPosition: at})
			}
			return nil
		}
		if _, err := translog.Audit(cmd.Context(), &s, verifier, translog.AuditOptions{Entry: note}); err != nil {
			return nil, err
		}
	}
	return found, nil
}

// logsOf returns the logs of a domain that the node holds, oldest first; at least one.
func (s *source) logsOf(ctx context.Context, domain string) ([]protocol.Origin, error) {
	held, all := map[protocol.Origin]bool{}, map[string]bool{}
	for since, before := "", -1; len(all) > before; {
		page, err := s.node.Logs(ctx, since)
		if err != nil {
			return nil, s.client.Explain(err)
		}
		since, before = page.Next, len(all)
		for _, log := range page.Logs {
			all[log.Origin] = true
			if origin, err := protocol.ParseOrigin(log.Origin); err == nil && origin.Domain == domain {
				held[origin] = true
			}
		}
	}
	if len(held) == 0 {
		return nil, cli.Unreachable(cli.WithHint(fmt.Sprintf("%s holds no log of %q", s.client.Base.Host, domain),
			"Name the node that wrote the rows with --node, or preferably a node that mirrors it."))
	}
	return slices.SortedFunc(maps.Keys(held), func(a, b protocol.Origin) int { return cmp.Compare(a.Epoch, b.Epoch) }), nil
}
