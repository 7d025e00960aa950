package store

import "context"

// ErasureTrace is what it takes to repeat an erasure in an older copy of this store. Its JSON is a
// stored format.
type ErasureTrace struct {
	Reason string `json:"reason"`
}

// submitErasure submits a request that erases a record, and then reports the erasure to
// Options.Erased. The request fills in the record's hash and the trace.
func (s *Store) submitErasure(ctx context.Context, r *request, record *[32]byte, trace *ErasureTrace) error {
	r.waitForResult = true // an erasure that goes through after its caller has left must be reported too
	if err := s.submit(ctx, r).err; err != nil || s.options.Erased == nil {
		return err
	}
	return s.options.Erased(ctx, *record, *trace)
}

// RepeatErasure erases a record again in a restored copy of the store that made the trace. The errors
// are those of EraseMirrored.
func (s *Store) RepeatErasure(ctx context.Context, record [32]byte, trace ErasureTrace) error {
	return s.EraseMirrored(ctx, record, trace.Reason)
}
