package textfile

import (
	"bytes"
	"io"

	"golang.org/x/text/transform"
)

// WithLineFeeds replaces each CR that no LF follows by an LF. It may return text itself.
func WithLineFeeds(text []byte) []byte {
	if bytes.IndexByte(text, '\r') < 0 {
		return text
	}
	text = bytes.Clone(text)
	for i := range text {
		if isLoneCR(text, i) {
			text[i] = '\n'
		}
	}
	return text
}

func isLoneCR(text []byte, i int) bool {
	return text[i] == '\r' && (i+1 == len(text) || text[i+1] != '\n')
}

// NewLineFeedReader reads a stream of UTF-8. If its first line ends in CR alone, each CR that no LF follows
// becomes an LF. Any other stream is unchanged, because a CR inside one of its lines is part of the data.
func NewLineFeedReader(in io.Reader) io.Reader {
	return transform.NewReader(in, new(lineFeeds))
}

// lineFeeds is the transformer of NewLineFeedReader.
type lineFeeds struct {
	decided  bool // the first line has ended
	converts bool // it ended in CR alone
}

// Reset prepares for another text.
func (l *lineFeeds) Reset() { *l = lineFeeds{} }

// Transform holds back a final CR until it knows the next byte.
func (l *lineFeeds) Transform(dst, src []byte, atEOF bool) (nDst, nSrc int, err error) {
	n := copy(dst, src)
	for i := 0; i < n && (l.converts || !l.decided); i++ {
		switch {
		case src[i] == '\r' && i+1 == len(src) && !atEOF:
			return i, i, transform.ErrShortSrc
		case isLoneCR(src, i):
			l.decided = true
			l.converts = true
			dst[i] = '\n'
		case src[i] == '\n':
			l.decided = true
		}
	}
	if n < len(src) {
		err = transform.ErrShortDst
	}
	return n, n, err
}
