package keypoint

import (
	"image"

	"mirnode/internal/media/detail"
)

// Caveat says why the outcome of a comparison shows less than it usually does.
type Caveat string

// The caveats, which client.Comparison spells in the same way.
const (
	// Cropped means that no difference was found, but that the copy lacks a part of the signed picture.
	// That part may be just what a forger has added to a genuine photograph.
	Cropped Caveat = "cropped"
	// SharedPart means that the two pictures have a part in common, and nothing more is known.
	SharedPart Caveat = "shared-part"
	// Unconfirmed means that the content codes are similar, but the keypoints do not agree.
	Unconfirmed Caveat = "unconfirmed"
)

const (
	// mostCutOff is the share of the signed picture that a whole copy may lack at any edge. It allows for
	// rounding, which costs plain copies up to 0.2 %, but not for a forger's caption bar.
	mostCutOff = 0.01
	// leastCover is the share of the signed picture that a crop must show.
	leastCover = 0.5
)

// Result is what a reader has found out about one signed picture.
type Result struct {
	detail.Result
	Caveat Caveat `json:"caveat,omitzero"`
}

// Comparison returns the result as a value of client.Comparison: the caveat, or else the outcome.
func (r Result) Comparison() string {
	if r.Caveat != "" {
		return string(r.Caveat)
	}
	return string(r.Outcome)
}

// Copy is a reader's picture with its keypoints. It is safe for concurrent use.
type Copy struct {
	picture *image.Gray
	set     *Set
}

// NewCopy finds the keypoints of a picture, which must have its borders and must not change afterwards.
func NewCopy(picture *image.Gray) *Copy {
	set, blobs := detect(picture)
	set.points = choose(blobs, mostAsked, false)
	return &Copy{picture, set}
}

// Words returns what the reader sends to a node. A tiny, very long or blank picture has none.
func (c *Copy) Words() []uint64 { return c.set.words() }

// Compare compares the copy with a signed picture. signed is nil if that has no keypoints. alike says
// that the content codes of the two are similar; without that, a copy that differs only shares a part.
func (c *Copy) Compare(code *detail.Code, signed *Set, alike bool) Result {
	placed, agree := c.compareInPlace(code, signed)
	if !alike || placed.Outcome == detail.NoDifference {
		return byCover(placed)
	}
	searched := code.Compare(c.picture)
	switch {
	case searched.Outcome == detail.NoDifference:
		return byCover(searched)
	case signed != nil && !agree && searched.Outcome != detail.Layout:
		return Result{detail.Result{Outcome: detail.Unknown}, Unconfirmed}
	case searched.Outcome != detail.Different && placed.Outcome == detail.Different:
		return byCover(placed)
	}
	return Result{Result: searched}
}

// compareInPlace compares the detail code where the keypoints agree, and reports whether they do.
func (c *Copy) compareInPlace(code *detail.Code, signed *Set) (_ detail.Result, agree bool) {
	if signed != nil {
		if box, mirrored, found := locate(signed, c.set); found {
			return code.CompareAt(c.picture, box, mirrored), true
		}
	}
	return detail.Result{Outcome: detail.Unknown}, false
}

// byCover adds the caveat for a copy that does not show all of the signed picture unchanged.
func byCover(r detail.Result) Result {
	switch unchanged := r.Outcome == detail.NoDifference; {
	case r.Outcome == detail.Different, unchanged && r.Covered < leastCover:
		return Result{r, SharedPart}
	case unchanged && r.CutOff > mostCutOff:
		return Result{r, Cropped}
	}
	return Result{Result: r}
}
