package assertion

import (
	"fmt"
	"slices"
	"strings"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/amount"
	"mirnode/internal/media/detail"
	"mirnode/internal/reading/words"
)

// describeRegions says where the copy differs from the picture of an assertion.
func (l *lookup) describeRegions(page *cli.Page, assertionID string) {
	const mostRegions = 8
	for _, c := range l.copies.Compared {
		if !hasAssertion(c.Match, assertionID) {
			continue
		}
		for _, r := range c.Regions[:min(len(c.Regions), mostRegions)] {
			page.Add("differs", fmt.Sprintf("%s: %.0f to %.0f %% from the left, %.0f to %.0f %% from the top",
				placeOf(r), 100*r.X, 100*(r.X+r.Width), 100*r.Y, 100*(r.Y+r.Height)))
		}
		if more := len(c.Regions) - mostRegions; more > 0 {
			page.Add("differs", "in "+amount.Count(more, "more place")+", which --json lists")
		}
		if c.Covered > 0 {
			page.Add("compared", fmt.Sprintf("%.0f %% of that picture, with %.0f %% of your copy",
				100*c.Covered, 100*c.Frame.Width*c.Frame.Height))
		}
	}
}

// describeFrames lists the frames that were compared with the video of an assertion, or only those that differ.
func (l *lookup) describeFrames(page *cli.Page, assertionID string, onlyDifferent bool) {
	for _, video := range l.copies.Videos {
		if !hasAssertion(video.Match, assertionID) {
			continue
		}
		for _, frame := range video.Frames {
			if onlyDifferent && frame.Result.Outcome == detail.NoDifference {
				continue
			}
			page.Add("frame", fmt.Sprintf("at %.1f s (%.1f s in theirs): %s",
				frame.Seconds, frame.SignedSeconds, describeFrame(frame.Result)))
		}
	}
}

func describeFrame(r detail.Result) string {
	var places []string
	for _, region := range r.Regions {
		if place := placeOf(region); !slices.Contains(places, place) {
			places = append(places, place)
		}
	}
	switch r.Outcome {
	case detail.NoDifference:
		return "no difference was found"
	case detail.Different:
		return "differs (" + strings.Join(places, ", ") + ")"
	default:
		return "differs nearly everywhere"
	}
}

// placeOf names the ninth of the picture that has a region's centre.
func placeOf(r detail.Box) string {
	ninth := 3*min(int(3*(r.Y+r.Height/2)), 2) + min(int(3*(r.X+r.Width/2)), 2)
	return words.Text(fmt.Sprint("js.detail.place.", ninth))
}

func hasAssertion(m *client.Match, id string) bool {
	return slices.ContainsFunc(m.Assertions, func(a client.Assertion) bool { return a.ID == id })
}
