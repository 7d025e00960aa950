//go:build !windows

package main

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
)

// inFreshCheckout runs a command as a CI job does, with a copy of the folder releases and nothing but the keys.
func inFreshCheckout(apiKeyFile, command string) string {
	return `(export MIR_API_KEY="$(cat ` + apiKeyFile + `)" SIGNING_KEY="$(cat .mir/issuer-key.pem)" HOME="$(mktemp -d -p "$PWD")"
		cp -r releases "$HOME"; cd "$HOME"; ` + command + ` --key env:SIGNING_KEY)`
}

var runID = regexp.MustCompile(`run_[0-9a-f]{32}`)

// testHonestJobs runs five jobs for three nights each. None needs a yes, apart from one exclusion that matches nothing.
func testHonestJobs(t *testing.T, n *newsroom) {
	const claim = "mir assert --type ISSUED_BY "
	n.serve(n)
	var articles []string
	for night := range 3 {
		day := fmt.Sprintf("2027-01-%02d", night+1)
		text := func(kind string) string { return "honest " + kind + " " + day }
		n.write("archive/"+day+"/a.txt", text("archive"), "archive/drafts/"+day+".txt", text("draft"),
			"archive/"+day+"/a.tmp", text("scrap"), "days/"+day+"/a.txt", text("day"), "uploads/"+day+".jpg", photo(500+night, 120, ""),
			"releases/"+day+".txt", text("release"), "releases/drafts/"+day+".txt", text("next release"))
		n.run(0, claim+"archive --exclude drafts --exclude '*.tmp' --exclude-credit Wire", "(signed: 1, ")

		dated := claim + "days/" + day + " --exclude days/" + day + "/drafts/rejected"
		if night == 0 {
			n.run(2, dated, "matches nothing, so nothing was signed", "--yes")
			dated += " --yes"
		}
		n.run(0, dated, "(signed: 1)")

		n.publishPhotos(510+night, "/"+day+".jpg")
		n.publish("/"+day, story(`<img src="/`+day+`.jpg">`))
		articles = append(articles, "<item><link>SITE/"+day+"</link></item>")
		n.publish("/feed", "<rss><channel>"+strings.Join(articles[max(0, night-1):], "")+"</channel></rss>")
		n.run(0, claim+"https://$DOMAIN/feed --delay 0s --exclude members", "(signed: 1")

		n.run(0, claim+"uploads/"+day+".jpg", "To undo this run")
		n.run(0, claim+"uploads/"+day+".jpg --exclude '*.part'", "(already signed: 1)")

		n.run(0, inFreshCheckout("desk.key", claim+"releases --exclude drafts"), "(signed: 1, ")
		n.wantLinks(map[string]string{text("draft"): "", text("scrap"): "", text("next release"): ""})
	}
	if output := n.run(0, "mir issuer runs"); len(runID.FindAllString(output, -1)) != 15 {
		t.Errorf("five jobs in three nights have made these runs, want 15:\n%s", output)
	}
}

