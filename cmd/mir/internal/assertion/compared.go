package assertion

import (
	"encoding/json"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/format/detail"
	"mirnode/iscc/media"
	"mirnode/protocol"
	"mirnode/words"
)

// This file has the second check of `mir lookup`, which compares a copy with detail codes.

// compared is the result for the detail code of one similar file.
type compared struct {
	ArtifactHash string `json:"artifactHash"`
	AssertionID  string `json:"assertionId"`
	detail.Result

	match *client.Match // a successor inherits a detail code, so its assertions may not include AssertionID
}

// compareDetails compares a picture with the detail codes of its matches, and adds the results to the
// answer. The node learns nothing of them.
func (l *lookup) compareDetails(cmd *cobra.Command, q *artifact) error {
	hasCode := func(m *client.Match) bool { return m.Detail != "" && m.ArtifactHash != q.hash && len(m.Assertions) > 0 }
	if media.IsVideo(q.mime) || !slices.ContainsFunc(l.similar.All(), hasCode) {
		return nil
	}
	picture, err := media.Uncropped(cmd.Context(), q.path)
	if err != nil {
		cli.Note(cmd, "warning: %s is not compared in detail: %v.", q.path, err)
		return nil
	}
	for _, m := range l.similar.All() {
		if !hasCode(m) {
			continue
		}
		record, err := protocol.ParseDetailCode([]byte(m.Detail))
		if err != nil {
			return cli.WrongAnswer("a detail code is malformed")
		}
		result := detail.Result{Outcome: detail.Unknown}
		if code, err := detail.Parse(record.Code); err == nil {
			result = code.Compare(picture)
		}
		m.Compared = client.Comparison(result.Outcome)
		m.ComparedShare = result.Frame.Width * result.Frame.Height
		l.compared = append(l.compared, compared{m.ArtifactHash, record.AssertionID, result, m})
	}
	list, err := json.Marshal(l.compared)
	l.raw = fmt.Appendf(l.raw[:len(l.raw)-1], `,"compared":%s}`, list)
	return err
}

// describeRegions says where the copy differs from the picture of an assertion.
func (l *lookup) describeRegions(page *cli.Page, assertionID string) {
	const mostRegions = 8
	for _, c := range l.compared {
		if !slices.ContainsFunc(c.match.Assertions, func(a client.Assertion) bool { return a.ID == assertionID }) {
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
