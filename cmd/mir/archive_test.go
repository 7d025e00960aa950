//go:build !windows

package main

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"

	"mirnode/cluster"
	"mirnode/internal/testkit/clustertest"
	"mirnode/internal/testkit/testtier"
)

// TestArchives signs folders and websites at one node. Each subtest has a newsroom and scenes of its own.
func TestArchives(t *testing.T) {
	testtier.Scenario(t)
	t.Parallel()
	c := clustertest.Start(t, cluster.Options{Nodes: 1})
	c.Must(c.Announce())
	for _, test := range []struct {
		name string
		run  func(*testing.T, *newsroom)
	}{
		{"guide", testArchiveGuide}, {"folder", testFolder}, {"agency", testOthersFiles}, {"ghost", testGhost},
		{"drupal", testDrupal}, {"crashes", testCrashes}, {"vault", testSmallVault}, {"credits", testCredits},
		{"letterhead", testLetterhead}, {"choice", testOnlyOurPictures}, {"nightly", testNightlyRuns},
		{"dates", testDates}, {"share", testSharedFolder}, {"review", testFirstRunAsks},
		{"jobs", testParallelJobs}, {"repeat", testRepeatNamesMissingCodes}, {"unmarked", testUnmarkedUTF16},
		{"edits", testEditedFiles}, {"replaced", testReplacedPicture}, {"undo", testDryUndo},
		{"wider", testWiderOptions}, {"narrower", testNarrowerOptions}, {"widersite", testWiderOptionsOnASite},
		{"widerasks", testWiderOptionsAsk}, {"named", testNamedFilesAreChecked}, {"alike", testNamedFilesLookAsAlone},
		{"many", testManyNamedFiles}, {"meanwhile", testEditDuringARun}, {"overlap", testOverlappingSources},
		{"overlapasks", testOverlapAsks}, {"renamed", testRenamedExclusion}, {"lookups", testManyLookups},
		{"finished", testFinishedDrafts},
		{"tokens", testTokensInAFeed}, {"garbled", testGarbledTexts},
		{"uncoded", testFilesWithoutCodes},
		{"words", testWordsThatCannotBeMeant}, {"honest", testHonestJobs}, {"makers", testRunsOfOthers},
		{"released", testFilesOfTheRelease},
	} {
		t.Run(test.name, func(t *testing.T) { test.run(t, newNewsroom(t, c, test.name+".test")) })
	}
}

