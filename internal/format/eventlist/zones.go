package eventlist

import (
	"fmt"
	"slices"
	"strings"
	"time"
	_ "time/tzdata" // for machines without a database of time zones

	"mirnode/internal/base/lazyregexp"
)

// abbreviation is one meaning of letters such as EST. Many have others, and people also write EST for
// New York's summer time, so the letters count only where the chosen zone agrees with them.
type abbreviation struct {
	minutes int    // east of UTC
	zone    string // a zone that uses it, for hints
}

var abbreviations = map[string]abbreviation{
	"HST": {-600, "Pacific/Honolulu"}, "AKST": {-540, "America/Anchorage"}, "AKDT": {-480, "America/Anchorage"},
	"PST": {-480, "America/Los_Angeles"}, "PDT": {-420, "America/Los_Angeles"},
	"MST": {-420, "America/Denver"}, "MDT": {-360, "America/Denver"},
	"CST": {-360, "America/Chicago"}, "CDT": {-300, "America/Chicago"},
	"EST": {-300, "America/New_York"}, "EDT": {-240, "America/New_York"},
	"WET": {0, "Europe/Lisbon"}, "WEST": {60, "Europe/Lisbon"}, "BST": {60, "Europe/London"},
	"CET": {60, "Europe/Berlin"}, "CEST": {120, "Europe/Berlin"},
	"MEZ": {60, "Europe/Berlin"}, "MESZ": {120, "Europe/Berlin"},
	"EET": {120, "Europe/Athens"}, "EEST": {180, "Europe/Athens"},
	"IST": {330, "Asia/Kolkata"}, "SGT": {480, "Asia/Singapore"}, "HKT": {480, "Asia/Hong_Kong"},
	"JST": {540, "Asia/Tokyo"}, "AEST": {600, "Australia/Sydney"}, "AEDT": {660, "Australia/Sydney"},
	"NZST": {720, "Pacific/Auckland"}, "NZDT": {780, "Pacific/Auckland"},
}

// zoneNames are the names that Ruby on Rails gives zones, which Square exports.
var zoneNames = map[string]string{
	"Eastern Time (US & Canada)": "America/New_York", "Central Time (US & Canada)": "America/Chicago",
	"Mountain Time (US & Canada)": "America/Denver", "Pacific Time (US & Canada)": "America/Los_Angeles",
	"Atlantic Time (Canada)": "America/Halifax", "Arizona": "America/Phoenix", "Alaska": "America/Juneau",
	"Hawaii": "Pacific/Honolulu", "London": "Europe/London", "Edinburgh": "Europe/London", "Dublin": "Europe/Dublin",
	"Paris": "Europe/Paris", "Madrid": "Europe/Madrid", "Berlin": "Europe/Berlin", "Tokyo": "Asia/Tokyo",
	"Osaka": "Asia/Tokyo", "Sydney": "Australia/Sydney", "Melbourne": "Australia/Melbourne",
	"Brisbane": "Australia/Brisbane", "Adelaide": "Australia/Adelaide", "Perth": "Australia/Perth",
}

var (
	offsetText = lazyregexp.New(`^(?i:Z|UTC|GMT|(?:UTC|GMT)? ?(?P<sign>[+-])(?P<hours>[01]?[0-9]|2[0-3])` +
		`(?::?(?P<minutes>[0-5][0-9]))?)$`)
	// utcInName and zoneInName match the zone in a column's name: date_paid_gmt, "Paid (Europe/Berlin)".
	utcInName = lazyregexp.New(`(?:^|[^A-Za-z])((?i:UTC|GMT)(?: ?[+-][0-9:]+)?)(?:$|[^A-Za-z])|` +
		`[a-z](UTC|Utc|GMT|Gmt)$`)
	zoneInName = lazyregexp.New(`[(\[]([A-Z]{3,4}|[A-Z][a-z]+/[A-Z][A-Za-z_/-]+)[)\]]`)
)

// fixedZone returns the zone of an offset such as +01:00 or UTC, or nil for any other text.
func fixedZone(text string) *time.Location {
	parts := offsetText.FindStringSubmatch(text)
	if parts == nil {
		return nil
	}
	sign, hours, minutes := parts[1], parts[2], parts[3]
	seconds := number(hours)*3600 + number(minutes)*60
	if sign == "-" {
		seconds = -seconds
	}
	return time.FixedZone(text, seconds)
}

// chosenZone parses Options.TimeZone. It returns nil for an empty one.
func chosenZone(value string) (*time.Location, error) {
	if value == "" {
		return nil, nil
	}
	if zone := fixedZone(value); zone != nil && !strings.HasPrefix(value, "GMT") && !strings.HasPrefix(value, "UTC") {
		return zone, nil // POSIX and ISO 8601 disagree about the sign of UTC+1, so that is refused below
	}
	zone, err := time.LoadLocation(value)
	letters, abbreviated := abbreviations[strings.ToUpper(value)]
	switch {
	case abbreviated && (err != nil || strings.EqualFold(value, "EST") || strings.EqualFold(value, "MST")):
		return nil, fault(ReasonOption, fmt.Sprintf("--time-zone %s does not say when summer time applies", value),
			fmt.Sprintf("Name a place, such as %s. If the clocks never change, give an offset like %s.",
				letters.zone, time.Time{}.In(time.FixedZone("", letters.minutes*60)).Format("-07:00")))
	case err != nil:
		return nil, fault(ReasonOption, fmt.Sprintf("--time-zone %.60q is not a time zone", value),
			"Give a name like Europe/Berlin, an offset like +01:00, or UTC.")
	}
	return zone, nil
}

