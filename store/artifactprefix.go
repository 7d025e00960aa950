package store

import (
	"context"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"

	"mirnode/store/internal/indexkey"
)

// maxPrefixReads bounds the assertions that ArtifactsWithPrefix reads.
const maxPrefixReads = 1_000

// ArtifactsWithPrefix returns up to limit artifacts that have assertions, and whose hashes begin with
// prefix, which has 32 to 64 hex digits in lower case. They are in the order in which they reached this
// store, since a hash must be known before it can be imitated. more reports whether there may be
// others. Errors wrap ErrInvalid.
func (s *Store) ArtifactsWithPrefix(
	ctx context.Context, prefix string, limit int,
) (found [][32]byte, more bool, err error) {
	const digits = 2 * indexkey.PrefixBytes
	var start [32]byte
	if n, _ := hex.Decode(start[:], []byte(prefix[:min(len(prefix), digits)])); n < indexkey.PrefixBytes {
		return nil, false, fmt.Errorf("%w: a prefix must have at least %d hex digits", ErrInvalid, digits)
	}
	r, err := s.read(ctx)
	if err != nil {
		return nil, false, err
	}
	defer r.end(&err)
	var seqs []uint64
	r.indexKeys.Start(indexkey.Key{IndexKey: s.indexKeys.ArtifactPrefix(&start)}, false)
	for e, ok := r.indexKeys.Next(); ok && !more; e, ok = r.indexKeys.Next() {
		seqs = append(seqs, e.At.Seq())
		more = len(seqs) > s.options.ScanKeys
	}
	slices.Sort(seqs)
	seqs, more = seqs[:min(len(seqs), maxPrefixReads)], more || len(seqs) > maxPrefixReads
	r.expect(seqs)
	for _, seq := range seqs {
		held, err := r.load(seq)
		if err != nil && s.db.PassOver(err) != nil {
			return nil, false, err
		}
		artifact := r.state.Artifact
		switch {
		case err != nil: // the damaged record may be about another artifact
			more = true
		case !held || slices.Contains(found, artifact) || !strings.HasPrefix(hex.EncodeToString(artifact[:]), prefix):
		case len(found) == limit:
			return found, true, nil
		default:
			found = append(found, artifact)
		}
	}
	return found, more, ctx.Err()
}
