package claimapi

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"slices"

	"mirnode/api/internal/wire"
	"mirnode/protocol"
)

// Why a body is no batch. Clients see these texts.
var (
	errNotABatch     = errors.New("the body is neither a JSON array nor NDJSON")
	errByteOrderMark = errors.New("the body starts with a byte order mark")
	errTooManyItems  = errors.New("too many claims in one batch")
)

// maxItemBytes bounds one item of a batch. The rest of a longer one is skipped, and the next item
// is read.
const maxItemBytes = protocol.MaxClaimBytes + wire.BodySlack

// maxPlainText bounds how far plainLength looks ahead, so that a string of many escapes does not
// have the whole buffer searched for each of them.
const maxPlainText = 128

// splitter splits a batch into its items while it arrives, and holds one item at a time. It looks
// at brackets and strings alone, so that an invalid item does not spoil the others: each is parsed
// later.
type splitter struct {
	in    *bufio.Reader
	array bool // a JSON array; else one claim a line
	first bool
	item  []byte
}

// newSplitter detects from the first character whether the body is an array.
func newSplitter(body io.Reader) (*splitter, error) {
	s := &splitter{in: bufio.NewReaderSize(body, 64<<10), first: true}
	c, err := s.skipSpace()
	switch {
	case errors.Is(err, io.EOF):
		return nil, errNotABatch
	case err != nil:
		return nil, err
	case c == '[':
		s.array = true
		return s, nil
	case c == '{':
		return s, s.in.UnreadByte()
	}
	if next, _ := s.in.Peek(2); isByteOrderMark(append([]byte{c}, next...)) {
		return nil, errByteOrderMark
	}
	return nil, errNotABatch
}

// isByteOrderMark reports whether a text starts with the byte order mark of UTF-8 or UTF-16.
func isByteOrderMark(text []byte) bool {
	return slices.ContainsFunc([]string{"\xef\xbb\xbf", "\xff\xfe", "\xfe\xff"}, func(prefix string) bool {
		return bytes.HasPrefix(text, []byte(prefix))
	})
}

// next returns the next item, which is valid until the next call, or io.EOF. tooLong says that the
// item was cut.
func (s *splitter) next() (item []byte, tooLong bool, err error) {
	s.item = s.item[:0]
	if s.array {
		return s.nextElement()
	}
	return s.nextLine()
}

// nextLine reads a line. It skips empty ones.
func (s *splitter) nextLine() ([]byte, bool, error) {
	tooLong := false
	for {
		part, err := s.in.ReadSlice('\n')
		tooLong = s.keep(part) || tooLong
		switch {
		case errors.Is(err, bufio.ErrBufferFull):
		case err != nil && err != io.EOF:
			return nil, false, err
		case len(trimSpace(s.item)) > 0:
			return trimSpace(s.item), tooLong, nil
		case err == io.EOF:
			return nil, false, io.EOF
		default:
			s.item = s.item[:0]
		}
	}
}

// keep appends bytes to the item up to its limit, and reports whether it cut some off.
func (s *splitter) keep(part []byte) (cut bool) {
	share := maxItemBytes + 1 - len(s.item)
	if len(part) > share {
		part, cut = part[:share], true
	}
	s.item = append(s.item, part...)
	return cut || len(s.item) > maxItemBytes
}

// nextElement reads an array's element, up to the comma or the bracket after it.
func (s *splitter) nextElement() ([]byte, bool, error) {
	c, err := s.skipSpace()
	if err != nil {
		return nil, false, early(err)
	}
	if c == ']' && s.first {
		return nil, false, s.end()
	}
	s.first = false
	_ = s.in.UnreadByte() // it cannot fail after a byte was read
	var within nesting
	for {
		if _, err := s.in.Peek(1); err != nil {
			return nil, false, early(err)
		}
		text, _ := s.in.Peek(s.in.Buffered()) // it cannot fail for buffered bytes, and neither can Discard
		length := within.scan(text)
		tooLong := s.keep(text[:length])
		if length < len(text) {
			separator := text[length]
			_, _ = s.in.Discard(length + 1)
			return s.element(separator, tooLong)
		}
		_, _ = s.in.Discard(length)
	}
}

// nesting tracks which brackets and strings are open while an element of a JSON array is being read.
type nesting struct {
	depth    int // of brackets
	inString bool
	escaped  bool // the next byte follows a backslash
}

// scan moves through the next part of an array, and returns how many of its bytes belong to the element.
func (n *nesting) scan(text []byte) int {
	for i := 0; i < len(text); i++ {
		switch c := text[i]; {
		case n.escaped:
			n.escaped = false
		case c == '"':
			n.inString = !n.inString
		case n.inString && c == '\\':
			n.escaped = true
		case n.inString:
			i += plainLength(text[i+1:])
		case c == '{' || c == '[':
			n.depth++
		case n.depth > 0 && (c == '}' || c == ']'):
			n.depth--
		case n.depth == 0 && (c == ',' || c == ']'):
			return i
		}
	}
	return len(text)
}

// plainLength returns the number of bytes before the first quote or backslash, up to maxPlainText.
// Most of a claim is such text, which need not be looked at byte by byte.
func plainLength(text []byte) int {
	text = text[:min(len(text), maxPlainText)]
	for _, special := range [...]byte{'"', '\\'} {
		if end := bytes.IndexByte(text, special); end >= 0 {
			text = text[:end]
		}
	}
	return len(text)
}

// element ends an element at the character c. After the last one it reads the rest of the body, so
// that invalid data there is noticed before anything is stored.
func (s *splitter) element(c byte, tooLong bool) ([]byte, bool, error) {
	item := trimSpace(s.item)
	if len(item) == 0 {
		return nil, false, errNotABatch // [,] or [1,]
	}
	if c == ']' {
		if err := s.end(); !errors.Is(err, io.EOF) {
			return nil, false, err
		}
		s.array = false // nextLine finds the end
	}
	return item, tooLong, nil
}

// end reads what follows an array, which must be white space. It returns io.EOF if all is well.
func (s *splitter) end() error {
	_, err := s.skipSpace()
	if err == nil {
		return errNotABatch
	}
	return err
}

// skipSpace returns the first character that is not JSON white space.
func (s *splitter) skipSpace() (byte, error) {
	for {
		c, err := s.in.ReadByte()
		if err != nil || !isSpace(c) {
			return c, err
		}
	}
}

// early returns errNotABatch where a body ends within an array.
func early(err error) error {
	if errors.Is(err, io.EOF) {
		return errNotABatch
	}
	return err
}

func trimSpace(b []byte) []byte { return bytes.Trim(b, " \t\n\r") }

func isSpace(c byte) bool { return c == ' ' || c == '\t' || c == '\n' || c == '\r' }
