package assertion

import (
	"strings"
	"testing"
	"unicode/utf8"

	"pgregory.net/rapid"

	"mirnode/internal/format/filename"
	"mirnode/internal/media/mediatype"
	"mirnode/protocol"
)

// TestMediaType checks that the content decides, and the name only if the content is not specific.
func TestMediaType(t *testing.T) {
	const jpeg, png, zip = "\xff\xd8\xff\xe0\x00\x10JFIF\x00", "\x89PNG\r\n\x1a\n\x00\x00\x00\rIHDR", "PK\x03\x04\x14\x00\x00\x00\x00\x00"
	for _, test := range []struct{ name, content, want string }{
		{"photo.jpg", jpeg, "image/jpeg"},
		{"photo", jpeg, "image/jpeg"},
		{"photo.txt", jpeg, "image/jpeg"},
		{"photo.png", png, "image/png"},
		{"photo.jpg", "hello", "text/plain"},
		{"notes.md", "# hello", "text/markdown"},
		{"NOTES.MD", "# hello", "text/markdown"},
		{"data.csv", "a,b\n1,2\n", "text/csv"},
		{"x.json", `{"a":1}`, "application/json"},
		{"x.yaml", "a: 1\n", "application/yaml"},
		{"page.html", "<!doctype html><p>x", "text/html"},
		{"x.pdf", "%PDF-1.7\n", "application/pdf"},
		{"x.docx", zip, "application/vnd.openxmlformats-officedocument.wordprocessingml.document"},
		{"x.zip", zip, "application/zip"},
		{"x.md", zip, "application/zip"},
		{"x.mp4", "\x00\x00\x00\x18ftypmp42\x00\x00\x00\x00", "video/mp4"},
		{"x.m4a", "\x00\x00\x00\x18ftypmp42\x00\x00\x00\x00", "audio/mp4"},
		{"segment", strings.Repeat("\x47"+strings.Repeat("\x00", 187), 5), "video/mp2t"},
		{"00001.MTS", strings.Repeat("\x00\x00\x00\x00\x47"+strings.Repeat("\x00", 187), 5), "video/mp2t"},
		{"G.bin", "\x47" + strings.Repeat("\x00", 1000), "application/octet-stream"},
		{"x.mxf", "\x06\x0e\x2b\x34\x02\x05\x01\x01\x0d\x01\x02\x01\x01\x02\x04\x00", "application/mxf"},
		{"x.bin", "\x00\x01\x02\x03", "application/octet-stream"},
		{"x.md", "\x00\x01\x02\x03", "application/octet-stream"},
		{"empty.txt", "", "text/plain"},
	} {
		if got := mediatype.Of(test.name, []byte(test.content)); got != test.want {
			t.Errorf("%s with %q is %s, want %s", test.name, test.content, got, test.want)
		}
	}
}

// TestPlaceholder tells files from what a failed download leaves under their names.
func TestPlaceholder(t *testing.T) {
	const jpeg, zeros = "\xff\xd8\xff\xe0\x00\x10JFIF\x00", "\x00\x00\x00\x00\x00\x00\x00\x00"
	for _, test := range []struct{ name, content, want string }{
		{"txt.jpg", "Not Found", "is plain text"},
		{"TXT.JPG", "Not Found", "is plain text"},
		{"x.mp4", "{}", "is plain text"},
		{"x.png", "<?xml version=\"1.0\"?><Error/>", "is plain text"},
		{"x.mp3", "Sorry, busy\nLater, please\n", "is plain text"}, // like a table
		{"x.wav", "\xff\xfeN\x00o\x00", "is plain text"},
		{"x.docx", "{\\rtf1 x}", ""},
		{"x.jpg", zeros, "begins with zeros"},
		{"dir/._x.jpg", "\x00\x05\x16\x07\x00\x02\x00\x00", "contains macOS metadata"},
		{"x.webloc", "bplist00", "is a link"},
		{"x.jpg", jpeg, ""},
		{"x.mp4", jpeg, ""}, // a file under a wrong name is still a file
		{"x.jpg", "\x01\x02\x03", ""},
		{"x.mp3", zeros, ""},
		{"x.pdf", "\n%PDF-1.7", ""},
		{"x.png", "<svg xmlns=\"http://www.w3.org/2000/svg\"/>", ""},
		{"x.dat", zeros, ""},
		{"x.txt", "Not Found", ""},
		{"x", "Not Found", ""},
		{"x.url", "urls", ""},
	} {
		got, _ := placeholder(test.name, []byte(test.content), mediatype.Of(test.name, []byte(test.content)))
		if !strings.HasPrefix(got, test.want) || test.want == "" && got != "" {
			t.Errorf("%s with %q %s, want %q", test.name, test.content, got, test.want)
		}
	}
}

// TestMediaTypeIsOne checks that any file's type can be signed.
func TestMediaTypeIsOne(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		name, newest := rapid.String().Draw(t, "name"), rapid.SliceOfN(rapid.Byte(), 0, 600).Draw(t, "head")
		m := protocol.AssertionMetadata{ArtifactMimeType: mediatype.Of(name, newest)}
		if err := m.Check(); err != nil {
			t.Fatalf("the media type %q: Check() = %v, want no error", m.ArtifactMimeType, err)
		}
	})
}

// TestPlainName checks that metadata can contain any file's name.
func TestPlainName(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		name := string(rapid.SliceOfN(rapid.Byte(), 1, 400).Draw(t, "name"))
		if rapid.Bool().Draw(t, "text") {
			name = rapid.StringN(1, 400, -1).Draw(t, "chars")
		} else if rapid.Bool().Draw(t, "turning") {
			name = rapid.StringOfN(rapid.SampledFrom([]rune("aم\u200c\u200d\u202e\u2066\u061c.")), 1, 400, -1).Draw(t, "chars")
		}
		m := protocol.AssertionMetadata{OriginalFilename: filename.Clean(name)}
		if err := m.Check(); err != nil || !utf8.ValidString(m.OriginalFilename) || m.OriginalFilename == "" {
			t.Fatalf("the name %q: Check() = %v, want a valid name that is not empty", name, err)
		}
	})
	if got, want := filename.Clean(strings.Repeat("x", 300)+".jpeg"), ".jpeg"; !strings.HasSuffix(got, want) || len([]rune(got)) != 255 {
		t.Errorf("%q of %d characters", got, len([]rune(got)))
	}
}

// TestHashingShowsProgress checks what is shown of a large file.
func TestHashingShowsProgress(t *testing.T) {
	c := &countedInput{name: "film\x1b.mov", done: 1e9, whole: 4e9}
	if line := c.progress(2); line != `hashing film\u001b.mov: 25 % of 4000 MB, 500 MB/s, 6s left` {
		t.Errorf("progress() = %q, want the share, the speed and the time left", line)
	}
	c.whole = 0
	if line := c.progress(2); line != `hashing film\u001b.mov: 1000 MB, 500 MB/s` {
		t.Errorf("progress() = %q, want the amount and the speed", line)
	}
}
