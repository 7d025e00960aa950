package api_test

import (
	"crypto/ed25519"
	"encoding/xml"
	"fmt"
	"html"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"mirnode/api"
	"mirnode/api/pages"
	"mirnode/protocol"
)

var (
	tags     = regexp.MustCompile(`<[^>]*>`)
	rowTitle = regexp.MustCompile(`(?:Denial|Photo) \d+`)
)

// browsed is a page as a browser gets it.
type browsed struct {
	t          *testing.T
	f          *fixture
	path       string
	html, text string // of its main part
}

// browse opens a page, which must have the status.
func (f *fixture) browse(t *testing.T, path string, status int) browsed {
	t.Helper()
	r, w := request("GET", path, "", "Accept", "text/html"), httptest.NewRecorder()
	f.api.Handler().ServeHTTP(w, r)
	if w.Code != status || !strings.HasPrefix(w.Header().Get("Content-Type"), "text/html") {
		t.Fatalf("%s: got %d, want a page with %d: %s\n%s", path, w.Code, status, w.Body, f.log)
	}
	if status < 400 {
		f.check(t, r, w)
	}
	if status == 302 {
		return f.browse(t, w.Header().Get("Location"), 200)
	}
	_, main, _ := strings.Cut(w.Body.String(), "<main")
	main, _, _ = strings.Cut("<main"+main, "</main>")
	return browsed{t, f, path, main, html.UnescapeString(tags.ReplaceAllString(main, ""))}
}

// has checks that the page has these texts, in this order.
func (b browsed) has(texts ...string) browsed {
	b.t.Helper()
	rest := b.text
	for _, text := range texts {
		var found bool
		if _, rest, found = strings.Cut(rest, text); !found {
			b.t.Fatalf("%s lacks %q, or has it too early:\n%s", b.path, text, b.text)
		}
	}
	return b
}

func (b browsed) lacks(texts ...string) browsed {
	b.t.Helper()
	for _, text := range texts {
		if strings.Contains(b.html+b.text, text) {
			b.t.Errorf("%s has %q:\n%s", b.path, text, b.text)
		}
	}
	return b
}

// link returns the address of the link whose text begins so, or "".
func (b browsed) link(text string) string {
	found := regexp.MustCompile(`href="(?P<address>[^"]*)">` + regexp.QuoteMeta(text)).FindStringSubmatch(b.html)
	if found == nil {
		return ""
	}
	return html.UnescapeString(found[1])
}

type atomFeed struct {
	ID      string `xml:"id"`
	Entries []struct {
		ID      string    `xml:"id"`
		Title   string    `xml:"title"`
		Updated time.Time `xml:"updated"`
		Content string    `xml:"content"`
	} `xml:"http://www.w3.org/2005/Atom entry"`
}

func (f *fixture) atom(t *testing.T, path string) (feed atomFeed, text string) {
	t.Helper()
	w := f.get(t, path)
	if w.Code != 200 || !strings.HasPrefix(w.Header().Get("Content-Type"), "application/atom+xml") {
		t.Fatalf("GET %s = %d %v, want 200 with an Atom feed", path, w.Code, w.Header())
	}
	must(t, xml.Unmarshal(w.Body.Bytes(), &feed))
	return feed, w.Body.String()
}

func (f *fixture) newsroom(t *testing.T, name, domain string) *publisher {
	t.Helper()
	f.clock.advance(time.Minute)
	p := f.publisher(t, name)
	p.verifies(t, domain)
	return p
}

