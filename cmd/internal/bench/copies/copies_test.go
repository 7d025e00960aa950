package copies

import (
	"cmp"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"mirnode/internal/media/likeness/scan"
	"mirnode/internal/testkit/testtier"
	"mirnode/iscc"
)

func ffmpeg(t *testing.T, source, flags, path string) {
	t.Helper()
	args := slices.Concat([]string{"-v", "error", "-f", "lavfi", "-i", source}, strings.Fields(flags), []string{path})
	if said, err := exec.CommandContext(t.Context(), testtier.Program(t, "ffmpeg"), args...).CombinedOutput(); err != nil {
		t.Fatalf("ffmpeg: %v: %s", err, said)
	}
}

// clouds is a picture with detail everywhere, which depends on the seed.
func clouds(seed string) string {
	return "color=gray:s=24x16,noise=alls=100:all_seed=" + seed + ",format=gray,scale=240:160,format=yuv420p"
}

func TestTheTableCountsRightAndWrongMatches(t *testing.T) {
	testtier.Long(t)
	t.Parallel()
	dir := t.TempDir()
	if err := Measure(t.Context(), os.Stdout, dir, Options{}); err == nil {
		t.Error("an empty folder was measured")
	}
	// Only b.jpg is measured. c.jpg is its mirror image, which only further codes can find.
	ffmpeg(t, clouds("1"), "-frames 1", filepath.Join(dir, "a.jpg"))
	ffmpeg(t, clouds("2"), "-frames 1", filepath.Join(dir, "b.jpg"))
	ffmpeg(t, clouds("2")+",hflip", "-frames 1", filepath.Join(dir, "c.jpg"))
	var table strings.Builder
	if err := Measure(t.Context(), &table, dir, Options{Documents: 5, Unrelated: dir, Layouts: dir}); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		"| picture at half size, JPEG quality 30 | 1 | 100 % | 100.0 % | 0 | 1 |",
		"| mirrored picture | 1 | 0 % | 100.0 % | 1 | 0 |",
		"| phone screenshot with interface | 1 | 0 % | 100.0 % | 0 | 1 |",
		"| title card at half size | 1 |",
		"| letter at JPEG quality 40 to 90 | 1 |",
		"| mirrored picture | 1 | 1 | 0 | 0 | 0 | 0 |",
		"| post with a changed word | 5 | 0 | 5 | 5 | 0 | 0 |",
		"There are 13 originals.",
		// Copies of so small a picture leave too much doubt for a headline, unless they keep its pixels.
		"cropped by up to 10 % | 0.0 %; ",
		"| 100.0 % | 1 |\n| phone screenshot", // the end of the row for a border
		// The mirror image has the same texture, but it is another file.
		"unrelated pictures | 0 of 2 pairs",
		"1 unrelated pictures were looked up among 3, leaving out 1 related pairs.",
		"| 0 for 6 drawn documents; 1 for 1 real ones |",
	} {
		if !strings.Contains(table.String(), want) {
			t.Errorf("the table lacks %q:\n%s", want, &table)
		}
	}
}

// A signer may use the command line and a reader a browser, so both must see the same frames.
func TestChromiumSeesTheFramesThatFFmpegSees(t *testing.T) {
	testtier.Long(t)
	t.Parallel()
	dir := t.TempDir()
	// The picture moves so fast that the next frame has another code. It is stored on its side.
	stored, video := filepath.Join(dir, "stored.mp4"), sample{row: "copy", path: filepath.Join(dir, "turned.mp4")}
	ffmpeg(t, clouds("1")+",scroll=h=0.019", "-t 2 -preset ultrafast", stored)
	turn := exec.CommandContext(t.Context(), testtier.Program(t, "ffmpeg"), "-i", stored,
		"-c", "copy", "-metadata:s:v", "rotate=90", video.path)
	if said, err := turn.CombinedOutput(); err != nil {
		t.Fatalf("ffmpeg: %v: %s", err, said)
	}
	want, err := scan.NewFile(video.path, "video/mp4").Ask(t.Context())
	if err != nil || len(want.List) < 8 {
		t.Fatalf("the command line has %d frames: %v", len(want.List), err)
	}
	lists, err := runBrowser(t.Context(), cmp.Or(os.Getenv("CHROMIUM"), "chromium"), []*sample{&video})
	if err != nil || len(lists[0]) != len(want.List) {
		t.Fatalf("the browser has\n%v\ninstead of\n%v: %v", lists, want.List, err)
	}
	for i, text := range lists[0] {
		if code, err := iscc.Parse(text); err != nil || code.Distance(want.List[i]) > 10 {
			t.Errorf("frame %d differs in %d bits: %v", i, code.Distance(want.List[i]), err)
		}
	}
}
