package portal

import (
	"slices"
	"strconv"
	"time"

	"mirnode/client"
	"mirnode/internal/rules/sharing"
	"mirnode/words"
)

// answerPart is what a history says about one platform.
type answerPart struct {
	client.HistoryPlatform
	Counts     []string
	Incomplete bool
}

// answerParts arranges the history that a domain would get by platform.
func answerParts(h *client.History, asker string) []answerPart {
	platforms := h.Platforms
	if !h.Linked {
		platforms = []client.HistoryPlatform{{Domain: asker}}
	}
	parts := make([]answerPart, len(platforms))
	for i, platform := range platforms {
		parts[i].HistoryPlatform = platform
		isAbout := func(gap client.Unanswered) bool { return gap.About == platform.Domain }
		parts[i].Incomplete = slices.ContainsFunc(h.Unanswered, isAbout)
		for _, count := range h.Counts {
			if count.Domain == platform.Domain {
				parts[i].Counts = append(parts[i].Counts, describeCount(count, platform.Summary))
			}
		}
	}
	return parts
}

// describeCount puts a count into words, as in "3 refunds", or "10+ refunds" if it is rounded down.
func describeCount(count client.HistoryCount, rounded bool) string {
	number := strconv.FormatUint(count.Events, 10)
	if rounded {
		number = words.Text("history.at-least", number)
	}
	switch key := "history." + count.Type; {
	case !words.Has(key + ".1"):
		return words.Text("history.custom", number, count.Type)
	case number == "1":
		return words.Text(key + ".1")
	default:
		return words.Text(key, number)
	}
}

// describeCause tells a person why the events of a platform at a node are missing.
func describeCause(cause sharing.Cause, node string) string {
	if key := "history.cause." + string(cause); words.Has(key) {
		return words.Text(key, node)
	}
	return words.Text("history.cause", node, cause)
}

// describeGap tells a person why a history lacks a part.
func describeGap(gap client.Unanswered) string {
	return describeCause(sharing.Cause(gap.Cause), gap.Node)
}

// isOutdated reports whether a gap in a preview shows that the asker's own home is too old for
// previews, and therefore for summaries.
func isOutdated(gap client.Unanswered, asker string) bool {
	return gap.About == asker && gap.Cause == string(sharing.CauseVersion)
}

// describeDates says when a history's events happened and were logged. The days in a summary only
// stand for their years.
func describeDates(h *client.History) string {
	layout := words.Text("date")
	if h.Summary {
		layout = "2006"
	}
	span := func(first, last time.Time) string {
		from, to := first.UTC().Format(layout), last.UTC().Format(layout)
		if from == to {
			return from
		}
		return words.Text("linking.answer.span", from, to)
	}
	return words.Text("linking.answer.dates", span(h.FirstSeen, h.LastSeen), span(h.FirstLogged, h.LastLogged))
}
