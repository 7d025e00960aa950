package cli

import (
	"bufio"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"io/fs"
)

// gzipMagic begins every gzip file (RFC 1952).
const gzipMagic = "\x1f\x8b"

// Unpack returns the content of an input, and reports whether that was compressed with gzip. If compressed
// data is cut off or damaged, reading ends with an error that says so, and whose exit code is 1.
func Unpack(in io.Reader) (content io.Reader, isPacked bool) {
	buffered := bufio.NewReader(in)
	if start, _ := buffered.Peek(len(gzipMagic)); string(start) != gzipMagic { // the next read repeats an error
		return buffered, false
	}
	unpacked, err := gzip.NewReader(buffered)
	return &unpacker{unpacked, err}, true
}

// unpacker reads gzip, and explains its errors.
type unpacker struct {
	in  *gzip.Reader
	err error // ends the input
}

func (u *unpacker) Read(p []byte) (n int, _ error) {
	if u.err == nil {
		n, u.err = u.in.Read(p)
	}
	_, unreadable := errors.AsType[*fs.PathError](u.err)
	switch {
	case u.err == nil, unreadable, errors.Is(u.err, io.EOF), errors.Is(u.err, ErrInterrupted):
		return n, u.err
	case errors.Is(u.err, io.ErrUnexpectedEOF):
		return n, Rejected(errors.New("the compressed file is cut off, so its end is missing"))
	}
	return n, Rejected(fmt.Errorf("the compressed file is damaged: %w", u.err))
}
