// Package likeness chooses the further content codes that lead from a forwarded copy to its
// original. All of them are ordinary Image-Codes of ISO 24138 with 256 bits.
//
//	           a signer publishes    a reader asks for    they match if
//	picture    Crops                 Views                one code is similar to another
//	document   DocumentCrops         AppendDocumentViews  the same, but never strongly
//	video      Film.KeyFrames        Film.Frames          Agreeing is not zero
//
// [GradeOf] then says whether a match is strong enough for a headline.
//
// docs/spec/matching.md explains the method, and docs/design/measurements.md has the figures.
// The browser takes the same steps in api/pages/js/likeness.js, so change both together.
//
// Nothing here does I/O: package scan reads files. All functions are safe for concurrent use.
package likeness

import (
	"slices"

	"mirnode/iscc"
)

// The most codes that a signer may publish for one file, and that a reader may ask for at once.
const (
	MaxFrames = 64
	MaxAsked  = 128
)

const (
	// sameBits is the distance up to which a second code would find nothing new.
	sameBits = 4
	// enoughFrames is how many distinct frames make a match, whatever else the copy shows.
	enoughFrames = 3
)

// Agreeing returns how many distinct frames a reader's video and a published video have in common,
// or 0 if that is too little for a match. asked must have all of the reader's frames.
//
// Three distinct frames are a match. A shot in which little moves does not have that many, so
// fewer also match if they account for at least half of the reader's frames. One picture that two
// otherwise different videos share is not a match, however often the signer publishes it.
func Agreeing(asked, published []iscc.Code) int {
	ofPublished, _ := distinctHits(published, func(frame iscc.Code) bool {
		return slices.ContainsFunc(asked, func(code iscc.Code) bool { return code.Similar(frame) })
	})
	ofAsked, found := distinctHits(asked, func(code iscc.Code) bool {
		return slices.ContainsFunc(published, code.Similar)
	})
	frames := min(ofPublished, ofAsked)
	if frames < enoughFrames && 2*found < len(asked) {
		return 0
	}
	return frames
}

// distinctHits counts the frames for which hit is true: the distinct ones, and all of them.
func distinctHits(frames []iscc.Code, hit func(iscc.Code) bool) (distinct, all int) {
	var list []iscc.Code
	for _, frame := range frames {
		if hit(frame) {
			list = appendDistinct(list, frame, keyFrameBits)
			all++
		}
	}
	return len(list), all
}

// isNew reports whether a code says something, and is more than so many bits from all in a list.
func isNew(list []iscc.Code, code iscc.Code, bits int) bool {
	near := func(other iscc.Code) bool { return code.Distance(other) <= bits }
	return code.Bits != 0 && !code.Blank() && !slices.ContainsFunc(list, near)
}

// appendDistinct appends a code if it is new to the list.
func appendDistinct(list []iscc.Code, code iscc.Code, bits int) []iscc.Code {
	if !isNew(list, code, bits) {
		return list
	}
	return append(list, code)
}
