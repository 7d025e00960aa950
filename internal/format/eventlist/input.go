package eventlist

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"

	"mirnode/internal/base/lazyregexp"
	"mirnode/internal/base/textfile"
)

const (
	// Separators are the characters that can separate the cells of a table.
	Separators = ",;\t|"
	// startBytes is how far into a text the row with the names may begin.
	startBytes = 4 << 10
	// maxRowBytes bounds a row, and so the cost of a quotation mark that is never closed.
	maxRowBytes = 1 << 20
	// maxHeldBytes bounds what is held in memory of an input that can be read only once.
	maxHeldBytes = 32 << 20
)

const (
	zipMagic      = "PK\x03\x04"
	oldExcelMagic = "\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1"
)

// IsWorkbook reports whether an input begins like a spreadsheet's own format, rather than like text.
func IsWorkbook(start []byte) bool {
	return bytes.HasPrefix(start, []byte(zipMagic)) || bytes.HasPrefix(start, []byte(oldExcelMagic))
}

// Input is a list whose format is known.
type Input struct {
	// Text is the whole input in UTF-8. It is nil for a workbook.
	Text io.Reader
	// Stopped is called often while a table is read, and its error ends the reading. A caller can
	// replace it with the Err method of a context.
	Stopped func() error

	// endsAtCR is set for a table whose first line ends in CR alone, as spreadsheets on a Mac save
	// it. In any other table, a CR inside a line is part of a cell.
	endsAtCR bool

	start []byte            // the first lines of Text
	file  *io.SectionReader // the bytes of the input; nil if they can be read only once
}

// NewInput finds the format of a list. file gives random access to the same bytes as in, so that a
// table of any size can be checked before its first row is returned. It is nil for a pipe.
func NewInput(in io.Reader, file *io.SectionReader) (*Input, error) {
	raw := bufio.NewReader(in)
	if magic, _ := raw.Peek(len(oldExcelMagic)); IsWorkbook(magic) { // the next read repeats an error
		if file == nil {
			data, err := textfile.ReadBounded(raw, maxHeldBytes)
			if errors.Is(err, textfile.ErrTooLarge) {
				return nil, fault(ReasonFormat, "this workbook is too large to be read from a pipe",
					"Name its file instead.")
			} else if err != nil {
				return nil, err
			}
			file = io.NewSectionReader(bytes.NewReader(data), 0, int64(len(data)))
		}
		return &Input{Stopped: never, file: file}, nil
	}
	text := bufio.NewReader(textfile.NewDecoder(raw))
	start, _ := text.Peek(startBytes) // as above
	input := &Input{Text: text, Stopped: never, start: bytes.Clone(start), file: file}
	if len(start) == startBytes && !input.IsJSON() { // complete the last line, which may hold the names
		_, _ = text.Discard(startBytes) // they are in the buffer
		rest, err := readToCR(text)
		if err != nil && !errors.Is(err, io.EOF) {
			return nil, err
		}
		input.start = append(input.start, rest...)
		input.Text = io.MultiReader(bytes.NewReader(input.start), text)
	}
	if err := textfile.CheckFirstLine(input.start); errors.Is(err, textfile.ErrNotText) {
		return nil, fault(ReasonEncoding, "this is UTF-16 without a byte order mark, or not text at all",
			"Save the list in UTF-8.")
	}
	if input.IsJSON() {
		input.Text = textfile.NewReader(input.Text) // it refuses lines that end in CR alone
	}
	input.endsAtCR = firstLineEndsInCR.Match(input.start)
	return input, nil
}

func never() error { return nil }

// IsJSON reports whether the input begins like a JSON object or array.
func (in *Input) IsJSON() bool {
	start := bytes.TrimSpace(in.start)
	return len(start) > 0 && (start[0] == '{' || start[0] == '[')
}

// legible decodes a name or a status that is not in UTF-8 as Windows-1252. That is never done for an
// ID, because a wrong guess would give another subject.
func legible(text string) string {
	if utf8.ValidString(text) {
		return text
	}
	decoded, _ := charmap.Windows1252.NewDecoder().String(text) // every byte has a meaning
	return decoded
}

