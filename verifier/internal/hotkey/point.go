package hotkey

import (
	"math/big"
	"slices"

	"filippo.io/edwards25519/field"
)

// curveD is d of the curve -x² + y² = 1 + dx²y².
var curveD = func() field.Element {
	d, err := new(field.Element).SetBytes([]byte{
		0xa3, 0x78, 0x59, 0x13, 0xca, 0x4d, 0xeb, 0x75, 0xab, 0xd8, 0x41, 0x41, 0x4d, 0x0a, 0x70, 0x00,
		0x98, 0xe8, 0x79, 0x77, 0x79, 0x40, 0xc7, 0x8c, 0x73, 0xfe, 0x6f, 0x2b, 0xee, 0x6c, 0x03, 0x52,
	})
	if err != nil {
		panic(err)
	}
	return *d
}()

var oneHalf = invert(new(field.Element).Mult32(new(field.Element).One(), 2))

// affineNiels is a point in the form that additions use: y+x, y-x, 2dxy, each halved, which spares
// them the doubling of Z.
type affineNiels struct {
	yPlusX, yMinusX, xy2d field.Element
}

func (n *affineNiels) set(x, y *field.Element) {
	n.yPlusX.Multiply(n.yPlusX.Add(y, x), &oneHalf)
	n.yMinusX.Multiply(n.yMinusX.Subtract(y, x), &oneHalf)
	n.xy2d.Multiply(x, y)
	n.xy2d.Multiply(&n.xy2d, &curveD)
}

// accumulator is a point in extended coordinates (x = X/Z, y = Y/Z, T = XY/Z; Hisil, Wong, Carter,
// Dawson 2008). The formulas are complete: they are correct for any two points of the curve,
// including those of small order.
type accumulator struct {
	x, y, z, t field.Element
}

func (p *accumulator) setIdentity() {
	*p = accumulator{}
	p.y.One()
	p.z.One()
}

// add adds a point, or subtracts it if negative is set.
func (p *accumulator) add(n *affineNiels, negative bool) {
	yPlusX, yMinusX := &n.yPlusX, &n.yMinusX
	if negative {
		yPlusX, yMinusX = yMinusX, yPlusX
	}
	var a, b, c, e, f, g, h field.Element
	a.Subtract(&p.y, &p.x)
	a.Multiply(&a, yMinusX)
	b.Add(&p.y, &p.x)
	b.Multiply(&b, yPlusX)
	c.Multiply(&p.t, &n.xy2d)
	e.Subtract(&b, &a)
	h.Add(&b, &a)
	if negative {
		f.Add(&p.z, &c)
		g.Subtract(&p.z, &c)
	} else {
		f.Subtract(&p.z, &c)
		g.Add(&p.z, &c)
	}
	p.x.Multiply(&e, &f)
	p.y.Multiply(&g, &h)
	p.z.Multiply(&f, &g)
	p.t.Multiply(&e, &h)
}

// double adds the point to itself.
func (p *accumulator) double() {
	var a, b, c, e, f, g, h field.Element
	a.Square(&p.x)
	b.Square(&p.y)
	c.Square(&p.z)
	c.Add(&c, &c)
	h.Add(&a, &b)
	e.Add(&p.x, &p.y)
	e.Square(&e)
	e.Subtract(&h, &e)
	g.Subtract(&a, &b)
	f.Add(&c, &g)
	p.x.Multiply(&e, &f)
	p.y.Multiply(&g, &h)
	p.z.Multiply(&f, &g)
	p.t.Multiply(&e, &h)
}

// encode returns the point as RFC 8032 writes it: y, reduced, with the sign of x in the top bit.
func (p *accumulator) encode(zInverse *field.Element) [32]byte {
	var x, y field.Element
	x.Multiply(&p.x, zInverse)
	y.Multiply(&p.y, zInverse)
	out := [32]byte(y.Bytes())
	out[31] |= byte(x.IsNegative() << 7)
	return out
}

// prime is 2^255 - 19.
var prime = new(big.Int).Sub(new(big.Int).Lsh(big.NewInt(1), 255), big.NewInt(19))

// invert returns 1/z. Euclid's algorithm takes half of the time of field.Element.Invert, which is constant.
func invert(z *field.Element) (inverse field.Element) {
	var n big.Int
	b := z.Bytes()
	slices.Reverse(b)
	n.ModInverse(n.SetBytes(b), prime) // z is never 0
	slices.Reverse(n.FillBytes(b))
	_, _ = inverse.SetBytes(b) // it fails only for another length
	return inverse
}
