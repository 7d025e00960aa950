package words

import (
	"cmp"
	"slices"

	"mirnode/client"
	"mirnode/internal/trust/position"
)

// recentNote says that the domain behind a statement is new. It is nil for an older one.
func recentNote(s *position.Said) Sentence { return recentCaution(s.Assertion, "caution.recent.short") }

// recentCaution says that the domain for which an assertion speaks is new. It is nil for an older one.
func recentCaution(a *client.Assertion, key string) Sentence {
	v := cmp.Or(droppedVerification(a), a.Issuer.Verification)
	if v == nil || !v.Recent || v.Domain != domainOf(a) || isWithheld(a) {
		return nil
	}
	domain := domainPart(v.Domain)
	domain.recent = true
	return say(key, domain, date(v.Since))
}

// Calm reports whether a caution only says that a domain is new, so that it needs no warning colour.
func (s Sentence) Calm() bool { return slices.ContainsFunc(s, func(p Part) bool { return p.recent }) }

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
