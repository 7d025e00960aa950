package vindex_test

import (
	"bytes"
	"crypto/ed25519"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/mod/sumdb/note"

	"mirnode/internal/format/vindex"
	"mirnode/protocol"
	"mirnode/translog"
)

func artifact(n int) vindex.Key { return vindex.KeyOf(vindex.Artifact, fmt.Sprint(n)) }

func itemAt(n int) vindex.Item {
	return vindex.Item{Index: uint64(n), Kind: protocol.KindAssertion, Record: sha256.Sum256(fmt.Append(nil, n))}
}

func TestTreeProvesPresenceAndAbsence(t *testing.T) {
	const keys = 600
	var tree, reversed vindex.Tree
	for n := range keys {
		if n < 4 || n%97 == 0 { // the root is also right if it was computed in between
			if err := tree.Prove(artifact(n)).Verify(tree.Root(), artifact(n)); err != nil {
				t.Fatalf("absence among %d keys: %v", n, err)
			}
		}
		tree.Add(artifact(n), itemAt(n))
		tree.Root()
		reversed.Add(artifact(keys-1-n), itemAt(keys-1-n))
	}
	root := tree.Root()
	if reversed.Root() != root {
		t.Error("the root depends on the order of the keys")
	}
	for n := range 2 * keys {
		proof := tree.Prove(artifact(n))
		if err := proof.Verify(root, artifact(n)); err != nil || slices.Equal(proof.Items, []vindex.Item{itemAt(n)}) != (n < keys) {
			t.Fatalf("key %d has the items %v: %v", n, proof.Items, err)
		}
	}
}

func TestLongListsAreCutAndStillProved(t *testing.T) {
	var tree vindex.Tree
	for n := range vindex.MaxItems + 3 {
		tree.Add(artifact(0), itemAt(n))
		root := tree.Root()
		proof := tree.Prove(artifact(0))
		earlier := max(0, n+1-vindex.MaxItems)
		if err := proof.Verify(root, artifact(0)); err != nil || proof.Earlier.Count != uint64(earlier) ||
			proof.Items[0] != itemAt(earlier) {
			t.Fatalf("of %d items, %d are listed after %d: %v", n+1, len(proof.Items), proof.Earlier.Count, err)
		}
	}
}

func TestProofsCannotHideAnItem(t *testing.T) {
	var tree vindex.Tree
	for n := range 40 {
		tree.Add(artifact(n%20), itemAt(n))
	}
	root, key := tree.Root(), artifact(0)
	value := vindex.List{}.Append(itemAt(0)).Append(itemAt(20)).Value()
	otherKey, otherValue := artifact(1), vindex.List{}.Append(itemAt(1)).Append(itemAt(21)).Value()
	for name, forge := range map[string]func(*vindex.Proof){
		"without the first item": func(p *vindex.Proof) { p.Items = p.Items[1:] },
		"without the last item":  func(p *vindex.Proof) { p.Items = p.Items[:1] },
		"with another kind":      func(p *vindex.Proof) { p.Items[0].Kind = protocol.KindIssuer },
		"as an empty tree":       func(p *vindex.Proof) { *p = vindex.Proof{} },
		"with a cut path":        func(p *vindex.Proof) { p.Path = p.Path[:len(p.Path)-1] },
		"with its own leaf as the other": func(p *vindex.Proof) {
			p.Items, p.Other = nil, slices.Concat(key[:], value[:])
		},
		"with the path of another key": func(p *vindex.Proof) {
			*p = vindex.Proof{Path: tree.Prove(otherKey).Path, Other: slices.Concat(otherKey[:], otherValue[:])}
		},
		"with an uncounted earlier item": func(p *vindex.Proof) {
			p.Items, p.Earlier.Chain = p.Items[1:], vindex.List{}.Append(itemAt(0)).Chain
		},
	} {
		proof := tree.Prove(key)
		if forge(&proof); proof.Verify(root, key) == nil {
			t.Errorf("a proof %s is accepted", name)
		}
	}
}

