package federation_test

import (
	"context"

	"golang.org/x/mod/sumdb/note"

	"mirnode/protocol"
	"mirnode/translog"
)

// signedCheckpoints are the roots that were signed, by log and size.
type signedCheckpoints map[string]map[uint64]translog.Hash

// seeReceipt remembers the checkpoint of a receipt. The test fails if the receipt does not verify,
// or the checkpoint contradicts an earlier one.
func (s *soak) seeReceipt(text string) {
	s.t.Helper()
	receipt, err := translog.ParseReceipt([]byte(text))
	if err != nil {
		s.t.Errorf("%v: %.200s", err, text)
		return
	}
	v, err := s.logVerifier(receipt.Checkpoint)
	if err == nil {
		_, _, err = receipt.Verify(v)
	}
	if err != nil {
		s.t.Errorf("a receipt does not verify: %v\n%s", err, text)
		return
	}
	s.seeCheckpoint(receipt.Checkpoint)
}

// seeCheckpoint remembers a signed checkpoint. The test fails if it contradicts an earlier one.
func (s *soak) seeCheckpoint(note []byte) {
	s.t.Helper()
	v, err := s.logVerifier(note)
	s.Must(err)
	c, err := translog.ParseCheckpoint(note, v)
	if err != nil {
		s.t.Errorf("ParseCheckpoint() fails with %v: %s, want a valid checkpoint", err, note)
		return
	}
	sizes := s.checkpoints[c.Origin]
	if sizes == nil {
		sizes = make(map[uint64]translog.Hash)
		s.checkpoints[c.Origin] = sizes
	}
	if root, seen := sizes[c.Size]; seen && root != c.Root {
		s.t.Errorf("%s signed two roots of %d entries", c.Origin, c.Size)
	}
	sizes[c.Size] = c.Root
}

// logVerifier returns the verifier of the log that a checkpoint is of.
func (s *soak) logVerifier(checkpoint []byte) (note.Verifier, error) {
	origin, err := translog.NoteOrigin(checkpoint)
	if err != nil {
		return nil, err
	}
	return s.verifier(origin)
}

// check wants every node to hold each promised claim of which a copy is left, and logs that have
// grown from every checkpoint that was signed. No node may have a proof of a fork.
func (s *soak) check() {
	s.t.Helper()
	s.awaitMirrors()
	s.wantNoForks()
	s.awaitFacts(s.facts...)
	for i := range s.epochs {
		s.Await(s.Node(i).Name+" holds what was promised", func(ctx context.Context) error { return s.missing(ctx, i) })
		logs, err := s.logs(s.t.Context(), i)
		s.Must(err)
		for origin, l := range logs {
			if l.Checkpoint != "" {
				s.seeCheckpoint([]byte(l.Checkpoint))
			}
			if l.Frozen {
				s.t.Errorf("%s: the log %s is frozen", s.Node(i).Name, origin)
			}
			s.wantHistory(i, origin)
		}
	}
}

// missing returns an error while the i-th node lacks a promised claim of which a copy is left.
func (s *soak) missing(ctx context.Context, i int) error {
	var claims []*protocol.Claim
	for _, p := range s.promises {
		if p.gone == "" {
			claims = append(claims, p.claim)
		}
	}
	return s.missingClaims(ctx, i, claims, "discovery", "quorum")
}

// wantHistory compares a log, as the i-th node serves it, with all signed checkpoints of it.
func (s *soak) wantHistory(i int, origin string) {
	s.t.Helper()
	log := s.Client(i).Log()
	if origin != s.origin(i).String() {
		log = s.Client(i).Mirror(origin)
	}
	held, err := entries(s.t.Context(), log)
	if err != nil {
		s.t.Errorf("%s: entries of %s: %v", s.Node(i).Name, origin, err)
		return
	}
	var tree translog.Frontier
	for n, e := range held {
		tree.Append(translog.LeafHash(e.Canonical()))
		size := uint64(n) + 1
		if root, signed := s.checkpoints[origin][size]; signed && root != tree.Root() {
			s.t.Errorf("%s holds another history of %s than was signed at %d entries", s.Node(i).Name, origin, size)
		}
	}
}
