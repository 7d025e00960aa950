package cases_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"mirnode/conformance/cases"
	"mirnode/conformance/chaos"
)

// pages are the project's sources of requirements, by the first word of a section.
var pages = map[string]string{
	"Protocol": "spec/protocol.md", "API": "reference/api.md", "Receipts": "spec/receipts.md", "Federation": "spec/federation.md", "Operators": "reference/operations.md", "Partners": "guides/send-events.md",
	"Audit": "guides/read-histories.md", "Feeds": "guides/watch-a-domain.md", "Peers": "spec/peers.md",
	"Answers":              "reference/answers.md",
	"Histories":            "spec/histories.md",
	"Erasure":              "guides/erase-claims.md",
	"OpenAPI":              "../api/openapi.yaml",
	"Joining a federation": "guides/join-a-federation.md", "A federation on one machine": "guides/run-a-cluster.md",
}

// TestRequirementsAreQuoted checks that the words of each requirement stand on the page that it
// names, so that neither changes alone.
func TestRequirementsAreQuoted(t *testing.T) {
	texts := map[string]string{}
	for source, file := range pages {
		data, err := os.ReadFile(filepath.Join("..", "..", "docs", file))
		if err != nil {
			t.Fatal(err)
		}
		texts[source] = plainWords(string(data))
	}
	all, err := cases.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	quoted := 0
	for _, c := range append(all, chaos.Cases()...) {
		source, _, _ := strings.Cut(c.Requirement.Section, ",")
		text, ours := texts[source]
		if !ours {
			continue
		}
		quoted++
		for part := range strings.SplitSeq(c.Requirement.Words, "…") {
			if !strings.Contains(text, strings.Trim(plainWords(part), " .")) {
				t.Errorf("%s: %q does not stand in docs/%s", c.ID, part, pages[source])
			}
		}
	}
	if quoted < 100 {
		t.Errorf("%d requirements are quoted from the project's pages: do the names of their sections still begin with these?", quoted)
	}
}

var link = regexp.MustCompile(`\[([^\]]+)\]\([^)]+\)`)

// plainWords removes Markdown formatting and line breaks.
func plainWords(s string) string {
	s = link.ReplaceAllString(s, "$1")
	s = strings.NewReplacer("`", "", "*", "", `"`, "", "“", "", "”", "", `\`, "", "|", "").Replace(s)
	return strings.ToLower(strings.Join(strings.Fields(s), " "))
}
