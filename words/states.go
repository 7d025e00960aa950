package words

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"mirnode/client"
	"mirnode/protocol"
)

// State is what all statements about a file come to. None is a verdict on the file.
type State string

// The states, of which the first that applies counts.
const (
	Disagree  State = "disagree"
	NotTheirs State = "not-theirs"
	Shared    State = "shared" // several say that it is theirs
	Theirs    State = "theirs"
	Version   State = "version" // it was made out of another file
	Described State = "described"
	Withdrawn State = "withdrawn"
	Similar   State = "similar" // nothing is said about it, but about one that looks like it
	None      State = "none"
	Claimed   State = "claim" // of a claim, and no file
)

const pen = "M4 20l1-5L16 4l4 4L9 19zM14 6l4 4M13 20h7"

// looks has no green tick and no red cross: people read those as "true" and "fake".
var looks = map[State]struct{ colour, icon string }{
	Disagree:  {"#9a5b00", "M3 8h13M12 4l4 4-4 4M21 16H8M12 12l-4 4 4 4"},
	NotTheirs: {"#8e2f6c", "M5 9h14M5 15h14M16 4L8 20"},
	Shared:    {"#1d55c9", pen},
	Theirs:    {"#1d55c9", pen},
	Claimed:   {"#1d55c9", pen},
	Version:   {"#0f6b76", "M9 9h11v11H9zM5 15H4V4h11v1"},
	Described: {"#0f6b76", "M4 5h16v11H10l-4 4v-4H4z"},
	Withdrawn: {"#566072", "M9 4L4 9l5 5M4 9h10a5 5 0 010 11h-3"},
	Similar:   {"#566072", "M4 10c5-7 11 5 16-2M4 17c5-7 11 5 16-2"},
	None:      {"#566072", "M5 12h1M11.5 12h1M18 12h1"},
}

// Reading is a look-up in words.
type Reading struct {
	State      State       `json:"state"`
	Colour     string      `json:"colour"` // #rrggbb, on which white is legible
	Icon       string      `json:"icon"`   // an SVG path to stroke, 24 by 24
	Headline   Sentence    `json:"headline"`
	Cautions   []Sentence  `json:"cautions"`   // about those whom the headline names; show them with it
	Caveat     string      `json:"caveat"`     // what it does not mean
	Statements []Statement `json:"statements"` // first those that the headline names
	Named      int         `json:"-"`          // how many those are
}

func newReading(state State, headline Sentence) *Reading {
	return &Reading{State: state, Colour: looks[state].colour, Icon: looks[state].icon, Headline: headline,
		Caveat: Text("state." + string(state) + ".caveat")}
}

// Read puts a look-up into words. node is the name of the node that answered.
func Read(l *client.Lookup, node string) *Reading {
	all := tellApart(l.Assertions)
	// A crowd of made-up names must not push a verified one out of the headline.
	slices.SortStableFunc(all, byRank)
	state, named := stateOf(all, l.Conflicts)
	key, values := "state."+string(state), []any{}
	for _, a := range named {
		values = append(values, nameOf(a))
	}
	switch {
	case state == Disagree && len(named) < 2:
		key += []string{".unseen", ".one"}[len(named)]
	case state == Disagree && named[0].Type == protocol.NotIssuedBy && named[1].Type == protocol.Dispute:
		key += ".denied"
	case state == Withdrawn && named[0].Revocation == "SUPERSEDED":
		key += ".replaced"
	}
	if state == Withdrawn {
		values = append(values, named[0].RevokedAt.UTC().Format(Text("date")))
	}
	r := newReading(state, say(key, values...))
	r.Named = len(named)
	for _, a := range named {
		r.Cautions = append(r.Cautions, Cautions(a)...)
		r.Statements = append(r.Statements, StatementOf(a, node))
	}
	for _, a := range all {
		if !slices.Contains(named, a) {
			r.Statements = append(r.Statements, StatementOf(a, node))
		}
	}
	return r
}

