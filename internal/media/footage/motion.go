package footage

import (
	"image"
	"math"
	"slices"
)

const (
	areasAcross = 5
	areas       = areasAcross * areasAcross
	// motionReach is how many moments of motion are published on each side of a frame.
	motionReach = perSecond
)

// motion says for each moment how much brighter each area is a moment later than a moment earlier.
// The scale is logarithmic, so that a cut does not drown a nod. A logo or a tint hardly changes it.
type motion [][areas]int8

// motionIn returns the motion of the whole video within a box.
func (o *Outline) motionIn(box image.Rectangle) motion {
	const steps, unit = 16, 0.5 // unit is in grey levels
	across, down := overlaps(box.Min.X, box.Dx()), overlaps(box.Min.Y, box.Dy())
	m := make(motion, len(o.moments))
	for moment := 1; moment < len(m)-1; moment++ {
		before, after := o.moments[moment-1], o.moments[moment+1]
		for area := range areas {
			change := 0.0
			for _, row := range down[area/areasAcross] {
				for _, column := range across[area%areasAcross] {
					tile := row.tile*tiles + column.tile
					change += row.share * column.share * float64(int(after[tile])-int(before[tile]))
				}
			}
			m[moment][area] = int8(math.Round(steps * math.Asinh(change/unit)))
		}
	}
	return m
}

// overlap is the share of an area's width or height that lies in one column or row of tiles.
type overlap struct {
	tile  int
	share float64
}

// overlaps divides a range of pixels into areas.
func overlaps(start, length int) (all [areasAcross][]overlap) {
	size := float64(length) / areasAcross / tileSide
	for area := range all {
		from := float64(start)/tileSide + float64(area)*size
		for tile := range tiles {
			if shared := min(from+size, float64(tile+1)) - max(from, float64(tile)); shared > 0 {
				all[area] = append(all[area], overlap{tile, shared / size})
			}
		}
	}
	return all
}

func (m motion) mirrored() motion {
	m = slices.Clone(m)
	for moment := range m {
		for row := range slices.Chunk(m[moment][:], areasAcross) {
			slices.Reverse(row)
		}
	}
	return m
}

// around returns the motion that is published with a frame. It is zero beyond the video's ends.
func (m motion) around(moment int) motion {
	part := make(motion, 2*motionReach+1)
	copy(part[max(motionReach-moment, 0):], m[max(moment-motionReach, 0):])
	return part
}

// fits returns how well a frame's motion agrees with the video's around each moment, from -1 to 1, if
// the video takes stretch times as long. Two pictures that both stand still agree.
func (m motion) fits(f *Frame, stretch float64) []float64 {
	const stillness = 4 * areas // the energy that noise alone gives to a step
	energies := make([]int, len(m))
	for moment := range m {
		energies[moment] = product(&m[moment], &m[moment])
	}
	sums := make([]struct{ both, signed, own int }, len(m))
	for i := range f.motion {
		step := i - motionReach
		if at := f.moment() + step; at < 1 || at >= int(f.length*perSecond)-1 {
			continue
		}
		energy := product(&f.motion[i], &f.motion[i])
		shift := int(math.Floor(float64(step)*stretch + 0.5))
		for moment := max(1-shift, 0); moment < min(len(m)-1-shift, len(m)); moment++ {
			sums[moment].both += stillness + product(&f.motion[i], &m[moment+shift])
			sums[moment].signed += stillness + energy
			sums[moment].own += stillness + energies[moment+shift]
		}
	}
	fits := make([]float64, len(m))
	for moment, sum := range sums {
		fits[moment] = float64(sum.both) / max(math.Sqrt(float64(sum.signed)*float64(sum.own)), 1)
	}
	return fits
}

func product(a, b *[areas]int8) (sum int) {
	for i := range a {
		sum += int(a[i]) * int(b[i])
	}
	return sum
}
