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
	heldByRule = "is held by the saved option"
)

// atTerminal returns a script that runs a command at a terminal, and types a reply.
func atTerminal(t *testing.T, reply, command string) string {
	t.Helper()
	testtier.Program(t, "script")
	if runtime.GOOS != "linux" {
		t.Skip("the flags of script are those of util-linux")
	}
	return "echo " + reply + " | script -qec '" + command + "' /dev/null"
}

// testWiderOptions mistypes and forgets the options of a script, and names its folder in other ways.
func testWiderOptions(t *testing.T, n *newsroom) {
	n.write("photos/a.txt", "wider a", "photos/drafts/b.txt", "wider draft")
	n.run(0, signPhotos+"--exclude photos/drafts", "(signed: 1, not selected: 1)")
	n.run(0, "ln -s photos link; rm .mir/imports.db")
	for i, slip := range []string{
		signPhotos,
		signPhotos, // the run that was held has not replaced the rules
		"mir assert ./photos/ --type ISSUED_BY",
		"mir assert link --type ISSUED_BY",
	} {
		n.write(fmt.Sprintf("photos/%d.txt", i), fmt.Sprint("wider ", i))
		n.run(1, slip, "drafts/b.txt "+heldByRule, "(signed: 1, ", "removes the saved --exclude /drafts for photos", "--yes")
	}
	for range 2 {
		n.run(1, "mir assert photos --type METHOD --scope camera", "drafts/b.txt "+heldByRule)
	}
	n.run(1, signPhotos+"--json", `"outcome":"left-out"`, `{"error":"saved rules have held 1 file"`)
	n.run(0, signPhotos+"--dry-run", "(already signed: 5, left out: 1)", "the real run will need a yes")
	n.run(0, `mir assert "$PWD/photos" --type ISSUED_BY --exclude "$PWD/photos/drafts/"`, "(already signed: 5, not selected: 1)")

	// A slip that holds no file is no failure, but it does not remove the rule.
	n.run(0, "mv photos/drafts .; "+signPhotos, "(already signed: 5)")
	n.run(1, "mv drafts photos; "+signPhotos, heldByRule)
	if n.claim("wider draft") != nil {
		t.Fatal("a run has signed a draft without a yes")
	}
	n.run(2, signPhotos+"--exclude tmp", "matches nothing", "A yes removes the saved --exclude /drafts for photos")
	n.run(0, signPhotos+"--yes", "(signed: 1, already signed: 5)", "--yes removes the saved --exclude /drafts for photos")
	n.write("photos/drafts/c.txt", "wider second draft")
	n.run(0, signPhotos, "(signed: 1, already signed: 6)")
	n.run(2, "echo damaged > .mir/sources.json; "+signPhotos, "the options of earlier runs cannot be read")
	n.run(0, "mir assert photos/drafts/c.txt --type NOT_ISSUED_BY; rm .mir/sources.json")

	// The choice of no codes is saved at once, and holds only the files that would get codes.
	n.write("private/a.jpg", photo(410, 120, ""))
	n.run(0, "mir assert private --type ISSUED_BY", "(signed: 1)")
	n.write("private/b.jpg", photo(411, 120, ""))
	n.run(0, "mir assert private --type ISSUED_BY --no-content-code", "(signed: 1, ")
	n.write("private/c.jpg", photo(412, 120, ""), "private/d.txt", "wider without codes")
	n.run(1, "mir assert private --type ISSUED_BY", "(signed: 1, already signed: 1, left out: 2)", "--no-content-code")
}

