package translog_test

import (
	"errors"
	"slices"
	"testing"

	"golang.org/x/mod/sumdb/tlog"

	"mirnode/translog"
)

func TestCheckCommitment(t *testing.T) {
	commitments := []translog.Hash{{1}, {2}, {3}}
	var leaves []tlog.Hash
	for _, commitment := range commitments {
		leaves = append(leaves, tlog.RecordHash(commitment[:]))
	}
	inner := tlog.NodeHash(leaves[0], leaves[1])
	root := translog.Hash(tlog.NodeHash(inner, leaves[2]))
	path := func(index, size uint64, hashes ...[]byte) *translog.ListProof {
		return &translog.ListProof{Index: index, Size: size, Hashes: hashes}
	}
	for _, c := range []struct {
		name               string
		record, commitment translog.Hash
		list               *translog.ListProof
		valid              bool
	}{
		{"a single event", commitments[0], commitments[0], nil, true},
		{"the first of a list", root, commitments[0], path(0, 3, leaves[1][:], leaves[2][:]), true},
		{"the last of a list", root, commitments[2], path(2, 3, inner[:]), true},
		{"no path", root, commitments[0], nil, false},
		{"a neighbour's path", root, commitments[1], path(0, 3, leaves[1][:], leaves[2][:]), false},
		{"another position", root, commitments[0], path(1, 3, leaves[1][:], leaves[2][:]), false},
		{"an inner node as a leaf", root, translog.Hash(inner), path(0, 2, leaves[2][:]), false},
		{"a leaf as a single event", translog.Hash(leaves[0]), commitments[0], nil, false},
		{"a list of one", translog.Hash(leaves[0]), commitments[0], path(0, 1), false},
		{"a short hash", root, commitments[2], path(2, 3, inner[1:]), false},
		{"a long hash", root, commitments[2], path(2, 3, slices.Concat(inner[:], []byte{0})), false},
		{"a position beyond the end", root, commitments[2], path(3, 3, inner[:]), false},
	} {
		err := translog.CheckCommitment(c.record, c.commitment, c.list)
		if c.valid && err != nil || !c.valid && !errors.Is(err, translog.ErrProof) {
			t.Errorf("CheckCommitment(%s) = %v, want valid: %t", c.name, err, c.valid)
		}
	}
}