func TestRecordsAreFiledByTheirBytes(t *testing.T) {
	for _, c := range []struct {
		kind       protocol.Kind
		body, want string
	}{
		{protocol.KindAssertion, `{"payload":"{\"artifactHash\":\"AB\",\"type\":\"OF_A_LATER_VERSION\"}"}`, "artifact ab"},
		{protocol.KindAssertion, `{"payload":"{\"artifactHash\":\"a\",\"supersedes\":\"b\"}"}`, "artifact a,assertion b"},
		{protocol.KindDirectRevocation, `{"payload":"{\"assertionId\":\"a\"}"}`, "assertion a"},
		{protocol.KindIssuer, `{"id":"a"}`, "issuer a"},
		{protocol.KindMove, `{"payload":"{\"issuerId\":\"a\",\"to\":\"A\"}"}`, "issuer a"},
		{protocol.KindIssuer, `{"id":"a","id":"b"}`, ""},
		{protocol.KindIssuer, `{"id":7}`, ""},
		{protocol.KindIssuer, `{"id":"\ud800"}`, ""},
		{protocol.KindClaim, `{"id":"a"}`, ""},
	} {
		var want []vindex.Key
		for name := range strings.SplitSeq(c.want, ",") {
			if space, text, ok := strings.Cut(name, " "); ok {
				want = append(want, vindex.KeyOf(vindex.Space(space), text))
			}
		}
		if got := vindex.KeysOf(c.kind, []byte(c.body)); !slices.Equal(got, want) {
			t.Errorf("the %s %s is filed under %v, want %q", c.kind, c.body, vindex.NamesOf(c.kind, []byte(c.body)), c.want)
		}
	}
}

func logKey(t *testing.T, origin string) (note.Signer, note.Verifier) {
	seed := sha256.Sum256([]byte(origin))
	key := ed25519.NewKeyFromSeed(seed[:])
	signer, err := translog.NewSigner(origin, key)
	verifier, otherErr := translog.NewVerifier(origin, key.Public().(ed25519.PublicKey))
	if err := errors.Join(err, otherErr); err != nil {
		t.Fatal(err)
	}
	return signer, verifier
}

func TestHeadsAreSignedByTheLogOrItsSuccessor(t *testing.T) {
	draft := vindex.Head{Origin: "a.test/mir/2", Size: 7, Root: vindex.EmptyRoot(), Time: time.UnixMilli(1e12)}
	for name, may := range map[string]bool{
		"a.test/mir/2": true, "a.test/mir/3": true, "a.test/mir": false, "b.test/mir/3": false, "a.test/mir-dev/3": false,
	} {
		signer, verifier := logKey(t, name)
		text := "mir-index-head/v1\na.test/mir/2\n7\n" + strings.Repeat("A", 43) +
			"=\n47DEQpj8HBSa+/TImW+5JCeuQeRkm5NMpJWZG3hSuFU=\n1000000000000\n"
		signed, err := note.Sign(&note.Note{Text: text}, signer)
		if err != nil {
			t.Fatal(err)
		}
		head, err := vindex.ParseHead(signed, verifier)
		if (err == nil) != may || may && (!head.SameIndex(draft) || !head.Time.Equal(draft.Time)) {
			t.Errorf("a head that %s has signed: %+v, %v", name, head, err)
		}
		if _, err := vindex.ParseHead(bytes.Replace(signed, []byte("\n7\n"), []byte("\n8\n"), 1), verifier); err == nil {
			t.Errorf("a changed head of %s is accepted", name)
		}
		if _, err := translog.ParseCheckpoint(signed, verifier); err == nil {
			t.Error("a head passes for a checkpoint")
		}
	}
}

func TestChecksOutlastHeartbeats(t *testing.T) {
	signer, verifier := logKey(t, "b.test/mir")
	head := vindex.Head{Origin: "a.test/mir", Size: 7, Time: time.UnixMilli(1e12)}
	line, err := head.SignCheck(signer)
	if err != nil {
		t.Fatal(err)
	}
	if head.Time = head.Time.Add(time.Hour); head.VerifyCheck(line, verifier) != nil {
		t.Error("the check does not hold for a later heartbeat")
	}
	if head.Root[0]++; !errors.Is(head.VerifyCheck(line, verifier), vindex.ErrSignature) {
		t.Error("the check holds for another root")
	}
}
