// Package textfile reads local files of text as editors and shells save them: with a byte order mark, in UTF-16,
// or with lines that end in CR alone. It is not for secrets of which each byte counts.
package textfile

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"mirnode/internal/base/secret"
)

// ErrTooLarge is wrapped by the errors for inputs over their limit.
var ErrTooLarge = secret.ErrTooLarge

// MaxSmall bounds a file of keys, a password or a token, in bytes.
const MaxSmall = 1 << 20

// Read returns a file's text, at most max bytes of UTF-8, in which every line ends in LF or CR LF. It takes
// the paths of [Open]. The errors about files are of the type *fs.PathError.
func Read(path string, max int64) ([]byte, error) {
	text, err := read(path, max, NewReader)
	return WithLineFeeds(text), err
}

// ReadBytes returns at most max bytes of a file that may be binary, unchanged. Its paths and errors
// are those of Read.
func ReadBytes(path string, max int64) ([]byte, error) {
	return read(path, max, func(in io.Reader) io.Reader { return in })
}

// Open opens a file, a pipe or env:NAME as [secret.Open] does, for a caller that reads at most max bytes
// of UTF-8 from it.
func Open(path string, max int64) (io.ReadCloser, error) {
	return secret.Open(path, 2*max+2) // UTF-16 takes twice the room, and has a byte order mark
}

func read(path string, max int64, decode func(io.Reader) io.Reader) ([]byte, error) {
	f, err := Open(path, max)
	if err != nil {
		return nil, err
	}
	defer f.Close() //nolint:errcheck // it is only read
	if info, err := os.Stat(path); err == nil && info.IsDir() {
		return nil, &fs.PathError{Op: "read", Path: path, Err: errors.New("it is a folder")}
	}
	text, err := ReadBounded(decode(f), max)
	if errors.Is(err, ErrTooLarge) {
		err = &fs.PathError{Op: "read", Path: path, Err: err}
	}
	return text, err
}

// ReadBounded reads all of r, and fails with ErrTooLarge after max bytes.
func ReadBounded(r io.Reader, max int64) ([]byte, error) {
	data, err := io.ReadAll(io.LimitReader(r, max+1))
	if err != nil {
		return nil, err
	}
	if int64(len(data)) > max {
		return nil, fmt.Errorf("%w: more than %d bytes", ErrTooLarge, max)
	}
	return data, nil
}

// NewReader converts text to UTF-8 without a byte order mark. UTF-16 is recognised. If the first line ends
// in CR alone, all such line ends become LF. In any other text, a CR inside a line is part of the data.
func NewReader(in io.Reader) io.Reader {
	return transform.NewReader(transform.NewReader(in, textDecoder()), new(lineFeeds))
}

// Decode converts a text in memory to UTF-8, and keeps its line ends. It may return data itself.
func Decode(data []byte) []byte {
	if len(data) > 1 && data[0] != 0 && data[1] != 0 && data[0] < 0xef {
		return data // no mark, no UTF-16
	}
	text, _, err := transform.Bytes(textDecoder(), data)
	if err != nil {
		return data // these decoders replace invalid bytes and never fail
	}
	return text
}

func textDecoder() transform.Transformer {
	return unicode.BOMOverride(new(unmarkedText))
}

// unmarkedText decodes text without a byte order mark. UTF-16 is recognised by its zero bytes:
// these texts start with an ASCII character and contain no NUL.
type unmarkedText struct{ transform.Transformer }

// Reset prepares for another text.
func (u *unmarkedText) Reset() { u.Transformer = nil }

// Transform picks the encoding from the first two bytes.
func (u *unmarkedText) Transform(dst, src []byte, atEOF bool) (nDst, nSrc int, err error) {
	if u.Transformer == nil {
		u.Transformer = transform.Nop
		switch {
		case len(src) > 1 && src[0] != 0 && src[1] == 0:
			u.Transformer = unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM).NewDecoder()
		case len(src) > 1 && src[0] == 0 && src[1] != 0:
			u.Transformer = unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM).NewDecoder()
		}
	}
	return u.Transformer.Transform(dst, src, atEOF)
}
