package assertions_test

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/services/assertions"
	"mirnode/internal/serving/services/hosted"
	"mirnode/protocol"
)

const (
	guidanceNone  = "No assertions found for this artifact. Absence of assertions is not evidence of anything."
	guidancePlain = "MIR records who made each assertion. MIR does not verify content accuracy."
)

// TestAnswer checks the exact form of an answer: the documented members first, in order.
func TestAnswer(t *testing.T) {
	h := newTestHome(t)
	one := h.issuer()
	in := one.submission(one.payload(protocol.IssuedBy, artifact(0)))
	in.Metadata = protocol.AssertionMetadata{
		DisplayName: "A \"photo\"", ArtifactMimeType: "image/jpeg", ArtifactByteSize: ptr(uint64(12)),
		Context: "un\nsigned", Tags: []string{"Q4"},
	}
	plain, err := h.service.Create(context.Background(), one.caller(), in)
	must(t, err)
	h.clock.advance(time.Second)
	p := one.payload(protocol.Intent, artifact(0))
	p.Scope, p.Context, p.Disputes, p.MimeType, p.ByteSize = "all", "sïgned",
		protocol.AssertionID(plain.State.IDHash), "image/png", ptr(uint64(0))
	full, err := one.create(p)
	must(t, err)
	h.clock.advance(time.Second)
	_, err = one.revoke(plain.State.IDHash)
	must(t, err)

	digits, key := hex.EncodeToString(in0(artifact(0))), one.signer.key.Fingerprint
	issuer := `{"id":"` + one.id +
		`","name":"Issuer 1","status":"UNVERIFIED","verified":false,"home":"node1.test","verification":null}`
	want := `{"artifactHash":"` + digits + `","assertions":[` +
		`{"id":"` + protocol.AssertionID(full.State.IDHash) + `","type":"INTENT","issuer":` + issuer +
		`,"scope":"all","context":"sïgned","createdAt":"2026-11-22T12:00:01.000Z","revoked":false,` +
		`"contextSigned":true,"signed":{"timestamp":"2026-11-22T12:00:01.000Z","scope":"all","context":"sïgned","disputes":"` + protocol.AssertionID(plain.State.IDHash) +
		`","artifactMimeType":"image/png","artifactByteSize":0},"metadata":null,"keyFingerprint":"` + key +
		`","anchor":"home"},` +
		`{"id":"` + protocol.AssertionID(plain.State.IDHash) + `","type":"ISSUED_BY","issuer":` + issuer +
		`,"scope":null,"context":"un\nsigned","createdAt":"2026-11-22T12:00:00.000Z","revoked":true,` +
		`"contextSigned":false,"signed":{"timestamp":"2026-11-22T12:00:00.000Z"},"metadata":{"artifactByteSize":12,"artifactMimeType":"image/jpeg","context":"un\nsigned",` +
		`"displayName":"A \"photo\"","tags":["Q4"]},"keyFingerprint":"` + key +
		`","anchor":"home","revocationAnchor":"home","revokedAt":"2026-11-22T12:00:02.000Z","revocation":"REVOKED"}` +
		`],"conflicts":false,"guidance":"` + guidancePlain +
		`","positions":[{"assertion":"` + protocol.AssertionID(full.State.IDHash) + `","type":"INTENT","leading":true}]}`
	got, err := h.service.AppendLookup(context.Background(), []byte("before"), artifact(0), client.Filter{}, "")
	must(t, err)
	if string(got) != "before"+want {
		t.Errorf("the answer is\n%s\ninstead of\n%s", got, want)
	}

	batch, err := h.service.AppendBatch(context.Background(), nil, [][32]byte{artifact(0), artifact(1), artifact(0)},
		client.Filter{})
	must(t, err)
	one2 := strings.Replace(want, `,"guidance":`, `,"hasConflicts":false,"guidance":`, 1)
	none := hex.EncodeToString(in0(artifact(1)))
	wantBatch := `{"results":{"` + digits + `":` + one2 + `,"` + none + `":{"artifactHash":"` + none +
		`","assertions":[],"conflicts":false,"hasConflicts":false,"guidance":"` + guidanceNone +
		`"}},"meta":{"hashesRequested":3,"hashesQueried":2}}`
	if string(batch) != wantBatch {
		t.Errorf("the batch is\n%s\ninstead of\n%s", batch, wantBatch)
	}
}

