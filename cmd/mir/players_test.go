//go:build !windows

package main

import (
	"strings"
	"testing"

	"mirnode/cluster"
	"mirnode/internal/command/demopictures"
	"mirnode/internal/testkit/clustertest"
	"mirnode/internal/testkit/editlist"
	"mirnode/internal/testkit/testtier"
)

func TestACopyIsWhatEveryPlayerShows(t *testing.T) {
	testtier.Program(t, "ffmpeg")
	t.Parallel()
	c := clustertest.Start(t, cluster.Options{Nodes: 1})
	c.Must(c.Announce())
	n := newNewsroom(t, c, "players.test")
	n.write("false.srt", "1\n00:00:01,000 --> 00:00:07,000\nThe election is postponed.\n")
	n.run(0, `ff() { ffmpeg -nostdin -v error "$@"; }
		h264='-pix_fmt yuv420p -preset veryfast'
		ff -f lavfi -i testsrc2=s=320x240:r=10:d=8 $h264 genuine.mp4
		ff -i genuine.mp4 -f lavfi -i rgbtestsrc=s=320x240:r=10:d=4 -lavfi concat $h264 longer.mp4
		ff -ss 2 -i genuine.mp4 -c copy trimmed.mp4
		ff -i genuine.mp4 -i false.srt -c copy -c:s mov_text subtitled.mp4
		ff -f lavfi -i mandelbrot=s=400x300:r=2 -t 5 $h264 large.mp4
		ff -i large.mp4 -frames:v 1 still.mp4
		for other in still large; do
			ff -i genuine.mp4 -i $other.mp4 -map 0 -map 1 -c copy -disposition:v default with-$other.mp4
		done
		ff -i with-still.mp4 -map 0:1 -map 0:0 -c copy still-first.mp4`)
	longer := []byte(n.run(0, "cat longer.mp4"))
	n.write("hidden.mp4", string(editlist.Showing(longer, editlist.Span{To: 8000})))

	n.run(0, publishInDetail+"with-still.mp4")
	n.run(1, "mir lookup --json genuine.mp4", `"match":"copy"`)
	n.run(1, "mir lookup --json still-first.mp4", `"match":"alike"`)
	n.run(1, "cat genuine.mp4 | mir lookup --json -", `"match":"copy"`)

	const hidden = "hidden material that was not compared"
	n.run(1, "mir lookup --json hidden.mp4", `"match":"part"`, `"extras":{"hidden":true}`, hidden, "extras=hidden")
	n.run(1, "mir lookup --json trimmed.mp4", `"match":"crop"`, hidden)
	n.run(1, "mir lookup --json subtitled.mp4", `"match":"copy"`, "subtitles that were not compared")

	n.run(0, "mir assert large.mp4 --type NOT_ISSUED_BY")
	both := n.run(1, "mir lookup --json with-large.mp4", `"ISSUED_BY"`, `"NOT_ISSUED_BY"`)
	if strings.Contains(both, `"unverified":"match"`) {
		t.Errorf("the look-up of two tracks printed\n%s\nwant both matches verified", both)
	}
}

func TestAPictureFromAPipeIsTreatedLikeANamedFile(t *testing.T) {
	t.Parallel()
	c := clustertest.Start(t, cluster.Options{Nodes: 1})
	c.Must(c.Announce())
	n := newNewsroom(t, c, "pipes.test")
	fake, forwarded := demopictures.Fake()
	n.write("fake.jpg", string(fake), "copy.jpg", string(forwarded))
	n.run(0, "mkdir temporary")
	n.env = append(n.env, "TMPDIR="+n.dir+"/temporary")

	n.run(0, "cat fake.jpg | "+denyInDetail+"-")
	for _, input := range []string{"copy.jpg", "- < copy.jpg", "<(cat copy.jpg)", "/dev/stdin < copy.jpg"} {
		n.run(1, "mir lookup --json "+input, `"match":"copy"`, `"search":"complete"`)
	}
	n.run(0, "cat fake.jpg | mir code -", strings.Fields(n.run(0, "mir code fake.jpg"))[0])
	n.run(0, "rmdir temporary") // which fails unless it is empty
	n.run(0, "mir lookup - < fake.jpg", "temporary file", "NOT_ISSUED_BY")
}
