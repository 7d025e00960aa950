//go:build !windows

package main

import (
	"cmp"
	"fmt"
	"net/http"
	"runtime"
	"strings"
	"sync/atomic"
	"testing"

	"mirnode/client"
	"mirnode/internal/testkit/testtier"
)

const signSite = "mir assert https://$DOMAIN/sitemap.xml --type ISSUED_BY --delay 0s "

func story(body string) string {
	return `<!doctype html><main><article><h1>The harbour reopens</h1>` + body + `</article></main>`
}

func captioned(path, caption string) string {
	return `<figure><img src="` + path + `"><figcaption>` + caption + `</figcaption></figure>`
}

func sitemapOf(paths ...string) string {
	text := "<urlset>"
	for _, path := range paths {
		text += "<url><loc>SITE" + path + "</loc><lastmod>" + longAgo + "</lastmod></url>"
	}
	return text + "</urlset>"
}

// publishPhotos publishes a different picture without a credit at each path, beginning with a
// scene.
func (n *newsroom) publishPhotos(scene int, paths ...string) {
	for i, path := range paths {
		n.publish(path, photo(scene+i, 120, ""))
	}
}

// wantChosen expects a dry run over the site to list exactly these paths.
func (n *newsroom) wantChosen(flags, want string, prints ...string) {
	n.t.Helper()
	var paths []string
	output := n.run(0, signSite+"--dry-run --no-content-code "+flags, prints...)
	for line := range strings.Lines(output) {
		if strings.HasPrefix(line, "would sign") {
			paths = append(paths, strings.TrimSuffix(strings.TrimPrefix(strings.Fields(line)[2], "https://"+n.domain), ","))
		}
	}
	if got := strings.Join(paths, " "); got != want {
		n.t.Errorf("%s chooses %q, want %q:\n%s", flags, got, want, output)
	}
}

func testOnlyOurPictures(_ *testing.T, n *newsroom) {
	const promo, resized = `<div><img src="/app.jpg"></div>`, "/resize?url=https%3A%2F%2Fother.test%2Fa.jpg"
	n.publishPhotos(300, "/ferry.jpg", "/summit.jpg", "/summit-90x60.jpg", "/map.jpg", "/c2.jpg", "/f2.jpg", "/crop.jpg",
		"/strike.jpg as WebP", "/theirs.jpg", "/app.jpg", resized, "/gull.jpg", "/gull.avif", "/gull.webp")
	n.publish("/sitemap.xml", sitemapOf("/reuse", "/captions", "/sizes", "/around", "/copy"),
		"/robots.txt", "User-agent: *\nDisallow: /cdn-cgi/\n",
		"/reuse", story(`<img src="/summit-90x60.jpg">`+promo),
		"/captions", story(captioned("/ferry.jpg", "Photo: Example News")+captioned("/summit.jpg", "Photo: AP")+
			captioned("/map.jpg", "This map imitates Example News.")+promo),
		"/sizes", `<meta property="og:image" content="/crop.jpg">`+
			story(`<img src="/flood.jpg" srcset="/f2.jpg 2x"><img src="/crane.jpg" srcset="/c2.jpg 2x"><img src="/strike.jpg">`+promo),
		"/around", story(`<img src="/dot.jpg"><img src="`+resized+`"><img src="/cdn-cgi/a.jpg"><img src="/gull.jpg">`+promo),
		"/copy", `<link rel="canonical" href="https://other.test/story">`+story(`<img src="/theirs.jpg">`),
		"/crane.jpg", photo(320, 120, "Example News"), "/flood.jpg", photo(321, 120, "AP"), "/strike.jpg", photo(322, 120, "AP"),
		"/dot.jpg", photo(323, 3, ""))
	n.serve(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		for _, format := range []string{"avif", "webp"} { // converted without the header Vary
			if r.URL.Path == "/gull.jpg" && strings.Contains(r.Header.Get("Accept"), format) {
				w.Header().Set("Content-Type", "image/"+format)
				r.URL.Path = "/gull." + format
			}
		}
		n.ServeHTTP(w, r)
	}))
	n.wantChosen("--exclude-credit AP --exclude-credit Wirre", "/ferry.jpg /map.jpg /crane.jpg /c2.jpg /gull.jpg /gull.jpg /gull.jpg",
		"--exclude-credit Wirre matches nothing", "3  Example News", "4  (no credit)", "6  AP", "7  image/jpeg",
		"  User-agent: mir\n  Allow: /cdn-cgi/\n")
	n.wantChosen("--credit 'Example News'", "/ferry.jpg /crane.jpg /c2.jpg")
	n.publish("/sitemap.xml", sitemapOf("/reuse")) // the credit is now only in an article that was read before
	n.wantChosen("--exclude-credit AP", "")

	const preview = `<script type="application/ld+json">{"@type":"NewsArticle",` +
		`"image":{"@type":"ImageObject","url":"/social-7731.jpg","author":"Kim Example"}}</script>`
	n.publishPhotos(350, "/social-7731.jpg", "/lead.jpg", "/footer.jpg", "/beside.jpg", "/wide.jpg", "/pier.jpg")
	n.publish("/sitemap.xml", sitemapOf("/credits"), "/credits", preview+story(captioned("/lead.jpg", "Photo: Kim Example/Wire")+
		`<figure><img src="/footer.jpg"><figcaption>It leaves.</figcaption><footer>Wire</footer></figure>`+
		`<figure><img src="/beside.jpg"><figcaption>It returns.</figcaption><span>Wire</span></figure>`+
		captioned("/wide.jpg", "港のカモメ＝Ｗｉｒｅ")+captioned("/pier.jpg", "Photo: Example News")))
	n.wantChosen("--exclude-credit Wire", "/pier.jpg")
}

