package website

import (
	"bytes"
	"cmp"
	"io"
	"net/url"
	"path"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/net/html"
	"golang.org/x/net/html/charset"
)

// iconPixels is the width up to which a picture is taken for an icon, an avatar or a counter.
const iconPixels = 64

// mediaExtensions are those of the files that a link in an article may lead to.
var mediaExtensions = []string{
	".avif", ".gif", ".heic", ".jpeg", ".jpg", ".png", ".tif", ".tiff", ".webp", ".m4v", ".mov", ".mp4", ".webm",
}

// PageMedia returns the pictures and videos of the article on a page, in every size that the page offers.
// It leaves out what surrounds the article, such as the site's logo, icons and the teasers of other
// articles, because a statement links to the page on which its file was found. contentType is the
// header's value, which may name the encoding.
func PageMedia(document []byte, contentType string, page *url.URL) []Media {
	f := finder{page: page, base: page}
	if decoded, err := charset.NewReader(bytes.NewReader(document), contentType); err == nil {
		f.inHTML(decoded)
	}
	return f.media
}

// IsMedia reports whether an address ends like that of a picture or a video.
func IsMedia(u *url.URL) bool { return slices.Contains(mediaExtensions, extension(u)) }

func extension(u *url.URL) string { return strings.ToLower(path.Ext(u.Path)) }

// finder collects the media of one page.
type finder struct {
	page  *url.URL
	base  *url.URL // of relative addresses
	media []Media
	seen  map[string]int // the position of each address in media
}

// add notes a file, which may be known already. It returns the file, or nil if the address is of no use.
func (f *finder) add(address string, credits []string) *Media {
	address = resolve(f.base, address)
	u, err := url.Parse(address)
	if address == "" || err != nil || extension(u) == ".svg" {
		return nil
	}
	if f.seen == nil {
		f.seen = map[string]int{}
	}
	if _, known := f.seen[address]; !known {
		f.seen[address] = len(f.media)
		f.media = append(f.media, Media{URL: address})
	}
	file := &f.media[f.seen[address]]
	file.Credits = firstCredits(file.Credits, credits)
	return file
}

// inHTML finds the media in a page or in a fragment of one.
func (f *finder) inHTML(document io.Reader) {
	// Without scripts, the parser also reads the pictures that a page loads lazily.
	root, err := html.ParseWithOptions(document, html.ParseOptionEnableScripting(false))
	if err != nil {
		return
	}
	content, previews, isArticle := root, []string(nil), true
	for n := range root.Descendants() {
		switch property := attribute(n, "property") + attribute(n, "name"); {
		case n.Type != html.ElementNode:
		case n.Data == "base":
			if base, err := f.page.Parse(attribute(n, "href")); err == nil {
				f.base = base
			}
		case n.Data == "main" && content == root:
			content = n
		case n.Data != "meta":
		case property == "og:type":
			isArticle = !slices.Contains([]string{"website", "profile"}, attribute(n, "content"))
		case property == "og:image", property == "twitter:image":
			previews = append(previews, attribute(n, "content"))
		}
	}
	if isArticle { // the preview of any other page is the site's logo, or another article's picture
		for _, address := range previews {
			f.add(address, nil)
		}
	}
	f.inNode(content, content != root)
}

// inNode finds the media in an element. inContent says that a header there is not that of the site.
func (f *finder) inNode(n *html.Node, inContent bool) {
	switch {
	case n.Type != html.ElementNode:
	case slices.Contains([]string{"nav", "aside", "footer", "audio", "template"}, n.Data),
		n.Data == "header" && !inContent, n.Data == "article" && f.isTeaser(n), f.leadsElsewhere(n):
		return
	case n.Data == "article":
		inContent = true
	case n.Data == "a":
		if target, err := f.base.Parse(attribute(n, "href")); err == nil && IsMedia(target) {
			f.add(target.String(), nil)
		}
	case n.Data == "img", n.Data == "source", n.Data == "video":
		f.inMediaElement(n)
	}
	for child := range n.ChildNodes() {
		f.inNode(child, inContent)
	}
}

func (f *finder) inMediaElement(n *html.Node) {
	if width, err := strconv.Atoi(attribute(n, "width")); err == nil && width <= iconPixels {
		return
	}
	var addresses []string
	for _, a := range n.Attr {
		switch strings.TrimPrefix(strings.TrimPrefix(a.Key, "data-"), "lazy-") {
		case "src", "poster":
			addresses = append(addresses, a.Val)
		case "srcset":
			addresses = append(addresses, candidates(a.Val)...)
		}
	}
	// A file that an earlier element has shown may be a placeholder, so it names no further picture.
	var picture string
	for _, address := range addresses {
		if file := f.add(address, nil); file != nil && file.Picture == "" {
			picture = cmp.Or(picture, file.URL)
			file.Picture = picture
		}
	}
}

// isTeaser reports whether the main heading of an article links to another page.
func (f *finder) isTeaser(article *html.Node) bool {
	var main *html.Node
	for n := range article.Descendants() {
		isHeading := n.Type == html.ElementNode && slices.Contains([]string{"h1", "h2", "h3", "h4"}, n.Data)
		if isHeading && (main == nil || n.Data < main.Data) {
			main = n
		}
	}
	return main != nil && slices.ContainsFunc(slices.Collect(main.Descendants()), f.leadsElsewhere)
}

// leadsElsewhere reports whether a node is a link to another page. A page below this one, such as the
// page that WordPress has for each attachment, counts as this one.
func (f *finder) leadsElsewhere(n *html.Node) bool {
	if n.Type != html.ElementNode || n.Data != "a" {
		return false
	}
	target, err := f.base.Parse(attribute(n, "href"))
	if err != nil || IsMedia(target) || target.Query().Has("attachment_id") {
		return false
	}
	own := strings.TrimSuffix(f.page.Path, "/")
	same := strings.TrimSuffix(target.Path, "/") == own && (own != "" || target.RawQuery == f.page.RawQuery)
	below := own != "" && strings.HasPrefix(target.Path, own+"/")
	return target.Hostname() != f.page.Hostname() || !same && !below
}

// candidates returns the addresses in a srcset. An address may contain commas, but not end with one.
func candidates(srcset string) (addresses []string) {
	const space = " \t\r\n\f"
	for {
		if srcset = strings.TrimLeft(srcset, space+","); srcset == "" {
			return addresses
		}
		end := strings.IndexAny(srcset+" ", space)
		address := srcset[:end]
		if srcset = srcset[end:]; !strings.HasSuffix(address, ",") {
			_, srcset, _ = strings.Cut(srcset, ",") // its width or density
		}
		addresses = append(addresses, strings.TrimRight(address, ","))
	}
}

func attribute(n *html.Node, name string) string {
	for _, a := range n.Attr {
		if a.Key == name {
			return strings.TrimSpace(a.Val)
		}
	}
	return ""
}
