// Package dormant says when a domain has been silent for so long that background checks slow down.
// Submissions and requested checks ask such a domain at once, like any other.
package dormant

import "time"

const (
	// After is how long a domain has to be silent.
	After = 7 * 24 * time.Hour
	// AskEvery is the wait between the background checks of a dormant domain.
	AskEvery = 24 * time.Hour
)

// Is reports whether a domain is dormant that has been silent since a time. It is false for the zero time.
func Is(silentSince, now time.Time) bool {
	return !silentSince.IsZero() && now.Sub(silentSince) >= After
}
