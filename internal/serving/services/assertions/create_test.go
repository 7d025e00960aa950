package assertions_test

import (
	"bytes"
	"context"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/services/assertions"
	"mirnode/internal/serving/services/hosted"
	"mirnode/protocol"
)

func TestEveryType(t *testing.T) {
	h := newTestHome(t)
	one := h.issuer()
	for n, typ := range protocol.AssertionTypes() {
		made := one.mustCreate(typ, artifact(n))
		if made.Receipt == nil || made.State.Revocation != nil {
			t.Errorf("%s: creating gives %+v, want an active assertion with a receipt", typ, made)
		}
		a := h.lookup(artifact(n))
		if len(a.Assertions) != 1 || a.Assertions[0].Type != string(typ) ||
			a.Assertions[0].ID != protocol.AssertionID(made.State.IDHash) ||
			a.Assertions[0].Issuer.ID != one.id || a.Assertions[0].Revoked ||
			a.Assertions[0].CreatedAt != millis(noon) {
			t.Errorf("%s: the look-up is %+v, want that one assertion, active, with its issuer and time", typ, a)
		}
	}
	p := one.payload("OWNED_BY", artifact(0))
	_, err := one.create(p)
	wantRefusal(t, err, refusal.Invalid, "OWNED_BY", "ISSUED_BY")
}

func TestSignatures(t *testing.T) {
	h := newTestHome(t)
	edwards, curve := newEd25519(t, 200), newES256(t)
	one := h.issuer(edwards, curve)
	std, url := base64.StdEncoding.EncodeToString, base64.RawURLEncoding.EncodeToString
	der := curve.sign(one.payload(protocol.IssuedBy, artifact(1)).Encode())
	edSig := edwards.sign(one.payload(protocol.IssuedBy, artifact(0)).Encode())
	for _, c := range []struct {
		name      string
		artifact  int
		signature string
		duplicate bool
	}{
		{"Ed25519", 0, std(edSig), false},
		{"Ed25519 in base64url, not padded", 0, url(edSig), true},
		{"ES256 in DER", 1, std(der), false},
		{"ES256 in DER with the other s", 1, std(flipped(t, der)), true},
		{"ES256 raw", 1, std(raw(t, der, false)), true},
		{"ES256 raw with the other s", 1, url(raw(t, der, true)), true},
		{"the same payload under the other key", 1,
			std(edwards.sign(one.payload(protocol.IssuedBy, artifact(1)).Encode())), true},
		{"ES256 signed again", 1, std(curve.sign(one.payload(protocol.IssuedBy, artifact(1)).Encode())), true},
	} {
		t.Run(c.name, func(t *testing.T) {
			in := one.submission(one.payload(protocol.IssuedBy, artifact(c.artifact)))
			in.Signature = c.signature
			made, err := h.service.Create(context.Background(), one.caller(), in)
			if err != nil {
				t.Fatal(err)
			}
			if made.Duplicate != c.duplicate || made.Receipt == nil {
				t.Errorf("duplicate: %t, receipt: %v", made.Duplicate, made.Receipt)
			}
			if n := len(h.lookup(artifact(c.artifact)).Assertions); n != 1 {
				t.Errorf("%d assertions", n)
			}
		})
	}
	for _, c := range []struct {
		name, signature, fingerprint, algorithm string
		words                                   []string
	}{
		{"of another payload", std(edSig), "", "", []string{"INVALID_SIGNATURE", "canonical"}},
		{"no base64", "?", "", "", []string{"INVALID_SIGNATURE"}},
		{"cut", std(edSig[:63]), edwards.key.Fingerprint, "", []string{"INVALID_SIGNATURE", "64 bytes"}},
		{"by a key that is not the one named",
			std(edwards.sign(one.payload(protocol.IssuedBy, artifact(2)).Encode())), curve.key.Fingerprint, "",
			[]string{"INVALID_SIGNATURE", curve.key.Fingerprint}},
		{"by a key that nobody registered", std(edSig), strings.Repeat("0", 64), "",
			[]string{"KEY_NOT_FOUND", "/keys"}},
		{"algorithm and key differ", std(edSig), edwards.key.Fingerprint, "ES256", []string{"Ed25519"}},
		{"no such algorithm", std(edSig), "", "RSA", []string{"RSA"}},
		{"missing", "", "", "", []string{"signature is missing"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			in := one.submission(one.payload(protocol.IssuedBy, artifact(2)))
			in.Signature, in.KeyFingerprint, in.Algorithm = c.signature, c.fingerprint, c.algorithm
			_, err := h.service.Create(context.Background(), one.caller(), in)
			wantRefusal(t, err, refusal.Invalid, c.words...)
		})
	}
	in := one.submission(one.payload(protocol.IssuedBy, artifact(2)))
	in.KeyFingerprint, in.Algorithm = strings.ToUpper(edwards.key.Fingerprint), "EdDSA"
	if _, err := h.service.Create(context.Background(), one.caller(), in); err != nil {
		t.Errorf("a named key: %v", err)
	}
}

