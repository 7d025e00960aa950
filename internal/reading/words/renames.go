package words

import "mirnode/client"

// earlierName returns a name that an issuer once chose, in quotation marks and without check marks.
func (v voice) earlierName(name string) Sentence {
	return v.partsOf(Quoted(Name(&client.Issuer{Name: name})))
}

// NameHistory returns a fact for each of an issuer's earlier names, in the given order.
func NameHistory(names []client.FormerName) (facts []Fact) { return english.nameHistory(names) }

func (v voice) nameHistory(names []client.FormerName) (facts []Fact) {
	for _, n := range names {
		text := v.text("name.former", v.earlierName(n.Name), v.Date(n.Since), v.Date(n.Until))
		facts = append(facts, Fact{v.text("fact.name.former"), text})
	}
	return facts
}

// renameFacts returns the name under which an assertion was signed, if the issuer has changed it
// since. Otherwise it returns the issuer's previous name, if there is one.
func (v voice) renameFacts(a *client.Assertion) []Fact {
	if a.NameWhenLogged != "" {
		return []Fact{{v.text("fact.name.then"), v.earlierName(a.NameWhenLogged).String()}}
	}
	former := a.Issuer.FormerNames.List()
	return v.nameHistory(former[:min(1, len(former))])
}
