package cli

import (
	"cmp"
	"fmt"
	"net/http"
	"strings"
	"time"
)

// Words returns a list of named strings as strings.
func Words[T ~string](list []T) []string {
	words := make([]string, len(list))
	for i, word := range list {
		words[i] = string(word)
	}
	return words
}

// OrDash returns text, or "-" if it is empty.
func OrDash(text string) string { return cmp.Or(text, "-") }

// FormatTime formats a time for display; "" for the zero time.
func FormatTime(t time.Time) string {
	if t.IsZero() {
		return ""
	}
	return t.UTC().Format(time.RFC3339)
}

// FormatDate formats the date of a time in UTC.
func FormatDate(t time.Time) string { return t.UTC().Format(time.DateOnly) }

// ShellQuote quotes s as one word of a POSIX shell.
func ShellQuote(s string) string {
	plain := func(r rune) bool {
		return r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9' ||
			strings.ContainsRune("_-./:,=@+%", r)
	}
	if s != "" && strings.IndexFunc(s, func(r rune) bool { return !plain(r) }) < 0 {
		return s
	}
	return "'" + strings.ReplaceAll(s, "'", `'\''`) + "'"
}

// StatusText returns an HTTP status with its name.
func StatusText(status int) string { return fmt.Sprintf("%d %s", status, http.StatusText(status)) }

// EntryCount is Plural of log entries.
func EntryCount(n uint64) string {
	if n == 1 {
		return "1 entry"
	}
	return fmt.Sprintf("%d entries", n)
}
