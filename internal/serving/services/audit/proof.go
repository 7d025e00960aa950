package audit

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/store/kv"
	"mirnode/translog"
)

// prove returns the proof of a row under the first public root that has it, or nil if none has yet.
func prove(ctx context.Context, tx kv.Tx, sequence uint64, value stored) (*client.RowProof, error) {
	_, document := tx.Bucket(rootsBucket).Cursor().Seek(number(sequence + 1))
	if document == nil {
		return nil, nil
	}
	var r root
	if err := json.Unmarshal(document, &r); err != nil {
		return nil, err
	}
	hashes, err := translog.InclusionProof(ctx, tiles{tx}, sequence, r.Size)
	proof := &client.RowProof{Salt: bytes.Clone(value.salt()), Size: r.Size, Origin: r.Origin, Entry: r.Index}
	for i := range hashes {
		proof.Hashes = append(proof.Hashes, hashes[i][:])
	}
	return proof, err
}

// ErrUnproven means that a row has no proof, and no public root is newer than it.
var ErrUnproven = errors.New("the public log has no root that covers it yet")

// ErrProofMissing means that a row has no proof, although a public root is newer than it.
var ErrProofMissing = errors.New("it has no proof, although a later root is in the public log")

// Verify checks a row against the entries of protocol.KindAuditRoot of its node: all of them, in the
// order of the node's logs, which the caller has verified. A row must be under the first root that was
// logged after it. A later one proves nothing, since an operator can log the root of any tree. Errors
// other than ErrUnproven and ErrProofMissing mean that the row is not the one that was logged.
func Verify(proven client.ProvenRow, roots []store.AuditRoot) error {
	row, err := proven.Parse()
	if err != nil {
		return err
	}
	due := slices.IndexFunc(roots, func(r store.AuditRoot) bool { return !r.IngestedAt.Before(row.Time) })
	p := proven.Proof
	switch {
	case p == nil && due < 0:
		return ErrUnproven
	case p == nil:
		return ErrProofMissing
	}
	if origin, err := protocol.ParseOrigin(p.Origin); err != nil || origin.Domain != row.Observer.Name {
		return errors.New("its proof is from another node's log")
	}
	at := slices.IndexFunc(roots, func(r store.AuditRoot) bool { return r.Origin == p.Origin && r.Index == p.Entry })
	if at < 0 {
		return fmt.Errorf("%s has no root of an access log as entry %d", p.Origin, p.Entry)
	}
	hashes := make([]translog.Hash, len(p.Hashes))
	for i, hash := range p.Hashes {
		copy(hashes[i][:], hash)
	}
	leaf := translog.LeafHash(slices.Concat(p.Salt, []byte(proven.Row)))
	if len(p.Salt) != saltBytes ||
		translog.CheckInclusion(leaf, row.Event.Sequence, p.Size, roots[at].Root, hashes) != nil {
		return fmt.Errorf("it was changed: it is not under the root in entry %d of %s", p.Entry, p.Origin)
	}
	if due >= 0 && due < at && roots[due].Root != roots[at].Root {
		return fmt.Errorf("it was rewritten: it belongs under the root in entry %d of %s, logged at %s, and is "+
			"proved under a later one", roots[due].Index, roots[due].Origin, roots[due].IngestedAt.Format(time.RFC3339))
	}
	return nil
}
