package position_test

import (
	"fmt"
	"testing"

	"mirnode/client"
	"mirnode/internal/reading/position"
	"mirnode/protocol"
)

func TestProgramsLearnWhoseWordItIs(t *testing.T) {
	for _, c := range []struct {
		cautions             string
		ownWord, unconfirmed bool
		change               func(*client.Assertion, *client.Match)
	}{
		{"[]", true, false, func(*client.Assertion, *client.Match) {}},
		{"[]", true, false, func(a *client.Assertion, _ *client.Match) { a.KeyCompromisedAt = epoch.Add(1) }},
		{"[key-reported]", false, false, func(a *client.Assertion, _ *client.Match) { a.KeyCompromisedAt = epoch }},
		{"[key-stolen]", false, true, func(a *client.Assertion, _ *client.Match) { a.KeyStolen = true }},
		{"[code-stolen]", false, false, func(_ *client.Assertion, m *client.Match) { m.KeyStolen = true }},
		{"[key-unconfirmed]", false, true, func(a *client.Assertion, _ *client.Match) { a.Anchor = client.AnchorHome }},
		{"[unverified]", false, false, func(a *client.Assertion, _ *client.Match) { a.Issuer.Verification = nil }},
		{"[after-move]", false, false, func(a *client.Assertion, _ *client.Match) { a.Issuer.AfterMove = true }},
		{"[name-mark]", true, false, func(a *client.Assertion, _ *client.Match) { a.Issuer.Name = "Verified News" }},
		{"[suspended]", true, false, func(a *client.Assertion, _ *client.Match) {
			a.Issuer.Status = protocol.IssuerSuspended
		}},
		{"[withdrawal-ignored]", true, false, func(a *client.Assertion, _ *client.Match) {
			a.ReportedRevocation = &client.ReportedRevocation{}
			a.RevocationKeyStolen = true
		}},
	} {
		m := client.Match{ArtifactHash: "1", Assertions: []client.Assertion{{
			Type: protocol.NotIssuedBy, Anchor: client.AnchorDomain, CreatedAt: epoch,
			Issuer: client.Issuer{
				HasAnchoredKey: true, Verification: &client.Verification{By: protocol.ByDomain, Domain: "news.test"},
			},
		}}}
		c.change(&m.Assertions[0], &m)
		evidence := position.Evidence{Lookup: &client.Lookup{}, Similar: &client.Similar{Matches: []client.Match{m}}}
		s := position.Weigh(evidence).Listed[0]
		got, want := fmt.Sprintln(s.Cautions, s.OwnWord, s.Unconfirmed), fmt.Sprintln(c.cautions, c.ownWord, c.unconfirmed)
		if got != want {
			t.Errorf("the cautions, ownWord and unconfirmed are %q, want %q", got, want)
		}
	}
}
