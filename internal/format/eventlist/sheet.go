package eventlist

import (
	"errors"
	"fmt"
	"io"
	"math"
	"strconv"
	"strings"

	"mirnode/internal/base/lazyregexp"
)

// maxColumns is the number of columns that a sheet can have.
const maxColumns = 16384

// sheetRows reads the rows of a sheet that are not empty.
type sheetRows struct {
	book   *workbook
	part   *part
	number int // of the last row that was read
	width  int // rows get at least this many cells, since a sheet does not store empty ones

	merges []merge         // those that have not begun yet
	above  map[int]covered // by column
}

// covered is the value of a merged cell, for the rows below its first one.
type covered struct {
	text   string
	mask   *mask
	bottom int
}

type sheetCell struct {
	Place   string   `xml:"r,attr"`
	Kind    string   `xml:"t,attr"`
	Style   int      `xml:"s,attr"`
	Value   string   `xml:"v"`
	Formula *string  `xml:"f"`
	Inline  richText `xml:"is"`
}

// richText is a text that may consist of differently styled runs.
type richText struct {
	Text string   `xml:"t"`
	Runs []string `xml:"r>t"`
}

// escapedCharacter matches how a workbook writes characters that XML cannot hold.
var escapedCharacter = lazyregexp.New(`_x[0-9A-Fa-f]{4}_`)

func (r richText) String() string {
	text := r.Text + strings.Join(r.Runs, "")
	if !strings.Contains(text, "_x") {
		return text
	}
	return escapedCharacter.ReplaceAllStringFunc(text, func(escape string) string {
		code, _ := strconv.ParseUint(escape[2:6], 16, 16) // the pattern has checked the digits
		return string(rune(code))
	})
}

func (w *workbook) open(s sheet) (*sheetRows, error) {
	if w.outlines[s] == nil {
		o, err := w.check(s.part, maxUnpackedBytes)
		if err != nil {
			return nil, unreadable(err)
		}
		w.outlines[s] = o
	}
	p, err := w.openPart(s.part)
	if err != nil {
		return nil, unreadable(err)
	}
	return &sheetRows{book: w, part: p, merges: w.outlines[s].merges, above: map[int]covered{}}, nil
}

func (s *sheetRows) next() (*Row, error) {
	for {
		var stored struct {
			Number int         `xml:"r,attr"`
			Hidden bool        `xml:"hidden,attr"`
			Cells  []sheetCell `xml:"c"`
		}
		if err := s.part.decodeNext("row", &stored); errors.Is(err, io.EOF) {
			return nil, err
		} else if err != nil {
			return nil, unreadable(err)
		}
		if stored.Number > math.MaxInt32 {
			return nil, damaged(errors.New("a row is out of place"))
		}
		s.number = max(stored.Number, s.number+1)
		row := &Row{Line: s.number, Last: s.number, Number: s.number}
		if err := s.fill(row, stored.Cells); err != nil {
			return nil, damaged(err).atLine(s.number)
		}
		if row.Cells == nil {
			continue
		}
		s.unmerge(row)
		fields := make([]string, len(row.Cells))
		for i, cell := range row.Cells {
			fields[i] = csvField(cell)
		}
		row.Text = strings.Join(fields, ",")
		if stored.Hidden {
			row.Fault = fault(ReasonHidden, "the row is hidden in the workbook, perhaps by a filter",
				"Show the row if it is an event, and delete it otherwise. --status and --where can choose rows instead.")
		}
		return row, nil
	}
}

// fill gives a row its cells, each in its column. A row without any text gets none.
func (s *sheetRows) fill(row *Row, stored []sheetCell) error {
	texts, columns := make([]string, len(stored)), make([]int, len(stored))
	last, width, size := 0, 0, 0
	for i := range stored {
		column, _ := place(stored[i].Place)
		if stored[i].Place == "" {
			column = last + 1
		}
		if column <= last || column > maxColumns {
			return errors.New("a cell is out of place")
		}
		text, err := s.book.text(&stored[i])
		if err != nil {
			return err
		}
		if size += len(text); size > maxRowBytes {
			return fmt.Errorf("the row has more than %d bytes", maxRowBytes)
		}
		if strings.TrimSpace(text) != "" {
			width = column
		}
		texts[i], columns[i], last = text, column-1, column
	}
	if width == 0 {
		return nil
	}
	row.Cells = make([]string, max(width, s.width))
	for i, column := range columns {
		if column < width && texts[i] != "" {
			row.Cells[column] = texts[i]
			row.setMask(column, s.book.maskOf(&stored[i]))
			if s.book.formatOf(&stored[i]).money {
				row.money = append(row.money, column)
			}
		}
	}
	return nil
}

// unmerge gives a row the values of the merged cells that reach into it from above.
func (s *sheetRows) unmerge(row *Row) {
	for column, from := range s.above {
		if row.Number > from.bottom {
			delete(s.above, column)
		} else if row.Cells[column] == "" {
			row.Cells[column], row.merged = from.text, append(row.merged, column)
			row.setMask(column, from.mask)
		}
	}
	for ; len(s.merges) > 0 && s.merges[0].top <= row.Number; s.merges = s.merges[1:] {
		// The width is 0 down to the names of the columns, which are no values.
		if m := s.merges[0]; m.top == row.Number && m.column < s.width && row.Cells[m.column] != "" {
			s.above[m.column] = covered{row.Cells[m.column], row.masks[m.column], m.bottom}
		}
	}
}

// setMask records the format of a cell, if it may show more than the cell's value.
func (r *Row) setMask(column int, m *mask) {
	if m == nil || !m.adds {
		return
	}
	if r.masks == nil {
		r.masks = map[int]*mask{}
	}
	r.masks[column] = m
}

// text returns a cell's value as text.
func (w *workbook) text(c *sheetCell) (string, error) {
	switch {
	case c.Kind == "inlineStr":
		return c.Inline.String(), nil
	case c.Value == "" && c.Formula != nil && c.Kind != "str":
		return "#N/A", nil // no spreadsheet has calculated it yet
	case c.Value == "":
		return "", nil
	case c.Kind == "s":
		text, found := w.sharedText(c.Value)
		if !found {
			return "", errors.New("a cell refers to a missing text")
		}
		return text, nil
	case c.Kind == "d":
		return exactTime(c.Value), nil
	case c.Kind == "b":
		return strings.ToUpper(strconv.FormatBool(c.Value != "0")), nil
	case c.Kind != "" && c.Kind != "n": // a formula's text, or an error
		return richText{Text: c.Value}.String(), nil
	}
	value, err := strconv.ParseFloat(c.Value, 64)
	if err != nil {
		return "", errors.New("a cell has an invalid number")
	}
	return w.formatOf(c).text(value, w.from1904), nil
}

// noFormat is the format of a cell without a style.
var noFormat numberFormat

func (w *workbook) formatOf(c *sheetCell) *numberFormat {
	if c.Style < 0 || c.Style >= len(w.formats) {
		return &noFormat
	}
	return w.formats[c.Style]
}

// maskOf returns the part of a cell's format that applies to its value.
func (w *workbook) maskOf(c *sheetCell) *mask {
	if c.Kind == "" || c.Kind == "n" {
		return &w.formatOf(c).forNumber
	}
	return &w.formatOf(c).forText
}