func testNightlyRuns(_ *testing.T, n *newsroom) {
	gallery := ""
	for i := range 10 {
		gallery += fmt.Sprintf(`<img src="/lost/%d.jpg">`, i)
	}
	n.publishPhotos(330, "/dawn.jpg", "/lock.jpg", "/dusk.jpg", "/biscuit.jpg")
	n.publish("/sitemap.xml", "<sitemapindex><sitemap><loc>SITE/part.xml</loc><lastmod>"+longAgo+"</lastmod></sitemap></sitemapindex>",
		"/part.xml", sitemapOf("/gallery", "/dawn", "/walled", "/deep"), "/gallery", story(gallery),
		"/dawn", story(`<img src="/dawn.jpg">`), "/dusk", story(`<img src="/dusk.jpg">`), "/deep", strings.Repeat("<div>", 600),
		"/walled", "redirect /consent", "/consent", `<h1>Accept cookies to go on</h1><img src="/biscuit.jpg">`)
	var fragile, down atomic.Bool
	n.serve(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if down.Load() || strings.HasPrefix(r.URL.Path, "/lost/") {
			down.Store(fragile.Load())
			w.WriteHeader(http.StatusInternalServerError)
			return
		}
		n.ServeHTTP(w, r)
	}))
	n.run(1, signSite, "(signed: 1, failed: 12)", "/walled: the site shows /consent instead", "/deep: the page cannot be parsed")
	n.publish("/part.xml", sitemapOf("/walled", "/dusk"), "/walled", story(`<img src="/lock.jpg">`))
	n.run(0, signSite, "(signed: 2)")

	claim := n.claim(photo(332, 120, "")).ID
	n.write("fake.jpg", photo(332, 300, ""), "fakes/a.jpg", photo(332, 200, ""))
	n.run(0, "mir assert fake.jpg --type NOT_ISSUED_BY", "looks like dusk.jpg, which you have claimed", "mir assertion revoke "+claim)
	n.run(0, "mir assert fakes --type NOT_ISSUED_BY --dry-run", "mir assertion revoke "+claim)
	n.run(0, "mir assertion revoke "+claim)
	n.run(0, signSite+"--dry-run", "held back: 1")
	n.run(1, signSite+"--fail-on-held", "has held back 1 new file")
	n.run(0, signSite+"--fail-on-held", "held back: 1")

	fragile.Store(true)
	n.publish("/part.xml", sitemapOf("/gallery"))
	n.run(3, signSite, "10 requests in a row have failed")
}

