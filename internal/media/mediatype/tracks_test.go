package mediatype_test

import (
	"encoding/binary"
	"strings"
	"testing"

	"mirnode/internal/media/mediatype"
)

func box(name, content string) string {
	return string(binary.BigEndian.AppendUint32(nil, uint32(8+len(content)))) + name + content
}

// movie returns an MP4 file whose list of tracks comes last.
func movie(kinds ...string) string {
	var tracks strings.Builder
	for _, kind := range kinds {
		tracks.WriteString(box("trak", box("mdia", box("hdlr", "\x00\x00\x00\x00mhlr"+kind))))
	}
	const longData = "\x00\x00\x00\x01mdat\x00\x00\x00\x00\x00\x00\x00\x14vide"
	return box("ftyp", "isom") + longData + box("moov", tracks.String())
}

// webM returns a file whose segment has no stated size.
func webM(kinds ...byte) string {
	file := append([]byte("\x1a\x45\xdf\xa3\x80\x18\x53\x80\x67\xff\x16\x54\xae\x6b\x40"), byte(5*len(kinds)))
	for _, kind := range kinds {
		file = append(file, 0xae, 0x83, 0x83, 0x81, kind)
	}
	return string(file)
}

func TestAContainerWithoutPicturesIsSound(t *testing.T) {
	for _, c := range []struct{ found, file, want string }{
		{"video/mp4", movie("soun"), "audio/mp4"},
		{"video/3gpp", movie("text", "soun"), "audio/3gpp"},
		{"video/mp4", movie("soun", "vide"), "video/mp4"},
		{"video/mp4", movie("soun")[:50], "video/mp4"},
		{"video/mp4", movie("soun") + strings.Repeat(box("moof", ""), 5000), "audio/mp4"},
		{"video/webm", webM(2), "audio/webm"},
		{"video/webm", webM(2, 1), "video/webm"},
		{"video/webm", webM(), "video/webm"},
		{"image/heic", movie("soun"), "image/heic"},
	} {
		if got := mediatype.ByTracks(c.found, strings.NewReader(c.file), int64(len(c.file))); got != c.want {
			t.Errorf("ByTracks(%s, %.120q) = %s, want %s", c.found, c.file, got, c.want)
		}
	}
}

func FuzzByTracks(f *testing.F) {
	f.Add(movie("soun", "vide"))
	f.Add(webM(2, 1))
	f.Fuzz(func(t *testing.T, file string) {
		for found, soundTrack := range map[string]string{"video/mp4": "soun", "video/webm": "\x02"} {
			got := mediatype.ByTracks(found, strings.NewReader(file), int64(len(file)))
			if got != found && !strings.Contains(file, soundTrack) {
				t.Errorf("ByTracks = %s for a file without sound, want %s", got, found)
			}
		}
	})
}
