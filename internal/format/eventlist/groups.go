package eventlist

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
)

// maxGroups is how many groups still count as a few.
const maxGroups = 8

// Division is a column that is not read, and that divides the events of a table into a few groups.
// One of them may be refunds, in a language or a form that no rule knows.
type Division struct {
	Column string
	// Groups has the largest group first.
	Groups []Group
}

// Group is a set of events that have the same value in a column.
type Group struct {
	// Value is the value in quotation marks, or a description such as "a date" or "empty".
	Value string
	Count int
}

// Divisions reads a table once more, and returns the columns that divide its events into groups. It
// does not move Next. It returns nothing for a text in a pipe, which can be read only once.
func (t *Table) Divisions() ([]Division, error) {
	if t.again == nil {
		return nil, nil
	}
	counts := map[int]map[string]int{}
	for i, name := range t.names {
		if name != "" && !t.reads(i) {
			counts[i] = map[string]int{}
		}
	}
	rows, err := t.again()
	if err != nil {
		return nil, err
	}
	twin := *t
	twin.rows, twin.previous, twin.spellings = rows, nil, Spellings{}
	events := 0
	for len(counts) > 0 {
		row, err := twin.Next()
		if errors.Is(err, io.EOF) || isFault(err) { // Next reports the fault when it gets there
			break
		} else if err != nil {
			return nil, err
		}
		if row.Fault != nil {
			continue
		}
		events++
		for i, groups := range counts {
			if groups[groupOf(cellAt(row.Cells, i))]++; len(groups) > maxGroups {
				delete(counts, i)
			}
		}
	}
	var divisions []Division
	for _, i := range slices.Sorted(maps.Keys(counts)) {
		if groups := counts[i]; len(groups) > 1 && len(groups) < events {
			divisions = append(divisions, Division{t.names[i], bySize(groups)})
		}
	}
	return divisions, nil
}

// groupOf returns the Value of a cell's group. Dates and amounts differ in every row, so only their
// presence and their sign count.
func groupOf(cell string) string {
	if cell == "" {
		return "empty"
	}
	if looksLikeTime(cell) {
		return "a date"
	}
	switch a, isNumber := readAmount(cell); {
	case isNumber && a.sign < 0 && (a.money || cell[0] == '-'):
		return "a negative number"
	case isNumber && a.sign > 0 && a.money:
		return "a positive amount"
	}
	return fmt.Sprintf("%.60q", legible(cell))
}

func bySize(counts map[string]int) (groups []Group) {
	for value, count := range counts {
		groups = append(groups, Group{value, count})
	}
	slices.SortFunc(groups, func(a, b Group) int { return cmp.Or(b.Count-a.Count, cmp.Compare(a.Value, b.Value)) })
	return groups
}
