package assertions_test

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"encoding/json"
	"errors"
	"flag"
	"os"
	"strings"
	"testing"
	"time"

	"mirnode/assertions/proof"
	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/services/assertions"
	"mirnode/protocol"
)

var update = flag.Bool("update", false, "write the bundle that package proof is tested with")

// bundleFile is the answer that package proof is tested with.
const bundleFile = "../../../../assertions/proof/testdata/superseded.json"

// superseded makes an assertion with signed texts, metadata, an edit, a revocation and a successor.
func (h *testHome) superseded() (old, successor [32]byte) {
	h.t.Helper()
	one := h.issuer()
	ctx := context.Background()
	p := one.payload(protocol.IssuedBy, artifact(0))
	p.Scope, p.Context = "worldwide", "\"signed\""
	in := one.submission(p)
	in.Metadata = protocol.AssertionMetadata{DisplayName: "A photo", Tags: []string{"photo"}}
	made, err := h.service.Create(ctx, one.caller(), in)
	must(h.t, err)
	h.clock.advance(time.Second)
	_, err = h.service.Edit(ctx, one.caller(), made.State.IDHash, assertions.Patch{
		DisplayName: assertions.Change[string]{Set: true, Value: "Another"},
	})
	must(h.t, err)
	h.clock.advance(time.Second)
	next, err := one.supersede(made.State.IDHash, one.payload(protocol.NotIssuedBy, artifact(0)))
	must(h.t, err)
	one.draft.Name = "Issuer, renamed"
	one.publish()
	return made.State.IDHash, next.State.IDHash
}

func (h *testHome) get(id [32]byte) []byte {
	h.t.Helper()
	b, err := h.service.AppendGet(context.Background(), nil, id, nil)
	must(h.t, err)
	if !json.Valid(b) {
		h.t.Fatalf("no JSON: %s", b)
	}
	return b
}

func (h *testHome) proofOptions() proof.Options {
	return proof.Options{Keys: proof.Of(home, h.nodeKey.Public().(ed25519.PublicKey)), Network: protocol.Development}
}

func TestProofs(t *testing.T) {
	h := newTestHome(t)
	old, successor := h.superseded()
	plain := h.issuer().mustCreate(protocol.Method, artifact(0)).State.IDHash

	v, err := proof.VerifyProof(h.get(old), h.proofOptions())
	must(t, err)
	if v.Assertion.IDHash() != old || v.Revocation == nil || v.Revocation.Action != protocol.ActionSupersede ||
		v.Successor == nil || v.Successor.IDHash() != successor ||
		v.Edited != 1 || v.Metadata.DisplayName != "Another" || v.Issuer.Name != "Issuer, renamed" ||
		v.Logged.Origin != home+"/mir-dev" || !v.Logged.At.Equal(noon) {
		t.Errorf("the proof shows %+v, want the superseded and edited assertion, with its successor, issuer and log", v)
	}
	if len(v.Proved) < 6 || len(v.Open) == 0 {
		t.Errorf("proved %q, open %q", v.Proved, v.Open)
	}
	for _, id := range [][32]byte{successor, plain} {
		v, err := proof.VerifyProof(h.get(id), h.proofOptions())
		must(t, err)
		if v.Assertion.IDHash() != id || v.Revocation != nil || v.Successor != nil ||
			!strings.Contains(strings.Join(v.Open, "\n"), "still active") {
			t.Errorf("the proof shows %+v, want an active assertion, and a note that it may no longer be active", v)
		}
	}
	_, err = h.service.AppendGet(context.Background(), nil, [32]byte{1}, nil)
	wantRefusal(t, err, refusal.NotFound, protocol.AssertionID([32]byte{1}))
}

// TestBundleFile checks that bundleFile is up to date; go test -update writes it.
func TestBundleFile(t *testing.T) {
	h := newTestHome(t)
	old, _ := h.superseded()
	got := h.get(old)
	if *update {
		must(t, os.WriteFile(bundleFile, got, 0o600))
	}
	want, err := os.ReadFile(bundleFile)
	must(t, err)
	if !bytes.Equal(got, want) {
		t.Errorf("answers differ from %s; run go test -update", bundleFile)
	}
}

// TestMixedProofs replaces parts of a valid answer by those of another.
func TestMixedProofs(t *testing.T) {
	h := newTestHome(t)
	old, successor := h.superseded()
	plain := h.issuer().mustCreate(protocol.Method, artifact(0)).State.IDHash
	parts := func(id [32]byte) map[string]map[string]any { return decode[map[string]map[string]any](t, h.get(id)) }
	for _, name := range []string{"record", "receipt", "issuer", "issuerReceipt"} {
		mixed, from := parts(old), parts(plain)
		mixed["proof"][name] = from["proof"][name]
		wantFault(t, h, mixed)
	}
	for _, name := range []string{"revocation", "metadata"} {
		mixed, from := parts(successor), parts(old)
		mixed["proof"][name] = from["proof"][name]
		wantFault(t, h, mixed)
		mixed = parts(old)
		delete(mixed["proof"], name)
		wantFault(t, h, mixed)
	}
	mixed := parts(old)
	mixed["assertion"] = parts(successor)["assertion"]
	wantFault(t, h, mixed)
}

func wantFault(t *testing.T, h *testHome, bundle any) {
	t.Helper()
	b, err := json.Marshal(bundle)
	must(t, err)
	v, err := proof.VerifyProof(b, h.proofOptions())
	var verdict *protocol.Error
	if !errors.As(err, &verdict) {
		t.Errorf("verifying gives %v, %v, want a rejection", v, err)
	}
}
