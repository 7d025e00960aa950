package assertion

import (
	"fmt"
	"slices"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/words"
)

// describeRegions says where the copy differs from the picture of an assertion.
func (l *lookup) describeRegions(page *cli.Page, assertionID string) {
	const mostRegions = 8
	for _, c := range l.copies.Compared {
		if !slices.ContainsFunc(c.Match.Assertions, func(a client.Assertion) bool { return a.ID == assertionID }) {
			continue
		}
		for _, r := range c.Regions[:min(len(c.Regions), mostRegions)] {
			ninth := 3*min(int(3*(r.Y+r.Height/2)), 2) + min(int(3*(r.X+r.Width/2)), 2)
			page.Add("differs", fmt.Sprintf("%s: %.0f to %.0f %% from the left, %.0f to %.0f %% from the top",
				words.Text(fmt.Sprint("js.detail.place.", ninth)), 100*r.X, 100*(r.X+r.Width), 100*r.Y, 100*(r.Y+r.Height)))
		}
		if more := len(c.Regions) - mostRegions; more > 0 {
			page.Add("differs", "in "+cli.Plural(more, "more place")+", which --json lists")
		}
		if c.Covered > 0 {
			page.Add("compared", fmt.Sprintf("%.0f %% of that picture, with %.0f %% of your copy",
				100*c.Covered, 100*c.Frame.Width*c.Frame.Height))
		}
	}
}
