package position

import (
	"cmp"
	"slices"

	"mirnode/internal/format/dateline"
	"mirnode/internal/format/lookalike"
	"mirnode/protocol"
)

// This file chooses the statements that get a sentence. It calls a dispute, a label or a withdrawal a
// warning. Warnings are chosen apart from claims and denials, so that neither displaces the other.

// mostWarnings bounds the warnings that are shown of each speaker but the lead.
const mostWarnings = 3

// Heard returns the findings that would get a sentence, as far as that can be told without their words.
// A node puts these on the first page of a crowded answer.
func Heard(findings []Finding) []*Finding {
	findings = slices.Clone(findings)
	noteHolders(findings)
	return choose(gather(findings, ""))
}

// choose returns the statements that get a sentence, in reading order.
func choose(sorted []speaker) (shown []*Finding) {
	heard := audible(sorted)
	var owners []speaker
	speakers := map[identity]speaker{}
	for _, s := range heard {
		speakers[s[0].identity()] = s
		if own := s.ownership(); len(own) > 0 {
			owners = append(owners, own)
		}
	}
	for i, chosen := range slices.Concat(chooseLeading(heard), chooseLeading(owners), chooseWarning(heard)) {
		who := chosen[0].identity()
		if s, waiting := speakers[who]; waiting {
			shown = append(shown, s.sentences(i == 0)...)
			delete(speakers, who)
		}
	}
	return shown
}

// chooseWarning returns the longest-verified domain besides the lead that has a warning. Two kinds of
// domain are heard without taking that place. One is the first that shares the lead's registrable
// domain, since subdomains are free. The other is the oldest of all if it has withdrawn everything,
// since it loses the lead to any newcomer, who could otherwise push the next warning out.
func chooseWarning(heard []speaker) (chosen []speaker) {
	domains := slices.DeleteFunc(slices.Clone(heard), func(s speaker) bool { return !s[0].isDomains() })
	slices.SortStableFunc(domains, func(a, b speaker) int { return byAge(a[0], b[0]) })
	hasSibling := false
	for i, s := range domains {
		switch lead := heard[0][0]; {
		case s[0] == lead || len(s.warnings()) == 0:
		case i == 0 && s[0].Withdrawn:
			chosen = append(chosen, s)
		case lookalike.Zone(s[0].Domain) != lookalike.Zone(lead.Domain):
			return append(chosen, s)
		case !hasSibling:
			chosen = append(chosen, s)
			hasSibling = true
		}
	}
	return chosen
}

// isDomains reports whether a statement is beyond doubt a domain's own.
func (f *Finding) isDomains() bool { return f.Domain != "" && !f.Unconfirmed && !f.Stolen }

func byAge(a, b *Finding) int { return cmp.Compare(end(a.Since), end(b.Since)) }

// sentences returns what is shown of a speaker: whose it says the file is, and its warnings. The file
// that explains most of the reader's picture comes first.
func (s speaker) sentences(leads bool) []*Finding {
	warnings := s.warnings()
	if !leads {
		warnings = warnings[:min(len(warnings), mostWarnings)]
	}
	whose := s.whose()
	shown := slices.Concat(whose, warnings)
	saysAsMuch := func(f *Finding) bool {
		return f.Withdrawn == s[0].Withdrawn && (f.Similar == "") == (s[0].Similar == "")
	}
	if !slices.ContainsFunc(shown, saysAsMuch) { // such as a licence, if that is all there is about this file
		shown = slices.Insert(shown, 0, s.mostTelling())
	}
	slices.SortStableFunc(shown, byExplained)
	if len(whose) == 2 && shown[0].claims() && whose[0].tiesWith(whose[1]) {
		at := slices.Index(shown, whose[1])
		shown[0], shown[at] = shown[at], shown[0] // in case of doubt, the denial comes first
	}
	return shown
}

// ownership returns the speaker with only its claims and denials.
func (s speaker) ownership() speaker {
	return slices.DeleteFunc(slices.Clone(s.standing()), func(f *Finding) bool { return !f.claims() && !f.denies() })
}