func in0(a [32]byte) []byte { return a[:] }

func ptr[T any](v T) *T { return &v }

func TestConflicts(t *testing.T) {
	const (
		revoke    = "revoke"
		supersede = "supersede"
		elsewhere = "elsewhere"
	)
	type shown struct {
		by   int
		typ  protocol.AssertionType
		then string
	}
	for _, c := range []struct {
		name      string
		count     []shown
		conflicts bool
		guidance  string // a part of it
	}{
		{"nothing", nil, false, guidanceNone},
		{"one issuer", []shown{{0, protocol.IssuedBy, ""}}, false, guidancePlain},
		{"two who both issued it", []shown{{0, protocol.IssuedBy, ""}, {1, protocol.IssuedBy, ""}}, false,
			guidancePlain},
		{"issued and denied", []shown{{0, protocol.IssuedBy, ""}, {1, protocol.NotIssuedBy, ""}}, true, "disagree"},
		{"denied and issued", []shown{{0, protocol.NotIssuedBy, ""}, {1, protocol.IssuedBy, ""}}, true, "disagree"},
		{"issued and denied by the same", []shown{{0, protocol.IssuedBy, ""}, {0, protocol.NotIssuedBy, ""}}, false,
			guidancePlain},
		{"both by the same, and issued by another", []shown{{0, protocol.IssuedBy, ""}, {0, protocol.NotIssuedBy, ""},
			{1, protocol.IssuedBy, ""}}, true, "disagree"},
		{"both by the same, and denied by another", []shown{{0, protocol.IssuedBy, ""}, {0, protocol.NotIssuedBy, ""},
			{1, protocol.NotIssuedBy, ""}}, true, "disagree"},
		{"denied by two", []shown{{0, protocol.NotIssuedBy, ""}, {1, protocol.NotIssuedBy, ""}}, false, guidancePlain},
		{"a dispute by another", []shown{{0, protocol.IssuedBy, ""}, {1, protocol.Dispute, ""}}, true,
			"This artifact is disputed"},
		{"a dispute alone", []shown{{0, protocol.Dispute, ""}}, true, "This artifact is disputed"},
		{"a dispute by the same", []shown{{0, protocol.IssuedBy, ""}, {0, protocol.Dispute, ""}}, true,
			"This artifact is disputed"},
		{"disputed, and denied by another", []shown{{0, protocol.IssuedBy, ""}, {0, protocol.Dispute, ""},
			{1, protocol.NotIssuedBy, ""}}, true, "disagree"},
		{"a revoked denial", []shown{{0, protocol.IssuedBy, ""}, {1, protocol.NotIssuedBy, revoke}}, false,
			guidancePlain},
		{"a revoked claim to it", []shown{{0, protocol.IssuedBy, revoke}, {1, protocol.NotIssuedBy, ""}}, false,
			guidancePlain},
		{"a revoked dispute", []shown{{0, protocol.IssuedBy, ""}, {1, protocol.Dispute, revoke}}, false, guidancePlain},
		{"a superseded denial", []shown{{0, protocol.IssuedBy, ""}, {1, protocol.NotIssuedBy, supersede}}, false,
			guidancePlain},
		{"a superseded dispute", []shown{{1, protocol.Dispute, supersede}}, false, guidancePlain},
		{"all revoked", []shown{{0, protocol.IssuedBy, revoke}, {1, protocol.NotIssuedBy, revoke}}, false,
			"revoked by its issuer"},
		{"other types", []shown{{0, protocol.RoleScope, ""}, {1, protocol.Intent, ""}, {2, protocol.Method, ""},
			{0, protocol.LicensedTo, ""}, {1, protocol.TransformedBy, ""}}, false, guidancePlain},
		{"denied about another file", []shown{{0, protocol.IssuedBy, ""}, {1, protocol.NotIssuedBy, elsewhere}},
			false, guidancePlain},
	} {
		t.Run(c.name, func(t *testing.T) {
			h := newTestHome(t)
			issuers := []*issuer{h.issuer(), h.issuer(), h.issuer()}
			for _, s := range c.count {
				file := artifact(0)
				if s.then == elsewhere {
					file = artifact(1)
				}
				made := issuers[s.by].mustCreate(s.typ, file)
				h.clock.advance(time.Second)
				var err error
				switch s.then {
				case revoke:
					_, err = issuers[s.by].revoke(made.State.IDHash)
				case supersede:
					_, err = issuers[s.by].supersede(made.State.IDHash, issuers[s.by].payload(protocol.Method, file))
				}
				must(t, err)
			}
			a := h.lookup(artifact(0))
			if a.Conflicts != c.conflicts || !bytes.Contains([]byte(a.Guidance), []byte(c.guidance)) {
				t.Errorf("conflicts %t, %q; want %t, %q", a.Conflicts, a.Guidance, c.conflicts, c.guidance)
			}
		})
	}
}