// testArchiveGuide follows docs/guides/sign-an-archive.md, with a site in the shape of WordPress. It runs the
// command of the systemd service where the guide has it.
func testArchiveGuide(t *testing.T, n *newsroom) {
	guide, err := os.ReadFile(filepath.Join("..", "..", "docs", "guides", "sign-an-archive.md"))
	n.cluster.Must(err)
	script := ""
	for _, found := range regexp.MustCompile("(?s)```sh\n(.*?)```|ExecStart=/usr/bin/(.*?\n)").FindAllSubmatch(guide, -1) {
		script += strings.ReplaceAll(string(found[1])+string(found[2]), "news.example", n.domain)
	}
	script = strings.ReplaceAll(script, "mir assert https", "mir assert --delay 0s https")
	script = strings.ReplaceAll(script, "mir assertion verify", fmt.Sprintf("MIR_WELL_KNOWN_PORT=%d mir assertion verify", n.cluster.State().WellKnownPort))
	own, draft, wire := photo(1, 300, "Ada Marsh/EXAMPLE NEWS"), photo(2, 300, "Example News"), photo(3, 300, "Wire")
	large, small, fake, today := photo(1, 240, "Example News"), photo(1, 150, ""), photo(4, 240, ""), photo(5, 240, "Example News")
	n.write("photos/2024/harbour.jpg", own, "photos/drafts/embargo.jpg", draft, "photos/2024/summit.jpg", wire)
	post := func(body string) string {
		return `<!doctype html><body><div class="wp-site-blocks"><header><img src="SITE/logo.png"></header><main class="wp-block-group">` +
			`<h1>Title</h1><div class="entry-content"><figure class="wp-block-image">` + body + `</figure></div></main></div>`
	}
	const head = `<?xml version="1.0" encoding="UTF-8"?>` + "\n" + `<?xml-stylesheet type="text/xsl" href="SITE/wp-sitemap.xsl" ?>` + "\n"
	n.publish("/robots.txt", "User-agent: *\nDisallow: /wp-admin/\n", "/sitemap.xml", "redirect /wp-sitemap.xml",
		"/wp-sitemap.xml", head+`<sitemapindex xmlns="http://www.sitemaps.org/schemas/sitemap/0.9"><sitemap><loc>SITE/wp-sitemap-posts-post-1.xml</loc></sitemap></sitemapindex>`,
		"/wp-sitemap-posts-post-1.xml", head+`<urlset xmlns="http://www.sitemaps.org/schemas/sitemap/0.9"><url><loc>SITE/harbour/</loc></url><url><loc>SITE/corrections/1/</loc></url></urlset>`,
		"/feed/", `<?xml version="1.0" encoding="UTF-8"?><rss version="2.0" xmlns:content="http://purl.org/rss/1.0/modules/content/"><channel><link>SITE/</link><item>
			<link>SITE/today/?utm_source=rss&#038;utm_medium=rss</link><guid isPermaLink="false">SITE/?p=9</guid>
			<content:encoded><![CDATA[<img src="SITE/wp-content/uploads/today.jpg" />]]></content:encoded></item></channel></rss>`,
		"/harbour/", post(`<img src="SITE/wp-content/uploads/h.jpg" srcset="SITE/wp-content/uploads/h.jpg 240w, SITE/wp-content/uploads/h-150x100.jpg 150w"><img src="/wp-content/uploads/s.jpg">`),
		"/corrections/1/", post(`<img src="/wp-content/uploads/fake.jpg">`), "/today/?utm_source=rss&utm_medium=rss", post(""),
		"/wp-content/uploads/h.jpg", large, "/wp-content/uploads/h-150x100.jpg", small, "/wp-content/uploads/s.jpg", wire,
		"/wp-content/uploads/fake.jpg", fake, "/wp-content/uploads/today.jpg", today)
	n.serve(n)
	rest := n.run(0, script)
	for _, want := range []string{
		"photos/2024/summit.jpg, credited to Wire", "(would sign: 3)", "(would sign: 1, not selected: 2)", "(signed: 1, not selected: 2)",
		"To undo this run", "1 valid, 0 invalid", "(would sign: 2, not selected: 2)", "(signed: 2, not selected: 2)", "(signed: 1)", "(would revoke: 1)", "(revoked: 1)",
	} {
		_, after, found := strings.Cut(rest, want)
		if !found {
			t.Fatalf("%q is not printed, or not in its place, in:\n%s", want, rest)
		}
		rest = after
	}
	n.wantLinks(map[string]string{large: "/harbour/", small: "/harbour/", draft: "", wire: "", fake: "", today: ""})
	n.wantDetail(large)
	n.run(0, "mir assert https://$DOMAIN/feed/ --type ISSUED_BY --yes", "(held back: 1)", "--also-revoked")
	n.run(0, "mir assert https://$DOMAIN/feed/ --type ISSUED_BY --also-revoked --yes --delay 0s", "(signed: 1)")
	n.wantLinks(map[string]string{today: "/today/"})
}

