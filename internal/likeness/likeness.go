// Package likeness chooses the further content codes that lead from a forwarded copy to its
// original. All of them are ordinary Image-Codes of ISO 24138 with 256 bits.
//
//	           a signer publishes    a reader asks for    they match if
//	picture    Crops                 Views                one code is similar to another
//	video      Film.KeyFrames        Film.Frames          Agreeing is not zero
//
// docs/copies.md explains the method and has the measurements behind the constants here. The
// browser takes the same steps in pages/js/likeness.js, so change both together.
//
// Nothing here does I/O: package scan reads files. All functions are safe for concurrent use.
package likeness

import (
	"slices"

	"mirnode/iscc"
)

// The most codes that a signer may publish for one file, and that a reader may ask for at once.
const (
	MaxCrops  = 16
	MaxFrames = 64
	MaxAsked  = 128
)

const (
	// sameBits is the distance up to which a second code would find nothing new.
	sameBits = 4
	// enoughFrames is how many distinct frames make a match, whatever else the copy shows.
	enoughFrames = 3
)

// Agreeing returns how many distinct published frames of a video are similar to a reader's frames,
// or 0 if that is too little for a match. asked must have all of the reader's frames.
//
// Three distinct frames are a match. A shot in which little moves does not have that many, so
// fewer also match if they account for at least half of the reader's frames. One picture that two
// otherwise different videos share is not a match, however often it is published or asked for.
func Agreeing(asked, published []iscc.Code) int {
	var agreeing []iscc.Code
	found := make([]bool, len(asked))
	for _, frame := range published {
		hit := false
		for i, code := range asked {
			if code.Similar(frame) {
				found[i], hit = true, true
			}
		}
		if hit {
			agreeing = appendDistinct(agreeing, frame, keyFrameBits)
		}
	}
	missed := len(slices.DeleteFunc(found, func(hit bool) bool { return hit }))
	if len(agreeing) < enoughFrames && 2*missed > len(asked) {
		return 0
	}
	return len(agreeing)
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
