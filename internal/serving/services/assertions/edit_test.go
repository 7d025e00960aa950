package assertions_test

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"mirnode/client"
	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/services/assertions"
	"mirnode/protocol"
)

func TestEdit(t *testing.T) {
	h := newTestHome(t)
	one, two := h.issuer(), h.issuer()
	ctx := context.Background()
	in := one.submission(one.payload(protocol.IssuedBy, artifact(0)))
	in.Metadata = protocol.AssertionMetadata{
		DisplayName: "old", Context: "unsigned", Tags: []string{"a", "b"}, ArtifactByteSize: ptr(uint64(7)),
	}
	in.Note = "for us"
	made, err := h.service.Create(ctx, one.caller(), in)
	must(t, err)
	id := made.State.IDHash
	own := one.caller()

	edit := func(patch string) *assertions.Written {
		t.Helper()
		p, err := assertions.ParsePatch([]byte(patch))
		must(t, err)
		written, err := h.service.Edit(ctx, own, id, p)
		must(t, err)
		return written
	}
	for _, c := range []struct {
		name, patch, metadata, note string
		logged                      bool
	}{
		{"a new value, another removed, the rest kept",
			`{"displayName":"new","artifactByteSize":null,"artifactMimeType":"image/png"}`,
			`{"artifactMimeType":"image/png","context":"unsigned","displayName":"new","tags":["a","b"]}`, "for us",
			true},
		{"the same again", `{"displayName":"new"}`,
			`{"artifactMimeType":"image/png","context":"unsigned","displayName":"new","tags":["a","b"]}`, "for us",
			false},
		{"the note alone", `{"note":"changed"}`,
			`{"artifactMimeType":"image/png","context":"unsigned","displayName":"new","tags":["a","b"]}`, "changed",
			false},
		{"tags and size", `{"tags":["c"],"artifactByteSize":0,"context":null}`,
			`{"artifactByteSize":0,"artifactMimeType":"image/png","displayName":"new","tags":["c"]}`, "changed", true},
		{"everything gone",
			`{"tags":null,"artifactByteSize":null,"artifactMimeType":null,"displayName":null,"originalFilename":null,"note":null}`, `null`, "", true},
		{"and back", `{"displayName":"x"}`, `{"displayName":"x"}`, "", true},
	} {
		t.Run(c.name, func(t *testing.T) {
			written := edit(c.patch)
			if (written.Receipt != nil) != c.logged {
				t.Errorf("logged: %v", written.Receipt)
			}
			a := h.lookup(artifact(0)).Assertions[0]
			if string(a.Metadata) != c.metadata {
				t.Errorf("the metadata are %s, want %s", a.Metadata, c.metadata)
			}
			b, err := h.service.AppendGet(ctx, nil, id, &own)
			must(t, err)
			got := decode[struct {
				Note *string `json:"note"`
			}](t, b)
			if (got.Note == nil) != (c.note == "") || got.Note != nil && *got.Note != c.note {
				t.Errorf("the note is %v, want %q", got.Note, c.note)
			}
		})
	}

	patch := assertions.Patch{DisplayName: assertions.Change[string]{Set: true, Value: "x"}}
	_, err = h.service.Edit(ctx, two.caller(), id, patch)
	wantRefusal(t, err, refusal.Forbidden, one.id)
	_, err = h.service.Edit(ctx, own, [32]byte{8}, patch)
	wantRefusal(t, err, refusal.NotFound, "assertion_08")
	_, err = h.service.Edit(ctx, own, id, assertions.Patch{
		DisplayName: assertions.Change[string]{Set: true, Value: strings.Repeat("x", 201)},
	})
	wantRefusal(t, err, refusal.Invalid, "displayName", "200")
	_, err = h.service.Edit(ctx, own, id, assertions.Patch{
		Note: assertions.Change[string]{Set: true, Value: strings.Repeat("ü", 501)},
	})
	wantRefusal(t, err, refusal.Invalid, "501", "500")
}

