package website

import (
	"slices"
	"strings"
	"unicode"

	"golang.org/x/net/html"

	"mirnode/internal/base/lazyregexp"
)

// This file finds the article on a page. Its body is the smallest element that holds most of the
// prose, and it reaches from the headline to the end of that element, or of the <article> around
// it. Lengths are in bytes of UTF-8, which gives a Chinese or Japanese character about the weight
// that it has in a sentence.

const (
	paragraphLetters = 60   // the least text that counts as prose
	bodyShare        = 0.72 // of the prose of its parent, which makes an element the body
)

// extent says where an element is, and how much it holds.
type extent struct {
	first, last int // the numbers of the element and of its last descendant, in the order of the page
	offset      int // the length of the text before it
	text        int
	linked      int // the part of the text that is in links to other pages
	loose       int // the part that is in neither a link nor a block of its own
	prose       int // the part that is in paragraphs, with little weight for those of the surroundings
	media       int // how many elements show a picture or a video
	around      bool
}

var (
	inlineElements = set("a b i u em strong sub sup abbr mark span font code small cite q")
	headings       = set("h1 h2 h3 h4 h5 h6")

	surroundingElements = set("nav aside footer dialog ins")
	surroundingRoles    = set("navigation complementary contentinfo dialog search")
	// surroundingWords occur in the class names of what surrounds an article, or is embedded in it.
	//nolint:misspell // some are in other languages
	surroundingWords = set(`ad ads advert advertisement advertising adslot dfp sponsor sponsored promo promotion affiliate
		outbrain taboola related relatedposts recommended recommendations recirc teaser trending popular ranking playlist
		comment comments commentlist replies disqus author authors byline avatar headshot bio profile contributor
		logo icon icons emoji badge spinner share sharing social follow newsletter subscribe subscription signup
		nav navigation navbar menu breadcrumb breadcrumbs pagination sidebar rail footer masthead tweet twitter
		instagram tiktok facebook bluesky mastodon werbung anzeige publicite publicidad kommentare autor auteur`)
	commentWords = set("comment comments commentlist replies disqus kommentare")
	// stateName matches the class names that only say something about an element, such as
	// "has-sidebar".
	stateName = lazyregexp.New(`^(has|with|no|is|tag|category)[-_]`)
	nameWord  = lazyregexp.New(`[A-Z]?[a-z0-9]+|[A-Z]+`)
)

// nameWords returns the words in an element's class names and similar attributes, in lower case.
func nameWords(n *html.Node) (words []string) {
	for _, key := range []string{"class", "id", "itemprop", "data-testid", "data-component"} {
		for name := range strings.FieldsSeq(attribute(n, key)) {
			if stateName.MatchString(name) {
				continue
			}
			for _, word := range nameWord.FindAllString(name, -1) {
				words = append(words, strings.ToLower(word))
			}
		}
	}
	return words
}

func isNamed(n *html.Node, words map[string]bool) bool {
	return slices.ContainsFunc(nameWords(n), func(word string) bool { return words[word] })
}

// measure notes the extent of an element and of those in it, except for their prose.
func (d *document) measure(n *html.Node, offset int) *extent {
	e := &extent{first: len(d.extents), offset: offset}
	d.extents[n] = e
	e.around = surroundingElements[n.Data] || surroundingRoles[attribute(n, "role")] || isNamed(n, surroundingWords)
	for child := range n.ChildNodes() {
		switch {
		case child.Type == html.TextNode:
			length := len(strings.Join(strings.Fields(child.Data), " "))
			e.text += length
			e.loose += length
		case child.Type == html.ElementNode && !unreadElements[child.Data]:
			inner := d.measure(child, offset+e.text)
			e.text += inner.text
			e.linked += inner.linked
			e.media += inner.media
			if inlineElements[child.Data] {
				e.loose += inner.loose
			}
		}
	}
	if d.leadsElsewhere(n) {
		e.linked, e.loose = e.text, 0
	}
	if showsMedia(n) {
		e.media = max(e.media, 1)
	}
	e.last = len(d.extents) - 1
	return e
}

// walk visits the measured elements in n, in the order of the page. It enters those for which visit
// is true.
func (d *document) walk(n *html.Node, visit func(*html.Node, *extent) bool) {
	for child := range n.ChildNodes() {
		if e := d.extents[child]; e != nil && visit(child, e) {
			d.walk(child, visit)
		}
	}
}

// holds reports whether inner is outer or is in it. inner may be nil.
func (d *document) holds(outer, inner *html.Node) bool {
	o, i := d.extents[outer], d.extents[inner]
	return i != nil && o.first <= i.first && i.first <= o.last
}

func (d *document) findArticle() {
	d.findHeadline()
	d.weigh(d.root)
	for inner := d.root; inner != nil; inner = d.mainPart(inner) {
		d.body = inner
	}
	d.frame = d.body
	for n := d.body; n != nil; n = n.Parent {
		if n.Data == "article" {
			d.frame = n
			break
		}
	}
}

