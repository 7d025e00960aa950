package api_test

import (
	"html"
	"net/http/httptest"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"mirnode/api"
	"mirnode/client"
	"mirnode/internal/format/language"
)

func wantLanguage(t *testing.T, what string, w *httptest.ResponseRecorder, want string) {
	t.Helper()
	if got := w.Header().Get("Content-Language"); got != want {
		t.Errorf("%s has the status %d and the language %q, want %q", what, w.Code, got, want)
	}
}

func TestOnlyPagesFollowTheBrowsersLanguage(t *testing.T) {
	f := newFixture(t, unlimited, with(func(o *api.Options) { o.LookupURL = "https://node.example" }))
	f.newsroom(t, "Herald", "herald.example").asserts(t, "NOT_ISSUED_BY", file("x"))
	page := "/a/" + file("x")
	for target, want := range map[string]string{
		"/": "de", "/?q=a.jpg": "de", page: "de", page + "?lang=ja": "de", "/a/nothing": "de",
		"/a/assertion_" + file("y"): "de", page + "?like=" + file("y"): "de",
		page + "?lang=pt-BR": "pt", page + "?lang=en": "en", "/status": "en", "/proof/" + file("x"): "en",
		page + "/answer": "en", page + "/answer?lang=ja": "en", page + "/answer?lang=fr": "fr",
		page + "/preview.png": "en", page + "/preview.png?lang=ar": "ar",
	} {
		w := f.get(t, target, "Accept", "text/html", "Accept-Language", "de-AT, en;q=0.5")
		wantLanguage(t, target, w, want)
		vary := w.Header().Get("Vary")
		if want == "de" && w.Code == 200 && !strings.Contains(vary, "Accept-Language") {
			t.Errorf("%s has Vary: %s, want Accept-Language in it", target, vary)
		}
	}

	headline := language.Match("es").Text("state.not-theirs", "herald.example")
	answered(t, "the page", f.get(t, page, "Accept-Language", "es"), 200,
		`og:title" content="`+headline, `data-share="https://node.example`+page+`?lang=es"`, "not-theirs&amp;lang=es")
	answered(t, "the JSON", f.get(t, page+"/answer?lang=es"), 200, headline, `"language":"es"`, `"notice":`)
	hashes := encoded(map[string]any{"hashes": []string{file("x")}})
	answered(t, "a released badge", f.post(t, "/assertions/states", hashes, "Accept-Language", "es"), 200, "not theirs")
	answered(t, "a badge", f.post(t, "/assertions/states?lang=ja,ar", hashes), 200, `"direction":"rtl"`)
	if got := f.get(t, "/?lang=es&q="+file("x"), "Accept", "text/html").Header().Get("Location"); got != page+"?lang=es" {
		t.Errorf("a search in Spanish leads to %s, want %s?lang=es", got, page)
	}
}

func TestOnlyAMissOffersNextSteps(t *testing.T) {
	f := newFixture(t, with(func(o *api.Options) { o.TipLine = "mailto:tips@check.example" }))
	f.publisher(t, "News").asserts(t, "ISSUED_BY", file("x"))
	f.browse(t, "/a/"+file("x"), 200).lacks("What you can do next")
	answered(t, "a prefix", f.get(t, "/?q="+file("y")[:40], "Accept", "text/html"), 200, "What you can do next")
	answered(t, "a miss", f.get(t, "/a/"+file("y")), 200,
		"What you can do next", `href="mailto:tips@check.example"`, `href="https://tineye.com/"`, "will receive any picture")
}

var (
	markup       = regexp.MustCompile(`<bdi>[^<]*|<[^>]*>`) // with the names that people chose
	englishWords = regexp.MustCompile(`\b[A-Za-z]+ [a-z]+\b`)
)

// The refusals are translated by their English wording, so this test notices if that changes.
func TestConsentAndItsLogInKeepTheLanguage(t *testing.T) {
	s := newHighStreet(t)
	s.sell(s.books, "mir.transaction.completed", 12, spring)
	s.share(s.anna, s.books, "4711", true)
	consent := "/link?code=" + decoded[client.LinkStatus](t, s.boots.post(t, "/links", customer4711)).Code
	wantArabic := func(what string, w *httptest.ResponseRecorder) {
		t.Helper()
		wantLanguage(t, what, w, "ar")
		text := html.UnescapeString(markup.ReplaceAllString(w.Body.String(), "\n"))
		if got := englishWords.FindAllString(text, -1); got != nil {
			t.Errorf("%s has the English words %q, want none", what, got)
		}
	}
	phone := s.browser(phoneUA)
	wantArabic("an unknown invitation", phone.send("GET", "/link?lang=ar&code=x", ""))
	wantArabic("the invitation", phone.send("GET", consent, ""))
	wantArabic("a wrong address", phone.form("/auth/magic-link", url.Values{"email": {"anna"}}))
	wantArabic("the request", phone.form("/auth/magic-link", url.Values{"email": {"anna@example.org"}}))
	mail := <-s.mail
	for !mailedLink.MatchString(mail.Text) {
		mail = <-s.mail // an alert
	}
	if got := englishWords.FindAllString(mail.Subject+mail.Text, -1); got != nil {
		t.Errorf("the email has the English words %q, want none", got)
	}
	for _, code := range []string{"1", "12345678"} {
		wantArabic("the code "+code, phone.form("/auth/code", url.Values{"email": {"ben@example.org"}, "code": {code}}))
	}
	wrong := phone.form("/auth/code", url.Values{"email": {"ben@example.org"}, "code": {"١٢٣٤٥٦٧٨"}})
	expect(t, wrong, 404, consent+"&amp;lang=en") // it counts as eight digits, and the switch keeps the invitation
	link := mailedLink.FindStringSubmatch(mail.Text)
	token := strings.TrimSuffix(link[2], "&lang=ar")
	wantArabic("the link", phone.send("GET", link[1], ""))
	wantLanguage(t, "the link in another browser", s.browser(browserUA).send("GET", link[1], ""), "ar")
	expect(t, phone.form("/auth/magic-link/consume", url.Values{"token": {token}}), 303, "")
	for _, token := range []string{"x", token} {
		wantArabic("a useless link", phone.form("/auth/magic-link/consume", url.Values{"token": {token}}))
	}
	wantArabic("the preview", phone.send("GET", consent, ""))
	s.share(phone, s.boots, "4711", true)
	s.counts(s.boots, 10)
	expect(t, s.books.send(t, "POST", "/issuers/"+s.books.id+"/events/erase", customer4711), 201, "")
	wantArabic("the account", phone.send("GET", "/account", ""))
	wantArabic("who asked", phone.send("GET", "/account/queries", ""))
	wantLanguage(t, "a German browser's account", s.anna.send("GET", "/account", "", "Accept-Language", "de"), "de")
	wantLanguage(t, "the switch", phone.send("GET", consent+"&lang=en", ""), "en")
}