// testWordsThatCannotBeMeant has the slips of a shell and of a first run.
func testWordsThatCannotBeMeant(t *testing.T, n *newsroom) {
	const claim = "mir assert --type ISSUED_BY "
	n.write("photos/own/a.txt", "words a", "photos/drafts/b.txt", "words b", "photos/drafts/c.txt", "words c",
		"photos/private/d.txt", "words d", "photos/[2024] old/e.txt", "words e", "photos/.git/f", "words f")
	for _, slip := range []string{
		"photos --exclude photos/drafts/*", "photos --exclude photos/drafts photos/private --yes", "photos photos/drafts/*",
	} {
		n.run(2, claim+slip, "lies inside the argument photos", "quotation marks")
	}
	n.run(2, claim+"photos/*/*.txt --exclude photos/drafts/*", "photos/drafts/c.txt is given twice")
	n.run(2, claim+"photos --exclude drafts,private", "--exclude drafts,private matches nothing, so nothing was signed")
	n.run(2, claim+"photos --exclude draft", "--exclude draft matches nothing")
	n.run(0, atTerminal(t, "n", claim+"photos --exclude draft | tee log"), "matches nothing", "Sign 5 files? [y/N]", "nothing was signed")
	n.run(0, atTerminal(t, "n", claim+"photos 2>&1 | tee log"), "Sign 5 files? [y/N]", "nothing was signed")
	n.run(0, "test ! -e .mir/sources.json")

	const others = " --exclude photos/private --exclude '[2024] old'"
	n.run(0, claim+"photos/* --exclude drafts"+others, "(signed: 1, not selected: 3)")
	n.run(1, claim+"photos/*"+others, "photos/drafts/b.txt "+heldByRule)
	n.run(0, claim+"photos/*/*.txt --exclude drafts"+others, "(already signed: 1, not selected: 4)")
	n.run(0, claim+"photos --exclude 'drafts/*' --exclude c.txt --exclude .git --exclude private --exclude '[2024] old/*'",
		"(already signed: 1, ")
	n.wantLinks(map[string]string{"words b": "", "words c": "", "words d": "", "words e": ""})

	// The folders above an argument are not compared.
	n.write("tmp/pictures/g.txt", "words g", "tmp/pictures/tmp/h.txt", "words h")
	n.run(0, claim+"tmp/pictures --exclude tmp", "(signed: 1, not selected: 1)")

	// An exclusion is also saved if a wildcard has named the files. The cache needs little address space.
	n.write("flat/i.txt", "words i", "flat/draft-j.txt", "words j")
	n.run(0, "ulimit -v 8000000; "+claim+"flat/* --exclude 'draft-*'", "(signed: 1, not selected: 1)")
	n.run(1, claim+"flat/*", heldByRule+" --exclude 'draft-*' of flat")
	n.run(1, claim+"flat/* --skip-signed", heldByRule, "confirm a run over its folder")
	n.write("deep/drafts/2026/k.txt", "words k", "deep/done/2026/wip-l.txt", "words l")
	n.run(0, claim+"deep/*/*/*.txt --exclude drafts --exclude 'deep/*/*/wip-*'", "(not selected: 2)")
	n.write("deep/drafts/2026/m.txt", "words m")
	n.run(1, claim+"deep", "(left out: 3)")
}

