package words

import (
	"time"

	"mirnode/client"
)

// earlierName returns a name that an issuer once chose, in quotation marks and without check marks.
func earlierName(name string) Sentence { return Quoted(Name(&client.Issuer{Name: name})) }

// NameHistory returns a fact for each of an issuer's earlier names, in the given order.
func NameHistory(names []client.FormerName) (facts []Fact) {
	for _, n := range names {
		text := Text("name.former", earlierName(n.Name), date(n.Since), date(n.Until))
		facts = append(facts, Fact{Text("fact.name.former"), text})
	}
	return facts
}

// renameFacts returns the name under which an assertion was signed, if the issuer has changed it
// since. Otherwise it returns the issuer's previous name, if there is one.
func renameFacts(a *client.Assertion) []Fact {
	if a.NameWhenLogged != "" {
		return []Fact{{Text("fact.name.then"), earlierName(a.NameWhenLogged).String()}}
	}
	former := a.Issuer.FormerNames.List()
	return NameHistory(former[:min(1, len(former))])
}

// afterRename words a namesake for which a rename matters: either issuer took the name after it had
// verified its domain, or no longer uses it. The sentence is nil for every other namesake. Then the
// age of the two domains says who came first.
func afterRename(a *client.Assertion, other *client.Namesake) (s Sentence, isCaution bool) {
	domain, since := held(a)
	who, theirs := domainPart(other.Domain), latest(other.Since, other.NamedSince)
	name := sharedName(other)
	cameFirst := domain == "" || theirs.Before(latest(since, a.Issuer.NamedSince))
	switch {
	case !other.SameName || other.Domain == domain:
		return nil, false
	case other.FormerName != "":
		// An issuer that has given up a name is not warned of forever, but what it signed under it
		// is.
		if a.NameWhenLogged == other.FormerName {
			return sentence("namesake.signed", shortly(a), who, date(other.Since), name), true
		}
		return say("namesake.dropped", who, date(other.Since)), false
	case !other.NamedUntil.IsZero():
		return say("namesake.until", who, date(other.NamedUntil), date(other.Since), name), cameFirst
	case other.SimilarDomain && other.Since.Before(since):
		return nil, false
	case domain != "" && cameFirst && a.Issuer.NamedSince.After(since):
		return sentence("namesake.taken", shortly(a), who, date(a.Issuer.NamedSince), date(theirs), name), true
	case !other.NamedSince.IsZero():
		return say("namesake.renamed", who, date(other.NamedSince), date(other.Since), name), cameFirst
	}
	return nil, false
}

func latest(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}

// NamesakeCautions returns the cautions that readers see about others who had an issuer's name, or
// a similar domain, before it.
func NamesakeCautions(i *client.Issuer) []Sentence {
	earlier, _ := namesakes(&client.Assertion{Issuer: *i})
	return earlier
}
