package pages

import (
	"cmp"
	"encoding/hex"
	"image"
	"image/color"
	"slices"
	"strings"
	"sync"

	"github.com/go-fonts/dejavu/dejavusans"
	"golang.org/x/image/font"
	"golang.org/x/image/font/gofont/gomedium"
	"golang.org/x/image/font/gofont/gomonobold"
	"golang.org/x/image/font/opentype"
	"golang.org/x/image/math/fixed"

	"mirnode/api/pages/internal/rtl"
	"mirnode/internal/format/language"
	"mirnode/internal/reading/words"
)

// The picture of a link preview, in pixels.
const (
	previewWidth, previewHeight, previewMargin = 1200, 630, 72
	previewLine                                = previewWidth - 2*previewMargin
	sentencesHeight                            = 170 // bounds the letters of the sentences, so that cautions fit below them
)

// maxPreviewName is how many characters of an issuer's name a preview shows.
const maxPreviewName = 40

// Picture has all that the preview of a link shows: white text on the colour of the state. Every leading
// position has a sentence of the same size. The headline's registrable domains stand on white, and
// cautions on yellow. Get one from [Share.Picture].
type Picture struct {
	language         *language.Language
	colour, sign     string
	denied, doubtful bool
	top              string
	headline         words.Sentence
	remarks          []remark
	notes            []words.Sentence
}

// Picture returns the picture for link previews.
func (s Share) Picture() Picture {
	s.Reading = cmp.Or(s.Preview(), s.Reading)
	top := "MIR · " + s.Name
	if s.Network != "production" {
		top += " · " + s.Network
	}
	notes := []words.Sentence{{{Text: strings.TrimSpace(s.Method + " " + s.Caveat)}}}
	if s.Others != "" {
		notes = append(notes, words.Sentence{{Text: s.Others}})
	}
	if l := s.shownIn(); !l.Reviewed {
		notes = append(notes, words.Sentence{{Text: l.Text("language.model")}})
	}
	return Picture{
		language: s.shownIn(), colour: s.Colour, sign: s.Sign, denied: s.Denied, doubtful: s.Doubtful,
		top: top, headline: s.Headline, remarks: s.remarks(), notes: append(notes, s.Bylines...),
	}
}

// Append appends the picture as PNG.
func (shown Picture) Append(b []byte) ([]byte, error) {
	p := newPreview(shown.colour, shown.language)
	defer canvases.Put(p.canvas)
	p.drawSign(shown.sign, shown.denied)
	p.write(words.Sentence{{Text: shown.top}}, textStyle{size: 28, gap: 28})
	headline := textStyle{size: 68, marked: !shown.doubtful}
	sentences := []words.Sentence{shown.headline}
	for _, r := range shown.remarks {
		if !r.isCaution {
			sentences = append(sentences, r.Sentence)
		}
	}
	for headline.size > 32 && p.height(sentences, headline.size) > sentencesHeight {
		headline.size -= 4
	}
	headline.gap = headline.size / 3
	p.write(shown.headline, headline)
	for _, r := range shown.remarks {
		style := textStyle{size: headline.size, gap: headline.gap}
		if r.isCaution {
			style = textStyle{size: 28, gap: 12, caution: true}
		}
		p.write(r.Sentence, style)
	}
	for _, note := range shown.notes {
		p.write(note, textStyle{size: 28, gap: 12})
	}
	return p.appendPNG(b)
}

// preview is a picture that is filled from the top.
type preview struct {
	*canvas
	text        *opentype.Font
	rightToLeft bool
	y           int // where the next paragraph begins
}

// textStyle describes a paragraph. Sizes are in pixels.
type textStyle struct {
	size, gap int
	marked    bool // registrable domains stand on white
	caution   bool
}

// piece is a word, or a part of one, at its place in a line.
type piece struct {
	text     string
	face     font.Face
	x, width int
	domain   bool // it is a registrable domain
}

func newPreview(colour string, l *language.Language) *preview {
	rgb, _ := hex.DecodeString(colour[1:]) // from the table of states
	return &preview{
		canvas:      takeCanvas(color.RGBA{rgb[0], rgb[1], rgb[2], 0xff}),
		text:        cmp.Or(typefaceOf(l), typefaceOf(language.English)),
		rightToLeft: l.RightToLeft(),
		y:           previewMargin - 24,
	}
}

var domainTypeface = sync.OnceValue(func() *opentype.Font {
	typeface, _ := opentype.Parse(gomonobold.TTF) // the file is valid
	return typeface
})