// testNarrowerOptions expects an exclusion to stay, and other narrower options only if the next run
// repeats them.
func testNarrowerOptions(_ *testing.T, n *newsroom) {
	n.write("photos/a.txt", "narrower a")
	n.run(0, signPhotos, "(signed: 1)")
	n.write("photos/drafts/b.txt", "narrower draft", "photos/c.txt", "narrower c", "photos/d.md", "narrower d")
	n.run(0, signPhotos+"--exclude drafts --include c.txt", "(signed: 1, ")
	n.run(1, signPhotos+"--include '*.txt'", "drafts/b.txt "+heldByRule)
	n.run(0, signPhotos+"--exclude drafts", "(signed: 1, ")
	for i, once := range []string{"--credit Anna", "--include '*.md'", "--include '*.md' --yes"} {
		n.run(0, signPhotos+"--exclude drafts "+once)
		n.write("photos/new.txt", fmt.Sprint("narrower new ", i))
		n.run(0, signPhotos+"--exclude drafts; rm photos/new.txt", "(signed: 1, ")
	}
	n.run(0, signPhotos+"--exclude 'DRAFT*'", "(already signed: 3, ")

	const onlyTexts = signPhotos + "--exclude drafts --include '*.txt'"
	n.write("photos/notes.md", "narrower notes")
	n.run(0, onlyTexts+"; "+onlyTexts)
	for range 3 { // repeating a wider choice is no yes
		n.run(1, signPhotos+"--exclude drafts --include '*.md'", "notes.md "+heldByRule)
	}

	// Nobody types an exception by mistake.
	n.run(0, "mir assertion revoke "+n.claim("narrower a").ID)
	n.run(0, onlyTexts+" --also-revoked", "(signed: 1, ")

	// A folder on its own keeps its first choice.
	n.write("own/a.jpg", photo(415, 120, "Anna"), "own/b.jpg", photo(416, 120, "Wire"))
	n.run(0, "mir assert own --type ISSUED_BY --credit Anna", "(signed: 1, ")
	n.run(1, "mir assert own --type ISSUED_BY", "b.jpg "+heldByRule+" --credit Anna")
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
	n.run(0, nightly+"; ln -s all/ph link", "(signed: 1, ")
	for i, way := range []string{"all/ph/*", "link/2026", "all", "all/ph/*/*.txt --skip-signed"} {
		n.write("all/ph/2026/new.txt", fmt.Sprint("overlap ", i))
		n.run(1, claim+way, heldByRule, "(signed: 1, ", "--exclude drafts of all/ph", "--yes")
		n.run(1, claim+way, heldByRule)
	}
	n.write("all/ph/d.txt", "overlap d")
	n.run(1, claim+"link/drafts/b.txt all/ph/wire.jpg all/ph/d.txt", "b.txt: it "+heldByRule, "wire.jpg: it "+heldByRule,
		"ISSUED_BY  all/ph/d.txt")
	n.run(1, "mir assert all/ph/drafts/b.txt all/ph/d.txt --type METHOD --scope camera --json",
		`{"file":"all/ph/drafts/b.txt","error":"it `+heldByRule)
	n.run(1, claim+"all/ph/drafts/b.txt --skip-signed", heldByRule)
	n.wantLinks(map[string]string{draft: "", inner: "", wire: ""})

	// A part that is signed by hand does not stop the nightly run, but its exclusions bind that run.
	n.write("all/ph/2027/e.txt", "overlap e", "all/ph/2027/secret.txt", "overlap secret")
	n.run(0, claim+"all/ph/2027 --credit Anna --exclude secret.txt")
	n.run(1, nightly, "(signed: 1, ", "secret.txt "+heldByRule)
	n.run(0, "rm all/ph/2027/secret.txt; "+nightly)

	// A denial and a copy of a finished file are not held.
	n.write("all/ph/drafts/h.txt", "overlap h", "all/ph/drafts/j.txt", "overlap j", "all/ph/z.txt", "overlap j")
	n.run(0, "mir assert all/ph/drafts/h.txt --type NOT_ISSUED_BY; rm all/ph/drafts/h.txt")
	n.run(0, claim+"all/ph/drafts/j.txt all/ph/z.txt --skip-signed --json", `{"file":"all/ph/z.txt","outcome":"signed"`)

	// A yes to deny a folder does not let its files be claimed.
	n.write("all/ph/drafts/fakes/n.txt", "overlap n")
	n.run(0, "mir assert all/ph/drafts/fakes --type NOT_ISSUED_BY --yes", "(signed: 1)")
	n.write("all/ph/drafts/fakes/o.txt", "overlap o")
	n.run(1, claim+"all/ph/drafts/fakes/o.txt", "o.txt "+heldByRule)
	n.run(1, claim+"all/ph/drafts/fakes", "o.txt "+heldByRule)

	// A yes for named files saves nothing. One for a folder holds inside that folder, for the rules of that time.
	n.run(0, claim+"all/ph/drafts/b.txt --yes")
	n.run(1, claim+"all/ph/wire.jpg", heldByRule)
	n.run(0, claim+"all/ph/2026 --yes", "(signed: 1, ")
	n.write("all/ph/2026/drafts/k.txt", "overlap k", "all/ph/2026/drafts/l.txt", "overlap l", "all/ph/2026/raw/m.txt", "overlap m")
	n.run(0, claim+"all/ph/2026/drafts/k.txt")
	n.run(1, claim+"all/ph --exclude raw", "l.txt "+heldByRule)
	n.run(1, claim+"all/ph/2026", "(signed: 1, ", "m.txt "+heldByRule+" --exclude raw")
}

