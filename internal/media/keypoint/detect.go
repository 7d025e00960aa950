package keypoint

import (
	"image"
	"math"
	"slices"
	"sync"
)

// Blobs are the extremes of differences of Gaussians, as in Lowe's "Distinctive Image Features from
// Scale-Invariant Keypoints" (2004). Copies are rarely turned, so a blob has no orientation.

const (
	// smallestSide is the least width and height of a picture, and of an octave, in pixels.
	smallestSide = 20
	// An octave's first level is blurred by firstSigma pixels, and three levels double the blur.
	firstSigma, levelRatio = 1.3, 1.259921
	// A patch reaches so many sizes from its blob's centre, and has patchSide samples on each side.
	patchReach, patchSide = 4.0, 20
	// A chosen blob multiplies the strength of those within crowdingPixels by crowdingFactor.
	crowdingPixels, crowdingFactor = 30.0, 0.75
)

// blob is a keypoint that has no word yet.
type blob struct {
	point
	strength float64
	level    *plane  // from which its patch is read
	step     float64 // working pixels for each pixel of that level
}

// octave has one size of the picture with increasing blur, and the differences between those levels.
type octave struct {
	levels      [6]plane
	differences [5][]float32
	step        float64 // as in blob
}

// detect returns an empty set of the picture's shape, and all blobs whose patches lie mostly inside.
func detect(picture *image.Gray) (set *Set, blobs []blob) {
	width, height := float64(picture.Rect.Dx()), float64(picture.Rect.Dy())
	if min(width, height) < smallestSide || max(width, height) >= mostAspect*min(width, height) {
		return newSet(1), nil
	}
	set = newSet(width / height)
	factor := max(int(width/set.width), 1)
	scale := width / set.width / float64(factor)
	// The pixels already have a blur of about half their width.
	grey := planeOf(picture, factor).sampled(scale, math.Sqrt(max(firstSigma*firstSigma*scale*scale-0.25, 0.25)))
	for step := 1.0; min(grey.width, grey.height) >= smallestSide; step *= 2 {
		o := newOctave(grey, step)
		blobs = o.appendBlobs(blobs)
		grey = o.levels[2].sampled(2, blurAfter(2))
	}
	return set, slices.DeleteFunc(blobs, func(b blob) bool {
		return min(b.x, b.y, set.width-b.x, set.height-b.y) <= 0.8*patchReach*b.size
	})
}

func sigmaOf(level float64) float64 { return firstSigma * math.Pow(levelRatio, level) }

// blurAfter returns the blur that turns a level into the next one.
func blurAfter(level int) float64 {
	return sigmaOf(float64(level)) * math.Sqrt(levelRatio*levelRatio-1)
}

func newOctave(grey plane, step float64) *octave {
	o := &octave{step: step}
	o.levels[0] = grey
	for i := range o.differences {
		o.levels[i+1] = o.levels[i].sampled(1, blurAfter(i))
		difference := slices.Clone(o.levels[i].values)
		for at, value := range o.levels[i+1].values {
			difference[at] -= value
		}
		o.differences[i] = difference
	}
	return o
}

func (o *octave) appendBlobs(blobs []blob) []blob {
	width := o.levels[0].width
	for level := 1; level <= 3; level++ {
		d := o.differences[level]
		for at := width + 1; at < len(d)-width-1; at++ {
			square := d[at] * d[at]
			standsOut := square >= 0.5 && d[at]*d[at-1] <= square && d[at]*d[at+1] <= square
			if !standsOut || !o.isExtreme(level, at) {
				continue
			}
			if b, ok := o.blobAt(level, at); ok {
				blobs = append(blobs, b)
			}
		}
	}
	return blobs
}

// isExtreme reports whether none of a value's 26 neighbours in position and scale goes beyond it.
func (o *octave) isExtreme(level, at int) bool {
	value, width := o.differences[level][at], o.levels[0].width
	for _, d := range o.differences[level-1 : level+2] {
		for i := range 9 {
			if value*d[at+(i/3-1)*width+i%3-1] > value*value {
				return false
			}
		}
	}
	return true
}

// blobAt locates an extreme between the samples. It refuses one on an edge, along which it would slide.
func (o *octave) blobAt(level, at int) (b blob, ok bool) {
	width := o.levels[0].width
	d := func(right, down int) float64 { return float64(o.differences[level][at+down*width+right]) }
	value := d(0, 0)
	dx, dy := (d(1, 0)-d(-1, 0))/2, (d(0, 1)-d(0, -1))/2
	xx, yy := d(1, 0)+d(-1, 0)-2*value, d(0, 1)+d(0, -1)-2*value
	xy := (d(1, 1) + d(-1, -1) - d(-1, 1) - d(1, -1)) / 4
	determinant, squaredTrace := xx*yy-xy*xy, (xx+yy)*(xx+yy)
	finer, coarser := float64(o.differences[level-1][at]), float64(o.differences[level+1][at])
	bend := finer + coarser - 2*value
	if 12*determinant <= squaredTrace || bend == 0 {
		return b, false
	}
	b = blob{level: &o.levels[level-1], step: o.step}
	b.x = (float64(at%width) + 0.5 - (yy*dx-xy*dy)/determinant) * o.step
	b.y = (float64(at/width) + 0.5 - (xx*dy-xy*dx)/determinant) * o.step
	b.size = sigmaOf(float64(level)+(finer-coarser)/(2*bend)) * o.step
	b.strength = math.Sqrt(value * value * determinant / squaredTrace * b.size)
	return b, true
}

// choose returns strong blobs that are spread over the picture, so that lettering does not get all the
// places. With distinct, it leaves out repeated shapes. It overwrites blobs.
func choose(blobs []blob, count int, distinct bool) (chosen []point) {
	for len(chosen) < count && len(blobs) > 0 {
		best := 0
		for i := range blobs {
			if blobs[i].strength > blobs[best].strength {
				best = i
			}
		}
		p := blobs[best].described()
		blobs = slices.Delete(blobs, best, best+1)
		if distinct && repeats(chosen, p.word) {
			continue
		}
		chosen = append(chosen, p)
		for i := range blobs {
			if x, y := blobs[i].x-p.x, blobs[i].y-p.y; x*x+y*y < crowdingPixels*crowdingPixels {
				blobs[i].strength *= crowdingFactor
			}
		}
	}
	return chosen
}

var cosines = sync.OnceValue(func() *[8][patchSide]float64 {
	var table [8][patchSide]float64
	for frequency := range table {
		for i := range patchSide {
			table[frequency][i] = math.Cos(math.Pi * float64(frequency) * (float64(i) + 0.5) / patchSide)
		}
	}
	return &table
})

// described returns the keypoint with its word: the signs of its patch's lowest 8 by 8 frequencies.
func (b *blob) described() point {
	offset := func(i int) float64 { return (float64(2*i+1)/patchSide - 1) * patchReach * b.size }
	cosine := cosines()
	var rows [8][patchSide]float64
	for y := range patchSide {
		for x := range patchSide {
			grey := b.level.at((b.x+offset(x))/b.step, (b.y+offset(y))/b.step)
			for frequency := range rows {
				rows[frequency][y] += grey * cosine[frequency][x]
			}
		}
	}
	p := b.point
	for bit := range 64 {
		sum := 0.0
		for y, value := range &rows[bit%8] {
			sum += value * cosine[bit/8][y]
		}
		if sum > 0 {
			p.word |= 1 << bit
		}
	}
	return p
}
