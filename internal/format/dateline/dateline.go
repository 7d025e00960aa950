// Package dateline reads and writes the day of publication in a claim's signed context:
//
//	Published on 14 March 2013 in “The harbour reopens”. https://news.example/harbour
//
// These are plain words, so every node shows them to readers. They are only the issuer's statement.
package dateline

import (
	"strings"
	"time"

	"mirnode/internal/base/lazyregexp"
)

// Reason is the reason of the revocation with which a claim is replaced only in order to add its dateline.
// Undoing the claim's run revokes such a successor too.
const Reason = "Added the date of publication"

const layout = "2 January 2006"

var pattern = lazyregexp.New(`Published on (?P<day>\d\d? \pL+ \d{4})(?: in “.*?”\.)?`)

// Words returns the beginning of a dateline, without a headline or a full stop.
func Words(day time.Time) string { return "Published on " + day.Format(layout) }

// Find returns a context's dateline as a sentence, or "".
func Find(context string) string {
	if found := pattern.FindString(context); found != "" {
		return strings.TrimSuffix(found, ".") + "."
	}
	return ""
}

// Day returns the day in a context's dateline, or the zero time.
func Day(context string) (day time.Time) {
	if found := pattern.FindStringSubmatch(context); found != nil {
		day, _ = time.Parse(layout, found[pattern.SubexpIndex("day")]) // an impossible day counts as none
	}
	return day
}

// Inherit returns new words with the dateline of the old ones before them, unless the new words are empty
// or have a dateline of their own.
func Inherit(words, old string) string {
	if words == "" || Find(words) != "" {
		return words
	}
	return strings.TrimSpace(Find(old) + " " + words)
}
