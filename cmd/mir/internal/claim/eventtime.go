package claim

import (
	"cmp"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"
	_ "time/tzdata" // for machines without a database of time zones

	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/userid"
)

const flagTimeZone = "time-zone"

// parseZone parses the value of --time-zone: a name of the IANA database or an offset. "" returns
// nil.
func parseZone(value string) (*time.Location, error) {
	if value == "" {
		return nil, nil
	}
	for _, layout := range []string{"Z07:00", "Z0700"} {
		if t, err := time.Parse(layout, value); err == nil {
			_, seconds := t.Zone()
			return time.FixedZone(value, seconds), nil
		}
	}
	zone, err := time.LoadLocation(value)
	if err != nil {
		return nil, cli.WithHint(fmt.Sprintf("--%s %q is not a time zone", flagTimeZone, value),
			"Give a name like Europe/Berlin, an offset like +01:00, or UTC.")
	}
	return zone, nil
}

var (
	// savedTime matches times as spreadsheets and databases write them: the year first, or day, month
	// and year with dots, which is the order wherever dots are used.
	savedTime = regexp.MustCompile(`^(?:([0-9]{4})[-/.]([0-9]{1,2})[-/.]([0-9]{1,2})` +
		`|([0-9]{1,2})\. ?([0-9]{1,2})\. ?([0-9]{4}))` +
		`(?:[Tt]|,? +)([0-9]{1,2}):([0-9]{2})(?::([0-9]{2})(?:[.,]([0-9]+))?)?(?:\s*([AaPp])\.?[Mm]\.?)?` +
		`\s*([Zz]|UTC|GMT|[+-][0-9]{2}(?::?[0-9]{2})?)?$`)
	unixTime = regexp.MustCompile(`^[0-9]{10}([0-9]{3})?$`)

	ambiguousDate = regexp.MustCompile(`^[0-9]{1,2}[/-][0-9]{1,2}[/-][0-9]{2,4}\b`)
	dateAlone     = regexp.MustCompile(`^([0-9]{4}[-/.][0-9]{1,2}[-/.][0-9]{1,2}|[0-9]{1,2}\.[0-9]{1,2}\.[0-9]{4})$`)
	shortYear     = regexp.MustCompile(`^[0-9]{1,2}\. ?[0-9]{1,2}\. ?[0-9]{2}\b`)
	zoneLetters   = regexp.MustCompile(` [A-Z]{3,5}$`)
	dayNumber     = regexp.MustCompile(`^[0-9]{5}([.,][0-9]+)?$`)
)

// timeFormHint is the hint for times in a form that may mean several.
const timeFormHint = "Give the column the format yyyy-mm-dd hh:mm:ss, and export it again."

// eventTime returns a time in UTC as RFC 3339: one text for each time, so that an event that was
// exported again is the same claim. Other usual forms are accepted if they can mean one time only. zone
// is that of times that name none; nil refuses them. A text that is no time is returned unchanged:
// signing refuses it, and shows the right form.
func eventTime(text string, zone *time.Location) (string, error) {
	at, err := time.Parse(time.RFC3339, text)
	parts := savedTime.FindStringSubmatch(text)
	switch {
	case err == nil:
	case unixTime.MatchString(text):
		seconds, _ := strconv.ParseInt(text[:10], 10, 64)
		at = time.Unix(seconds, int64(number(text[10:]))*int64(time.Millisecond))
	case parts != nil:
		at, err = savedMoment(text, parts, zone)
		if err != nil || at.IsZero() {
			return text, err
		}
	case ambiguousDate.MatchString(text):
		return "", cli.WithHint(fmt.Sprintf("the time %s does not show which number is the month", text), timeFormHint)
	case dateAlone.MatchString(text):
		return "", cli.WithHint(fmt.Sprintf("%s is a date without a time of day", text), timeFormHint)
	case dayNumber.MatchString(text):
		return "", cli.WithHint(fmt.Sprintf("%s is a spreadsheet's own number for a time", text), timeFormHint)
	case shortYear.MatchString(text):
		return "", cli.WithHint(fmt.Sprintf("the time %s has a year of two digits", text), timeFormHint)
	case savedTime.MatchString(zoneLetters.ReplaceAllString(text, "")):
		return "", cli.WithHint(fmt.Sprintf("the time %s abbreviates its time zone, which may mean several", text),
			"Write an offset like +01:00 instead, or remove the letters and give --"+flagTimeZone+".")
	default:
		return text, nil
	}
	if userid.NoDate(at) {
		return "", cli.WithHint(text+" is what programs write for a missing date",
			"Fill in when it happened, or remove the row.")
	}
	return at.UTC().Format(time.RFC3339Nano), nil
}

// savedMoment returns the time of savedTime's parts, the zero time if there is no such date.
func savedMoment(text string, parts []string, zone *time.Location) (time.Time, error) {
	year, month, day := cmp.Or(parts[1], parts[6]), cmp.Or(parts[2], parts[5]), cmp.Or(parts[3], parts[4])
	hour, half := number(parts[7]), strings.ToUpper(parts[11])
	if half != "" {
		if hour < 1 || hour > 12 {
			return time.Time{}, nil
		}
		hour %= 12
	}
	if half == "P" {
		hour += 12
	}
	const layout = "2006-01-02T15:04:05"
	clock := fmt.Sprintf("%s-%02d-%02dT%02d:%02d:%02d", year, number(month), number(day), hour, number(parts[8]),
		number(parts[9]))
	fraction, _ := time.ParseDuration("0." + parts[10] + "0s")
	if offset := strings.ToUpper(parts[12]); offset != "" {
		if len(offset) == len("+01") && offset != "UTC" && offset != "GMT" {
			offset += "00"
		}
		offset = strings.NewReplacer("UTC", "Z", "GMT", "Z", ":", "").Replace(offset)
		at, err := time.Parse(layout+"Z0700", clock+offset)
		if err != nil {
			return time.Time{}, nil //nolint:nilerr // no time: the caller says how one is written
		}
		return at.Add(fraction), nil
	}
	if zone == nil {
		return time.Time{}, cli.WithHint(fmt.Sprintf("the time %s names no time zone", text),
			"Give the zone of such times with --"+flagTimeZone+", for example Europe/Berlin or UTC.")
	}
	at, err := time.ParseInLocation(layout, clock, zone)
	if err != nil {
		return time.Time{}, nil //nolint:nilerr // as above
	}
	const hint = "Write its offset behind it, like +01:00."
	same := func(shift time.Duration) bool { return at.Add(shift).Format(layout) == clock }
	switch {
	case !same(0):
		return time.Time{}, cli.WithHint(fmt.Sprintf("the clocks of %s skipped the time %s", zone, text), hint)
	case same(-time.Hour), same(time.Hour), same(-time.Hour / 2), same(time.Hour / 2):
		return time.Time{}, cli.WithHint(fmt.Sprintf("the clocks of %s showed the time %s twice", zone, text), hint)
	}
	return at.Add(fraction), nil
}

// number returns the value of a few digits; 0 for none.
func number(digits string) int {
	n, _ := strconv.Atoi(digits)
	return n
}
