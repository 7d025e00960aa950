package claim

import (
	"slices"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/amount"
	"mirnode/internal/format/eventlist"
)

// maxUnchosen bounds the values, such as statuses, whose rows are reported separately.
const maxUnchosen = 30

// leftOut collects the ordinary rows of a list that hold no event.
type leftOut struct{ groups []*leftGroup }

// leftGroup holds the rows that were left out for the same reason.
type leftGroup struct {
	reason eventlist.Reason
	why    string // of rows that are left out for a column's value
	hint   string
	count  int
	lines  cli.LineSet
}

func (l *leftOut) add(f *eventlist.Fault, lines cli.Lines) {
	find := func(why string) int {
		return slices.IndexFunc(l.groups, func(g *leftGroup) bool { return g.reason == f.Reason && g.why == why })
	}
	why := ""
	if f.Reason == eventlist.ReasonUnchosen || f.Reason == eventlist.ReasonNegative {
		if why = f.Message; find(why) < 0 && len(l.groups) >= maxUnchosen {
			why = "their values were not chosen"
		}
	}
	if find(why) < 0 {
		l.groups = append(l.groups, &leftGroup{reason: f.Reason, why: why, hint: f.Hint})
	}
	group := l.groups[find(why)]
	group.count++
	group.lines.Add(lines)
}

// checkChoice returns an error if --status or --where left out every row, which usually means that a
// value was mistyped. Events is the number of rows that were not left out.
func (l *leftOut) checkChoice(events int) error {
	has := func(reason eventlist.Reason) bool {
		return slices.ContainsFunc(l.groups, func(g *leftGroup) bool { return g.reason == reason })
	}
	chosen := events > 0 || has(eventlist.ReasonGuest) || has(eventlist.ReasonNegative) || has(eventlist.ReasonFree)
	if chosen || !has(eventlist.ReasonUnchosen) {
		return nil
	}
	return cli.Rejected(cli.WithHint("no row has a value that --status or --where chooses",
		"Check the spelling against the values that are listed above."))
}

// print says which rows were left out, and why.
func (l *leftOut) print(cmd *cobra.Command) {
	for _, g := range l.groups {
		lines, subject := "lines "+g.lines.String(), "each"
		if g.count == 1 {
			lines, subject = "line "+g.lines.String(), "it"
		}
		switch g.reason {
		case eventlist.ReasonTotal:
			cli.Note(cmd, "Left out %s: %s is a total, not an event.", lines, subject)
		case eventlist.ReasonContinued:
			cli.Note(cmd, "Left out %s: %s continues the order above with a further line item.", lines, subject)
		case eventlist.ReasonGuest:
			cli.Note(cmd, "Left out %s of guests, or of users whose ID is masked or deleted, because they would all "+
				"become one person: %s.", amount.Count(g.count, "event"), lines)
		case eventlist.ReasonFree:
			cli.Note(cmd, "Left out %s: %s is an order that cost nothing, and has no time of payment.", lines, subject)
		case eventlist.ReasonNegative:
			cli.Note(cmd, "Left out %s because %s: %s. %s", amount.Count(g.count, "row"), g.why, lines, g.hint)
		default:
			cli.Note(cmd, "Left out %s because %s: %s.", amount.Count(g.count, "row"), g.why, lines)
		}
	}
}
