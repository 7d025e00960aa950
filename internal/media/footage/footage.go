// Package footage compares a reader's video with a few frames of a signed one, and says where the two
// differ. It does not detect fakes.
//
// A signer publishes a steady frame from each sixth of the video, each in one attachment:
//
//	time     four bytes, big-endian: milliseconds since the video's first picture
//	length   four bytes, big-endian: the video's length in milliseconds
//	rival    one byte: how well the motion also fits elsewhere in the video, from 0 to 255
//	rate     one byte: how many different frames a second the video has there, up to 60
//	motion   17 times 25 signed bytes: how 5 by 5 areas brighten, from a second before to a second after
//	detail   the frame's detail code
//
// Both sides decode the whole video once, into an [Outline], and then read a fraction of a second
// around six moments from a [Source]. The motion tells the reader which moments those are (locate.go),
// even in an hour of one person at a desk. The detail code tells whether the frame there has changed
// (compare.go), and verdict.go draws the conclusion.
//
// Each frame amounts to a rough thumbnail. Publish them only if the signer has chosen to.
//
// docs/spec/frames.md specifies the format, and testdata/vectors.json has examples. Nothing here does I/O.
package footage

import (
	"encoding/binary"
	"errors"
	"math"

	"mirnode/internal/media/detail"
)

const (
	// Family is the name of the attachments, before their numbers.
	Family = "frame"
	// MaxFrames is how many frames a signer publishes, unless some show too little.
	MaxFrames = 6
	// leastFrames is how many frames a comparison needs.
	leastFrames = 3

	headerBytes = 10
	motionBytes = (2*motionReach + 1) * areas
)

// Frame is a parsed frame of a signed video. It must not be changed.
type Frame struct {
	seconds, length float64
	rival           float64 // from 0 to 1
	rate            float64 // frames a second
	motion          motion
	code            *detail.Code
}

var errNoFrame = errors.New("the bytes are not a frame of a video")

// Parse reads one of the attachments that [Encode] has made.
func Parse(data []byte) (*Frame, error) {
	if len(data) < headerBytes+motionBytes {
		return nil, errNoFrame
	}
	code, err := detail.Parse(data[headerBytes+motionBytes:])
	f := &Frame{
		seconds: float64(binary.BigEndian.Uint32(data)) / 1000,
		length:  float64(binary.BigEndian.Uint32(data[4:])) / 1000,
		rival:   float64(data[8]) / math.MaxUint8,
		rate:    float64(data[9]),
		motion:  make(motion, 2*motionReach+1),
		code:    code,
	}
	if err != nil || f.seconds >= f.length || f.length > MaxSeconds {
		return nil, errNoFrame
	}
	for i, value := range data[headerBytes:][:motionBytes] {
		f.motion[i/areas][i%areas] = int8(value)
	}
	return f, nil
}

// ParseAll reads the first MaxFrames attachments of a video. It leaves out any that is malformed, or
// that does not follow the one before it in the same video.
func ParseAll(attachments [][]byte) (frames []*Frame) {
	var last *Frame
	for _, data := range attachments[:min(len(attachments), MaxFrames)] {
		f, err := Parse(data)
		if err == nil && (last == nil || f.length == last.length && f.seconds > last.seconds) {
			frames = append(frames, f)
			last = f
		}
	}
	return frames
}

// bytes returns the attachment, given the frame's detail code.
func (f *Frame) bytes(code []byte) []byte {
	data := binary.BigEndian.AppendUint32(nil, uint32(1000*f.seconds+0.5))
	data = binary.BigEndian.AppendUint32(data, uint32(1000*f.length+0.5))
	data = append(data, byte(math.MaxUint8*f.rival+0.5), byte(f.rate+0.5))
	for _, step := range f.motion {
		for _, value := range step {
			data = append(data, byte(value))
		}
	}
	return append(data, code...)
}

// moment returns the moment of the signer's outline that is nearest to the frame.
func (f *Frame) moment() int { return int(f.seconds*perSecond + 0.5) }
