package convert

import (
	"context"
	"errors"
	"fmt"
	"image"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
)

const (
	// videoContainers leaves out playlists, which would have ffmpeg open other files and addresses.
	videoContainers = "mov,matroska,avi,mpegts,mpeg,flv,ogg,asf,mxf"
	// LongestVideo is how many seconds of a video are read.
	LongestVideo = 10 * 60 * 60
	// SignatureRate is how many frames of each second a signature describes.
	SignatureRate = 5
	// mostThreads bounds the memory of a decoder, which takes 8 MB for each thread at 1080p.
	mostThreads = 8
)

// Video is a file whose pictures ffmpeg reads. Its path may be relative. Times count from its first
// picture, and the errors of its methods say what the user can do.
type Video struct {
	Path, MediaType string

	start float64 // the first picture's time in the file, which Scan notes
}

// Pass says what to take from a video while it is decoded.
type Pass struct {
	// Signature asks for the binary MPEG-7 signature.
	Signature bool
	// Take, unless it is nil, gets the frames that a player shows at PerSecond moments of each second.
	// They are grey, stretched to a square of Side pixels, and only valid until Take returns.
	Take            func(*image.Gray)
	PerSecond, Side int
}

// Scanned is the result of a [Pass].
type Scanned struct {
	Signature []byte  // empty if the video has no pictures
	Aspect    float64 // width / height, as a player shows it; 0 if no frames were asked for
}

// Scan decodes the whole video once. It fails if the video is cut off, even after it has passed some
// frames on.
func (v *Video) Scan(ctx context.Context, pass Pass) (Scanned, error) {
	dir, err := os.MkdirTemp("", "mir-video-")
	if err != nil {
		return Scanned{}, err
	}
	defer os.RemoveAll(dir) //nolint:errcheck // a temporary folder
	var outputs []string
	if pass.Signature {
		outputs = filtered("null", fmt.Sprintf("fps=%d,trim=end_frame=%d,signature=format=binary:filename=signature",
			SignatureRate, SignatureRate*LongestVideo+1))
	}
	if pass.Take != nil {
		const noteStart = "metadata=add:key=first:value=1:enable='eq(n,0)',metadata=print:key=first:file=start"
		// setsar replaces an unknown shape of the pixels with a square, so that the stream's header has the aspect.
		outputs = append(outputs, filtered(greyFormat, fmt.Sprintf(
			"%s,setpts=PTS-STARTPTS,fps=%d:round=up,trim=end=%d,"+
				"setsar=sar,scale=%d:%[4]d:flags=area,format=gray",
			noteStart, pass.PerSecond, LongestVideo, pass.Side))...)
	}
	// A transport stream may begin and end anywhere, and joined segments look like lost packets.
	var input []string
	if v.MediaType != "video/mp2t" {
		input = []string{"-xerror"}
	}
	stream := greyStream{take: pass.Take}
	if err := v.run(ctx, input, outputs, &stream, dir); err != nil {
		return Scanned{}, err
	}
	if pass.Take != nil && stream.count == 0 {
		return Scanned{}, errors.New("the video has no pictures")
	}
	v.start = notedStart(filepath.Join(dir, "start"))
	signature, _ := os.ReadFile(filepath.Join(dir, "signature")) // there is none without frames
	return Scanned{Signature: signature, Aspect: stream.aspect}, nil
}

// Probed is what a video's container says about it.
type Probed struct {
	Tracks  int // of moving pictures
	TooLong bool
}

// Probe reads a video without decoding it, and notes whether it lasts beyond so many seconds. The result
// is zero for a file that cannot be read, and [Video.Scan] then says why.
func (v *Video) Probe(ctx context.Context, mostSeconds int) (p Probed) {
	// The listing has comments for each track, and a line for the first packet after the limit.
	var listing tail
	output := []string{
		"-map", "0:V", "-c", "copy", "-copyinkf", "-ss", strconv.Itoa(mostSeconds),
		"-frames", "1", "-f", "framecrc", "-",
	}
	if err := v.run(ctx, nil, output, &listing, ""); err != nil {
		return p
	}
	for line := range strings.Lines(string(listing)) {
		if strings.HasPrefix(line, "#media_type") {
			p.Tracks++
		}
		p.TooLong = p.TooLong || !strings.HasPrefix(line, "#")
	}
	return p
}

// notedStart returns the time that the metadata filter has written to a file, or 0.
func notedStart(path string) float64 {
	noted, _ := os.ReadFile(path)
	_, rest, _ := strings.Cut(string(noted), "pts_time:")
	text, _, _ := strings.Cut(rest, "\n")
	seconds, _ := strconv.ParseFloat(strings.TrimSpace(text), 64)
	return seconds
}

// filtered returns the arguments of one output, whose pictures all get the size of the first.
func filtered(format, filters string) []string {
	return []string{"-an", "-sn", "-vf", "scale," + filters, "-f", format, "-"}
}

func (v *Video) run(ctx context.Context, input, outputs []string, stdout io.Writer, dir string) error {
	path, err := filepath.Abs(v.Path)
	if err != nil {
		return err
	}
	// Without this option and the first filter, a change of size would start the filters again.
	input = slices.Concat(input, []string{"-format_whitelist", videoContainers, "-reinit_filter", "0"})
	// Our filters are so brief that sharing each frame among threads would only waste processor time.
	input = append(input, "-filter_threads", "1", "-threads", strconv.Itoa(min(runtime.GOMAXPROCS(0), mostThreads)))
	switch err := FFmpeg(ctx, input, path, outputs, stdout, dir); {
	case errors.Is(err, exec.ErrNotFound):
		return errors.New("videos need the program ffmpeg, which is not installed. With it, `mir assertion " +
			"match FILE` adds a missing code")
	case err != nil && ctx.Err() == nil:
		return fmt.Errorf("ffmpeg cannot read it as a complete video (%w). If it is cut off, get it again", err)
	default:
		return err
	}
}
