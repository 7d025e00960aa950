package eventlist

import (
	"bufio"
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"mirnode/internal/base/lazyregexp"
	"mirnode/internal/base/textfile"
)

// Row is a row of a table below the names of its columns.
type Row struct {
	// Line and Last are its first and last line, as an editor numbers them. Number is the row's
	// number in a spreadsheet.
	Line, Last, Number int
	// Text is the row as it was written, without its line break. A workbook's row is written as CSV.
	Text string
	// Cells are unchanged, and may have white space around them.
	Cells []string
	// Event is valid if Fault is nil.
	Event Event
	Fault *Fault

	stray []int // the cells that have a stray quotation mark
	open  bool  // no line break ends it

	merged []int         // the cells whose value is that of a merged cell above
	money  []int         // the cells that are formatted with two decimals or a currency symbol
	masks  map[int]*mask // the formats with which cells show more than their value
}

// rowSource returns the rows of a text or a sheet, and io.EOF after the last one.
type rowSource interface{ next() (*Row, error) }

// Table reads the rows of a table in bounded memory. It is not safe for concurrent use.
type Table struct {
	*Columns
	// Title is the first text above the names of the columns, if there is any.
	Title string
	// Header is the row with the names.
	Header *Row

	rows      rowSource
	separator byte                      // 0 for a workbook
	again     func() (rowSource, error) // reads the rows below the header anew; nil for a pipe
	read      []int                     // the columns that are read, in order
	order     int                       // the column of the order's number, or -1
	previous  []string                  // the cells of the last row that began an order
	survey    survey
	spellings Spellings
	stopped   func() error // see Input.Stopped
}

// Open finds the columns of a table. It fails if rows must be chosen by their status and the options
// do not do so. Its errors are a *Fault, ErrNoTable, ErrEmpty, or those of reading.
func (r *Rules) Open(in *Input) (*Table, error) {
	t := &Table{stopped: in.Stopped}
	open := t.openText
	if in.Text == nil {
		open = t.openWorkbook
	}
	if err := open(r, in); err != nil {
		return nil, err
	}
	f := t.Header.Fault
	if f == nil {
		t.Columns, f = r.bind(t.Header.Cells)
	}
	if f == nil {
		f = t.checkComplete()
	}
	if f != nil {
		return nil, f.atLine(t.Header.Line)
	}
	for i := range t.names {
		if t.reads(i) {
			t.read = append(t.read, i)
		}
	}
	t.order = max(0, t.numbered)
	if t.reads(t.order) && t.order != t.id {
		t.order = -1
	}
	t.provenOrder = func() dateOrder { return t.surveyed().order }
	if f := t.askForChoice(); f != nil {
		return nil, f
	}
	return t, nil
}

// openText reads a text up to the names of its columns.
func (t *Table) openText(r *Rules, in *Input) error {
	start := in.start
	if in.endsAtCR {
		start = textfile.WithLineFeeds(start)
	}
	separator, above, err := r.findNames(string(start))
	if err != nil {
		return err
	}
	t.separator = separator
	open := func(text io.Reader) (rowSource, error) {
		rows := &textRows{in: bufio.NewReader(text), separator: separator, endsAtCR: in.endsAtCR}
		for range above {
			line, err := rows.nextLine()
			if err != nil {
				return nil, err
			}
			if t.Title == "" && !separatorLine.MatchString(line) {
				t.Title = legible(strings.Trim(line, Separators+" \r\n\""))
			}
		}
		header, err := rows.next()
		t.Header, rows.standsAlone = header, t.standsAlone
		return rows, err
	}
	if in.file != nil {
		t.again = func() (rowSource, error) {
			again, err := NewInput(io.NewSectionReader(in.file, 0, in.file.Size()), nil)
			if err != nil {
				return nil, err
			}
			if again.Text == nil {
				return nil, ErrNoTable // the file was replaced meanwhile
			}
			return open(again.Text)
		}
	}
	t.rows, err = open(in.Text)
	return err
}

