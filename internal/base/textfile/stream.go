package textfile

import (
	"bufio"
	"bytes"
	"io"
	"sync"
)

// maxFirstLine bounds how far NewReader looks for the end of the first line. Any claim is shorter.
const maxFirstLine = 32 << 10

// NewReader converts a stream of lines to UTF-8 without a byte order mark. It returns nothing
// before it has seen the first line. If [CheckFirstLine] refuses that line, every read returns its
// error. In later lines, a CR or a NUL is part of the data, so that one bad line does not end a
// list.
func NewReader(in io.Reader) io.Reader {
	text := bufio.NewReaderSize(NewDecoder(in), maxFirstLine)
	return checkedReader{text, sync.OnceValue(func() error { return CheckFirstLine(peekLine(text)) })}
}

type checkedReader struct {
	text  io.Reader
	check func() error
}

// Read implements [io.Reader].
func (r checkedReader) Read(p []byte) (int, error) {
	if err := r.check(); err != nil {
		return 0, err
	}
	return r.text.Read(p)
}

// peekLine waits for a whole line and no longer, because the writer of a pipe may be waiting for an
// answer to that line. It returns everything that has arrived.
func peekLine(in *bufio.Reader) []byte {
	for {
		_, err := in.Peek(in.Buffered() + 1) // the decoder repeats an error at the next read
		start, _ := in.Peek(in.Buffered())
		if err != nil || bytes.IndexByte(start, '\n') >= 0 {
			return start
		}
	}
}

// CheckFirstLine returns ErrNotText or ErrLoneCR if the start of a decoded text shows that the text
// cannot be split into lines at LF.
func CheckFirstLine(start []byte) error {
	line, rest, _ := bytes.Cut(start, []byte("\n"))
	switch {
	case bytes.IndexByte(line, 0) >= 0, bytes.HasPrefix(rest, []byte{0}): // the second half of LF in UTF-16LE
		return ErrNotText
	case bytes.IndexByte(bytes.TrimRight(line, "\r"), '\r') >= 0:
		return ErrLoneCR
	}
	return nil
}