// tellApart returns copies in which issuers of the same name have their domain behind it, or a part of their ID.
func tellApart(assertions []client.Assertion) (all []*client.Assertion) {
	first, twice := map[string]string{}, map[string]bool{}
	for _, a := range assertions {
		name := strings.ToLower(a.Issuer.Name)
		first[name] = cmp.Or(first[name], a.Issuer.ID)
		twice[name] = twice[name] || name != "" && first[name] != a.Issuer.ID
		all = append(all, &a)
	}
	for _, a := range all {
		if twice[strings.ToLower(a.Issuer.Name)] {
			a.Issuer.Name += " (" + cmp.Or(domainOf(a), fmt.Sprintf("%.11s", a.Issuer.ID)) + ")"
		}
	}
	return all
}

func rank(a *client.Assertion) (n int) {
	if a.Revoked {
		n = 2
	}
	if !a.Issuer.Verified || compromised(a) {
		n++
	}
	return n
}

func byRank(a, b *client.Assertion) int { return cmp.Compare(rank(a), rank(b)) }

// stateOf returns the state, and the assertions of those whom its headline names.
func stateOf(all []*client.Assertion, conflicts bool) (State, []*client.Assertion) {
	active := slices.DeleteFunc(slices.Clone(all), func(a *client.Assertion) bool { return a.Revoked })
	if conflicts {
		return Disagree, opponents(active)
	}
	// Without a conflict, only one issuer can have said both. Its newer word counts.
	owners, versions := ofType(active, protocol.IssuedBy, protocol.NotIssuedBy), ofType(active, protocol.TransformedBy)
	switch {
	case len(owners) > 0 && owners[0].Type == protocol.NotIssuedBy:
		return NotTheirs, owners[:1]
	case len(owners) > 1 && owners[0].Issuer.ID != owners[1].Issuer.ID:
		return Shared, owners[:2]
	case len(owners) > 0:
		return Theirs, owners[:1]
	case len(versions) > 0:
		return Version, versions[:1]
	case len(active) > 0:
		return Described, active[:1]
	case len(all) > 0:
		return Withdrawn, all[:1]
	}
	return None, nil
}

func ofType(all []*client.Assertion, types ...protocol.AssertionType) []*client.Assertion {
	return slices.DeleteFunc(slices.Clone(all), func(a *client.Assertion) bool { return !slices.Contains(types, a.Type) })
}

// opponents returns an assertion and another issuer's objection to it; or else a dispute, behind a denial
// if there is one; or nothing.
func opponents(active []*client.Assertion) []*client.Assertion {
	for _, objection := range ofType(active, protocol.NotIssuedBy, protocol.Dispute) {
		for _, a := range active {
			meant := a.Type == protocol.IssuedBy
			if objection.Type == protocol.Dispute && objection.Signed.Disputes != "" {
				meant = a.ID == objection.Signed.Disputes
			}
			if meant && a.Issuer.ID != objection.Issuer.ID {
				pair := []*client.Assertion{a, objection}
				slices.SortStableFunc(pair, byRank)
				return pair
			}
		}
	}
	disputes, denials := ofType(active, protocol.Dispute), ofType(active, protocol.NotIssuedBy)
	if len(disputes) > 0 && len(denials) > 0 {
		return []*client.Assertion{denials[0], disputes[0]}
	}
	return disputes[:min(1, len(disputes))]
}

// ReadClaim puts a claim into words.
func ReadClaim(c *protocol.Claim) *Reading {
	name := Part{c.Host(), true}
	r := newReading(Claimed, say("state.claim", name))
	r.Named, r.Statements = 1, []Statement{{
		ID: c.ID(), Says: say("type.claim", name, c.Type), Since: Time(c.Time()),
		Standing: Text("standing.claim", c.Host()),
		Evidence: Text("evidence.claim", c.Host()), Facts: []Fact{{Text("fact.subject"), c.Subject}},
	}}
	return r
}
