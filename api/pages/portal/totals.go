package portal

import (
	"cmp"
	"maps"
	"slices"

	"mirnode/protocol"
)

// Totals counts a shop's events by their type, or an issuer's statements. The zero value is ready
// to use.
type Totals struct {
	Events  int  // how many were counted
	Partial bool // there are older ones, which were not counted

	// Statements includes Denials, and both include those that have ended.
	Statements, Denials int

	bySubject map[string]map[string]int // events by type, and then by subject
}

// Total has the numbers for one type of event.
type Total struct {
	Type              string
	Events, Customers int
}

// Add counts an event.
func (t *Totals) Add(event *protocol.Claim) {
	if t.bySubject == nil {
		t.bySubject = map[string]map[string]int{}
	}
	if t.bySubject[event.Type] == nil {
		t.bySubject[event.Type] = map[string]int{}
	}
	t.bySubject[event.Type][event.Subject]++
	t.Events++
}

// ByType returns the totals, with the most frequent type first.
func (t *Totals) ByType() (all []Total) {
	for kind, subjects := range t.bySubject {
		total := Total{Type: kind, Customers: len(subjects)}
		for events := range maps.Values(subjects) {
			total.Events += events
		}
		all = append(all, total)
	}
	slices.SortFunc(all, func(a, b Total) int { return cmp.Or(b.Events-a.Events, cmp.Compare(a.Type, b.Type)) })
	return all
}
