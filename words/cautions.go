package words

import (
	"slices"

	"mirnode/client"
	"mirnode/protocol"
)

// Cautions returns what a reader must know about an assertion's issuer and key. No caution contains a
// name that an issuer chose.
func Cautions(a *client.Assertion) []Sentence { return cautionsOf(a, "caution.recent.short") }

// cautionsOf is Cautions with the key of the text about a new domain.
func cautionsOf(a *client.Assertion, recentKey string) []Sentence {
	if isWithheld(a) {
		return withheldNotices(a)
	}
	cautions := append(doubts(a), withheldNotices(a)...)
	if change := domainChange(a); change != nil {
		cautions = append(cautions, change)
	}
	if objected(&a.Issuer) {
		cautions = append(cautions, sentence("caution."+string(a.Issuer.Status), shortly(a), a.Issuer.Home))
	}
	switch reported := a.ReportedRevocation; {
	case reported != nil && a.RevocationKeyStolen:
		cautions = append(cautions, say("caution.reported.stolen", date(reported.At)))
	case reported != nil:
		cautions = append(cautions,
			say("caution.reported."+ending(reported.Revocation), a.Issuer.Home, date(reported.At), shortly(a)))
	case a.RevocationKeyStolen:
		cautions = append(cautions, say("caution.withdrawal", shortly(a)))
	}
	if recent := recentCaution(a, recentKey); recent != nil {
		cautions = append(cautions, recent)
	}
	return cautions
}

// doubts returns the cautions that concern who is speaking.
func doubts(a *client.Assertion) (cautions []Sentence) {
	who := shortly(a)
	if unanchored(a) && domainOf(a) != "" {
		cautions = append(cautions, sentence("caution.unanchored", who, a.Issuer.Home))
	}
	if a.KeyStolen {
		cautions = append(cautions, sentence("caution.stolen", who))
	} else if compromised(a) {
		cautions = append(cautions, sentence("caution.compromised", who))
	}
	switch v := a.Issuer.Verification; {
	case a.Issuer.AfterMove:
		cautions = append(cautions, say("caution.moved", a.Issuer.Home))
	case domainOf(a) != "" || a.DomainWhenLogged != nil: // domainChange explains the second case
	case v != nil && v.By == protocol.ByActivity:
		cautions = append(cautions, sentence("caution.activity"))
	default:
		cautions = append(cautions, sentence("caution.UNVERIFIED", who))
	}
	if earlier, _ := namesakes(a); earlier != nil {
		cautions = append(cautions, earlier[0])
	}
	for _, key := range nameWarnings(a) {
		cautions = append(cautions, sentence(key, who))
	}
	return cautions
}

// IssuerCautions returns what a reader must know about an issuer, whatever it has signed.
func IssuerCautions(i *client.Issuer) []Sentence {
	return cautionsOf(&client.Assertion{Issuer: *i}, "caution.recent")
}

// namesakes states which other domains use the issuer's name or resemble its domain: those that were
// verified before it, and the rest. Only the former are cautions. Otherwise anybody could put a caution
// on a newsroom's badge by copying its name.
func namesakes(a *client.Assertion) (earlier, later []Sentence) {
	if a.Issuer.Namesakes == nil {
		return nil, nil
	}
	domain, since := held(a)
	for _, other := range a.Issuer.Namesakes.Issuers {
		key := "namesake.name"
		if other.SameName && other.SimilarDomain {
			key = "namesake.both"
		} else if other.SimilarDomain {
			key = "namesake.domain"
		}
		who, name := domainPart(other.Domain), sharedName(&other)
		fact := say(key, who, date(other.Since), name)
		switch renamed, isCaution := afterRename(a, &other); {
		case isCaution:
			earlier = append(earlier, renamed)
		case renamed != nil:
			later = append(later, renamed)
		case other.Domain == domain: // the issuer held that domain itself when it made the assertion
		case domain == "":
			earlier = append(earlier, fact)
		case other.OrderUnknown, other.Since.Before(since) && firstSight(a):
			earlier = append(earlier, say("namesake.unordered", shortly(a), who))
		case other.Since.Before(since):
			earlier = append(earlier, say(key+".earlier", shortly(a), who, date(other.Since), name))
		default:
			later = append(later, fact)
		}
	}
	return earlier, later
}

// namesakeFacts returns the namesakes that Cautions leaves out.
func namesakeFacts(a *client.Assertion) (facts []Fact) {
	earlier, later := namesakes(a)
	for _, fact := range slices.Concat(earlier[min(1, len(earlier)):], later) {
		facts = append(facts, Fact{Text("fact.namesake"), fact.String()})
	}
	if all := a.Issuer.Namesakes; all != nil && all.More > 0 {
		facts = append(facts, Fact{Text("fact.namesake"), Count("namesake.more", all.More)})
	}
	return facts
}

// domainChange says what has happened to the issuer's domain since an assertion was logged. It is nil
// if nothing has.
func domainChange(a *client.Assertion) Sentence {
	then := a.DomainWhenLogged
	switch {
	case then == nil || a.Issuer.AfterMove:
		return nil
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
