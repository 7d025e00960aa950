package words

import "mirnode/client"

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
