package likeness

import (
	"image"
	"slices"
)

const (
	// shadeTolerance is how far compression moves the grey values of a plain area.
	shadeTolerance = 3
	// anyShade stands for the commonest shade of each row or column, as the background's shade.
	anyShade = -1
	// A framing must cover at least 1/smallestFraming of the picture, so that a logo is not one.
	smallestFraming = 10
)

// plainPercents are the shares of a row or column that must have the background's shade for the
// line to count as background. The first keeps a night sky next to a black bar. The second cuts off
// buttons and captions that touch the picture.
var plainPercents = []int{97, 60}

// framings returns up to seven guesses at where the picture proper lies: between bars, inside the
// interface of an app, or on a blurred backdrop. Each guess assumes another background.
func framings(picture *image.Gray) (boxes []image.Rectangle) {
	plainIn := plainCounter(picture)
	for shade := range len(plainCounts{}) {
		for _, percent := range plainPercents {
			box := content(picture.Rect, func(line image.Rectangle) bool {
				return 100*plainIn(line)[shade] < percent*line.Dx()*line.Dy()
			})
			large := smallestFraming*box.Dx()*box.Dy() >= picture.Rect.Dx()*picture.Rect.Dy()
			if large && box != picture.Rect && !slices.Contains(boxes, box) {
				boxes = append(boxes, box)
			}
		}
	}
	box := withinBackdrop([]*image.Gray{picture})
	known := func(other image.Rectangle) bool { return nearlySame(box, other) }
	if box != picture.Rect && !slices.ContainsFunc(boxes, known) {
		boxes = slices.Insert(boxes, 0, box)
	}
	return boxes
}

// plainCounts says how many pixels of a line have the picture's commonest shade, its second
// commonest shade, and the line's own commonest shade.
type plainCounts [3]int

// plainCounter returns a function that counts each line only once, since most guesses try the same lines.
func plainCounter(picture *image.Gray) func(line image.Rectangle) plainCounts {
	first, second, _ := commonestShades(picture, picture.Rect)
	known := make(map[image.Rectangle]plainCounts, picture.Rect.Dx()+picture.Rect.Dy())
	return func(line image.Rectangle) plainCounts {
		plain, ok := known[line]
		if !ok {
			var counts histogram
			counts.add(picture, line)
			_, own := counts.peak()
			plain = plainCounts{counts.near(first), counts.near(second), own}
			known[line] = plain
		}
		return plain
	}
}

// commonestShades returns the two commonest shades in a box that are clearly apart, and how many
// pixels are near either of them.
func commonestShades(picture *image.Gray, box image.Rectangle) (first, second, covered int) {
	var counts histogram
	counts.add(picture, box)
	first, nearFirst := counts.peak()
	clear(counts[max(first-2*shadeTolerance, 0):min(first+2*shadeTolerance+1, len(counts))])
	second, nearSecond := counts.peak()
	return first, second, nearFirst + nearSecond
}

// background describes a plain row, column or tile: at least percent of its pixels have the shade.
type background struct{ shade, percent int }

func (b background) fills(picture *image.Gray, area image.Rectangle) bool {
	needed := b.percent * area.Dx() * area.Dy()
	var counts histogram
	counts.add(picture, area)
	if b.shade == anyShade {
		b.shade, _ = counts.peak()
	}
	return 100*counts.near(b.shade) >= needed
}

// content returns the largest block within a box whose rows and columns all show something. A second
// round finds a picture inside a chat bubble, whose rows look plain only once the wallpaper is gone.
func content(box image.Rectangle, shows func(line image.Rectangle) bool) image.Rectangle {
	for range 2 {
		box.Min.Y, box.Max.Y = longestRun(box.Min.Y, box.Max.Y, func(y int) bool {
			return shows(image.Rect(box.Min.X, y, box.Max.X, y+1))
		})
		box.Min.X, box.Max.X = longestRun(box.Min.X, box.Max.X, func(x int) bool {
			return shows(image.Rect(x, box.Min.Y, x+1, box.Max.Y))
		})
	}
	return box
}

// longestRun returns the longest range within from and to in which inside is always true.
func longestRun(from, to int, inside func(int) bool) (first, end int) {
	first, end = from, from
	for start, i := from, from; i < to; i++ {
		if !inside(i) {
			start = i + 1
		} else if i+1-start > end-first {
			first, end = start, i+1
		}
	}
	return first, end
}

// histogram counts pixels by their grey value.
type histogram [256]int

func (h *histogram) add(picture *image.Gray, box image.Rectangle) {
	if box.Dx() == 1 { // a column, for which a loop over each row would cost more than the counting
		first := picture.PixOffset(box.Min.X, box.Min.Y)
		for y := range box.Dy() {
			h[picture.Pix[first+y*picture.Stride]]++
		}
		return
	}
	for y := box.Min.Y; y < box.Max.Y; y++ {
		for _, value := range picture.Pix[picture.PixOffset(box.Min.X, y):][:box.Dx()] {
			h[value]++
		}
	}
}

// near counts the pixels within shadeTolerance of a shade.
func (h *histogram) near(shade int) (count int) {
	for _, n := range h[max(shade-shadeTolerance, 0):min(shade+shadeTolerance+1, len(h))] {
		count += n
	}
	return count
}

// peak returns the commonest shade, and how many pixels are near it.
func (h *histogram) peak() (shade, count int) {
	shade = slices.Index(h[:], slices.Max(h[:]))
	return shade, h.near(shade)
}