// TestEmptyFile expects a notice in every answer about the hash of an empty file.
func TestEmptyFile(t *testing.T) {
	h, empty := newTestHome(t), sha256.Sum256(nil)
	for _, guidance := range []string{guidanceNone, guidancePlain} {
		if got := h.lookup(empty); !strings.Contains(got.Notice, "SHA-256 of an empty file") ||
			got.Guidance != guidance {
			t.Errorf("notice %q, guidance %q", got.Notice, got.Guidance)
		}
		h.issuer().mustCreate(protocol.NotIssuedBy, empty)
	}
	if got := h.lookup(sha256.Sum256([]byte("a file"))); got.Notice != "" {
		t.Error(got.Notice)
	}
}

// TestCrowdedArtifact has more assertions of one home than are shown, of which the oldest two
// conflict.
func TestCrowdedArtifact(t *testing.T) {
	h := newTestHome(t)
	first, second := h.issuer(), h.issuer()
	first.mustCreate(protocol.IssuedBy, artifact(0))
	denial := second.mustCreate(protocol.NotIssuedBy, artifact(0)).State.IDHash
	for range assertions.MaxShownOfHome {
		h.clock.advance(time.Second)
		h.issuer().mustCreate(protocol.Method, artifact(0))
	}
	a := h.lookup(artifact(0))
	if len(a.Assertions) != assertions.MaxShownOfHome || !a.Truncated || !a.Conflicts {
		t.Errorf("%d shown, truncated %t, conflicts %t", len(a.Assertions), a.Truncated, a.Conflicts)
	}
	if a.Assertions[0].Issuer.ID != second.id || a.Assertions[1].Issuer.ID != first.id ||
		slices.ContainsFunc(a.Assertions[2:], func(s shown) bool { return s.Type != string(protocol.Method) }) {
		t.Error("the answer does not have both sides of the conflict and then the newest")
	}
	_, err := second.revoke(denial)
	must(t, err)
	if h.lookup(artifact(0)).Conflicts {
		t.Error("a revoked one that is not shown makes a conflict")
	}
	batch, err := h.service.AppendBatch(context.Background(), nil, [][32]byte{artifact(0), artifact(1)},
		client.Filter{})
	must(t, err)
	results := decode[struct {
		Results map[string]answer `json:"results"`
	}](t, batch).Results
	if r := results[fmt.Sprintf("%x", artifact(0))]; len(r.Assertions) != assertions.MaxShownOfHome || !r.Truncated ||
		r.HasConflicts == nil || *r.HasConflicts {
		t.Errorf("in a batch: %d shown, truncated %t", len(r.Assertions), r.Truncated)
	}
	if r := results[fmt.Sprintf("%x", artifact(1))]; len(r.Assertions) != 0 || r.Truncated ||
		r.Guidance != guidanceNone {
		t.Errorf("another of the batch: %+v", r)
	}
}

