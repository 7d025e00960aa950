package words

import (
	"mirnode/client"
	"mirnode/internal/reading/position"
	"mirnode/protocol"
)

// Package position decides which cautions apply, and this file words them. No caution contains a name
// that an issuer chose, because cautions also appear on other people's sites.

// Cautions returns what a reader must know about an assertion's issuer and key.
func Cautions(a *client.Assertion) []Sentence { return english.cautions(a) }

func (v voice) cautions(a *client.Assertion) []Sentence {
	return appendNew(v.wordCautions(a, position.CautionsOf(a, nil)), v.recentCaution(a, "caution.recent.short"))
}

// IssuerCautions returns what a reader must know about an issuer, whatever it has signed.
func IssuerCautions(i *client.Issuer) []Sentence {
	a := &client.Assertion{Issuer: *i}
	return appendNew(english.wordCautions(a, position.CautionsOf(a, nil)), english.recentCaution(a, "caution.recent"))
}

// cautionsAbout returns the cautions under a statement's sentence. A domain's youth is not among them,
// since addRecent mentions it.
func (v voice) cautionsAbout(s *position.Said) []Sentence {
	cautions := v.wordCautions(s.Assertion, s.Cautions)
	if s.Mirrored {
		cautions = append(cautions, v.say("match.mirrored"))
	}
	return cautions
}

func (v voice) wordCautions(a *client.Assertion, codes []position.Caution) (cautions []Sentence) {
	for _, code := range codes {
		for _, caution := range v.wordCaution(a, code) {
			cautions = appendNew(cautions, caution)
		}
	}
	return cautions
}

// cautionKeys has the texts whose values are the issuer and its home.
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

func (v voice) wordCaution(a *client.Assertion, code position.Caution) []Sentence {
	if code == position.CautionUnverified && domainUnchecked(a) {
		return []Sentence{v.say("caution.unchecked")}
	}
	if code == position.CautionKeyUnconfirmed && position.AnchorUnchecked(a) {
		return []Sentence{v.sentence("caution.unchecked.key", v.shortly(a), a.Issuer.Home)}
	}
	switch code {
	case position.CautionAfterMove:
		return []Sentence{v.say("caution.moved", a.Issuer.Home)}
	case position.CautionNamesake:
		earlier, _ := v.namesakes(a)
		return earlier[:1]
	case position.CautionWithheld:
		return v.withheldNotices(a)
	case position.CautionDomainChanged:
		return []Sentence{v.domainChange(a)}
	case position.CautionWithdrawalUndecided:
		return []Sentence{v.say("caution.undecided")}
	case position.CautionWithdrawalIgnored:
		return []Sentence{v.ignoredWithdrawal(a)}
	default:
		return []Sentence{v.sentence(cautionKeys[code], v.shortly(a), a.Issuer.Home)}
	}
}

func (v voice) ignoredWithdrawal(a *client.Assertion) Sentence {
	reported := a.ReportedRevocation
	if a.RevocationKeyStolen {
		return v.say("caution.reported.stolen", v.Date(reported.At))
	}
	return v.say("caution.reported."+ending(reported.Revocation), a.Issuer.Home, v.Date(reported.At), v.shortly(a))
}

// domainChange says what has happened to the issuer's domain since an assertion was logged.
func (v voice) domainChange(a *client.Assertion) Sentence {
	then := a.DomainWhenLogged
	switch {
	case then.Unconfirmed: // the domain is not set off like a checked one, since the home may be lying
		return v.sentence("change.unconfirmed", a.Issuer.Home)
	case then.Domain == "":
		return v.sentence("change.added")
	case then.Change == client.DomainDropped:
		return v.say("change.dropped", a.Issuer.Home, domainPart(then.Domain))
	case then.Change == client.DomainReplaced && then.MovedTo == "":
		return v.say("change.unsigned", a.Issuer.Home, domainPart(then.Domain))
	}
	key := "change.lapsed"
	switch {
	case then.MovedTo != "":
		key = "change.replaced"
	case then.Change == client.DomainSucceeded:
		key = "change.succeeded"
	}
	if !then.ChangedAt.IsZero() {
		key += ".dated"
	}
	return v.say(key, domainPart(then.Domain), v.Date(then.ChangedAt), domainPart(then.MovedTo))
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