// findHeadline chooses the heading that shares most with the page's titles, or else an <h1>.
func (d *document) findHeadline() {
	titles := letters(shortened(d.title) + shortened(d.meta["og:title"]) + shortened(d.statedHeadline))
	best := 0
	d.walk(d.root, func(n *html.Node, e *extent) bool {
		if !headings[n.Data] {
			return !surroundingElements[n.Data]
		}
		text := letters(textOf(n))
		if text == "" || e.text > captionLetters || text == letters(shortened(d.meta["og:site_name"])) {
			return false
		}
		score := 0
		if len(text) >= 15 && strings.Contains(titles, text) { // a shorter text may be the site's name
			score = len(text)
		}
		if n.Data == "h1" && e.linked < e.text && !e.around {
			score = 2*score + 10
			if isInside(n, "article") || isInside(n, "main") {
				score += 40
			}
		}
		if n.Data == "h1" && len(text) >= 25 { // even if it links to another address of the article
			score += 5
		}
		if score > best {
			d.headline, best = n, score
		}
		return false
	})
}

// letters returns only the letters and digits of a text, in lower case.
func letters(text string) string {
	return strings.ToLower(strings.Join(strings.FieldsFunc(text, isPunctuation), ""))
}

func isPunctuation(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }

func isInside(n *html.Node, name string) bool { return ancestor(n, name) != nil }

// ancestor returns the nearest element of a name around a node, or nil.
func ancestor(n *html.Node, name string) *html.Node {
	for outer := range n.Ancestors() {
		if outer.Data == name {
			return outer
		}
	}
	return nil
}

// weigh notes the prose of an element and of those in it, and returns how much of it counts for the
// parent. The surroundings count a little, because a class name can mislead.
func (d *document) weigh(n *html.Node) int {
	e := d.extents[n]
	if e.loose >= paragraphLetters && !inlineElements[n.Data] && !headings[n.Data] {
		e.prose = e.loose
	}
	d.walk(n, func(child *html.Node, _ *extent) bool {
		e.prose += d.weigh(child)
		return false
	})
	return d.weightOf(n)
}

func (d *document) weightOf(n *html.Node) int {
	switch e := d.extents[n]; {
	case d.holds(n, d.headline), n.Data == "body", n.Data == "html":
		return e.prose
	case e.linked == e.text, surroundingElements[n.Data]:
		return 0
	case e.around, d.headline != nil && e.last < d.extents[d.headline].first:
		return e.prose / 10
	default:
		return e.prose
	}
}

// mainPart returns the child of an element that holds the article's body, or nil if no single child
// does.
func (d *document) mainPart(n *html.Node) (main *html.Node) {
	whole := d.extents[n].prose
	marked := d.markedArticle()
	if marked != nil && marked != n && d.holds(n, marked) {
		return marked
	}
	d.walk(n, func(child *html.Node, e *extent) bool {
		isText := e.prose == e.loose || child.Data == "figure" || child.Data == "blockquote"
		if whole > 0 && !isText && float64(d.weightOf(child)) >= bodyShare*float64(whole) {
			main = child
		}
		return false
	})
	if main == nil || d.holds(n, d.headline) && !d.holds(main, d.headline) && whole < articleLetters {
		return nil
	}
	for other := range n.ChildNodes() {
		alike := other != main && other.Data == main.Data && attribute(other, "class") == attribute(main, "class")
		if e := d.extents[other]; alike && e != nil && e.prose > 0 && attribute(main, "class") != "" {
			return nil // the body comes in several sections
		}
	}
	return main
}

// markedArticle returns the <article> or <main> around the headline, unless the text is elsewhere.
func (d *document) markedArticle() *html.Node {
	if d.headline == nil {
		return nil
	}
	for _, name := range []string{"article", "main"} {
		n := ancestor(d.headline, name)
		if n != nil && (d.extents[n].prose >= articleLetters || d.extents[d.root].prose < 2*articleLetters) {
			return n
		}
	}
	return nil
}

// isAround reports whether an element belongs to the article's surroundings.
func (d *document) isAround(n *html.Node) bool {
	e := d.extents[n]
	switch {
	case d.holds(n, d.body), d.holds(n, d.headline), n.Data == "body", n.Data == "html":
		return false
	case n.Data == "header":
		return e.around || !isInside(n, "article") && !isInside(n, "main")
	case n.Data == "article" && !d.holds(d.frame, n):
		return true
	case d.holds(d.body, n) && e.prose >= max(articleLetters, d.extents[d.body].prose/3+1) &&
		!isNamed(n, commentWords):
		return surroundingElements[n.Data] // a large part of the text, with a misleading class name
	}
	return e.around
}

// isInArticle reports whether an element is in the part of the page that the article takes up.
func (d *document) isInArticle(n *html.Node) bool {
	if d.holds(d.frame, n) {
		return true
	}
	e, frame := d.extents[n], d.extents[d.frame]
	if e.first > frame.last {
		return false
	}
	start := frame
	if headline := d.extents[d.headline]; headline != nil && headline.first < frame.first {
		start = headline
	}
	// A leading picture may stand above the headline, with only its caption between them.
	const nearby = 25 // elements
	return e.first > start.first || start.offset-e.offset < captionLetters/2 && start.first-e.last < nearby
}