// testRunsOfOthers has a CI job and a laptop with different API keys.
func testRunsOfOthers(t *testing.T, n *newsroom) {
	const release = "mir assert releases --type ISSUED_BY"
	n.write("releases/a.txt", "others a", "releases/b.txt", "others b", "releases/drafts/c.txt", "others c",
		"own/d.txt", "others d", "incoming/e.txt", "others e")
	n.run(2, "mir assertion revoke --run last", "no run has signed anything")
	n.run(0, "mir issuer api-key new --label CI --out ci.key; mir assert own --type ISSUED_BY")

	// One file is a run of one.
	n.run(0, "mir assert incoming/*.txt --type ISSUED_BY; mir assertion revoke --run last",
		"has 1 statement from e.txt", "(revoked: 1)")
	n.run(0, "mir assertion revoke --run last", "(undone).", "(already revoked: 1)")

	id := runID.FindString(n.run(0, inFreshCheckout("ci.key", release+" --exclude drafts"), "(signed: 2, "))
	n.run(1, inFreshCheckout("ci.key", release), "held by the saved option --exclude drafts of releases")
	n.run(0, `mir issuer api-key rotate "$(mir issuer api-key list | grep CI | grep -o 'key_[0-9a-zA-Z]*')" --out next.key`)
	n.run(1, inFreshCheckout("next.key", release), "held by the saved option --exclude drafts of releases")
	n.run(2, "mir assertion revoke --run last", `the latest run is by the API key "CI"`, id+"  2 statements from releases")
	n.run(2, "mir events undo --run "+id, "mir assertion revoke --run "+id)
	n.run(1, atTerminal(t, "n", "mir assertion revoke --run "+id+" > log"), "Revoke 2 statements? [y/N]", "nothing was revoked")
	n.run(0, "mir assertion revoke --dry-run --run "+id, "a.txt", "(would revoke: 2)")
	n.run(0, atTerminal(t, "y", "mir assertion revoke --run "+id), "(revoked: 2)")
	n.run(0, "mir issuer runs", "2 statements, undone  releases")
	if n.claim("others d") == nil {
		t.Error("undoing other runs has revoked the laptop's archive")
	}

	// A successor that says something else is a run of its own.
	n.write("pair/h.txt", "others h", "pair/i.txt", "others i")
	id = runID.FindString(n.run(0, "mir assert pair --type ISSUED_BY"))
	n.run(2, "mir assertion revoke "+id, "mir assertion revoke --run "+id)
	n.run(0, "mir assertion supersede --context Corrected "+n.claim("others h").ID)
	successor := "mir assertion revoke " + n.claim("others h").ID
	n.run(0, "mir assertion revoke --run "+id, "(revoked: 1, already revoked: 1)", successor)
	n.run(0, "mir assertion revoke --run last", "1 statement from h.txt", "(revoked: 1)")

	// A source without rules does not take over those of another type in a fresh checkout.
	for night := range 2 {
		n.write(fmt.Sprintf("releases/site/stock/%d.txt", night), fmt.Sprint("others stock ", night))
		n.run(0, inFreshCheckout("desk.key", "mir assert releases/site --type ISSUED_BY --key env:SIGNING_KEY; "+
			"mir assert releases/site --type METHOD --scope camera --exclude stock"), "(signed: 1")
	}

	// Without names, the home learns neither the source nor its rules.
	n.write("secret/f.txt", "others f", "secret/embargo/g.txt", "others g")
	n.run(0, "mir assert secret --type ISSUED_BY --exclude embargo --no-filename", "(signed: 1, ")
	issuer := regexp.MustCompile(`issuer_\w+`).FindString(n.run(0, "cat .mir/issuer.json"))
	n.serve(n)
	n.publishPhotos(520, "/a.jpg")
	n.publish("/s/TOKEN/feed?key=TOKEN", "<rss><channel><item><link>SITE/a</link></item></channel></rss>", "/a", story(`<img src="/a.jpg">`))
	n.run(0, `mir assert "https://$DOMAIN/s/TOKEN/feed?key=TOKEN" --type ISSUED_BY --delay 0s --exclude members`, "(signed: 1)")
	kept := n.run(0, `for route in runs sources; do curl -sf -H "x-api-key: $(cat desk.key)" $MIR_NODE/issuers/`+issuer+`/$route; done`,
		`"source":"`+n.domain+`"`, `"source":"https://`+n.domain)
	if strings.Contains(kept, "secret") || strings.Contains(kept, "embargo") || strings.Contains(kept, "TOKEN") {
		t.Errorf("the home has names that it must not have: %s", kept)
	}
}

// testFilesOfTheRelease has the saved options and the list of a run as commit ebba63539 has written them.
func testFilesOfTheRelease(_ *testing.T, n *newsroom) {
	n.write("photos/a.txt", "released a", "photos/drafts/b.txt", "released b", "private/c.jpg", photo(530, 120, ""))
	n.run(0, "mir assert photos/a.txt --type ISSUED_BY; rm -r .mir/runs")
	n.serve(n)
	n.publishPhotos(531, "/m.jpg")
	n.publish("/sitemap.xml", sitemapOf("/members/1"), "/members/1", story(`<img src="/m.jpg">`))
	issuer := regexp.MustCompile(`issuer_\w+`).FindString(n.run(0, "cat .mir/issuer.json"))
	n.write(".mir/runs/2026-12-24-030000.txt", n.claim("released a").ID+" "+n.hashOf("../photos/a.txt")+" photos/a.txt\n",
		".mir/sources.json", strings.ReplaceAll(`[
			{"issuer":"ID","type":"ISSUED_BY","source":"photos","options":{"exclude":["drafts"],"asIs":true},"heeds":["."],
			 "layout":{"excluded":{"drafts":{"inode":1,"samples":["b.txt 10"]}}}},
			{"issuer":"ID","type":"ISSUED_BY","source":"private","options":{},"part":{"noContentCode":true}},
			{"issuer":"ID","type":"ISSUED_BY","source":"https://`+n.domain+`/sitemap.xml","options":{"exclude":["members"]}}]`,
			`"ID"`, `"`+issuer+`"`))
	n.run(1, signPhotos, "drafts/b.txt "+heldByRule)
	n.run(1, "mir assert private --type ISSUED_BY", "c.jpg "+heldByRule+" --no-content-code")
	n.run(1, signSite, "/members/1 "+heldByRule)
	n.run(0, "mir assertion revoke --run 2026-12-24-030000", "(revoked: 1)")
}
