//go:build !windows

package main

import (
	"fmt"
	"runtime"
	"strings"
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

// testNarrowerOptions expects an exclusion to stay, and other narrower options only if the next run
// repeats them.
func testNarrowerOptions(_ *testing.T, n *newsroom) {
	n.write("photos/a.txt", "narrower a")
	n.run(0, signPhotos, "(signed: 1)")
	n.write("photos/drafts/b.txt", "narrower draft", "photos/c.txt", "narrower c", "photos/d.md", "narrower d")
	n.run(0, signPhotos+"--exclude drafts --include c.txt", "(signed: 1, ")
	n.run(1, signPhotos+"--include '*.txt' --exclude draft", "drafts/b.txt "+secondLook)
	n.run(0, signPhotos+"--exclude drafts", "(signed: 1, ")
	n.run(0, signPhotos+"--exclude drafts")
	byHand := []string{"--credit Anna", "--include '*.md'", "--no-content-code --yes"}
	for i, once := range byHand {
		n.run(0, signPhotos+"--exclude drafts "+once)
		n.write("photos/new.txt", fmt.Sprint("narrower new ", i))
		n.run(0, signPhotos+"--exclude drafts; rm photos/new.txt", "(signed: 1, ")
	}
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

// testOverlappingSources reaches the files that a folder's options leave out in other ways.
func testOverlappingSources(t *testing.T, n *newsroom) {
	const (
		claim   = "mir assert --type ISSUED_BY "
		nightly = claim + "all/ph --exclude drafts --exclude-credit Wire"
	)
	draft, inner, wire := "overlap draft", "overlap inner draft", photo(450, 120, "Wire")
	n.write("all/ph/a.txt", "overlap a", "all/ph/drafts/b.txt", draft, "all/ph/2026/drafts/c.txt", inner,
		"all/ph/wire.jpg", wire)
	n.run(0, nightly+" ./all/ph; ln -s all/ph link", "(signed: 1, ")
	n.run(0, `echo "sources: $(grep -c '"source"' .mir/sources.json)."`, "sources: 1.")
	for i, way := range []string{"all/ph/*", "all/ph/2026", "link/2026", "all", "all/ph/*/*.txt --skip-signed"} {
		n.write("all/ph/2026/new.txt", fmt.Sprint("overlap ", i))
		n.run(1, claim+way, secondLook, "(signed: 1, ", "over all/ph had --exclude drafts", "--yes")
		n.run(1, claim+way, secondLook)
	}
	n.run(0, claim+"all/ph/2026 --dry-run", "the real run will need a second look")
	n.run(0, claim+"all/ph/2026 --exclude drafts")
	n.write("all/ph/d.txt", "overlap d")
	n.run(1, claim+"link/drafts/b.txt all/ph/wire.jpg all/ph/d.txt", "b.txt: it "+secondLook, "wire.jpg: it "+secondLook,
		"ISSUED_BY  all/ph/d.txt")
	n.run(1, "mir assert all/ph/drafts/b.txt all/ph/d.txt --type METHOD --scope camera --json",
		`{"file":"all/ph/drafts/b.txt","error":"it `+secondLook)
	n.wantLinks(map[string]string{draft: "", inner: "", wire: ""})

	// A part that is signed by hand does not stop the nightly run.
	n.write("all/ph/2027/e.txt", "overlap e")
	n.run(0, claim+"all/ph/2027 --credit Anna")
	n.run(0, nightly, "(signed: 1, ")

	// A file that is named alone, a denial and a copy of a finished file need no second look.
	n.write("all/ph/drafts/f.txt", "overlap f", "all/ph/drafts/g.txt", "overlap g", "all/ph/drafts/h.txt", "overlap h",
		"all/ph/drafts/i.txt", "overlap i", "all/ph/drafts/j.txt", "overlap j", "all/ph/z.txt", "overlap j")
	n.run(0, claim+"all/ph/drafts/f.txt; "+claim+"all/ph/drafts/g.txt --skip-signed", "(signed: 1)")
	n.run(0, "mir assert all/ph/drafts/[hi].txt --type NOT_ISSUED_BY; rm all/ph/drafts/[hi].txt")
	n.run(0, claim+"all/ph/drafts/j.txt all/ph/z.txt --skip-signed", "(signed: 1, duplicate: 1)")

	// A folder is confirmed once.
	n.run(0, claim+"all/ph/drafts/b.txt all/ph/wire.jpg --yes")
	n.run(0, claim+"all/ph/2026 --yes", "(signed: 1, ")
	n.write("all/ph/2026/drafts/k.txt", "overlap k")
	n.run(0, claim+"all/ph/2026", "(signed: 1, ")

	// The first runs after an upgrade only record their options.
	n.write("all/ph/2026/drafts/l.txt", "overlap l")
	n.run(0, "rm .mir/sources.json; "+nightly+"; "+claim+"all/ph/2026", "(signed: 1, ")
}

func testOverlapAsks(t *testing.T, n *newsroom) {
	if runtime.GOOS != "linux" {
		t.Skip("the flags of script are those of util-linux")
	}
	testtier.Program(t, "script")
	answer := func(reply, args string) string {
		return "echo " + reply + " | script -qec 'mir assert --type ISSUED_BY " + args + "' /dev/null"
	}
	n.write("photos/2026/a.txt", "overlap asked a")
	n.run(0, signPhotos+"--exclude drafts; mir assert photos/2026 --type ISSUED_BY")
	n.write("photos/2026/drafts/b.txt", "overlap asked b", "photos/drafts/c.txt", "overlap asked c",
		"photos/d.txt", "overlap asked d")
	n.run(1, answer("n", "photos/2026"), "had --exclude drafts.", "  photos/2026/drafts/b.txt", "nothing was signed")
	n.run(1, answer("n", "photos/drafts/c.txt photos/d.txt"), "  photos/drafts/c.txt", "[y/N]", "nothing was signed")
	n.run(0, answer("y", "photos/drafts/c.txt photos/d.txt"), "photos/drafts/c.txt", "To undo this run")
	n.run(0, answer("y", "photos/2026"), "(signed: 1, already signed: 1)")
}

// testRenamedExclusion expects a second look at all files of a renamed folder, even the newest.
func testRenamedExclusion(t *testing.T, n *newsroom) {
	const nightly = signPhotos + "--exclude drafts --exclude 'raw/**' "
	n.write("photos/a.txt", "renamed a", "photos/drafts/b.txt", "renamed b", "photos/raw/1/c.txt", "renamed c")
	n.run(0, nightly, "(signed: 1, ")
	n.write("photos/d.txt", "renamed d", "photos/drafts/e.txt", "renamed e")
	n.run(0, "mv photos/drafts photos/old; "+nightly+"--dry-run", "the real run will need a second look")
	n.run(1, nightly, "old/b.txt "+secondLook, "old/e.txt "+secondLook, "(signed: 1, ", "add --exclude /old", "--yes")
	n.run(1, "rm .mir/imports.db; mkdir photos/drafts; "+nightly, "old/b.txt "+secondLook)
	n.run(1, "mv photos/old 'photos/[old'; "+nightly, "[old/b.txt "+secondLook)
	n.run(0, "rmdir photos/drafts; mv 'photos/[old' photos/drafts; "+nightly)
	n.run(0, "mv photos/drafts photos/old; "+nightly+"--exclude /old", "(already signed: 2, ")
	n.run(1, "mv photos/raw photos/done; "+nightly+"--exclude /old", "done/1/c.txt "+secondLook)
	n.wantLinks(map[string]string{"renamed b": "", "renamed c": "", "renamed e": ""})
	n.run(0, nightly+"--exclude /old --yes", "(signed: 1, ")
	n.run(0, nightly+"--exclude /old", "(already signed: 3, ")
	n.run(0, "mv photos moved; mir assert moved --type ISSUED_BY --exclude draft", "--exclude draft matches nothing")

	if runtime.GOOS == "linux" { // the flags of script are those of util-linux
		testtier.Program(t, "script")
		const atTerminal = " | script -qec 'mir assert asked --type ISSUED_BY --exclude drafts' /dev/null"
		n.write("asked/drafts/f.txt", "renamed f")
		n.run(0, "mir assert asked --type ISSUED_BY --exclude drafts; mv asked/drafts asked/old")
		n.run(1, "echo n"+atTerminal, "asked/drafts seems to have become asked/old", "  asked/old/f.txt", "nothing was signed")
		n.run(0, "echo y"+atTerminal, "(signed: 1)")
		n.run(0, "true"+atTerminal, "(already signed: 1)")
	}
}

// testFinishedDrafts expects the everyday use of an excluded folder to need no second look.
func testFinishedDrafts(t *testing.T, n *newsroom) {
	const nightly = signPhotos + "--exclude drafts --exclude '*.tmp'"
	n.write("photos/2026/a.txt", "finished a", "photos/a.tmp", "finished scrap", "photos/drafts/b.txt", "finished b",
		"photos/drafts/story/c.txt", "finished c", "photos/drafts/d.txt", "finished d")
	n.run(0, nightly, "(signed: 1, ")
	for _, change := range []string{
		"rm a.tmp; mv drafts/b.txt 2026",
		"mv drafts/story .",
		"mkdir 2027; mv drafts/d.txt 2027",
		"echo finished e > drafts/e.txt; echo finished f > f.txt",
		"mv drafts/e.txt 2026; rmdir drafts",
		"mkdir drafts; cp 2026/a.txt drafts; echo finished g > g.txt",
	} {
		output := n.run(0, "(cd photos; "+change+"); "+nightly, "(signed: 1, ")
		if strings.Contains(output, "warning") {
			t.Errorf("after %s, the run prints:\n%s\nwant no warning", change, output)
		}
	}
	// This cannot be told from a renamed folder whose files have all been replaced.
	const warning = "the excluded folder photos/drafts is gone"
	n.run(0, "(cd photos; rm -r drafts; mkdir 2028; echo finished h > 2028/h.txt); "+nightly+" --dry-run", warning)
	n.run(0, nightly+" --json", warning)
	if n.claim("finished h\n") == nil {
		t.Error("the run that warned has not signed the new folder's file")
	}
	n.run(0, "mkdir photos/drafts; echo finished i > photos/drafts/i.txt; "+nightly)
	n.run(0, "rm -r photos/drafts; mkdir photos/2029; "+nightly, warning, "(already signed: 8)")
}

// testFilesWithoutCodes expects runs to respect that a file was named with --no-content-code.
func testFilesWithoutCodes(_ *testing.T, n *newsroom) {
	const private = " --type ISSUED_BY --no-content-code"
	for i, name := range []string{"a", "b", "c", "d", "e"} {
		n.write("photos/"+name+".jpg", photo(460+i, 400, ""))
	}
	n.run(0, "mir assert photos/a.jpg"+private)
	n.run(0, "mir assert photos/[bc].jpg"+private)
	n.run(0, "mir assert photos/d.jpg --skip-signed"+private)
	n.run(0, "mir assert photos/e.jpg --dry-run"+private)
	n.run(0, signPhotos+"--detail-code", "(signed: 1, already signed: 4)")
	n.run(0, "rm .mir/imports.db; mir assert photos --type METHOD --scope camera", "(signed: 5)")
	n.run(0, "mir assertion match photos/e.jpg --dry-run", "is complete")
	n.run(0, "mir assertion match photos/a.jpg", "filled in: content code")
	n.run(0, signPhotos+"--detail-code", "(codes added: 1, already signed: 4)")

	// Without codes, a labelled copy of a fake cannot be compared, so a run must not claim it.
	n.write("fake.jpg", photo(466, 400, ""), "mixed/copy.jpg", photo(466, 300, ""), "mixed/fake.jpg", photo(467, 400, ""))
	n.run(0, "mir assert fake.jpg --type NOT_ISSUED_BY")
	n.run(0, "mir assert mixed/fake.jpg --type NOT_ISSUED_BY --no-content-code")
	n.run(0, "mir assert mixed/copy.jpg --type METHOD --scope AI-generated --no-content-code")
	n.run(1, "mir assert mixed --type ISSUED_BY", "name it alone with that flag", "(held back: 1, failed: 1)")
	n.run(0, "mir assert mixed/copy.jpg"+private)
	n.run(0, "mir assert mixed --type ISSUED_BY", "(already signed: 1, held back: 1)")

	// The changelog's step saves the choice for a file that is already signed.
	n.run(0, "rm -r .mir/no-codes; mir assert photos/b.jpg photos/c.jpg photos/d.jpg --skip-signed"+private)
	n.run(0, signPhotos+"--detail-code", "(already signed: 5)")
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