func TestOnlyBrowsersGetTheDirectory(t *testing.T) {
	f := newFixture(t, unlimited)
	for _, path := range []string{"/issuers/" + f.publisher(t, "News").id, "/claims?domain=shop.example"} {
		for accept, want := range map[string]string{"": "application/json", "text/html": "text/html"} {
			w := f.get(t, path, "Accept", accept)
			if h := w.Header(); w.Code != 200 || !strings.HasPrefix(h.Get("Content-Type"), want) || !slices.Contains(strings.Split(h.Get("Vary"), ", "), "Accept") {
				t.Errorf("%s for %q: %d %v", path, accept, w.Code, h)
			}
		}
	}
	log := pages.LogPath(nodeOrigin.String())
	for path, status := range map[string]int{
		"/issuers/x": 400, "/issuers/issuer_" + strings.Repeat("0", 32): 404, "/issuers": 400, "/issuers?name=%ff": 400,
		"/issuers?name=a&cursor=-1": 400, "/issuers?name=a&cursor=99": 200, "/domains/a..b": 400,
		"/domains/news.example?show=all": 400, "/domains/news.example?show=denials&cursor=x": 400,
		"/domains/News.Example?fbclid=1": 200, "/claims": 400, "/claims?domain=shop.example&cursor=x": 400,
		"/claims?domain=shop.example&fbclid=1": 200, "/logs?cursor=7": 200, "/logs?record=x": 400,
		"/logs?record=" + file("x"): 404, "/logs?record=assertion_" + file("x"): 404, "/logs/x": 400,
		"/logs/" + file("x"): 404, log + "?cursor=x": 400, log + "?cursor=0": 200, log + "/-1": 400,
		log + "/18446744073709551615": 404,
	} {
		f.browse(t, path, status)
	}
	f.rebuild(t, func(o *api.Options) { o.Assertions, o.Issuers = nil, nil })
	f.browse(t, "/domains/news.example", 200).has("cannot tell whether this domain is verified")
}

func TestDenialsComeFirst(t *testing.T) {
	f := newFixture(t, unlimited)
	desks := []*publisher{f.newsroom(t, "News", "news.example"), f.newsroom(t, "Pictures", "news.example")}
	var want []string
	for i := range 80 {
		kind, title := "ISSUED_BY", fmt.Sprint("Photo ", i)
		if i < 40 {
			kind, title = "NOT_ISSUED_BY", fmt.Sprint("Denial ", i)
		}
		f.clock.advance(time.Second)
		desks[i%2].asserts(t, kind, file(title), "displayName", title)
		want = slices.Insert(want, 0, title)
	}
	f.browse(t, "/issuers/"+desks[0].id, 200).
		has("news.example", "News", "Denials", "Denial 38", "Denial 36", "Other statements", "Photo 78", desks[0].fingerprint).
		lacks("Denial 39")
	overview := f.browse(t, "/domains/news.example", 200).
		has("verified for less than 30 days, since", "Denials", "Denial 39", "Denial 38", "Other statements", "Photo 79", desks[1].fingerprint)
	got := rowTitle.FindAllString(overview.text, -1)
	for older, list := range map[string][2][]string{
		"Show older denials": {got[:10], want[40:]}, "Show older statements": {got[10:], want[:40]},
	} {
		all := slices.Clone(list[0])
		for page := overview; page.link(older) != ""; {
			page = f.browse(t, page.link(older), 200).has("news.example", "verified for less than 30 days, since")
			all = append(all, rowTitle.FindAllString(page.text, -1)...)
		}
		if !slices.Equal(all, list[1]) {
			t.Errorf("%s leads through %q", older, all)
		}
	}
	if feed, _ := f.atom(t, "/domains/news.example/feed.atom"); len(feed.Entries) != 50 ||
		!strings.Contains(feed.Entries[0].Content, "Denial 39") || !strings.Contains(feed.Entries[25].Content, "Photo 79") {
		t.Errorf("the feed: %+v", feed)
	}
	if feed, text := f.atom(t, "/domains/news.example/feed.atom?show=denials"); len(feed.Entries) != 25 || strings.Contains(text, "Photo") {
		t.Errorf("the feed of denials: %+v", feed)
	}
}

