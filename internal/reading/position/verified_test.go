package position_test

import (
	"slices"
	"testing"

	"mirnode/client"
	"mirnode/internal/reading/position"
	"mirnode/protocol"
)

// A domain's buyer must not depend on the seller's codes, whose key the domain no longer publishes.
func TestAMatchRestsOnlyOnTheCodesThatItUses(t *testing.T) {
	match := func(detail string, compared client.Comparison) client.Match {
		issuer := client.Issuer{ID: detail, Verification: &client.Verification{By: protocol.ByDomain, Domain: "news.test"}}
		return client.Match{
			ArtifactHash: "photo", Detail: detail, Compared: compared,
			Assertions: []client.Assertion{{ID: detail, Type: protocol.IssuedBy, Issuer: issuer}},
		}
	}
	answer := position.Weigh(position.Evidence{Lookup: &client.Lookup{}, Similar: &client.Similar{Matches: []client.Match{
		match("first", client.ComparedNoDifference), match("second", client.ComparedNoDifference), match("third", ""),
	}}})
	for i, want := range [][]string{{"first"}, {"second"}, {"third", "first"}} {
		if got := position.CodeRecords(answer.Listed[i]); !slices.Equal(got, want) {
			t.Errorf("statement %d rests on the records %q, want %q", i, got, want)
		}
	}
}
