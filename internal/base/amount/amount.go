// Package amount puts counts, sizes and durations into English words for operators and for the users of commands.
package amount

import (
	"fmt"
	"time"
)

// Count returns a number with a noun whose plural ends in "s", such as "1 peer" or "2 peers".
func Count(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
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

// Bytes returns a size in megabytes or gigabytes, with one decimal.
func Bytes[N int64 | uint64](n N) string {
	if n >= 1e9 {
		return fmt.Sprintf("%.1f GB", float64(n)/1e9)
	}
	return fmt.Sprintf("%.1f MB", float64(n)/1e6)
}
