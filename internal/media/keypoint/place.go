package keypoint

import (
	"math"
	"slices"

	"mirnode/internal/media/detail"
)

const (
	// enoughAgreeing is how many keypoints must agree on a placement.
	enoughAgreeing = 6
	// Each two of the seedPairs nearest pairs suggest a placement.
	seedPairs = 24
	// slack is how far a keypoint may lie from its place, in working pixels of the signed picture.
	slack = 0.012 * workingSide
	// Keypoints that are closer together than samePlace of those pixels count as one.
	samePlace = 8
	// mostScale bounds the scale of a placement, and its inverse.
	mostScale = 8
)

// pair is a signed keypoint and one of the reader's that has a near word.
type pair struct{ signed, asked point }

// placement puts the signed picture's point (u, v) at (across*u + x, down*v + y) of the reader's.
type placement struct {
	across, down, x, y float64
	agreeing           int
}

func (t placement) scale() float64 { return (t.across + t.down) / 2 }

// locate returns where the whole signed picture lies, in shares of the reader's picture, or of its
// mirror image. The box may reach beyond the picture.
func locate(signed, asked *Set) (box detail.Box, mirrored, found bool) {
	best := place(signed.points, asked.points)
	if other := place(signed.points, asked.mirrored()); other.agreeing > best.agreeing {
		best, mirrored = other, true
	}
	box = detail.Box{
		X: best.x / asked.width, Width: best.across * signed.width / asked.width,
		Y: best.y / asked.height, Height: best.down * signed.height / asked.height,
	}
	return box, mirrored, best.agreeing >= enoughAgreeing && best.scale() < mostScale && best.scale() > 1.0/mostScale
}

func (s *Set) mirrored() []point {
	points := slices.Clone(s.points)
	for i := range points {
		points[i].x = s.width - points[i].x
		points[i].word ^= mirrorBits
	}
	return points
}

// place returns the scale and the shift on which most pairs agree.
func place(signed, asked []point) (best placement) {
	var pairs []pair
	for _, s := range signed {
		for _, a := range asked {
			if isNear(s.word, a.word) {
				pairs = append(pairs, pair{s, a})
			}
		}
	}
	slices.SortStableFunc(pairs, func(a, b pair) int {
		return distance(a.signed.word, a.asked.word) - distance(b.signed.word, b.asked.word)
	})
	for i, first := range pairs[:min(len(pairs), seedPairs)] {
		for _, second := range pairs[:i] {
			guess := fit([]pair{first, second}, false)
			if !guess.holds(first) || !guess.holds(second) {
				continue
			}
			if agreeing := guess.supporters(pairs); len(agreeing) > max(best.agreeing, 1) {
				best = fit(agreeing, false)
			}
		}
	}
	// In a stretched copy, only a patch agrees on one scale. Two scales spread the agreement from there.
	for best.agreeing >= enoughAgreeing {
		wider := fit(best.supporters(pairs), true).supporters(pairs)
		if len(wider) <= best.agreeing {
			break
		}
		best = fit(wider, true)
	}
	return best
}

// supporters returns the pairs that agree with the placement, with one for each place.
func (t placement) supporters(pairs []pair) (found []pair) {
	for _, p := range pairs {
		beside := func(other pair) bool {
			return math.Abs(other.signed.x-p.signed.x)+math.Abs(other.signed.y-p.signed.y) < samePlace
		}
		if t.holds(p) && !slices.ContainsFunc(found, beside) {
			found = append(found, p)
		}
	}
	return found
}

// holds reports whether a pair has the expected size and position. It is false if the scale is NaN.
func (t placement) holds(p pair) bool {
	size := t.scale() * p.signed.size / p.asked.size
	x, y := t.across*p.signed.x+t.x-p.asked.x, t.down*p.signed.y+t.y-p.asked.y
	return size > 0.8 && size < 1.25 && math.Hypot(x, y) < slack*t.scale()
}

// fit returns the placement with the least squared error. Its two scales are equal unless it may stretch.
func fit(pairs []pair, stretch bool) placement {
	var x, y axis
	for _, p := range pairs {
		x.add(p.signed.x, p.asked.x, len(pairs))
		y.add(p.signed.y, p.asked.y, len(pairs))
	}
	across := (x.covariance() + y.covariance()) / (x.variance() + y.variance())
	down := across
	if stretch {
		across, down = x.covariance()/x.variance(), y.covariance()/y.variance()
	}
	return placement{across, down, x.asked - across*x.signed, y.asked - down*y.signed, len(pairs)}
}

// axis has the means that a fit needs of one coordinate.
type axis struct{ signed, asked, product, square float64 }

func (a *axis) add(signed, asked float64, count int) {
	share := 1 / float64(count)
	a.signed += share * signed
	a.asked += share * asked
	a.product += share * signed * asked
	a.square += share * signed * signed
}

func (a *axis) covariance() float64 { return a.product - a.signed*a.asked }

func (a *axis) variance() float64 { return a.square - a.signed*a.signed }