// TestNoKeyIsPublished puts keys into each public text.
func TestNoKeyIsPublished(t *testing.T) {
	h := newTestHome(t)
	one := h.issuer()
	ctx, own := context.Background(), one.caller()
	id := one.mustCreate(protocol.IssuedBy, artifact(0)).State.IDHash
	for key, kind := range map[string]string{
		"mir_" + strings.Repeat("aB3", 14) + "z":                                "an API key",
		"-----BEGIN PRIVATE KEY-----\nMC4CAQAwBQYDK2VwBCIEIAAAAAAAAAAAAAAAAAAA": "a private key",
	} {
		refused := func(where string, err error) {
			t.Helper()
			wantRefusal(t, err, refusal.Invalid, kind)
			if strings.Contains(err.Error(), key[20:]) {
				t.Errorf("%s: the refusal repeats the key: %v", where, err)
			}
		}
		line := strings.ReplaceAll(key, "\n", " ")
		for where, put := range map[string]func(*protocol.AssertionPayload, *assertions.Submission){
			"context": func(p *protocol.AssertionPayload, _ *assertions.Submission) {
				p.Context = "key " +
					key
			},
			"scope": func(p *protocol.AssertionPayload, _ *assertions.Submission) { p.Scope = line },
			"unsigned context": func(_ *protocol.AssertionPayload,
				in *assertions.Submission) {
				in.Metadata.Context = key
			},
			"displayName": func(_ *protocol.AssertionPayload,
				in *assertions.Submission) {
				in.Metadata.DisplayName = line
			},
			"originalFilename": func(_ *protocol.AssertionPayload,
				in *assertions.Submission) {
				in.Metadata.OriginalFilename = line
			},
			"note": func(_ *protocol.AssertionPayload, in *assertions.Submission) { in.Note = key },
		} {
			payload, beside := one.payload(protocol.IssuedBy, artifact(1)), assertions.Submission{}
			put(payload, &beside)
			in := one.submission(payload)
			in.Metadata, in.Note = beside.Metadata, beside.Note
			_, err := h.service.Create(ctx, own, in)
			refused(where, err)
		}
		_, err := h.service.Edit(ctx, own, id, assertions.Patch{
			DisplayName: assertions.Change[string]{Set: true, Value: line},
		})
		refused("an edit", err)
		_, err = h.service.Revoke(ctx, own, id, one.sealed((&protocol.RevocationPayload{
			Action: protocol.ActionRevoke, AssertionID: protocol.AssertionID(id), IssuerID: one.id,
			Timestamp: millis(noon), Reason: line,
		}).Encode()))
		refused("a revocation", err)
	}
	in := one.submission(one.payload(protocol.IssuedBy, artifact(1)))
	in.Metadata.Tags = []string{"mir_" + strings.Repeat("a", 43)}
	_, err := h.service.Create(ctx, own, in)
	wantRefusal(t, err, refusal.Invalid, "an API key")
	if n := len(h.lookup(artifact(1)).Assertions); n != 0 {
		t.Errorf("%d assertions were taken", n)
	}
}

// An unsigned context beside a signed one is refused, since no reader would see it, and nothing
// else is changed either.
func TestContextBesideASignedOne(t *testing.T) {
	h := newTestHome(t)
	one := h.issuer()
	ctx, own := context.Background(), one.caller()
	payload := one.payload(protocol.IssuedBy, artifact(0))
	payload.Context = "signed"
	in := one.submission(payload)
	in.Metadata = protocol.AssertionMetadata{Context: "unsigned"}
	_, err := h.service.Create(ctx, own, in)
	wantRefusal(t, err, refusal.Invalid, "the context is signed", "supersede")

	in.Metadata = protocol.AssertionMetadata{DisplayName: "a"}
	made, err := h.service.Create(ctx, own, in)
	must(t, err)
	id := made.State.IDHash
	for patch, refused := range map[string]bool{
		`{"context":"unsigned","note":"n"}`: true, `{"context":null}`: false, `{"context":""}`: false,
		`{"displayName":"b"}`: false,
	} {
		p, err := assertions.ParsePatch([]byte(patch))
		must(t, err)
		_, err = h.service.Edit(ctx, own, id, p)
		if !refused {
			must(t, err)
			continue
		}
		wantRefusal(t, err, refusal.Invalid, "the context is signed", "supersede")
	}
	b, err := h.service.AppendGet(ctx, nil, id, &own)
	must(t, err)
	if !bytes.Contains(b, []byte(`"note":null`)) {
		t.Errorf("the note of a refused edit was taken: %s", b)
	}

	successor := one.payload(protocol.IssuedBy, artifact(0))
	successor.Context, successor.Supersedes = "another", protocol.AssertionID(id)
	in = one.submission(successor)
	in.Metadata = protocol.AssertionMetadata{Context: "unsigned"}
	_, err = h.service.Supersede(ctx, own, id, one.revocation(id, protocol.ActionSupersede), in)
	wantRefusal(t, err, refusal.Invalid, "the context is signed")
}

