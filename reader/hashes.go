package reader

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"iter"

	"mirnode/internal/reading/gather"
)

// CheckHash returns the answer about the file with a SHA-256, which is 64 hex digits in either case. Only the
// exact file is found, and no copies. The errors are those of [Reader.Check].
func (r *Reader) CheckHash(ctx context.Context, hash string) (*Result, error) {
	sum, err := hex.DecodeString(hash)
	if err != nil || len(sum) != sha256.Size {
		return nil, fmt.Errorf("%.80q is not a SHA-256, which has 64 hex digits", hash)
	}
	return r.ask(ctx, hex.EncodeToString(sum), new(gather.File))
}

// CheckHashes yields the result of [Reader.CheckHash] for each of any number of hashes, in their order. It asks
// about one at a time, and waits when a node's rate limit is reached. An error ends the sequence.
func (r *Reader) CheckHashes(ctx context.Context, hashes iter.Seq[string]) iter.Seq2[*Result, error] {
	return func(yield func(*Result, error) bool) {
		for hash := range hashes {
			if result, err := r.CheckHash(ctx, hash); !yield(result, err) || err != nil {
				return
			}
		}
	}
}
