package textfile_test

import (
	"io"
	"strings"
	"testing"
	"testing/iotest"

	"mirnode/internal/base/textfile"
)

func TestLineEnds(t *testing.T) {
	long := strings.Repeat("x", 10_000)
	for _, c := range []struct{ text, file, stream string }{
		{"a\rb\r", "a\nb\n", "a\nb\n"},
		{"a\r\nb\r\n", "a\r\nb\r\n", "a\r\nb\r\n"},
		{"a\r\rb\r\nc\n", "a\n\nb\r\nc\n", "a\n\nb\r\nc\n"},
		{"a\nb\rc\r", "a\nb\nc\n", "a\nb\rc\r"},
		{"a\r\r\nb\r\r\n", "a\r\r\nb\r\r\n", "a\r\r\nb\r\r\n"},
		{strings.Repeat("\r", 9000), strings.Repeat("\n", 9000), strings.Repeat("\n", 9000)},
		{long + "\r" + long, long + "\n" + long, long + "\n" + long},
	} {
		if got := string(textfile.WithLineFeeds([]byte(c.text))); got != c.file {
			t.Errorf("WithLineFeeds(%.20q) = %.20q, want %.20q", c.text, got, c.file)
		}
		for _, in := range []io.Reader{strings.NewReader(c.text), iotest.OneByteReader(strings.NewReader(c.text))} {
			if got, err := io.ReadAll(textfile.NewReader(in)); err != nil || string(got) != c.stream {
				t.Errorf("the stream %.20q reads as %.20q (%v), want %.20q", c.text, got, err, c.stream)
			}
		}
	}
}