// TestNotesStayPrivate searches answers and logs for a note.
func TestNotesStayPrivate(t *testing.T) {
	h := newTestHome(t)
	one, two := h.issuer(), h.issuer()
	ctx := context.Background()
	in := one.submission(one.payload(protocol.IssuedBy, artifact(0)))
	in.Note = "SECRET"
	made, err := h.service.Create(ctx, one.caller(), in)
	must(t, err)
	others := two.caller()
	var shown []byte
	for _, answer := range []func(b []byte) ([]byte, error){
		func(b []byte) ([]byte, error) {
			return h.service.AppendLookup(ctx, b, artifact(0), client.Filter{}, "")
		},
		func(b []byte) ([]byte, error) {
			return h.service.AppendBatch(ctx, b, [][32]byte{artifact(0)}, client.Filter{})
		},
		func(b []byte) ([]byte, error) { return h.service.AppendGet(ctx, b, made.State.IDHash, nil) },
		func(b []byte) ([]byte, error) { return h.service.AppendGet(ctx, b, made.State.IDHash, &others) },
		func(b []byte) ([]byte, error) { return h.service.AppendList(ctx, b, one.id, 10, "", nil) },
		func(b []byte) ([]byte, error) { return h.service.AppendList(ctx, b, one.id, 10, "", &others) },
		func(b []byte) ([]byte, error) { return h.service.AppendWritten(ctx, b, made) },
		func(b []byte) ([]byte, error) { return append(b, made.State.Raw...), nil },
	} {
		shown, err = answer(shown)
		must(t, err)
	}
	if bytes.Contains(shown, []byte("SECRET")) || bytes.Contains(shown, []byte(`"note"`)) {
		t.Errorf("the answer is %s, want it without the note", shown)
	}
}

func TestParsePatch(t *testing.T) {
	for _, c := range []struct {
		body  string
		words []string // nil if valid
	}{
		{`{"displayName":"x","originalFilename":"y","artifactMimeType":"a/b","artifactByteSize":9007199254740991,"tags":[],"context":"c","note":null}`, nil},
		{` {"note":"n"} `, nil},
		{``, []string{"JSON"}},
		{`[]`, []string{"an array"}},
		{`null`, []string{"null"}},
		{`{}`, []string{"without members"}},
		{`{"note":"a","note":"b"}`, []string{"twice", "name each member once"}},
		{`{"contxt":"x"}`, []string{`unknown member "contxt"`, `did you mean "context"?`}},
		{`{"sentiment":"x"}`, []string{`unknown member "sentiment"`, "the allowed members are displayName, " +
			"originalFilename, "}},
		{`{"scope":"x"}`, []string{"scope", "supersede"}},
		{`{"type":"DISPUTE"}`, []string{"type", "displayName"}},
		{`{"displayName":1}`, []string{"displayName", "a number"}},
		{`{"displayName":"\ud800"}`, []string{"UTF-8"}},
		{`{"tags":"x"}`, []string{"tags", "a string"}},
		{`{"tags":["x",1]}`, []string{"tags", "a number"}},
		{`{"artifactByteSize":"1"}`, []string{"artifactByteSize"}},
		{`{"artifactByteSize":-1}`, []string{"artifactByteSize"}},
		{`{"artifactByteSize":1.5}`, []string{"artifactByteSize"}},
		{`{"note":"` + strings.Repeat("x", assertions.MaxPatchBytes) + `"}`, []string{"bytes"}},
	} {
		_, err := assertions.ParsePatch([]byte(c.body))
		if c.words == nil {
			must(t, err)
			continue
		}
		wantRefusal(t, err, refusal.Invalid, c.words...)
	}
}

// FuzzParsePatch compares ParsePatch with encoding/json.
func FuzzParsePatch(f *testing.F) {
	f.Add([]byte(`{"displayName":"x","tags":["a"],"artifactByteSize":3,"context":null}`))
	f.Fuzz(func(t *testing.T, body []byte) {
		p, err := assertions.ParsePatch(body)
		if err != nil {
			return
		}
		var want map[string]any
		if err := json.Unmarshal(body, &want); err != nil {
			t.Fatalf("taken, and no JSON: %v", err)
		}
		for name, change := range map[string]assertions.Change[string]{"displayName": p.DisplayName,
			"context": p.Context, "note": p.Note} {
			value, there := want[name]
			if there != change.Set || there && value != nil && value != change.Value ||
				value == nil && change.Value != "" {
				t.Errorf("%s: the change and the value are %v, %v, want them to agree", name, change, value)
			}
		}
	})
}