// zoneOfName returns the zone that a column's name states, or "" if it states none.
func zoneOfName(name string) string {
	if found := utcInName.FindStringSubmatch(name); found != nil {
		return strings.ToUpper(found[1] + found[2])
	}
	found := zoneInName.FindStringSubmatch(name)
	if found == nil {
		return ""
	}
	if _, known := abbreviations[found[1]]; known || strings.Contains(found[1], "/") {
		return found[1]
	}
	return ""
}

// maxZones bounds the zones that are remembered for one list.
const maxZones = 1000

// statedZone returns the zone that a list means by a text, or nil if the text is an abbreviation or
// is unknown.
func (c *Columns) statedZone(text string) *time.Location {
	zone, known := c.zones[text]
	if known {
		return zone
	}
	if name := zoneNames[text]; name != "" {
		zone, _ = time.LoadLocation(name) // the database is embedded
	} else if zone = fixedZone(text); zone == nil && strings.Contains(text, "/") {
		zone, _ = time.LoadLocation(text) // nil for an unknown name
	}
	if len(c.zones) < maxZones {
		c.zones[text] = zone
	}
	return zone
}

// offsetsAt returns the offsets, in seconds, with which a zone's clocks showed a time: none if they
// skipped it, and two if they showed it twice. The time is given as if it were in UTC.
func offsetsAt(zone *time.Location, clock time.Time) []int {
	var offsets []int
	for _, near := range []time.Duration{-24 * time.Hour, 24 * time.Hour} {
		_, offset := clock.Add(near).In(zone).Zone()
		_, actual := clock.Add(-time.Duration(offset) * time.Second).In(zone).Zone()
		if actual == offset && !slices.Contains(offsets, offset) {
			offsets = append(offsets, offset)
		}
	}
	return offsets
}

const ignoreZoneHint = "If the list's zone does not apply to its times, ignore it with --columns zone=."

// offsetOf returns the offset of a time that has none of its own. stated is the zone that the list
// gives it, if any, and doubtful says that this may be the zone of something else.
func (c *Columns) offsetOf(text string, clock time.Time, stated string, doubtful bool) (int, *Fault) {
	chosen := c.rules.zone
	var offsets []int
	if chosen != nil {
		offsets = offsetsAt(chosen, clock)
	}
	zone := chosen
	if stated != "" {
		zone = c.statedZone(stated)
	}
	switch {
	case stated == "" && chosen == nil:
		return 0, faultIn(ReasonZone, text, "the time {} has no time zone",
			"Give the zone of such times with --time-zone, for example Europe/Berlin or UTC.")
	case stated == "":
	case zone == nil:
		return abbreviatedOffset(text, stated, offsets)
	case chosen == nil && doubtful:
		return 0, faultIn(ReasonZone, text, "the time {} has no time zone, and the list's zone may be the customer's",
			"If it is the zone of the time, say so with --columns "+argument("zone="+c.names[c.zone])+". Otherwise use "+
				"--time-zone and --columns zone=.")
	case chosen == nil:
		offsets = offsetsAt(zone, clock)
	default:
		own := offsetsAt(zone, clock)
		offsets = slices.DeleteFunc(offsets, func(offset int) bool { return !slices.Contains(own, offset) })
		if len(offsets) == 0 && len(own) > 0 {
			return 0, faultIn(ReasonZones, stated,
				"the list's time zone {} contradicts --time-zone "+chosen.String(),
				"Leave out --time-zone. "+ignoreZoneHint)
		}
	}
	const hint = "Write its offset after it, like +01:00."
	switch len(offsets) {
	case 0:
		return 0, faultIn(ReasonClocks, text, "the clocks of "+zone.String()+" skipped the time {}", hint)
	case 1:
		return offsets[0], nil
	}
	return 0, faultIn(ReasonClocks, text, "the clocks of "+zone.String()+" showed the time {} twice", hint)
}

// abbreviatedOffset returns the offset that letters mean, if it is among those of the chosen zone.
func abbreviatedOffset(text, stated string, offsets []int) (int, *Fault) {
	letters, known := abbreviations[stated]
	switch {
	case !known:
		return 0, faultIn(ReasonZone, stated, "the time zone {} is not known",
			"Write an offset like +01:00 instead. Or give --time-zone, and ignore the list's zone with --columns zone=.")
	case !slices.Contains(offsets, letters.minutes*60):
		return 0, faultIn(ReasonZone, text,
			"the time {} abbreviates its time zone as "+stated+", which is ambiguous",
			"Confirm it by giving --time-zone a place that used "+stated+" on that day, such as "+letters.zone+". "+
				ignoreZoneHint)
	}
	return letters.minutes * 60, nil
}