func testDates(t *testing.T, n *newsroom) {
	n.publishPhotos(340, "/a.jpg", "/b.jpg")
	n.publish("/sitemap.xml", sitemapOf("/undated"), "/undated", story(`<img src="/a.jpg">`),
		"/new", story(`<time>1 May 2020</time><img src="/b.jpg">`),
		"/old", story(`<time>14 March 2013</time><img src="/a.jpg"><img src="/b.jpg">`))
	n.serve(n)
	n.run(0, signSite+"--tag boats --detail-code", "(signed: 1)")
	n.publish("/sitemap.xml", sitemapOf("/undated", "/new", "/old"))
	n.run(0, signSite, "(signed: 1, already signed: 1)", "to 1 earlier statement, use --add-dates")
	n.run(0, signSite+"--add-dates --dry-run", "(would add date: 1, already signed: 1)")
	n.run(0, signSite+"--add-dates", "(date added: 1, already signed: 1)")
	n.run(0, signSite+"--add-dates", "(already signed: 2)")
	const words = "Published on 14 March 2013 in “The harbour reopens”."
	for scene, tags := range map[int]int{340: 1, 341: 0} {
		got, want := n.claim(photo(scene, 120, "")), words+" https://"+n.domain+"/old"
		gotTags := cmp.Or(got.Metadata, &client.Metadata{}).Tags
		if got.Signed.Context != want || len(gotTags) != tags {
			t.Errorf("picture %d has the context %q and the tags %q, want %q and %d", scene, got.Signed.Context, gotTags, want, tags)
		}
	}
	n.write("copy.jpg", photo(340, 200, ""))
	n.run(1, "mir lookup copy.jpg", "Published on 14 March 2013")
	n.run(0, "mir assertion revoke --run last --dry-run", "/b.jpg", "(would revoke: 1)")
	n.run(0, `mir assertion revoke --run "$(ls .mir/runs | sed -n '1s/.txt//p')"`, "(revoked: 1)")
	n.wantLinks(map[string]string{photo(340, 120, ""): ""})
}

// testTokensInAFeed signs a feed for subscribers, whose addresses all carry a token.
func testTokensInAFeed(t *testing.T, n *newsroom) {
	const signFeed = "mir assert https://$DOMAIN/feed?key=secret --type ISSUED_BY --delay 0s "
	articles := []struct{ address, canonical, link string }{
		{"/a?key=secret", "/a", "/a"},
		{"/read?id=2&key=secret", "/read?id=2", "/read?id=2"},
		{"/?p=3&utm_source=rss", "", "/?p=3"},
		{"/d?utm_source=rss", "", "/d"},
		{"/read?id=5&key=secret", "", ""},
		{"/read?id=6&key=secret", "/", ""},
		{"/g?key=secret&utm_source=rss", "/g?key=secret&utm_source=rss", ""}, // the page repeats the request
		{"/h?key=secret", "#", ""},
		{"/s/secret/i", "/i", "/i"},
		{"/s/secret/?p=10", "/?p=10", "/?p=10"},
	}
	feed := "<rss><channel>"
	for i, a := range articles {
		picture := fmt.Sprintf("/%d.jpg?key=secret", i)
		page := story(`<time>1 May 2020</time><img src="` + picture + `">`)
		if a.canonical != "" {
			page = `<link rel="canonical" href="` + a.canonical + `">` + page
		}
		n.publish(a.address, page, picture, photo(470+i, 120, ""))
		feed += "<item><link>SITE" + a.address + "</link></item>"
	}
	n.publish("/feed?key=secret", feed+"</channel></rss>")
	n.serve(n)
	n.run(0, signFeed, "(signed: 10)")
	for i, a := range articles {
		want := "Published on 1 May 2020 in “The harbour reopens”."
		if a.link != "" {
			want += " https://" + n.domain + a.link
		}
		if got := n.claim(photo(470+i, 120, "")).Signed.Context; got != want {
			t.Errorf("the picture in %s has the context %q, want %q", a.address, got, want)
		}
	}

	// A sitemap's address is public unless the page names another. A new link is no reason to sign a
	// picture again.
	n.publishPhotos(480, "/new.jpg", "/members.jpg")
	n.publish("/sitemap.xml", sitemapOf("/read?id=5", "/k?token=secret"),
		"/k?token=secret", `<link rel="canonical" href="/k">`+story(`<img src="/members.jpg">`),
		"/read?id=5", story(`<time>1 May 2020</time><img src="/4.jpg?key=secret"><img src="/new.jpg">`))
	n.run(0, signSite+"--add-dates", "(signed: 2, already signed: 1)")
	n.wantLinks(map[string]string{photo(480, 120, ""): "/read?id=5", photo(481, 120, ""): "/k"})
}