func TestAFeedReportsAWithdrawal(t *testing.T) {
	f := newFixture(t, unlimited)
	news := f.newsroom(t, "News", "news.example")
	const hostile = `</content><script>&amp;]]>`
	id := news.says(t, "NOT_ISSUED_BY", file("x"), hostile)
	before, _ := f.atom(t, "/domains/news.example/feed.atom")
	f.clock.advance(time.Hour)
	expect(t, news.revokes(t, id, ""), 200, id)
	after, _ := f.atom(t, "/domains/news.example/feed.atom")
	was, is := before.Entries[0], after.Entries[0]
	if !strings.Contains(was.Content, hostile+" context") || !strings.HasPrefix(was.Title, "news.example says") ||
		is.ID != was.ID || !is.Updated.After(was.Updated) || !strings.HasPrefix(is.Title, "No longer active") {
		t.Errorf("%+v became %+v", was, is)
	}
	if page := f.browse(t, "/domains/news.example", 200).has("Denials", "withdrew", hostile); strings.Contains(page.html, "<script") {
		t.Errorf("the page has a script:\n%s", page.html)
	}
}

func TestNoStrangerWritesOnADomainsPage(t *testing.T) {
	f := newFixture(t, unlimited)
	seller := f.newsroom(t, "Slander of a seller", "news.example")
	seller.says(t, "NOT_ISSUED_BY", file("old"), "Slander")
	seller.verifies(t, "elsewhere.example")
	f.browse(t, "/domains/news.example", 200).has("no longer verified", "Earlier issuers", seller.id).lacks("Slander", "Denials")
	f.browse(t, "/issuers/"+seller.id, 200).has("elsewhere.example", "Earlier domain", "news.example", "recorded another domain")

	f.clock.advance(time.Hour)
	news := f.publisher(t, "The News")
	news.says(t, "ISSUED_BY", file("early"), "Unverified")
	f.clock.advance(time.Minute)
	news.verifies(t, "news.example")
	news.says(t, "NOT_ISSUED_BY", file("x"), "Genuine")

	namesake, impostor := f.publisher(t, "The News"), f.newsroom(t, "The News", "slander.example")
	for _, stranger := range []*publisher{namesake, impostor, f.newsroom(t, "Slander", "www.news.example"), seller} {
		stranger.says(t, "DISPUTE", file("x"), "Slander")
	}
	f.clock.advance(time.Minute)
	stolenAt := f.clock.Now()
	news.says(t, "ISSUED_BY", file("stolen"), "Slander")
	expect(t, news.post(t, "/issuers/"+news.id+"/keys", news.newKey(t, ed25519.NewKeyFromSeed(make([]byte, 32)))), 201, "key")
	expect(t, news.post(t, "/issuers/"+news.id+"/keys/"+news.fingerprint+"/revoke",
		encoded(map[string]time.Time{"compromisedAt": stolenAt})), 200, "compromisedAt")

	f.browse(t, "/domains/news.example", 200).
		has("may have changed hands", "Genuine context", "somebody else may have signed it", "not made in this domain's name", "stolen since").
		lacks("Slander", "slander", "Unverified")
	if _, text := f.atom(t, "/domains/news.example/feed.atom"); strings.Contains(strings.ToLower(text), "slander") ||
		!strings.Contains(text, "Genuine") || !strings.Contains(text, "stolen") {
		t.Errorf("the feed:\n%s", text)
	}
	f.browse(t, "/domains/slander.example", 200).has("slander.example is not news.example")
	f.browse(t, "/issuers/"+namesake.id, 200).has("A signer with no verified domain", "is not verified", "news.example uses the same name")
	f.browse(t, pages.NamePath("the  news"), 200).has("news.example", "slander.example is not news.example").lacks(namesake.id)
	f.browse(t, pages.NamePath("Nobody"), 200).has("knows of no issuer")
}

// Otherwise an impostor who leaves out the article would be the only result for that spelling.
func TestTheSearchByNameIgnoresTheArticle(t *testing.T) {
	f := newFixture(t, unlimited)
	f.newsroom(t, "The Daily Herald", "herald.example")
	f.newsroom(t, "Daily Herald", "impostor.example")
	f.newsroom(t, "The Daily Herald", "namesake.example")
	for _, name := range []string{"daily herald", "the daily herald"} {
		list := f.browse(t, pages.NamePath(name), 200).has("herald.example", "impostor.example", "namesake.example")
		if _, marked, _ := strings.Cut(list.html, `<li class="doubtful">`); !strings.Contains(marked, "/domains/namesake.example") ||
			strings.Contains(marked, "/domains/herald.example") {
			t.Errorf("the later namesake is not marked, or the original is:\n%s", list.html)
		}
	}
}