var (
	// commentedJSON matches JSON below comments or a Markdown fence. Its group is the space before them.
	commentedJSON = lazyregexp.New(`^(\s*)(?:(?:#|//|/\*|--|~~~|\x60{3}).*\n\s*)+\[?\s*\{\s*"`)
	// markup matches the beginning of XML, of a web page, or of a web page that was saved as one file.
	markup = lazyregexp.New(
		`(?i)^\s*(<(\?xml|!doctype|!--|html|head|meta|body|style|div|table|(ss:)?workbook)|mime-version:)`)
	// firstLineEndsInCR matches a text whose first line ends in CR alone.
	firstLineEndsInCR = lazyregexp.New(`^[^\r\n]*\r+(?:[^\r\n]|$)`)
	// separatorLine matches the line with which a file tells Excel its separator.
	separatorLine = lazyregexp.New(`^"?(?i:sep)=([[:punct:]\t])"?[,;\t]*\r*\n`)
)

// ErrNoTable and ErrEmpty are returned for an input that is not a table at all.
var (
	ErrNoTable = errors.New("this is neither JSON nor a table with the names of its columns")
	ErrEmpty   = errors.New("the list is empty")
)

// findNames finds the separator of a text, and how many lines are above the names of its columns.
// The names are in the line that has the most known ones.
func (r *Rules) findNames(start string) (separator byte, above int, err error) {
	if found := commentedJSON.FindStringSubmatch(start); found != nil {
		return 0, 0, fault(ReasonFormat, fmt.Sprintf("line %d is not JSON", 1+strings.Count(found[1], "\n")),
			"A list in JSON has neither comments nor Markdown fences: remove them.")
	}
	if markup.MatchString(start) {
		return 0, 0, fault(ReasonMarkup, "this is "+markupName(start)+", which cannot be read as a list",
			"Open it in a spreadsheet, and save it as CSV in UTF-8 or as .xlsx.")
	}
	separators, body := Separators, start
	if found := separatorLine.FindStringSubmatch(start); found != nil {
		separators, body = found[1]+Separators, start[len(found[0]):]
	}
	first, _, _ := strings.Cut(strings.TrimSpace(body), "\n")
	most, widest := 0, []string{first}
	for _, candidate := range []byte(separators) {
		if cells, _ := splitLine(first, candidate); len(cells) > len(widest) {
			widest = cells
		}
		line := 0
		for text := range strings.Lines(start) {
			cells, _ := splitLine(text, candidate)
			if known := r.knownNames(cells); known > most {
				most, separator, above = known, candidate, line
			}
			line++
		}
	}
	switch {
	case most > 0:
		return separator, above, nil
	case first == "":
		return 0, 0, ErrEmpty
	case len(widest) == 1:
		return 0, 0, ErrNoTable
	}
	return 0, 0, r.noKnownName(widest)
}

// markupName names the format of a text that matches markup. Shops often call such files .xls.
func markupName(start string) string {
	switch start = strings.ToLower(start); {
	case strings.Contains(start, "<html"), strings.Contains(start, "mime-version:"):
	case strings.Contains(start, "office:spreadsheet"), strings.Contains(start, `"excel.sheet"`):
		return "a table in Excel's XML format of 2003"
	case strings.Contains(start, "<?xml"):
		return "an XML document"
	}
	return "a web page (HTML)"
}

// knownNames counts the cells that name a column. All the names of a recognised export count.
func (r *Rules) knownNames(cells []string) int {
	if len(cells) > maxColumns {
		return 0
	}
	known, plain := 0, make([]string, len(cells))
	for i, cell := range cells {
		cell = legible(cell)
		if plain[i] = plainName(cell); r.RoleOf(cell) != "" {
			known++
		}
	}
	if recognise(plain) != nil {
		return len(cells)
	}
	return known
}

func (r *Rules) noKnownName(cells []string) *Fault {
	names := make([]string, len(cells))
	for i, cell := range cells {
		names[i] = legible(cell)
	}
	return fault(ReasonColumns, "no column of this table has a known name", r.namesHint()).
		adding("; it begins with " + Quoted(names))
}
