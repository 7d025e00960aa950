package convert

import (
	"cmp"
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
	// LongestVideo is how many seconds of a video are read.
	LongestVideo = 10 * 60 * 60
	// SignatureRate is how many frames of each second a signature describes.
	SignatureRate = 5
	// mostThreads bounds the memory of a decoder, which takes 8 MB for each thread at 1080p.
	mostThreads = 8
)

// ErrNoSignature means that ffmpeg can decode a video, but cannot make its MPEG-7 signature.
var ErrNoSignature = errors.New(`this build of ffmpeg lacks the filter "signature", which only its GPL builds have`)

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
	Signature []byte  // nil if it was not asked for, or if this build of ffmpeg cannot make one
	Aspect    float64 // width / height, as a player shows it
}

// Scan decodes all the pictures once. It passes over damaged frames, as a player does. It fails if the
// video is cut off, even after it has passed some frames on.
func (r *Recording) Scan(ctx context.Context, pass Pass) (Scanned, error) {
	dir, err := os.MkdirTemp("", "mir-video-")
	if err != nil {
		return Scanned{}, err
	}
	defer os.RemoveAll(dir) //nolint:errcheck // a temporary folder
	if pass.Take == nil {   // the frames are still counted
		pass.Take, pass.PerSecond, pass.Side = func(*image.Gray) {}, SignatureRate, 2
	}
	stream := greyStream{take: pass.Take}
	err = r.readPictures(ctx, nil, r.outputs(pass), &stream, dir)
	if stream.count == 0 && pass.Signature && err != nil { // the signature is optional, and may be the cause
		pass.Signature = false
		stream = greyStream{take: pass.Take}
		err = r.readPictures(ctx, nil, r.outputs(pass), &stream, dir)
	}
	if ctx.Err() != nil || stream.count == 0 {
		return Scanned{}, cmp.Or(ctx.Err(), unreadableVideo(err), errors.New("the video has no pictures"))
	}
	r.firstPicture = notedStart(filepath.Join(dir, "start"))
	decoded := float64(stream.count) / float64(pass.PerSecond)
	if decoded < LongestVideo && !r.hasAllPictures(ctx, r.firstPicture+decoded+1/float64(pass.PerSecond)) {
		return Scanned{}, cmp.Or(ctx.Err(), unreadableVideo(fmt.Errorf("its pictures end after %.1f seconds", decoded)))
	}
	signature, _ := os.ReadFile(filepath.Join(dir, "signature")) // there is none unless it was made
	return Scanned{Signature: signature, Aspect: stream.aspect}, nil
}

// outputs returns ffmpeg's arguments for a pass.
func (r *Recording) outputs(p Pass) (outputs []string) {
	if p.Signature {
		outputs = r.filtered("null", fmt.Sprintf("fps=%d,trim=end_frame=%d,signature=format=binary:filename=signature",
			SignatureRate, SignatureRate*LongestVideo+1))
	}
	const noteStart = "metadata=add:key=first:value=1:enable='eq(n,0)',metadata=print:key=first:file=start"
	// setsar replaces an unknown shape of the pixels with a square, so that the stream's header has the aspect.
	return append(outputs, r.filtered(greyFormat, fmt.Sprintf(
		"%s,setpts=PTS-STARTPTS,fps=%d:round=up,trim=end=%d,setsar=sar,scale=%d:%[4]d:flags=area,format=gray",
		noteStart, p.PerSecond, LongestVideo, p.Side))...)
}

// notedStart returns the time that the metadata filter has written to a file, or 0.
func notedStart(path string) float64 {
	noted, _ := os.ReadFile(path)
	_, rest, _ := strings.Cut(string(noted), "pts_time:")
	text, _, _ := strings.Cut(rest, "\n")
	return number(text)
}

// filtered returns the arguments of one output, whose pictures all get the size of the first.
func (r *Recording) filtered(format, filters string) []string {
	return append(r.pictureMap(), "-an", "-sn", "-vf", "scale,"+filters, "-f", format, "-")
}

func (r *Recording) readPictures(ctx context.Context, input, outputs []string, stdout io.Writer, dir string) error {
	// Without this option and the first filter, a change of size would start the filters again.
	input = slices.Concat(input, []string{"-reinit_filter", "0"})
	// Our filters are so brief that sharing each frame among threads would only waste processor time.
	input = append(input, "-filter_threads", "1", "-threads", strconv.Itoa(min(runtime.GOMAXPROCS(0), mostThreads)))
	return r.read(ctx, input, outputs, stdout, dir)
}

// unreadableVideo tells the user what to do about an error of ffmpeg. It returns nil for nil.
func unreadableVideo(err error) error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, exec.ErrNotFound):
		return errors.New("videos need the program ffmpeg, which is not installed. With it, `mir assertion " +
			"match FILE` adds a missing code")
	}
	return fmt.Errorf("ffmpeg cannot read it as a complete video (%w). If it is cut off, get it again", err)
}
