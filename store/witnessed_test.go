package store_test

import (
	"bytes"
	"errors"
	"testing"

	"mirnode/protocol"
	"mirnode/store"
	"mirnode/translog"
)

func TestReceiptsAreMadeUnderTheWitnessedCheckpoint(t *testing.T) {
	dir, all := t.TempDir(), claims(t, 0, 3)
	s := open(t, dir, withLog(store.Options{}))
	policy, err := translog.ParsePolicy([]byte("quorum none"))
	if err != nil {
		t.Fatal(err)
	}
	var checkpoints []translog.Checkpoint
	for _, claim := range all {
		if _, err := s.AppendClaims(t.Context(), []store.ClaimToAppend{{Claim: claim.(*protocol.Claim)}}); err != nil {
			t.Fatal(err)
		}
		logs, _ := s.LogStatuses(0, 1)
		checkpoints = append(checkpoints, logs[0].Checkpoint)
	}
	wantUnder := func(want ...int) {
		t.Helper()
		for i, claim := range all {
			receipt, err := s.Receipt(t.Context(), claim.RecordHash())
			if err != nil || !bytes.Equal(receipt.Checkpoint, checkpoints[want[i]].Note) {
				t.Errorf("entry %d is not proved at size %d (%v):\n%s", i, want[i]+1, err, receipt.Checkpoint)
			}
		}
	}
	for _, c := range []translog.Checkpoint{checkpoints[1], checkpoints[0]} { // the older one is ignored
		if err := s.SetWitnessed(t.Context(), c, policy); err != nil {
			t.Fatal(err)
		}
	}
	beyond := checkpoints[2]
	beyond.Size++
	if err := s.SetWitnessed(t.Context(), beyond, policy); !errors.Is(err, store.ErrInvalid) {
		t.Errorf("a checkpoint beyond the log's end gives %v", err)
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	s = open(t, dir, withLog(store.Options{}))
	wantUnder(1, 1, 2)
	if err := s.ForgetCheckpoints(t.Context(), beyond.Origin); err != nil {
		t.Fatal(err)
	}
	wantUnder(2, 2, 2)
}
