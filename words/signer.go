package words

import "mirnode/client"

// Proved is Says and Cautions for an assertion whose proof was verified without asking the issuer's
// domain. listed is the domain in the issuer's signed record, or "". The rest of an answer is not
// signed, so a domain is named only if that record lists it too, and as the home's statement.
// pages/js/signer.js does the same in JavaScript.
func Proved(shown *client.Assertion, listed string) (says Sentence, cautions []Sentence) {
	a := *shown
	if domain := domainOf(&a); domain != "" && domain != listed {
		a.Issuer.Verification, a.DomainWhenLogged = nil, nil
	}
	if speakerKey(&a) != "speaker.domain" {
		return Says(&a), Cautions(&a)
	}
	return say("says", say("speaker.listed", domainPart(listed), a.Issuer.Home), Meaning(a.Type)), Cautions(&a)
}
