package strictjson

import (
	"strconv"
	"time"
)

// AppendString appends s as a JSON string. Plain ASCII, which is the usual case, costs only a copy.
// Invalid UTF-8 is written with Go escapes.
func AppendString(b []byte, s string) []byte {
	for i := 0; i < len(s); i++ {
		if s[i] < ' ' || s[i] > '~' || s[i] == '"' || s[i] == '\\' {
			return appendEscaped(b, s)
		}
	}
	b = append(b, '"')
	b = append(b, s...)
	return append(b, '"')
}

func appendEscaped(b []byte, s string) []byte {
	quoted, err := Marshal(s)
	if err != nil { // not UTF-8
		return AppendString(b, strconv.QuoteToASCII(s))
	}
	return append(b, quoted...)
}

// AppendTime appends a time in UTC with milliseconds as a JSON string of fixed length:
// "2006-01-02T15:04:05.000Z". It is three times as fast as time.AppendFormat, which would take most
// of the time of writing a list item. The year must have four digits.
func AppendTime(b []byte, t time.Time) []byte {
	t = t.UTC()
	year, month, day := t.Date()
	hour, minute, second := t.Clock()
	b = append(b, '"')
	b = appendDigits(appendDigits(b, year/100), year%100)
	b = appendDigits(append(b, '-'), int(month))
	b = appendDigits(append(b, '-'), day)
	b = appendDigits(append(b, 'T'), hour)
	b = appendDigits(append(b, ':'), minute)
	b = appendDigits(append(b, ':'), second)
	millis := t.Nanosecond() / int(time.Millisecond)
	return append(appendDigits(append(b, '.', byte('0'+millis/100)), millis%100), 'Z', '"')
}

// appendDigits writes two digits.
func appendDigits(b []byte, n int) []byte { return append(b, byte('0'+n/10), byte('0'+n%10)) }
