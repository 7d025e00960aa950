package website

import (
	"encoding/json"
	"strings"
	"unicode"

	"golang.org/x/net/html"
	"golang.org/x/text/width"

	"mirnode/internal/base/lazyregexp"
)

// This file reads what a page says beside a picture.

const (
	captionLetters = 700 // the most text that is taken for a caption without markup that says so
	creditLetters  = 120
	boxElements    = 300 // the most elements in the box around one picture
)

var (
	creditWords  = set("credit credits copyright attribution photographer photocredit source")
	captionWords = set("caption figcaption cutline legend legende bildunterschrift")
	textName     = lazyregexp.New(`^(alt|title|aria-label)$|caption|description`)
	creditName   = lazyregexp.New(`credit|copyright|attribution`)

	pictureWord = lazyregexp.New(`(?i)\b((ph|f)oto|image|picture|illustration|bild)`)

	// creditMark matches what introduces a credit in a caption.
	creditMark = lazyregexp.New(`(?i)(?:\b(?:(?:ph|f)oto(?:graph|grafía|grafie)?|image[nm]?|picture|illustration|` +
		`graphic|video|bild|beeld|cr[eé]dito?|source|quelle)s?|фото|写真|撮影)(?: credits?)?\s*(?:[:：]|by\b)|` +
		`©|\(c\)|\bcopyright\b|\bcourtesy(?: of)?\b`)
	// endOfCaption matches the last words of a caption, if they are in brackets or are not a
	// sentence.
	endOfCaption = lazyregexp.New(`[(\[（](?P<bracketed>[^()\[\]（）]+)[)\]）]\.?$|(?:^|[.!?|–—]["”]? )` +
		`(?P<bare>[^.!?|–—()\[\]]+)$`)
	// laterSentences matches the sentences that follow a name, but not those after an initial.
	laterSentences = lazyregexp.New(`\pL\pL(?P<sentences>\. \p{Lu}.*[.!?])$`)
)

func hasCreditMark(text string) bool { return creditMark.MatchString(width.Fold.String(text)) }

func isCaption(n *html.Node) bool {
	if (n.Data == "footer" || n.Data == "small") && isInside(n, "figure") {
		return true
	}
	return n.Data == "figcaption" || n.Data == "cite" || isNamed(n, captionWords) || isNamed(n, creditWords)
}

// boxesAround returns the elements around a picture that hold little else, from the inside out.
func (d *document) boxesAround(n *html.Node) (boxes []*html.Node) {
	inner := d.extents[n]
	for box := range n.Ancestors() {
		e := d.extents[box]
		isWhole := d.holds(box, d.body) || d.holds(box, d.headline) || box.Data == "body"
		isLong := e.text > captionLetters && box.Data != "figure"
		hasOthers := inner.text > 0 && e.media > inner.media
		if isWhole || isLong || hasOthers || e.last-e.first > boxElements {
			break
		}
		boxes = append(boxes, box)
		inner = e
	}
	return boxes
}

// describe gives a picture the texts of its element, of the boxes around it, and of a caption that
// follows.
func (d *document) describe(p *Picture, n *html.Node) {
	p.readAttributes(n)
	d.walk(n, func(inner *html.Node, _ *extent) bool {
		p.readAttributes(inner)
		return n.Data == "picture"
	})
	outer, captioned := n, false
	for _, box := range d.boxesAround(n) {
		if d.alternates(box) {
			break
		}
		p.readAttributes(box)
		captioned = d.readCaptions(p, box)
		if !captioned && d.extents[box].text > d.extents[outer].text {
			p.addCaption(textOf(box))
		}
		if box.Data == "figure" { // a credit may stand beside the caption, without markup that says so
			p.Captions = addText(p.Captions, textOf(box))
		}
		outer = box
	}
	d.readFollowing(p, outer, captioned)
	// A gallery may have one credit for all its pictures.
	for box := range outer.Ancestors() {
		if d.holds(box, d.body) || len(p.Credits) > 0 || d.alternates(box) && box.Data != "figure" {
			break
		}
		d.walk(box, func(child *html.Node, e *extent) bool {
			if e.media == 0 && e.text > 0 && isCaption(child) {
				d.readCaptions(p, child)
			}
			return false
		})
	}
}

// readDetached gives the first picture the credits that belong to no other. Many layouts put the
// credit of the leading picture under the headline, or at the end of the article.
func (d *document) readDetached(pictures []Picture) {
	if len(pictures) == 0 || len(pictures[0].Credits) > 0 {
		return
	}
	var taken []string
	for _, p := range pictures {
		taken = append(append(taken, p.Credits...), p.Captions...)
	}
	known := letters(strings.Join(taken, ""))
	d.walk(d.root, func(n *html.Node, e *extent) bool {
		if e.media > 0 || e.text > captionLetters || e.loose == 0 || !d.isInArticle(n) {
			return !surroundingElements[n.Data] && n.Data != "figure"
		}
		text := textOf(n)
		isCredit := isCaption(n) || isCaption(n.Parent) || len(text) < creditLetters && pictureWord.MatchString(text)
		if isCredit && len(pictures[0].Captions) < maxTexts && !strings.Contains(known, letters(text)) {
			pictures[0].Captions = addText(pictures[0].Captions, text)
		}
		return !isCredit
	})
}

