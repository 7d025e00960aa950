// Package demopictures draws the pictures and the videos that the demo of `mir cluster` uses.
// Every call gives the same bytes, so a cluster that is started again finds its earlier statements.
package demopictures

// Photo returns two JPEG files: a newsroom's picture of a harbour, and a copy with another caption.
func Photo() (original, recaptioned []byte) {
	c := harbour()
	caption(c, "The harbour reopens on Saturday")
	original = c.published()
	caption(c, "All ferries cancelled until next year")
	return original, c.forwarded()
}

// Fake returns two JPEG files: a forged advertisement, and a re-encoded copy of it.
func Fake() (original, forwarded []byte) {
	c := newCanvas(0x14284b, 0x3b5f9b)
	c.ellipse(0x7fa6dc, 230, 340, 195, 195)
	c.ellipse(0x1c1f2b, 230, 620, 205, 190) // the jacket
	c.polygon(0xffffff, 175, 436, 285, 436, 230, 610)
	c.polygon(0xc0392b, 230, 455, 248, 550, 230, 610, 212, 550)
	c.ellipse(0x4a3222, 230, 285, 94, 92) // the hair
	c.ellipse(0xe8b48c, 230, 340, 82, 104)
	c.ellipse(0x1c1f2b, 198, 325, 8, 8)
	c.ellipse(0x1c1f2b, 262, 325, 8, 8)
	c.polygon(0xffffff, 196, 378, 264, 378, 246, 398, 214, 398)
	c.box(0xc0392b, 0, 36, 620, 112)
	c.text(0xffffff, 44, 40, 90, "DEMO NEWS EXCLUSIVE")
	c.text(0xffffff, 54, 470, 240, "“Send us your", "savings, and we", "will double them”")
	c.text(0xffd166, 30, 470, 445, "The CFO of Demo News")
	c.box(0xffd166, 560, 505, 910, 590)
	c.text(0x14284b, 42, 598, 563, "INVEST NOW")
	return c.published(), c.forwarded()
}

func harbour() canvas {
	c := newCanvas(0x4a90c8, 0xffe9c4)
	c.ellipse(0xfff6d8, 190, 140, 62, 62)
	c.ellipse(0xf4f8fb, 460, 105, 95, 22)
	c.ellipse(0xf4f8fb, 490, 84, 50, 24)
	c.polygon(0x5d7896, 0, 290, 110, 215, 210, 285, 370, 175, 520, 300, 600, 260, 760, 380, 0, 380)
	c.polygon(0x35605a, 0, 320, 90, 295, 250, 345, 420, 380, 0, 380)
	c.box(0x1f6690, 0, 380, width, height)
	for wave := range 36 {
		left := wave * 263 % width
		top := 392 + wave*7
		c.box(0x6fb1d2, left, top, left+40+wave, top+3)
	}
	lighthouse(c)
	boat(c, 170, 490, 1.2)
	boat(c, 440, 430, 0.7)
	return c
}

func lighthouse(c canvas) {
	c.polygon(0x3a3632, 560, 520, 650, 430, 720, 395, 880, 385, 960, 410, 960, 560, 700, 545)
	c.polygon(0xfafafa, 760, 150, 820, 150, 845, 400, 735, 400)
	c.polygon(0xc0392b, 755, 200, 825, 200, 830, 250, 750, 250)
	c.polygon(0xc0392b, 745, 300, 835, 300, 840, 350, 740, 350)
	c.box(0xffd166, 768, 102, 812, 140)
	c.box(0x22252b, 748, 140, 832, 152)
	c.polygon(0x22252b, 756, 104, 790, 66, 824, 104)
}

// boat draws a sailing boat whose mast stands at x, y.
func boat(c canvas, x, y, scale float32) {
	c.polygon(0x8c2f24, x-75*scale, y, x+75*scale, y, x+50*scale, y+26*scale, x-55*scale, y+26*scale)
	c.polygon(0xffffff, x, y-6, x, y-140*scale, x+68*scale, y-6)
	c.polygon(0xf1dfc0, x-6, y-6, x-6, y-110*scale, x-60*scale, y-6)
}

func caption(c canvas, text string) {
	c.box(0x14284b, 0, 570, width, height)
	c.text(0xffffff, 36, 30, 618, text)
}
