package words

import (
	"slices"

	"mirnode/client"
	"mirnode/internal/trust/position"
)

// NamesakeCautions returns the cautions that readers see about others who had an issuer's name, or
// a similar domain, before it.
func NamesakeCautions(i *client.Issuer) []Sentence {
	earlier, _ := namesakes(&client.Assertion{Issuer: *i})
	return earlier
}

// namesakes states which other domains use the issuer's name or resemble its domain: those that came
// before it, and the rest.
func namesakes(a *client.Assertion) (earlier, later []Sentence) {
	for _, other := range position.NamesakesOf(a) {
		if other.Earlier {
			earlier = append(earlier, aboutNamesake(a, other))
		} else {
			later = append(later, aboutNamesake(a, other))
		}
	}
	return earlier, later
}

func aboutNamesake(a *client.Assertion, other position.Namesake) Sentence {
	key := "namesake.name"
	if other.SameName && other.SimilarDomain {
		key = "namesake.both"
	} else if other.SimilarDomain {
		key = "namesake.domain"
	}
	name := say("namesake.same")
	if other.PartOfName {
		name = say("namesake.part")
	}
	who, since := domainPart(other.Domain), date(other.Since)
	switch other.Order {
	case position.OrderOlderDomain:
		return say(key+".earlier", shortly(a), who, since, name)
	case position.OrderNotKnown:
		return say("namesake.unordered", shortly(a), who)
	case position.OrderSignedAs:
		return sentence("namesake.signed", shortly(a), who, since, name)
	case position.OrderDropped:
		return say("namesake.dropped", who, since)
	case position.OrderTheirsDropped:
		return say("namesake.until", who, date(other.NamedUntil), since, name)
	case position.OrderTaken:
		return sentence("namesake.taken", shortly(a), who, date(a.Issuer.NamedSince), date(other.KnownSince()), name)
	case position.OrderTheirsTaken:
		return say("namesake.renamed", who, date(other.NamedSince), since, name)
	default:
		return say(key, who, since, name)
	}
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
