package api_test

import (
	"fmt"
	"net/http/httptest"
	"strings"
	"testing"

	"mirnode/api"
	"mirnode/internal/serving/services/assertions"
	"mirnode/internal/testkit/testtier"
)

func TestProgramsKeepTheirJSON(t *testing.T) {
	f := newFixture(t)
	for accept, want := range map[string]string{
		"text/html": "text/html", "text/html,application/xhtml+xml,*/*;q=0.8": "text/html",
		"": "application/json", "*/*": "application/json", "text/html;q=0.1, application/json": "application/json",
		"text/html, image/gif, image/jpeg, *; q=.2, */*; q=.2":                       "application/json", // Java's
		"application/xhtml+xml,image/avif,text/html,application/xml;q=0.9,*/*;q=0.8": "text/html",        // a browser's, sorted
		"image/gif,image/jpeg,text/html,*/*;q=0.2":                                   "application/json", // Java's, sorted
		"application/json;q=0.5, Text/HTML":                                          "text/html", "text/html;q=0": "application/json",
		"text/html, application/json": "application/json",
	} {
		w := httptest.NewRecorder()
		f.api.Handler().ServeHTTP(w, request("GET", "/assertions?hash="+file("x"), "", "Accept", accept))
		h := w.Header()
		if w.Code != 200 || !strings.HasPrefix(h.Get("Content-Type"), want) || !strings.HasPrefix(h.Get("Vary")+",", "Accept,") {
			t.Errorf("Accept %q: the answer is %d %v, want 200 with %s, varying by Accept", accept, w.Code, h, want)
		}
	}
}

func TestProofIsNeverAPage(t *testing.T) {
	f := newFixture(t)
	answered(t, "nothing", f.get(t, "/proof/"+file("x")), 404, "not evidence")
	f.publisher(t, "News").asserts(t, "ISSUED_BY", file("x"))
	w := f.get(t, "/proof/"+file("x"), "Accept", "text/html")
	if h := w.Header(); h.Get("Content-Type") != "application/octet-stream" || !strings.HasPrefix(h.Get("Content-Disposition"), "attachment") ||
		!strings.Contains(h.Get("Content-Security-Policy"), "sandbox") {
		t.Errorf("%v\n%.9000s", h, w.Body)
	}
	claim := f.shop.claim(t)
	f.post(t, "/claims", string(claim.Raw()))
	answered(t, "a claim", f.get(t, "/a/"+claim.ID()), 200, "says that a transaction was completed on")
	f.operated(t, "POST", "/admin/claims/"+claim.ID()+"/erase", `{"reason":"asked for"}`, 200)
	answered(t, "erased", f.get(t, "/proof/"+claim.ID()), 410)
	answered(t, "its page, for a program", f.get(t, "/a/"+claim.ID()), 410, `"reason":"asked for"`)
}

func TestStatesCountEachFile(t *testing.T) {
	f := newFixture(t, with(func(o *api.Options) { o.Limits.Read = api.Rate{PerSecond: 1, Burst: 3} }))
	f.publisher(t, "News").asserts(t, "ISSUED_BY", file("x"))
	body := encoded(map[string]any{"hashes": []string{file("x"), file("y")}})
	answered(t, "two", f.post(t, "/assertions/states", body), 200, `"state":"theirs"`, `"state":"none"`)
	answered(t, "two more", f.post(t, "/assertions/states", body), 429)
}

// A file's QR code holds only a link, so it is drawn even when nothing can be looked up.
func TestQRCodeNeedsNoLookUp(t *testing.T) {
	f := newFixture(t)
	id := f.publisher(t, "News").asserts(t, "ISSUED_BY", file("x"))
	byHash := f.get(t, "/a/"+file("x")+"/qr.svg").Body.String()
	if byID := f.get(t, "/a/"+id+"/qr.svg").Body.String(); byID == byHash {
		t.Error("a statement has the QR code of its file, want that of its own link")
	}
	must(t, f.store.Close())
	answered(t, "the page", f.get(t, "/a/"+file("x")), 503)
	answered(t, "the code", f.get(t, "/a/"+file("x")+"/qr.svg"), 200, "<svg", byHash)
}

func TestALinkKeepsItsDomainInACrowd(t *testing.T) {
	testtier.Scenario(t)
	f := newFixture(t, unlimited)
	for i := range assertions.MaxShown {
		f.newsroom(t, fmt.Sprint("Paper ", i), fmt.Sprintf("paper%d.example", i)).asserts(t, "NOT_ISSUED_BY", file("x"))
	}
	id := f.newsroom(t, "Herald", "herald.example").asserts(t, "ISSUED_BY", file("x"))
	const leads = `<h2><span class="domain" translate="no"><b>herald.example</b></span> says this file is theirs`
	f.browse(t, "/a/"+file("x"), 200).lacks(leads)
	for _, path := range []string{"/a/" + file("x") + "?domain=Herald.example", "/a/" + id} {
		answered(t, path, f.get(t, path), 200, leads,
			`/a/`+file("x")+`?domain=herald.example">`, `/preview.png?domain=herald.example&amp;`, `/qr.svg?domain=herald.example`)
		page := f.browse(t, path, 200)
		answered(t, "its proof", f.get(t, page.link("Save the proof")), 200, leads, id)
		answered(t, "its next page", f.get(t, page.link("Show ")), 200, leads)
	}
}

