package portal

import (
	"cmp"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"mirnode/api/pages"
	"mirnode/client"
	"mirnode/internal/format/filename"
)

// Wants reports whether an assertion has the query's type, its state, its key, and each word of q. Every
// assertion has the state StateContested: the caller lists only contested ones then.
func (v *View) Wants(a *client.Assertion) bool {
	kind, state, key := v.Query.Get("type"), v.Query.Get("state"), v.Query.Get("key")
	if kind != "" && kind != string(a.Type) || key != "" && key != a.KeyFingerprint ||
		state != "" && state != StateContested && state != cmp.Or(a.Revocation, "ACTIVE") {
		return false
	}
	texts := []string{a.ID, a.ArtifactHash, a.Scope, a.Context, a.Note, a.OriginalFilename}
	if m := a.Metadata; m != nil {
		texts = append(append(texts, m.DisplayName, m.OriginalFilename, m.Context), m.Tags...)
	}
	ids, text := texts[0]+" "+texts[1], fold(strings.Join(texts[2:], " "))
	return !slices.ContainsFunc(filename.Words(fold(v.Query.Get("q"))), func(word string) bool {
		return !strings.Contains(text, word) && !isAmong(ids, word)
	})
}

// isAmong reports whether a word is a piece of one of some IDs, or a link that names one of them.
func isAmong(ids, word string) bool {
	return len(word) >= minID && strings.Contains(ids, cmp.Or(pages.FindID(word), word))
}

// minID is the shortest piece of a hash that is searched for: "2026" is in many.
const minID = 10

// fold leaves out case and accents, so that "muller" finds "Müller".
func fold(text string) string {
	withoutAccent := func(r rune) rune {
		if r >= '\u0300' && r <= '\u036f' { // in other scripts, combining marks are letters
			return -1
		}
		return unicode.ToLower(r)
	}
	return norm.NFC.String(strings.Map(withoutAccent, norm.NFD.String(text)))
}

// fileName returns the name of an assertion's file, or "". Earlier releases have put it into the metadata.
func fileName(a *client.Assertion) string {
	return cmp.Or(a.OriginalFilename, cmp.Or(a.Metadata, new(client.Metadata)).OriginalFilename)
}

// title returns what an assertion is called in the team's lists.
func title(a *client.Assertion) string {
	return cmp.Or(cmp.Or(a.Metadata, new(client.Metadata)).DisplayName, fileName(a), a.ArtifactHash)
}
