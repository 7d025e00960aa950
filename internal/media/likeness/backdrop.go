package likeness

import "image"

// This file finds a picture or a video in the middle of its own blurred enlargement, as stories show it.

const (
	// A pixel is rough if it is this far from the mean of its two neighbours, twice over. A video
	// is compressed harder, which roughens its backdrop too.
	roughInPictures, roughInVideos = 5, 12
	// Up to mostRough of a backdrop's pixels are rough, and the picture's edges add at least leastEdge.
	mostRough, leastEdge = 0.08, 0.2
	// A backdrop takes this share of the width or the height. The outer blocks of a poor JPEG take less.
	narrowest = 0.2
	// A margin that is thinner than this share of its axis is no part of a backdrop.
	thinnest = 0.035
	// Scaling smears an edge over edgeLines, and compression ripples through a block of blockLines before it.
	edgeLines, blockLines = 3, 8
)

// withinBackdrop returns the part of some frames that lies inside a smooth backdrop, which is about
// equally wide on opposite sides. It returns their bounds if there is none. The frames begin at 0, 0.
func withinBackdrop(frames []*image.Gray) image.Rectangle {
	size := frames[0].Rect.Size()
	rows := func(left, right int) (top, bottom int) {
		return backdropWidths(frames, size.Y, size.X-left-right, func(frame *image.Gray, y, x int) int {
			return int(frame.Pix[y*frame.Stride+left+x])
		})
	}
	top, bottom := rows(0, 0)
	left, right := backdropWidths(frames, size.X, size.Y-top-bottom, func(frame *image.Gray, x, y int) int {
		return int(frame.Pix[(top+y)*frame.Stride+x])
	})
	if left > 0 { // the edges of a narrow picture are only a small part of a whole row
		top, bottom = rows(left, right)
	}
	if float64(top+bottom) < narrowest*float64(size.Y) && float64(left+right) < narrowest*float64(size.X) {
		return frames[0].Rect
	}
	return image.Rect(left, top, size.X-right, size.Y-bottom)
}

// linePair describes the two lines at one distance from the ends of an axis.
type linePair struct {
	rough float64    // the share of their pixels
	steps [2]float64 // the mean difference of each from the line outside it
}

// backdropWidths returns how many of the lines at either end belong to a backdrop. at returns a pixel
// of a line, which has a length.
func backdropWidths(
	frames []*image.Gray, lines, length int, at func(frame *image.Gray, line, i int) int,
) (first, last int) {
	roughLevels := roughInPictures
	if len(frames) > 1 {
		roughLevels = roughInVideos
	}
	measure := func(distance int) (p linePair) {
		pixels, rough := float64(length*len(frames)), 0
		for end, inwards := range []int{1, -1} {
			line, step := end*(lines-1)+inwards*distance, 0
			for _, frame := range frames {
				for i := range length {
					outer, here, inner := at(frame, line-inwards, i), at(frame, line, i), at(frame, line+inwards, i)
					if bend := outer - 2*here + inner; max(bend, -bend) >= roughLevels {
						rough++
					}
					step += max(here-outer, outer-here)
				}
			}
			p.steps[end] = float64(step) / pixels
		}
		p.rough = float64(rough) / (2 * pixels)
		return p
	}
	seen, best, bestEdge, outside := []linePair{{}}, 0, leastEdge, 0.0
	for distance := 1; distance < lines*2/5; distance++ {
		if seen = append(seen, measure(distance)); distance < 2*edgeLines {
			continue
		}
		if outside += seen[distance-edgeLines].rough; outside > mostRough*float64(distance) {
			break
		}
		if edge := seen[distance].rough - seen[distance-edgeLines].rough; edge > bestEdge {
			best, bestEdge = distance, edge
		}
	}
	if float64(best) <= thinnest*float64(lines) {
		return 0, 0
	}
	for len(seen) < min(best+blockLines, lines/2) {
		seen = append(seen, measure(len(seen)))
	}
	sharpest := func(end int) int {
		found := best - edgeLines + 1
		for distance := found; distance < min(best+blockLines, len(seen)); distance++ {
			if seen[distance].steps[end] > seen[found].steps[end] {
				found = distance
			}
		}
		return found
	}
	return sharpest(0), sharpest(1)
}

// nearlySame reports whether no edge of two boxes is more than two pixels apart.
func nearlySame(a, b image.Rectangle) bool { return a.In(b.Inset(-2)) && b.In(a.Inset(-2)) }
