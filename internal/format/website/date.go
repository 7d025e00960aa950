package website

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/net/html"

	"mirnode/internal/base/lazyregexp"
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
	dateForms = []*lazyregexp.Regexp{
		lazyregexp.New(`\b(?P<year>\d{4}) ?[-/.年년] ?(?P<month>\d\d?) ?[-/.月월] ?(?P<day>\d\d?)(?:\D|$)`),
		lazyregexp.New(`^(?P<year>\d{4})(?P<month>\d\d)(?P<day>\d\d)(?:$|T|\d{4,6}$)`),
		lazyregexp.New(`(?P<month>\pL{3,})\.? (?P<day>\d\d?)(?:st|nd|rd|th)?,? (?P<year>\d{4})\b`),
		lazyregexp.New(
			`\b(?P<day>\d\d?)(?:st|nd|rd|th|er|\.)? (?:de )?(?P<month>\pL{3,})\.?,? (?:de )?(?P<year>\d{4})\b`),
		lazyregexp.New(`\b(?P<day>\d\d?)\.(?P<month>\d\d?)\.(?P<year>\d{4})\b`),
		// With slashes, only a day after the 12th shows which number is the month.
		lazyregexp.New(`\b(?P<day>1[3-9]|[23]\d)/(?P<month>\d\d?)/(?P<year>\d{4})\b`),
		lazyregexp.New(`\b(?P<month>\d\d?)/(?P<day>1[3-9]|[23]\d)/(?P<year>\d{4})\b`),
	}
	// In an address, only whole folders say when an article was published.
	dayInPath     = lazyregexp.New(`/\d{4}[-/.]\d\d?[-/.]\d\d?(?:/|$)`)
	monthInPath   = lazyregexp.New(`/(?:19|20)\d\d/(?:0[1-9]|1[0-2])/`)
	dayBeforeName = lazyregexp.New(`/\d{4}-\d\d-\d\d\b`)

	updateWords = lazyregexp.New(`(?i)updat|modifi|edited|revised|aktualis|geändert|mis à jour|ac?tualiz|` +
		`aggiorn|bijgewerkt|更新`)
	dateWords     = set("date time timestamp dateline published pubdate posted byline meta datum")
	otherDayWords = set("comment comments related tweet teaser recirc sidebar today current clock topbar masthead")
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

// isToday reports whether a clock in some time zone may show a day.
func isToday(day, now time.Time) bool { return day.Add(12*time.Hour).Sub(now).Abs() <= 26*time.Hour }

func formatDay(day time.Time) string {
	if day.IsZero() {
		return ""
	}
	return day.Format(time.DateOnly)
}

// published returns the day of publication. What the page declares and what its address says must
// agree. The dateline decides between neighbouring days, because it is in the newsroom's time zone.
func (d *document) published(fetched time.Time) (_ string, inDoubt bool) {
	var stated []time.Time
	for _, text := range append(slices.Clone(d.dates), dayInPath.FindString(d.page.Path)) {
		if day, _ := findDay(text); !day.IsZero() {
			stated = append(stated, day)
		}
	}
	if len(stated) == 0 {
		return d.publishedByDateline(fetched), false
	}
	shown := d.dateline(func(n *html.Node, day time.Time) bool { return d.isMarkedAsOwn(n) || !isToday(day, fetched) })
	// A date in the page's name may be its subject, so it can raise a doubt but never stands alone.
	if named, _ := findDay(dayBeforeName.FindString(d.page.Path)); !named.IsZero() {
		stated = append(stated, named)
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

// publishedByDateline returns the day of a page that declares none, or "". Many sites show a clock, so a
// date has to stand in the article, or else be confirmed by its markup or by the month in the address.
func (d *document) publishedByDateline(fetched time.Time) string {
	folder := monthInPath.FindString(d.page.Path)
	return formatDay(d.dateline(func(n *html.Node, day time.Time) bool {
		isFiled := func(days int) bool { return day.AddDate(0, 0, days).Format("/2006/01/") == folder }
		switch {
		case folder != "" && !isFiled(-1) && !isFiled(1):
			return false
		case d.isMarkedAsOwn(n):
			return true
		case isToday(day, fetched):
			return false
		}
		return folder != "" || d.isWithHeadline(n)
	}))
}

// isMarkedAsOwn reports whether the markup says that a date belongs to the article.
func (d *document) isMarkedAsOwn(n *html.Node) bool {
	return isPublicationTime(n) || d.frame.Data == "article" && d.holds(d.frame, n)
}

// isWithHeadline reports whether an element is in the smallest part of the page that has both the headline
// and the text. If that part is the whole page, a separate bar above the headline does not count.
func (d *document) isWithHeadline(n *html.Node) bool {
	part := d.frame
	for d.headline != nil && !d.holds(part, d.headline) {
		part = part.Parent
	}
	if isInside(part, "body") {
		return d.holds(part, n) || d.headline == nil && d.holds(part.Parent, n)
	}
	sharesHeader := isInside(n.Parent, "body") && d.holds(n.Parent, d.headline)
	return d.headline == nil || d.extents[n].first > d.extents[d.headline].first || sharesHeader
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

// dateline returns the date that stands nearest to the headline, among those that pass a test and
// are not called an update.
func (d *document) dateline(passes func(*html.Node, time.Time) bool) (nearest time.Time) {
	const (
		lineLetters = 100 // the most text in a dateline
		above       = 6   // how much further away a date above the headline counts
	)
	anchor := d.extents[cmp.Or(d.headline, d.body)]
	least := captionLetters
	subject, _ := findDay(d.headlineText()) // which a breadcrumb or a subtitle may repeat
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
		isDateline := n.Data == "time" || isNamed(n, dateWords) || isBareDate(n, e) && !day.Equal(subject)
		if !day.IsZero() && isDateline && passes(n, day) {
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
