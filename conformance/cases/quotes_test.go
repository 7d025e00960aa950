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

// pages are the project's sources of requirements, by the part of a section before its first comma.
var pages = map[string]string{
	"API":        "docs/spec/http.md",
	"Federation": "docs/spec/federation.md",
	"Histories":  "docs/spec/histories.md",
	"Keys":       "docs/spec/keys.md",
	"OpenAPI":    "api/openapi.yaml",
	"Peers":      "docs/spec/peers.md",
	"Protocol":   "docs/spec/protocol.md",
	"Receipts":   "docs/spec/receipts.md",
}

// outsideSource matches the standards and the MIR protocol's own documents, which are not in this
// repository. "Security" is one of those documents, and not the manual's page of that name.
var outsideSource = regexp.MustCompile(`^(RFC \d+|C2SP [a-z-]+|Claim format|MIR Assertions|Security)$`)

// Anybody may reword a guide or a reference page, so no case can depend on its words.
func TestOnlySpecificationsAreQuoted(t *testing.T) {
	for source, file := range pages {
		if !strings.HasPrefix(file, "docs/spec/") && file != "api/openapi.yaml" {
			t.Errorf("the source %q is %s, want a page in docs/spec or the OpenAPI document", source, file)
		}
	}
	all, err := cases.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range append(all, chaos.Cases()...) {
		source, _, _ := strings.Cut(c.Requirement.Section, ",")
		if pages[source] == "" && !outsideSource.MatchString(source) {
			t.Errorf("%s quotes %q, want a page in docs/spec, the OpenAPI document or a standard", c.ID, source)
		}
	}
}

// TestRequirementsAreQuoted checks that the words of each requirement stand on the page that it
// names, so that neither changes alone.
func TestRequirementsAreQuoted(t *testing.T) {
	texts := map[string]string{}
	for source, file := range pages {
		data, err := os.ReadFile(filepath.Join("..", "..", file))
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
				t.Errorf("%s: %q does not stand in %s", c.ID, part, pages[source])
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
