package words

import (
	"strings"
	"time"

	"mirnode/client"
	"mirnode/internal/format/lookalike"
	"mirnode/internal/reading/position"
	"mirnode/protocol"
)

// The domain is an issuer's identity, and its name is only a label. So the subject of a sentence is
// always a checked domain or a description of ours, and never a text that an issuer chose.

// maxSubdomain is how many bytes before the registrable domain a sentence shows, so that a long
// subdomain cannot push the registrable domain off a phone's screen or out of a link preview.
const maxSubdomain = 24

// domainPart returns a checked domain for a sentence. It drops whole labels from the left of a long
// domain. Punycode is never decoded, because letters of other scripts can look like Latin ones.
func domainPart(domain string) Part {
	part := Part{Text: domain, Domain: lookalike.Registrable(domain)}
	subdomain := part.Subdomain()
	for len(subdomain) > maxSubdomain {
		_, subdomain, _ = strings.Cut(subdomain, ".")
		part.Text = "…." + subdomain + part.Domain
	}
	return part
}

// held returns the domain that the answering node saw the issuer hold when the assertion was logged,
// and since when it had been verified. The domain is "" if there was none.
func held(a *client.Assertion) (domain string, since time.Time) {
	f := position.FindingOf(a, nil)
	return f.Domain, f.Since
}

func domainOf(a *client.Assertion) string {
	domain, _ := held(a)
	return domain
}

// firstSight reports whether the time that held returns is only when the node first saw the domain.
func firstSight(a *client.Assertion) bool { return position.FindingOf(a, nil).FirstSight }

// sinceKey returns the key of a text that says since when a domain has been verified, or of its variants
// for a node that cannot tell, and for an age that an earlier domain has passed on.
func sinceKey(key string, a *client.Assertion) string {
	if firstSight(a) {
		return key + ".seen"
	}
	if v := a.Issuer.Verification; v != nil && !v.InheritedSince.IsZero() {
		return key + ".inherited"
	}
	return key
}

// recentFor is how long a domain counts as new, as in [client.Verification].
const recentFor = 30 * 24 * time.Hour

// droppedVerification returns the verification that the issuer's home has dropped although the domain
// still confirms it, or nil. Answers do not say whether such a domain is new, so the clock decides.
func droppedVerification(a *client.Assertion) *client.Verification {
	domain, since := held(a)
	if then := a.DomainWhenLogged; domain == "" || then == nil || then.Change != client.DomainDropped {
		return nil
	}
	return &client.Verification{
		By: protocol.ByDomain, Domain: domain, Since: since, FirstSight: firstSight(a),
		Recent: !firstSight(a) && time.Since(since) < recentFor,
	}
}

// domainUnchecked reports whether an assertion may lack its domain only because the node could not check it.
func domainUnchecked(a *client.Assertion) bool {
	return a.Issuer.DomainUnchecked && a.DomainWhenLogged == nil
}

// speakerKey returns the key of the text that describes who made an assertion.
func speakerKey(a *client.Assertion) string {
	switch {
	case domainOf(a) == "" && domainUnchecked(a):
		return "speaker.unchecked"
	case domainOf(a) == "":
		return "speaker.none"
	case position.Unanchored(a) && !a.KeyStolen: // a node may know of the theft without ever having seen the key
		if position.AnchorUnchecked(a) {
			return "speaker.unchecked.key"
		}
		return "speaker.unanchored"
	case position.Disowned(a):
		return "speaker.disowned"
	}
	return "speaker.domain"
}

// speaker returns who made an assertion, for the middle of a sentence. form is "", or ".another" for a
// second issuer without a domain.
func (v voice) speaker(a *client.Assertion, form string) Sentence {
	return v.say(speakerKey(a)+form, domainPart(domainOf(a)))
}

// withdrawer returns who ended an assertion. That is the domain itself if it has withdrawn what a thief
// signed. form is as for speaker.
func (v voice) withdrawer(a *client.Assertion, form string) Sentence {
	unconfirmed := position.Unanchored(a) && a.RevocationAnchor == client.AnchorHome
	if speakerKey(a) == "speaker.disowned" && !a.RevocationKeyStolen && !unconfirmed {
		return Host(domainOf(a))
	}
	return v.speaker(a, form)
}

// subjectOf returns the subject of a statement's sentence in an answer. form is as for speaker.
func (v voice) subjectOf(s *position.Said, form string) Sentence {
	if s.Holder != "" && !s.Unconfirmed {
		return v.say("speaker.holder."+string(s.Holder), domainPart(s.Domain))
	}
	if s.Assertion.Revoked {
		return v.withdrawer(s.Assertion, form)
	}
	return v.speaker(s.Assertion, form)
}

// shortly refers to an issuer that a sentence before has introduced.
func (v voice) shortly(a *client.Assertion) Part {
	if domain := domainOf(a); domain != "" {
		return domainPart(domain)
	}
	return Part{Text: v.text("speaker.this")}
}

// Says returns who made an assertion, and what its type means: "herald.test says that this file is
// not theirs".
func Says(a *client.Assertion) Sentence { return english.says(a) }

func (v voice) says(a *client.Assertion) Sentence {
	if isWithheld(a) {
		return v.say("withheld.says", a.Withheld.By)
	}
	return v.sentence(saysKey(a.Type), v.speaker(a, ""))
}

// Identity returns an issuer's checked domain, or says that it has none.
func Identity(i *client.Issuer) Sentence {
	return english.speaker(&client.Assertion{Issuer: *i}, "").capitalised()
}

// domainChanged reports whether the issuer has gained, lost or replaced a domain since an assertion was logged.
func domainChanged(a *client.Assertion) bool {
	return a.DomainWhenLogged != nil && droppedVerification(a) == nil
}

// verifiedSince returns since when the domain for which an assertion speaks has been verified. It is zero
// if there is no such domain, or if the issuer no longer holds it.
func verifiedSince(a *client.Assertion) time.Time {
	if domain, since := held(a); domain != "" && !domainChanged(a) && !position.Unanchored(a) {
		return since
	}
	return time.Time{}
}

// byline returns the name that the issuer chose, and how long its domain has been verified. It sounds
// sceptical only if a caution concerns who the issuer is. It is empty if the node does not know the name.
func (v voice) byline(a *client.Assertion) Sentence {
	if a.Issuer.Name == "" {
		return nil
	}
	key := "byline"
	if position.Doubts(a) != nil {
		key = "byline.doubted"
	}
	line := v.sentence(key, v.shortly(a), nameOf(a))
	if since := verifiedSince(a); !since.IsZero() {
		line = append(line, Part{Text: " " + v.text(sinceKey("byline.since", a), v.Date(since))})
	}
	return line
}

// The ranks of assertions. Accounts and issuers cost nothing, and a domain does.
const (
	byDomain   = iota
	byDoubtful // the issuer has a domain, but somebody else may have signed
	byActivity
	byUnverified
	bySuspended
)

// Rank orders a list of assertions by what stands behind them, smallest first: a checked domain, a
// key that the domain has not confirmed or has disowned, verification by activity, nothing, and a
// suspended issuer without a domain. It does not consider whether an assertion is still active.
func Rank(a *client.Assertion) int {
	switch f := position.FindingOf(a, nil); {
	case f.Domain != "" && (f.Unconfirmed || f.Stolen):
		return byDoubtful
	case f.Domain != "":
		return byDomain
	case f.Status == protocol.IssuerSuspended:
		return bySuspended
	case f.Status == protocol.IssuerVerified:
		return byActivity
	}
	return byUnverified
}
