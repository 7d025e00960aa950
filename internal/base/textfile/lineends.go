package textfile

import (
	"bytes"
	"cmp"

	"golang.org/x/text/transform"
)

// WithLineFeeds returns a text in which the lines that ended in CR alone end in LF.
func WithLineFeeds(text []byte) []byte {
	text = bytes.Clone(text)
	replaceLoneCRs(text)
	return text
}

// replaceLoneCRs changes a text in place. It keeps the CRs before an LF, of which some Windows programs write two.
func replaceLoneCRs(text []byte) {
	beforeLF := false
	for i := len(text) - 1; i >= 0; i-- {
		switch {
		case text[i] != '\r':
			beforeLF = text[i] == '\n'
		case !beforeLF:
			text[i] = '\n'
		}
	}
}

// maxHeldBack bounds the CRs at the end of a piece of text that wait for the next byte.
const maxHeldBack = 2

// lineFeeds is the transformer that replaces lone CRs in a stream whose first line ends in one.
type lineFeeds struct {
	decided  bool // the first line has ended
	converts bool // it ended in CR alone
}

// Reset prepares for another text.
func (l *lineFeeds) Reset() { *l = lineFeeds{} }

// Transform implements [transform.Transformer].
func (l *lineFeeds) Transform(dst, src []byte, atEOF bool) (nDst, nSrc int, err error) {
	n := copy(dst, src)
	if n < len(src) {
		err = transform.ErrShortDst
	}
	if l.decided && !l.converts {
		return n, n, err
	}
	held := min(n-len(bytes.TrimRight(dst[:n], "\r")), maxHeldBack)
	if held > 0 && (err != nil || !atEOF) {
		n -= held
		err = cmp.Or(err, transform.ErrShortSrc)
	}
	text := dst[:n]
	if end := bytes.IndexAny(text, "\r\n"); !l.decided && end >= 0 {
		l.decided = true
		l.converts = !bytes.HasPrefix(bytes.TrimLeft(text[end:], "\r"), []byte("\n"))
	}
	if l.converts {
		replaceLoneCRs(text)
	}
	return n, n, err
}