func TestDeadEndsSayWhereToGo(t *testing.T) {
	f := newFixture(t, unlimited)
	f.newsroom(t, "News", "news.example")
	f.browse(t, f.browse(t, "/domains/www.news.example", 200).link("See the page of news.example"), 200).has("verified for less than 30 days, since")
	f.browse(t, "/domains/other.example", 200).lacks("See the page of")
	f.browse(t, "/nothing", 404).has("no page at this address.", "the whole address.").lacks("openapi")
	f.browse(t, "/proof/"+file("copy"), 404).has("look up the file itself")
}

func TestTheTitlesOfAFeedTellFilesApart(t *testing.T) {
	f := newFixture(t, unlimited)
	news := f.newsroom(t, "News", "news.example")
	news.asserts(t, "NOT_ISSUED_BY", file("x"), "displayName", "Flood")
	f.clock.advance(time.Second)
	long := news.payload("NOT_ISSUED_BY", file("y"), "context", strings.Repeat("é", 81))
	expect(t, news.post(t, "/assertions", encoded(news.signed(long, "displayName", "Fire"))), 201, "Fire")
	feed, _ := f.atom(t, "/domains/news.example/feed.atom")
	for i, want := range []string{"(“" + strings.Repeat("é", 80) + "…”)", "not theirs (title according to the home node: “Flood”)"} {
		if title := feed.Entries[i].Title; !strings.HasSuffix(title, want) {
			t.Errorf("the title %q does not end in %q", title, want)
		}
	}
}

func TestSubdomainsDoNotCrowdANameOut(t *testing.T) {
	f := newFixture(t, unlimited)
	for i := range 28 {
		f.newsroom(t, "News", fmt.Sprintf("n%d.cheap%d.example", i, i%2))
	}
	f.newsroom(t, "News", "late.example")
	first := f.browse(t, pages.NamePath("News"), 200).has("n0.cheap0", "n1.cheap1", "late.example", "n2.cheap0").lacks("n27.")
	f.browse(t, first.link("Show more issuers"), 200).has("n27.cheap1.example").lacks("Show more")
}

func TestTheDirectoryKeepsEarlierNames(t *testing.T) {
	f := newFixture(t, unlimited)
	old, news := f.newsroom(t, "First", "slander.example"), f.newsroom(t, "The News", "news.example")
	news.asserts(t, "ISSUED_BY", file("x"))
	rename := func(p *publisher, name string) {
		f.clock.advance(40 * 24 * time.Hour)
		expect(t, p.send(t, "PATCH", "/issuers/"+p.id, encoded(map[string]string{"name": name})), 200, name)
	}
	for _, name := range []string{"Second", "Third", "Fourth", "The News"} {
		rename(old, name)
	}
	f.browse(t, "/issuers/"+old.id, 200).has("slander.example is not news.example", "Earlier name", "Fourth", "Third", "Second", "First")
	f.browse(t, "/domains/news.example", 200).lacks("slander")
	list := f.browse(t, pages.NamePath("The News"), 200).has("Last renamed")
	if strings.Index(list.text, "news.example") > strings.Index(list.text, "slander.example") {
		t.Errorf("the older domain leads after its rename:\n%s", list.text)
	}

	rename(news, "Port Times")
	f.browse(t, pages.NamePath("The News"), 200).has("news.example", "Port Times", "Earlier name", "The News", "slander.example")
	f.browse(t, "/domains/news.example", 200).has("Port Times", "Name when signed", "The News", "Earlier name").lacks("slander")
}

