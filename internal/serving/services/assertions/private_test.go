package assertions_test

import (
	"bytes"
	"strings"
	"testing"

	"mirnode/client"
	"mirnode/internal/serving/services/assertions"
	"mirnode/protocol"
	"mirnode/store"
)

// wantNames checks what the issuer and a stranger are told about an assertion's file.
func (h *testHome) wantNames(one *issuer, id [32]byte, wantName, wantTitle string) {
	h.t.Helper()
	own := one.caller()
	proven, err := h.service.Get(h.t.Context(), id, &own)
	must(h.t, err)
	var public client.Metadata
	if proven.Assertion.Metadata != nil {
		public = *proven.Assertion.Metadata
	}
	if name := proven.Assertion.OriginalFilename; name != wantName || public.DisplayName != wantTitle {
		h.t.Errorf("the name is %q and the title %q, want %q and %q", name, public.DisplayName, wantName, wantTitle)
	}
	for _, answer := range [][]byte{
		h.answer(h.service.AppendGet(h.t.Context(), nil, id, nil)),
		h.answer(h.service.AppendList(h.t.Context(), nil, one.id, 10, "", nil)),
	} {
		if bytes.Contains(answer, []byte("secret")) {
			h.t.Errorf("a stranger gets %s, want no name", answer)
		}
	}
}

func (h *testHome) answer(text []byte, err error) []byte {
	h.t.Helper()
	must(h.t, err)
	return text
}

func (h *testHome) patch(one *issuer, id [32]byte, body string) *assertions.Written {
	h.t.Helper()
	patch, err := assertions.ParsePatch([]byte(body))
	must(h.t, err)
	written, err := h.service.Edit(h.t.Context(), one.caller(), id, patch)
	must(h.t, err)
	return written
}

func TestAFileNameAndATitleThatRepeatsItAreNotPublished(t *testing.T) {
	long := "secret" + strings.Repeat("ü", 240) + ".jpg"
	characters := []rune(long)
	for _, c := range []struct{ what, name, title, wantTitle string }{
		{"no title", "secret.jpg", "", ""},
		{"the name as the title", "secret.jpg", "secret.jpg", ""},
		{"a title of its own", "secret.jpg", "The harbour", "The harbour"},
		{"a long name, cut at its end", long, string(characters[:200]), ""},
		{"a long name, cut in its middle", long, string(characters[:133]) + "…" + string(characters[184:]), ""},
		{"a name that is sent only as the title", "", "harbour.jpg", "harbour.jpg"},
	} {
		t.Run(c.what, func(t *testing.T) {
			h := newTestHome(t)
			one := h.issuer()
			in := one.submission(one.payload(protocol.IssuedBy, artifact(0)))
			in.Metadata = protocol.AssertionMetadata{OriginalFilename: c.name, DisplayName: c.title}
			made, err := h.service.Create(t.Context(), one.caller(), in)
			must(t, err)
			h.wantNames(one, made.State.IDHash, c.name, c.wantTitle)

			edited := one.mustCreate(protocol.IssuedBy, artifact(1)).State.IDHash
			h.patch(one, edited, `{"originalFilename":"`+c.name+`","displayName":"`+c.title+`"}`)
			h.wantNames(one, edited, c.name, c.wantTitle)
		})
	}
}

func TestANameBelongsToOneIssuersFile(t *testing.T) {
	h := newTestHome(t)
	one, two := h.issuer(), h.issuer()
	first := one.mustCreate(protocol.IssuedBy, artifact(0)).State.IDHash
	h.patch(one, first, `{"displayName":"The harbour"}`)
	written := h.patch(one, first, `{"originalFilename":"secret.jpg","displayName":"secret.jpg"}`)
	if written.Receipt != nil {
		t.Errorf("the edit of a name was logged at %d, want no record", written.Receipt.Index)
	}
	h.wantNames(one, first, "secret.jpg", "The harbour")

	label := one.mustCreate(protocol.Intent, artifact(0)).State.IDHash
	h.wantNames(one, label, "secret.jpg", "")
	h.wantNames(two, two.mustCreate(protocol.IssuedBy, artifact(0)).State.IDHash, "", "")

	h.patch(one, label, `{"originalFilename":null}`)
	h.wantNames(one, first, "", "The harbour")
}

func TestOnlyAnEditOfTheNameRemovesANameThatIsPublic(t *testing.T) {
	for patch, want := range map[string]string{
		`{"tags":["a"]}`:                 `{"displayName":"old.jpg","originalFilename":"old.jpg","tags":["a"]}`,
		`{"originalFilename":null}`:      `null`,
		`{"originalFilename":"new.jpg"}`: `null`,
	} {
		h := newTestHome(t)
		one := h.issuer()
		id := one.mustCreate(protocol.IssuedBy, artifact(0)).State.IDHash
		h.logEdit(one, id, protocol.AssertionMetadata{DisplayName: "old.jpg", OriginalFilename: "old.jpg"})
		h.patch(one, id, patch)
		if got := h.lookup(artifact(0)).Assertions[0].Metadata; string(got) != want {
			t.Errorf("after %s, the metadata are %s, want %s", patch, got, want)
		}
	}
}

// logEdit logs metadata as an earlier release did.
func (h *testHome) logEdit(one *issuer, id [32]byte, metadata protocol.AssertionMetadata) {
	h.t.Helper()
	draft := protocol.MetadataEditDraft{
		Home: home, Network: protocol.Production, AssertionID: protocol.AssertionID(id), IssuerID: one.id,
		Metadata: metadata, Sequence: 1, Issued: noon,
	}
	edit, err := draft.Sign(h.nodeKey)
	must(h.t, err)
	_, err = h.store.AppendRecords(h.t.Context(), []store.RecordToAppend{{Record: edit}})
	must(h.t, err)
}
