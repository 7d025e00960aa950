package textfile_test

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/iotest"

	"mirnode/internal/base/textfile"
)

func TestATextIsReadRightlyOrRefused(t *testing.T) {
	long := strings.Repeat("x", 16<<10)
	notText, loneCR := textfile.ErrNotText.Error(), textfile.ErrLoneCR.Error()
	for _, c := range []struct{ saved, file, stream string }{
		{"", "", ""},
		{"\ufeffa\r\nb\r\n", "a\r\nb\r\n", "a\r\nb\r\n"},
		{"a\r\r\nb\r\r\n", "a\r\r\nb\r\r\n", "a\r\r\nb\r\r\n"},
		{"J\xf6rg\nJ\xfcrg\n", "J\xf6rg\nJ\xfcrg\n", "J\xf6rg\nJ\xfcrg\n"},
		{"\ufeffJ\xf6rg\n", "J\xf6rg\n", "J\xf6rg\n"},
		{"\xff\xfea\x00\n\x00", "a\n", "a\n"},
		{"\xfe\xff\x00a\x00\n", "a\n", "a\n"},
		{"a\r", "a\n", "a\r"},
		{"# ours\ra\r", "# ours\na\n", loneCR},
		{"\r\ra\r\nb\n", "\n\na\r\nb\n", loneCR},
		{"\xff\xfea\x00\r\x00b\x00", "a\nb", loneCR},
		{long + "\r" + long + long, long + "\n" + long + long, loneCR},
		{"a\n# ours\rb\r", "a\n# ours\nb\n", "a\n# ours\rb\r"},
		{"#\x00\n\x00a\x00", notText, notText},
		{"\x00#\x00\n\x00a", notText, notText},
		{"\xff\xfe\x00\x00a\x00\x00\x00", notText, notText}, // UTF-32
		{"a\nb\x00\n", notText, "a\nb\x00\n"},
	} {
		if got := outcome(textfile.ReadAll(strings.NewReader(c.saved), textfile.MaxSmall)); got != c.file {
			t.Errorf("ReadAll(%.20q) = %.40q, want %.40q", c.saved, got, c.file)
		}
		for _, in := range []io.Reader{strings.NewReader(c.saved), iotest.OneByteReader(strings.NewReader(c.saved))} {
			if got := outcome(io.ReadAll(textfile.NewReader(in))); got != c.stream {
				t.Errorf("the stream %.20q reads as %.40q, want %.40q", c.saved, got, c.stream)
			}
		}
	}
}

// outcome returns the text that was read, followed by the error's message.
func outcome(text []byte, err error) string {
	if err != nil {
		return string(text) + err.Error()
	}
	return string(text)
}

func TestUTF16IsRefusedInAnyAlphabet(t *testing.T) {
	const ivan = "\x18\x04\x32\x04\x30\x04\x3d\x04\n\x00"
	if _, err := io.ReadAll(textfile.NewReader(strings.NewReader(ivan))); !errors.Is(err, textfile.ErrNotText) {
		t.Errorf("reading the stream gives %v, want ErrNotText", err)
	}
	path := filepath.Join(t.TempDir(), "users.txt")
	if err := os.WriteFile(path, []byte(ivan), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := textfile.Read(path, 100); !errors.Is(err, textfile.ErrNotText) || !strings.Contains(err.Error(), path) {
		t.Errorf("Read() = %v, want ErrNotText with the file's name", err)
	}
}

func TestAStreamDoesNotWaitForItsSecondLine(t *testing.T) {
	in := io.MultiReader(strings.NewReader("first\n"), readerFunc(func([]byte) (int, error) {
		t.Error("the reader has waited for more than the first line")
		return 0, io.EOF
	}))
	line := make([]byte, 100)
	if n, err := textfile.NewReader(in).Read(line); err != nil || string(line[:n]) != "first\n" {
		t.Errorf("Read() = %q, %v, want the first line", line[:n], err)
	}
}

type readerFunc func([]byte) (int, error)

func (f readerFunc) Read(p []byte) (int, error) { return f(p) }

func TestIsUnmarkedUTF16(t *testing.T) {
	for data, want := range map[string]bool{
		"a\x00b\x00": true, "\x00a\x00b": true, "\n\x00": true,
		"": false, "ab": false, "\xff\xfea\x00": false, "II*\x00": false, "\x00\x00\x00 ftyp": false, "a\x00\x00\x00": false,
	} {
		if got := textfile.IsUnmarkedUTF16([]byte(data)); got != want {
			t.Errorf("IsUnmarkedUTF16(%q) = %t, want %t", data, got, want)
		}
	}
}
