package pages

import (
	"image"
	"math"
	"sync"

	"github.com/go-fonts/dejavu/dejavusans"
	"golang.org/x/image/font"
	"golang.org/x/image/font/opentype"
	"golang.org/x/image/math/fixed"
)

// signTypeface has the character of every sign.
var signTypeface = sync.OnceValue(func() *opentype.Font {
	typeface, _ := opentype.Parse(dejavusans.TTF) // the file is valid
	return typeface
})

// drawSign draws a reading's sign in the top corner at which lines end, in a white circle or diamond.
func (p *preview) drawSign(sign string, inDiamond bool) {
	const radius, size = 46, 52
	centre := image.Pt(previewWidth-previewMargin-radius, radius+14)
	if p.rightToLeft {
		centre.X = previewWidth - centre.X
	}
	for y := -radius; y < radius; y++ {
		for x := -radius; x < radius; x++ {
			across, down := math.Abs(float64(x)+0.5), math.Abs(float64(y)+0.5)
			inside := radius - 4 - math.Hypot(across, down)
			if inDiamond {
				inside = radius - across - down
			}
			p.paint(centre.X+x, centre.Y+y, white, uint8(0xff*min(max(inside, 0), 1)))
		}
	}
	face := faceOf(signTypeface(), size)
	bounds, _ := font.BoundString(face, sign)
	p.drawText(sign, face, fixed.P(centre.X, centre.Y).Sub(bounds.Min.Add(bounds.Max).Div(fixed.I(2))), tone)
}
