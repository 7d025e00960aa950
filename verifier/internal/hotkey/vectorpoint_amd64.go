//go:build !purego

package hotkey

// vectorAccumulator holds one [accumulator] in each lane. The numbers in the comments are the sizes
// of the results, as [vector] defines them. Between operations, the coordinates have the size 1.01.
type vectorAccumulator struct {
	x, y, z, t vector

	// These hold the values within one operation.
	addend              vectorAddend
	a, b, c, e, f, g, h vector
}

func (p *vectorAccumulator) setIdentity() {
	one := vector{0: {1, 1, 1, 1}}
	p.x = vector{}
	p.y = one
	p.z = one
	p.t = vector{}
}

// add adds one addend to each lane, by the formulas of [accumulator.add].
func (p *vectorAccumulator) add(lane0, lane1, lane2, lane3 *addend) {
	n := &p.addend
	load(n, lane0, lane1, lane2, lane3) // 2
	swap(&n.yPlusX, &n.yMinusX, &n.negative)
	multiply(&p.c, &p.t, &n.xy2d)
	sumAndDifference(&p.b, &p.a, &p.y, &p.x) // 2.02 and 3.01
	multiply(&p.a, &p.a, &n.yMinusX)
	multiply(&p.b, &p.b, &n.yPlusX)
	sumAndDifference(&p.g, &p.f, &p.z, &p.c) // 2.02 and 3.01
	swap(&p.g, &p.f, &n.negative)            // 3.01 and 3.01
	sumAndDifference(&p.h, &p.e, &p.b, &p.a) // 2.02 and 3.01
	p.finish()
}

// double doubles the point in each lane. Compared with [accumulator.double], e and g have the
// opposite sign. That negates all four coordinates, which gives the same point. It also lets e be
// the product 2xy, which needs no carry before the next multiplication.
func (p *vectorAccumulator) double() {
	unused := &p.t                             // until finish sets it
	sumAndDifference(&p.e, unused, &p.x, &p.x) // 2.02
	sumAndDifference(&p.c, unused, &p.z, &p.z) // 2.02
	multiply(&p.a, &p.x, &p.x)
	multiply(&p.b, &p.y, &p.y)
	multiply(&p.c, &p.c, &p.z)
	multiply(&p.e, &p.e, &p.y)
	sumAndDifference(&p.h, &p.g, &p.b, &p.a)   // 2.02 and 3.01
	sumAndDifference(&p.f, unused, &p.c, &p.a) // 2.02
	sumAndDifference(unused, &p.f, &p.f, &p.b) // 4.02
	p.finish()
}

// finish sets the coordinates from e, f, g and h. Only f can be too large to be a second factor.
func (p *vectorAccumulator) finish() {
	multiply(&p.t, &p.e, &p.h)
	multiply(&p.x, &p.f, &p.e)
	multiply(&p.y, &p.g, &p.h)
	multiply(&p.z, &p.f, &p.g)
}

// point returns the point in one lane.
func (p *vectorAccumulator) point(lane int) accumulator {
	return accumulator{x: p.x.element(lane), y: p.y.element(lane), z: p.z.element(lane), t: p.t.element(lane)}
}
