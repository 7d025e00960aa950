package api_test

import (
	"strings"
	"testing"
	"time"
)

const imageCode = "ISCC:EED4GQZQTY6J5DTHQ2DWCPDZHQOM6QZQTY6J5DTFZ2DWCPDZHQOMXDI"

func (p *publisher) newContentCode(t *testing.T) (target, body string) {
	hash := p.newFile()
	payload := p.payload("", hash, "algorithm", "io.iscc.v0", "value", imageCode)
	delete(payload, "type")
	return "/assertions/" + p.asserts(t, "ISSUED_BY", hash) + "/content-code", encoded(p.signed(payload))
}

// The conformance suite has the rules that hold for every node.
func TestSimilar(t *testing.T) {
	f := newFixture(t)
	news, stranger := f.publisher(t, "News"), f.publisher(t, "Stranger")
	(&seller{news, "news.example"}).verifies(t, "news.example")
	for i, p := 0, news; i < 12; i, p = i+1, stranger {
		target, body := p.newContentCode(t)
		expect(t, p.post(t, target, body), 200, `"receipt"`)
	}
	found := f.get(t, "/assertions?similar=iscc:eea4gqzqty6j5dth")
	answered(t, "64 bits", found, 200, `"bits":64`, `"truncated":true`)
	if names := strings.Split(found.Body.String(), `"name":`); len(names) != 11 || !strings.HasPrefix(names[1], `"News"`) {
		t.Errorf("the verified one is not the first of ten: %s", found.Body)
	}
	expect(t, news.post(t, "/assertions/lookup", `{"similar":["`+imageCode+`","`+imageCode+`"]}`), 200, `"distance":0`)
	stranger.asserts(t, "ISSUED_BY", file("copy")) // which must not hide it
	expect(t, f.get(t, "/a/"+file("copy")+"?similar="+imageCode), 200, "only that the layout is alike")
	photo := `{"code":"` + imageCode + `","views":["` + strings.Replace(imageCode, "QZQTY6", "QZQTY7", 1) + `"]}`
	expect(t, f.post(t, "/a/"+file("copy"), photo), 200,
		"<b>news.example</b></span> has published a picture that looks like this one")

	since := encoded(map[string]time.Time{"compromisedAt": f.clock.Now()})
	expect(t, stranger.post(t, "/issuers/"+stranger.id+"/keys/"+stranger.fingerprint+"/revoke", since), 200, "revokedAt")
	if body := f.get(t, "/assertions?similar="+imageCode).Body.String(); strings.Contains(body, "Stranger") || !strings.Contains(body, "News") {
		t.Errorf("a stolen key's codes count: %s", body)
	}
}
