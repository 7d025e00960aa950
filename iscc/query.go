package iscc

// MaxAsked bounds the views or the frames of a [Query].
const MaxAsked = 128

// Query has the codes of one file whose look-alikes are sought. Views and Frames are Image-Codes of
// [MaxBits], and at most one of the two lists is set.
type Query struct {
	// Whole is compared only with the codes of whole files. The zero value finds nothing.
	Whole Code
	// Views are framings of a picture. Each is compared with whole pictures, with crops and with
	// frames, and one similar code is a match.
	Views []Code
	// Frames are those of a video, in its order. They are compared with the frames of other videos,
	// and enough of them must agree.
	Frames []Code
	// Timeline says what the video shows at up to MaxAsked evenly spaced moments: a position in Frames,
	// or -1 for a frame that has no code. Seconds is the video's length. Without them, frames are still
	// found, but nothing shows how much of the video is shared.
	Timeline []int
	Seconds  float64
	// Keypoints has the words of up to MaxAsked keypoints of a picture. They find the pictures that may
	// share a part with it.
	Keypoints []uint64
	// Sound has up to MaxAsked marks of a recording's sound. They find the recordings that may share some.
	Sound []uint64
}

// First returns the code that stands for the query in an answer.
func (q *Query) First() Code {
	switch {
	case q.Whole.Bits > 0:
		return q.Whole
	case len(q.Views) > 0:
		return q.Views[0]
	case len(q.Frames) > 0:
		return q.Frames[0]
	}
	return Code{}
}

// Strings returns the canonical forms of codes.
func Strings(codes []Code) []string {
	texts := make([]string, len(codes))
	for i, code := range codes {
		texts[i] = code.String()
	}
	return texts
}