// whose returns the speaker's claim or denial, and its opposite statement about another file, unless
// a comparison has ruled that file out.
func (s speaker) whose() []*Finding {
	own := s.ownership()
	if len(own) == 0 {
		return nil
	}
	if other := own.also(); other != nil && !own[0].rulesOut(other) {
		return []*Finding{own.earliest(own[0]), own.earliest(other)}
	}
	return []*Finding{own.earliest(own[0])}
}

// earliest returns the claim with the earliest day of publication among those whose files match as well
// as a claim's own. A newsroom often uses a photo again, and a reader wants to know how old it is. Any
// other statement is returned as it is.
func (s speaker) earliest(claim *Finding) *Finding {
	if claim.said == nil || !claim.claims() {
		return claim
	}
	published := func(f *Finding) int64 { return end(dateline.Day(f.said.Assertion.Signed.Context)) }
	best := claim
	denied := map[string]bool{} // by a newer statement
	for _, f := range s {
		denied[f.Similar] = denied[f.Similar] || f.denies()
		if !denied[f.Similar] && claim.matchesAsWell(f) && published(f) < published(best) {
			best = f
		}
	}
	return best
}

// mostTelling returns the speaker's position, or a statement about the same file that has a label.
func (s speaker) mostTelling() *Finding {
	for _, f := range s.standing() {
		if f.Similar == s[0].Similar && f.label() != "" {
			return f
		}
	}
	return s[0]
}

// warnings returns the speaker's warnings without repetitions. Of those that say the same, it keeps the
// one whose file matches best, and of one type about one file, the one that is in force.
func (s speaker) warnings() (found []*Finding) {
	for _, f := range s {
		repeats := func(earlier *Finding) bool {
			if f.Withdrawn || earlier.Withdrawn {
				return f.Withdrawn == earlier.Withdrawn
			}
			return f.Type == earlier.Type && (f.Similar == earlier.Similar || f.label() == earlier.label())
		}
		if !f.hasWeakerKey(s[0]) && !slices.ContainsFunc(found, repeats) && s.warns(f) {
			found = append(found, f)
		}
	}
	return found
}

// warns reports whether one of the speaker's statements is a warning. A label without any words tells
// a reader nothing. Nor does the end of a statement that was reworded, or that was withdrawn without a
// reason and then made again.
func (s speaker) warns(f *Finding) bool {
	isLabel := f.Type == protocol.Method || f.Type == protocol.Intent
	switch {
	case !f.Withdrawn && !isLabel:
		return f.Type == protocol.Dispute || f.Type == protocol.TransformedBy
	case f.said == nil:
		return true
	}
	a := f.said.Assertion
	if !f.Withdrawn {
		return a.Scope != "" || a.Signed.Context != ""
	}
	restates := func(active *Finding) bool { return active.Type == f.Type && active.Similar == f.Similar }
	return a.Revocation != superseded && (a.RevocationReason != "" || !slices.ContainsFunc(s.standing(), restates))
}

// superseded is the member "revocation" of a statement that has a successor.
const superseded = "SUPERSEDED"

// chooseRelated returns the possibly related statement that gets a sentence, or nil. That is the closest
// one of the asked or the longest-verified domain, unless a domain that comes as early has a sentence.
// So a forger who signs a copy of a denied post does not hide the denial.
func chooseRelated(weak []Finding, shown []*Finding, asked string) *Finding {
	bySeniority := func(a, b *Finding) int {
		return cmp.Or(falseFirst(!a.isAsked(asked), !b.isAsked(asked)), byAge(a, b))
	}
	var candidates []*Finding
	for i := range weak {
		f := &weak[i]
		precedes := func(other *Finding) bool {
			known := other.identity() == f.identity() || !f.mayPrecede(other, asked)
			return other.isDomains() && known && bySeniority(other, f) <= 0
		}
		if f.isDomains() && !slices.ContainsFunc(shown, precedes) {
			candidates = append(candidates, f)
		}
	}
	if len(candidates) == 0 {
		return nil
	}
	return slices.MinFunc(candidates, func(a, b *Finding) int {
		return cmp.Or(bySeniority(a, b), byExplained(a, b), falseFirst(!a.denies(), !b.denies()),
			falseFirst(!speaker{a}.warns(a), !speaker{b}.warns(b)), byAuthority(a, b))
	})
}