// TestSignedForms signs the usual encodings of objects, and texts.
func TestSignedForms(t *testing.T) {
	h := newTestHome(t)
	one := h.issuer()
	for n, c := range []struct {
		name   string
		sent   func(canonical []byte) []byte // the payload as it is sent
		signed func(canonical []byte) []byte // the bytes that are signed
		text   bool
		good   bool
	}{
		{"the canonical form", same, same, false, true},
		{"an object in its own order, the canonical form signed", reversed, same, false, true},
		{"JSON.stringify of the payload signed", reversed, reversed, false, true},
		{"json.dumps signed, which writes blanks", spaced, spaced, false, true},
		{"the compact form signed, the whole body written with blanks", spacedReversed, reversed, false, true},
		{"json.dumps signed, sorted and without blanks: ö as \\u00f6", spacedReversed, escaped, false, true},
		{"a text, exactly", spacedReversed, spacedReversed, true, true},
		{"a text whose canonical form was signed", spaced, same, true, false},
		{"another text", same, spaced, false, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			payload := one.payload(protocol.IssuedBy, artifact(n))
			payload.Context = "Köln \U0001f98a"
			canonical := payload.Encode()
			in := assertions.Submission{Signed: assertions.Signed{
				Payload: c.sent(canonical), PayloadIsText: c.text,
				Signature: base64.StdEncoding.EncodeToString(one.signer.sign(c.signed(canonical))),
			}}
			made, err := h.service.Create(context.Background(), one.caller(), in)
			if !c.good {
				wantRefusal(t, err, refusal.Invalid, "INVALID_SIGNATURE")
				return
			}
			if err != nil {
				t.Fatal(err)
			}
			record, err := protocol.ParseAssertion(made.State.Raw)
			must(t, err)
			if !bytes.Equal(record.Signed, c.signed(canonical)) {
				t.Errorf("the record has %s", record.Signed)
			}
			again, err := one.create(payload)
			if err != nil || !again.Duplicate || again.State.RecordHash != made.State.RecordHash {
				t.Errorf("the canonical form afterwards: %v, %v", again, err)
			}
		})
	}
}

func escaped(b []byte) []byte {
	return []byte(strings.NewReplacer("ö", `\u00f6`, "\U0001f98a", `\ud83e\udd8a`).Replace(string(b)))
}

func same(b []byte) []byte { return b }

func reversed(canonical []byte) []byte {
	members := bytes.Split(bytes.Trim(canonical, "{}"), []byte(`,"`))
	members[0] = bytes.TrimPrefix(members[0], []byte(`"`))
	out := []byte("{")
	for i := len(members) - 1; i >= 0; i-- {
		out = append(append(out, '"'), members[i]...)
		if i > 0 {
			out = append(out, ',')
		}
	}
	return append(out, '}')
}

