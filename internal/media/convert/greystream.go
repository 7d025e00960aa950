package convert

import (
	"bytes"
	"fmt"
	"image"
)

// greyFormat is ffmpeg's name for what a greyStream reads.
const greyFormat = "yuv4mpegpipe"

// greyStream cuts ffmpeg's output into grey frames. The stream has a line with their size, and then a
// line and the pixels for each frame.
type greyStream struct {
	take   func(*image.Gray) // the frame is only valid until it returns
	count  int               // of the frames that were taken
	aspect float64           // width / height, as a player shows it

	line    []byte
	frame   *image.Gray
	missing []byte // the part of the frame that comes next; empty within a line
}

// Write implements io.Writer.
func (s *greyStream) Write(p []byte) (int, error) {
	for rest := p; len(rest) > 0; {
		if len(s.missing) > 0 {
			rest = rest[s.fill(rest):]
			continue
		}
		text, after, complete := bytes.Cut(rest, []byte("\n"))
		s.line = append(s.line, text...)
		rest = after
		if !complete {
			break
		}
		if err := s.endLine(); err != nil {
			return 0, err
		}
	}
	return len(p), nil
}

// fill adds pixels to the current frame, and returns how many it has used.
func (s *greyStream) fill(pixels []byte) int {
	n := copy(s.missing, pixels)
	if s.missing = s.missing[n:]; len(s.missing) == 0 {
		s.take(s.frame)
		s.count++
	}
	return n
}

func (s *greyStream) endLine() error {
	line := string(s.line)
	s.line = s.line[:0]
	if s.frame != nil {
		s.missing = s.frame.Pix
		return nil
	}
	var width, height, across, down int
	var rate, interlacing string
	_, err := fmt.Sscanf(line, "YUV4MPEG2 W%d H%d F%s I%s A%d:%d", &width, &height, &rate, &interlacing, &across, &down)
	if err != nil {
		return fmt.Errorf("its output has the unexpected header %q", line)
	}
	s.frame = image.NewGray(image.Rect(0, 0, width, height))
	s.aspect = float64(width) * float64(max(across, 1)) / float64(height) / float64(max(down, 1))
	return nil
}