// testGarbledTexts signs a site in Latin-1 that does not declare its encoding.
func testGarbledTexts(t *testing.T, n *newsroom) {
	const signFeed = "mir assert https://$DOMAIN/feed --type ISSUED_BY --delay 0s "
	page := func(headline, body string) string {
		return `<!doctype html><article><h1>` + headline + `</h1><time>1 May 2020</time>` + body + `</article>`
	}
	n.publishPhotos(700, "/a.jpg", "/b.jpg", "/c.jpg", "/credit.jpg", "/crop.jpg", "/caption.jpg")
	n.publish("/feed", "<rss><item><link>/a</link><title>Caf\xe9</title></item>"+
		"<item><link>/b</link><title>The\v quay</title></item>"+
		"<item><link>/caf\xe9</link></item><item><link>/d</link></item></rss><script>i<n</script>",
		"/a", "<link rel=canonical href='/\xe0'>"+page("Caf\xe9", `<img src="/a.jpg">`),
		"/b", page("Caf\xe9", `<img src="/b.jpg">`),
		"/caf%EF%BF%BD", page("The pier", `<img src="/c.jpg">`),
		"/d", `<meta property="og:image" content="/crop.jpg">`+page("The lock",
			captioned("/credit.jpg", "Photo: Ag\xeancia")+captioned("/caption.jpg", "It was sent by Ag\xeancia last night.")))
	n.serve(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !strings.HasSuffix(r.URL.Path, ".jpg") {
			w.Header().Set("Content-Type", "text/html")
		}
		n.ServeHTTP(w, r)
	}))
	n.run(0, signFeed+"--dry-run", "(would sign: 6)")
	n.run(0, signFeed+"--dry-run --exclude-credit Wire", "(would sign: 4, held back: 2)")
	n.run(0, signFeed+"--exclude-credit Agência", "(signed: 3, held back: 3)", "must declare that encoding",
		"/credit.jpg has a credit or a caption with unreadable characters")
	for scene, want := range map[int]string{
		700: "Published on 1 May 2020. https://" + n.domain + "/a",
		701: "Published on 1 May 2020 in “The quay”. https://" + n.domain + "/b",
		702: "Published on 1 May 2020 in “The pier”.",
	} {
		if got := n.claim(photo(scene, 120, "")).Signed.Context; got != want {
			t.Errorf("picture %d has the context %q, want %q", scene, got, want)
		}
	}
	n.run(1, signFeed, "/credit.jpg "+heldByRule)

	n.write("in/roman.jpg", photo(706, 120, "Ag\u0090ncia"), "in/own.jpg", photo(707, 120, "Zoë"))
	n.run(0, "mir assert in --type ISSUED_BY --exclude-credit Agência --dry-run", "(would sign: 1, held back: 1)")
}

func testSharedFolder(_ *testing.T, n *newsroom) {
	for i, name := range []string{
		"harbour.jpg", "side.jpg", "Two.JPG", "wire-90x60.jpg", "@Recycle/a.jpg", "@Recently-Snapshot/1/a.jpg", "#snapshot/1/a.jpg",
		"Catalog Previews.lrdata/0/a", "Photos Library.photoslibrary/originals/a.jpeg", "Session/CaptureOne/Cache/a.cot",
		"~$source.docx",
	} {
		n.write("in/"+name, photo(350+i, 120, ""))
	}
	n.write("in/wire.jpg", photo(370, 120, "Wire"), "in/side.xmp", `<rdf:Description photoshop:Credit="Wire"/>`,
		"in/Two.JPG.xmp", `<dc:creator><rdf:Seq><rdf:li>Ada/Wire</rdf:li></rdf:Seq></dc:creator>`)
	n.run(0, "mir assert in --type ISSUED_BY --exclude-credit Wire", "(signed: 1, not selected: 6, left out: 6)")
	n.run(0, "mir assert in/@Recycle --type ISSUED_BY --dry-run --json", `"kinds":{"image/jpeg":1}`)
}

