package cli

import (
	"bytes"
	"errors"
	"fmt"
	"io"

	"mirnode/protocol"
)

// Documents reads the JSON documents of a list: one a line; indented, one behind the other, as `jq`
// prints them; or the elements of an array. It looks at brackets and strings alone, so that an
// invalid document does not spoil the others. Documents are bounded like lines.
type Documents struct {
	*LineReader
	failed   error // ends the list
	started  bool
	spread   bool // documents span lines
	array    bool // inside an array
	hadArray bool // there was one
	after    bool // behind an element, and not yet behind its comma
}

// NewDocuments returns a reader of in.
func NewDocuments(in io.Reader) *Documents { return &Documents{LineReader: NewLineReader(in)} }

// Array reports whether an array was found.
func (d *Documents) Array() bool { return d.hadArray }

// IsList reports whether a text begins with several JSON objects, or with an array.
func IsList(start []byte) bool {
	documents := NewDocuments(bytes.NewReader(start))
	objects := 0
	for range 2 {
		block, _ := documents.Block(1) // a text that is cut or wrong has fewer
		if len(block) == 1 && bytes.HasPrefix(bytes.TrimSpace(block[0].Text), []byte("{")) {
			objects++
		}
	}
	return objects > 1 || documents.Array()
}

// Block returns up to max documents, each with the number of its first line. It returns fewer if
// it would have to wait for the next. An error may come together with documents.
func (d *Documents) Block(max int) ([]InputLine, error) {
	if d.failed != nil {
		return nil, d.failed
	}
	if !d.started {
		d.started = true
		d.spread = d.spansLines()
	}
	if !d.spread {
		return d.LineReader.Block(max)
	}
	var documents []InputLine
	for len(documents) < max && (len(documents) == 0 || d.Buffered() > 0) {
		next, err := d.next()
		if err != nil {
			d.failed = err
			return documents, err
		}
		documents = append(documents, next)
	}
	return documents, nil
}

// spansLines reports whether the list is an array, or its documents are indented. It takes nothing
// from the input, and looks at the second line only if the first is the beginning of a document.
func (d *Documents) spansLines() bool {
	first, rest := d.peekLine(0)
	if !bytes.HasPrefix(first, []byte("{")) || bytes.HasSuffix(first, []byte("}")) {
		return bytes.HasPrefix(first, []byte("["))
	}
	second, _ := d.peekLine(rest)
	return len(second) > 0 && second[0] != '{'
}

// peekLine returns the next line from an offset that is not blank, and the offset after it.
func (d *Documents) peekLine(from int) (line []byte, next int) {
	for {
		waiting, _ := d.Peek(d.Buffered())
		text := bytes.TrimLeft(waiting[from:], " \t\r\n")
		if line, rest, whole := bytes.Cut(text, []byte("\n")); whole {
			return bytes.TrimSpace(line), len(waiting) - len(rest)
		}
		if _, err := d.Peek(d.Buffered() + 1); err != nil { // the end, or more than a document may have
			return bytes.TrimSpace(text), len(waiting)
		}
	}
}

// next returns the next document of an array, or of several behind each other.
func (d *Documents) next() (InputLine, error) {
	for {
		c, err := d.ReadByte()
		switch {
		case errors.Is(err, io.EOF) && d.array:
			return InputLine{}, badList("Is the file complete?", "the list is not closed: its last character is not ]")
		case err != nil:
			return InputLine{}, err
		case c == '\n':
			d.number++
		case c == ' ' || c == '\t' || c == '\r':
		case c == '[' && !d.array:
			d.array, d.hadArray, d.after = true, true, false
		case c == ']' && d.array:
			d.array = false
		case c == ',' && d.array && d.after:
			d.after = false
		case c == '{' && (!d.array || !d.after):
			d.after = true
			return d.document()
		default:
			return InputLine{}, badList("A list has one JSON object per line, or is an array of them.",
				"line %d: %q is not the beginning of a JSON object", d.number+1, rune(c))
		}
	}
}

// badList returns the error that ends a list.
func badList(hint, format string, args ...any) error {
	return Rejected(&Fault{Message: fmt.Sprintf(format, args...), Hint: hint, Code: protocol.InvalidSchema})
}

// document reads the rest of an object, whose first bracket was read.
func (d *Documents) document() (InputLine, error) {
	document := InputLine{Number: d.number + 1, Text: []byte{'{'}}
	depth, inString, escaped := 1, false, false
	for depth > 0 {
		c, err := d.ReadByte()
		if errors.Is(err, io.EOF) {
			return InputLine{}, badList("Is the file complete? A bracket or a quotation mark may be missing.",
				"line %d: the JSON object that begins here is not closed", document.Number)
		} else if err != nil {
			return InputLine{}, err
		}
		switch {
		case c == '\n':
			d.number++
		case inString:
			inString = escaped || c != '"'
			escaped = !escaped && c == '\\'
		case c == '"':
			inString = true
		case c == '{' || c == '[':
			depth++
		case c == '}' || c == ']':
			depth--
		}
		if len(document.Text) <= maxLineBytes {
			document.Text = append(document.Text, c)
		}
	}
	if len(document.Text) > maxLineBytes {
		document.Text[maxLineBytes] = 0 // as for a line
	}
	return document, nil
}
