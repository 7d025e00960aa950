package gossip

import (
	"context"
	"crypto/ed25519"
	"slices"

	"mirnode/gossip/internal/past"
)

type (
	// Evidence is what a node decides by when it fetches the logs of earlier keys and closed nodes.
	Evidence = past.Evidence
	// MissingLog is a log that the node knows of and does not hold in full.
	MissingLog = past.MissingLog
)

// openPast makes the keeper of earlier logs, if the options ask for one. It shares the mirror's observers.
func (f *Federation) openPast(o Options) {
	if o.Past == nil {
		return
	}
	f.past = past.New(past.Options{
		Evidence: *o.Past, Origin: o.Origin, Key: o.Key, Registry: f.registry, Client: f.client, Mirror: f.mirror,
		Roll: f.mirror.Roll(), Coverage: f.coverage, Now: o.Now, Logger: o.Logger,
	})
}

// keepPast fetches the logs that their nodes no longer write.
func (f *Federation) keepPast(ctx context.Context) {
	if f.past != nil {
		f.past.Run(ctx)
	}
}

// LogList returns this node's signed list of the logs that it holds, or nil without Options.Past.
func (f *Federation) LogList(ctx context.Context) ([]byte, error) {
	if f.past == nil {
		return nil, nil
	}
	return f.past.List(ctx)
}

// LogKeys returns the keys of a domain's logs that this node holds, published or not.
func (f *Federation) LogKeys(ctx context.Context, domain string) []ed25519.PublicKey {
	if f.past == nil {
		return nil
	}
	return f.past.Keys(ctx, domain)
}

// HoldsCheckpoint returns the key of a signed checkpoint if it is part of a log that this node holds.
func (f *Federation) HoldsCheckpoint(ctx context.Context, signed []byte) (ed25519.PublicKey, bool) {
	if f.past == nil {
		return nil, false
	}
	return f.past.Holds(ctx, signed)
}

// MissingLogs returns the logs that this node knows of and does not hold, sorted by origin.
func (f *Federation) MissingLogs() []MissingLog {
	if f.past == nil {
		return nil
	}
	return slices.DeleteFunc(f.past.Missing(), func(m MissingLog) bool { return f.endsInFuture(m.Origin) })
}

// missingByPeer counts the wanted logs that each peer lists or wrote, and that this node does not hold.
func (f *Federation) missingByPeer() map[string]int {
	counts := make(map[string]int)
	for _, m := range f.MissingLogs() {
		for _, domain := range m.Peers {
			if m.Wanted {
				counts[domain]++
			}
		}
	}
	return counts
}