// Next returns the next row that is not empty, and io.EOF after the last one. Any other error ends
// the table. A row that is left out or refused has a Fault.
func (t *Table) Next() (*Row, error) {
	for {
		row, err := t.take()
		if err != nil {
			return nil, err
		}
		if row.Fault == nil && firstFilled(row.Cells) < 0 {
			continue
		}
		if row.Fault == nil {
			row.Fault = t.check(row)
		}
		if row.Fault == nil {
			t.previous = row.Cells
			row.Event, row.Fault = t.event(row)
		}
		return row, nil
	}
}

// event returns the event in a row whose cells are sound, or why there is none.
func (t *Table) event(row *Row) (Event, *Fault) {
	cells, stored := row.Cells, cellAt(row.Cells, t.user)
	shown := stored
	if m := row.masks[t.user]; m != nil {
		shown = m.show(stored)
	}
	if t.rules.options.IDFormat == shownIDs && shown != stored && shown != "" {
		cells = slices.Clone(cells)
		cells[t.user] = shown
	}
	e, f := t.Columns.read(cells, row.money)
	if f == nil && shown != stored {
		f = t.rules.checkMasked(stored, shown)
	}
	if f == nil {
		f = t.spellings.Check(t.rules, e.User)
	}
	return e, f
}

// firstFilled returns the position of the first cell with text, or -1.
func firstFilled(cells []string) int {
	return slices.IndexFunc(cells, func(cell string) bool { return strings.TrimSpace(cell) != "" })
}

// check returns why a row's cells cannot be read as an event, or nil if they can.
func (t *Table) check(row *Row) *Fault {
	switch {
	case t.swallows(row):
		return fault(ReasonQuote, "a pair of quotation marks joins what look like several rows into one",
			"If the marks are part of the text, remove them, or put each such cell in quotation marks and double the "+
				"marks inside it.")
	case t.isTotal(row.Cells):
		return fault(ReasonTotal, "the row has a total, and no event", "")
	case row.open && t.rules.options.Purpose != Receive:
		return fault(ReasonCut, "the last line has no line break and may be cut off",
			"If the line is complete, add a line break to the file: echo >> FILE").
			adding(fmt.Sprintf(": it ends with %.60q", row.Cells[len(row.Cells)-1]))
	case t.isShifted(row):
		return fault(ReasonCells,
			fmt.Sprintf("the row has %d cells, but the table has %d columns", len(row.Cells), len(t.names)),
			"Put text that contains a separator in quotation marks.")
	}
	if t.sharesOrder(row) {
		return furtherItem()
	}
	for _, i := range t.read {
		if f := t.checkCell(row, i); f != nil {
			return f.about(t.roles[i])
		}
	}
	if t.continues(row.Cells) {
		return furtherItem()
	}
	return nil
}

func furtherItem() *Fault {
	return fault(ReasonContinued, "the row is a further line item of the order above", "")
}