func testFolder(t *testing.T, n *newsroom) {
	old, plain := photo(10, 300, ""), photo(11, 300, "")
	n.write("in/old.jpg", old, "in/a/Plain.JPG", plain, "in/a/twin.jpg", plain, "in/empty.jpg", "", "in/report.txt", "A report",
		"in/.hidden/a.txt", "hidden", "in/Thumbs.db", "thumbnails", "in/cut.jpg", photo(12, 300, "")[:900], "copy.jpg", photo(10, 180, ""))
	n.run(0, `ln -s ../desk.key in/link; mir assert --hash "$(mir hash in/old.jpg | cut -c1-64)" --type ISSUED_BY --link https://$DOMAIN/old`)
	n.wantLinks(map[string]string{old: "/old"})
	n.run(0, `mir assert in --type ISSUED_BY --include '*.{png,jpg}' --exclude '/a/tw*' --exclude 'c?t.*' --dry-run`,
		"in/a/Plain.JPG", "(would sign: 1, would add codes: 1, not selected: 4, left out: 1)")
	n.run(0, `mir assert in --type ISSUED_BY --exclude in/a --exclude ./in/cut.jpg --link https://other.test/ --dry-run`,
		"(would sign: 1, would add codes: 1, not selected: 2, left out: 2)", "not on your verified domain")
	n.run(1, "mir assert in --type ISSUED_BY", "(signed: 2, codes added: 1, duplicate: 1, left out: 2, failed: 1)", "in/empty.jpg is empty",
		"in/link is a symbolic link", "in/cut.jpg: it cannot be compared")
	n.run(0, "mir assert in/cut.jpg --skip-signed --type ISSUED_BY --no-content-code", "(signed: 1)", "cannot recognise copies")
	output := n.run(0, `mir assert in --type ISSUED_BY --exclude "$PWD/in/a" --exclude draftz --dry-run`,
		"in/a/ is excluded", "--exclude draftz matches nothing")
	if strings.Count(output, "matches nothing") != 1 {
		t.Errorf("a pattern that has excluded a folder is called unused:\n%s", output)
	}
	if output := n.run(1, "mir lookup copy.jpg"); !strings.Contains(output, n.domain) {
		t.Errorf("a copy does not lead to the picture whose codes were added:\n%s", output)
	}
	if got, want := n.run(0, "mir code in/a/Plain.JPG | cut -d' ' -f1"), n.run(0, "mir lookup in/a/twin.jpg --json"); !strings.Contains(want, `"distance":0,"code":"`+strings.TrimSpace(got)) {
		t.Errorf("the published code is not %s: %s", got, want)
	}

	n.run(0, "mir assert in --type ISSUED_BY --json", `{"counts":{"already-signed":4,"duplicate":1,"left-out":2},"complete":true}`)
	n.run(0, ": > .mir/imports.db; mir assert in --type ISSUED_BY", "(already signed: 4, duplicate: 1, left out: 2)")
	n.run(0, "rm .mir/imports.db; mir assert in --type ISSUED_BY", "(already signed: 4, duplicate: 1, left out: 2)")
	n.run(1, "mir assert in/old.jpg --type ISSUED_BY", "already has an active")
	n.write("in/report.txt", "A longer report")
	n.run(0, "mir assert in/old.jpg in/report.txt --type ISSUED_BY --skip-signed", "(signed: 1, already signed: 1)")

	n.run(2, "mir assertion revoke --run yesterday", "2 statements from in, ", "mir issuer runs")
	runs := runID.FindAllString(n.run(0, "ls .mir/runs"), -1)[1:]
	first := "--run " + runs[0]
	n.run(0, "mir assertion revoke --run last --dry-run", "from the run "+runs[len(runs)-1]+".")
	n.run(0, "mir assertion revoke --run last --dry-run --json", `"run":"`+runs[len(runs)-1]+`"`)
	n.run(0, "mir assertion revoke "+first, "(revoked: 2)", "from the run "+runs[0]+".")
	n.run(0, "mir assertion revoke "+first, "(already revoked: 2)")
	if n.claim(old) == nil || n.claim("A longer report") == nil || n.claim(plain) != nil {
		t.Error("undoing a run did not revoke exactly what that run had signed")
	}
	n.run(2, "mir assert in nowhere --type ISSUED_BY", `no such file or folder: "nowhere"`)
	n.run(2, "mir assert in --type ISSUED_BY --include '[a'", "is not a pattern")
}

