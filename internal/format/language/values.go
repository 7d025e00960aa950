package language

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"golang.org/x/text/unicode/bidi"
)

// This file writes numbers, dates and lists. The patterns are in each format.json, and not taken from
// CLDR, so that the node and every browser write the same.

// These invisible characters enclose text whose direction must not affect its surroundings.
const (
	isolateLTR = "\u2066"
	isolateRTL = "\u2067"
	endIsolate = "\u2069"
)

// plain is a value that is already in the language, and needs no isolation.
type plain string

// Value writes a value for a sentence. Whole numbers get the language's separator of thousands, so
// pass a year as a string. A right-to-left language isolates everything else.
func (l *Language) Value(value any) string {
	switch value := value.(type) {
	case plain:
		return string(value)
	case int, int64, uint64:
		return l.grouped(fmt.Sprint(value))
	}
	written := fmt.Sprint(value)
	switch {
	case !l.RightToLeft():
		return written
	case strings.ContainsFunc(written, IsRightToLeft):
		return isolateRTL + written + endIsolate
	}
	return isolateLTR + written + endIsolate
}

// IsRightToLeft reports whether a letter is written from right to left.
func IsRightToLeft(r rune) bool {
	properties, _ := bidi.LookupRune(r)
	return properties.Class() == bidi.R || properties.Class() == bidi.AL
}

func (l *Language) grouped(digits string) string {
	for end := len(digits) - 3; end > 0 && digits[end-1] != '-'; end -= 3 {
		digits = digits[:end] + l.Text("format.thousands") + digits[end:]
	}
	return digits
}

// Date returns the day of a time, in UTC.
func (l *Language) Date(t time.Time) string {
	year, month, day := t.UTC().Date()
	months := strings.Split(l.Text("format.months"), "|")
	return l.Text("format.date", plain(strconv.Itoa(day)), plain(months[month-1]), plain(fmt.Sprintf("%04d", year)))
}

// Time returns a time to the minute, in UTC.
func (l *Language) Time(t time.Time) string {
	return l.Text("format.time", plain(l.Date(t)), plain(t.UTC().Format("15:04")))
}

// Commas joins items with the language's comma.
func (l *Language) Commas(items []string) string {
	written := make([]string, len(items))
	for i, item := range items {
		written[i] = l.Value(item)
	}
	list := strings.Join(written, l.Text("format.comma"))
	if l.RightToLeft() && len(items) > 1 {
		return "\u200f" + list // a right-to-left mark, since the items may have no letter that sets their order
	}
	return list
}

// List joins one or more items, as in "a, b and c".
func (l *Language) List(items []string) string {
	last := len(items) - 1
	if last == 0 {
		return items[0]
	}
	return l.Text("format.and", plain(l.Commas(items[:last])), items[last])
}

// Quote puts somebody's words into quotation marks, which the words themselves cannot close.
func (l *Language) Quote(words string) string {
	inner := englishQuotes
	if !l.IsEnglish() {
		inner = allQuotes
	}
	return l.Text("format.quote", inner.Replace(words))
}

var (
	englishQuotes = strings.NewReplacer("“", "‘", "”", "’")
	allQuotes     = strings.NewReplacer("“", "‘", "”", "’", "„", "‚", "«", "‹", "»", "›", endIsolate, "")
)
