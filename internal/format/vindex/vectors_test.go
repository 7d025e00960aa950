package vindex_test

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"slices"
	"testing"

	"golang.org/x/mod/sumdb/note"

	"mirnode/client"
	"mirnode/conformance/reference/index"
	"mirnode/internal/format/vindex"
	"mirnode/protocol"
)

// TestPublishedVectors checks this package against the test vectors of docs/spec/peers.md, which the
// conformance suite's independent implementation has computed.
func TestPublishedVectors(t *testing.T) {
	var vectors struct {
		Entries []struct {
			Why, Body, Root string
			Kind            protocol.Kind
			Keys            []string
		}
		Proofs []struct {
			Why, Root string
			Proof     client.IndexKey
			Valid     bool
		}
		Head struct{ LogKey, Note, MirrorKey, Check string }
	}
	if err := json.Unmarshal(index.Vectors, &vectors); err != nil || len(vectors.Entries)*len(vectors.Proofs) == 0 {
		t.Fatalf("there are no vectors: %v", err)
	}
	var tree vindex.Tree
	for i, e := range vectors.Entries {
		var keys []string
		for _, key := range vindex.KeysOf(e.Kind, []byte(e.Body)) {
			tree.Add(key, vindex.Item{Index: uint64(i), Kind: e.Kind, Record: sha256.Sum256([]byte(e.Body))})
			keys = append(keys, hex.EncodeToString(key[:]))
		}
		if root := tree.Root(); !slices.Equal(keys, e.Keys) || hex.EncodeToString(root[:]) != e.Root {
			t.Fatalf("%s: got the keys %v and the root %x, want %v and %s", e.Why, keys, root, e.Keys, e.Root)
		}
	}
	for _, p := range vectors.Proofs {
		root, _ := hex.DecodeString(p.Root)
		if err := p.Proof.Verify(vindex.Hash(root)); (err == nil) != p.Valid {
			t.Errorf("%s: got %v, want valid: %t", p.Why, err, p.Valid)
		}
	}
	verifier := func(key string) note.Verifier {
		v, err := note.NewVerifier(key)
		if err != nil {
			t.Fatal(err)
		}
		return v
	}
	head, err := vindex.ParseHead([]byte(vectors.Head.Note), verifier(vectors.Head.LogKey))
	if err != nil || head.Root != tree.Root() {
		t.Fatalf("the head has the root %x: %v", head.Root, err)
	}
	if err := head.VerifyCheck(vectors.Head.Check, verifier(vectors.Head.MirrorKey)); err != nil {
		t.Error(err)
	}
}
