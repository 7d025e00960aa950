package protocol_test

import (
	"bytes"
	"crypto/ed25519"
	"fmt"
	"strings"
	"testing"
	"time"

	"mirnode/protocol"
)

func erasureRequestDraft(claims int) protocol.ErasureRequestDraft {
	d := protocol.ErasureRequestDraft{
		Domain: "Shop.example", Network: protocol.Production, Subject: protocol.Subject("shop.example", "4711"),
		Issued: time.Date(2026, 11, 22, 7, 0, 0, 0, time.UTC),
	}
	for i := range claims {
		d.Claims = append(d.Claims, fmt.Sprintf("claim_%064x", claims-i))
	}
	return d
}

func TestErasureRequestFormat(t *testing.T) {
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	draft := erasureRequestDraft(protocol.MaxErasureClaims)
	request, err := draft.Sign(key)
	if err != nil {
		t.Fatal(err)
	}
	raw := string(request.Raw())
	if strings.Contains(raw, draft.Subject) {
		t.Errorf("the request shows the subject: %s", raw)
	}
	if hash, err := protocol.ParseErasureID(request.ID()); err != nil || hash != request.RecordHash() {
		t.Errorf("its ID: %x, %v", hash, err)
	}
	first, second := request.ClaimIDs()[0], request.ClaimIDs()[1]
	for name, document := range map[string]string{
		"a repeated claim":   strings.Replace(raw, second, first, 1),
		"unsorted claims":    strings.NewReplacer(first, second, second, first).Replace(raw),
		"a reason":           strings.Replace(raw, `"sig"`, `"reason":"Anna asked","sig"`, 1),
		"a tag of all zeros": strings.Replace(raw, fmt.Sprintf("%x", request.Tag), strings.Repeat("0", 64), 1),
	} {
		if _, err := protocol.ParseErasureRequest([]byte(document)); err == nil {
			t.Errorf("a request with %s was accepted", name)
		}
	}
	empty, misspelt := erasureRequestDraft(0), erasureRequestDraft(0)
	empty.Subject, misspelt.Subject = "", "4711"
	for _, d := range []protocol.ErasureRequestDraft{empty, misspelt, erasureRequestDraft(protocol.MaxErasureClaims + 1)} {
		if _, err := d.Sign(key); err == nil {
			t.Errorf("a draft with %d claims and the subject %q was signed", len(d.Claims), d.Subject)
		}
	}
}

func FuzzParseErasureRequest(f *testing.F) {
	request, err := erasureRequestDraft(2).Sign(ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)))
	if err != nil {
		f.Fatal(err)
	}
	f.Add(request.Raw())
	f.Fuzz(func(t *testing.T, data []byte) {
		r, err := protocol.ParseErasureRequest(data)
		if err == nil && !bytes.Equal(r.Raw(), bytes.Trim(data, " \t\r\n")) {
			t.Errorf("%q is a second encoding of %s", data, r.Raw())
		}
	})
}