// checkCell returns why a cell of a column that is read cannot be trusted, or nil if it can.
func (t *Table) checkCell(row *Row, i int) *Fault {
	cell := cellAt(row.Cells, i)
	switch {
	case t.roles[i] == "" || t.roles[i] == RoleStatus: // it is only compared with known values
		return nil
	case i >= len(row.Cells):
		return fault(ReasonCells, "the row ends before this column",
			"Check that the row is complete. Even an empty cell needs a separator before it.")
	case slices.Contains(row.merged, i) && (i == t.kind || strings.HasPrefix(t.roles[i], RoleMetadata)):
		// The row is also an event without this value, and may have been signed as one.
		return fault(ReasonMerged, "the cell is merged with the one above it",
			"Unmerge the cells, and give each row its own value or none.")
	case slices.Contains(row.stray, i):
		return fault(ReasonQuote, "the cell has a stray quotation mark", quoteHint)
	case strings.ContainsRune(cell, utf8.RuneError): // this also finds invalid bytes
		return fault(ReasonEncoding, "the text is not in UTF-8",
			"Save the table as UTF-8, or convert it: iconv -f WINDOWS-1252 -t UTF-8.")
	case t.separator == '\t' && strings.Contains(cell, `\`) && cell != `\N`:
		return fault(ReasonEncoding,
			"the text contains a backslash, which databases use to escape backslashes and line breaks",
			"Export the table as CSV, with commas. In PostgreSQL: COPY … TO … (FORMAT csv, HEADER).")
	}
	return nil
}

// standsAlone reports whether the cells of one line are a complete row.
func (t *Table) standsAlone(cells []string) bool {
	return len(cells) == len(t.names) && looksLikeTime(cellAt(cells, t.timestamp))
}

// swallows reports whether a row of several lines may really be several rows, because more than one
// of its lines has a time in the time's column. Those lines are never read as rows: they may also be
// a note in which a customer has imitated some.
func (t *Table) swallows(row *Row) bool {
	if row.Last == row.Line {
		return false
	}
	times := 0
	for line := range strings.Lines(row.Text) {
		if cells, _ := splitLine(line, t.separator); looksLikeTime(cellAt(cells, t.timestamp)) {
			times++
		}
	}
	return times > 1
}

// splitText matches two cells, joined by a comma, that look like the halves of an amount or a name.
var splitText = lazyregexp.New(
	`^(\D{0,4}[0-9]{1,3},[0-9]{3}(\.[0-9]+)?|\D{0,4}[0-9.]+,[0-9]{2}\D{0,4}|\S.*, \S.*)$`)

// isShifted reports whether a separator inside a value may have moved the cells after it. Empty
// cells beyond the last column are no proof of the opposite, because the last column may be empty.
func (t *Table) isShifted(row *Row) bool {
	cells, last := row.Cells, t.read[len(t.read)-1]
	switch {
	case len(cells) <= len(t.names) || t.separator == 0:
		return false
	case firstFilled(cells[len(t.names):]) >= 0:
		return true
	case last == t.timestamp: // a shift would put something else there
		return false
	case t.surveyed().fewestCells < len(cells):
		return true
	}
	// Every row ends with a separator, or every row is shifted.
	for i := range last + 1 {
		if t.separator == ',' && splitText.MatchString(cells[i]+","+cells[i+1]) {
			return true
		}
	}
	return false
}

// totalName matches what spreadsheets write before a total.
var totalName = lazyregexp.New(`(?i)^((grand |sub)?totals?|sum|(gesamt|end|zwischen)?summen?|` +
	`gesamt(betrag|ergebnis)?|insgesamt|ergebnis|(sous-)?total|somme|totale|suma|totaal)\s*:?$`)

// isTotal reports whether a row begins with a word for a total and has no other value of an event.
func (t *Table) isTotal(cells []string) bool {
	first := firstFilled(cells)
	for _, i := range t.read {
		if i > first && t.roles[i] != "" && !strings.HasPrefix(t.roles[i], RoleMetadata) && cellAt(cells, i) != "" {
			return false
		}
	}
	return totalName.MatchString(cellAt(cells, first))
}

// continues reports whether a row is a further line item: it has no time, and repeats the number of
// the order above without naming another user.
func (t *Table) continues(cells []string) bool {
	order, user := cellAt(cells, t.order), cellAt(cells, t.user)
	return cellAt(cells, t.timestamp) == "" && order != "" && order == cellAt(t.previous, t.order) &&
		(user == "" || user == cellAt(t.previous, t.user))
}

// sharesOrder reports whether a workbook's row is a further line item because it has the user of the
// row above, and one merged cell holds the time of both.
func (t *Table) sharesOrder(row *Row) bool {
	same := func(i int) bool { return cellAt(row.Cells, i) == cellAt(t.previous, i) }
	return slices.Contains(row.merged, t.timestamp) && same(t.clock) && same(t.user) && same(t.subject) && same(t.kind)
}
