package position

import (
	"slices"

	"mirnode/client"
	"mirnode/protocol"
)

// This file lets a link to a statement lead with the present position of whoever made it.

// DomainsOf returns the domain in whose name an assertion was signed, and the one that its issuer holds
// today. Their own word can take the assertion's place on its link.
func DomainsOf(a *client.Assertion) (domains []string) {
	if then, _, _ := held(a); then != "" {
		domains = append(domains, then)
	}
	if now := a.Issuer.Verification; now != nil && now.By == protocol.ByDomain {
		domains = append(domains, now.Domain)
	}
	return slices.Compact(domains)
}

// speakerFor returns the speaker that has an issuer's present position on the exact file, or nil. The
// speakers are in order of precedence, so a domain's own word comes before anything else in its name.
func speakerFor(issuer string, sorted []speaker) speaker {
	if issuer == "" {
		return nil
	}
	isIssuers := func(f *Finding) bool {
		return f.Similar == "" && (f.Issuer == issuer || f.said.Assertion.Issuer.ID == issuer)
	}
	var domains []string
	for _, s := range sorted {
		if at := slices.IndexFunc(s, isIssuers); at >= 0 {
			domains = append(domains, DomainsOf(s[at].said.Assertion)...)
		}
	}
	var own []speaker
	for _, s := range sorted {
		holdsDomain := s[0].holderUntil == 0 && slices.ContainsFunc(domains, s[0].SpeaksFor)
		if holdsDomain || slices.ContainsFunc(s, isIssuers) {
			own = append(own, s)
		}
	}
	if len(own) == 0 {
		return nil
	}
	if last := own[len(own)-1]; last[0].outlasts(own[0][0]) {
		return last
	}
	return own[0]
}

// outlasts reports whether a statement from before its issuer had a domain is still the issuer's
// position, because the domain has since said nothing of as much weight.
func (f *Finding) outlasts(later *Finding) bool {
	stands := f.Domain == "" && !f.Withdrawn && !f.Caution && !f.said.Assertion.Issuer.AfterMove
	return stands && (later.Withdrawn || weight(f) < weight(later))
}

// leadWith puts a speaker's position before the sentences that the answer has anyway, so it displaces
// none of them. A speaker that is not a domain says the rest last, or it could push a domain's warning
// out of a preview.
func leadWith(lead speaker, shown []*Finding) []*Finding {
	own := lead.sentences(true)
	others := slices.DeleteFunc(shown, func(f *Finding) bool { return f.identity() == lead[0].identity() })
	if lead[0].isDomains() {
		return slices.Concat(own, others)
	}
	return slices.Concat(own[:1], others, own[1:])
}
