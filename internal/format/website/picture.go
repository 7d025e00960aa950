package website

import (
	"net/url"
	"path"
	"slices"
	"strings"

	"mirnode/internal/base/lazyregexp"
)

// These bound what is kept of one page or one entry of a list.
const (
	maxPictures  = 2000
	maxFiles     = 100 // of one picture
	maxTexts     = 16  // of each kind, for one picture
	maxTextBytes = 3000
)

// Picture is a picture or a video, in all the sizes and formats that an article offers.
type Picture struct {
	Files []string `json:"files,omitempty"` // absolute addresses
	// FeedCredits come from Media RSS, and Credits from the page. Captions are all other texts
	// about the picture, which may name its owner too.
	FeedCredits []string `json:"feedCredits,omitempty"`
	Credits     []string `json:"credits,omitempty"`
	Captions    []string `json:"captions,omitempty"`
	Link        string   `json:"link,omitzero"` // the other page to which it links
	// Unseen means that only a preview or a list names the picture. It is then usually a crop of
	// the article's first picture under another name.
	Unseen bool `json:"unseen,omitzero"`
}

// addFile adds an address, and reports whether it can be that of a picture or a video.
func (p *Picture) addFile(base *url.URL, address string) bool {
	address = resolve(base, address)
	u, err := url.Parse(address)
	if address == "" || err != nil || extension(u) == ".svg" {
		return false
	}
	p.merge(Picture{Files: []string{address}})
	return true
}

func (p *Picture) merge(other Picture) {
	for _, address := range other.Files {
		if len(p.Files) < maxFiles && !slices.Contains(p.Files, address) {
			p.Files = append(slices.Clip(p.Files), address)
		}
	}
	p.FeedCredits = addText(p.FeedCredits, other.FeedCredits...)
	p.Credits = addText(p.Credits, other.Credits...)
	p.Captions = addText(p.Captions, other.Captions...)
}

func addText(known []string, texts ...string) []string {
	for _, text := range texts {
		text = shortened(text)
		if text != "" && len(known) < maxTexts && !slices.Contains(known, text) {
			known = append(slices.Clip(known), text)
		}
	}
	return known
}

// shortened returns the end of a text that is too long, since a credit usually comes last.
func shortened(text string) string {
	return strings.ToValidUTF8(text[max(0, len(text)-maxTextBytes):], "")
}

// Merge returns the pictures of an article, given those of its page and those of its entry in a
// list.
func Merge(shown, listed []Picture) []Picture {
	all := albumOf(shown)
	for _, p := range listed {
		all.addUnseen(p)
	}
	return all.list()
}

// album collects the pictures of one article.
type album struct {
	pictures []*Picture
	byFamily map[string]*Picture
	byName   map[string]*Picture // nil for a name that several pictures have
}

func albumOf(pictures []Picture) *album {
	a := &album{byFamily: map[string]*Picture{}, byName: map[string]*Picture{}}
	for _, p := range pictures {
		a.add(p)
	}
	return a
}

// add adds a picture, or further sizes of a known one. It drops a placeholder that two pictures
// share.
func (a *album) add(p Picture) {
	for _, address := range p.Files {
		known := a.byFamily[Family(address)]
		if known == nil {
			continue
		}
		if known.SameAs(&p, address) {
			a.put(known, p)
			return
		}
		isShared := func(other string) bool { return other == address }
		known.Files = slices.DeleteFunc(slices.Clone(known.Files), isShared)
		p.Files = slices.DeleteFunc(slices.Clone(p.Files), isShared)
		break
	}
	a.put(nil, p)
}

// hasOnlyOthers reports whether a picture has files besides this one, none of which is named like
// it.
func (p *Picture) hasOnlyOthers(address string) (found bool) {
	stem := stemOf(nameOf(address))
	for _, other := range p.Files {
		if other != address && stemOf(nameOf(other)) == stem {
			return false
		}
		found = found || other != address
	}
	return found
}

// SameAs reports whether two pictures that both have a file are the same. If each has other files
// with other names, and they share no further one, that file is only a placeholder.
func (p *Picture) SameAs(other *Picture, shared string) bool {
	isFurther := func(address string) bool { return address != shared && slices.Contains(other.Files, address) }
	return slices.ContainsFunc(p.Files, isFurther) || !p.hasOnlyOthers(shared) || !other.hasOnlyOthers(shared)
}

// addUnseen adds a picture that is only named, and that may be a shown one in another folder.
func (a *album) addUnseen(p Picture) {
	p.Unseen = true
	a.put(a.find(&p), p)
}

