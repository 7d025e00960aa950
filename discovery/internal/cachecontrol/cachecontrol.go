// Package cachecontrol computes how long a shared cache may keep an HTTP response, from
// Cache-Control, Expires and Age (RFC 9111 sections 4.2 and 5). If directives contradict each
// other, the shortest lifetime counts.
package cachecontrol

import (
	"net/http"
	"strconv"
	"strings"
	"time"
)

const (
	// maxHeader bounds the text that is parsed; the rest is ignored.
	maxHeader = 1024
	// maxSeconds is the maximum of delta-seconds (RFC 9111 section 1.2.2).
	maxSeconds = 1 << 31
)

// Lifetime returns how long the response may be cached from now on, never a negative time. given is
// false if the headers do not specify it.
func Lifetime(header http.Header, now time.Time) (lifetime time.Duration, given bool) {
	text := strings.Join(header.Values("Cache-Control"), ",")
	if len(text) > maxHeader {
		text = text[:maxHeader]
	}
	maxAge, sharedMaxAge := int64(-1), int64(-1)
	for text != "" {
		var name, value string
		name, value, text = directive(text)
		switch name {
		case "no-store", "no-cache", "private":
			return 0, true
		case "max-age":
			maxAge = shortest(maxAge, value)
		case "s-maxage":
			sharedMaxAge = shortest(sharedMaxAge, value)
		}
	}
	if sharedMaxAge >= 0 {
		maxAge = sharedMaxAge // it overrides max-age for shared caches (section 5.2.2.10)
	}
	if maxAge < 0 {
		if len(header.Values("Expires")) == 0 {
			return 0, false
		}
		maxAge = untilExpires(header, now)
	}
	if age, _, _ := strings.Cut(header.Get("Age"), ","); age != "" { // of a list the first (section 5.1)
		maxAge -= seconds(age)
	}
	return time.Duration(max(maxAge, 0)) * time.Second, true
}

// untilExpires returns the lifetime in seconds according to Expires, relative to Date if there is
// one. An invalid time, such as 0, has passed (section 5.3).
func untilExpires(header http.Header, now time.Time) int64 {
	expires, err := http.ParseTime(header.Get("Expires"))
	if err != nil {
		return 0
	}
	if date, err := http.ParseTime(header.Get("Date")); err == nil {
		now = date
	}
	return min(max(int64(expires.Sub(now)/time.Second), 0), maxSeconds)
}

// directive splits the first directive from a list: its name in lower case, and its value without
// quotes.
func directive(text string) (name, value, rest string) {
	end := strings.IndexAny(text, ",=")
	if end < 0 {
		return clean(text), "", ""
	}
	name = clean(text[:end])
	if text[end] == ',' {
		return name, "", text[end+1:]
	}
	text = strings.TrimLeft(text[end+1:], " \t")
	if strings.HasPrefix(text, `"`) {
		value, text = quoted(text[1:])
		_, rest, _ = strings.Cut(text, ",")
		return name, value, rest
	}
	value, rest, _ = strings.Cut(text, ",")
	return name, strings.TrimSpace(value), rest
}

// quoted reads a quoted-string up to its closing quote.
func quoted(text string) (value, rest string) {
	var out strings.Builder
	for i := 0; i < len(text); i++ {
		switch text[i] {
		case '"':
			return out.String(), text[i+1:]
		case '\\':
			if i++; i == len(text) {
				return out.String(), ""
			}
		}
		out.WriteByte(text[i])
	}
	return out.String(), ""
}

func clean(name string) string { return strings.ToLower(strings.TrimSpace(name)) }

func shortest(current int64, value string) int64 {
	n := seconds(value)
	if current >= 0 && current < n {
		return current
	}
	return n
}

// seconds parses delta-seconds, up to maxSeconds. It returns 0 for an invalid number, so that an
// invalid lifetime is a short one.
func seconds(value string) int64 {
	value = strings.TrimSpace(value)
	if value == "" || strings.Trim(value, "0123456789") != "" {
		return 0
	}
	n, err := strconv.ParseInt(value, 10, 64)
	if err != nil || n > maxSeconds {
		return maxSeconds
	}
	return n
}
