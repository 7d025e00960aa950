package extent

import (
	"slices"
	"strings"
)

// Extras says what a recording holds that some players show, and that no comparison reads.
type Extras struct {
	// Hidden means that an edit list hides more than half a second. Such a file is never called a copy.
	Hidden bool `json:"hidden,omitzero"`
	// Subtitles means that the file has a track of subtitles.
	Subtitles bool `json:"subtitles,omitzero"`
}

// ParseExtras reads names that are separated by commas, and ignores unknown ones.
func ParseExtras(text string) Extras {
	names := strings.Split(text, ",")
	return Extras{Hidden: slices.Contains(names, "hidden"), Subtitles: slices.Contains(names, "subtitles")}
}

// Names returns the names of the extras that are present, as links and JSON spell them.
func (e Extras) Names() (names []string) {
	if e.Hidden {
		names = append(names, "hidden")
	}
	if e.Subtitles {
		names = append(names, "subtitles")
	}
	return names
}
