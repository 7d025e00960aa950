package copies

import (
	"bytes"
	"context"
	"fmt"
	"image"
	"image/color"
	"image/png"
	"math/rand/v2"
	"os"
	"path/filepath"
)

// documentKinds are pictures with little detail. All of a kind share their layout and differ only in
// their words, which is the worst case for a content code.
var documentKinds = []documentKind{
	{"page of text", page, false}, {"slide", slide, false}, {"title card", titleCard, false},
	{"chat of text", textChat, false}, {"letter", shortLetter, true},
}

type documentKind struct {
	name string
	draw func(*rand.Rand) canvas
	// lossless means that the original has exactly plain margins, like the page of a PDF.
	lossless bool
}

// writeDocuments generates the originals of both halves in a folder.
func writeDocuments(dir string, options Options) (sources []source, _ error) {
	for i := range 2 * options.Documents {
		kind := documentKinds[i/2%len(documentKinds)]
		name, write := fmt.Sprintf("document-%d.jpg", i), writeCompressed
		if kind.lossless {
			name, write = fmt.Sprintf("document-%d.png", i), writeLossless
		}
		path := filepath.Join(dir, name)
		if err := write(path, kind.draw(options.random("text of "+name))); err != nil {
			return nil, err
		}
		sources = append(sources, source{path, options.selects(i), kind.copy})
	}
	return sources, nil
}

func writeCompressed(path string, document canvas) error { return writeJPEG(path, document, 90) }

func writeLossless(path string, document canvas) error {
	var file bytes.Buffer
	if err := (&png.Encoder{CompressionLevel: png.BestSpeed}).Encode(&file, document.RGBA); err != nil {
		return err
	}
	return os.WriteFile(path, file.Bytes(), 0o600)
}

// copy makes a JPEG of a document at half its size, and of a lossless one also at its full size.
func (kind documentKind) copy(_ context.Context, random *rand.Rand, path, prefix string) ([]sample, error) {
	document, err := openCanvas(path)
	if err != nil {
		return nil, err
	}
	half := sample{row: kind.name + " at half size", path: prefix + "half.jpg"}
	if err := writeJPEG(half.path, halve(random, document), 75); err != nil || !kind.lossless {
		return []sample{half}, err
	}
	full := sample{row: kind.name + " at JPEG quality 40 to 90", path: prefix + "full.jpg"}
	return []sample{half, full}, writeJPEG(full.path, document, 40+random.IntN(51))
}

// shortLetter draws an A4 page at 100 dots an inch, with a letterhead and two to twenty lines.
func shortLetter(random *rand.Rand) canvas {
	const width, height, margin = 827, 1170, 100
	sheet := newCanvas(width, height, pick(random, white, white, rgb(0xfaf6ea)))
	sheet.write(random, image.Pt(margin, margin), 400, 28, rgb(0x1f3864))
	if random.IntN(2) == 0 {
		sheet.fill(image.Rect(margin, 150, width-margin, 151), pick(random, black, silver, rgb(0xd0d0d0)))
	}
	y := 200
	for range 2 + random.IntN(19) {
		sheet.write(random, image.Pt(margin, y), width-2*margin-random.IntN(100), 15, black)
		y += pick(random, 22, 22, 22, 44)
	}
	sheet.write(random, image.Pt(margin, y+30), 150, 15, black)
	if random.IntN(2) == 0 {
		sheet.write(random, image.Pt(margin, height-60), 400, 11, pick(random, black, silver))
	}
	return sheet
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