func testOthersFiles(t *testing.T, agency *newsroom) {
	n := newNewsroom(t, agency.cluster, "others.test")
	agency.write("wire.jpg", photo(20, 300, ""))
	agency.run(0, "mir assert wire.jpg --type ISSUED_BY --detail-code --link https://other.test/", "detail code is published",
		"not on your verified domain")
	agency.wantDetail(photo(20, 300, ""))
	n.write("in/fake.jpg", photo(21, 300, ""), "in/fake-small.jpg", photo(21, 180, ""), "in/wire.jpg", photo(20, 300, ""),
		"in/wire-small.jpg", photo(20, 180, ""), "in/ours.jpg", photo(22, 300, ""))
	n.run(0, "mir assert in/fake.jpg --type NOT_ISSUED_BY")
	n.run(0, "mir assert in --type ISSUED_BY", "(signed: 1, held back: 4)", "in/fake.jpg is a file that you have denied",
		"in/fake-small.jpg looks like a file that you have denied", "in/wire.jpg is a file that agency.test has claimed",
		"in/wire-small.jpg looks like a file that agency.test has claimed")
	n.run(0, "mir assert in --type ISSUED_BY --also-claimed-by Agency.test --yes", "(signed: 2, already signed: 1, held back: 2)")
	n.run(0, "mir assert in --type NOT_ISSUED_BY --dry-run", "in/ours.jpg is a file that you have claimed")

	agency.write("in/taken.jpg", photo(22, 300, ""))
	agency.run(0, "mir assert in --type ISSUED_BY", "(signed: 1)", "also claimed by others.test, a new domain")

	const named = "mir assert in/fake.jpg in/fake-small.jpg --type ISSUED_BY"
	n.run(0, named+" --skip-signed", "(held back: 2)")
}

// testCredits has an agency's picture that a feed credits only in one size, and a correction behind a redirect.
func testCredits(_ *testing.T, n *newsroom) {
	own, wire, small, fake := photo(200, 300, ""), photo(201, 300, ""), photo(201, 150, ""), photo(202, 300, "")
	n.publish("/rss/", `<rss xmlns:media="http://search.yahoo.com/mrss/"><channel><item><link>SITE/story/</link>
		<description>&lt;img src="/wire.jpg"&gt;</description>
		<media:content url="SITE/wire.jpg"><media:credit>Wire</media:credit></media:content></item>
		<item><link>SITE/old/</link></item></channel></rss>`,
		"/story/", `<article><h4><a href="/politics/">Politics</a></h4><h1>Story</h1><img src="/own.jpg">
		<img srcset="/small.jpg 150w" src="/wire.jpg"></article>`,
		"/old/", "redirect /corrections/1/", "/corrections/1/", `<img src="/fake.jpg">`,
		"/own.jpg", own, "/wire.jpg", wire, "/small.jpg", small, "/fake.jpg", fake)
	n.serve(n)
	const sign = "mir assert https://$DOMAIN/rss/ --type ISSUED_BY --delay 0s"
	n.run(0, sign+" --dry-run", "(would sign: 4)", "small.jpg, credited to Wire")
	n.run(0, sign+" --exclude corrections --exclude-credit Wire", "(signed: 1, not selected: 3)")
	n.wantLinks(map[string]string{own: "/story/", wire: "", small: "", fake: ""})
}

