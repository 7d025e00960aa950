package claim

import (
	"strings"
	"testing"
)

func TestEventTime(t *testing.T) {
	for _, c := range []struct{ text, zone, want string }{
		{"2026-12-18T15:30:00Z", "", "2026-12-18T15:30:00Z"},
		{"2026-12-18T15:30:00.50+01:00", "Europe/Berlin", "2026-12-18T14:30:00.5Z"},
		{"2026-12-18T15:30:00.000Z", "", "2026-12-18T15:30:00Z"},
		{"2026-12-18 15:30:05Z", "", "2026-12-18T15:30:05Z"},
		{"2026-12-18 15:30 UTC", "", "2026-12-18T15:30:00Z"},
		{"2026-12-18 15:30:05.123456+00", "", "2026-12-18T15:30:05.123456Z"}, // PostgreSQL
		{"2026-12-18 15:30:05 +0530", "", "2026-12-18T10:00:05Z"},
		{"2026/12/8 3:30 PM", "UTC", "2026-12-08T15:30:00Z"},
		{"2026-12-18 12:05 am", "UTC", "2026-12-18T00:05:00Z"},
		{"18.12.2026 15:30", "Europe/Berlin", "2026-12-18T14:30:00Z"},
		{"18.07.2026, 15:30:10", "Europe/Berlin", "2026-07-18T13:30:10Z"},
		{"2026-12-18 15:30", "-03:00", "2026-12-18T18:30:00Z"},
		{"2026-12-18 15:30:00,25", "Z", "2026-12-18T15:30:00.25Z"},
		{"1766071800", "", "2025-12-18T15:30:00Z"},
		{"1766071800250", "", "2025-12-18T15:30:00.25Z"},
		{"2026-12-18 15:30", "", "! names no time zone"},
		{"2026-12-18T15:30:00", "", "! names no time zone"},
		{"2026-03-29 02:30", "Europe/Berlin", "! skipped"},
		{"2026-10-25 02:30", "Europe/Berlin", "! twice"},
		{"2026-10-25 02:30 +01:00", "Europe/Berlin", "2026-10-25T01:30:00Z"},
		{"2026-04-05 01:45", "Australia/Lord_Howe", "! twice"}, // by half an hour
		{"2026-12-18 13:30 PM", "UTC", "2026-12-18 13:30 PM"},
		{"12/18/2026 15:30", "UTC", "! which number is the month"},
		{"05-06-26 15:30", "UTC", "! which number is the month"},
		{"2026-12-18", "UTC", "! without a time of day"},
		{"18.12.2026", "UTC", "! without a time of day"},
		{"46374.6458333", "UTC", "! a spreadsheet's own number"},
		{"2026-13-18 15:30", "UTC", "2026-13-18 15:30"}, // signing refuses it
		{"2026-12-18 15:30 CET", "UTC", "! 15:30 CET abbreviates its time zone"},
		{"01.03.26 10:00", "UTC", "! 01.03.26 10:00 has a year of two digits"},
		{"1970-01-01T00:00:00Z", "", "! missing date"},
		{"0001-01-01T00:00:00Z", "", "! missing date"},
		{"1970-01-01 00:00:00", "Europe/Berlin", "! missing date"},
		{"1970-01-01 01:00:00", "Europe/Berlin", "! missing date"},
		{"1970-01-02T00:00:00Z", "", "1970-01-02T00:00:00Z"},
		{"yesterday", "UTC", "yesterday"},
	} {
		zone, err := parseZone(c.zone)
		if err != nil {
			t.Fatal(err)
		}
		got, err := eventTime(c.text, zone)
		if want, refused := strings.CutPrefix(c.want, "! "); refused != (err != nil) || !refused && got != want ||
			refused && !strings.Contains(err.Error(), want) {
			t.Errorf("%s in %q: %q, %v; want %q", c.text, c.zone, got, err, c.want)
		}
	}
	for _, bad := range []string{"CEST", "+1", "Berlin"} {
		if _, err := parseZone(bad); err == nil {
			t.Errorf("%s is accepted as a zone", bad)
		}
	}
}
