package mirror

import (
	"context"
	"fmt"

	"golang.org/x/mod/sumdb/note"

	"mirnode/internal/serving/peers"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/translog"
	"mirnode/verifier"
)

// errOtherHistory reports a checkpoint of a retired log that contradicts the mirror. It proves no
// fork, because the key may be in other hands by now: a thief could freeze the log, and so keep it
// from every node that joins later.
var errOtherHistory = fmt.Errorf("its retired key signed a history that differs from the one this node holds: %w",
	ErrBehind)

// isRetired reports whether a log's node no longer writes it.
func (m *Mirror) isRetired(origin string) bool {
	_, retired := m.registry.Retired(origin)
	return retired
}

// retiredEnd returns the checkpoint up to which a retired log is pulled from a peer. It prefers the
// peer's copy of that checkpoint, which has the cosignatures. The error is ErrBehind if the peer
// holds less.
func retiredEnd(ctx context.Context, remote *remoteLog, held store.LogStatus, end translog.Checkpoint) (
	translog.Checkpoint, error,
) {
	if held.Checkpoint.Size >= end.Size {
		return end, nil // only records are left to process
	}
	shown, err := remote.checkpoint(ctx)
	switch {
	case err != nil:
		return end, err
	case shown.Size > end.Size:
		included, err := translog.AuthenticatedRoot(ctx, remote, shown, end.Size)
		if err == nil && included != end.Root {
			err = ErrBehind
		}
		return end, err
	case shown.Size == end.Size && shown.Root == end.Root:
		return shown, nil
	}
	return end, ErrBehind
}

// underOtherKey reports whether a peer shows a checkpoint that another key signed than the one known
// here. That is no fault of the peer unless the log is its own current one: this node may only have
// assumed the key of an earlier log, or the log's node may have shown the two of them different keys.
func underOtherKey(p peers.Peer, signed []byte, key note.Verifier) bool {
	name, err := translog.NoteOrigin(signed)
	return err == nil && name == key.Name() && name != p.Origin.String() && !translog.NamesKey(signed, key)
}

// verifyStatement verifies a statement in its signer's own log. What a node signed as a node also
// counts under the key of one of its retired logs, which its domain need not publish any more. A
// thief of that key gains nothing, because no entry can be added to a retired log.
func (m *Mirror) verifyStatement(ctx context.Context, s protocol.Statement) (verifier.Verdict, error) {
	if !signedAsNode(s) {
		return m.verifier.VerifyStatement(ctx, s)
	}
	domain, fingerprint := s.Signer()
	key, retired := m.registry.RetiredKey(domain, fingerprint)
	if !retired {
		return m.verifier.VerifyStatement(ctx, s)
	}
	found := protocol.FoundKey{
		Domain: domain, Key: protocol.DomainKey{Public: key, Fingerprint: fingerprint}, Cached: true,
	}
	return m.observed.VerifyStatement(context.WithValue(ctx, observedKey{}, found), s)
}

// signedAsNode reports whether a statement is of a kind that counts only in its signer's own logs.
func signedAsNode(s protocol.Statement) bool {
	switch s.(type) {
	case *protocol.Descriptor, *protocol.Observation, *protocol.Erasure, *protocol.Issuer, *protocol.MetadataEdit,
		*protocol.LateEntries, *protocol.DomainSighting, *protocol.Confirmation:
		return true
	}
	return false
}
