package website

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/net/html"
)

// This file finds the day on which an article was published. The day is signed for good, so any
// doubt leaves it out.

// months has the names of each month in English, German, French, Spanish, Portuguese, Italian and
// Dutch.
var months = []map[string]bool{
	set("jan january januar janvier janv enero janeiro gennaio januari"),
	set("feb february februar février févr febrero fevereiro febbraio februari"),
	set("mar march märz mars marzo março maart"),
	set("apr april avril abril aprile"),
	set("may mai mayo maio maggio mei"),
	set("jun june juni juin junio junho giugno"),
	set("jul july juli juillet julio julho luglio"),
	set("aug august août agosto augustus"),
	set("sep sept september septembre septiembre setembro settembre"),
	set("oct october okt oktober octobre octubre outubro ottobre"),
	set("nov november novembre noviembre novembro"),
	set("dec december dez dezember décembre déc diciembre dezembro dicembre"),
}

var (
	dateForms = []*regexp.Regexp{
		regexp.MustCompile(`\b(?P<year>\d{4}) ?[-/.年년] ?(?P<month>\d\d?) ?[-/.月월] ?(?P<day>\d\d?)(?:\D|$)`),
		regexp.MustCompile(`^(?P<year>\d{4})(?P<month>\d\d)(?P<day>\d\d)(?:$|T|\d{4,6}$)`),
		regexp.MustCompile(`(?P<month>\pL{3,})\.? (?P<day>\d\d?)(?:st|nd|rd|th)?,? (?P<year>\d{4})\b`),
		regexp.MustCompile(
			`\b(?P<day>\d\d?)(?:st|nd|rd|th|er|\.)? (?:de )?(?P<month>\pL{3,})\.?,? (?:de )?(?P<year>\d{4})\b`),
		regexp.MustCompile(`\b(?P<day>\d\d?)\.(?P<month>\d\d?)\.(?P<year>\d{4})\b`),
		// With slashes, only a day after the 12th shows which number is the month.
		regexp.MustCompile(`\b(?P<day>1[3-9]|[23]\d)/(?P<month>\d\d?)/(?P<year>\d{4})\b`),
		regexp.MustCompile(`\b(?P<month>\d\d?)/(?P<day>1[3-9]|[23]\d)/(?P<year>\d{4})\b`),
	}
	updateWords = regexp.MustCompile(`(?i)updat|modifi|edited|revised|aktualis|geändert|mis à jour|ac?tualiz|` +
		`aggiorn|bijgewerkt|更新`)
	dateWords     = set("date time timestamp dateline published pubdate posted byline meta datum")
	otherDayWords = set("comment comments related tweet teaser recirc sidebar today current masthead")
)

// findDay returns the first date in a text as it is written there, whatever its time zone, and the
// text before it. The day is the zero time if there is none.
func findDay(text string) (day time.Time, before string) {
	before = text
	for _, form := range dateForms {
		found := form.FindStringSubmatch(text)
		if found == nil {
			continue
		}
		number := func(group string) int {
			part := strings.ToLower(found[form.SubexpIndex(group)])
			if n, err := strconv.Atoi(part); err == nil {
				return n
			}
			return 1 + slices.IndexFunc(months, func(names map[string]bool) bool { return names[part] })
		}
		t := time.Date(number("year"), time.Month(number("month")), number("day"), 0, 0, 0, 0, time.UTC)
		exists := t.Day() == number("day") && int(t.Month()) == number("month")
		unset := t.Year() < 1800 || t.Year() > 2200 || isNear(t, time.Unix(0, 0)) // what systems write for no date
		if at := strings.Index(text, found[0]); exists && !unset && at < len(before) {
			day, before = t, text[:at]
		}
	}
	return day, before
}

// isNear reports whether two days may be the same moment in different time zones.
func isNear(a, b time.Time) bool { return a.Sub(b).Abs() <= 24*time.Hour }

