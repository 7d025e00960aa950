//go:build !windows

package main

import (
	"fmt"
	"runtime"
	"testing"

	"mirnode/internal/testkit/testtier"
)

const (
	signPhotos = "mir assert photos --type ISSUED_BY "
	secondLook = "needs a second look"
)

// testWiderOptions mistypes and forgets the options of a script, and names its folder in other ways.
func testWiderOptions(t *testing.T, n *newsroom) {
	n.write("photos/a.txt", "wider a", "photos/drafts/b.txt", "wider draft")
	n.run(0, signPhotos+"--exclude photos/drafts", "(signed: 1, not selected: 1)")
	n.run(0, "ln -s photos link; rm .mir/imports.db")
	for i, slip := range []string{
		signPhotos + "--exclude draft",
		signPhotos + "--exclude drafts,raw",
		signPhotos,
		signPhotos, // the run that was held back has not become the baseline
		"mir assert ./photos/ --type ISSUED_BY",
		"mir assert link --type ISSUED_BY",
		"cd photos; mir assert . --type ISSUED_BY --identity ../.mir/issuer.json --exclude photos/drafts",
	} {
		n.write(fmt.Sprintf("photos/%d.txt", i), fmt.Sprint("wider ", i))
		n.run(1, slip, "drafts/b.txt "+secondLook, "(signed: 1, ", "had --exclude /drafts", "--yes")
	}
	n.run(1, "mir assert photos --type METHOD --scope camera", "drafts/b.txt "+secondLook)
	n.run(1, signPhotos+"--json", `"outcome":"left-out"`, `{"error":"these options may let more through`)
	n.run(0, signPhotos+"--dry-run", "(would sign: 1, ", "the real run will need a second look")
	n.run(0, `mir assert "$PWD/photos" --type ISSUED_BY --exclude "$PWD/photos/drafts/"`, "(already signed: 8, not selected: 1)")

	// A slip that does no harm tonight would do it on a later night.
	n.run(1, "mv photos/drafts .; "+signPhotos, "(already signed: 8)")
	n.run(1, "mv drafts photos; "+signPhotos, secondLook)
	if n.claim("wider draft") != nil {
		t.Fatal("a run has signed a draft without a second look")
	}
	n.run(0, signPhotos+"--yes", "(signed: 1, already signed: 8)")
	n.run(0, signPhotos, "(already signed: 9)")

	// The first run after an upgrade has nothing to compare with.
	n.write("photos/drafts/c.txt", "wider second draft")
	n.run(0, "rm .mir/sources.json; "+signPhotos+"--exclude drafts", "(already signed: 8, not selected: 1)")
	n.run(1, signPhotos, secondLook)
	n.run(2, "echo damaged > .mir/sources.json; "+signPhotos, "the options of earlier runs cannot be read")

	n.write("private/a.jpg", photo(410, 120, ""))
	n.run(0, "rm .mir/sources.json; mir assert private --type ISSUED_BY --no-content-code", "(signed: 1)")
	n.write("private/b.jpg", photo(411, 120, ""), "private/c.txt", "wider without codes")
	n.run(1, "mir assert private --type ISSUED_BY", "(signed: 1, left out: 2)", "had --no-content-code")
}

// testNarrowerOptions expects a new exclusion to stay, but not the choice of one run by hand.
func testNarrowerOptions(_ *testing.T, n *newsroom) {
	n.write("photos/a.txt", "narrower a")
	n.run(0, signPhotos, "(signed: 1)")
	n.write("photos/drafts/b.txt", "narrower draft", "photos/c.txt", "narrower c", "photos/d.md", "narrower d")
	n.run(0, signPhotos+"--exclude drafts --include c.txt", "(signed: 1, ")
	n.run(0, signPhotos+"--exclude drafts", "(signed: 1, ")
	n.run(1, signPhotos, "drafts/b.txt "+secondLook)
	n.run(0, signPhotos+"--exclude 'DRAFT*'", "(already signed: 3, ")

	const onlyTexts = signPhotos + "--exclude 'draft*' --include '*.txt'"
	n.write("photos/notes.md", "narrower notes")
	n.run(0, onlyTexts+"; "+onlyTexts)
	n.run(1, signPhotos+"--exclude 'draft*'", "notes.md "+secondLook)

	// An exception is confirmed once.
	n.run(0, "mir assertion revoke "+n.claim("narrower a").ID)
	n.run(1, onlyTexts+" --also-revoked", "a.txt "+secondLook)
	n.run(0, onlyTexts+" --also-revoked --yes", "(signed: 1, ")
	n.run(0, onlyTexts+"; "+onlyTexts+" --also-revoked")
}

func testWiderOptionsOnASite(_ *testing.T, n *newsroom) {
	const options = "--exclude members --exclude-credit Wire"
	n.publishPhotos(420, "/a.jpg", "/b.jpg", "/wire.jpg", "/closed.jpg", "/shared.jpg")
	n.publish("/sitemap.xml", sitemapOf("/members/1", "/a"), "/a", story(`<img src="/a.jpg">`+captioned("/wire.jpg", "Photo: Wire")),
		"/members/1", story(`<time>1 May 2020</time><img src="/closed.jpg"><img src="/shared.jpg">`),
		"/b", story(`<img src="/b.jpg"><img src="/shared.jpg">`))
	n.serve(n)
	n.run(0, signSite+options, "(signed: 1, not selected: 2)")

	// The statement about the shared picture would publish the address of the closed article.
	n.publish("/sitemap.xml", sitemapOf("/members/1", "/a", "/b"), "/other.xml", sitemapOf("/a"))
	n.run(1, signSite, "/wire.jpg "+secondLook, "/closed.jpg "+secondLook, "/shared.jpg "+secondLook, "(signed: 1, ")
	n.run(1, "mir assert http://$DOMAIN/other.xml --type ISSUED_BY --delay 0s", "/wire.jpg "+secondLook)
	n.run(0, signSite+options, "(signed: 1, ")
	n.wantLinks(map[string]string{photo(422, 120, ""): "", photo(423, 120, ""): "", photo(424, 120, ""): "/b"})
}

func testWiderOptionsAsk(t *testing.T, n *newsroom) {
	if runtime.GOOS != "linux" {
		t.Skip("the flags of script are those of util-linux")
	}
	testtier.Program(t, "script")
	const mistyped = " | script -qec '" + signPhotos + "--exclude draft' /dev/null"
	n.write("photos/a.txt", "asked a", "photos/drafts/b.txt", "asked draft")
	n.run(0, signPhotos+"--exclude drafts")
	n.write("photos/c.txt", "asked c")
	for range 2 {
		n.run(1, "echo n"+mistyped, "had --exclude drafts, and this one has --exclude draft.", "let 1 file through",
			"  photos/drafts/b.txt", "Sign 2 files? [y/N]", "nothing was signed")
	}
	n.run(0, "echo y"+mistyped, "(signed: 2, already signed: 1)")
	n.run(0, "true"+mistyped, "(already signed: 3)")
}
