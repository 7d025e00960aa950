package convert

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"slices"
	"strconv"
	"strings"
)

// Heard says what [Recording.Sound] has decoded.
type Heard struct {
	Track    Track
	Complete bool // false if the track goes on with something that could not be decoded
}

// Sound writes the track that a player would play, as mono samples at a rate. Each is a signed
// little-endian number of 16 bits. That track is the default one, or else the first, among those that
// ffmpeg can decode. Wherever its timestamps have a gap, the samples have silence.
func (r *Recording) Sound(ctx context.Context, rate int, samples io.Writer) (Heard, error) {
	failure := cmp.Or(r.err, errors.New("it has none"))
	for i, t := range r.soundsByPreference() {
		written := counter{Writer: samples}
		output := []string{
			"-map", t.specifier(), "-af", timedSound(rate), "-ac", "1", "-ar", strconv.Itoa(rate),
			"-flush_packets", "0", "-f", "s16le", "-",
		}
		err := r.read(ctx, nil, output, &written, "")
		switch {
		case ctx.Err() != nil || written.err != nil:
			return Heard{}, cmp.Or(ctx.Err(), written.err)
		case written.bytes > 0 || err == nil:
			return Heard{t, r.hasAllSound(ctx, t, float64(written.bytes)/2/float64(rate))}, nil
		case i == 0:
			failure = err
		}
	}
	if errors.Is(failure, exec.ErrNotFound) {
		return Heard{}, errors.New("sound needs the program ffmpeg, which is not installed")
	}
	return Heard{}, fmt.Errorf("ffmpeg cannot read its sound (%w)", failure)
}

// mostTried bounds the sound tracks that are tried in turn.
const mostTried = 4

func (r *Recording) soundsByPreference() []Track {
	isOther := func(t Track) bool { return !t.isDefault || !t.isKnown }
	preferred := slices.DeleteFunc(slices.Clone(r.Sounds), isOther)
	for _, t := range r.Sounds {
		if isOther(t) {
			preferred = append(preferred, t)
		}
	}
	return preferred[:min(len(preferred), mostTried)]
}

// timedSound returns the filters that fill the gaps of a track with silence.
//
// ffmpeg would also drop samples whose times overlap, although a player may play them. So the samples get
// new times, which only ever jump forward. Variable 0 has the time of the first sample, 1 how late the
// present packet is, 2 the silence that this adds, and 3 the sum of all silence. Packets that are merely
// uneven therefore add silence only once. If the clock jumps back or far ahead, variable 0 follows it.
func timedSound(rate int) string {
	const shortestGap, longestGap, longestOverlap = 0.015, 60, 0.2 // seconds; ffmpeg holds a whole gap in memory
	clock := strings.Join([]string{
		"st(0,if(N,ld(0),T))",
		"st(1,T-ld(0)-N/SR-ld(3))",
		fmt.Sprintf("st(2,if(gt(ld(1),%g),min(ld(1),%d)))", shortestGap, longestGap),
		fmt.Sprintf("st(0,ld(0)+if(gt(ld(1),%d)+lt(ld(1),-%g),ld(1)-ld(2)))", longestGap, longestOverlap),
		"st(3,ld(3)+ld(2))",
		"(N/SR+ld(3))/TB",
	}, ";")
	return fmt.Sprintf("asetpts='%s',aresample,aformat=s16:%d:mono,aresample=async=1:min_hard_comp=0.01", clock, rate)
}

// counter counts the bytes that a writer has taken, and keeps its error.
type counter struct {
	io.Writer
	bytes int64
	err   error
}

func (c *counter) Write(p []byte) (n int, _ error) {
	n, c.err = c.Writer.Write(p)
	c.bytes += int64(n)
	return n, c.err
}

// SoundDelay returns how many seconds after a video's first picture one of its sound tracks begins. It is
// negative if the sound begins first, and 0 if either track is empty.
func (r *Recording) SoundDelay(ctx context.Context, t Track) (float64, error) {
	pictures := cmp.Or(r.chosen, &Track{kind: kindPictures})
	// Both are decoded, because a file that was cut can begin with packets that no player shows.
	output := []string{
		"-map", pictures.specifier(), "-map", t.specifier(),
		"-vf", "trim=end_frame=1", "-af", "atrim=end_sample=1", "-f", "framecrc", "-",
	}
	starts := map[int]float64{}
	err := r.read(ctx, nil, output, packetLines(func(n int, start, _ float64) { starts[n] = start }), "")
	switch {
	case len(starts) == 2:
		return starts[1] - starts[0], nil
	case err != nil:
		return 0, fmt.Errorf("ffmpeg cannot tell when its sound begins (%w)", cmp.Or(ctx.Err(), err))
	}
	return 0, nil
}