func testOverlapAsks(t *testing.T, n *newsroom) {
	answer := func(reply, args string) string { return atTerminal(t, reply, "mir assert --type ISSUED_BY "+args) }
	n.write("photos/2026/a.txt", "overlap asked a", "photos/drafts/c.txt", "overlap asked c")
	n.run(0, signPhotos+"--exclude drafts; mir assert photos/2026 --type ISSUED_BY")
	n.write("photos/2026/drafts/b.txt", "overlap asked b", "photos/d.txt", "overlap asked d")
	n.run(1, answer("n", "photos/2026"), "also applies to later runs", "photos/2026/drafts/b.txt "+heldByRule, "nothing was signed")
	n.run(1, answer("n", "photos/drafts/c.txt photos/d.txt"), "photos/drafts/c.txt "+heldByRule, "Sign 2 files? [y/N]", "nothing was signed")
	n.run(0, answer("y", "photos/drafts/c.txt photos/d.txt"), "photos/drafts/c.txt", "To undo this run")
	n.run(0, answer("y", "photos/2026"), "(signed: 1, already signed: 1)")
	n.write("photos/2026/drafts/e.txt", "overlap asked e")
	n.run(0, "mir assert photos/2026 --type ISSUED_BY", "(signed: 1, ")

	// The question names every rule that the yes would lift.
	n.write("quiet/drafts/f.jpg", photo(454, 120, ""))
	n.run(0, "mir assert quiet --type ISSUED_BY --exclude drafts --no-content-code")
	n.run(1, answer("n", "quiet/drafts/f.jpg"), "--exclude drafts of quiet, and "+heldByRule+" --no-content-code")

	// A copy of a fake is held even if it is named alone.
	n.write("fake.jpg", photo(455, 300, ""), "copy.jpg", photo(455, 180, ""), "own.jpg", photo(456, 120, ""))
	n.run(0, "mir assert fake.jpg --type NOT_ISSUED_BY")
	n.run(1, answer("n", "copy.jpg --json > log"), "copy.jpg looks like a file that you have denied", "nothing was signed")
	n.run(0, answer("y", "copy.jpg"), "To undo this run")
	if output := n.run(0, answer("n", "own.jpg"), "To undo this run"); strings.Contains(output, "[y/N]") {
		t.Errorf("an honest file gets a question:\n%s", output)
	}
}

// testRenamedExclusion expects a new folder to be held if an excluded one is gone, whatever files it has.
func testRenamedExclusion(t *testing.T, n *newsroom) {
	const (
		nightly = signPhotos + "--exclude drafts --exclude 'raw/*.txt' "
		doubted = "is in a new folder that may be the excluded folder photos/"
	)
	n.write("photos/a.txt", "renamed a", "photos/drafts/b.txt", "renamed b", "photos/raw/c.txt", "renamed c")
	n.run(0, nightly, "(signed: 1, ")
	n.write("photos/d.txt", "renamed d", "photos/drafts/b.txt", "renamed and edited b")
	n.run(0, "mv photos/drafts photos/old; "+nightly+"--dry-run", "the real run will need a yes")
	n.run(1, nightly, "old/b.txt "+doubted+"drafts", "(signed: 1, ", "--exclude /old", "--yes")
	n.write("photos/later/e.txt", "renamed e")
	n.run(1, "rm .mir/imports.db; mkdir photos/drafts; "+nightly, "old/b.txt "+doubted, "(signed: 1, ")
	n.run(1, "mir assert photos/old/b.txt --type ISSUED_BY", doubted)
	n.run(1, "mv photos/old 'photos/[old'; "+nightly, "[old/b.txt "+doubted)
	n.run(0, "rmdir photos/drafts; mv 'photos/[old' photos/drafts; "+nightly)
	n.run(0, "mv photos/drafts photos/old; "+nightly+"--exclude /old", "(already signed: 3, ")
	n.run(1, "mv photos/raw photos/done; "+nightly+"--exclude /old", "done/c.txt "+doubted+"raw")
	n.wantLinks(map[string]string{"renamed and edited b": "", "renamed c": ""})
	n.run(0, atTerminal(t, "y", signPhotos+"--exclude /old"), "done/c.txt "+doubted, "(signed: 1, ")
	n.write("photos/done/f.txt", "renamed f")
	n.run(0, signPhotos+"--exclude /old", "(signed: 1, ")
}

