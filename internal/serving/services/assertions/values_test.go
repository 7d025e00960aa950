package assertions_test

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"reflect"
	"testing"

	"mirnode/client"
	"mirnode/internal/serving/services/hosted"
	"mirnode/protocol"
)

// compareValues checks that each typed look-up about an artifact equals its decoded answer. The
// fixture's lookup calls it, so it sees every state that the tests of this package produce.
func (h *testHome) compareValues(artifact [32]byte) {
	t, ctx, s := h.t, h.t.Context(), h.service
	t.Helper()
	same := func(got, want any) {
		t.Helper()
		if !reflect.DeepEqual(got, want) {
			gotText, _ := json.Marshal(got)
			wantText, _ := json.Marshal(want)
			t.Fatalf("the value differs from the answer:\n%.4000s\n%.4000s", gotText, wantText)
		}
	}
	answer := func(b []byte, err error) []byte {
		t.Helper()
		must(t, err)
		return b
	}

	lookup, err := s.Lookup(ctx, artifact, client.Filter{}, "")
	must(t, err)
	same(lookup, decode[*client.Lookup](t, answer(s.AppendLookup(ctx, nil, artifact, client.Filter{}, ""))))

	artifacts := [][32]byte{{1}, artifact, artifact}
	batch, err := s.LookupBatch(ctx, artifacts)
	must(t, err)
	same(batch, decode[struct{ Results map[string]*client.Lookup }](t, answer(s.AppendBatch(ctx, nil, artifacts,
		client.Filter{}))).Results)

	for _, shown := range lookup.Assertions[:min(3, len(lookup.Assertions))] {
		id, err := protocol.ParseAssertionID(shown.ID)
		must(t, err)
		for _, caller := range []*hosted.Caller{nil, {Issuer: shown.Issuer.ID}} {
			proven, err := s.Get(ctx, id, caller)
			must(t, err)
			text := answer(s.AppendGet(ctx, nil, id, caller))
			want := decode[client.ProvenAssertion](t, text)
			want.Assertion.Note, want.Assertion.OriginalFilename = want.Note, want.OriginalFilename
			same(proven.Assertion, want.Assertion)
			same(proven.Proof, want.Proof)
			same(proven.JSON, decode[struct{ Assertion json.RawMessage }](t, text).Assertion)
			if shown.Issuer.Home == "" {
				continue // an unknown issuer has no list
			}
			list, err := s.List(ctx, shown.Issuer.ID, 2, "", caller)
			must(t, err)
			same(list, decode[*client.AssertionPage](t, answer(s.AppendList(ctx, nil, shown.Issuer.ID, 2, "", caller))))
		}
	}
}

// The typed look-ups have all that the JSON has: signed and unsigned texts, notes, revocations, and
// the notice about an empty file.
func TestValuesEqualTheAnswers(t *testing.T) {
	h, empty := newTestHome(t), sha256.Sum256(nil)
	one := h.issuer()
	in := one.submission(one.payload(protocol.IssuedBy, empty))
	in.Note = "for the team"
	in.Metadata = protocol.AssertionMetadata{
		DisplayName: `A "photo"`, OriginalFilename: "a.jpg", ArtifactMimeType: "image/jpeg",
		ArtifactByteSize: new(uint64(12)), Context: "un\nsigned", Tags: []string{"Q4"},
	}
	first, err := h.service.Create(t.Context(), one.caller(), in)
	must(t, err)
	p := one.payload(protocol.Intent, empty)
	p.Scope, p.Context, p.MimeType, p.ByteSize = "all", "sïgned", "image/png", new(uint64(0))
	p.Disputes = "assertion_" + hex.EncodeToString(first.State.IDHash[:])
	_, err = one.create(p)
	must(t, err)
	h.compareValues(empty)

	successor := one.payload(protocol.IssuedBy, empty)
	successor.Supersedes = protocol.AssertionID(first.State.IDHash)
	_, err = one.supersede(first.State.IDHash, successor)
	must(t, err)
	h.compareValues(empty)
}
