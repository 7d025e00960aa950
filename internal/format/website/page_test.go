package website_test

import (
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"mirnode/internal/format/website"
)

const prose = `<p>The first ferry left at six, after three weeks of repairs to the quay.</p>`

var now = time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)

func parse(t *testing.T, content string) *website.Page {
	t.Helper()
	page, err := website.ParsePage([]byte(content), "text/html", address(t, "https://n.test/harbour/"), now)
	if err != nil {
		t.Fatal(err)
	}
	return page
}

func article(body string) string {
	return `<main><article><h1>The harbour reopens</h1>` + prose + body + `</article></main>`
}

func structured(data string) string {
	return `<script type="application/ld+json">` + data + `</script>`
}

func TestPicturesAndTheirCredits(t *testing.T) {
	for page, want := range map[string]string{
		article(`<figure><img src="/a.jpg"><figcaption>A summit. <span>Photo: Wire</span></figcaption></figure>`):               "/a.jpg©Wire",
		article(`<div><img src="/a.jpg"><p class="credit">© Wire</p></div><p><img src="/b.jpg"></p>`):                           "/a.jpg©Wire /b.jpg",
		article(`<div><img src="/a.jpg"><p>Foto: Wire</p><img src="/b.jpg"><p>Foto: Desk</p></div>`):                            "/a.jpg©Wire /b.jpg©Desk",
		article(`<img src="/a.jpg" alt="A storm (Ada Marsh/Wire)"><img src="/b.jpg" alt="Ada Marsh">`):                          "/a.jpg©Ada Marsh/Wire /b.jpg",
		article(`<figure><img src="/a.jpg"><img src="/b.jpg"><figcaption>Two boats. Wire</figcaption></figure>`):                "/a.jpg©Wire /b.jpg©Wire",
		structured(`{"@type":"ImageObject","contentUrl":"/a.jpg","creditText":"Wire"}`) + article(`<img src="/a-300x200.jpg">`): "/a-300x200.jpg©Wire",
		`<meta property="og:image" content="/social/summit-600.jpg">` + article(`<img src="/summit.jpg">`):                      "/summit.jpg+/social/summit-600.jpg",
		`<meta property="og:image" content="/logo.png">` + article(`<img src="/IMG_1001.jpg"><img src="/IMG_1002.jpg">`):        "/IMG_1001.jpg /IMG_1002.jpg",

		article(`<figure><img src="/a.jpg"><figcaption>It leaves.</figcaption><footer>Wire</footer></figure>`): "/a.jpg©Wire",
		article(`<img src="/a.jpg" alt="Ｐｈｏｔｏ：Ｗｉｒｅ">`):                                                         "/a.jpg©Wire",

		article(`<img src="/a.jpg" data-image-meta='{"iso":100,"credit":"Ada","copyright":"Wire"}'>`): "/a.jpg©Ada©Wire",
		article(`<img src="/a.jpg" alt="Photo: Wire. The editor of Desk speaks.">`):                   "/a.jpg©Wire",
		article(`<img src="/a.jpg" alt="Photo: Ada St. John for Desk.">`):                             "/a.jpg©Ada St. John for Desk",

		article(`<img src="/grey-8.png" data-original="/a.jpg"><amp-img src="/b.jpg"></amp-img><img data-flickity-lazyload="/c.jpg">`): "/a.jpg /b.jpg /c.jpg",
		article(`<img src="/grey.png" srcset="/a.jpg 2x"><img src="/grey.png" srcset="/b.jpg 2x">`):                                    "/a.jpg /b.jpg",
		article(`<figure><a href="/gallery/7"><img src="/a.jpg"></a></figure><div>Advertisement</div>`):                                "/a.jpg",

		article(`<div class="byline"><img src="/a.jpg"></div><blockquote><img src="/b.jpg"><a href="//s.test/1">A post</a></blockquote>`): "",
		article(`<div><img src="/a.jpg"><h3><a href="/shark">No shark</a></h3></div><div><b>Anzeige</b><img src="/b.jpg"></div>`):         "",
		article(`<figure><a href="/shark"><img src="/a.jpg"></a><figcaption>No, there was no shark</figcaption></figure>`):                "",
		article("") + `<section id="comments">` + strings.Repeat(`<article>`+prose+`<img src="/a.jpg"></article>`, 30) + `</section>`:     "",
		`<div><h1>Harbour</h1><div>` + strings.Repeat(prose, 9) + `<img src="/a.jpg"></div><div><img src="/b.jpg"></div></div>`:           "/a.jpg",
	} {
		if got := short(parse(t, page).Pictures); got != want {
			t.Errorf("%.400s\ngives %q, want %q", page, got, want)
		}
	}
}

