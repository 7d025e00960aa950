package convert_test

import (
	"bytes"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"mirnode/internal/media/convert"
	"mirnode/internal/testkit/testtier"
)

const twoSounds = movingPictures + shortTone + tone + " -map 0 -map 1 -map 2"

// findings describes all that a look-up takes from a video's container.
func findings(t *testing.T, path string) string {
	t.Helper()
	video := convert.Open(t.Context(), path)
	if _, err := video.Scan(t.Context(), convert.Pass{}); err != nil {
		reason, _, _ := strings.Cut(err.Error(), " after ")
		return reason
	}
	heard, err := video.Sound(t.Context(), 8000, io.Discard)
	if err != nil {
		return err.Error()
	}
	return fmt.Sprintf("%d video, sound %d of %d, complete: %t, unaccounted: %t",
		len(video.Pictures), heard.Track.Index+1, len(video.Sounds), heard.Complete, video.Unaccounted)
}

const cutOff = "ffmpeg cannot read it as a complete video (its pictures end"

// arbitraryText mixes random characters with pieces of ffmpeg's own output.
func arbitraryText(random *rand.Rand) string {
	pieces := []string{
		"Brazilian Portuguese", "\n", "\r", " (attached pic)", " (default)", "): Data: none", "\\", "%d", "'",
		"\n  Duration: 00:00:01.00, start: 0.0\n", "\n  Duration: 99:00:00.00\n", "\n  Duration: ",
		"\nInput #0, mpegts, from", "\n  Stream #0:7: Video: h264", "\n  Stream #0:0(und): Audio: aac (default)\n",
		"\n#media_type 3: audio\n",
	}
	var text strings.Builder
	for range 4 {
		text.WriteString(pieces[random.IntN(len(pieces))])
		text.WriteRune(1 + random.Int32N(0x100))
	}
	return text.String()
}

func TestTextInAVideoChangesNothing(t *testing.T) {
	ffmpeg := testtier.Program(t, "ffmpeg")
	t.Parallel()
	random := rand.New(rand.NewPCG(testtier.Seed(t), 0))
	dub := made(t, "dub.mp4", twoSounds+" -g 10 -disposition:a:0 0 -disposition:a:1 default", nil)
	for _, container := range []string{"-f matroska", "-f mp4 -movflags faststart+use_metadata_tags"} {
		args := append([]string{"-i", dub, "-map", "0", "-c", "copy"}, strings.Fields(container)...)
		for _, place := range []string{"g", "s:0", "s:1", "s:2"} {
			for _, name := range []string{"language", "title", "handler_name", "a" + arbitraryText(random)} {
				args = append(args, "-metadata:"+place, name+"="+arbitraryText(random))
			}
		}
		path := filepath.Join(t.TempDir(), strings.ReplaceAll(arbitraryText(random), "/", ""))
		args = append(args, "file:"+path)
		if output, err := exec.CommandContext(t.Context(), ffmpeg, args...).CombinedOutput(); err != nil {
			t.Fatalf("ffmpeg %q: %v: %s", args, err, output)
		}
		if got, want := findings(t, path), "1 video, sound 2 of 2, complete: true, unaccounted: false"; got != want {
			t.Errorf("the video from ffmpeg %q has %q, want %q", args, got, want)
		}
		rewrite(t, path, firstHalf)
		if got := findings(t, path); got != cutOff {
			t.Errorf("half of the video from ffmpeg %q has %q, want %q", args, got, cutOff)
		}
	}
}

// withChapters returns a video whose fourth track lists its chapters.
func withChapters(t *testing.T) string {
	t.Helper()
	const chapter = "[CHAPTER]\nTIMEBASE=1/1\nSTART=%d\nEND=%d\ntitle=Speech\n"
	list := filepath.Join(t.TempDir(), "chapters.txt")
	if err := os.WriteFile(list, fmt.Appendf(nil, ";FFMETADATA1\n"+chapter+chapter, 0, 2, 2, 20), 0o600); err != nil {
		t.Fatal(err)
	}
	return made(t, "chapters.mp4", movingPictures+tone+" -i "+list+" -map 0 -map 1 -map 1 -g 10", nil)
}

// soundAsChapters makes the third track the list of chapters.
func soundAsChapters(file []byte) []byte {
	return bytes.ReplaceAll(file, []byte("chap\x00\x00\x00\x04"), []byte("chap\x00\x00\x00\x03"))
}

// withoutThirdTrack removes a track's packets from a transport stream, which still announces the track.
func withoutThirdTrack(file []byte) (rest []byte) {
	for packet := range slices.Chunk(file, 188) {
		if packet[1]&0x1f != 1 || packet[2] != 2 {
			rest = append(rest, packet...)
		}
	}
	return rest
}

func TestFurtherTracksAreAccountedFor(t *testing.T) {
	t.Parallel()
	chapters := "-i " + withChapters(t) + " -c copy -movflags faststart"
	timecode := "-i " + made(t, "long.mov", movingPictures+tone+" -g 10 -timecode 01:00:00:00", nil) +
		" -map 0 -t 5 -c copy -movflags faststart"
	const (
		plain  = "1 video, sound 1 of 1, complete: true, unaccounted: false"
		hidden = "1 video, sound 1 of 1, complete: true, unaccounted: true"
	)
	for _, c := range []struct {
		name, args string
		change     func([]byte) []byte
		want       string
	}{
		{"long-chapters.mp4", chapters, nil, plain},
		{"long-chapters-cut-off.mp4", chapters, firstHalf, cutOff},
		{"long-chapters-unfinished.mp4", chapters, zeroed(60, 100), cutOff},
		{"long-timecode.mov", timecode, nil, plain},
		{"long-timecode-cut-off.mov", timecode, firstHalf, cutOff},
		{"sound-as-chapters.mp4", chapters + " -map 0:v -map 0:a", soundAsChapters, hidden},
		{"private-data.ts", twoSounds + " -c:a:1 pcm_s16le", nil, hidden},
		{"empty-track.ts", twoSounds, withoutThirdTrack, "1 video, sound 1 of 2, complete: true, unaccounted: true"},
	} {
		if got := findings(t, made(t, c.name, c.args, c.change)); got != c.want {
			t.Errorf("%s has %q, want %q", c.name, got, c.want)
		}
	}
}