// TestLimits submits values at each limit and just above it.
func TestLimits(t *testing.T) {
	h := newTestHome(t)
	one := h.issuer()
	type change = func(s *assertions.Submission, n int)
	for n, c := range []struct {
		name   string
		most   int
		change change
		words  []string
	}{
		{"displayName", 200, func(s *assertions.Submission,
			n int) {
			s.Metadata.DisplayName = strings.Repeat("ü", n)
		}, []string{"displayName", "200"}},
		{"originalFilename", 255, func(s *assertions.Submission,
			n int) {
			s.Metadata.OriginalFilename = strings.Repeat("ü", n)
		}, []string{"originalFilename", "255"}},
		{"context", 500, func(s *assertions.Submission, n int) { s.Metadata.Context = strings.Repeat("ü", n) },
			[]string{"context", "500"}},
		{"tags", 10, func(s *assertions.Submission, n int) {
			for i := range n {
				s.Metadata.Tags = append(s.Metadata.Tags, fmt.Sprint(i))
			}
		}, []string{"tags", "10"}},
		{"a tag", 50, func(s *assertions.Submission, n int) { s.Metadata.Tags = []string{strings.Repeat("ü", n)} },
			[]string{"tag", "50"}},
		{"artifactMimeType", 127, func(s *assertions.Submission, n int) {
			s.Metadata.ArtifactMimeType = "a/" +
				strings.Repeat("b", n)
		}, []string{"artifactMimeType"}},
		{"artifactByteSize", 1<<53 - 1, func(s *assertions.Submission,
			n int) {
			s.Metadata.ArtifactByteSize = ptr(uint64(n))
		}, []string{"artifactByteSize"}},
		{"note", 500, func(s *assertions.Submission, n int) { s.Note = strings.Repeat("ü", n) },
			[]string{"note", "501", "500"}},
		{"signed context", 500, func(s *assertions.Submission, n int) {
			p := one.payload(protocol.IssuedBy, artifact(100))
			p.Context = strings.Repeat("ü", n)
			*s = one.submission(p)
		}, []string{"context", "500"}},
		{"signed scope", 500, func(s *assertions.Submission, n int) {
			p := one.payload(protocol.IssuedBy, artifact(101))
			p.Scope = strings.Repeat("ü", n)
			*s = one.submission(p)
		}, []string{"scope", "500"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			for _, count := range []int{c.most + 1, c.most} {
				in := one.submission(one.payload(protocol.IssuedBy, artifact(n)))
				c.change(&in, count)
				_, err := h.service.Create(context.Background(), one.caller(), in)
				if count > c.most {
					wantRefusal(t, err, refusal.Invalid, c.words...)
				} else if err != nil {
					t.Errorf("the limit %d: the edit gives %v, want no error", count, err)
				}
			}
		})
	}
	in := one.submission(one.payload(protocol.Method, artifact(0)))
	in.Metadata.Tags = []string{""}
	_, err := h.service.Create(context.Background(), one.caller(), in)
	wantRefusal(t, err, refusal.Invalid, "tag")
	in.Metadata = protocol.AssertionMetadata{DisplayName: "a\nb"}
	_, err = h.service.Create(context.Background(), one.caller(), in)
	wantRefusal(t, err, refusal.Invalid, "displayName", "control")
}

// logged appends revoked assertions of an issuer without the home's checks, which is much faster.
func (i *issuer) logged(n int, file [32]byte) {
	i.home.t.Helper()
	for at := range n {
		p := i.payload(protocol.IssuedBy, file)
		p.Scope = fmt.Sprintf("%s %d", i.id, at)
		signed := p.Encode()
		a, err := protocol.NewAssertion(signed, i.signer.key.Fingerprint, i.signer.sign(signed), nil)
		must(i.home.t, err)
		r := protocol.RevocationPayload{
			Action: protocol.ActionRevoke, AssertionID: a.ID(), IssuerID: i.id, Timestamp: p.Timestamp,
		}
		revoked, err := protocol.NewRevocation(r.Encode(), i.signer.key.Fingerprint, i.signer.sign(r.Encode()))
		must(i.home.t, err)
		i.home.batch = append(i.home.batch, a, revoked)
	}
	i.home.flush()
}

func TestEditsAreBounded(t *testing.T) {
	h := newTestHome(t)
	one := h.issuer()
	id := one.mustCreate(protocol.IssuedBy, artifact(0)).State.IDHash
	for n := range assertions.MaxEdits + 1 {
		_, err := h.service.Edit(context.Background(), one.caller(), id, assertions.Patch{
			DisplayName: assertions.Change[string]{Set: true, Value: fmt.Sprint(n)},
		})
		if n < assertions.MaxEdits {
			must(t, err)
			continue
		}
		wantRefusal(t, err, refusal.Invalid, "100")
	}
	_, err := h.service.Edit(context.Background(), one.caller(), id, assertions.Patch{
		Note: assertions.Change[string]{Set: true, Value: "still"},
	})
	must(t, err)
}
