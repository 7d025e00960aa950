package copies

import (
	"context"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"mirnode/client"
	"mirnode/internal/media/convert"
	"mirnode/internal/reading/position"
	"mirnode/protocol"
)

// fakeKind marks a pair whose second video is a fake of the first. Other kinds only name a row.
const fakeKind = "fake"

// forwarding is a way in which an app passes a video on, as the arguments of ffmpeg.
type forwarding struct{ name, args string }

const upTo640 = "scale='min(iw,640)':-2"

// Each video of a fake pair gets the next forwardsEach of the forwardings, which take turns.
const forwardsEach = 2

var (
	forwardings = []forwarding{
		{"640 pixels, CRF 28", "-crf 28 -vf " + upTo640},
		{"426 pixels, CRF 32", "-crf 32 -vf scale='min(iw,426)':-2"},
		{"24 frames a second, between bars", "-crf 28 -vf fps=24," + upTo640 + ",pad=iw:ih*1.5:-1:-1"},
		{"mirrored, without its beginning", "-crf 28 -ss 0.7 -vf " + upTo640 + ",hflip"},
		{"15 frames a second", "-crf 28 -vf fps=15," + upTo640},
	}
	upright = forwarding{"cropped to 9:16", "-crf 28 -vf " + upTo640 + ",crop='2*round(min(iw,ih*9/16)/2)':ih"}
)

// videoRow counts the answers to one kind of look-up.
type videoRow struct{ all, unchanged, differs, uncompared, missed int }

// videoTable counts the answers about real videos.
type videoTable struct {
	dir, work            string // the folders of the videos, and of their forwards
	rows                 map[string]videoRow
	forwards, rightLeads int
	notes                []string
}

// measureVideos writes the table for Options.Pairs, if those are videos.
func measureVideos(ctx context.Context, out io.Writer, dir string, pairs []realPair) (err error) {
	t := videoTable{rows: map[string]videoRow{}}
	if t.dir, err = filepath.Abs(dir); err != nil {
		return err
	}
	if t.work, err = os.MkdirTemp("", "mir-copies-"); err != nil {
		return err
	}
	defer os.RemoveAll(t.work) //nolint:errcheck // a temporary folder
	var signed *realVideo
	for _, pair := range pairs {
		if path := filepath.Join(t.dir, pair.signed); signed == nil || signed.path != path {
			if signed, err = readVideo(ctx, path); err != nil {
				return err
			}
		}
		if err := t.countPair(ctx, signed, pair); err != nil {
			return err
		}
	}
	_, err = io.WriteString(out, t.String())
	return err
}

func (t *videoTable) countPair(ctx context.Context, signed *realVideo, pair realPair) error {
	other, err := readVideo(ctx, filepath.Join(t.dir, pair.copied))
	if err != nil {
		return err
	}
	if _, err := t.count(ctx, pair.kind, other, signed, protocol.IssuedBy); err != nil || pair.kind != fakeKind {
		return err
	}
	if _, err := t.count(ctx, "original of a denied fake", signed, other, protocol.NotIssuedBy); err != nil {
		return err
	}
	for range forwardsEach {
		if err := t.countForward(ctx, signed, other, protocol.IssuedBy, protocol.NotIssuedBy); err != nil {
			return err
		}
		if err := t.countForward(ctx, other, signed, protocol.NotIssuedBy, protocol.IssuedBy); err != nil {
			return err
		}
	}
	cropped, err := t.forward(ctx, other, upright)
	if err == nil {
		_, err = t.count(ctx, upright.name, cropped, other, protocol.NotIssuedBy)
	}
	return err
}

// countForward looks up a forward of one video of a pair, with either and with both of them signed.
func (t *videoTable) countForward(
	ctx context.Context, own, other *realVideo, right, wrong protocol.AssertionType,
) error {
	how := forwardings[t.forwards%len(forwardings)]
	t.forwards++
	copied, err := t.forward(ctx, own, how)
	if err != nil {
		return err
	}
	ofOwn, err := t.count(ctx, "honest forward: "+how.name, copied, own, right)
	if err != nil {
		return err
	}
	ofOther, err := t.count(ctx, "forward, with only the other video signed", copied, other, wrong)
	if shown := answerTo(slices.Concat(ofOwn, ofOther)).Shown; len(shown) > 0 && shown[0].File == own.path {
		t.rightLeads++
	} else {
		t.notes = append(t.notes, fmt.Sprintf("It does not lead for %s (%s).", filepath.Base(own.path), how.name))
	}
	return err
}

// forward returns a copy of a video, which lasts until the next call.
func (t *videoTable) forward(ctx context.Context, v *realVideo, how forwarding) (*realVideo, error) {
	path := filepath.Join(t.work, "forward.mp4")
	output := append(strings.Fields("-y -an -preset veryfast -pix_fmt yuv420p "+how.args), "file:"+path)
	if err := convert.FFmpeg(ctx, nil, v.path, output, nil, ""); err != nil {
		return nil, fmt.Errorf("%s cannot be forwarded: %w", v.path, err)
	}
	return readVideo(ctx, path)
}

// count looks up a video with one other signed, and returns the match.
func (t *videoTable) count(
	ctx context.Context, name string, asked, signed *realVideo, kind protocol.AssertionType,
) ([]client.Match, error) {
	matches, err := asked.find(ctx, signed, kind)
	row := t.rows[name]
	row.all++
	switch listed := answerTo(matches).Listed; {
	case len(listed) == 0:
		row.missed++
	case listed[0].Match == position.MatchDiffers:
		row.differs++
	case position.Unchanged(listed[0].Tracks.Frames):
		row.unchanged++
	default:
		row.uncompared++
	}
	t.rows[name] = row
	return matches, err
}

// String returns the table in Markdown.
func (t *videoTable) String() string {
	lines := []string{
		"| The reader's video | Look-ups | No difference | Differs | Found, but not compared | Missed |",
		"|---|---|---|---|---|---|",
	}
	for _, name := range slices.Sorted(maps.Keys(t.rows)) {
		r := t.rows[name]
		lines = append(lines,
			fmt.Sprintf("| %s | %d | %d | %d | %d | %d |", name, r.all, r.unchanged, r.differs, r.uncompared, r.missed))
	}
	if t.forwards > 0 {
		lines = append(lines, "",
			fmt.Sprintf("With both videos signed, the right statement leads for %d of %d forwards.",
				t.rightLeads, t.forwards))
	}
	return strings.Join(append(lines, t.notes...), "\n") + "\n"
}
