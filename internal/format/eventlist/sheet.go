package eventlist

import (
	"errors"
	"fmt"
	"io"
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// maxColumns is the number of columns that a sheet can have.
const maxColumns = 16384

// sheetRows reads the rows of a sheet that are not empty.
type sheetRows struct {
	book   *workbook
	part   *part
	number int // of the last row that was read
	width  int // rows get at least this many cells, since a sheet does not store empty ones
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
var escapedCharacter = regexp.MustCompile(`_x[0-9A-Fa-f]{4}_`)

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
	p, err := w.openPart(s.part)
	if err != nil {
		return nil, unreadable(err)
	}
	return &sheetRows{book: w, part: p}, nil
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
		s.number = max(stored.Number, s.number+1)
		cells, err := s.cells(stored.Cells)
		if err != nil {
			return nil, unreadable(err).atLine(s.number)
		}
		if firstFilled(cells) < 0 {
			continue
		}
		fields := make([]string, len(cells))
		for i, cell := range cells {
			fields[i] = csvField(cell)
		}
		row := &Row{Line: s.number, Last: s.number, Number: s.number, Cells: cells, Text: strings.Join(fields, ",")}
		if stored.Hidden {
			row.Fault = fault(ReasonHidden, "the row is hidden in the workbook, perhaps by a filter",
				"Show the row if it is an event, and delete it otherwise. --status and --where can choose rows instead.")
		}
		return row, nil
	}
}

// cells returns the texts of a row, each in its column.
func (s *sheetRows) cells(stored []sheetCell) ([]string, error) {
	cells, size := make([]string, 0, s.width), 0
	for i := range stored {
		column := 0
		for _, letter := range strings.TrimRight(stored[i].Place, "0123456789") {
			column = min(column*26+int(letter-'A')+1, maxColumns+1)
		}
		if stored[i].Place == "" {
			column = len(cells) + 1
		}
		if column <= len(cells) || column > maxColumns {
			return nil, errors.New("a cell is out of place")
		}
		text, err := s.book.text(&stored[i])
		if err != nil {
			return nil, err
		}
		if size += len(text); size > maxRowBytes {
			return nil, fmt.Errorf("the row has more than %d bytes", maxRowBytes)
		}
		cells = append(append(cells, make([]string, column-1-len(cells))...), text)
	}
	return append(cells, make([]string, max(0, s.width-len(cells)))...), nil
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
		i, err := strconv.Atoi(c.Value)
		if err != nil || i < 0 || i >= len(w.sharedEnds) {
			return "", errors.New("a cell refers to a missing text")
		}
		var from uint32
		if i > 0 {
			from = w.sharedEnds[i-1]
		}
		return w.shared.String()[from:w.sharedEnds[i]], nil
	case c.Kind == "b":
		return strings.ToUpper(strconv.FormatBool(c.Value != "0")), nil
	case c.Kind != "" && c.Kind != "n": // a formula's text, an error, or a time in ISO 8601
		return richText{Text: c.Value}.String(), nil
	}
	value, err := strconv.ParseFloat(c.Value, 64)
	if err != nil {
		return "", errors.New("a cell has an invalid number")
	}
	var format numberFormat
	if c.Style >= 0 && c.Style < len(w.formats) {
		format = w.formats[c.Style]
	}
	return format.text(value, w.from1904), nil
}

// numberFormat is what a cell's format says about the meaning of its number.
type numberFormat struct {
	date, clock bool
	fractions   bool // of seconds
	digits      int  // a whole number is padded with zeros to this length
}

// builtInFormat returns a format that a workbook names only by its number (ECMA-376, 18.8.30).
func builtInFormat(id int) numberFormat {
	return numberFormat{date: id >= 14 && id <= 17 || id == 22, clock: id >= 18 && id <= 22 || id >= 45 && id <= 47}
}

// formatText matches the parts of a format's code that are literal text, colours or locales.
var formatText = regexp.MustCompile(`"[^"]*"|\[[^\]]*\]|[\\_*].`)

func parseFormat(code string) numberFormat {
	if strings.Trim(code, "0") == "" {
		return numberFormat{digits: min(len(code), 64)}
	}
	code = strings.ToLower(formatText.ReplaceAllString(code, ""))
	return numberFormat{
		date: strings.ContainsAny(code, "dy"), clock: strings.ContainsAny(code, "hs"),
		fractions: strings.Contains(code, "s.0"),
	}
}

// text writes a number in a form that does not depend on the spreadsheet's language.
func (f numberFormat) text(value float64, from1904 bool) string {
	const lastDay = 2958466 // the end of the year 9999
	switch {
	case (f.date || f.clock) && value >= 0 && value < lastDay:
		return f.timeText(value, from1904)
	case math.Abs(value) >= 1e15: // Excel keeps 15 digits, and this form is refused as shortened
		return strconv.FormatFloat(value, 'E', -1, 64)
	case value == math.Trunc(value):
		return fmt.Sprintf("%0*d", f.digits, int64(value))
	}
	return strconv.FormatFloat(value, 'g', 15, 64)
}

// timeText writes a number of days as a date, a time of day, or both.
func (f numberFormat) timeText(value float64, from1904 bool) string {
	days, fraction := math.Modf(value)
	unit := time.Second
	if f.fractions {
		unit = time.Millisecond
	}
	first := time.Date(1899, time.December, 30, 0, 0, 0, 0, time.UTC)
	if from1904 {
		first = time.Date(1904, time.January, 1, 0, 0, 0, 0, time.UTC)
	}
	at := first.AddDate(0, 0, int(days)).Add(time.Duration(fraction * float64(24*time.Hour)).Round(unit))
	switch {
	case !f.date && days == 0:
		return at.Format("15:04:05.999")
	case !f.clock && fraction == 0:
		return at.Format(time.DateOnly)
	}
	return at.Format("2006-01-02 15:04:05.999")
}
