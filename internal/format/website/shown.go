package website

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/net/html"

	"mirnode/internal/base/lazyregexp"
)

// This file finds the pictures that an article shows.

// IconPixels is the width up to which a picture is taken for an icon, an avatar or a counter.
const IconPixels = 64

var (
	mediaElements = set("img amp-img amp-anim picture video amp-video")
	// lazyAttribute matches the attributes from which scripts load a picture in place of its
	// placeholder.
	lazyAttribute   = lazyregexp.New(`^data-(.*-)?(src|srcset|original|lazy|lazyload|echo)$`)
	placeholderName = lazyregexp.New(
		`(?i)^(blank|spacer?|spin|spinner|pixel|transparent|loading|loader|1x1|clear)$|placeholder`)
	logoName    = lazyregexp.New(`(?i)logo|(^|[^a-z])(icon|btn|button|banner|avatar)s?([^a-z]|$)`)
	hiddenStyle = lazyregexp.New(`display: ?none|(^|[; ])width: ?[01]px`)
	themePath   = lazyregexp.New(`/(themes?|plugins|skins?|icons?|emoji|avatars?|ads|banners?)/`)
	galleryPath = lazyregexp.New(
		`(?i)/(galer|galler|slideshow|lightbox|zoom|attachment|(ph|f)otos?/|images?/|img[/.])`)
	enlargingWords = set("lightbox fancybox colorbox zoom enlarge")
	leadWords      = set(
		"lead lede hero featured feature cover opener image img photo picture media thumbnail gallery slide")
	advertLabel = lazyregexp.New(`(?i)^\W*(ad|advert(isement|ising)?|sponsored( .*)?|` +
		`paid (content|post)|anzeige|` +
		`werbung|publicité|publicidade?|pubblicità|advertentie|reklama|pr)\W*$|^(広告|广告|Реклама)$`)
)

// showsMedia reports whether an element shows a picture or a video, or a script will make it show
// one.
func showsMedia(n *html.Node) bool {
	return mediaElements[n.Data] || n.Data != "source" && slices.ContainsFunc(n.Attr, func(a html.Attribute) bool {
		return lazyAttribute.MatchString(a.Key) && namesMedia(a.Val)
	})
}

// pictures returns the pictures and videos that the article shows or links to.
func (d *document) pictures() []Picture {
	found, previews := albumOf(nil), albumOf(d.previews)
	budget := 4 * maxPictures
	var visit func(n *html.Node, around bool)
	visit = func(n *html.Node, around bool) {
		around = around || d.isAround(n)
		if p := d.pictureAt(n); len(p.Files) > 0 && budget > 0 {
			budget--
			// The page itself says that its preview belongs to the article, wherever it is shown.
			declared := previews.find(&p) != nil && !defaultPreview.MatchString(nameOf(p.Files[0]))
			inside := !around && d.isInArticle(n)
			if inside || declared && d.hasOwnPreview() && d.linkAround(n) == nil {
				d.describe(&p, n)
				p.Unseen = !inside && len(found.pictures) > 0
				if foreign := d.isForeign(&p, n); !foreign || declared && d.hasOwnPreview() {
					found.add(p)
				}
			}
		}
		d.walk(n, func(child *html.Node, _ *extent) bool {
			visit(child, around)
			return false
		})
	}
	visit(d.root, false)
	return found.list()
}

// pictureAt returns the files that an element offers.
func (d *document) pictureAt(n *html.Node) (p Picture) {
	if n.Data == "a" && d.extents[n].media == 0 && namesMedia(attribute(n, "href")) {
		p.addFile(d.base, attribute(n, "href"))
	}
	if !showsMedia(n) || n.Data == "img" && isInside(n, "picture") {
		return p
	}
	parts := []*html.Node{n}
	if mediaElements[n.Data] || d.extents[n].media == 1 {
		parts = slices.AppendSeq(parts, n.Descendants())
	}
	if link := ancestor(n, "a"); link != nil && d.extents[link].media <= 2 && namesMedia(attribute(link, "href")) {
		p.addFile(d.base, attribute(link, "href"))
	}
	for _, part := range parts {
		if part != n && part.Data != "source" && part.Data != "img" {
			continue
		}
		if isIcon(part) {
			return Picture{}
		}
		for _, address := range addressesOf(part) {
			p.addFile(d.base, address)
		}
	}
	return p
}

