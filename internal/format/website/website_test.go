package website_test

import (
	"errors"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"mirnode/internal/base/textfile"
	"mirnode/internal/format/website"
)

func address(t *testing.T, text string) *url.URL {
	t.Helper()
	u, err := url.Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	return u
}

// short writes pictures as the paths of their files, each picture with its credits.
func short(pictures []website.Picture) string {
	var all []string
	for _, p := range pictures {
		files := strings.ReplaceAll(strings.Join(p.Files, "+"), "https://n.test", "")
		all = append(all, strings.Join(slices.Concat([]string{files}, p.FeedCredits, p.Credits), "©"))
	}
	return strings.Join(all, " ")
}

func TestLists(t *testing.T) {
	const plain = `<urlset><url><loc>https://n.test/café</loc></url></urlset>`
	utf16 := "\xff\xfe"
	for _, r := range `<?xml version="1.0" encoding="UTF-16"?>` + plain {
		utf16 += string([]byte{byte(r), 0})
	}
	for name, c := range map[string]struct{ document, want string }{
		"an index": {`<sitemapindex><sitemap><loc> /a.xml?page=1&amp;b=2 </loc></sitemap></sitemapindex>`, "sitemap /a.xml?page=1&b=2;"},
		"images and videos": {`<urlset xmlns:image="i" xmlns:video="v"><url><loc><![CDATA[https://n.test/a]]></loc>
			<xhtml:link rel="alternate" href="https://n.test/de/a"/><image:image><image:loc>https://n.test/1.jpg</image:loc></image:image>
			<video:video><video:thumbnail_loc>/2.jpg</video:thumbnail_loc><video:content_loc>/3.mp4</video:content_loc>
			<video:player_loc>/player</video:player_loc></video:video></url></urlset>`, "/a /1.jpg /2.jpg /3.mp4;"},
		"Media RSS": {`<rss><channel><image><url>/logo.png</url></image><item><atom:link rel="replies" href="/comments"/><link>/a?x=1&y=2</link>
			<media:credit>Desk</media:credit><media:group><media:content url="/1.jpg"><media:credit>Wire</media:credit></media:content>
			<media:content url="/2.mp4" type="video/mp4"/></media:group><media:content url="/talk.mp3" medium="audio"/>
			<enclosure url="/talk.mp3" type="audio/mpeg"/><description>&lt;img src="/3.jpg"&gt;&nbsp;</description></item></channel></rss>`,
			"/a?x=1&y=2 /1.jpg©Wire /2.mp4©Desk /3.jpg;"},
		"a permalink": {`<rss><channel><item><guid>https://n.test/a</guid></item><item><guid isPermaLink="false">7</guid></item></channel></rss>`, "/a ;"},
		"RSS 1.0":     {`<rdf:RDF><channel><link>/</link></channel><item><link>/a</link></item></rdf:RDF>`, "/a ;"},
		"Atom": {`<feed><entry><link rel="enclosure" type="image/png" href="/1.png"/><link href="/a"/>
			<content type="xhtml"><div><img src="2.png"/></div></content></entry></feed>`, "/a /1.png /2.png;"},
		"text":                           {"https://n.test/a\r\n\r\nhttps://n.test/b\r\n", "/a ;/b ;"},
		"a mark and a blank line":        {"\xef\xbb\xbf\n<?xml version=\"1.0\"?>" + plain, "/caf%C3%A9 ;"},
		"UTF-16":                         {utf16, "/caf%C3%A9 ;"},
		"Latin-1":                        {`<?xml version="1.0" encoding="ISO-8859-1"?>` + strings.Replace(plain, "é", "\xe9", 1), "/caf%C3%A9 ;"},
		"a wrong declaration":            {`<?xml version="1.0" encoding="ISO-8859-1"?>` + plain, "/caf%C3%A9 ;"},
		"control characters":             {"\v<urlset><url>\x00<loc>/a\b\uffff</loc></url></urlset>", "/a ;"},
		"a control character in Latin-1": {"\v<?xml version='1.0' encoding='latin1'?><urlset><url><loc>/caf\xe9\v</loc></url></urlset>", "/caf%C3%A9 ;"},
		"a script after the end":         {plain + "<script>for (i=0; i<n; i++) {}</script>", "/caf%C3%A9 ;"},
		"damage after the end":           {plain + "</p><url><loc>/b</loc></url>", "/caf%C3%A9 ;"},
		"an empty root":                  {`<urlset xmlns="s"/><`, ""},
		"nested bases": {`<feed xml:base="/2026/"><author xml:base="/people/"/><entry><link href="a/"/><link rel="enclosure" href="1.png"/></entry>
			<entry xml:base="may/"><link xml:base="1/" href="b"/><content xml:base="/files/" type="html">&lt;img src="2.png"></content></entry>
			<entry><link href="https://n.test/c"/></entry></feed>`, "/2026/a/ /2026/1.png;/2026/may/1/b /files/2.png;/c ;"},
		"a channel's base": {`<rss><channel xml:base="/news/"><item><guid>a</guid></item></channel></rss>`, "/news/a ;"},
		"no base":          {`<rss><item><link>/a/</link><enclosure url="1.png"/></item></rss>`, "/a/ /a/1.png;"},
		"an endless base":  {`<urlset xml:base="` + strings.Repeat("/a", 2000) + `"><url><loc>b</loc></url></urlset>`, "/b ;"},
		"other schemes":    {`<urlset><url><loc>file:///photo.jpg</loc></url></urlset>`, ""},
	} {
		list, err := website.ParseList([]byte(c.document), address(t, "https://n.test/list.xml"))
		if err != nil {
			t.Errorf("%s: ParseList() = %v, want no error", name, err)
			continue
		}
		got := ""
		for _, e := range list.Sitemaps {
			got += "sitemap " + e.URL + ";"
		}
		for _, e := range list.Pages {
			got += e.URL + " " + short(e.Pictures) + ";"
		}
		if got = strings.ReplaceAll(got, "https://n.test", ""); got != c.want {
			t.Errorf("%s gives %q, want %q", name, got, c.want)
		}
	}
}