func spaced(b []byte) []byte {
	return bytes.ReplaceAll(bytes.ReplaceAll(b, []byte(`,"`), []byte(`, "`)), []byte(`":`), []byte(`": `))
}

func spacedReversed(b []byte) []byte { return spaced(reversed(b)) }

func TestTimestampMustBeNow(t *testing.T) {
	const skew = 5 * time.Minute
	for _, c := range []struct {
		name  string
		apart time.Duration
		good  bool
	}{
		{"now", 0, true}, {"five minutes before", -skew, true}, {"five minutes after", skew, true},
		{"slightly more before", -skew - time.Millisecond, false}, {"slightly more after", skew + time.Millisecond,
			false},
	} {
		t.Run(c.name, func(t *testing.T) {
			h := newTestHome(t)
			one := h.issuer()
			old := one.mustCreate(protocol.Method, artifact(0)).State.IDHash
			at := h.clock.Now().Add(c.apart)
			check := func(what string, err error) {
				t.Helper()
				if c.good {
					if err != nil {
						t.Errorf("%s: creating gives %v, want no error", what, err)
					}
					return
				}
				wantRefusal(t, err, refusal.Invalid, what, millis(at), millis(noon), "5 minutes", "clock")
			}
			p := one.payload(protocol.IssuedBy, artifact(0))
			p.Timestamp = millis(at)
			_, err := one.create(p)
			check("payload", err)

			p = one.payload(protocol.Method, artifact(0))
			p.Timestamp, p.Scope = millis(at), "again"
			_, err = one.supersede(old, p)
			check("successor", err)

			active := one.mustCreate(protocol.Intent, artifact(0)).State.IDHash
			revocation := protocol.RevocationPayload{
				Action: protocol.ActionRevoke, AssertionID: protocol.AssertionID(active), IssuerID: one.id,
				Timestamp: millis(at),
			}
			signed := revocation.Encode()
			_, err = h.service.Revoke(context.Background(), one.caller(), active, assertions.Signed{Payload: signed,
				Signature: base64.StdEncoding.EncodeToString(one.signer.sign(signed))})
			check("revocation", err)
		})
	}
}

// TestOrderOfChecks breaks several rules at once. The first check that fails gives the answer.
func TestOrderOfChecks(t *testing.T) {
	h := newTestHome(t)
	one, two, away := h.issuer(), h.issuer(), h.issuerOf(other)
	one.mustCreate(protocol.IssuedBy, artifact(0))
	suspended := &refusal.Error{Kind: refusal.Forbidden, Message: "suspended", Hint: "ask"}
	ctx := context.Background()
	bad := func(p *protocol.AssertionPayload) assertions.Submission {
		in := one.submission(p)
		in.Signature = base64.StdEncoding.EncodeToString(make([]byte, 64))
		return in
	}
	late := func(i *issuer) *protocol.AssertionPayload {
		p := i.payload(protocol.IssuedBy, artifact(0))
		p.Timestamp, p.Disputes = millis(noon.Add(-time.Hour)), protocol.AssertionID([32]byte{1})
		return p
	}
	unknown := one.payload(protocol.IssuedBy, artifact(0))
	unknown.IssuerID = protocol.IssuerID(home, strings.Repeat("f", 32))

	malformed := bad(late(away))
	malformed.Payload = []byte(`{"version":2}`)
	_, err := h.service.Create(ctx, two.caller(), malformed)
	wantRefusal(t, err, refusal.Invalid, "INVALID_SCHEMA")

	_, err = h.service.Create(ctx, two.caller(), bad(late(away)))
	wantRefusal(t, err, refusal.Forbidden, other, "https://"+other, away.id)

	h.refusals[one.id] = suspended
	_, err = h.service.Create(ctx, two.caller(), bad(late(one)))
	wantRefusal(t, err, refusal.Forbidden, one.id, two.id)

	_, err = h.service.Create(ctx, hosted.Caller{Issuer: unknown.IssuerID, Scopes: one.caller().Scopes}, bad(unknown))
	wantRefusal(t, err, refusal.NotFound, unknown.IssuerID)

	if _, err = h.service.Create(ctx, one.caller(), bad(late(one))); !errors.Is(err, suspended) {
		t.Errorf("a suspended issuer: %v", err)
	}
	delete(h.refusals, one.id)
	_, err = h.service.Create(ctx, one.caller(), bad(late(one)))
	wantRefusal(t, err, refusal.Invalid, "timestamp")

	wrong := one.payload(protocol.IssuedBy, artifact(0))
	wrong.Disputes, wrong.Scope = protocol.AssertionID([32]byte{1}), "another"
	_, err = h.service.Create(ctx, one.caller(), bad(wrong))
	wantRefusal(t, err, refusal.Invalid, "INVALID_SIGNATURE")

	_, err = h.service.Create(ctx, one.caller(), one.submission(wrong))
	wantRefusal(t, err, refusal.Invalid, "disputes", "not kept here")

	wrong.Disputes = ""
	_, err = h.service.Create(ctx, one.caller(), one.submission(wrong))
	wantRefusal(t, err, refusal.Invalid, "active", "/supersede")

	readOnly := hosted.Caller{Issuer: one.id, Scopes: []hosted.Scope{hosted.ScopeLookup}}
	var refused *refusal.Error
	if _, err = h.service.Create(ctx, readOnly, one.submission(wrong)); !errors.As(err, &refused) ||
		refused.Kind != refusal.Forbidden {
		t.Errorf("a key that may not write: %v", err)
	}
}

