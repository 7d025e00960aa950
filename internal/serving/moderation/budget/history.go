package budget

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"strings"
	"sync"
	"time"

	"mirnode/store"
)

const (
	// historySpace has the key beganKey, and a key for each log and each node, after these prefixes.
	historySpace                    = "mirror-history"
	beganKey, logPrefix, nodePrefix = "began", "log ", "node "
	// clockMargin is how far a log's clock may be ahead of the mirror's.
	clockMargin = 5 * time.Minute
)

// History knows which entries a mirror's named nodes held at its first start. The default daily limits
// are meant for one day's records, so they do not apply to those entries.
//
// Each named node is asked once how much it holds of each log, so no log can add to the history by
// backdating entries. A node may first answer long after that start, so an entry must also have been
// logged by then. A History is safe for concurrent use, and a nil History has no entries.
type History struct {
	store Store
	now   func() time.Time

	saving sync.Mutex // held by Add

	mu    sync.RWMutex      // guards the rest, which only Add changes
	began time.Time         // when the first node answered
	sizes map[string]uint64 // by origin
	nodes map[string]bool   // the domains of the nodes that have answered
}

func openHistory(s Store, now func() time.Time) (*History, error) {
	saved, err := s.State(historySpace)
	if err != nil {
		return nil, err
	}
	h := &History{store: s, now: now, sizes: make(map[string]uint64), nodes: make(map[string]bool)}
	for key, value := range saved {
		switch {
		case key == beganKey:
			err = json.Unmarshal(value, &h.began)
		case strings.HasPrefix(key, logPrefix):
			var size uint64
			err = json.Unmarshal(value, &size)
			h.sizes[strings.TrimPrefix(key, logPrefix)] = size
		case strings.HasPrefix(key, nodePrefix):
			h.nodes[strings.TrimPrefix(key, nodePrefix)] = true
		}
		if err != nil {
			return nil, fmt.Errorf("the value %q: %w", key, err)
		}
	}
	return h, nil
}

// History returns the history of a mirror. It returns nil at any other node, and for a nil Ledger.
func (l *Ledger) History() *History {
	if l == nil {
		return nil
	}
	return l.history
}

// Awaits reports whether a named node has yet to say what it holds.
func (h *History) Awaits(node string) bool {
	if h == nil {
		return false
	}
	h.mu.RLock()
	defer h.mu.RUnlock()
	return !h.nodes[node]
}

// Add saves the sizes of the logs that a named node holds, by origin. It ignores a node that has
// answered before. The error is the store's, and the node is then still awaited.
func (h *History) Add(ctx context.Context, node string, sizes map[string]uint64) error {
	h.saving.Lock()
	defer h.saving.Unlock()
	if !h.Awaits(node) {
		return nil
	}
	began := h.began
	if began.IsZero() {
		began = h.now().Round(0)
	}
	larger := maps.Clone(sizes)
	maps.DeleteFunc(larger, func(origin string, size uint64) bool { return size <= h.sizes[origin] })
	values := []store.StateValue{historyValue(beganKey, began)}
	for origin, size := range larger {
		values = append(values, historyValue(logPrefix+origin, size))
	}
	values = append(values, historyValue(nodePrefix+node, true))
	if err := h.store.PutStates(ctx, values); err != nil {
		return err
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	h.began = began
	h.nodes[node] = true
	maps.Copy(h.sizes, larger)
	return nil
}

func historyValue(key string, value any) store.StateValue {
	encoded, _ := json.Marshal(value) // it is a number, a boolean or a time of our own clock
	return store.StateValue{Space: historySpace, Key: key, Value: encoded}
}

// Size returns the most entries of a log that a named node held when it first answered.
func (h *History) Size(origin string) uint64 {
	if h == nil {
		return 0
	}
	h.mu.RLock()
	defer h.mu.RUnlock()
	return h.sizes[origin]
}

// Has reports whether an entry, which was logged at a time, is part of the history.
func (h *History) Has(origin string, index uint64, logged time.Time) bool {
	if index >= h.Size(origin) {
		return false
	}
	h.mu.RLock()
	defer h.mu.RUnlock()
	return !logged.After(h.began.Add(clockMargin))
}

// OfHistory returns the charge for a record that is part of the history. A default limit neither
// refuses nor counts it, so the whole budget is left for newer records. The Ledger must not be nil.
func (l *Ledger) OfHistory(c Charge) Charge {
	c.outsideOwn = l.options.DomainIsDefault
	c.outsideGroup = l.options.StrangersIsDefault
	return c
}