func TestWhatIsNoList(t *testing.T) {
	base := address(t, "https://n.test/")
	for _, document := range []string{"", "Not found", "<!DOCTYPE html><html><body>Hello", `{"items":[]}`} {
		if _, err := website.ParseList([]byte(document), base); !errors.Is(err, website.ErrNoList) {
			t.Errorf("%q gives %v, want ErrNoList", document, err)
		}
	}
	if _, err := website.ParseList([]byte(`<urlset><url><loc>/a</loc></url>`), base); err == nil || !strings.Contains(err.Error(), "cut off") {
		t.Errorf("half a sitemap gives %v, want an error that says so", err)
	}
}

func TestADamagedListIsRefusedWithTheCause(t *testing.T) {
	feed := func(title string) string { return "<rss>\n<item><title>" + title + "</title></item></rss>" }
	for document, want := range map[string]string{
		feed("a</p>"): "line 2: unexpected end element </p>",
		"<rss>" + strings.Repeat("<a>", website.MaxElements): "nested more than",
		feed("a&#x1F;"): "line 2: illegal character code U+001F",
		feed("a < b"):   "line 2: expected element name after <",
		`<?xml version="1.0" encoding="unknown"?>` + feed("Caf\xe9"):             `unsupported charset: "unknown"`,
		"<br />\n<b>Warning</b>:  Undefined in <b>a.php</b><br />\n" + feed("a"): "a warning from PHP",
	} {
		_, err := website.ParseList([]byte(document), address(t, "https://n.test/"))
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("ParseList(%q) = %v, want an error with %q", document, err, want)
		}
	}
}

func TestNoEncodingOfAListIsGuessed(t *testing.T) {
	for _, c := range []struct {
		encoding, title, want string
		hasStrayBytes         bool
	}{
		{"", "Caf\xe9", "Caf\uFFFD", true},
		{"UTF-8", "Caf\xc3", "Caf\uFFFD", true},
		{"utf8", "Caf\xe9", "Caf\uFFFD", true},
		{"", "Ca\vfé", "Café", false},
		{"unknown", "Café", "Café", false},
		{"windows-1252", "Caf\xe9", "Café", false},
		{"ISO-2022-JP", "\x1b$B9A\x1b(B", "港", false},
	} {
		feed := "<rss><item><link>/a</link><title>" + c.title + "</title></item></rss>"
		if c.encoding != "" {
			feed = `<?xml version="1.0" encoding="` + c.encoding + `"?>` + feed
		}
		list, err := website.ParseList([]byte(feed), address(t, "https://n.test/"))
		if err != nil || list.Pages[0].Headline != c.want || list.HasStrayBytes != c.hasStrayBytes {
			t.Errorf("ParseList(%q) = %+v, %v, want the headline %q and HasStrayBytes %t", feed, list, err, c.want, c.hasStrayBytes)
		}
	}
	list, err := website.ParseList([]byte("https://n.test/caf\xe9\nhttps://n.test/b\n"), address(t, "https://n.test/"))
	if err != nil || len(list.Pages) != 2 || !list.HasStrayBytes {
		t.Errorf("a sitemap in plain text with a stray byte gives %+v, %v, want two pages and HasStrayBytes", list, err)
	}
}

