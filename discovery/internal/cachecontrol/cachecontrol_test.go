package cachecontrol_test

import (
	"net/http"
	"testing"
	"time"

	"mirnode/discovery/internal/cachecontrol"
)

var now = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)

// TestExpires checks the header Expires, which applies without max-age (RFC 9111 section 4.2.1).
func TestExpires(t *testing.T) {
	at := func(d time.Duration) string { return now.Add(d).Format(http.TimeFormat) }
	for _, c := range []struct {
		control, expires, date, age string
		want                        time.Duration
	}{
		{"", at(time.Minute), at(0), "", time.Minute},
		{"public", at(time.Minute), "", "", time.Minute},
		{"", at(time.Minute), at(-time.Hour), "", time.Hour + time.Minute}, // the server's clock is slow
		{"", at(time.Minute), at(0), "20", 40 * time.Second},
		{"", at(-time.Minute), at(0), "", 0},
		{"", "0", at(0), "", 0},
		{"max-age=300", at(time.Minute), at(0), "", 5 * time.Minute},
		{"s-maxage=300", at(time.Minute), at(0), "", 5 * time.Minute},
		{"no-cache", at(time.Minute), at(0), "", 0},
		{"", now.AddDate(5000, 0, 0).Format(http.TimeFormat), at(0), "", 1 << 31 * time.Second},
	} {
		header := http.Header{"Cache-Control": {c.control}, "Expires": {c.expires}, "Age": {c.age}, "Date": {c.date}}
		if lifetime, given := cachecontrol.Lifetime(header, now); lifetime != c.want || !given {
			t.Errorf("%v: %v, given %v; want %v", header, lifetime, given, c.want)
		}
	}
}

func TestLifetime(t *testing.T) {
	const none = -1
	for _, c := range []struct {
		control []string
		age     string
		want    int // seconds, or none
	}{
		{nil, "", none},
		{[]string{""}, "", none},
		{[]string{"public"}, "", none},
		{[]string{"max-age=300"}, "", 300},
		{[]string{"public, max-age=300"}, "", 300},
		{[]string{"Public , MAX-AGE = 300 "}, "", 300},
		{[]string{`max-age="300"`}, "", 300},
		{[]string{`ext="a, no-store", max-age=300`}, "", 300},
		{[]string{`ext="a\", no-store", max-age=300`}, "", 300},
		{[]string{"public", "max-age=300"}, "", 300},
		{[]string{"max-age=300, max-age=60"}, "", 60},
		{[]string{"max-age=60, s-maxage=300"}, "", 300},
		{[]string{"max-age=300"}, "100", 200},
		{[]string{"max-age=300"}, "400", 0},
		{[]string{"max-age=300"}, "nonsense", 300},
		{[]string{"max-age=0"}, "", 0},
		{[]string{"max-age=-5"}, "", 0},
		{[]string{"max-age=soon"}, "", 0},
		{[]string{"max-age="}, "", 0},
		{[]string{"max-age"}, "", 0},
		{[]string{"max-age=99999999999999999999999999"}, "", 1 << 31},
		{[]string{"max-age=300"}, "90, 360", 210},
		{[]string{"max-age=300, no-store"}, "", 0},
		{[]string{"no-cache"}, "", 0},
		{[]string{`no-cache="Set-Cookie", max-age=9`}, "", 0},
		{[]string{"private, max-age=300"}, "", 0},
		{[]string{`max-age=5, "`}, "", 5},
		{[]string{`x="unterminated`}, "", none},
		{[]string{`x="\`}, "", none},
	} {
		header := http.Header{"Cache-Control": c.control}
		if c.age != "" {
			header.Set("Age", c.age)
		}
		lifetime, given := cachecontrol.Lifetime(header, now)
		want := time.Duration(max(c.want, 0)) * time.Second
		if lifetime != want || given != (c.want != none) {
			t.Errorf("%q, age %q: %v, given %v; want %d s", c.control, c.age, lifetime, given, c.want)
		}
	}
}

func FuzzLifetime(f *testing.F) {
	for _, s := range []string{"max-age=300, public", `a="b\"c", no-store`, "s-maxage=1,max-age=2", `"`, ",,=,=\"\\"} {
		f.Add(s, "7")
	}
	f.Fuzz(func(t *testing.T, control, age string) {
		lifetime, given := cachecontrol.Lifetime(http.Header{"Cache-Control": {control}, "Age": {age}}, now)
		if lifetime < 0 || lifetime > 1<<31*time.Second || !given && lifetime != 0 {
			t.Errorf("%q, %q: %v, given %v", control, age, lifetime, given)
		}
		stricter, given := cachecontrol.Lifetime(http.Header{"Cache-Control": {"no-store, " + control}, "Age": {age}}, now)
		if stricter != 0 || !given {
			t.Errorf("no-store, %q: %v", control, stricter)
		}
	})
}
