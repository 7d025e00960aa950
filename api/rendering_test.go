package api_test

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"
	"time"

	"pgregory.net/rapid"

	"mirnode/api"
	"mirnode/client"
	"mirnode/internal/serving/view"
)

// uncached answers a request at a new API over the same store, which has rendered nothing yet.
func (f *fixture) uncached(t *testing.T, r *http.Request) *httptest.ResponseRecorder {
	t.Helper()
	fresh, err := api.New(f.api.Options)
	must(t, err)
	w := httptest.NewRecorder()
	fresh.Handler().ServeHTTP(w, r)
	return w
}

func TestTheNextPageAndPreviewShowAChange(t *testing.T) {
	for name, test := range map[string]struct {
		change func(t *testing.T, news *publisher, id string)
		want   string
	}{
		"a withdrawal": {func(t *testing.T, news *publisher, id string) {
			expect(t, news.revokes(t, id, ""), 200, `"revoked":true`)
		}, "withdrew"},
		"a block": {func(t *testing.T, news *publisher, _ string) {
			var purging sync.WaitGroup
			purging.Go(func() { view.Run(t.Context(), news.f.api.Logger, news.f.api.Blocks.Part().Jobs...) })
			t.Cleanup(purging.Wait)
			_, err := news.f.api.Blocks.Block(t.Context(), news.id, client.BlockOrder{Reason: "Spam", Purge: true}, time.Minute)
			must(t, err)
		}, "blocked"},
		"withholding": {func(t *testing.T, news *publisher, id string) {
			news.f.withhold(t, id, "record", false)
		}, "Case 17"},
		"a theft": {func(t *testing.T, news *publisher, _ string) {
			key := members(t, news.f.get(t, "/issuers/"+news.id))["keys"].([]any)[0].(map[string]any)["fingerprint"]
			since := encoded(map[string]any{"compromisedAt": news.f.clock.Now().Add(-time.Minute)})
			expect(t, news.post(t, fmt.Sprintf("/issuers/%s/keys/%s/revoke", news.id, key), since), 200, "revokedAt")
		}, "stolen"},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t, unlimited, withholds, func(s *setup) { s.blocks = true })
			news := f.newsroom(t, "News", "news.example")
			id := news.asserts(t, "NOT_ISSUED_BY", file("x"))
			f.clock.advance(time.Minute)
			page, preview := "/a/"+file("x"), "/a/"+file("x")+"/preview.png"
			before := map[string]string{page: f.get(t, page).Body.String(), preview: f.get(t, preview).Body.String()}

			test.change(t, news, id)
			for path, earlier := range before {
				got := f.get(t, path).Body.String()
				if want := f.uncached(t, request("GET", path, "")).Body.String(); got == earlier || got != want {
					t.Errorf("%s: changed = %v, equal to a fresh one = %v, want both", path, got != earlier, got == want)
				}
			}
			answered(t, "the page", f.get(t, page), 200, test.want)
		})
	}
}

func TestKeptBytesEqualFreshOnes(t *testing.T) {
	f := newFixture(t, unlimited)
	news := f.newsroom(t, "News", "news.example")
	denial := news.asserts(t, "NOT_ISSUED_BY", file("x"))
	f.newsroom(t, "Herald", "herald.example").asserts(t, "ISSUED_BY", file("x"))
	like := news.asserts(t, "NOT_ISSUED_BY", file("y"))[len("assertion_"):]
	claim := f.shop.claim(t)
	f.post(t, "/claims", string(claim.Raw()))
	f.rebuild(t, func(o *api.Options) { o.LookupURL = "" }) // links then depend on the host
	paths := []string{"/?", "/assertions?hash=" + file("x") + "&"}
	for _, id := range []string{file("x"), file("y"), file("unknown"), denial, claim.ID()} {
		paths = append(paths, "/a/"+id+"?", "/a/"+id+"/qr.svg?", "/a/"+id+"/preview.png?")
	}
	queries := []string{
		"", "fbclid=1", "lang=fr", "lang=en", "domain=herald.example", "issuer=" + news.id, "like=" + like,
		"like=" + like + "&differs=" + like, "search=failed", "q=photo.jpg",
	}
	rapid.Check(t, func(rt *rapid.T) {
		pick := func(name string, from ...string) string { return rapid.SampledFrom(from).Draw(rt, name) }
		r := request("GET", pick("path", paths...)+pick("query", queries...), "",
			"Accept", "text/html", "Accept-Language", pick("language", "", "es", "ar"))
		r.Host = pick("host", "one.example", "two.example")
		want := f.uncached(t, r)
		for _, coding := range []string{"gzip", "identity"} {
			r.Header.Set("Accept-Encoding", coding)
			got := httptest.NewRecorder()
			f.api.Handler().ServeHTTP(got, r)
			if body := uncompressed(t, got); got.Code != 200 || !bytes.Equal(body, want.Body.Bytes()) {
				rt.Fatalf("with %s, the answer is %d %.300q, want 200 and the fresh %.300q", coding, got.Code, body, want.Body)
			}
		}
	})
}

func uncompressed(t *testing.T, w *httptest.ResponseRecorder) []byte {
	t.Helper()
	if w.Header().Get("Content-Encoding") != "gzip" {
		return w.Body.Bytes()
	}
	reader, err := gzip.NewReader(w.Body)
	must(t, err)
	body, err := io.ReadAll(reader)
	must(t, err)
	return body
}

// A kept page is sent in gzip, while a page that is rendered for one reader follows their preference.
func TestNothingOfAReadersOwnIsKept(t *testing.T) {
	f := newFixture(t, unlimited)
	like := f.newsroom(t, "News", "news.example").asserts(t, "NOT_ISSUED_BY", file("x"))[len("assertion_"):]
	denied, own := "/a/"+file("x"), "/a/"+file("private")
	for path, want := range map[string]bool{
		"/": true, denied: true, denied + "/qr.svg": true, denied + "?fbclid=Xyzzy": true,
		"/?q=holiday.jpg": false, own: false, own + "?like=" + like: false, own + "/qr.svg?like=" + like: false,
		denied + "?similar=ISCC:EED4CTA5YHOJOSVXQKMD7A5YN6KG4TA5YHOJOSVXMGMDXA5YF6KG5QY": false,
	} {
		w := httptest.NewRecorder()
		f.api.Handler().ServeHTTP(w, request("GET", path, "", "Accept", "text/html", "Accept-Encoding", "zstd, gzip;q=0.5"))
		if kept := w.Header().Get("Content-Encoding") == "gzip"; w.Code != 200 || kept != want {
			t.Errorf("GET %s = %d, kept = %v, want 200 and %v", path, w.Code, kept, want)
		}
		if bytes.Contains(uncompressed(t, w), []byte("Xyzzy")) {
			t.Errorf("%s repeats a social network's parameter, want the same page for every click", path)
		}
	}
}
