package cli

import (
	"bytes"
	"context"
	"errors"
	"io"
	"strings"
	"testing"
	"testing/iotest"

	"mirnode/cmd/mir/internal/encodingtest"
	"mirnode/internal/base/textfile"
)

// TestTextIsReadAsItWasMeant: whatever a text was saved in, the same comes out, also byte by byte.
func TestTextIsReadAsItWasMeant(t *testing.T) {
	for name, encode := range encodingtest.Encodings() {
		for _, text := range []string{"", "{", "{}", "Wir dementieren. Ö 🦊\r\n", strings.Repeat("line ü\n", 5000)} {
			saved := encode(text)
			if got := textfile.Decode(saved); string(got) != text {
				t.Errorf("%s: %.40q: %.40q", name, text, got)
			}
			read, err := textfile.ReadBounded(textfile.NewReader(iotest.OneByteReader(bytes.NewReader(saved))), int64(len(text)))
			if err != nil || string(read) != text {
				t.Errorf("%s: %.40q read byte by byte: %.40q, %v", name, text, read, err)
			}
			if _, err := textfile.ReadBounded(textfile.NewReader(bytes.NewReader(saved)), int64(len(text))-1); !errors.Is(err, textfile.ErrTooLarge) {
				t.Errorf("%s: %.40q over the bound: %v", name, text, err)
			}
		}
	}
}

func TestByteOrderMark(t *testing.T) {
	for name, encode := range encodingtest.Encodings() {
		want := map[string]string{"UTF-8 with mark": "UTF-8", "UTF-16LE": "UTF-16", "UTF-16BE": "UTF-16"}[name]
		if got := ByteOrderMark(encode("secret")); got != want {
			t.Errorf("%s: %q, want %q", name, got, want)
		}
	}
}

func TestUnixLines(t *testing.T) {
	if got := UnixLines("a\r\nb\rc\n\r\nd"); got != "a\nb\nc\n\nd" {
		t.Errorf("UnixLines() = %q, want a line feed for each line break", got)
	}
	for value, want := range map[string]string{"a\r\nb\r": "a\nb", "\ufeffa b": "a b", " a\n": " a\n"} {
		if got := FlagText(value); got != want {
			t.Errorf("%q of a flag is %q, want %q", value, got, want)
		}
	}
}

func TestInterruptibleEndsWithItsContext(t *testing.T) {
	if data, err := io.ReadAll(interruptible(t.Context(), strings.NewReader("all of it"))); err != nil || string(data) != "all of it" {
		t.Errorf("reading gives %q, %v, want all of the text", data, err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	never, w := io.Pipe()
	defer w.Close()
	in := interruptible(ctx, never)
	cancel()
	if _, err := io.ReadAll(in); !errors.Is(err, ErrInterrupted) {
		t.Errorf("reading gives %v, want ErrInterrupted", err)
	}
}