// typefaceOf returns a typeface that has the letters of a language's name, or nil.
var typefaceOf = language.Cached(func(l *language.Language) *opentype.Font {
	for _, file := range [][]byte{gomedium.TTF, dejavusans.TTF} {
		typeface, _ := opentype.Parse(file) // both files are valid
		face := faceOf(typeface, 12)
		if !strings.ContainsFunc(l.Name, func(r rune) bool { return !hasGlyph(face, r) }) {
			return typeface
		}
	}
	return nil
})

// CanPreview reports whether [Share.Picture] has a typeface for a language.
func CanPreview(l *language.Language) bool { return typefaceOf(l) != nil }

func hasGlyph(face font.Face, r rune) bool {
	_, has := face.GlyphAdvance(r)
	return has
}

// height returns the height of the letters in all lines of the sentences.
func (p *preview) height(sentences []words.Sentence, size int) (sum int) {
	for _, sentence := range sentences {
		sum += len(p.wrap(sentence, size)) * size
	}
	return sum
}

// write draws a paragraph. If there is no room for it, it is left out, and so is all that follows.
func (p *preview) write(sentence words.Sentence, style textStyle) {
	const padding = 16
	lines, leading := p.wrap(sentence, style.size), style.size*4/3
	top, ink := p.y, white
	if p.y += len(lines) * leading; p.y > previewHeight-2*padding {
		return
	}
	if style.caution {
		p.y += padding
		p.fill(image.Rect(previewMargin-padding, top, previewWidth-previewMargin+padding, p.y), cautionPaper)
		top, ink = top+padding/2, cautionInk
	}
	p.y += style.gap
	for _, line := range lines {
		for _, piece := range line {
			x, pen := previewMargin+piece.x, ink
			if p.rightToLeft {
				x = previewWidth - x - piece.width
			}
			if piece.domain && style.marked {
				p.fill(image.Rect(x-style.size/10, top+2, x+piece.width+style.size/10, top+leading-2), white)
				pen = tone
			}
			p.drawText(piece.text, piece.face, fixed.P(x, top+style.size), pen)
		}
		top += leading
	}
}

// wrap breaks a sentence into lines. A registrable domain is never broken or cut off: it shrinks to fit.
func (p *preview) wrap(sentence words.Sentence, size int) [][]piece {
	lines, x := [][]piece{nil}, 0
	add := func(text string, face font.Face, domain bool) {
		width := font.MeasureString(face, text).Ceil()
		if x > 0 && x+width > previewLine && strings.TrimRight(text, " .,،") != "" {
			lines, x = append(lines, nil), 0
		}
		lines[len(lines)-1] = append(lines[len(lines)-1], piece{text, face, x, width, domain})
		x += width
	}
	plain := faceOf(p.text, size)
	for _, part := range sentence {
		if part.Domain == "" {
			for _, word := range p.wordsOf(drawable(plain, part)) {
				add(word, plain, false)
			}
			continue
		}
		subdomain, small := part.Subdomain(), faceOf(p.text, size*2/3)
		if subdomain != "" && !p.rightToLeft {
			add(subdomain+" ", small, false)
		}
		fitting := previewLine * 8 / 5 / len(part.Domain) // a letter is just under 5/8 of the size wide
		add(part.Domain, faceOf(domainTypeface(), min(size, fitting)), true)
		if subdomain != "" && p.rightToLeft { // it still stands to the left of its domain
			add(subdomain+" ", small, false)
		}
	}
	return lines
}

// wordsOf splits a text where a line may break. Each word is ready to be drawn from left to right.
func (p *preview) wordsOf(text string) []string {
	if p.rightToLeft {
		return rtl.Words(text)
	}
	return strings.SplitAfter(text, " ")
}

func faceOf(typeface *opentype.Font, size int) font.Face {
	face, _ := opentype.NewFace(typeface, &opentype.FaceOptions{Size: float64(size), DPI: 72}) // it never fails
	return face
}

// drawable returns the text of a part. A name is shortened and quoted. It ends before the first letter
// that the typeface lacks.
func drawable(face font.Face, part words.Part) string {
	if name := []rune(part.Text); part.Name {
		end := slices.IndexFunc(name, func(r rune) bool { return !hasGlyph(face, r) })
		if end < 0 {
			end = len(name)
		}
		if end = min(end, maxPreviewName); end < len(name) {
			part.Text = string(name[:end]) + "…"
		}
	}
	return words.Sentence{part}.String()
}