// pixels returns an element's width or height, or 0 if it states none.
func pixels(n *html.Node, dimension string) int {
	count, _ := strconv.Atoi(strings.TrimSuffix(attribute(n, dimension), "px"))
	return count
}

func isIcon(n *html.Node) bool {
	if attribute(n, "layout") == "responsive" { // AMP then gives only the proportions
		return false
	}
	if attribute(n, "width") == "0" || attribute(n, "alt") == "" && hiddenStyle.MatchString(attribute(n, "style")) {
		return true // it counts readers
	}
	width, height := pixels(n, "width"), pixels(n, "height")
	return 0 < width && width <= IconPixels || 0 < height && height <= IconPixels/2
}

// addressesOf returns the addresses in an element's attributes, without that of a placeholder.
func addressesOf(n *html.Node) (addresses []string) {
	lazy := false
	for _, a := range n.Attr {
		loads := lazyAttribute.MatchString(a.Key) && strings.ContainsAny(a.Val, "/.") && !strings.ContainsAny(a.Val, "{<")
		lazy = lazy || loads
		switch {
		case a.Key == "srcset", loads && strings.HasSuffix(a.Key, "srcset"):
			addresses = append(addresses, candidates(a.Val)...)
		case loads, a.Key == "poster":
			addresses = append(addresses, a.Val)
		case strings.HasPrefix(a.Key, "data-") && strings.Contains(a.Val, "/") && namesMedia(a.Val):
			if !strings.Contains(a.Key, "fallback") && !strings.Contains(a.Key, "placeholder") {
				addresses = append(addresses, a.Val)
			}
		}
	}
	source := attribute(n, "src")
	name := nameOf(source)
	if !lazy || slices.ContainsFunc(addresses, func(other string) bool { return stemOf(nameOf(other)) == stemOf(name) }) {
		addresses = slices.Insert(addresses, 0, source)
	}
	return slices.DeleteFunc(addresses, func(address string) bool { return placeholderName.MatchString(nameOf(address)) })
}

// candidates returns the addresses in a srcset. An address may contain commas, but not end with
// one.
func candidates(srcset string) (addresses []string) {
	const space = " \t\r\n\f"
	for len(addresses) < maxFiles {
		if srcset = strings.TrimLeft(srcset, space+","); srcset == "" {
			break
		}
		end := strings.IndexAny(srcset+" ", space)
		address := srcset[:end]
		if srcset = srcset[end:]; !strings.HasSuffix(address, ",") {
			_, srcset, _ = strings.Cut(srcset, ",") // its width or density
		}
		addresses = append(addresses, strings.TrimRight(address, ","))
	}
	return addresses
}