// alternates reports whether a box has several pictures that are each followed by a text of their
// own.
func (d *document) alternates(box *html.Node) bool {
	texts, afterPicture := 0, false
	d.walk(box, func(_ *html.Node, e *extent) bool {
		switch {
		case e.media > 0:
			afterPicture = true
		case e.text > 0 && afterPicture:
			afterPicture = false
			texts++
		}
		return false
	})
	return texts > 1
}

// readFollowing reads the texts after a picture's box, as far as they look like a caption or a
// credit.
func (d *document) readFollowing(p *Picture, box *html.Node, captioned bool) {
	const mostNodes = 8
	next := box.NextSibling
	for i := 0; i < mostNodes && next != nil; i, next = i+1, next.NextSibling {
		e := d.extents[next]
		if e != nil && (e.media > 0 && next.Data != "noscript" || e.text > 2*captionLetters || headings[next.Data]) {
			return
		}
		text := textOf(next)
		switch {
		case text == "", advertLabel.MatchString(text):
		case e != nil && d.readCaptions(p, next):
			captioned = true
		case captioned && !hasCreditMark(text), len(text) > captionLetters:
			return
		case hasCreditMark(text), creditIn(text) != "" && len(text) < 2*creditLetters && (e == nil || !e.around):
			p.addCaption(text)
		case len(text) < paragraphLetters:
			p.Captions = addText(p.Captions, text)
		default:
			return
		}
	}
}

// readCaptions reads the elements in a box that are marked as captions or credits, and reports
// whether any are.
func (d *document) readCaptions(p *Picture, box *html.Node) (found bool) {
	read := func(n *html.Node, e *extent) bool {
		if n.Data == "meta" && isNamed(n, creditWords) {
			p.addCredit(attribute(n, "content"))
		}
		if e.text == 0 || e.text > 4*captionLetters || !isCaption(n) {
			return true
		}
		found = true
		text := textOf(n)
		if (n.Data == "cite" || isNamed(n, creditWords)) && !hasCreditMark(text) {
			p.addCredit(text)
		} else {
			p.addCaption(text)
		}
		return true
	}
	read(box, d.extents[box])
	d.walk(box, read)
	return found
}

func (p *Picture) readAttributes(n *html.Node) {
	for _, a := range n.Attr {
		switch {
		case creditName.MatchString(a.Key):
			p.addCredit(plainText(a.Val))
		case a.Key == "data-image-meta": // WordPress copies the file's metadata here
			var meta struct {
				Credit    string `json:"credit"`
				Copyright string `json:"copyright"`
			}
			if json.Unmarshal([]byte(a.Val), &meta) == nil {
				p.addCredit(plainText(meta.Credit))
				p.addCredit(plainText(meta.Copyright))
			}
		case !textName.MatchString(a.Key):
		case hasCreditMark(a.Val), strings.HasSuffix(a.Val, ")"):
			p.addCaption(plainText(a.Val))
		default: // a name here is usually that of the person in the picture
			p.Captions = addText(p.Captions, plainText(a.Val))
		}
	}
}

func (p *Picture) addCaption(text string) {
	p.Captions = addText(p.Captions, text)
	p.addCredit(creditIn(text))
}

func (p *Picture) addCredit(text string) {
	if len(text) > creditLetters {
		p.Captions = addText(p.Captions, text)
		return
	}
	p.Credits = addText(p.Credits, strings.Trim(text, " .,:;|()[]©"))
}

// creditIn returns the part of a caption that credits somebody, or "".
func creditIn(caption string) string {
	caption = width.Fold.String(caption)
	if mark := creditMark.FindStringIndex(caption); mark != nil {
		credit, _, _ := strings.Cut(caption[mark[1]:], ")")
		return withoutDescription(credit)
	}
	end := endOfCaption.FindStringSubmatch(caption)
	if end == nil {
		return ""
	}
	credit := end[endOfCaption.SubexpIndex("bracketed")] + end[endOfCaption.SubexpIndex("bare")]
	if !isMostlyNames(credit) {
		return ""
	}
	return credit
}

// withoutDescription removes the sentences that follow a credit at the start of a caption. They
// may mention the newsroom, which does not make the picture its own.
func withoutDescription(credit string) string {
	found := laterSentences.FindStringSubmatch(credit)
	if found == nil {
		return credit
	}
	sentences := found[laterSentences.SubexpIndex("sentences")]
	if isMostlyNames(sentences) || hasCreditMark(sentences) {
		return credit
	}
	return strings.TrimSuffix(credit, sentences)
}

// isMostlyNames reports whether a text is short, and at least two thirds of its words have capitals.
func isMostlyNames(text string) bool {
	words := strings.FieldsFunc(text, isPunctuation)
	names := 0
	for _, word := range words {
		if strings.ContainsFunc(word, unicode.IsUpper) {
			names++
		}
	}
	const mostWords = 9
	return len(words) <= mostWords && 3*names >= 2*len(words)
}