// Credits that cannot be read may be somebody else's, and rules that cannot be read may forbid a
// page.
func testUnmarkedUTF16(_ *testing.T, n *newsroom) {
	n.write("wide/a.jpg", photo(371, 120, ""), "wide/a.xmp", "<\x00x\x00/\x00>\x00")
	n.run(1, "mir assert wide --type ISSUED_BY --exclude-credit Wire", "a.xmp: this is UTF-16 without a byte order mark")
	n.wantLinks(map[string]string{photo(371, 120, ""): ""})
	n.serve(n)
	n.publish("/sitemap.xml", sitemapOf("/a"), "/a", story(""), "/robots.txt", "U\x00s\x00e\x00r\x00")
	n.run(1, signSite, "/robots.txt: this is UTF-16 without a byte order mark")
}

func testFirstRunAsks(t *testing.T, n *newsroom) {
	if runtime.GOOS != "linux" {
		t.Skip("the flags of script are those of util-linux")
	}
	testtier.Program(t, "script")
	const atTerminal = " | script -qec 'mir assert in --type ISSUED_BY' /dev/null"
	n.write("in/a.jpg", photo(380, 120, "Example News"), "in/source.txt", "not for publication")
	n.run(1, "echo n"+atTerminal, "1  Example News", "text/plain, such as in/source.txt", "Sign 2 files? [y/N]", "nothing was signed")
	n.run(0, "rm in/source.txt; echo y"+atTerminal, "Sign 1 file?", "(signed: 1)")
	n.write("in/b.jpg", photo(381, 120, ""))
	n.run(0, "true"+atTerminal, "(signed: 1, already signed: 1)")
	n.wantLinks(map[string]string{"not for publication": ""})

	// Codes that were lost are public too, so the question counts the files that get only those.
	const withDetail = " | script -qec 'mir assert old --type ISSUED_BY --detail-code' /dev/null"
	n.write("old/c.jpg", photo(382, 400, ""))
	n.run(0, `mir assert --hash "$(mir hash old/c.jpg | cut -c1-64)" --type ISSUED_BY`)
	n.run(1, "echo n"+withDetail, "Add codes to 1 file that you have signed before? [y/N]")
	n.write("old/d.jpg", photo(383, 120, ""))
	n.run(1, "echo n"+withDetail, "Sign 1 file, and add codes to 1 file that you have signed before? [y/N]")
	n.run(0, "mir assertion match old/c.jpg --dry-run", " bytes, content code ")
	n.run(0, "echo y"+withDetail, "(signed: 1, codes added: 1)")
	n.wantDetail(photo(382, 400, ""))
}

// An interrupted run has saved its receipt, but has published only some of the codes.
func testRepeatNamesMissingCodes(t *testing.T, n *newsroom) {
	const deny = "mir assert fake.jpg --type NOT_ISSUED_BY"
	n.write("fake.jpg", photo(384, 400, ""))
	n.run(0, deny+" --no-content-code")
	wantNoAdvice := func(command string) {
		t.Helper()
		if output := n.run(1, command, "You have already signed"); strings.Contains(output, "mir assertion match") {
			t.Errorf("%s prints:\n%s\nwant no advice about codes", command, output)
		}
	}
	wantNoAdvice(deny + " --no-content-code")
	n.run(1, "rm -r .mir/receipts; "+deny, "Its receipt is in")
	n.run(1, deny, "lacks the file's content code", "run: mir assertion match fake.jpg\n")
	n.run(0, "mir assertion match fake.jpg", "filled in: content code")
	wantNoAdvice(deny)
	n.run(1, deny+" --detail-code --json", `{"error":`, "lacks the file's detail code", "fake.jpg --detail-code")
	n.run(0, "mir assertion match fake.jpg --detail-code", "filled in: detail code")
	wantNoAdvice(deny + " --detail-code")

	// Without the file, the replacement gets no keypoints, just as if it had been interrupted.
	n.write("own.jpg", photo(385, 400, ""))
	n.run(0, "mir assert own.jpg --type ISSUED_BY --detail-code")
	replace := "mir assertion supersede " + n.claim(photo(385, 400, "")).ID + " --type NOT_ISSUED_BY"
	n.run(0, replace)
	n.run(1, replace+" own.jpg", "lacks the file's keypoints", "own.jpg --detail-code")
}
