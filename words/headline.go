package words

import (
	"cmp"
	"slices"

	"mirnode/client"
	"mirnode/protocol"
)

// ordered returns the assertions in the order in which they are shown: active ones first, then by
// Rank, then those of the domain that has been verified longest, then the newest.
func ordered(assertions []client.Assertion) (all []*client.Assertion) {
	for i := range assertions {
		all = append(all, &assertions[i])
	}
	ended := func(a *client.Assertion) int {
		if a.Revoked {
			return 1
		}
		return 0
	}
	slices.SortStableFunc(all, func(a, b *client.Assertion) int {
		return cmp.Or(ended(a)-ended(b), byStanding(a, b), b.CreatedAt.Compare(a.CreatedAt))
	})
	return all
}

func byStanding(a, b *client.Assertion) int {
	_, sinceA := held(a)
	_, sinceB := held(b)
	return cmp.Or(Rank(a)-Rank(b), sinceA.Compare(sinceB))
}

// leading returns the assertions that decide the headline, which are those of the best Rank. If a
// domain's only statement has a doubtful key, that statement counts too, so that another domain cannot
// hide it. It never counts against a sound statement of its own domain. Nor does an unanchored statement
// count against an anchored one whose key is reported as stolen, because a home can write both.
func leading(all []*client.Assertion) []*client.Assertion {
	best, sound, anchored := bySuspended, map[string]bool{}, map[string]bool{}
	for _, a := range all {
		best = min(best, Rank(a))
		if Rank(a) == byDomain && !a.Revoked {
			sound[domainOf(a)] = true
		}
		if Rank(a) == byDoubtful && !unanchored(a) && !a.Revoked {
			anchored[domainOf(a)] = true
		}
	}
	return only(all, func(a *client.Assertion) bool {
		if unanchored(a) && anchored[domainOf(a)] {
			return false
		}
		return Rank(a) == best || Rank(a) == byDoubtful && !sound[domainOf(a)]
	})
}

// stateOf returns the state, and the assertions of those whom its headline names.
func stateOf(all []*client.Assertion) (State, []*client.Assertion) {
	shown := only(all, func(a *client.Assertion) bool { return !isWithheld(a) })
	if len(shown) == 0 && len(all) > 0 {
		return Withheld, all[:1]
	}
	lead := leading(shown)
	active := only(lead, isActive)
	if pair := opponents(active); pair != nil {
		return Disagree, pair
	}
	// Without opponents, only one issuer can have both claimed and denied the file. Its newer word counts.
	owners, versions := ofType(active, protocol.IssuedBy, protocol.NotIssuedBy), ofType(active, protocol.TransformedBy)
	disputes := ofType(active, protocol.Dispute)
	if len(owners) > 0 { // disputing a stranger does not take the headline from the file's owner
		strangers := only(all, func(a *client.Assertion) bool { return !slices.Contains(lead, a) })
		disputes = only(disputes, func(dispute *client.Assertion) bool {
			return !slices.ContainsFunc(strangers, func(a *client.Assertion) bool {
				return a.ID == dispute.Signed.Disputes || party(dispute) == party(owners[0])
			})
		})
	}
	others := only(owners, func(a *client.Assertion) bool { return party(a) != party(owners[0]) })
	switch {
	case len(disputes) > 0 && len(owners) > 0 && party(owners[0]) != party(disputes[0]):
		return Disagree, []*client.Assertion{owners[0], disputes[0]}
	case len(disputes) > 0:
		return Disagree, disputes[:1]
	case len(owners) > 0 && owners[0].Type == protocol.NotIssuedBy:
		return NotTheirs, owners[:1]
	case len(others) > 0:
		return Shared, []*client.Assertion{owners[0], others[0]}
	case len(owners) > 0:
		return Theirs, owners[:1]
	case len(versions) > 0:
		return Version, versions[:1]
	case len(active) > 0:
		return Described, []*client.Assertion{mostTelling(active)}
	case len(lead) > 0:
		return Withdrawn, lead[:1]
	}
	return None, nil
}

// opponents returns an assertion and another issuer's objection to it, or nil.
func opponents(active []*client.Assertion) []*client.Assertion {
	for _, objection := range ofType(active, protocol.NotIssuedBy, protocol.Dispute) {
		for _, a := range active {
			meant := a.Type == protocol.IssuedBy
			if objection.Type == protocol.Dispute && objection.Signed.Disputes != "" {
				meant = a.ID == objection.Signed.Disputes
			}
			if meant && party(a) != party(objection) {
				pair := []*client.Assertion{a, objection}
				slices.SortStableFunc(pair, byStanding)
				return pair
			}
		}
	}
	return nil
}

// headline words a state. Two issuers that would read the same are told apart.
func headline(state State, named []*client.Assertion) Sentence {
	key := "state." + string(state)
	if len(named) == 0 {
		return say(key)
	}
	first := speaker(named[0], "")
	switch {
	case state == Withheld:
		return say(key, named[0].Withheld.By)
	case state == Withdrawn:
		return sentence(key+"."+ending(named[0].Revocation), first, date(named[0].RevokedAt))
	case state == Described:
		return description(named[0])
	case len(named) == 1 && state == Disagree:
		return sentence(key+".one", first)
	case len(named) == 1:
		return sentence(key, first)
	}
	second := speaker(named[1], "")
	both := say("speaker.both", first, second)
	if slices.Equal(first, second) {
		second, both = speaker(named[1], ".another"), speaker(named[1], ".two")
	}
	if named[0].Type == protocol.NotIssuedBy && named[1].Type == protocol.Dispute {
		return sentence(key+".denied", first, second)
	}
	return sentence(key, both)
}

func isActive(a *client.Assertion) bool { return !a.Revoked }

func only(all []*client.Assertion, keep func(*client.Assertion) bool) []*client.Assertion {
	return slices.DeleteFunc(slices.Clone(all), func(a *client.Assertion) bool { return !keep(a) })
}

func ofType(all []*client.Assertion, types ...protocol.AssertionType) []*client.Assertion {
	return only(all, func(a *client.Assertion) bool { return slices.Contains(types, a.Type) })
}
