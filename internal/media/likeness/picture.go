package likeness

import (
	"errors"
	"image"

	"mirnode/iscc"
)

// A code survives a shift of about 1.5 % of the picture. Signer and reader both cut windows, so
// that for any crop of up to 10 % one window of each shows nearly the same part of the original.
var (
	signerMargins = []margins{{0.03, 0.085}, {0.085, 0.03}}
	readerMargins = []margins{{0, 0.03}, {0.03, 0}}
	// Those windows find a cropped copy, and these bring it near enough for a strong match. Each view
	// costs a search, so they are cut only from the entire picture, and are not mirrored.
	closerMargins = []margins{{0, 0.03}, {0.03, 0}, {0.02, 0.065}, {0.065, 0.02}}
)

// ErrBlank explains why a file whose own code is blank gets no content code.
var ErrBlank = errors.New("it shows too little detail to tell it from other files")

// OwnCode returns the Image-Code of a picture that is upright and has no plain border.
func OwnCode(picture *image.Gray) iscc.Code { return iscc.OfPixels(whole(picture)) }

// Crops returns the codes that a signer publishes beside a picture's own: four inner windows, and
// the picture without its bars or interface if it has any. There are at most 16, and none if
// the picture has too little detail.
func Crops(picture *image.Gray) []iscc.Code { return cropsOf(subjects(picture)) }

func cropsOf(entire *image.Gray, parts []*image.Gray) (codes []iscc.Code) {
	var crops []normalised
	if entire != nil {
		crops = windows(entire, signerMargins)
	}
	for _, part := range parts {
		crops = append(crops, whole(part))
	}
	for _, crop := range crops {
		codes = appendDistinct(codes, iscc.OfPixels(crop), sameBits)
	}
	return codes
}

// Views returns the codes that a reader tries beside a picture's own: the picture without bars or
// an interface, its inner windows, and mirror images. There are fewer than MaxAsked, and
// none if the picture has too little detail.
func Views(picture *image.Gray) []iscc.Code { return viewsOf(subjects(picture)) }

func viewsOf(entire *image.Gray, parts []*image.Gray) (codes []iscc.Code) {
	if entire != nil {
		parts = append(parts, entire)
	}
	var views []normalised
	for _, part := range parts {
		views = append(views, whole(part))
	}
	if len(parts) > 0 {
		views = append(views, windows(parts[0], readerMargins)...)
	}
	if entire != nil && len(parts) > 1 {
		views = append(views, windows(entire, readerMargins)...)
	}
	for _, view := range views {
		codes = appendDistinct(codes, iscc.OfPixels(view), sameBits)
		codes = appendDistinct(codes, iscc.OfPixels(mirrored(view)), sameBits)
	}
	if entire != nil {
		for _, view := range windows(entire, closerMargins) {
			codes = appendDistinct(codes, iscc.OfPixels(view), sameBits)
		}
	}
	return codes
}

// AllCodes returns a picture's own code, its Crops and its Views, in about the time that one of
// those takes.
func AllCodes(picture *image.Gray) (own iscc.Code, crops, views []iscc.Code) {
	entire, parts := subjects(picture)
	return OwnCode(picture), cropsOf(entire, parts), viewsOf(entire, parts)
}

// subjects returns thumbnails of the entire picture and of its framings. It leaves out those with
// too little detail, so entire may be nil.
func subjects(picture *image.Gray) (entire *image.Gray, parts []*image.Gray) {
	picture = reduce(picture)
	for _, box := range framings(picture) {
		if photographic(picture, box) {
			parts = append(parts, thumbnail(picture, box))
		}
	}
	if photographic(picture, picture.Rect) {
		entire = thumbnail(picture, picture.Rect)
	}
	return entire, parts
}
