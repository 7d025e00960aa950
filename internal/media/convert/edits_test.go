package convert_test

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"mirnode/internal/media/convert"
	"mirnode/internal/testkit/editlist"
	"mirnode/internal/testkit/testtier"
)

// showing returns a change that leaves only the stretches between pairs of milliseconds visible.
func showing(times ...uint32) func([]byte) []byte {
	var spans []editlist.Span
	for i := 0; i < len(times); i += 2 {
		spans = append(spans, editlist.Span{From: times[i], To: times[i+1]})
	}
	return func(file []byte) []byte { return editlist.Showing(file, spans...) }
}

func TestGoAndJavaScriptFindHiddenMaterialAndSubtitles(t *testing.T) {
	script := exec.CommandContext(t.Context(), testtier.Program(t, "node"), "testdata/extras.mjs")
	t.Parallel()
	subtitles := filepath.Join(t.TempDir(), "false.srt")
	if err := os.WriteFile(subtitles, []byte("1\n00:00:01,000 --> 00:00:07,000\nPostponed\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	source := " -i " + made(t, "source.mp4", movingPictures+tone, nil)
	copied, silent := source+" -c copy", source+" -c copy -an"
	subtitled := " -i " + subtitles + copied
	wanted := map[string]string{
		made(t, "plain.mp4", copied, nil):                                                            "",
		made(t, "slow.mp4", movingPictures+" -r 1", nil):                                             "",
		made(t, "uneven.mp4", movingPictures+" -vf select=not(between(n\\,1\\,40)) -vsync vfr", nil): "",
		made(t, "late.mp4", "-itsoffset 2"+copied, nil):                                              "",
		made(t, "fragments.mp4", copied+" -movflags frag_keyframe+delay_moov", nil):                  "",
		made(t, "phone.mp4", silent, showing(100, 7900)):                                             "",
		made(t, "half-second.mp4", silent, showing(0, 7500)):                                         "",
		made(t, "end.mp4", silent, showing(0, 7400)):                                                 "hidden",
		made(t, "middle.mp4", silent, showing(0, 2000, 6000, 8000)):                                  "hidden",
		made(t, "repeated.mp4", silent, showing(0, 4000, 0, 4000)):                                   "hidden",
		made(t, "sound.mp4", copied, showing(0, 4000)):                                               "hidden",
		made(t, "trimmed.mp4", "-ss 2"+copied, nil):                                                  "hidden",
		made(t, "subtitled.mp4", subtitled+" -c:s mov_text", nil):                                    "subtitles",
		made(t, "subtitled.mov", subtitled+" -c:s mov_text", nil):                                    "subtitles",
		made(t, "subtitled.mkv", subtitled, nil):                                                     "subtitles",
		withChapters(t):                                                                              "",
	}
	for path := range wanted {
		script.Args = append(script.Args, path)
	}
	var inJavaScript map[string]string
	output, err := script.Output()
	if err != nil || json.Unmarshal(output, &inJavaScript) != nil {
		t.Fatalf("extras.mjs printed %s (%v), want JSON", output, err)
	}
	for path, want := range wanted {
		got := strings.Join(convert.Open(t.Context(), path).Extras.Names(), ",")
		if got != want || inJavaScript[path] != want {
			t.Errorf("%s has %q in Go and %q in JavaScript, want %q", filepath.Base(path), got, inJavaScript[path], want)
		}
	}
}
