package copies

import (
	"context"
	"fmt"
	"image"
	"image/color"
	"math/rand/v2"
	"path/filepath"
)

// documentKinds are pictures with little detail. All of a kind share their layout and differ only in
// their words, which is the worst case for a content code.
var documentKinds = []struct {
	name string
	draw func(*rand.Rand) canvas
}{{"page of text", page}, {"slide", slide}, {"title card", titleCard}, {"chat of text", textChat}}

// writeDocuments generates the originals of both halves in a folder.
func writeDocuments(dir string, options Options) (sources []source, _ error) {
	for i := range 2 * options.Documents {
		kind := documentKinds[i/2%len(documentKinds)]
		name := fmt.Sprintf("document-%d.jpg", i)
		path := filepath.Join(dir, name)
		if err := writeJPEG(path, kind.draw(options.random("text of "+name)), 90); err != nil {
			return nil, err
		}
		halveDocument := func(_ context.Context, random *rand.Rand, path, prefix string) ([]sample, error) {
			document, err := openCanvas(path)
			if err != nil {
				return nil, err
			}
			half := sample{row: kind.name + " at half size", path: prefix + "half.jpg"}
			return []sample{half}, writeJPEG(half.path, halve(random, document), 75)
		}
		sources = append(sources, source{path, options.selects(i), halveDocument})
	}
	return sources, nil
}

func page(random *rand.Rand) canvas {
	const width, height = 595, 842
	sheet := newCanvas(width, height, white)
	margin := pick(random, 30, 70)
	sheet.write(random, image.Pt(margin, margin), 300, 20, black)
	for y := margin + 40; y < height-margin; y += 15 {
		if random.IntN(7) > 0 {
			sheet.write(random, image.Pt(margin, y), width-2*margin, 11, black)
			continue
		}
		sheet.write(random, image.Pt(margin, y), random.IntN(width-2*margin), 11, black) // a paragraph ends
		y += 10
	}
	return sheet
}

func slide(random *rand.Rand) canvas {
	const width, height = 640, 360
	sheet := newCanvas(width, height, white)
	titleInk, ink := black, black
	switch pick(random, "plain", "title bar", "dark", "gradient") {
	case "title bar":
		sheet.fill(image.Rect(0, 0, width, 76), rgb(0x1f3864))
		titleInk = white
	case "dark":
		sheet.fill(sheet.Rect, charcoal)
		titleInk, ink = white, white
	case "gradient":
		for y := range height {
			for x := range width {
				light := byte((x + 2*y) / 12)
				sheet.SetRGBA(x, y, color.RGBA{R: light, G: 20 + light, B: 90 + light, A: 255})
			}
		}
		titleInk, ink = white, white
	}
	sheet.fill(image.Rect(560, 316, 620, 346), rgb(0xd04a02)) // a logo
	sheet.write(random, image.Pt(40, 20), 250+random.IntN(300), 30, titleInk)
	for line := range 3 + random.IntN(4) {
		y := 100 + 36*line
		sheet.fill(image.Rect(44, y+10, 50, y+16), ink)
		sheet.write(random, image.Pt(62, y), 200+random.IntN(340), 20, ink)
	}
	return sheet
}

func titleCard(random *rand.Rand) canvas {
	card := newCanvas(640, 360, black)
	for line := range 1 + random.IntN(2) {
		card.write(random, image.Pt(150, 130+50*line), 360, 36, white)
	}
	return card
}