// testFinishedDrafts expects the everyday use of an excluded folder to need no yes.
func testFinishedDrafts(t *testing.T, n *newsroom) {
	const nightly = signPhotos + "--exclude drafts --exclude '*.tmp'"
	n.write("photos/2026/a.txt", "finished a", "photos/in/a.tmp", "finished scrap", "photos/drafts/b.txt", "finished b",
		"photos/drafts/story/c.txt", "finished c", "photos/drafts/d.txt", "finished d")
	n.run(0, nightly, "(signed: 1, ")
	for _, change := range []string{
		"mv drafts/b.txt 2026",
		"mv drafts/story .; mv in out",
		"mkdir 2027; mv drafts/d.txt 2027",
		"echo finished e > drafts/e.txt; echo finished f > f.txt",
		"cd ..; cp -r photos checkout; rm -r photos; mv checkout photos; mkdir photos/2028; echo finished g > photos/2028/g.txt",
		"mv drafts/e.txt 2026; rmdir drafts",
		"mkdir -p day1/drafts; cp 2026/a.txt day1/drafts; echo finished h > day1/h.txt",
		"rm -r day1/drafts; mkdir -p day2/drafts day2/final; echo finished i > day2/final/i.txt",
	} {
		output := n.run(0, "(cd photos; "+change+"); "+nightly, "(signed: 1, ")
		if strings.Contains(output, "warning") {
			t.Errorf("after %s, the run prints:\n%s\nwant no warning", change, output)
		}
	}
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
	n.run(0, "rm -r .mir/no-codes; "+signPhotos+"--detail-code", "(signed: 1, already signed: 4)")
	n.run(0, "rm .mir/imports.db; mir assert photos --type METHOD --scope camera", "(signed: 5)")
	n.run(0, "mir assert photos/b.jpg --type LICENSED_TO --scope Anna", "photos/b.jpg gets no codes")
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

	// A run sends a mark that only this machine has.
	n.write("late/f.jpg", photo(468, 400, ""))
	n.run(0, "mir assert late --type ISSUED_BY --no-content-code")
	n.run(0, `touch ".mir/no-codes/$(mir hash late/f.jpg | cut -c1-64)"; mir assert late --type ISSUED_BY --yes`, "(already signed: 1)")
	n.run(0, "rm -r .mir/no-codes; mir assert late --type ISSUED_BY", "(already signed: 1)")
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
	n.run(1, signSite, "/wire.jpg "+heldByRule, "/members/1 "+heldByRule, "(signed: 2, ")
	n.run(1, "mir assert http://$DOMAIN/other.xml --type ISSUED_BY --delay 0s", "/wire.jpg "+heldByRule)
	n.run(0, signSite+options, "(already signed: 3, ")
	n.wantLinks(map[string]string{photo(422, 120, ""): "", photo(423, 120, ""): "", photo(424, 120, ""): "/b"})
}

func testWiderOptionsAsk(t *testing.T, n *newsroom) {
	n.write("photos/a.txt", "asked a", "photos/drafts/b.txt", "asked draft")
	n.run(0, signPhotos+"--exclude drafts")

	// A slip that holds nothing asks nothing, and keeps the rule.
	n.run(0, "mv photos/drafts .; "+atTerminal(t, "y", signPhotos)+"; mv drafts photos", "(already signed: 1)")
	n.write("photos/c.txt", "asked c")
	for range 2 {
		n.run(1, atTerminal(t, "n", signPhotos+"--exclude draft"), "--exclude draft matches nothing",
			"photos/drafts/b.txt "+heldByRule+" --exclude drafts", "Sign 2 files? [y/N]", "nothing was signed")
	}
	n.run(0, atTerminal(t, "y", signPhotos+"--exclude draft"), "(signed: 2, already signed: 1)")
	n.write("photos/drafts/d.txt", "asked d")
	n.run(0, signPhotos+"--exclude draft", "(signed: 1, ")
}