func TestAPageGivesOnlyTheMediaOfItsArticle(t *testing.T) {
	const page = `<meta property="og:type" content="article"><meta property="og:image" content="/og.jpg">
		<header><img src="/logo.png"></header><main><article><header><h1>Harbour</h1><img src="/lead.jpg"
		srcset="/w_300,h_200/lead.jpg 300w,/600.jpg 600w, /900.jpg, /1200.jpg 2x"></header>
		<a href="/full.JPG"><img src="data:image/gif;base64,R0" data-lazy-src="/lazy.jpg"></a><noscript><img src="/plain.jpg"></noscript>
		<a href="/harbour/crane/"><img src="/attached.jpg"></a><a href="/other/"><img src="/teaser.jpg"></a>
		<article class="media"><picture><source srcset="/a.webp"><img src="/a.jpg"></picture></article>
		<video poster="/poster.jpg"><source src="/film.mp4"></video><audio><source src="/talk.mp3"></audio>
		<img src="/avatar.jpg" width="48"><img src="/chart.svg"></article>
		<article><img src="/card.jpg"><h2><a href="/other/">Other</a></h2></article><aside><img src="/advert.jpg"></aside></main>`
	const want = "/lead.jpg+/w_300,h_200/lead.jpg+/600.jpg+/900.jpg+/1200.jpg /full.JPG+/lazy.jpg /plain.jpg /attached.jpg " +
		"/a.webp+/a.jpg /poster.jpg+/film.mp4"
	if got := short(parse(t, page).Pictures); got != want+" /og.jpg" {
		t.Errorf("an article gives\n%s, want\n%s /og.jpg", got, want)
	}
	if got := short(parse(t, strings.Replace(page, `"article"`, `"website"`, 1)).Pictures); got != want {
		t.Errorf("a page that is no article gives\n%s, want\n%s", got, want)
	}
}

func TestAFeedIsReadInItsEncodingAndWithinItsLimit(t *testing.T) {
	feed := `<?xml version="1.0" encoding="windows-1251"?><rss><item><link>/large</link>` +
		strings.Repeat("<a/>", website.MaxElements) + "</item>" +
		"<item><link>/a</link><title>\xcc\xe8\xf0</title><pubDate>Thu, 14 Mar 2013 23:30:00 -0500</pubDate></item></rss>"
	list, err := website.ParseList([]byte(feed), address(t, "https://n.test/"))
	if err != nil || !list.Pages[0].TooLarge || list.Pages[1].Headline != "Мир" || list.Pages[1].Published != "2013-03-14" {
		t.Errorf("ParseList = %+v, %v, want one entry that is too large, and Мир of 2013-03-14", list, err)
	}
}

func TestRobots(t *testing.T) {
	const document = "User-agent: other\nDisallow: /\n\nUser-agent: *\r\nCrawl-delay: 1.5\r\nDisallow: /wp-admin/ # private\n" +
		"Allow: /wp-admin/open\nDisallow: /*.png$\nDisallow: /caf%C3%A9\nDisallow:\nDisallow: /*%2A\nDisallow: /%7eold%2fa\n"
	rules, err := website.ParseRobots([]byte(document), "mir")
	if err != nil {
		t.Fatal(err)
	}
	for path, want := range map[string]bool{
		"/": true, "/wp-admin/x": false, "/wp-admin/open.php": true, "/a/b.png": false, "/a/b.png?w=1": true, "/café/a": false,
		"/a*": false, "/a%2a": false, "/~old%2Fa": false, "/~old/a": true,
	} {
		if got := rules.Forbidding(address(t, "https://n.test"+path)) == ""; got != want {
			t.Errorf("%s is allowed: %t, want %t", path, got, want)
		}
	}
	if rules.Delay != 1500*time.Millisecond {
		t.Errorf("the delay is %v, want 1.5s", rules.Delay)
	}
	own, _ := website.ParseRobots([]byte(document+"User-agent: MIR\nAllow: /\n"), "mir")
	if own.Forbidding(address(t, "https://n.test/wp-admin/x")) != "" {
		t.Error("a group for mir does not replace the group for all")
	}
}

func TestUTF16WithoutAMarkIsRefused(t *testing.T) {
	wide := func(text string) []byte { return []byte(strings.Join(strings.Split(text, ""), "\x00") + "\x00") }
	if _, err := website.ParseRobots(wide("User-agent: *\nDisallow: /\n"), "mir"); !errors.Is(err, textfile.ErrNotText) {
		t.Errorf("ParseRobots() = %v, want ErrNotText", err)
	}
	if _, err := website.ParseList(wide("<urlset/>"), address(t, "https://n.test/")); !errors.Is(err, textfile.ErrNotText) {
		t.Errorf("ParseList() = %v, want ErrNotText", err)
	}
}
