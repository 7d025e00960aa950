package eventtraits

import "time"

// ShowMinutes reports whether the times of a request show that its whole minutes stand for their minutes:
// at least three different times are whole minutes, and they are at least a quarter of its different times.
func ShowMinutes(times []time.Time) bool {
	different, minutes := make(map[time.Time]bool, len(times)), 0
	for _, at := range times {
		if at = at.UTC(); !different[at] && at.Equal(at.Truncate(time.Minute)) {
			minutes++
		}
		different[at] = true
	}
	return minutes >= 3 && 4*minutes >= len(different)
}
