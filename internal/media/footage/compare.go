package footage

import (
	"image"
	"slices"

	"mirnode/internal/media/detail"
)

// Sighting is the comparison of one signed frame with the reader's frame that fits it best. Its boxes
// are in shares of the reader's whole frame.
type Sighting struct {
	Seconds       float64 `json:"seconds"`       // in the reader's video
	SignedSeconds float64 `json:"signedSeconds"` // in the signed video
	detail.Result

	place   place
	dropped float64 // as in detail.Hint
}

// Compare looks for the frames from [ParseAll] in a reader's video, which may be scaled, compressed,
// mirrored, between bars or an excerpt. The error is the source's, or [ErrTooLong].
func Compare(frames []*Frame, o *Outline, read Source) (Result, error) {
	if o.tooLong {
		return Result{Outcome: detail.Unknown}, ErrTooLong
	}
	if len(frames) < leastFrames || len(o.moments) == 0 {
		return Result{Outcome: detail.Unknown}, nil
	}
	v := o.bestView(frames)
	places := v.places(frames)
	if len(places) < leastFrames || !slices.ContainsFunc(places, func(p place) bool { return p.fit >= likelyFit }) {
		return Result{Outcome: detail.Unknown}, nil // other footage is not decoded again
	}
	var moments []float64
	for _, p := range places {
		moments = append(moments, p.seconds)
	}
	var seen []Sighting
	err := read.bursts(moments, v.box, func(i int, b burst) {
		seen = append(seen, v.compare(places[i], b))
	})
	if err != nil {
		return Result{Outcome: detail.Unknown}, err
	}
	return o.verdict(oneForEachFrame(seen), frames[0].length), nil
}

// oneForEachFrame chooses between a frame's places. Motion can fit by chance, so a frame counts as moved
// only if it is unchanged there, and fits clearly worse where it was expected.
func oneForEachFrame(seen []Sighting) []Sighting {
	const factor, margin = 1.5, 0.2
	hasMoved := func(s Sighting) bool {
		return s.place.moved && !s.changed() && !slices.ContainsFunc(seen, func(other Sighting) bool {
			return other.place.frame == s.place.frame && !other.place.moved && other.misfit() < factor*s.misfit()+margin
		})
	}
	moved := map[*Frame]bool{}
	for _, s := range seen {
		moved[s.place.frame] = moved[s.place.frame] || hasMoved(s)
	}
	return slices.DeleteFunc(seen, func(s Sighting) bool { return s.place.moved != moved[s.place.frame] })
}

// compare looks for a signed frame in and around the view's box.
func (v *view) compare(p place, b burst) Sighting {
	const marginParts = 8 // the margin is an eighth of the box
	const sameRate = 0.9  // a copy with less of the signed rate has dropped frames
	margin := v.box.Size().Div(marginParts)
	searched := image.Rectangle{Min: v.box.Min.Sub(margin), Max: v.box.Max.Add(margin)}.Intersect(wholeFrame)
	var parts []*image.Gray
	for _, frame := range b.frames {
		parts = append(parts, partOf(frame, searched))
	}
	hint := detail.Hint{Box: inWhole(detail.Box{Width: 1, Height: 1}, v.box, searched), Mirrored: v.mirrored}
	if v.mirrored {
		hint.Box.X = 1 - hint.Box.X - hint.Box.Width
	}
	if rate := b.rate(); rate < sameRate*p.frame.rate {
		hint.Dropped = min(p.frame.rate/rate-1, 1)
	}
	best, result := p.frame.code.CompareAmong(parts, hint)
	part, whole := parts[best].Rect, b.frames[best].Rect
	if result.Covered > 0 {
		result.Frame = inWhole(result.Frame, part, whole)
	}
	for i, region := range result.Regions {
		result.Regions[i] = inWhole(region, part, whole)
	}
	return Sighting{
		Seconds: b.times[best], SignedSeconds: p.frame.seconds, Result: result, place: p, dropped: hint.Dropped,
	}
}

// inWhole converts a box from shares of a part to shares of the whole.
func inWhole(box detail.Box, part, whole image.Rectangle) detail.Box {
	width, height := float64(whole.Dx()), float64(whole.Dy())
	across, down := float64(part.Dx())/width, float64(part.Dy())/height
	return detail.Box{
		X: float64(part.Min.X-whole.Min.X)/width + box.X*across, Width: box.Width * across,
		Y: float64(part.Min.Y-whole.Min.Y)/height + box.Y*down, Height: box.Height * down,
	}
}
