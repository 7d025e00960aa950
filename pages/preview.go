package pages

import (
	"bytes"
	"encoding/hex"
	"image"
	"image/color"
	"image/draw"
	"image/png"
	"slices"
	"strings"

	"golang.org/x/image/font"
	"golang.org/x/image/font/gofont/gomedium"
	"golang.org/x/image/font/opentype"
	"golang.org/x/image/math/fixed"

	"mirnode/words"
)

// The picture of a link preview, in pixels.
const previewWidth, previewHeight, previewMargin = 1200, 630, 72

// AppendPreview appends the picture for link previews, as PNG: white text on the colour of the state.
func (s Share) AppendPreview(b []byte) ([]byte, error) {
	typeface, err := opentype.Parse(gomedium.TTF)
	if err != nil {
		return b, err
	}
	ink := image.NewRGBA(image.Rect(0, 0, previewWidth, previewHeight))
	tone, _ := hex.DecodeString(s.Colour[1:]) // from the table of states
	draw.Draw(ink, ink.Rect, image.NewUniform(color.RGBA{tone[0], tone[1], tone[2], 0xff}), image.Point{}, draw.Src)
	y := previewMargin - 24
	write := func(size, gap int, sentence words.Sentence) {
		face, _ := opentype.NewFace(typeface, &opentype.FaceOptions{Size: float64(size), DPI: 72}) // it never fails
		for _, line := range wrap(face, s.drawable(face, sentence, size).String()) {
			y += size * 5 / 4
			(&font.Drawer{Dst: ink, Src: image.White, Face: face, Dot: fixed.P(previewMargin, y)}).DrawString(line)
		}
		y += gap
	}
	top := "MIR  ·  " + s.Name
	if s.Network != "production" {
		top += "  ·  " + s.Network
	}
	write(28, 36, words.Sentence{{Text: top}})
	write(76-12*s.Named, 32, s.Headline)
	for _, note := range append(s.Notes(), words.Sentence{{Text: s.Caveat}}) {
		write(34-4*s.Named, 12, note)
	}
	out := bytes.NewBuffer(b)
	err = (&png.Encoder{CompressionLevel: png.BestSpeed}).Encode(out, ink)
	return out.Bytes(), err
}

// drawable shortens names, so that they cannot push the verb out of the picture. The font has Latin, Greek and Cyrillic
// letters: a name with others is replaced, by the issuer's domain if it has one.
func (s Share) drawable(face font.Face, sentence words.Sentence, size int) words.Sentence {
	sentence = slices.Clone(sentence)
	for i, part := range sentence {
		if !part.Name {
			continue
		}
		if strings.ContainsFunc(part.Text, func(r rune) bool { _, has := face.GlyphAdvance(r); return !has }) {
			sentence[i] = words.Part{Text: words.Text("preview.somebody")}
			if s.Named == 1 && s.Statements[0].Domain != "" {
				sentence[i].Text = s.Statements[0].Domain
			}
		}
		for name := []rune(sentence[i].Text); font.MeasureString(face, sentence[i].Text).Ceil() > 15*size; {
			name = name[:min(60, len(name)-1)]
			sentence[i].Text = string(name) + "…"
		}
	}
	return sentence
}

func wrap(face font.Face, text string) (lines []string) {
	for word := range strings.FieldsSeq(text) {
		last := len(lines) - 1
		if last < 0 || font.MeasureString(face, lines[last]+" "+word).Ceil() > previewWidth-2*previewMargin {
			lines = append(lines, word)
		} else {
			lines[last] += " " + word
		}
	}
	return lines
}
