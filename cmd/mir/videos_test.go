//go:build !windows

package main

import (
	"strings"
	"testing"

	"mirnode/cluster"
	"mirnode/internal/stage/demopictures"
	"mirnode/internal/testkit/clustertest"
	"mirnode/internal/testkit/testtier"
	"mirnode/internal/testkit/voice"
)

// viewerSees looks up a copy that ffmpeg makes with some arguments. It checks how the answer begins, and
// what else it contains.
func (n *newsroom) viewerSees(t *testing.T, args, headline string, also ...string) {
	t.Helper()
	output := n.run(1, "ffmpeg -nostdin -y -v error -i "+args+" -preset veryfast copy.mp4; mir lookup copy.mp4")
	for _, want := range append(also, "copy.mp4 "+headline) {
		if !strings.Contains(strings.Join(strings.Fields(output), " "), want) {
			t.Errorf("the look-up of %s printed\n%s\nwant %q", args, output, want)
		}
	}
}

func TestAFakeIsToldFromTheVideoThatItWasMadeOf(t *testing.T) {
	testtier.Program(t, "ffmpeg")
	t.Parallel()
	c := clustertest.Start(t, cluster.Options{Nodes: 1})
	c.Must(c.Announce())
	n := newNewsroom(t, c, "video.test")
	genuine, fake := demopictures.Speech()
	n.write("genuine.mp4", string(genuine.MP4()), "fakes/fake.mp4", string(fake.MP4()))

	const advice = "Try a screenshot"
	n.run(1, "mir lookup genuine.mp4", advice)
	if output := n.run(1, "mir lookup --no-content-code genuine.mp4"); strings.Contains(output, advice) {
		t.Errorf("a look-up without a search printed\n%s\nwant no %q", output, advice)
	}

	n.run(0, "mir assert fakes/fake.mp4 --type NOT_ISSUED_BY",
		"claim that one too", "match fakes/fake.mp4 --detail-code")
	n.write("fakes/voice.wav", string(voice.Speak(1, 6).WAV()))
	n.run(0, denyInDetail+"fakes --recordings --dry-run") // the codes in the cache must stay there
	n.run(0, denyInDetail+"fakes", "already signed: 1", "voice.wav get detail codes only if you add --recordings")
	n.write("heard.wav", string(voice.Speak(1, 6).WithHiss(0.001).WAV()))
	n.run(1, "mir lookup --search-sound heard.wav", "No statement about this")
	n.viewerSees(t, "genuine.mp4", "This may be a different video")
	n.run(2, "mir assert fakes --type NOT_ISSUED_BY --recordings", "needs --detail-code")
	n.run(0, denyInDetail+"fakes --recordings", "(codes added: 2)")
	n.run(1, "mir lookup --search-sound heard.wav", "is not theirs")
	n.run(0, denyInDetail+"fakes --recordings", "(already signed: 2)")
	n.run(0, "mir assert fakes --type INTENT --detail-code --dry-run", "only if you add --recordings")

	const denied = "This looks like a video that video.test says is not theirs"
	const published = "This looks like a video that video.test has published"
	n.viewerSees(t, "genuine.mp4", "This video differs", "differs at 0:03", "in theirs): differs (")
	n.viewerSees(t, "fakes/fake.mp4 -vf hflip", denied, "six frames")
	n.viewerSees(t, "fakes/fake.mp4 -vf crop=108:192", "This may be a different video")

	n.run(0, publishInDetail+"genuine.mp4 --yes", "detailed frame codes are published",
		"genuine.mp4 differs from the similar video that you have denied")
	n.viewerSees(t, "genuine.mp4", published, "six frames", "A change to the picture that lasts up to",
		"who video.test uses the name", "search The search")
	n.viewerSees(t, "fakes/fake.mp4", denied)
	n.viewerSees(t, "genuine.mp4 -vf setpts=1.4*PTS", "", "The timing differs")
	n.viewerSees(t, "genuine.mp4 -vf tpad=stop=8", "Only part of this video")
	n.viewerSees(t, "genuine.mp4 -map 0 -map 0", "This may be a different video", "several video tracks")

	// With a logo, a copy differs from both videos, and the one with fewer differences leads.
	const logo = " -vf drawbox=240:20:14:14:white:fill"
	n.viewerSees(t, "genuine.mp4"+logo, "This video differs from a similar one that video.test has published", "differs at 0:00")
	n.viewerSees(t, "fakes/fake.mp4"+logo, "This video differs from a similar one that video.test says is not theirs")
	n.run(1, "mir lookup copy.mp4 --json",
		`"comparedVideos":[`, `"tracks":{"frames":{"outcome":"different"`, "_changed")

	const ffmpeg = "ffmpeg -nostdin -y -v error "
	n.run(0, ffmpeg+"-i genuine.mp4 -c copy twin.mkv; "+denyInDetail+"twin.mkv",
		"cannot tell twin.mkv from a file that you have claimed", "may lead to both statements")
	n.run(0, "mkdir more; "+ffmpeg+"-i genuine.mp4 -map 0 -c copy more/twin.mov -f lavfi -i mandelbrot=s=96x96:r=2 "+
		"-map 1 -t 3 more/other.mp4; mir assert more --type NOT_ISSUED_BY", "If more/other.mp4 was made from")
	n.run(0, denyInDetail+"more --recordings", "cannot tell more/twin.mov from a file that you have claimed")
	n.run(1, ffmpeg+"-f lavfi -i testsrc=s=32x32:r=1/600 -t 40000 long.mkv; mir lookup long.mkv",
		"found: it lasts more than ten hours")

	n.write("timed/speech.mp4", string(genuine[:3*demopictures.FramesPerSecond].MP4()))
	n.run(0, "mir bench copies timed --speed", "speech.mp4: a look-up with a comparison")
	n.write("pairs.txt", "genuine.mp4 fakes/fake.mp4 fake\n")
	n.run(0, "mir bench copies . --pairs pairs.txt", "| fake | 1 | 0 | 1 | 0 | 0 |", "leads for 4 of 4 forwards")
}

func TestAHeldBackVideoGetsNoAdviceThatOnlyHelpsPictures(t *testing.T) {
	testtier.Program(t, "ffmpeg")
	t.Parallel()
	c := clustertest.Start(t, cluster.Options{Nodes: 1})
	c.Must(c.Announce())
	n := newNewsroom(t, c, "video.test")
	// A shared intro gives only a weak match.
	const video = "ffmpeg -nostdin -v error -t 2 -f lavfi -i mandelbrot=s=96x96:r=2 -filter_complex concat -t 18 -f lavfi -i "
	n.run(0, "mkdir own; "+video+"life=s=12x12:r=2:seed=1,scale=96:96 fake.mp4; "+
		video+"life=s=12x12:r=2:seed=2,scale=96:96 own/clip.mp4")
	n.run(0, "mir assert fake.mp4 --type NOT_ISSUED_BY")
	n.run(0, "mir assert own --type ISSUED_BY --dry-run", "if it is yours, name it alone and add --yes\n")
}
