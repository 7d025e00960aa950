package api_test

import (
	"bytes"
	"encoding/base64"
	"strings"
	"testing"
)

// detailCode returns a code of 40 by 30 cells that all have one value.
func detailCode(cell byte) string {
	header := []byte{40, 30, 0x84, 0x9a, 20, 20}
	return base64.RawURLEncoding.EncodeToString(append(header, bytes.Repeat([]byte{cell}, 40*30)...))
}

func (p *publisher) detailOf(id, code string) string {
	return encoded(p.signed(map[string]any{
		"version": 1, "assertionId": id, "detail": code, "issuerId": p.id,
		"timestamp": p.f.clock.Now().UTC().Format("2006-01-02T15:04:05.000Z"),
	}))
}

// pictures asserts something about a new picture that has a content code.
func (p *publisher) pictures(t *testing.T, kind, code string) (id string) {
	t.Helper()
	hash := p.newFile()
	id = p.asserts(t, kind, hash)
	payload := p.payload("", hash, "algorithm", "io.iscc.v0", "value", code)
	delete(payload, "type")
	expect(t, p.post(t, "/assertions/"+id+"/content-code", encoded(p.signed(payload))), 200, `"receipt"`)
	return id
}

func TestADetailCodeComesWithItsMatchUntilItIsWithheld(t *testing.T) {
	f := newFixture(t, withholds)
	news, other := f.publisher(t, "News"), f.publisher(t, "Other")
	id, otherID := news.pictures(t, "ISSUED_BY", imageCode), news.asserts(t, "ISSUED_BY", news.newFile())
	target, search := "/assertions/"+id+"/content-code", "/assertions?similar="+imageCode
	expect(t, news.post(t, target, news.detailOf(otherID, detailCode(0))), 400, "not the assertion in the path")
	expect(t, news.post(t, target, news.detailOf(id, detailCode(243))), 400, "not a detail code")
	expect(t, news.post(t, target, news.detailOf(id, "*")), 400, "base64url")
	expect(t, other.post(t, target, other.detailOf(id, detailCode(0))), 403, "belongs to another issuer")
	for cell := range byte(4) {
		expect(t, news.post(t, target, news.detailOf(id, detailCode(cell))), 200, `"receipt"`)
		expect(t, news.post(t, target, news.detailOf(id, detailCode(cell))), 200, `"duplicate":true`)
	}
	expect(t, news.post(t, target, news.detailOf(id, detailCode(4))), 400, "already has 4 detail codes")

	shown := func(want bool) {
		t.Helper()
		for name, answer := range map[string]string{
			"the search": f.get(t, search).Body.String(), "the log": f.allRecords(t).Body.String(),
		} {
			if strings.Contains(answer, detailCode(3)) != want {
				t.Errorf("%s should have the last code: %t", name, want)
			}
		}
	}
	shown(true)
	f.withhold(t, id, "text", false)
	shown(false)
	f.lift(t, id)
	shown(true)
}
