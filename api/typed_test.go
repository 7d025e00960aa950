package api_test

import (
	"net/http/httptest"
	"reflect"
	"testing"

	"mirnode/api"
	"mirnode/client"
	"mirnode/internal/serving/services/assertions"
	"mirnode/iscc"
)

// onlyJSON hides the typed look-ups, as another implementation of api.Assertions lacks them.
type onlyJSON struct{ api.Assertions }

// Pages are the same whether they get values or have to decode answers.
func TestPagesNeedNoTypedLookups(t *testing.T) {
	f := newFixture(t, unlimited)
	news, stranger := f.publisher(t, "News"), f.publisher(t, "Stranger")
	(&seller{news, "news.example"}).verifies(t, "news.example")
	for i, p := 0, news; i < 12; i, p = i+1, stranger {
		target, body := p.newContentCode(t)
		expect(t, p.post(t, target, body), 200, `"receipt"`)
	}
	id := news.asserts(t, "ISSUED_BY", file("x"), "note", "for the team")
	code, err := iscc.Parse(imageCode)
	must(t, err)

	service := f.api.Assertions.(*assertions.Service)
	similar, err := service.Similar(t.Context(), code)
	must(t, err)
	if want := decoded[client.Similar](t, f.get(t, "/assertions?similar="+imageCode)); !reflect.DeepEqual(*similar, want) {
		t.Errorf("the value differs from the answer:\n%+v\n%+v", *similar, want)
	}

	pages := func() (bodies []string) {
		for _, w := range []*httptest.ResponseRecorder{
			f.get(t, "/a/"+id), f.get(t, "/proof/"+id), f.get(t, "/a/"+file("copy")+"?similar="+imageCode),
			f.post(t, "/assertions/states", hashes(file("x"), file("y"))),
		} {
			answered(t, "a page", w, 200, "news.example")
			bodies = append(bodies, w.Body.String())
		}
		return bodies
	}
	want := pages()
	f.rebuild(t, func(o *api.Options) { o.Assertions = onlyJSON{service} })
	for i, got := range pages() {
		if got != want[i] {
			t.Errorf("page %d differs:\n%.3000s\n%.3000s", i, got, want[i])
		}
	}
}
