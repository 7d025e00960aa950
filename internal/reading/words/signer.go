package words

import (
	"time"

	"mirnode/client"
	"mirnode/internal/reading/position"
	"mirnode/protocol"
)

// Proved is Says and Cautions for an assertion whose proof was verified without asking the issuer's
// domain. record is the issuer's signed record, and logged is the time in the assertion's receipt. The
// rest of an answer is not signed, so a domain is named only if that record lists it as verified by
// then, and only as the home's statement. api/pages/js/signer.js does the same in JavaScript.
func Proved(shown *client.Assertion, record *protocol.Issuer, logged time.Time) (says Sentence, cautions []Sentence) {
	switch domain := domainOf(shown); {
	case domain != "" && (domain != record.Domain || record.VerifiedAt.After(logged)):
		return unproved(*shown)
	case domain == "" || position.Unanchored(shown):
		return Says(shown), Cautions(shown)
	}
	who := english.say("speaker.listed", domainPart(record.Domain), shown.Issuer.Home)
	return english.say(saysKey(shown.Type), who), Cautions(shown)
}

// unproved words an assertion for which the answer names a domain that the signed records do not
// support. That is usual after a change of domain, so it does not call the issuer unverified.
func unproved(a client.Assertion) (says Sentence, cautions []Sentence) {
	a.Issuer.Verification, a.DomainWhenLogged = nil, nil
	for _, code := range position.CautionsOf(&a, nil) {
		switch code {
		case position.CautionUnverified:
			cautions = append(cautions, english.say("caution.unproved"))
		case position.CautionKeyStolen: // the report is the domain's, and the signer may be the intruder
			cautions = append(cautions, english.say("not-ours.unproved"))
		default:
			cautions = append(cautions, english.wordCaution(&a, code)...)
		}
	}
	return english.sentence(saysKey(a.Type), english.say("speaker.unproved")), cautions
}
