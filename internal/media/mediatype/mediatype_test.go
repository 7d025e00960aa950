package mediatype_test

import (
	"strings"
	"testing"

	"mirnode/internal/media/mediatype"
)

// A file's type is published with its assertion, and decides how the file is compared, so an update
// of the library must not change it.
func TestTypesStayAsReleased(t *testing.T) {
	zeros := func(n int) string { return strings.Repeat("\x00", n) }
	mp3 := strings.Repeat("\xff\xfb\x90\x00"+zeros(413), 20)
	for _, test := range []struct{ what, content, want string }{
		{"a Matroska file", "\x1aE\xdf\xa3\x8b\x42\x82\x88matroska", "video/x-matroska"},
		{"a RAR archive", "Rar!\x1a\x07\x01\x00", "application/x-rar-compressed"},
		{"an animated PNG", "\x89PNG\r\n\x1a\n\x00\x00\x00\rIHDR" + zeros(20) + "\x08acTL" + zeros(12),
			"image/vnd.mozilla.apng"},
		{"a long JSON file", "[" + strings.Repeat(`{"a":"b"},`, 10_000) + "1]", "application/json"},
		{"an MP3 file", mp3, "audio/mpeg"},
		{"MP3 frames in a container", "caff\x00\x01" + zeros(60) + mp3, "audio/x-caf"},
	} {
		start := test.content[:min(len(test.content), mediatype.SniffBytes)]
		if got := mediatype.Of("upload", []byte(start)); got != test.want {
			t.Errorf("Of(%s) = %q, want %q", test.what, got, test.want)
		}
	}
}