// TestLargeAnswersEnd adds the largest possible assertions about an artifact. Each entry of a batch
// gets an equal part of the batch's limit.
func TestLargeAnswersEnd(t *testing.T) {
	h := newTestHome(t)
	one := h.issuer()
	wide := string(bytes.Repeat([]byte("ü"), 500))
	for n := range 8 {
		p := one.payload(protocol.AssertionTypes()[n], artifact(0))
		p.Context, p.Scope = wide, wide
		in := one.submission(p)
		in.Metadata = protocol.AssertionMetadata{DisplayName: wide[:400], OriginalFilename: wide[:400]}
		for range 10 {
			in.Metadata.Tags = append(in.Metadata.Tags, wide[:100])
		}
		_, err := h.service.Create(context.Background(), one.caller(), in)
		must(t, err)
	}
	hashes := make([][32]byte, assertions.MaxBatch)
	for n := range hashes {
		hashes[n] = artifact(n)
	}
	batch, err := h.service.AppendBatch(context.Background(), nil, hashes, client.Filter{})
	must(t, err)
	if !json.Valid(batch) || len(batch) > 9<<20 {
		t.Errorf("the batch has %d bytes", len(batch))
	}
	if a := h.lookup(artifact(0)); len(a.Assertions) != 8 || a.Truncated {
		t.Errorf("alone: %d shown", len(a.Assertions))
	}
	_, err = h.service.AppendBatch(context.Background(), nil, append(hashes, artifact(0)), client.Filter{})
	wantRefusal(t, err, refusal.Invalid, "101", "100")
	_, err = h.service.AppendBatch(context.Background(), nil, nil, client.Filter{})
	wantRefusal(t, err, refusal.Invalid, "0 hashes")
}

func TestUnknownIssuers(t *testing.T) {
	h := newTestHome(t)
	unknown := &issuer{
		home: h, id: protocol.IssuerID(other, "00000000000000000000000000000000"), signer: newEd25519(t, 77),
	}
	signed := unknown.payload(protocol.IssuedBy, artifact(0)).Encode()
	record, err := protocol.NewAssertion(signed, unknown.signer.key.Fingerprint, unknown.signer.sign(signed), nil)
	must(t, err)
	appendRecord(h, record)
	a := h.lookup(artifact(0))
	if len(a.Assertions) != 1 || a.Assertions[0].Issuer.ID != unknown.id || a.Assertions[0].Issuer.Verified ||
		a.Assertions[0].Issuer.Status != "UNVERIFIED" {
		t.Errorf("the look-up is %+v, want one assertion of an unverified issuer", a)
	}
}

func TestList(t *testing.T) {
	h := newTestHome(t)
	one, two := h.issuer(), h.issuer()
	ctx := context.Background()
	for n := range 5 {
		h.clock.advance(time.Second)
		in := one.submission(one.payload(protocol.IssuedBy, artifact(n)))
		in.Note = fmt.Sprintf("note %d", n)
		_, err := h.service.Create(ctx, one.caller(), in)
		must(t, err)
	}
	two.mustCreate(protocol.IssuedBy, artifact(0))
	type page struct {
		IssuerID   string  `json:"issuerId"`
		Assertions []shown `json:"assertions"`
		NextCursor *string `json:"nextCursor"`
	}
	list := func(limit int, cursor string, caller *hosted.Caller) page {
		t.Helper()
		b, err := h.service.AppendList(ctx, nil, one.id, limit, cursor, caller)
		must(t, err)
		return decode[page](t, b)
	}
	own, others := one.caller(), two.caller()
	for name, caller := range map[string]*hosted.Caller{"nobody": nil, "another": &others, "the issuer": &own} {
		cursor, seen := "", 0
		for range 3 {
			p := list(2, cursor, caller)
			for _, s := range p.Assertions {
				n := 4 - seen
				seen++
				want := ""
				if caller == &own {
					want = fmt.Sprintf("note %d", n)
				}
				if s.ArtifactHash != fmt.Sprintf("%x", artifact(n)) || s.Note != want {
					t.Errorf("%s: the one with number %d is %+v", name, n, s)
				}
			}
			if p.NextCursor == nil {
				break
			}
			cursor = *p.NextCursor
		}
		if seen != 5 {
			t.Errorf("%s: %d listed", name, seen)
		}
	}
	_, err := h.service.AppendList(ctx, nil, protocol.IssuerID(home, "ffffffffffffffffffffffffffffffff"), 1, "", nil)
	wantRefusal(t, err, refusal.NotFound, "issuer")
	cursor := *list(2, "", nil).NextCursor
	_, err = h.service.AppendList(ctx, nil, two.id, 2, cursor, nil)
	wantRefusal(t, err, refusal.Invalid, "cursor")
	for _, limit := range []int{0, assertions.MaxListed + 1} {
		_, err = h.service.AppendList(ctx, nil, one.id, limit, "", nil)
		wantRefusal(t, err, refusal.Invalid, "limit")
	}
}
