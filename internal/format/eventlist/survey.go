package eventlist

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
)

// survey is what all the rows of a table show together. Most tables never need one.
type survey struct {
	done     bool
	complete bool // it covers every row

	order       dateOrder        // the orders that dates prove
	fewestCells int              // of the rows that have a time and a cell for every column
	values      []map[string]int // for each undecided column, how often its folded values occur

	// A pipe cannot be read again, so its rows are held until Next returns them.
	held []*Row
	err  error // follows the held rows
}

// take returns the next row of the table.
func (t *Table) take() (*Row, error) {
	if err := t.stopped(); err != nil {
		return nil, err
	}
	s := &t.survey
	if len(s.held) > 0 {
		row := s.held[0]
		s.held[0], s.held = nil, s.held[1:]
		return row, nil
	}
	if s.err != nil {
		return nil, s.err
	}
	row, err := t.rows.next()
	if err == nil && !s.done && t.again == nil {
		t.observe(row) // a later survey cannot come back to it
	}
	return row, err
}

// surveyed returns the survey, and reads ahead for it when it is first needed. A file is read to its
// end, and a pipe as far as maxHeldBytes allows.
func (t *Table) surveyed() *survey {
	s := &t.survey
	if s.done {
		return s
	}
	s.done = true
	var err error
	rows := t.rows
	if t.again != nil {
		if rows, err = t.again(); err != nil {
			s.err = err
			return s
		}
	}
	for size := 0; size < maxHeldBytes; {
		if s.err = t.stopped(); s.err != nil {
			break
		}
		row, err := rows.next()
		if err != nil {
			// No row after an error is ever read, so the survey has seen all that matter.
			if s.complete = true; t.again == nil || !errors.Is(err, io.EOF) && !isFault(err) {
				s.err = err
			}
			break
		}
		t.observe(row)
		if t.again == nil {
			const rowBytes, cellBytes = 200, 16
			s.held = append(s.held, row)
			size += rowBytes + len(row.Text) + cellBytes*len(row.Cells)
		}
	}
	return s
}

func isFault(err error) bool {
	_, is := errors.AsType[*Fault](err)
	return is
}

// observe adds a row to the survey.
func (t *Table) observe(row *Row) {
	s, when := &t.survey, cellAt(row.Cells, t.timestamp)
	if row.Fault != nil {
		return
	}
	if strings.ContainsAny(when[:min(3, len(when))], "/-") {
		d, _ := cutDate(when)
		s.order |= d.proves()
	}
	if cells := len(row.Cells); when != "" && cells >= len(t.names) && (s.fewestCells == 0 || cells < s.fewestCells) {
		s.fewestCells = cells
	}
	if s.values == nil || t.filteredBy(row.Cells) >= 0 || t.isTotal(row.Cells) {
		return
	}
	for n, column := range t.undecided {
		value := fold(cellAt(row.Cells, column))
		if value == "" && when == "" { // a further line item
			continue
		}
		if isPurchase(t.rules.options.Type) && t.isDebit(value, row.Cells) { // it is left out in any case
			continue
		}
		if _, known := s.values[n][value]; known || len(s.values[n]) < maxNamed {
			s.values[n][strings.Clone(value)]++
		}
	}
}

// askForChoice refuses a table whose rows differ in their status while no option chooses among them.
func (t *Table) askForChoice() *Fault {
	if len(t.undecided) == 0 {
		return nil
	}
	for range t.undecided {
		t.survey.values = append(t.survey.values, map[string]int{})
	}
	s := t.surveyed()
	if t.stopped() != nil {
		return nil //nolint:nilerr // Next returns that error
	}
	for n, column := range t.undecided {
		hint := t.whereHint(column)
		if column == t.status {
			hint = "Give each status that you want its type, as in --status paid=transaction.completed. " +
				"Rows with other statuses are then left out."
		}
		hint += t.anyValueHint(column)
		if len(s.values[n]) > 1 {
			var counts []string
			for _, value := range slices.Sorted(maps.Keys(s.values[n])) {
				counts = append(counts, fmt.Sprintf("%.40q (%d)", value, s.values[n][value]))
			}
			return fault(ReasonStatus,
				fmt.Sprintf("the rows differ in the column %q, and none were chosen", t.names[column]),
				hint).adding(": " + strings.Join(counts, ", "))
		}
		if !s.complete && s.err == nil {
			return fault(ReasonStatus,
				fmt.Sprintf("the list is too long to check its column %q in a pipe", t.names[column]),
				"Name the list's file instead. "+hint)
		}
	}
	return nil
}