func TestTheDirectoryWithholds(t *testing.T) {
	f := newFixture(t, unlimited, withholds)
	news := f.newsroom(t, "Secret Name", "news.example")
	text, whole := news.says(t, "ISSUED_BY", file("x"), "Abuse"), news.says(t, "NOT_ISSUED_BY", file("y"), "Abuse")
	f.browse(t, "/logs?record="+whole, 302).has("Abuse context")
	record := f.browse(t, "/issuers/"+news.id, 200).link("See the log entry")
	f.withhold(t, text, "text", false)
	f.withhold(t, whole, "record", false)
	f.withhold(t, news.id, "text", false)
	for _, path := range []string{"/domains/news.example", "/issuers/" + news.id} {
		f.browse(t, path, 200).
			has("this signer's name", "Denials", "may be incomplete", "withheld the text", "Withheld statements", "Case 17").
			lacks("Abuse", "Secret", "not theirs", whole)
	}
	for _, path := range []string{"/logs?record=" + text, "/logs?record=" + whole, record} {
		f.browse(t, path, 302).has("Case 17").lacks("Abuse", "Secret")
	}
	if _, feed := f.atom(t, "/domains/news.example/feed.atom"); strings.Contains(feed, "Abuse") || !strings.Contains(feed, "Case 17") {
		t.Errorf("the feed:\n%s", feed)
	}
	f.browse(t, pages.NamePath("Secret Name"), 200).lacks("news.example")
	other := f.newsroom(t, "Other", "other.example")
	f.browse(t, "/issuers/"+other.id, 200).has("No denials are on record").lacks("Case 17")

	f.withhold(t, news.id, "record", true)
	f.browse(t, "/issuers/"+news.id, 451).lacks("Secret")
	f.browse(t, "/domains/news.example", 200).has("this signer and all its statements").lacks(file("x"), news.id)
}

func TestClaimsAndTheirLogEntries(t *testing.T) {
	f := newFixture(t, unlimited)
	var claims []*protocol.Claim
	for range 27 {
		claims = append(claims, f.shop.claim(t))
		expect(t, f.post(t, "/claims", string(claims[len(claims)-1].Raw())), 201, "claimId")
	}
	oldest, newest := claims[0], claims[26]
	share := f.browse(t, "/a/"+oldest.ID(), 200)
	f.browse(t, share.link("About the domain"), 200).has("has signed claims about events", "Latest claims", newest.Subject)
	first := f.browse(t, share.link("All claims about this pseudonym"), 200).has("shop.example").lacks(oldest.ID())
	if last := f.browse(t, first.link("Show older claims"), 200).lacks("Show older"); strings.Count(last.html, "/a/claim_") != 2 {
		t.Errorf("the last page:\n%s", last.html)
	}
	f.browse(t, "/claims?domain=shop.example&type=mir.account.created", 200).has("mir.account.created", "No public claims")

	entry := f.browse(t, share.link("Entry 0 of the log"), 200).has("Entry 0", "Claim", string(oldest.Raw())).lacks("Previous")
	f.browse(t, entry.link("Next entry"), 200).has("Entry 1")
	f.operated(t, "POST", "/admin/claims/"+oldest.ID()+"/erase", `{"reason":"asked for"}`, 200)
	f.browse(t, entry.path, 200).has("was erased", "asked for").lacks(oldest.Subject, oldest.ID())
	f.browse(t, first.link("Show older claims"), 200).lacks(oldest.ID())

	log := f.browse(t, f.browse(t, "/logs", 200).link(nodeOrigin.String()), 200).has("This node writes this log", "26Claim")
	f.browse(t, log.link("Show older entries"), 200).has("1Claim", "0Claim").lacks("Show older")
}

func TestTheDirectoryHasNoPrivateEvents(t *testing.T) {
	f := newFixture(t, unlimited)
	id := f.partner(t, "boots.example").newPrivateEvent(t, "4711")
	log, _ := f.store.LogStatus(nodeOrigin.String())
	f.browse(t, pages.EntryPath(log.Origin, log.Size-1), 200).lacks(id)
	f.browse(t, pages.LogPath(log.Origin), 200).has("Private event").lacks(id)
	f.browse(t, "/claims?domain=boots.example", 200).has("No public claims")
	f.browse(t, "/domains/boots.example", 200).lacks(id, "account.created")
}