func TestTheDayOfPublication(t *testing.T) {
	meta := func(day string) string { return `<meta property="article:published_time" content="` + day + `">` }
	for _, c := range []struct{ head, body, listed, want string }{
		{meta("2013-03-14T23:30:00-05:00"), "", "2020-01-01", "2013-03-14"},
		{meta("2013-03-15T04:30:00Z"), `<time>March 14, 2013</time>`, "", "2013-03-14"},
		{structured(`{"@graph":[{"@type":"NewsArticle","datePublished":"2013-03-14"}]}`), "", "", "2013-03-14"},
		{"", `<p class="date">14. März 2013</p>`, "", "2013-03-14"},
		{"", `<time datetime="2013-03-14">Thursday</time>`, "", "2013-03-14"},
		{"", "", "2013-03-14", "2013-03-14"},

		{"", `<p>Updated <time>14 March 2013</time></p>`, "", ""},
		{"", `<p class="date">03/04/2013</p><p>It sank on 15 April 1912.</p>`, "", ""},
		{`<header><time>1 May 2020</time></header>`, "", "", ""},
		{meta("2020-01-01"), `<time>14 March 2013</time>`, "2020-01-01", ""},
		{meta("2020-01-01"), "", "2013-03-14", ""},
		{meta("1970-01-01T00:00:00Z"), "", "", ""},
		{meta("2031-01-01"), "", "", ""},
	} {
		if got := parse(t, c.head+article(c.body)).PublishedWith(&website.Entry{Published: c.listed}, now); got != c.want {
			t.Errorf("%s%s, listed for %q, was published on %q, want %q", c.head, c.body, c.listed, got, c.want)
		}
	}
}

func TestClocksAndTitlesDoNotDateAnArticle(t *testing.T) {
	const (
		stale    = `<div><span class="date">Monday, 24 December 2029</span></div>` // as on a cached page
		clock    = `<div><span class="date">1 January 2030</span></div>`
		dateline = `<div><span class="date">14 March 2013</span></div>`
		headline = `<h1>The harbour reopens</h1>`
	)
	for _, c := range []struct{ path, page, want string }{
		{"/a", stale + article(""), ""},
		{"/a", article("") + stale, ""},
		{"/a", stale + headline + prose, ""},
		{"/a", stale + `<div>` + headline + prose + `</div>`, ""},
		{"/a", `<div>` + clock + headline + prose + `</div>`, ""},
		{"/2013/03/a", `<div>` + stale + headline + prose + `</div>`, ""},
		{"/2029/12/31/a", clock + article(""), "2029-12-31"},
		{"/a", clock + article(prose+prose+dateline), "2013-03-14"},
		{"/a", `<div>` + dateline + headline + prose + `</div>`, "2013-03-14"},
		{"/2013/03/a", dateline + article(""), "2013-03-14"},
		{"/a", article(clock), "2030-01-01"},

		{"/the-flood-of-1962-02-16-remembered", article(dateline), "2013-03-14"},
		{"/the-flood-of-16.02.1962", article(""), ""},
		{"/1962-02-16-remembered", article(""), ""},
		{"/a", `<article><p>Home: 16 February 1962</p><h1>The flood of 16 February 1962</h1>` + prose, ""},
		{"/2013-03-14/the-flood-of-1962-02-16", article(""), "2013-03-14"},
		{"/2013-03-14-moved", `<meta name="date" content="2020-01-01">` + article(""), ""},
	} {
		page, err := website.ParsePage([]byte(c.page), "text/html", address(t, "https://n.test"+c.path), now)
		if err != nil {
			t.Fatal(err)
		}
		if page.Published != c.want {
			t.Errorf("%s at %s was published on %q, want %q", c.page, c.path, page.Published, c.want)
		}
	}
}

