package eventlist

import (
	"bufio"
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
)

// The limits of a workbook, which docs/spec/imports.md states. A few kilobytes can unpack into
// more than any machine can read, so they are checked before a part is parsed.
const (
	maxDepth  = 64          // of elements inside each other
	maxSheets = 1000        // hidden ones included
	maxCells  = 100_000_000 // of a sheet, with the empty ones between its values

	// The parts that are read may unpack into maxPacking times the size of the file, within these bounds.
	maxPacking       = 200
	minUnpackedBytes = 16 << 20
	maxUnpackedBytes = 2 << 30

	maxPartBytes   = 16 << 20  // of a part that describes the sheets or the styles
	maxStringBytes = 256 << 20 // of the texts that cells share, which are held in memory
	maxTokenBytes  = 4 * maxRowBytes
)

// tooLarge returns the fault for a workbook that passes a limit.
func tooLarge(format string, args ...any) *Fault {
	return fault(ReasonFormat, "the workbook is too large to be read: "+fmt.Sprintf(format, args...),
		"Save the table as CSV in UTF-8, which can have any size, and use that file.")
}

// outline is what a quick pass over the tags of a part finds. That pass is many times faster than
// parsing, and it reaches the merged cells, which a sheet lists after its last row.
type outline struct {
	merges []merge // those of several rows, from top to bottom

	book          *workbook
	depth, sheets int
	rows          int   // that have a value
	column, width int   // of the current cell, and of the last value in its row
	topWidth      int   // of the widest row that may hold the names, to which later rows are padded
	shared        bool  // the current cell refers to a shared text
	cells, text   int64 // so far
}

// merge is a cell that covers several rows. Its column counts from 0.
type merge struct{ column, top, bottom int }

// readOutline checks the limits of a part.
func (w *workbook) readOutline(part io.Reader) (*outline, error) {
	o := &outline{book: w}
	tokens := bufio.NewScanner(part)
	tokens.Buffer(nil, maxTokenBytes)
	tokens.Split(splitTag)
	for tokens.Scan() {
		text, tag, _ := bytes.Cut(tokens.Bytes(), []byte("<"))
		if err := o.add(text, tag[:len(tag)-1]); err != nil {
			return nil, err
		}
	}
	if errors.Is(tokens.Err(), bufio.ErrTooLong) {
		return nil, tooLarge("a cell has more than %d MiB", maxTokenBytes>>20)
	}
	slices.SortFunc(o.merges, func(a, b merge) int { return cmp.Compare(a.top, b.top) })
	return o, tokens.Err()
}

// splitTag is a bufio.SplitFunc whose tokens are a tag of XML and the text before it.
func splitTag(data []byte, _ bool) (advance int, token []byte, err error) {
	start := bytes.IndexByte(data, '<')
	if start < 0 || start+1 == len(data) {
		return 0, nil, nil
	}
	if second := data[start+1]; second == '!' || second == '?' {
		return splitSpecial(data, start)
	}
	var quote byte
	for i := start; i < len(data); i++ {
		switch c := data[i]; {
		case quote != 0:
			if c == quote {
				quote = 0
			}
		case c == '"' || c == '\'':
			quote = c
		case c == '>':
			return i + 1, data[:i+1], nil
		}
	}
	return 0, nil, nil
}

// splitSpecial is splitTag for a comment, literal text or a processing instruction.
func splitSpecial(data []byte, start int) (advance int, token []byte, err error) {
	const literal = "<![CDATA["
	for _, ends := range [][2]string{{"<?", "?>"}, {"<!--", "-->"}, {literal, "]]>"}} {
		if inside, found := bytes.CutPrefix(data[start:], []byte(ends[0])); found {
			if _, after, closed := bytes.Cut(inside, []byte(ends[1])); closed {
				return len(data) - len(after), data[:len(data)-len(after)], nil
			}
			return 0, nil, nil
		}
	}
	if len(data)-start < len(literal) {
		return 0, nil, nil
	}
	return 0, nil, errors.New("it has a document type, which no workbook has")
}

// add takes a tag without its angle brackets, and the text before it.
func (o *outline) add(text, tag []byte) error {
	if len(tag) == 0 || tag[0] == '!' || tag[0] == '?' {
		return nil
	}
	if tag[0] == '/' {
		o.depth--
		return o.end(localName(tag[1:]), text)
	}
	if tag[len(tag)-1] != '/' {
		if o.depth++; o.depth > maxDepth {
			return tooLarge("its elements are nested more than %d deep", maxDepth)
		}
	}
	switch string(localName(tag)) {
	case "sheet":
		if o.sheets++; o.sheets > maxSheets {
			return tooLarge("it has more than %d sheets", maxSheets)
		}
	case "row":
		o.column, o.width = 0, 0
	case "c":
		column, _ := place(attribute(tag, "r"))
		o.column, o.shared = cmp.Or(column, o.column+1), attribute(tag, "t") == "s"
	case "v", "is", "f":
		o.width = max(o.width, o.column)
	case "mergeCell":
		from, to, _ := strings.Cut(attribute(tag, "ref"), ":")
		column, top := place(from)
		if _, bottom := place(to); column > 0 && bottom > top {
			o.merges = append(o.merges, merge{column - 1, top, bottom})
		}
	}
	return nil
}

// end takes the end of an element, and its text.
func (o *outline) end(name, text []byte) error {
	switch {
	case o.shared && string(name) == "v":
		shared, _ := o.book.sharedText(string(text))
		if o.text += int64(len(shared)); o.text > maxUnpackedBytes {
			return tooLarge("its cells have more than %d MiB of text", maxUnpackedBytes>>20)
		}
	case o.width > 0 && string(name) == "row":
		if o.rows++; o.rows <= maxTitleRows {
			o.topWidth = max(o.topWidth, o.width)
		}
		if o.cells += int64(max(o.width, o.topWidth)); o.cells > maxCells {
			return tooLarge("a sheet has more than %d million cells", maxCells/1_000_000)
		}
	}
	return nil
}

// localName returns the name of a tag without its namespace.
func localName(tag []byte) []byte {
	start := 0
	for i, c := range tag {
		if c == ':' {
			start = i + 1
		} else if c <= ' ' || c == '/' {
			return tag[start:i]
		}
	}
	return tag[start:]
}

// attribute returns the value of a tag's attribute, or "".
func attribute(tag []byte, name string) string {
	for {
		before, after, found := bytes.Cut(tag, []byte("="))
		if after = bytes.TrimSpace(after); !found || len(after) == 0 {
			return ""
		}
		value, rest, _ := bytes.Cut(after[1:], after[:1])
		before, isName := bytes.CutSuffix(bytes.TrimSpace(before), []byte(name))
		if isName && (len(before) == 0 || before[len(before)-1] <= ' ') {
			return string(value)
		}
		tag = rest
	}
}

// place returns the column and the row of a reference such as B7, counted from 1. A part that is
// missing is 0, and an invalid column is above maxColumns.
func place(reference string) (column, row int) {
	letters := strings.TrimRight(reference, "0123456789")
	for _, letter := range letters {
		if letter < 'A' || letter > 'Z' {
			return maxColumns + 1, 0
		}
		column = min(column*26+int(letter-'A')+1, maxColumns+1)
	}
	if len(letters) < len(reference) {
		row, _ = strconv.Atoi(reference[len(letters):]) // too many digits give the largest number
	}
	return column, row
}
