package words

import (
	"slices"

	"mirnode/internal/trust/position"
)

// recentNote says that the domain behind a statement is new. It is nil for an older one.
func recentNote(s *position.Said) Sentence { return recentCaution(s.Assertion, "caution.recent.short") }

// Calm reports whether a caution only says that a domain is new, so that it needs no warning colour.
func (s Sentence) Calm() bool {
	return len(s) > 1 && (s[1] == say("caution.recent.short", s[0])[1] || s[1] == say("caution.recent", s[0], "")[1])
}

// addRecent says once which of the domains in the sentences are new. Every honest domain starts that way,
// so this is a plain remark.
func (w wording) addRecent(r *Reading) {
	var domains []Part
	for _, s := range w.withSentence() {
		if domain := domainPart(s.Domain); recentNote(s) != nil && !slices.Contains(domains, domain) {
			domains = append(domains, domain)
		}
	}
	switch last := len(domains) - 1; {
	case last == 0:
		r.remark(Text("caution.recent.short", domains[0]))
	case last > 0:
		named := Sentence{domains[0]}
		for _, domain := range domains[1:last] {
			named = append(named, Part{Text: ", "}, domain)
		}
		r.remark(Text("caution.recent.several", named, domains[last]))
	}
}
