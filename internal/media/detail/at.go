package detail

import "image"

// CompareAt is [Code.Compare] for a caller that knows roughly where the whole signed picture lies. The
// box is in shares of the copy, or of its mirror image if mirrored is set, and may reach beyond it.
func (c *Code) CompareAt(picture *image.Gray, box Box, mirrored bool) Result {
	box = box.scaled(float64(picture.Rect.Dx()), float64(picture.Rect.Dy()))
	across, down := box.Width/float64(c.columns+1), box.Height/float64(c.rows+1)
	shortest := float64(min(picture.Rect.Dx(), picture.Rect.Dy()))
	square := across < 1.5*down && down < 1.5*across
	if across < leastPixels || across > shortest || !square || len(c.probes()) < leastDetail {
		return Result{Outcome: Unknown}
	}
	factor := reduction(across)
	grey := planeOf(picture, factor)
	facing := grey
	if mirrored {
		facing = grey.mirrored()
	}
	frame := c.align(facing, c.frameIn(box).scaled(1/float64(factor), 1/float64(factor)), true).frame
	width, height := float64(grey.width), float64(grey.height)
	best := c.refine(grey, guess{frame: frame.scaled(1/width, 1/height), mirrored: mirrored})
	best.enlarge(picture, factor)
	return c.judge(best, inPicture)
}

// frameIn returns the part of the signed picture's box that has cells.
func (g grid) frameIn(box Box) Box {
	across, down := box.Width/float64(g.columns+1), box.Height/float64(g.rows+1)
	return Box{box.X + across/2, box.Y + down/2, box.Width - across, box.Height - down}
}
