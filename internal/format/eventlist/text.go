package eventlist

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
)

// textRows reads the rows of delimited text (RFC 4180). Unlike encoding/csv, it tolerates a stray
// quotation mark and says which cell has it, so that only a column that is read can refuse the row.
type textRows struct {
	in        *bufio.Reader
	separator byte
	endsAtCR  bool // CR alone ends a line too
	// standsAlone reports whether a line is a complete row by itself. It is nil until the columns
	// are known.
	standsAlone func(cells []string) bool

	unread  []string // lines that were read too early, the next one last
	line    int      // the number of the last line that was read
	inCells int      // the line breaks inside cells so far
}

// readLine returns the next line with its line break. It stops once it has more than maxRowBytes.
func readLine(in *bufio.Reader) (string, error) {
	part, err := in.ReadSlice('\n')
	if !errors.Is(err, bufio.ErrBufferFull) {
		return string(part), err
	}
	line := slices.Clone(part)
	for errors.Is(err, bufio.ErrBufferFull) {
		if len(line) > maxRowBytes {
			return string(line), nil
		}
		part, err = in.ReadSlice('\n')
		line = append(line, part...)
	}
	return string(line), err
}

// readToCR is readLine for a text in which CR alone ends a line too.
func readToCR(in *bufio.Reader) (string, error) {
	var line []byte
	for len(line) <= maxRowBytes {
		c, err := in.ReadByte()
		if err != nil {
			return string(line), err
		}
		line = append(line, c)
		if c == '\n' || (c == '\r' && !isBeforeLF(in)) {
			break
		}
	}
	return string(line), nil
}

// isBeforeLF reports whether an LF follows, perhaps after the second CR that some Windows programs
// write.
func isBeforeLF(in *bufio.Reader) bool {
	next, _ := in.Peek(2) // the next read repeats an error
	return bytes.HasPrefix(bytes.TrimPrefix(next, []byte("\r")), []byte("\n"))
}

// readLine reads a line of the table. A line that ends in CR alone is returned with LF instead.
func (t *textRows) readLine() (string, error) {
	if !t.endsAtCR {
		return readLine(t.in)
	}
	line, err := readToCR(t.in)
	if text, found := strings.CutSuffix(line, "\r"); found {
		line = text + "\n"
	}
	return line, err
}

// nextLine returns the next line, and io.EOF after the last one.
func (t *textRows) nextLine() (line string, err error) {
	if last := len(t.unread) - 1; last >= 0 {
		line, t.unread = t.unread[last], t.unread[:last]
	} else if line, err = t.readLine(); err != nil && (line == "" || !errors.Is(err, io.EOF)) {
		return "", err
	}
	t.line++
	return line, nil
}

func (t *textRows) next() (*Row, error) {
	text, err := t.nextLine()
	if err != nil {
		return nil, err
	}
	row := &Row{Line: t.line, Number: t.line - t.inCells}
	if strings.Contains(text, `"`) && len(text) <= maxRowBytes {
		if text, err = t.readQuoted(row, text); err != nil {
			return nil, err
		}
	} else {
		row.Cells = strings.Split(trimLineEnd(text), string(t.separator))
	}
	if len(text) > maxRowBytes {
		return nil, fault(ReasonFormat, fmt.Sprintf("the row has more than %d bytes", maxRowBytes),
			"A quotation mark may not have been closed. Nothing from this line on was read.").atLine(row.Line)
	}
	row.Last, row.Text, row.open = t.line, trimLineEnd(text), !strings.HasSuffix(text, "\n")
	t.inCells += row.Last - row.Line
	return row, nil
}

// readQuoted reads the cells of a row whose first line has a quotation mark. It returns the row's text.
func (t *textRows) readQuoted(row *Row, first string) (string, error) {
	lines, size := []string{first}, len(first)
	more := func() (string, error) {
		if size > maxRowBytes {
			return "", io.EOF
		}
		line, err := t.nextLine()
		if err == nil {
			lines, size = append(lines, line), size+len(line)
		}
		return line, err
	}
	var err error
	row.Cells, row.stray, err = splitCells(first, t.separator, more)
	if !errors.Is(err, errQuote) {
		return strings.Join(lines, ""), err
	}
	// The quotation marks do not pair up, so this is no cell of several lines. If the first line is
	// a row by itself, its quotation mark is only text.
	if row.Cells, row.stray = splitLine(first, t.separator); t.standsAlone != nil && t.standsAlone(row.Cells) {
		for _, line := range slices.Backward(lines[1:]) {
			t.unread = append(t.unread, line)
			t.line--
		}
		return first, nil
	}
	row.Fault = fault(ReasonQuote, errQuote.Error(), quoteHint)
	return strings.Join(lines, ""), nil
}

var errQuote = errors.New(`a quoted cell has an extra or missing "`)

const quoteHint = "If a text contains a quotation mark, put the text in quotation marks and double the marks inside it."

// splitLine returns the cells of a single line, and the positions of those with a stray quotation mark.
func splitLine(line string, separator byte) (cells []string, stray []int) {
	cells, stray, _ = splitCells(line, separator, nil) // it fails only when it may read on
	return cells, stray
}

// splitCells returns the cells of a row, and the positions of those with a stray quotation mark. more
// returns the next line for a quoted cell that continues. If more is nil, a quotation mark without a
// partner is taken as text; otherwise it causes errQuote.
func splitCells(line string, separator byte, more func() (string, error)) (cells []string, stray []int, err error) {
	for {
		if inside, quoted := strings.CutPrefix(strings.TrimLeft(line, " "), `"`); quoted {
			cell, rest, err := cutQuoted(inside, more)
			rest = strings.TrimLeft(rest, " ")
			switch {
			case err == nil && trimLineEnd(rest) == "":
				return append(cells, cell), stray, nil
			case err == nil && rest[0] == separator:
				cells, line = append(cells, cell), rest[1:]
				continue
			case err != nil && !errors.Is(err, io.EOF):
				return nil, nil, err
			case more != nil:
				return nil, nil, errQuote
			}
		}
		cell, rest, found := strings.Cut(line, string(separator))
		if strings.Contains(cell, `"`) {
			stray = append(stray, len(cells))
		}
		if !found {
			return append(cells, trimLineEnd(cell)), stray, nil
		}
		cells, line = append(cells, cell), rest
	}
}

// cutQuoted returns the text up to a closing quotation mark, and what follows that mark in its line.
func cutQuoted(line string, more func() (string, error)) (cell, rest string, err error) {
	var text strings.Builder
	for {
		before, after, found := strings.Cut(line, `"`)
		switch {
		case found && strings.HasPrefix(after, `"`):
			text.WriteString(line[:len(before)+1])
			line = after[1:]
		case found && text.Len() == 0:
			return before, after, nil
		case found:
			return text.String() + before, after, nil
		case more == nil:
			return "", "", io.EOF
		default:
			text.WriteString(strings.TrimSuffix(strings.TrimSuffix(before, "\n"), "\r") + "\n")
			if line, err = more(); err != nil {
				return "", "", err
			}
		}
	}
}

func trimLineEnd(line string) string { return strings.TrimRight(line, "\r\n") }