// testGhost has a site in the shape of Ghost, and shows what a later run asks it for.
func testGhost(t *testing.T, n *newsroom) {
	full, sized, modern, edited := photo(30, 300, ""), photo(30, 200, ""), photo(30, 201, ""), photo(31, 300, "")
	sitemap := func(lastmod string) string {
		return `<?xml version="1.0" encoding="UTF-8"?><?xml-stylesheet type="text/xsl" href="//ghost.test/sitemap.xsl"?>` +
			`<urlset xmlns="http://www.sitemaps.org/schemas/sitemap/0.9" xmlns:image="http://www.google.com/schemas/sitemap-image/1.1"><url><loc>SITE/storm/</loc>` +
			`<lastmod>` + lastmod + `</lastmod><image:image><image:loc>SITE/content/images/storm.jpg</image:loc><image:caption>storm.jpg</image:caption></image:image></url></urlset>`
	}
	n.publish("/sitemap.xml", `<sitemapindex><sitemap><loc>SITE/sitemap-posts.xml</loc></sitemap></sitemapindex>`, "/sitemap-posts.xml", sitemap(longAgo),
		"/storm/", `<!doctype html><meta property="og:type" content="article"><main id="site-main"><article class="article post"><header><h1>Storm</h1>`+
			`<img srcset="/content/images/size/w200/storm.jpg 200w"></header></article></main><aside class="read-more-wrap"><img src="/other.jpg"></aside>`,
		"/rss/", `<rss xmlns:media="http://search.yahoo.com/mrss/" version="2.0"><channel><item><link>SITE/storm/</link><guid isPermaLink="false">65008aae</guid>`+
			`<media:content url="SITE/content/images/storm.jpg" medium="image"/></item></channel></rss>`,
		"/content/images/storm.jpg", full, "/content/images/size/w200/storm.jpg", sized, "/content/images/size/w200/storm.jpg as WebP", modern)
	n.serve(n)
	const sign = "mir assert https://$DOMAIN/sitemap.xml --type ISSUED_BY --delay 0s"
	n.run(0, sign+" --no-content-code", "(signed: 3)")
	n.wantLinks(map[string]string{full: "/storm/", sized: "/storm/", modern: "/storm/"})
	n.run(0, sign+" --yes", "(codes added: 3)")
	n.run(0, sign+" --detail-code", "(codes added: 3)")
	n.wantDetail(full)
	n.asked()
	n.run(0, sign+" --detail-code", "(already signed: 3)")
	if got, want := n.asked(), "304 /sitemap.xml, 404 /robots.txt, 304 /sitemap-posts.xml"; got != want {
		t.Errorf("a run over an unchanged site asks for %s, want %s", got, want)
	}
	n.publish("/sitemap-posts.xml", sitemap("2020-02-02T00:00:00.000Z"), "/content/images/storm.jpg", edited)
	n.run(0, sign, "(signed: 1, already signed: 2)")
	if got, want := n.asked(), "200 /storm/, "+strings.Repeat("304 /content/images/size/w200/storm.jpg, ", 2)+"200 /content/images/storm.jpg"; !strings.Contains(got, want) {
		t.Errorf("a run over an edited article asks for %s, want %s", got, want)
	}
	n.run(0, "mir assert https://$DOMAIN/rss/ --type ISSUED_BY --delay 0s", "(already signed: 3)")
}

