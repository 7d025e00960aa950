package roll

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"

	"mirnode/internal/serving/trust/quorum"
	"mirnode/store"
)

// space is the space of the store's state that has the record, as JSON in pieces that are numbered from 0.
const space = "observers"

// ErrUnreadable means that the saved record is damaged. The Roll works without it, and learns again what it can.
var ErrUnreadable = errors.New("the saved observers cannot be read")

// record is what a Roll saves.
type record struct {
	// Chosen has the peers that were ever named, with the sizes of their logs by origin. The sizes are nil
	// until the peer is removed or closes.
	Chosen map[string]map[string]uint64 `json:"chosen"`
	// Together has the nodes that were named together. Their sizes are 0, because the present setting applies.
	Together  []quorum.Group          `json:"together"`
	Inherited map[string]inheritedLog `json:"inherited"` // by origin
	Groups    []inheritedGroup        `json:"groups"`
}

func emptyRecord() record {
	return record{Chosen: map[string]map[string]uint64{}, Inherited: map[string]inheritedLog{}}
}

func (r *Roll) load() error {
	r.record = emptyRecord()
	values, err := r.o.Store.State(space)
	if err != nil {
		return fmt.Errorf("reading the saved observers: %w", err)
	}
	r.pieces = len(values)
	if r.pieces == 0 {
		return nil
	}
	var text []byte
	for i := range r.pieces {
		text = append(text, values[strconv.Itoa(i)]...)
	}
	saved := emptyRecord()
	if err := json.Unmarshal(text, &saved); err != nil {
		return fmt.Errorf("%w: %w", ErrUnreadable, err)
	}
	r.record = saved
	return nil
}

// Save writes the record in one transaction if it has changed. After an error, which is the store's, the next
// call tries again.
func (r *Roll) Save(ctx context.Context) error {
	r.saving.Lock()
	defer r.saving.Unlock()
	text := r.encode()
	if text == nil {
		return nil
	}
	pieces := slices.Collect(slices.Chunk(text, store.MaxStateBytes))
	r.pieces = max(r.pieces, len(pieces))
	values := make([]store.StateValue, r.pieces)
	for i := range values {
		values[i] = store.StateValue{Space: space, Key: strconv.Itoa(i)}
		if i < len(pieces) {
			values[i].Value = pieces[i]
		}
	}
	if err := r.o.Store.PutStates(ctx, values); err != nil {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.unsaved = true
		return fmt.Errorf("saving the observers: %w", err)
	}
	return nil
}

// encode returns the record if it has changed since the last call, and otherwise nil.
func (r *Roll) encode() []byte {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.unsaved {
		return nil
	}
	r.unsaved = false
	text, _ := json.Marshal(r.record) // it has only strings and numbers
	return text
}
