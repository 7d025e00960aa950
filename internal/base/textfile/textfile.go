// Package textfile reads local files of text as editors and shells save them. It is not for secrets
// of which each byte counts.
//
// A byte order mark chooses between UTF-8 and UTF-16, and nothing is guessed. Bytes that are not
// valid UTF-8 stay as they are, because replacing them could make two users' IDs the same.
//
//	                                  Read, ReadAll     NewReader
//	UTF-16 without a byte order mark  ErrNotText        ErrNotText
//	lines that end in CR alone        they end in LF    ErrLoneCR
//
// [Decode] and [NewDecoder] refuse nothing, so their callers have to name these causes themselves.
package textfile

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"strings"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"mirnode/internal/base/lazyregexp"
	"mirnode/internal/base/secret"
)

// ErrTooLarge is wrapped by the errors for inputs over their limit.
var ErrTooLarge = secret.ErrTooLarge

// ErrNotText is the error for a text that contains a NUL byte.
var ErrNotText = errors.New("this is UTF-16 without a byte order mark, or not text at all: save it as UTF-8")

// ErrLoneCR is the error for a stream whose first line ends in CR alone.
var ErrLoneCR = errors.New("the lines of this text end in CR alone: save it with the line ends of Unix or Windows")

// MaxSmall bounds a file of keys, a password or a token, in bytes.
const MaxSmall = 1 << 20

// Read returns a file's text, at most max bytes of UTF-8, in which every line ends in LF or CR LF. It takes
// the paths of [Open]. The errors about files are of the type *fs.PathError.
func Read(path string, max int64) ([]byte, error) {
	return read(path, max, ReadAll)
}

// ReadAll is [Read] for an input that is already open.
func ReadAll(in io.Reader, max int64) ([]byte, error) {
	text, err := ReadBounded(NewDecoder(in), max)
	if err != nil {
		return nil, err
	}
	if bytes.IndexByte(text, 0) >= 0 {
		return nil, ErrNotText
	}
	return WithLineFeeds(text), nil
}

// ReadBytes returns at most max bytes of a file that may be binary, unchanged. Its paths and errors
// are those of Read.
func ReadBytes(path string, max int64) ([]byte, error) {
	return read(path, max, ReadBounded)
}

// Open opens a file, a pipe or env:NAME as [secret.Open] does, for a caller that reads at most max bytes
// of UTF-8 from it.
func Open(path string, max int64) (io.ReadCloser, error) {
	return secret.Open(path, 2*max+2) // UTF-16 takes twice the room, and has a byte order mark
}

func read(path string, max int64, readAll func(io.Reader, int64) ([]byte, error)) ([]byte, error) {
	f, err := Open(path, max)
	if err != nil {
		return nil, err
	}
	defer f.Close() //nolint:errcheck // it is only read
	if info, err := os.Stat(path); err == nil && info.IsDir() {
		return nil, &fs.PathError{Op: "read", Path: path, Err: errors.New("it is a folder")}
	}
	text, err := readAll(f, max)
	if errors.Is(err, ErrTooLarge) || errors.Is(err, ErrNotText) {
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

// NewDecoder converts a stream to UTF-8 without a byte order mark, and keeps its line ends.
func NewDecoder(in io.Reader) io.Reader {
	return transform.NewReader(in, unicode.BOMOverride(transform.Nop))
}

// Decode converts a text in memory to UTF-8 without a byte order mark, and keeps its line ends.
func Decode(data []byte) []byte {
	text, _, _ := transform.Bytes(unicode.BOMOverride(transform.Nop), data) // these decoders never fail
	return text
}

// WithLineFeeds returns a text in which the lines that ended in CR alone end in LF. It keeps the
// CRs before an LF, of which some Windows programs write two.
func WithLineFeeds(text []byte) []byte {
	return []byte(strings.NewReplacer("\r\r\n", "\r\r\n", "\r\n", "\r\n", "\r", "\n").Replace(string(text)))
}

var unmarkedUTF16 = lazyregexp.New(`^(?:[\s!-~]\x00(?:[\s!-~]\x00|$)|\x00[\s!-~](?:\x00[\s!-~]|$))`)

// IsUnmarkedUTF16 reports whether data begins like ASCII in UTF-16 without a byte order mark. Use
// it to name that cause where the data may also be binary.
func IsUnmarkedUTF16(data []byte) bool { return unmarkedUTF16.Match(data) }
