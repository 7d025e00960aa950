package eventlist

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"mirnode/internal/base/lazyregexp"
	"mirnode/internal/base/userid"
)

// dateOrder is a set of orders of day and month. It is empty if the order is not known.
type dateOrder int

const (
	dayFirst dateOrder = 1 << iota
	monthFirst
)

var dateOrders = map[string]dateOrder{"day-first": dayFirst, "month-first": monthFirst}

const (
	orderHint    = "Use --date-order day-first if 03/04 means 3 April, or --date-order month-first if it means March 4."
	timeFormHint = "Set the column's format to yyyy-mm-dd hh:mm:ss, and export the table again."
)

// The forms of a date. Each has three groups.
var (
	yearFirstDate = lazyregexp.New(`^(?P<year>[0-9]{4})[-/.](?P<month>[0-9]{1,2})[-/.](?P<day>[0-9]{1,2})`)
	// The day comes first wherever dots are used.
	dottedDate    = lazyregexp.New(`^(?P<day>[0-9]{1,2})\. ?(?P<month>[0-9]{1,2})\. ?(?P<year>[0-9]{4})`)
	unorderedDate = lazyregexp.New(`^(?P<first>[0-9]{1,2})[/-](?P<second>[0-9]{1,2})[/-](?P<year>[0-9]{4})`)
	monthDayDate  = lazyregexp.New(`^` + weekday +
		`(?P<month>[A-Za-z]{3,9})\.? (?P<day>[0-9]{1,2}),? (?P<year>[0-9]{4})`)
	dayMonthDate = lazyregexp.New(`^` + weekday +
		`(?P<day>[0-9]{1,2})\.?[ -](?P<month>[A-Za-z]{3,9})\.?,?[ -](?P<year>[0-9]{4})`)
)

const weekday = `(?:(?:Mon|Tue|Wed|Thu|Fri|Sat|Sun)[a-z]*,? )?`

var (
	timeOfDay = lazyregexp.New(`^(?:[Tt]|,? +(?:at )?)(?P<hour>[0-9]{1,2}):(?P<minute>[0-9]{2})` +
		`(?::(?P<second>[0-9]{2})(?:[.,](?P<fraction>[0-9]+))?)?(?:[\s\x{a0}\x{202f}]*(?P<half>[AaPp])\.?[Mm]\.?)?` +
		`\s*(?:(?P<offset>[Zz]|UTC|GMT|(?:UTC|GMT)?[+-][0-9]{2}(?::?[0-9]{2})?)|(?P<letters>[A-Z]{3,5}))?$`)
	unixTime  = lazyregexp.New(`^[0-9]{10}([0-9]{3})?$`)
	shortYear = lazyregexp.New(`^[0-9]{1,2}[./-] ?[0-9]{1,2}[./-] ?[0-9]{2}\b`)
	dayNumber = lazyregexp.New(`^[0-9]{5}([.,][0-9]+)?$`)
)

var months = []string{"january", "february", "march", "april", "may", "june", "july", "august", "september",
	"october", "november", "december"}

// date is the beginning of a time as it was written.
type date struct {
	year, month, day int
	unordered        bool   // the month was written first and may be the day
	rest             string // what follows the date
}

// cutDate reads the date with which a text begins.
func cutDate(text string) (d date, found bool) {
	if p := yearFirstDate.FindStringSubmatch(text); p != nil {
		return date{year: number(p[1]), month: number(p[2]), day: number(p[3]), rest: text[len(p[0]):]}, true
	}
	for _, form := range []*lazyregexp.Regexp{dottedDate, unorderedDate, monthDayDate, dayMonthDate} {
		p := form.FindStringSubmatch(text)
		if p == nil {
			continue
		}
		month, day := p[1], p[2]
		if form == dottedDate || form == dayMonthDate {
			month, day = day, month
		}
		return date{number(p[3]), monthOf(month), number(day), form == unorderedDate, text[len(p[0]):]}, true
	}
	return d, false
}

// monthOf returns the month that digits or an English name stand for, or 0.
func monthOf(text string) int {
	if text[0] <= '9' {
		return number(text)
	}
	text = strings.ToLower(text)
	return 1 + slices.IndexFunc(months, func(month string) bool { return strings.HasPrefix(month, text) })
}

// proves returns the order that a date proves, if it can only be read in one way.
func (d date) proves() dateOrder {
	switch {
	case d.unordered && d.month > 12 && d.month <= 31 && d.day <= 12:
		return dayFirst
	case d.unordered && d.day > 12 && d.day <= 31 && d.month <= 12:
		return monthFirst
	}
	return 0
}

// looksLikeTime reports whether a cell begins as a time does.
func looksLikeTime(cell string) bool {
	_, found := cutDate(cell)
	return found || unixTime.MatchString(cell)
}

// ordered returns a date with its day and month in their places.
func (c *Columns) ordered(text string, d date) (date, *Fault) {
	if !d.unordered || d.day == d.month {
		return d, nil
	}
	chosen, proven := c.rules.order, d.proves()
	if proven == 0 && c.provenOrder != nil {
		proven = c.provenOrder()
	}
	order := chosen
	switch {
	case chosen != 0 && proven != 0 && proven&chosen == 0:
		return d, fault(ReasonOrder, "the list has dates that contradict --date-order", orderHint)
	case chosen != 0:
	case proven == dayFirst|monthFirst:
		return d, faultIn(ReasonOrder, text, "the time {} is unclear, because the list has dates in both orders",
			timeFormHint)
	case proven == 0:
		return d, faultIn(ReasonOrder, text, "the time {} does not show which number is the month", orderHint)
	default:
		order = proven
	}
	if order == dayFirst {
		d.day, d.month = d.month, d.day
	}
	return d, nil
}

