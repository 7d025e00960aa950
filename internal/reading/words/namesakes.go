package words

import (
	"slices"

	"mirnode/client"
	"mirnode/internal/format/language"
	"mirnode/internal/reading/position"
)

// NamesakeCautions returns the cautions that readers see about others who had an issuer's name, or
// a similar domain, before it.
func NamesakeCautions(i *client.Issuer) []Sentence {
	earlier, _ := english.namesakes(&client.Assertion{Issuer: *i})
	return earlier
}

// namesakes states which other domains use the issuer's name or resemble its domain: those that came
// before it, and the rest.
func (v voice) namesakes(a *client.Assertion) (earlier, later []Sentence) {
	for _, other := range position.NamesakesOf(a) {
		if other.Earlier {
			earlier = append(earlier, v.aboutNamesake(a, other))
		} else {
			later = append(later, v.aboutNamesake(a, other))
		}
	}
	return earlier, later
}

func (v voice) aboutNamesake(a *client.Assertion, other position.Namesake) Sentence {
	key := "namesake.name"
	if other.SameName && other.SimilarDomain {
		key = "namesake.both"
	} else if other.SimilarDomain {
		key = "namesake.domain"
	}
	name := language.Other
	if other.PartOfName {
		name = "partly"
	}
	who, since := domainPart(other.Domain), v.Date(other.Since)
	switch other.Order {
	case position.OrderOlderDomain:
		return v.say(key+".earlier", v.shortly(a), who, since, name)
	case position.OrderNotKnown:
		return v.say("namesake.unordered", v.shortly(a), who)
	case position.OrderSignedAs:
		return v.sentence("namesake.signed", v.shortly(a), who, since, name)
	case position.OrderDropped:
		return v.say("namesake.dropped", who, since)
	case position.OrderTheirsDropped:
		return v.say("namesake.until", who, v.Date(other.NamedUntil), since, name)
	case position.OrderTaken:
		taken := v.Date(a.Issuer.NamedSince)
		return v.sentence("namesake.taken", v.shortly(a), who, taken, v.Date(other.KnownSince()), name)
	case position.OrderTheirsTaken:
		return v.say("namesake.renamed", who, v.Date(other.NamedSince), since, name)
	default:
		return v.say(key, who, since, name)
	}
}

// namesakeFacts returns the namesakes that Cautions leaves out.
func (v voice) namesakeFacts(a *client.Assertion) (facts []Fact) {
	earlier, later := v.namesakes(a)
	for _, fact := range slices.Concat(earlier[min(1, len(earlier)):], later) {
		facts = append(facts, Fact{v.text("fact.namesake"), fact.String()})
	}
	if all := a.Issuer.Namesakes; all != nil && all.More > 0 {
		facts = append(facts, Fact{v.text("fact.namesake"), v.text("namesake.more", all.More)})
	}
	return facts
}