// testDrupal has a site in the shape of Drupal, with everything that a run must leave alone. All names
// lead to the test's own server.
func testDrupal(t *testing.T, n *newsroom) {
	own, closed, fake := photo(40, 300, ""), photo(41, 300, ""), photo(42, 200, "")
	var packed bytes.Buffer
	zip := gzip.NewWriter(&packed)
	io.WriteString(zip, `<?xml version="1.0" encoding="UTF-8"?>`+"\n<!--Generated by the Simple XML Sitemap Drupal module.-->\n"+
		`<urlset xmlns="http://www.sitemaps.org/schemas/sitemap/0.9" xmlns:xhtml="http://www.w3.org/1999/xhtml"><url><loc>http://drupal.test/node/1</loc>`+
		`<xhtml:link rel="alternate" hreflang="de" href="http://drupal.test/de/node/1"/><priority>0.5</priority></url></urlset>`)
	zip.Close()
	n.publish("/robots.txt", "User-agent: *\nDisallow: /private/\n", "/sitemap.xml?page=1", packed.String(),
		"/sitemap.xml", `<sitemapindex><sitemap><loc>SITE/sitemap.xml?page=1</loc></sitemap></sitemapindex>`,
		"/node/1", `<!doctype html><main role="main"><h1>Title</h1><article class="node"><article class="media"><img src="/sites/default/files/styles/wide/a.jpg?itok=x1"></article>`+
			`<img src="/private/b.jpg"><img src="https://cdn.ghost.test/c.jpg"><img src="/moved.jpg"><img src="/gone.jpg"><img src="/fake.jpg"><img src="/cut.jpg"></article></main>`,
		"/rss.xml", `<rss version="2.0" xml:base="SITE/"><channel><item><link>SITE/node/1</link><description>&lt;img src="/sites/default/files/styles/wide/a.jpg?itok=x1"&gt;</description></item></channel></rss>`,
		"/sites/default/files/styles/wide/a.jpg?itok=x1", own, "/private/b.jpg", closed, "/moved.jpg", "redirect https://notdrupal.test/c.jpg",
		"/fake.jpg", fake, "/cut.jpg", fake[:900])
	n.write("fake.jpg", photo(42, 300, ""))
	n.run(0, "mir assert fake.jpg --type NOT_ISSUED_BY")
	n.serve(n)
	const sign = "mir assert --type ISSUED_BY --delay 0s "
	n.run(1, sign+"https://$DOMAIN/sitemap.xml", "(signed: 1, on another host: 2, left out: 2, held back: 1, failed: 1)", "cdn.ghost.test, notdrupal.test",
		"/private/b.jpg is closed to robots", "/gone.jpg is missing", "/cut.jpg: it cannot be compared")
	n.wantLinks(map[string]string{own: "/node/1", closed: "", fake: ""})
	if asked := n.asked(); strings.Contains(asked, "/private/") || strings.Contains(asked, "/c.jpg") {
		t.Errorf("the run asked for what it must leave alone: %s", asked)
	}
	n.run(0, sign+"https://$DOMAIN/rss.xml --include a.jpg", "(already signed: 1, not selected: 5, on another host: 1)")
	n.run(1, sign+"https://$DOMAIN/node/1", "is not a sitemap or a feed", "/sitemap.xml")
	n.run(2, sign+"https://ghost.test/sitemap.xml", "not your verified domain", "--host ghost.test")
	n.asked()
	n.run(3, "MIR_ALLOW_RANGES= "+sign+"https://$DOMAIN/sitemap.xml", "127.0.0.1")
	if asked := n.asked(); asked != "" {
		t.Errorf("without --allow-range, the run reached a site on loopback: %s", asked)
	}
}

