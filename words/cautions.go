package words

import (
	"mirnode/client"
	"mirnode/internal/trust/position"
	"mirnode/protocol"
)

// Package position decides which cautions apply, and this file words them. No caution contains a name
// that an issuer chose, because cautions also appear on other people's sites.

// Cautions returns what a reader must know about an assertion's issuer and key.
func Cautions(a *client.Assertion) []Sentence {
	return appendNew(wordCautions(a, position.CautionsOf(a, nil)), recentCaution(a, "caution.recent.short"))
}

// IssuerCautions returns what a reader must know about an issuer, whatever it has signed.
func IssuerCautions(i *client.Issuer) []Sentence {
	a := &client.Assertion{Issuer: *i}
	return appendNew(wordCautions(a, position.CautionsOf(a, nil)), recentCaution(a, "caution.recent"))
}

// cautionsAbout returns the cautions under a statement's sentence. A domain's youth is not among them,
// since addRecent mentions it.
func cautionsAbout(s *position.Said) []Sentence { return wordCautions(s.Assertion, s.Cautions) }

func wordCautions(a *client.Assertion, codes []position.Caution) (cautions []Sentence) {
	for _, code := range codes {
		for _, caution := range wordCaution(a, code) {
			cautions = appendNew(cautions, caution)
		}
	}
	return cautions
}

// cautionKeys has the texts whose {0} is the issuer, and whose {1} is its home.
var cautionKeys = map[position.Caution]string{
	position.CautionKeyUnconfirmed:   "caution.unanchored",
	position.CautionKeyStolen:        "caution.stolen",
	position.CautionKeyReported:      "caution.compromised",
	position.CautionOnlyActivity:     "caution.activity",
	position.CautionUnverified:       "caution.UNVERIFIED",
	position.CautionNameDomain:       "caution.name.domain",
	position.CautionNameMark:         "caution.name.mark",
	position.CautionNameScripts:      "caution.name.scripts",
	position.CautionRestricted:       "caution.RESTRICTED",
	position.CautionSuspended:        "caution.SUSPENDED",
	position.CautionWithdrawalStolen: "caution.withdrawal",
	position.CautionCodeStolen:       "caution.code",
}

func wordCaution(a *client.Assertion, code position.Caution) []Sentence {
	if code == position.CautionUnverified && domainUnchecked(a) {
		return []Sentence{say("caution.unchecked")}
	}
	switch code {
	case position.CautionAfterMove:
		return []Sentence{say("caution.moved", a.Issuer.Home)}
	case position.CautionNamesake:
		earlier, _ := namesakes(a)
		return earlier[:1]
	case position.CautionWithheld:
		return withheldNotices(a)
	case position.CautionDomainChanged:
		return []Sentence{domainChange(a)}
	case position.CautionWithdrawalIgnored:
		return []Sentence{ignoredWithdrawal(a)}
	default:
		return []Sentence{sentence(cautionKeys[code], shortly(a), a.Issuer.Home)}
	}
}

func ignoredWithdrawal(a *client.Assertion) Sentence {
	reported := a.ReportedRevocation
	if a.RevocationKeyStolen {
		return say("caution.reported.stolen", date(reported.At))
	}
	return say("caution.reported."+ending(reported.Revocation), a.Issuer.Home, date(reported.At), shortly(a))
}

// domainChange says what has happened to the issuer's domain since an assertion was logged.
func domainChange(a *client.Assertion) Sentence {
	then := a.DomainWhenLogged
	switch {
	case then.Unconfirmed: // the domain is not set off like a checked one, since the home may be lying
		return sentence("change.unconfirmed", a.Issuer.Home)
	case then.Domain == "":
		return sentence("change.added")
	case then.Change == client.DomainDropped:
		return say("change.dropped", a.Issuer.Home, domainPart(then.Domain))
	case then.Change == client.DomainReplaced && then.MovedTo == "":
		return say("change.unsigned", a.Issuer.Home, domainPart(then.Domain))
	}
	what := say("change.lapsed")
	switch {
	case then.MovedTo != "":
		what = say("change.replaced", domainPart(then.MovedTo))
	case then.Change == client.DomainSucceeded:
		what = say("change.succeeded")
	}
	if then.ChangedAt.IsZero() {
		return sentence("change", domainPart(then.Domain), what)
	}
	return sentence("change.dated", domainPart(then.Domain), what, date(then.ChangedAt))
}

func objected(i *client.Issuer) bool {
	return i.Status == protocol.IssuerRestricted || i.Status == protocol.IssuerSuspended
}

// ending returns SUPERSEDED or REVOKED, whatever a node has answered.
func ending(revocation string) string {
	if revocation == "SUPERSEDED" {
		return revocation
	}
	return "REVOKED"
}
