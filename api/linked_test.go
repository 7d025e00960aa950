package api_test

import (
	"fmt"
	"strings"
	"testing"

	"mirnode/client"
	"mirnode/internal/serving/services/assertions"
	"mirnode/internal/testkit/testtier"
	"mirnode/iscc"
)

// codes makes a statement about a file with a content code, and returns the statement's ID.
func (p *publisher) codes(t *testing.T, kind, hash, code string) string {
	t.Helper()
	id := p.asserts(t, kind, hash)
	expect(t, p.post(t, "/assertions/"+id+"/content-code", encoded(p.signedCode(hash, code))), 200, `"receipt"`)
	return id
}

// codeOff returns imageCode with so many of its last bits changed.
func codeOff(t *testing.T, bits int) string {
	t.Helper()
	code, err := iscc.Parse(imageCode)
	must(t, err)
	code.Body[3] ^= 1<<bits - 1
	return code.String()
}

func linkToCopy(id, outcome string) string {
	return "/a/" + file("copy") + "?like=" + strings.TrimPrefix(id, "assertion_") + outcome
}

func TestALinkToACopyShowsWhatOthersSayToday(t *testing.T) {
	f := newFixture(t, unlimited)
	herald, paper := f.newsroom(t, "Herald", "herald.example"), f.newsroom(t, "Paper", "paper.example")
	claim := paper.codes(t, "ISSUED_BY", file("x"), imageCode)
	link := linkToCopy(claim, "-copy")
	f.browse(t, link, 200).has("No difference was found").lacks("herald.example")

	denial := herald.codes(t, "NOT_ISSUED_BY", file("x"), codeOff(t, 4))
	page := f.browse(t, link, 200)
	page.has("comes from this link", "herald.example says a file like this one is not theirs", "paper.example")
	answered(t, "its proof", f.get(t, strings.Replace(link, "/a/", "/proof/", 1)), 200, claim, denial)

	matchOfDenial := func(match string) string { return fmt.Sprintf(`data-alike=%q data-match=%q`, denial, match) }
	differs := "&differs=" + strings.TrimPrefix(claim, "assertion_")
	for outcome, want := range map[string]string{
		"": "alike", "-copy": "alike", "-part95": "alike", "-copy~frames_no-difference_count6": "alike",
		"-part42": "part", "-crop": "crop", "-related": "related", "-layout": "layout", "-overlap": "overlap",
		differs: "differs",
	} {
		answered(t, "the outcome "+outcome, f.get(t, linkToCopy(claim, outcome)), 200, matchOfDenial(want))
	}
	both := linkToCopy(claim, "-crop") + "&like=" + strings.TrimPrefix(denial, "assertion_") + "-copy"
	answered(t, "a link that names both", f.get(t, both), 200, matchOfDenial("copy"))

	expect(t, herald.revokes(t, denial, ""), 200, "")
	f.browse(t, link, 200).has("herald.example withdrew")
	expect(t, paper.revokes(t, claim, ""), 200, "")
	f.browse(t, link, 200).has("herald.example withdrew", "paper.example withdrew")
}

func TestAFalseCodeConnectsNoStatementsInALink(t *testing.T) {
	f := newFixture(t, unlimited)
	claim := f.newsroom(t, "Herald", "herald.example").codes(t, "ISSUED_BY", file("x"), imageCode)
	f.newsroom(t, "Elsewhere", "elsewhere.example").codes(t, "NOT_ISSUED_BY", file("y"), imageCode)
	for name, code := range map[string]string{"unrelated": frameCodes(1)[0], "halfway": codeOff(t, 20), "none": ""} {
		stranger := f.newsroom(t, name, name+".example")
		var id string
		if code == "" {
			id = stranger.asserts(t, "NOT_ISSUED_BY", file("x"))
		} else {
			id = stranger.codes(t, "NOT_ISSUED_BY", file("x"), code)
		}
		f.browse(t, linkToCopy(id, "-copy"), 200).has(name + ".example").lacks("herald.example")
		f.browse(t, linkToCopy(claim, "-copy"), 200).has("herald.example").lacks(name+".example", "elsewhere.example")
	}
	found := decoded[client.Similar](t, f.get(t, "/assertions?similar="+claim))
	if len(found.Matches) != 1 || found.Matches[0].Assertions[0].ID != claim {
		t.Errorf("the search by the claim's code finds %+v, want only that claim", found.Matches)
	}
	answered(t, "an unknown statement", f.get(t, "/assertions?similar=assertion_"+file("invented")), 404)
}

func TestALinkToACopyFindsADenialInACrowd(t *testing.T) {
	testtier.Scenario(t)
	f := newFixture(t, unlimited)
	// Older domains fill the first page about the file, and issuers without a domain copy its code.
	for i := range assertions.MaxShown {
		f.newsroom(t, fmt.Sprint("Paper ", i), fmt.Sprintf("paper%d.example", i)).asserts(t, "NOT_ISSUED_BY", file("x"))
	}
	for i := range 2 * assertions.MaxSimilar {
		f.publisher(t, fmt.Sprint("Stranger ", i)).codes(t, "NOT_ISSUED_BY", file("x"), imageCode)
	}
	claim := f.newsroom(t, "Herald", "herald.example").codes(t, "ISSUED_BY", file("x"), imageCode)
	denial := f.newsroom(t, "Council", "council.example").codes(t, "NOT_ISSUED_BY", file("x"), codeOff(t, 2))
	link := linkToCopy(claim, "-copy")
	f.browse(t, link, 200).has("herald.example", "council.example says").lacks("paper0.example")
	answered(t, "its proof", f.get(t, strings.Replace(link, "/a/", "/proof/", 1)), 200, claim, denial)
}