func TestALinkKeepsItsSignerWithoutADomainInACrowd(t *testing.T) {
	testtier.Scenario(t)
	f := newFixture(t, unlimited)
	for i := range assertions.MaxShown {
		f.newsroom(t, fmt.Sprint("Paper ", i), fmt.Sprintf("paper%d.example", i)).asserts(t, "ISSUED_BY", file("x"))
	}
	council := f.publisher(t, "Council")
	id := council.asserts(t, "NOT_ISSUED_BY", file("x"))
	const leads = `<h2>A signer with no verified domain says this file is not theirs`
	query := "?issuer=" + council.id
	f.browse(t, "/a/"+file("x"), 200).lacks("no verified domain says this file is not theirs</h2>")
	for _, path := range []string{"/a/" + id, "/a/" + file("x") + query + "&utm_source=x&fbclid=y"} {
		answered(t, path, f.get(t, path), 200, leads, file("x")+query+`">`, "/preview.png"+query, "/qr.svg"+query)
		page := f.browse(t, path, 200)
		answered(t, "its proof", f.get(t, page.link("Save the proof")), 200, leads, id)
		answered(t, "its next page", f.get(t, page.link("Show ")), 200, leads)
	}
	leadsTo(t, f.searchBox(t, "https://other.example/a/"+file("x")+query), "/a/"+file("x")+query)
}

func TestALinkToACopyNamesRealStatements(t *testing.T) {
	f := newFixture(t, unlimited)
	id := f.newsroom(t, "Herald", "herald.example").asserts(t, "NOT_ISSUED_BY", file("x"))
	link := "/a/" + file("copy") + "?like="
	f.browse(t, link+strings.TrimPrefix(id, "assertion_")+".", 200).
		has("comes from this link", "herald.example says a file like this one is not theirs", "has not compared them")
	digits := strings.TrimPrefix(id, "assertion_")
	f.browse(t, link+digits+"&differs="+digits, 200).has("This picture differs from a similar one")
	for suffix, want := range map[string]string{
		"": "like this one is not theirs", "-copy": "No difference was found", "-part42": "covers about 40 %",
		"-related": "is possibly related", "-layout": "shares only its layout",
		"-crop": "only part of a larger one", "-crop40": "matches part of one", "-overlap": "has a part in common",
		"-copy~mirrored": "No other difference was found", "-crop~mirrored": "mirror images of each other",
	} {
		answered(t, "a link that ends with "+suffix, f.get(t, link+digits+suffix), 200, want, digits+suffix+`">Share`,
			`"og:title" content="Check whether your copy matches a file that herald.example says is not theirs"`)
	}
	answered(t, "a shared link", f.get(t, link+digits), 200,
		`"og:image:width" content="1200"`, `"og:image:height" content="630"`)
	f.browse(t, link+file("invented"), 404)
	for _, end := range []string{";", "%E2%80%9D", "%20100%%20fake", "?utm_source=100%", "&amp;fbclid=x"} {
		f.browse(t, link+digits+end, 200).has("like this one is not theirs")
	}
	f.browse(t, "/a/"+file("copy")+"%3Flike="+digits, 200).has("like this one is not theirs")
	for _, query := range []string{"like=" + id[:40], "like=" + digits + "-forged", "like=%zz", "domain=herald", "lik"} {
		f.browse(t, "/a/"+file("copy")+"?"+query, 400).has("link is damaged")
	}
	for i := range 10 {
		link += file(fmt.Sprint(i)) + "&like="
	}
	f.browse(t, link+file("one more"), 400).has("more than 10 similar files")
}

func TestContact(t *testing.T) {
	answered(t, "none", newFixture(t).get(t, "/.well-known/security.txt"), 404)
	f := newFixture(t, with(func(o *api.Options) { o.Contact = "mailto:ops@node.example" }))
	answered(t, "the file", f.get(t, "/.well-known/security.txt"), 200, "Contact: mailto:ops@node.example\nExpires: 2026-12-22T00:00:00Z\n")
	answered(t, "a page", f.get(t, "/status"), 200, `href="mailto:ops@node.example"`)
}

func TestBrowsersAreRefusedByAPage(t *testing.T) {
	f := newFixture(t)
	for target, status := range map[string]int{"/badge?hash=zz": 400, "/manual/nope": 404, "/nope/": 404} {
		answered(t, target, f.get(t, target, "Accept", "text/html"), status, "There is a problem")
	}
}

func TestAFinalSlashLeadsBrowsersToThePage(t *testing.T) {
	f := newFixture(t)
	file := "/a/" + strings.Repeat("ab", 32)
	for target, want := range map[string]string{
		file + "/?lang=de": file + "?lang=de", "/manual/": "/manual", "/portal/": "/portal",
		"/": "", "//other.example/": "",
	} {
		w := httptest.NewRecorder()
		f.api.Handler().ServeHTTP(w, request("GET", target, "", "Accept", "text/html"))
		if got := w.Header().Get("Location"); got != want {
			t.Errorf("GET %s leads to %q, want %q", target, got, want)
		}
	}
}
