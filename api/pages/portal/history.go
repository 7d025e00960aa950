package portal

import (
	"slices"
	"strings"
	"time"

	"mirnode/client"
	"mirnode/internal/format/language"
	"mirnode/internal/serving/rules/sharing"
)

// historyWords describes a history in one language.
type historyWords struct{ *language.Language }

// answerPart is what a history says about one platform.
type answerPart struct {
	client.HistoryPlatform
	Counts     []string
	Incomplete bool
}

// answerParts arranges the history that a domain would get by platform.
func (w historyWords) answerParts(h *client.History, asker string) []answerPart {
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
				parts[i].Counts = append(parts[i].Counts, w.describeCount(count, platform.Summary))
			}
		}
	}
	return parts
}

// describeCount puts a count into words, as in "3 refunds", or "10+ refunds" if it is rounded down.
func (w historyWords) describeCount(count client.HistoryCount, rounded bool) string {
	number, form := w.Value(count.Events), w.Plural(count.Events)
	if rounded {
		number = w.Text("history.at-least", count.Events)
	}
	if rounded && form == "one" { // "1+" is not just one
		form = language.Other
	}
	if key := "history." + count.Type; (count.Type == "other" || strings.HasPrefix(count.Type, "mir.")) && w.Has(key) {
		return w.Text(key, number, form)
	}
	return w.Text("history.custom", number, count.Type)
}

// describeCause tells a person why the events of a platform at a node are missing.
func (w historyWords) describeCause(cause sharing.Cause, node string) string {
	if key := "history.cause." + string(cause); w.Has(key) {
		return w.Text(key, node)
	}
	return w.Text("history.cause", node, cause)
}

// describeGap tells a person why a history lacks a part.
func (w historyWords) describeGap(gap client.Unanswered) string {
	return w.describeCause(sharing.Cause(gap.Cause), gap.Node)
}

// isOutdated reports whether a gap in a preview shows that the asker's own home is too old for
// previews, and therefore for summaries.
func isOutdated(gap client.Unanswered, asker string) bool {
	return gap.About == asker && gap.Cause == string(sharing.CauseVersion)
}

// describeDates says when a history's events happened and were logged. The days in a summary only
// stand for their years.
func (w historyWords) describeDates(h *client.History) string {
	date := w.Date
	if h.Summary {
		date = func(t time.Time) string { return t.UTC().Format("2006") }
	}
	span := func(first, last time.Time) string {
		from, to := date(first), date(last)
		if from == to {
			return from
		}
		return w.Text("linking.answer.span", from, to)
	}
	return w.Text("linking.answer.dates", span(h.FirstSeen, h.LastSeen), span(h.FirstLogged, h.LastLogged))
}
