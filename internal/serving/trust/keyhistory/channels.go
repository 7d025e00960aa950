package keyhistory

import (
	"context"
	"fmt"
	"slices"

	"mirnode/protocol"
)

// SeenIn returns the channels in which a key was last seen, or none if no observer has logged the key.
// It keeps nothing in memory, since anybody can name any key. The error is the store's.
func (h *History) SeenIn(ctx context.Context, domain, fingerprint string) ([]protocol.Channel, error) {
	newest := make(map[string]*protocol.Observation)
	observers := h.options.Observers.Get().Present().Observers()
	err := h.Store.Observed(ctx, domain, fingerprint, observers, func(o *protocol.Observation) (more bool) {
		if o.Network() != h.options.Network {
			return true
		}
		newest[o.Observer] = o
		return false
	})
	if err != nil {
		return nil, fmt.Errorf("reading where a key was seen: %w", err)
	}
	return h.channelsIn(newest), nil
}

// channelsIn returns the channels of a key, given each observer's newest observation. This node's own
// decides. Without one, every channel counts that any observer names.
func (h *History) channelsIn(newest map[string]*protocol.Observation) (channels []protocol.Channel) {
	if own := newest[h.options.Node]; own != nil {
		return own.Key.Channels
	}
	for _, o := range newest {
		for _, channel := range o.Key.Channels {
			if !slices.Contains(channels, channel) {
				channels = append(channels, channel)
			}
		}
	}
	return channels
}
