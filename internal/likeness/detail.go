package likeness

import "image"

// detailed reports whether a thumbnail shows enough for its code to tell it from other pictures.
func detailed(thumbnail *image.Gray) bool {
	var counts histogram
	counts.add(thumbnail, thumbnail.Rect)
	_, commonest := counts.peak()
	return 2*commonest < len(thumbnail.Pix)
}