// put merges a picture into a known one, or appends it if known is nil.
func (a *album) put(known *Picture, p Picture) {
	if known == nil {
		known = &Picture{Link: p.Link, Unseen: p.Unseen}
		a.pictures = append(a.pictures, known)
	}
	known.merge(p)
	for _, address := range p.Files {
		a.byFamily[Family(address)] = known
		name := nameOf(address)
		if other, taken := a.byName[name]; taken && other != known {
			a.byName[name] = nil
		} else if len(name) > 3 && !commonNames[name] {
			a.byName[name] = known
		}
	}
}

// find returns the picture that has a file of the same family or name, or nil.
func (a *album) find(p *Picture) *Picture {
	for _, address := range p.Files {
		name := nameOf(address)
		for _, known := range []*Picture{a.byFamily[Family(address)], a.byName[name], a.byName[stemOf(name)]} {
			if known != nil {
				return known
			}
		}
	}
	return nil
}

func (a *album) list() (pictures []Picture) {
	for _, p := range a.pictures {
		pictures = append(pictures, *p)
	}
	return pictures
}

var (
	mediaExtensions = set(".avif .gif .heic .jpeg .jpg .png .tif .tiff .webp .m4v .mov .mp4 .webm")
	commonNames     = set("image index original photo picture thumb thumbnail default large medium small full master")

	// These match how WordPress, Ghost, Drupal and the usual image services ask for a size or a
	// format.
	sizeInName     = lazyregexp.New(`(?i)(?:[-_]\d{2,4}x\d{2,4}|-scaled|@\dx|\.(?:jpe?g|png|gif|webp|avif|tiff?))+$`)
	sizeInPath     = lazyregexp.New(`/(?:size/w\d+(?:h\d+)?(?:/format/\w+)?|styles/[^/]+/public|cdn-cgi/image/[^/]+)/`)
	sizeParameters = set("w h width height resize fit crop q quality format fm auto dpr ssl strip itok")
	widthInName    = lazyregexp.New(`[-_.](?:w?\d{3,4}w?|small|medium|large|thumb)$`)

	innerAddress = lazyregexp.New(`(?i)/(?P<scheme>https?):/{1,2}(?P<rest>[^/]+\.[^/]+/.+)`)
)

// IsMedia reports whether an address ends like that of a picture or a video.
func IsMedia(u *url.URL) bool { return mediaExtensions[extension(u)] }

func extension(u *url.URL) string { return strings.ToLower(path.Ext(u.Path)) }

func namesMedia(address string) bool {
	u, err := url.Parse(strings.TrimSpace(address))
	return err == nil && IsMedia(u) && !strings.ContainsAny(address, "{<")
}

// Origin returns the address from which a resizing service gets a picture, or else the address
// itself.
func Origin(address string) string {
	const mostServices = 3
	for range mostServices {
		inner := resizedFrom(address)
		if inner == "" {
			break
		}
		address = inner
	}
	return address
}

func resizedFrom(address string) string {
	u, err := url.Parse(address)
	if err != nil {
		return ""
	}
	if inner := innerAddress.FindStringSubmatch(u.Path); inner != nil {
		return resolve(u, inner[innerAddress.SubexpIndex("scheme")]+"://"+inner[innerAddress.SubexpIndex("rest")])
	}
	if IsMedia(u) { // an address in its query is that of a watermark, for example
		return ""
	}
	for parameter := range strings.SplitSeq(u.RawQuery, "&") {
		_, escaped, _ := strings.Cut(parameter, "=")
		value, _ := url.QueryUnescape(escaped)
		if strings.Contains(value, "://") || strings.HasPrefix(value, "/") && namesMedia(value) {
			return resolve(u, value)
		}
	}
	return ""
}

// Family returns a text that is the same for addresses which differ only in a picture's size or
// format.
func Family(address string) string {
	u, err := url.Parse(Origin(address))
	if err != nil {
		return address
	}
	query := slices.DeleteFunc(strings.Split(u.RawQuery, "&"), func(parameter string) bool {
		name, _, _ := strings.Cut(parameter, "=")
		return sizeParameters[name]
	})
	return u.Host + WithoutSize(sizeInPath.ReplaceAllString(u.Path, "/")) + "?" + strings.Join(query, "&")
}

// WithoutSize returns a file's name without the size and the format of a picture: "a" for
// "a-300x200.jpg".
func WithoutSize(name string) string { return sizeInName.ReplaceAllString(name, "") }

// nameOf returns the name of the file at an address, without its size and its format.
func nameOf(address string) string {
	u, err := url.Parse(Origin(address))
	if err != nil {
		return ""
	}
	return strings.ToLower(WithoutSize(path.Base(u.Path)))
}

// stemOf also removes a last number from a name, which may be a width but may as well count
// pictures.
func stemOf(name string) string { return widthInName.ReplaceAllString(name, "") }
