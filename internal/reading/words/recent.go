package words

import (
	"cmp"
	"slices"

	"mirnode/client"
	"mirnode/internal/reading/position"
)

// recentNote says that the domain behind a statement is new. It is nil for an older one.
func (v voice) recentNote(s *position.Said) Sentence {
	return v.recentCaution(s.Assertion, "caution.recent.short")
}

// recentCaution says that the domain for which an assertion speaks is new. It is nil for an older one.
func (v voice) recentCaution(a *client.Assertion, key string) Sentence {
	verified := cmp.Or(droppedVerification(a), a.Issuer.Verification)
	if verified == nil || !verified.Recent || verified.Domain != domainOf(a) || isWithheld(a) {
		return nil
	}
	domain := domainPart(verified.Domain)
	domain.recent = true
	return v.say(key, domain, v.Date(verified.Since))
}

// Calm reports whether a caution only says that a domain is new, so that it needs no warning colour.
func (s Sentence) Calm() bool { return slices.ContainsFunc(s, func(p Part) bool { return p.recent }) }

// addRecent says once which of the domains in the sentences are new. Every honest domain starts that way,
// so this is a plain remark.
func (w wording) addRecent(r *Reading) {
	var domains []Part
	for _, s := range w.withSentence() {
		if domain := domainPart(s.Domain); w.recentNote(s) != nil && !slices.Contains(domains, domain) {
			domains = append(domains, domain)
		}
	}
	switch last := len(domains) - 1; {
	case last == 0:
		r.remark(w.text("caution.recent.short", domains[0]))
	case last > 0:
		named := Sentence{domains[0]}
		for _, domain := range domains[1:last] {
			named = append(named, Part{Text: w.text("format.comma")}, domain)
		}
		r.remark(w.text("caution.recent.several", named, domains[last]))
	}
}