// testCrashes kills a run after the node has stored its first batch but before the answer arrives, and then
// restarts the node under the next run.
func testCrashes(t *testing.T, n *newsroom) {
	for i := range 120 {
		n.write(fmt.Sprintf("in/%03d.txt", i), fmt.Sprint("crash ", i))
	}
	n.write("in/000.jpg", photo(50, 300, ""))
	home, err := url.Parse(n.cluster.Node(0).URL)
	n.cluster.Must(err)
	var victim atomic.Pointer[os.Process]
	proxy := httputil.NewSingleHostReverseProxy(home)
	proxy.ModifyResponse = func(answer *http.Response) error {
		if answer.Request.URL.Path != "/assertions/batch" {
			return nil
		}
		if output, _ := n.command("mir assert in --type ISSUED_BY").CombinedOutput(); !bytes.Contains(output, []byte("another run is using")) {
			t.Errorf("a second run prints %q, want that it finds the first", output)
		}
		return victim.Load().Kill()
	}
	front := httptest.NewServer(proxy)
	defer front.Close()
	killed := n.command("read; exec mir assert in --type ISSUED_BY --api-key-file desk.key --node " + front.URL)
	begin, err := killed.StdinPipe()
	n.cluster.Must(err, killed.Start())
	victim.Store(killed.Process)
	io.WriteString(begin, "\n")
	if err := killed.Wait(); err == nil || n.claim("crash 0") == nil || n.claim("crash 119") != nil {
		t.Fatalf("the run was not killed after its first batch: %v", err)
	}

	n.run(0, "gzip -t .mir/receipts/*.jsonl.gz")
	n.cluster.Must(n.cluster.Kill(0))
	resumed, output := n.command("mir assert in --type ISSUED_BY --retry-for 4m"), new(bytes.Buffer)
	resumed.Stdout = output
	messages, err := resumed.StderrPipe()
	n.cluster.Must(err, resumed.Start())
	if line, _ := bufio.NewReader(messages).ReadString('\n'); !strings.Contains(line, "connection refused: trying again") {
		t.Errorf("the run says %q, want that it waits for the node", line)
	}
	n.cluster.Must(n.cluster.Start(t.Context(), 0))
	io.Copy(io.Discard, messages)
	if err := resumed.Wait(); err != nil || !strings.Contains(output.String(), "(signed: 21, codes added: 1, already signed: 99)") {
		t.Errorf("the resumed run ends with %v, and prints:\n%s", err, output)
	}
	const countReceipts = "gzip -t .mir/receipts/*.gz && echo receipts: $(gzip -dc .mir/receipts/*.gz | wc -l), files: $(ls .mir/runs | wc -l)."
	n.run(0, countReceipts, "receipts: 121, files: 2.")
	n.run(0, fmt.Sprintf(`gzip -dc .mir/receipts/*.gz | grep "$(mir hash in/000.txt | cut -c1-64)" | MIR_WELL_KNOWN_PORT=%d mir assertion verify -`,
		n.cluster.State().WellKnownPort), "ACCEPT")
	verifyWholeRuns(t, n)

	// The second run now looks as if it was killed while it saved receipts, with an assertion that never arrived.
	n.run(0, `run=$(ls .mir/runs | sed -n '2s/.txt//p'); file=.mir/receipts/$run.jsonl.gz
		head -c $(($(wc -c < $file) / 2)) $file > half; mv half $file
		printf 'assertion_%064d %064d lost.txt\n' 0 0 >> .mir/runs/$run.txt
		touch .mir/runs/$run.unfinished-`+regexp.MustCompile(`"issuerId": *"([^"]+)"`).FindStringSubmatch(n.run(0, "cat .mir/issuer.json"))[1])
	n.run(0, "mir assert in --type ISSUED_BY", "missing receipts of the interrupted run", "(already signed: 121)")
	n.run(0, countReceipts, "receipts: 121, files: 2.")
	n.run(0, `mir assertion revoke --run "$(ls .mir/runs | sed -n '1s/.txt//p')"`, "(revoked: 100)")
}

// testParallelJobs signs the same files from three empty folders at once, with secrets from pipes and variables.
func testParallelJobs(_ *testing.T, n *newsroom) {
	n.write("release/a.txt", "job a", "release/b.txt", "job b", "release/c.txt", "job c", "single.txt", "job d")
	n.run(0, `export KEY="$(cat .mir/issuer-key.pem)" TOKEN="$(cat desk.key)"
		issuer=$(sed -n 's/.*"issuerId": "\(.*\)".*/\1/p' .mir/issuer.json)
		sign="mir assert --type ISSUED_BY --issuer $issuer --api-key-file env:TOKEN"
		$sign single.txt --key <(echo "$KEY")
		for job in 1 2 3; do
			(mkdir $job && cd $job && $sign ../release --key env:KEY) &
			started[job]=$!
		done
		for job in 1 2 3; do wait ${started[job]}; done`)
}