func TestWrongHomeWithoutAnAPIKey(t *testing.T) {
	h := newTestHome(t)
	one, away := h.issuer(), h.issuerOf(other)
	ctx := context.Background()
	wantRefusal(t, h.service.CheckPayload(ctx, away.payload(protocol.IssuedBy, artifact(0)).Encode()),
		refusal.Forbidden, other, "https://"+other)
	wantRefusal(t, h.service.CheckPayload(ctx, []byte("{}")), refusal.Invalid, "missing")
	must(t, h.service.CheckPayload(ctx, one.payload(protocol.IssuedBy, artifact(0)).Encode()))
	must(t, h.service.CheckPayload(ctx, one.revocation([32]byte{1}, protocol.ActionRevoke).Payload))
	wantRefusal(t, h.service.CheckPayload(ctx, away.revocation([32]byte{1}, protocol.ActionRevoke).Payload),
		refusal.Forbidden, other)
	wantRefusal(t, h.service.CheckPayload(ctx, []byte(`{"action":"UNDO"}`)), refusal.Invalid, "revocation")
	must(t, h.service.CheckAssertion(ctx, one.mustCreate(protocol.IssuedBy, artifact(0)).State.IDHash))
	must(t, h.service.CheckAssertion(ctx, [32]byte{9}))
}

func TestOneActiveOfAType(t *testing.T) {
	h := newTestHome(t)
	one, two := h.issuer(), h.issuer()
	first := one.mustCreate(protocol.IssuedBy, artifact(0)).State.IDHash
	again := func() (*assertions.Written, error) {
		h.clock.advance(time.Second)
		return one.create(one.payload(protocol.IssuedBy, artifact(0)))
	}
	_, err := again()
	id := protocol.AssertionID(first)
	wantRefusal(t, err, refusal.Invalid, "ISSUED_BY", id, "POST /assertions/"+id+"/supersede", "POST /assertions/"+
		id+"/revoke")
	one.mustCreate(protocol.Intent, artifact(0))
	one.mustCreate(protocol.IssuedBy, artifact(1))
	two.mustCreate(protocol.IssuedBy, artifact(0))
	if _, err := one.revoke(first); err != nil {
		t.Fatal(err)
	}
	second, err := again()
	if err != nil {
		t.Fatalf("after the revocation: %v", err)
	}
	_, err = again()
	wantRefusal(t, err, refusal.Invalid, protocol.AssertionID(second.State.IDHash))
	upper := one.payload(protocol.IssuedBy, artifact(1))
	b := bytes.Replace(upper.Encode(), []byte(hex.EncodeToString(upper.Artifact[:])),
		[]byte(strings.ToUpper(hex.EncodeToString(upper.Artifact[:]))), 1)
	_, err = h.service.Create(context.Background(), one.caller(), assertions.Submission{Signed: assertions.Signed{
		Payload: b, Signature: base64.StdEncoding.EncodeToString(one.signer.sign(b)),
	}})
	wantRefusal(t, err, refusal.Invalid, "active ISSUED_BY")
}

