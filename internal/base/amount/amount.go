// Package amount puts counts, sizes and durations into English words for operators and for the users of commands.
package amount

import (
	"fmt"
	"time"

	"github.com/dustin/go-humanize"
	"github.com/dustin/go-humanize/english"
)

// Count returns a number with a noun that is given in the singular, such as "1 peer" or "2 peers". The
// number has no commas, like the others in a message.
func Count(n int, noun string) string {
	return fmt.Sprintf("%d %s", n, english.PluralWord(n, noun, ""))
}

// Duration rounds a duration down to days, hours, minutes or seconds. A negative duration counts as zero.
func Duration(d time.Duration) string {
	const day = 24 * time.Hour
	switch {
	case d >= 2*day:
		return Count(int(d/day), "day")
	case d >= 2*time.Hour:
		return Count(int(d.Hours()), "hour")
	case d >= 2*time.Minute:
		return Count(int(d.Minutes()), "minute")
	}
	return Count(int(max(d, 0).Seconds()), "second")
}

// Bytes returns a size, which must not be negative, such as "1.5 GB" or "83 MB".
func Bytes[N int64 | uint64](n N) string { return humanize.Bytes(uint64(n)) }
