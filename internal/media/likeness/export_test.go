package likeness

import "mirnode/iscc"

// Frames returns the codes that a reader asks for, in the order of the video. It leaves out
// repeated frames and those with too little detail.
func (f *Film) Frames() []iscc.Code {
	frames, _, _ := f.Timeline()
	return frames
}