// readTime returns a row's time in UTC, in the format of RFC 3339. Each moment has one such text, so
// an event that is exported again becomes the same claim.
func (c *Columns) readTime(cells []string) (string, *Fault) {
	text := cellAt(cells, c.timestamp)
	at, err := time.Parse(time.RFC3339, text)
	switch {
	case err == nil:
	case unixTime.MatchString(text):
		seconds, _ := strconv.ParseInt(text[:10], 10, 64) // ten digits always fit
		at = time.Unix(seconds, int64(number(text[10:]))*int64(time.Millisecond)).UTC()
	default:
		var f *Fault
		if at, f = c.writtenTime(text, cells); f != nil {
			return "", f
		}
	}
	switch {
	case userid.NoDate(at):
		return "", noDate(text)
	case c.rules.options.EarlyDates:
	case IsInSeconds(at):
		return "", faultIn(ReasonEarly, text, "the time {} is probably a number of seconds that was taken for milliseconds",
			"Correct the program that wrote it. If it really happened then, confirm that with --early-dates.")
	case at.Before(earliest):
		return "", faultIn(ReasonEarly, text, "the time {} is so early that it probably stands for a missing date",
			"Fill in when it happened. If it really happened then, confirm that with --early-dates.")
	}
	return at.UTC().Format(time.RFC3339Nano), nil
}

// earliest is the first time that needs no confirmation.
var earliest = time.Date(1970, time.March, 1, 0, 0, 0, 0, time.UTC)

// IsInSeconds reports whether a time is what a program gets when it takes a Unix time of the years
// 2001 to 2038 for milliseconds. Such times are between 12 and 25 January 1970.
func IsInSeconds(at time.Time) bool { return at.UnixMilli() >= 1e9 && at.UnixMilli() < 1<<31 }

func noDate(text string) *Fault {
	return faultIn(ReasonNoDate, text, "{} is a placeholder for a missing date",
		"Fill in when it happened, or remove the row.")
}

// writtenTime reads a time as spreadsheets, shops and databases write it.
func (c *Columns) writtenTime(text string, cells []string) (time.Time, *Fault) {
	d, found := cutDate(text)
	if found && d.year <= 1900 {
		return time.Time{}, noDate(text)
	}
	if clock := cellAt(cells, c.clock); found && d.rest == "" && clock != "" {
		d.rest = " " + clock
		text += d.rest
	}
	parts := timeOfDay.FindStringSubmatch(d.rest)
	if parts == nil {
		return time.Time{}, unreadableTime(text, found && d.rest == "")
	}
	part := func(name string) string { return parts[timeOfDay.SubexpIndex(name)] }
	d, f := c.ordered(text, d)
	if f != nil {
		return time.Time{}, f
	}
	hour, minute, second := number(part("hour")), number(part("minute")), number(part("second"))
	if half := strings.ToUpper(part("half")); half != "" {
		if hour < 1 || hour > 12 {
			return time.Time{}, unreadableTime(text, false)
		}
		if hour %= 12; half == "P" {
			hour += 12
		}
	}
	nanoseconds := number((part("fraction") + "000000000")[:9])
	clock := time.Date(d.year, time.Month(d.month), d.day, hour, minute, second, nanoseconds, time.UTC)
	if int(clock.Month()) != d.month || clock.Day() != d.day || hour > 23 || minute > 59 || second > 59 {
		return time.Time{}, unreadableTime(text, false)
	}
	var offset int
	if own := part("offset"); own != "" {
		zone := c.statedZone(own)
		if zone == nil {
			return time.Time{}, unreadableTime(text, false)
		}
		_, offset = clock.In(zone).Zone()
	} else {
		stated, doubtful := c.zoneOf(part("letters"), cells)
		if offset, f = c.offsetOf(text, clock, stated, doubtful); f != nil {
			return time.Time{}, f
		}
	}
	return clock.Add(-time.Duration(offset) * time.Second).In(time.FixedZone("", offset)), nil
}

// zoneOf returns the zone that the list states for a row's time. A column of zones that nothing ties
// to the time is doubtful, because lists of accounts often have the zone in which each user lives.
func (c *Columns) zoneOf(letters string, cells []string) (stated string, doubtful bool) {
	switch {
	case c.rules.noZone:
		return "", false
	case letters != "":
		return letters, false
	case c.namedZone != "":
		return c.namedZone, false
	}
	return cellAt(cells, c.zone), c.clock < 0 && !c.rules.maps(roleZone)
}

// unreadableTime explains why a text is not read as a time.
func unreadableTime(text string, dateAlone bool) *Fault {
	switch {
	case dateAlone:
		return faultIn(ReasonTime, text, "{} is a date without a time of day",
			"If another column has the time of day, name it with --columns time-of-day=NAME. "+
				"Otherwise export the times with hours, minutes and seconds.")
	case timeOfDay.MatchString(" " + text):
		return faultIn(ReasonTime, text, "{} is a time of day without a date",
			"Name both columns with --columns timestamp=NAME,time-of-day=NAME.")
	case dayNumber.MatchString(text):
		return faultIn(ReasonTime, text, "{} is a spreadsheet's internal number for a time", timeFormHint)
	case shortYear.MatchString(text):
		return faultIn(ReasonTime, text, "the time {} has a two-digit year", timeFormHint)
	}
	return faultIn(ReasonTime, strconv.Quote(text), "{} is not a time", timeFormHint)
}

// number returns the value of a few digits, or 0 for none.
func number(digits string) int {
	n, _ := strconv.Atoi(digits)
	return n
}
