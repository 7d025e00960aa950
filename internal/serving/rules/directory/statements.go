package directory

import (
	"context"
	"slices"

	"mirnode/client"
	"mirnode/internal/serving/logs/coverage"
	"mirnode/internal/serving/services/assertions"
	"mirnode/internal/serving/services/issuers"
)

// overviewSize is the most assertions of each list in the overview, and the most withheld ones.
const overviewSize = 10

// View selects what is read about an issuer or a domain. The zero value is the overview, which has
// the latest few of both lists. Setting both Denials and Others reads a whole page of each.
type View struct {
	Denials, Others bool   // read a whole page of this list
	Cursor          string // from the previous page of the list
}

// Overview reports whether the view selects no list.
func (v View) Overview() bool { return !v.Denials && !v.Others }

// List is a page of assertions, newest first.
type List struct {
	Assertions []client.Assertion
	Next       string // the cursor of the next page; "" after the last
}

// Statements are the assertions of an issuer or a domain.
type Statements struct {
	Gaps
	Denials, Others List
	// Withheld has the latest notices about assertions that neither list has, and MoreWithheld counts
	// the rest.
	Withheld     []client.Withheld
	MoreWithheld int
}

// statements reads the assertions of some issuers. name identifies the list for its cursors. The
// caller gets the judgement before it reads anything else.
func (d *Directory) statements(
	ctx context.Context, name string, parties []*issuers.State, view View, covered *coverage.Judgement,
) (s Statements, err error) {
	listing := assertions.Listing{Name: name, Issuers: parties, Limit: PageSize, Cursor: view.Cursor}
	if view.Overview() {
		listing.Limit, listing.Cursor = overviewSize, ""
	}
	if view.Overview() || view.Others {
		if s.Others.Assertions, s.Others.Next, err = d.Assertions.Listed(ctx, listing); err != nil {
			return s, err
		}
	}
	if listing.Denials = true; view.Overview() || view.Denials {
		if s.Denials.Assertions, s.Denials.Next, err = d.Assertions.Listed(ctx, listing); err != nil {
			return s, err
		}
	}
	var homes []client.Assertion // a home may be stale although none of its assertions is listed
	for _, party := range parties {
		homes = append(homes, client.Assertion{Issuer: party.Describe()})
		blocks, err := d.Blocks.OfIssuer(ctx, party.Record.ID)
		if err != nil {
			return s, err
		}
		s.addBlocks(blocks)
	}
	s.Coverage = covered.Summary(homes...)
	withheld, err := d.Assertions.WithheldOf(ctx, parties)
	s.Withheld = withheld[:min(len(withheld), overviewSize)]
	s.MoreWithheld = len(withheld) - len(s.Withheld)
	return s, err
}

func (g *Gaps) addBlocks(blocks []client.Block) {
	for _, b := range blocks {
		if !slices.Contains(g.Blocks, b) {
			g.Blocks = append(g.Blocks, b)
		}
	}
}