func TestWhatIsNoArticle(t *testing.T) {
	for page, want := range map[string]website.Kind{
		`<title>Just a moment...</title>`:                          website.Wall,
		`<meta name="robots" content="noindex"><h1>Valintasi</h1>`: website.Unlisted,
		`<title>The best cookies</title>` + article(""):            website.Article,
	} {
		if got := parse(t, page).Kind; got != want {
			t.Errorf("%s is of the kind %q, want %q", page, got, want)
		}
	}
}

func TestNoEncodingOfAPageIsGuessed(t *testing.T) {
	const latin1 = `<meta charset="iso-8859-1">`
	padding := "<!--" + strings.Repeat("x", 1024) + "-->"
	for _, c := range []struct{ contentType, head, headline, want string }{
		{"text/html", latin1, "Caf\xe9", "Café"},
		{"text/html; charset=windows-1252", "", "Caf\xe9", "Café"},
		{"text/html", latin1, "Café", "Café"},
		{"text/html", "", "Caf\xe9", "Caf\uFFFD"},
		{"text/html", padding + latin1, "Caf\xe9", "Caf\uFFFD"},
		{"text/html", "<title>Café</title>" + padding, "Caf\xe9", "Caf\uFFFD"},
		{"text/html", padding + "<title>Caf\xc3</title>", "Café", "Café"},
	} {
		content := c.head + "<article><h1>" + c.headline + "</h1>" + prose
		page, err := website.ParsePage([]byte(content), c.contentType, address(t, "https://n.test/a"), now)
		if err != nil || page.Headline != c.want {
			t.Errorf("ParsePage(%q, %q) = %+v, %v, want the headline %q", content, c.contentType, page, err, c.want)
		}
	}
}

func FuzzPagesAndLists(f *testing.F) {
	f.Add(article(`<figure><a href="/a.jpg"><picture><source srcset="/b.webp 2x"><img src="/b.jpg"></picture></a><cite>Wire</cite></figure>`))
	f.Add(`<feed><entry><link href="/a"/><content type="xhtml"><p><img src="a.png"/>© Wire</p></content></entry></feed>`)
	f.Add("<rss xml:base='/b/'><item xml:base='c/'><link>a</link><title>Caf\xc3\v</title></item></rss><script>i<n</script>")
	f.Add("<?xml version='1.0' encoding='windows-1251'?><urlset><url><loc>/\xcc\xe8\xf0</loc></url></urlset>")
	f.Add("<meta charset='shift_jis'><h1>\x8d\x60</h1>" + prose)
	f.Fuzz(func(t *testing.T, content string) {
		at := address(t, "https://n.test/a")
		page, err := website.ParsePage([]byte(content), "", at, now)
		if err == nil && !utf8.ValidString(page.Headline) {
			t.Errorf("the page %q has the headline %q, want valid UTF-8", content, page.Headline)
		}
		list, err := website.ParseList([]byte(content), at)
		if err != nil {
			return
		}
		for _, entry := range list.Pages {
			if !utf8.ValidString(entry.Headline) || !strings.HasPrefix(entry.URL, "http") {
				t.Errorf("the list %q has the entry %+v, want valid UTF-8 and an absolute address", content, entry)
			}
		}
	})
}