func formatDay(day time.Time) string {
	if day.IsZero() {
		return ""
	}
	return day.Format(time.DateOnly)
}

// published returns the day of publication. What the page declares and what its address says must
// agree. The dateline decides between neighbouring days, because it is in the newsroom's time zone.
func (d *document) published() (_ string, inDoubt bool) {
	var stated []time.Time
	for _, text := range append(slices.Clone(d.dates), d.page.Path) {
		if day, _ := findDay(text); !day.IsZero() {
			stated = append(stated, day)
		}
	}
	shown := d.dateline()
	if len(stated) == 0 {
		return formatDay(shown), false
	}
	first, last := slices.MinFunc(stated, time.Time.Compare), slices.MaxFunc(stated, time.Time.Compare)
	switch {
	case !isNear(first, last):
		return "", true
	case isNear(shown, first):
		return formatDay(shown), false
	case !shown.IsZero() && shown.Before(first): // as after a move to another publishing system
		return "", true
	}
	return formatDay(stated[0]), false
}

// PublishedWith returns the day of publication, given the page's entry in a list, or "". A list may
// date an article later, because it has been updated, but an earlier date or one in the future
// raises a doubt.
func (p *Page) PublishedWith(listed *Entry, now time.Time) string {
	day, _ := findDay(cmp.Or(p.Published, listed.Published))
	other, _ := findDay(listed.Published)
	isBefore := func(t time.Time) bool { return !t.IsZero() && t.Before(day) && !isNear(t, day) }
	if p.InDoubt || isBefore(other) || isBefore(now) {
		return ""
	}
	return formatDay(day)
}

// dateline returns the date that stands nearest to the headline, unless it is called an update.
func (d *document) dateline() (nearest time.Time) {
	const (
		lineLetters = 100 // the most text in a dateline
		above       = 6   // how much further away a date above the headline counts
	)
	anchor := d.extents[cmp.Or(d.headline, d.body)]
	least := captionLetters
	d.walk(d.root, func(n *html.Node, e *extent) bool {
		if !d.holds(n, d.headline) && !d.holds(n, d.body) && d.hasOtherDates(n) || n == d.headline {
			return false
		}
		distance := e.offset - anchor.offset
		if e.first < anchor.first {
			distance *= -above
		}
		if d.holds(d.frame, n) && isPublicationTime(n) {
			distance = min(distance, captionLetters-1) // as in the footer of a blog's post
		}
		if distance >= least || e.text > lineLetters || d.holds(n, d.headline) {
			return true
		}
		day, before := findDay(textOf(n))
		if day.IsZero() {
			day, _ = findDay(cmp.Or(attribute(n, "datetime"), attribute(n, "data-datetime")))
		}
		isUpdate := updateWords.MatchString(before) || updateWords.MatchString(attribute(n, "class")+attribute(n, "itemprop"))
		if isUpdate && !isPublicationTime(n) {
			return false
		}
		if !day.IsZero() && (n.Data == "time" || isNamed(n, dateWords) || isBareDate(n, e)) {
			nearest, least = day, distance
		}
		return true
	})
	return nearest
}

// isBareDate reports whether an element has a short text of its own, and no sentence about some
// event.
func isBareDate(n *html.Node, e *extent) bool {
	return e.loose > 0 && e.loose <= paragraphLetters && !strings.HasSuffix(textOf(n), ".")
}

func isPublicationTime(n *html.Node) bool { return slices.Contains(nameWords(n), "published") }

// hasOtherDates reports whether a date in an element would be that of something other than the
// article.
func (d *document) hasOtherDates(n *html.Node) bool {
	switch n.Data {
	case "nav", "figure", "blockquote":
		return true
	case "header", "article", "aside":
		return !d.holds(d.frame, n) && !isInside(n, "main")
	}
	return isNamed(n, otherDayWords) || isNamed(n, captionWords)
}
