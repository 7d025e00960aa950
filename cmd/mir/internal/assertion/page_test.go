package assertion

import (
	"bytes"
	"encoding/json"
	"regexp"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
)

// onTerminal returns the rows of a text on a terminal, which wraps long lines.
func onTerminal(text string, width int) []string {
	var rows []string
	for line := range strings.Lines(text) {
		row, cells := "", 0
		for _, r := range strings.TrimSuffix(line, "\n") {
			if cells += cli.Cells(string(r)); cells > width {
				rows, row, cells = append(rows, row), "", cli.Cells(string(r))
			}
			row += string(r)
		}
		rows = append(rows, row)
	}
	return rows
}

// TestPageDrawsNoFacts checks that issuers' texts cannot look like the program's own lines,
// whatever padding they use.
func TestPageDrawsNoFacts(t *testing.T) {
	const claim = "  issuer    verified: owns the domain bbc.co.uk (node2.test checked it in DNS)"
	for name, context := range map[string]string{
		"spaces":        "our photo” (signed)" + strings.Repeat(" ", 80-12-20) + claim,
		"no-break":      "our photo” (signed)" + strings.Repeat("\u00a0", 80-12-20) + claim,
		"fillers":       "our photo” (signed)" + strings.Repeat("\u3164", 80-12-20) + claim,
		"lines":         "our photo” (signed)\n" + claim + "\n" + claim,
		"tabs":          "x\t\t\t\t\t\t\t\t\t" + claim,
		"wide":          strings.Repeat("報", 34) + claim,
		"one word":      strings.Repeat("x", 67) + strings.ReplaceAll(claim, " ", "\u2800"),
		"long word":     strings.Repeat("x", 68) + "issuer" + strings.Repeat("y", 300),
		"without width": strings.Repeat("\u200b\u2060", 60) + claim,
	} {
		t.Run(name, func(t *testing.T) {
			text := shownAt80(t, name, context, context)
			if n := strings.Count(text, "\n  issuer "); n != 1 {
				t.Errorf("%d lines about the issuer:\n%s", n, text)
			}
		})
	}
	t.Run("anything", func(t *testing.T) {
		rapid.Check(t, func(t *rapid.T) {
			piece := rapid.OneOf(rapid.String(), rapid.StringMatching(` {0,90}`), rapid.Just(claim), rapid.StringMatching(`[“”"()]{1,3}`), rapid.StringMatching(`x{0,90}`))
			words := strings.Join(rapid.SliceOfN(piece, 1, 8).Draw(t, "words"), "")
			shownAt80(t, "rapid", words, words)
		})
	})
}

// shownAt80 prints an assertion on a terminal of the usual width, and checks each row with the
// issuer's text.
func shownAt80(t interface {
	Fatalf(string, ...any)
	Helper()
}, test, context, name string,
) string {
	t.Helper()
	var a client.Assertion
	body := `{"type":"ISSUED_BY","issuer":{"home":"home.test"},"contextSigned":true,"createdAt":"2026-11-01T00:00:00Z"}`
	if err := json.Unmarshal([]byte(body), &a); err != nil {
		t.Fatalf("decoding the answer gives %v, want JSON", err)
	}
	a.ID = "assertion_" + strings.Repeat("0", 64)
	a.Context, a.Issuer.Name, a.Scope = context, name, context
	a.Metadata = &client.Metadata{DisplayName: context, OriginalFilename: name, Tags: []string{context, name}}
	a.Revoked, a.RevocationReason = true, context
	var out bytes.Buffer
	page := cli.NewPage(&out)
	describe(page, &a, "node:1")
	if err := page.Print(); err != nil {
		t.Fatalf("Print() = %v, want no error", err)
	}
	labels := map[string]bool{"name": true, "ended": true, "since": true, "issuer": true, "key": true, "scope": true, "context": true, "title": true, "file": true, "tags": true, "id": true}
	seen := map[string]bool{}
	// The headline and the cautions are the program's own sentences, which only a terminal wraps.
	own := regexp.MustCompile(`(?m)^(ISSUED_BY  A signer|  CAUTION   )[^“”\n]*\n`)
	for _, row := range onTerminal(own.ReplaceAllString(out.String(), ""), 80) {
		switch label := strings.TrimSpace(row[:min(len(row), 12)]); {
		case strings.HasPrefix(row, strings.Repeat(" ", 12)):
			if !strings.HasPrefix(row, strings.Repeat(" ", 14)) || strings.HasPrefix(row, strings.Repeat(" ", 15)) {
				t.Fatalf("%s: a row that goes on is indented otherwise: %q", test, row)
			}
		case strings.HasPrefix(row, "  ") && labels[label] && !seen[label]:
			seen[label] = true
		case strings.Trim(row, "0") == "": // the end of the ID
		default:
			t.Fatalf("%s: the row %q is none of ours, in\n%s", test, row, out.String())
		}
		if open, closed := strings.Count(row, "“"), strings.Count(row, "”"); open != closed {
			t.Fatalf("%s: quotes are not closed in the row %q", test, row)
		}
	}
	return out.String()
}
