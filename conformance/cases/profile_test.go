package cases_test

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"mirnode/conformance/cases"
)

// peerRoutes matches the paths that docs/spec/peers.md specifies, and the client routes that it names.
var peerRoutes = regexp.MustCompile(`^(/\.well-known/mir-node\.json|/peers/descriptors|/log/(checkpoint|tile|entries|` +
	`heads|forks|list|index|route-of-a-later-version|\$).*|/mirror/.*|\$\{\w+\.mirror\}.*|/records/fetch|/hint|/witness/add-checkpoint|` +
	`/node|/claims(/.*)?|/assertions|/issuers/\$\{[\w.]+\})$`)

// TestThePeerProfileTestsOnlyThePage checks that the profile has every case that quotes
// docs/spec/peers.md, and asks nothing of a node that the page does not mention.
func TestThePeerProfileTestsOnlyThePage(t *testing.T) {
	all, err := cases.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	sources := []string{"Peers", "Protocol", "C2SP tlog-checkpoint", "C2SP tlog-tiles", "C2SP tlog-witness"}
	needs := []cases.Need{cases.NeedNames, cases.NeedPeer, cases.NeedNodes2, cases.NeedNodes3, cases.NeedFaults}
	request := regexp.MustCompile(`"(?:request|requests)":.*?"path": *"([^"?]*)`)
	count := 0
	for _, c := range all {
		source, _, _ := strings.Cut(c.Requirement.Section, ",")
		if !slices.Contains(c.Profiles, cases.ProfilePeer) {
			if source == "Peers" && !slices.Contains(c.Needs, cases.NeedIssuer) {
				t.Errorf("%s quotes the page, but is not in the profile", c.ID)
			}
			continue
		}
		count++
		if !slices.Contains(sources, source) {
			t.Errorf("%s quotes %s, which is not part of the specification", c.ID, source)
		}
		for _, need := range c.Needs {
			if !slices.Contains(needs, need) && need != cases.NeedOwnNode { // that asks nothing of the node
				t.Errorf("%s needs %s, which a peer need not offer", c.ID, need)
			}
		}
		for _, step := range c.Steps {
			if path := request.FindSubmatch(step); path != nil && !peerRoutes.Match(path[1]) {
				t.Errorf("%s requests %s, which a peer need not serve", c.ID, path[1])
			}
		}
	}
	if count < 70 {
		t.Errorf("the profile has only %d cases", count)
	}
}

// TestEveryMustOfThePageHasACase also checks the reverse: a MUST case of the page quotes a "must".
func TestEveryMustOfThePageHasACase(t *testing.T) {
	data, err := os.ReadFile(filepath.Join("..", "..", pages["Peers"]))
	if err != nil {
		t.Fatal(err)
	}
	_, body, _ := strings.Cut(string(data), "\n## Routes\n")
	body, _, _ = strings.Cut(body, "\n## Testing an implementation\n")
	page := plainWords(body)
	all, err := cases.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	must := regexp.MustCompile(`\bmust\b`)
	quoted := make([]bool, len(page))
	for _, c := range all {
		if !strings.HasPrefix(c.Requirement.Section, "Peers") || c.Requirement.Level != cases.Must ||
			!slices.Contains(c.Profiles, cases.ProfilePeer) {
			continue
		}
		if !must.MatchString(c.Requirement.Words) {
			t.Errorf("%s is a MUST, but quotes no such requirement", c.ID)
		}
		for part := range strings.SplitSeq(c.Requirement.Words, "…") {
			part = strings.Trim(plainWords(part), " .")
			if at := strings.Index(page, part); at >= 0 { // otherwise TestRequirementsAreQuoted fails
				copy(quoted[at:], slices.Repeat([]bool{true}, len(part)))
			}
		}
	}
	found := must.FindAllStringIndex(page, -1)
	if len(found) < 40 {
		t.Errorf("the page has only %d requirements", len(found))
	}
	for _, at := range found {
		if !quoted[at[0]] {
			t.Errorf("no case quotes %q", page[max(0, at[0]-40):min(len(page), at[1]+60)])
		}
	}
}