// isForeign reports whether a picture in the article's part of the page is a teaser, an
// advertisement, an embedded post or a logo. It notes where the picture links to.
func (d *document) isForeign(p *Picture, n *html.Node) bool {
	credited := len(p.Credits) > 0
	if !credited && !isInside(n, "figure") && d.isDecoration(p, n) {
		return true
	}
	if !credited && strings.HasPrefix(nameOf(p.Files[0]), "avatar") && !d.holds(d.body, n) {
		return true
	}
	if n.Data == "li" && len(p.Credits)+len(p.Captions) == 0 {
		return true // a script builds this gallery, and only it knows which credit belongs to which picture
	}
	boxes := d.boxesAround(n)
	isAdvert := func(box *html.Node) bool { return advertLabel.MatchString(textOf(box)) }
	// Further out than a figure, the label is that of the next slot for an advertisement.
	if advertLabel.MatchString(attribute(n, "alt")) || !isInside(n, "figure") && slices.ContainsFunc(boxes, isAdvert) {
		return true
	}
	if quote := ancestor(n, "blockquote"); quote != nil && d.extents[quote].linked > 0 {
		return true
	}
	if link := d.linkAround(n); link != nil {
		p.Link = resolve(d.base, attribute(link, "href"))
		isOriginal := len(p.Link) > paragraphLetters && strings.HasPrefix(p.Files[0], p.Link)
		enlarges := galleryPath.MatchString(p.Link) || isNamed(link, enlargingWords) || isOriginal ||
			credited && isInside(link, "figure") || slices.ContainsFunc(p.Captions, hasCreditMark)
		hasTitle := d.extents[link].text > paragraphLetters/3 && !hasCreditMark(textOf(link))
		if !enlarges || hasTitle || d.isAbove(n) || strings.Contains(attribute(link, "rel"), "sponsored") {
			return true
		}
	}
	return slices.ContainsFunc(boxes, func(box *html.Node) bool { return d.isCard(box, p.Link) })
}

// isDecoration reports whether a picture without a credit looks like a part of the site's design.
func (d *document) isDecoration(p *Picture, n *html.Node) bool {
	const thumbnailPixels = 160
	if logoName.MatchString(nameOf(p.Files[0])) || themePath.MatchString(p.Files[0]) {
		return true
	}
	if d.holds(d.body, n) {
		return false
	}
	if width := pixels(n, "width"); width > 0 {
		return width <= thumbnailPixels
	}
	isLead := isNamed(n, leadWords) || isNamed(n.Parent, leadWords) || len(p.Files) > 1
	return !isLead && (d.isAbove(n) || strings.HasSuffix(p.Files[0], ".gif"))
}

// isAbove reports whether an element comes before both the headline and the article's text.
func (d *document) isAbove(n *html.Node) bool {
	return d.extents[n].first < min(d.extents[cmp.Or(d.headline, d.frame)].first, d.extents[d.frame].first)
}

// linkAround returns the link to another page that a node is in, or nil.
func (d *document) linkAround(n *html.Node) *html.Node {
	if link := ancestor(n, "a"); link != nil && d.leadsElsewhere(link) {
		return link
	}
	return nil
}

// isCard reports whether a box presents another page: its heading or most of its text links there,
// or some text links to the same page as the picture. A link in a caption only names the picture's
// source.
func (d *document) isCard(box *html.Node, pictureLink string) (found bool) {
	whole := d.extents[box]
	d.walk(box, func(n *html.Node, e *extent) bool {
		switch {
		case found, e.linked == 0:
			return false
		case headings[n.Data]:
			found = 2*e.linked > e.text && whole.prose < articleLetters
		case n.Data == "a":
			target := resolve(d.base, attribute(n, "href"))
			isTitle := e.text > paragraphLetters/3 && (2*e.text > whole.text || target == pictureLink)
			found = isTitle && !hasCreditMark(textOf(box))
		}
		return !isCaption(n)
	})
	return found
}

// leadsElsewhere reports whether a node is a link to another page. A page below this one, such as
// the page that WordPress has for each attachment, counts as this one.
func (d *document) leadsElsewhere(n *html.Node) bool {
	if n.Data != "a" {
		return false
	}
	target, err := d.base.Parse(attribute(n, "href"))
	if err != nil || target.Scheme == "javascript" || IsMedia(target) || target.Query().Has("attachment_id") {
		return false
	}
	own := strings.TrimSuffix(d.page.Path, "/")
	sameQuery := target.RawQuery == d.page.RawQuery || own != "" && (target.RawQuery == "" || d.page.RawQuery == "")
	same := strings.TrimSuffix(target.Path, "/") == own && sameQuery
	below := own != "" && strings.HasPrefix(strings.TrimSuffix(target.Path, "/"), own+"/")
	return target.Hostname() != d.page.Hostname() || !same && !below
}