func TestUpperCaseHashes(t *testing.T) {
	h := newTestHome(t)
	one := h.issuer()
	p := one.payload(protocol.IssuedBy, artifact(0))
	digits := hex.EncodeToString(p.Artifact[:])
	b := bytes.Replace(p.Encode(), []byte(digits), []byte(strings.ToUpper(digits)), 1)
	made, err := h.service.Create(context.Background(), one.caller(),
		assertions.Submission{Signed: assertions.Signed{
			Payload: b, Signature: base64.StdEncoding.EncodeToString(one.signer.sign(b)),
		}})
	must(t, err)
	if a := h.lookup(artifact(0)); len(a.Assertions) != 1 || a.ArtifactHash != digits {
		t.Errorf("the look-up is %+v, want one assertion, and the hash in lower case", a)
	}
	answer, err := h.service.AppendWritten(context.Background(), nil, made)
	must(t, err)
	if !json.Valid(answer) || !bytes.Contains(answer, []byte(`"lookup":"https://mir.example/assertions?hash=`+
		digits+`"`)) {
		t.Errorf("the answer is %s, want JSON with the link in lower case", answer)
	}
}

func TestConcurrentCreates(t *testing.T) {
	h := newTestHome(t)
	one := h.issuer()
	const writers = 16
	results := make([]error, writers)
	var together sync.WaitGroup
	for n := range writers {
		p := one.payload(protocol.IssuedBy, artifact(0))
		p.Scope = fmt.Sprintf("writer %d", n)
		in := one.submission(p)
		together.Go(func() { _, results[n] = h.service.Create(context.Background(), one.caller(), in) })
	}
	together.Wait()
	won := 0
	for _, err := range results {
		if err == nil {
			won++
			continue
		}
		wantRefusal(t, err, refusal.Invalid, "active")
	}
	if won != 1 || len(h.lookup(artifact(0)).Assertions) != 1 {
		t.Errorf("%d writers won", won)
	}
}

func TestLateRepetitions(t *testing.T) {
	h := newTestHome(t)
	one := h.issuer()
	p := one.payload(protocol.IssuedBy, artifact(0))
	first, err := one.create(p)
	must(t, err)
	h.clock.advance(4 * time.Minute)
	again, err := one.create(p)
	must(t, err)
	if !again.Duplicate || again.State.RecordHash != first.State.RecordHash ||
		again.Receipt.Index != first.Receipt.Index {
		t.Errorf("within the time: %+v", again)
	}
	h.clock.advance(2 * time.Minute)
	_, err = one.create(p)
	wantRefusal(t, err, refusal.Invalid, "timestamp", "already accepted at "+millis(noon),
		protocol.AssertionID(first.State.IDHash))
}

func TestConcurrentDuplicates(t *testing.T) {
	h := newTestHome(t)
	one := h.issuer()
	in := one.submission(one.payload(protocol.IssuedBy, artifact(0)))
	const writers = 16
	first := make([]bool, writers)
	var together sync.WaitGroup
	for n := range writers {
		together.Go(func() {
			made, err := h.service.Create(context.Background(), one.caller(), in)
			if err != nil || made.Receipt == nil {
				t.Errorf("Create() = %v, %v, want a receipt", made, err)
				return
			}
			first[n] = !made.Duplicate
		})
	}
	together.Wait()
	if n := strings.Count(fmt.Sprint(first), "true"); n != 1 {
		t.Errorf("%d were the first", n)
	}
}

