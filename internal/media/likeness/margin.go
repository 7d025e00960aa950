package likeness

import (
	"image"
	"slices"

	"mirnode/iscc"
)

// ISO 24138 cuts off a border only where it is exactly plain, so the faint specks of a JPEG can give a
// letter a very different code. A photograph has its framings to fall back on. A document instead gets
// the code of what lies inside its margins, whatever specks those have.
//
// That code is made of the negative. It would otherwise be close to the picture's own code, and nodes
// take two agreeing codes for a strong match, which two letters on one letterhead must never be.

// MaxDocumentViews is the most views that a reader has of a document. A photograph has many more.
const MaxDocumentViews = 2

const (
	// readerContrast is how many grey levels a speck in a margin may differ from the paper.
	readerContrast = 48
	// Two views that are more than apartBits apart cannot make a strong match with a single code. With a
	// record of several similar codes, that takes farApartBits.
	apartBits    = agreeingBits + 4*(MostDoubt-unsupportedDoubt+1)
	farApartBits = agreeingBits + 4*(MostDoubt+1)
	// negativeBits is the distance beyond which one code is taken for the negative of another.
	negativeBits = 192
)

// signerContrasts lie around readerContrast, because a thin or pale line may count as ink in one copy
// and as a speck in another.
var signerContrasts = []int{readerContrast, readerContrast / 2, 2 * readerContrast}

// DocumentCrops returns up to three codes for the signer of a picture that has no [Crops]. The picture
// must still have its border.
func DocumentCrops(picture *image.Gray) (codes []iscc.Code) {
	for _, contrast := range signerContrasts {
		if pixels, ok := insideMargins(picture, contrast); ok {
			codes = appendDistinct(codes, iscc.OfPixels(negative(pixels)), sameBits)
		}
	}
	return codes
}

// AppendDocumentViews adds the view that finds [DocumentCrops] to a picture's [Views]. If there are no
// others, it also adds one that finds the own code of a clean original, unless the picture's own code is
// close to that view. The picture must still have its border.
func AppendDocumentViews(views []iscc.Code, own iscc.Code, picture *image.Gray) []iscc.Code {
	pixels, ok := insideMargins(picture, readerContrast)
	if !ok {
		return views
	}
	if positive := iscc.OfPixels(pixels); len(views) == 0 && isNew([]iscc.Code{own}, positive, apartBits) {
		views = append(views, positive)
	}
	if code := iscc.OfPixels(negative(pixels)); isNew([]iscc.Code{own}, code, farApartBits) {
		views = append(views, code)
	}
	return views
}

// insideMargins normalises the smallest box around all pixels that differ from the paper by more than
// a contrast. It reports false if that box has only an icon or a word.
func insideMargins(picture *image.Gray, contrast int) (_ normalised, ok bool) {
	bounds := picture.Rect
	if min(bounds.Dx(), bounds.Dy()) < smallestSide {
		return normalised{}, false
	}
	paper := paperShade(picture)
	isInk := func(value byte) bool { return max(int(value)-paper, paper-int(value)) > contrast }
	var box image.Rectangle
	for y := range bounds.Dy() {
		row := picture.Pix[y*picture.Stride:][:bounds.Dx()]
		end := len(row)
		for end > 0 && !isInk(row[end-1]) {
			end--
		}
		if end > 0 {
			box = box.Union(image.Rect(slices.IndexFunc(row, isInk), y, end, y+1))
		}
	}
	if max(box.Dx(), box.Dy()) < smallestSide {
		return normalised{}, false
	}
	return whole(partOf(picture, box.Add(bounds.Min))), true
}

// paperShade returns the median of the pixels along a picture's four edges.
func paperShade(picture *image.Gray) int {
	width, height := picture.Rect.Dx(), picture.Rect.Dy()
	edges := slices.Concat(picture.Pix[:width], picture.Pix[(height-1)*picture.Stride:][:width])
	for y := range height {
		edges = append(edges, picture.Pix[y*picture.Stride], picture.Pix[y*picture.Stride+width-1])
	}
	slices.Sort(edges)
	return int(edges[len(edges)/2])
}

func negative(pixels normalised) normalised {
	for i, value := range pixels {
		pixels[i] = 255 - value
	}
	return pixels
}