func TestReferences(t *testing.T) {
	h := newTestHome(t)
	one, two := h.issuer(), h.issuer()
	target := one.mustCreate(protocol.IssuedBy, artifact(0)).State.IDHash
	elsewhere := one.mustCreate(protocol.IssuedBy, artifact(1)).State.IDHash
	for _, c := range []struct {
		name   string
		change func(p *protocol.AssertionPayload)
		words  []string // nil if accepted
	}{
		{"disputes what is there", func(p *protocol.AssertionPayload) { p.Disputes = protocol.AssertionID(target) },
			nil},
		{"disputes what nobody knows",
			func(p *protocol.AssertionPayload) { p.Disputes = protocol.AssertionID([32]byte{7}) },
			[]string{"disputes", "not kept here"}},
		{"disputes what is about another file",
			func(p *protocol.AssertionPayload) { p.Disputes = protocol.AssertionID(elsewhere) },
			[]string{"another artifact"}},
		{"supersedes another issuer's",
			func(p *protocol.AssertionPayload) { p.Supersedes = protocol.AssertionID(target) },
			[]string{"another issuer", "DISPUTE"}},
		{"supersedes what nobody knows",
			func(p *protocol.AssertionPayload) { p.Supersedes = protocol.AssertionID([32]byte{7}) },
			[]string{"supersedes", "not kept here"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			p := two.payload(protocol.Dispute, artifact(0))
			c.change(p)
			_, err := two.create(p)
			if c.words == nil {
				must(t, err)
				return
			}
			wantRefusal(t, err, refusal.Invalid, c.words...)
		})
	}
	active := one.payload(protocol.Intent, artifact(0))
	active.Supersedes = protocol.AssertionID(target)
	_, err := one.create(active)
	wantRefusal(t, err, refusal.Invalid, "active", "/supersede", "SUPERSEDE")
	_, err = one.revoke(target)
	must(t, err)
	_, err = one.create(active)
	must(t, err)
	second := one.payload(protocol.Method, artifact(0))
	second.Supersedes = protocol.AssertionID(target)
	_, err = one.create(second)
	wantRefusal(t, err, refusal.Invalid, "already has a successor")
}

func TestRevokedKeysSignNothing(t *testing.T) {
	h := newTestHome(t)
	one := h.issuer(newEd25519(t, 201), newEd25519(t, 202))
	h.clock.advance(time.Minute)
	one.draft.Keys[0].RevokedAt = h.clock.Now()
	one.publish()
	_, err := one.create(one.payload(protocol.IssuedBy, artifact(0)))
	wantRefusal(t, err, refusal.Invalid, "KEY_EXPIRED", "revoked at "+h.clock.Now().Format(time.RFC3339),
		one.draft.Keys[0].Fingerprint)
	one.signer = newEd25519(t, 202)
	one.mustCreate(protocol.IssuedBy, artifact(0))
}

func TestNearMisses(t *testing.T) {
	h := newTestHome(t)
	one := h.issuer()
	payload := one.payload(protocol.IssuedBy, artifact(1))
	payload.Context = "Köln"
	sent := payload.Encode()
	for want, signed := range map[string][]byte{
		`\u00f6`: escaped(sent), "with a line break": append(payload.Encode(), '\n'), "unsorted members: version, type": reversed(sent),
		"byte order mark": []byte("\ufeff" + string(sent)),
	} {
		_, err := h.service.Create(t.Context(), one.caller(), assertions.Submission{Signed: assertions.Signed{
			Payload: sent, PayloadIsText: true, Signature: base64.StdEncoding.EncodeToString(one.signer.sign(signed)),
		}})
		if wantRefusal(t, err, refusal.Invalid, "INVALID_SIGNATURE"); !strings.Contains(err.Error(), want) {
			t.Errorf("want %q: %v", want, err)
		}
	}
}
