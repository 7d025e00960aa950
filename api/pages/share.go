package pages

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"html"
	"image/color"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/boombuler/barcode/qr"

	"mirnode/internal/base/lazyregexp"
	"mirnode/internal/reading/inquiry"
	"mirnode/internal/reading/words"
)

// Share is the page of a file or a claim.
type Share struct {
	Site
	*words.Reading
	ID      string // the file's SHA-256, or the claim's ID
	Cursor  string // leads to more statements; "" for none
	Damaged bool   // the node cannot read all of them
	Alike   []words.Likeness
	More    int  // how many statements Cursor leads to; 0 if that is not known
	Later   bool // the reader has followed a cursor, so the list of statements is open
	// Assertion is the ID by which the link names the file, if that statement has ended. It is "" otherwise.
	Assertion string
}

// NewShare returns the page of an answer.
func NewShare(site Site, answer *inquiry.Answer) Share {
	s := Share{Site: site, ID: answer.Question.ID}
	s.Reading, s.Alike = words.In(site.Lang.Language).ReadInquiry(answer, site.Name)
	if s.NamedEnded != "" {
		s.Assertion = s.ID
	}
	if answer.File != nil {
		lookup := answer.File.Evidence.Lookup
		s.ID = answer.File.Hash
		s.Cursor, s.More = lookup.Cursor, lookup.More
		s.Damaged = lookup.Damaged > 0
	}
	return s
}

// Continued returns the page with the statements of a later page of its look-up.
func (s Share) Continued(later Share) Share {
	s.Reading, s.Later = s.Reading.Continued(later.Reading), true
	s.Cursor, s.More = later.Cursor, later.More
	s.Damaged = later.Damaged
	return s
}

// HasProof reports whether the answer rests on any signed record.
func (s Share) HasProof() bool { return len(s.Statements) > 0 || s.OfCopy() }

func (Share) template() string { return "share.html" }

var pastedID = lazyregexp.New(`(?:^|[^0-9a-z]|%3d|%2f)((?:claim_|assertion_)?[0-9a-f]{64})(?:$|[^0-9a-z])`)

// FindID returns the hash, or the ID of a claim or an assertion, in what somebody pasted; or "".
func FindID(text string) string {
	text = strings.ToLower(text)
	for _, candidate := range []string{text, strings.Join(strings.Fields(text), "")} { // mail programs break lines
		if found := pastedID.FindStringSubmatch(candidate); found != nil {
			return found[1]
		}
	}
	return ""
}

// Link returns the address of a page that leads with the same sentences.
func (s Share) Link() string { return s.Lang.Keep(s.URL + "/a/" + s.ID + s.Query()) }

// DescriptionLink returns Link in the form that the protocol gives for a video's description.
func (s Share) DescriptionLink() string {
	return s.URL + "/assertions?hash=" + s.ID + strings.Replace(s.Query(), "?", "&", 1)
}

// MoreLink returns the path of the page with further statements.
func (s Share) MoreLink() string {
	return s.Lang.Keep("/a/" + s.ID + "?cursor=" + url.QueryEscape(s.Cursor) + strings.Replace(s.Query(), "?", "&", 1))
}

// OfFile reports whether the page is about a file.
func (s Share) OfFile() bool { return s.State != words.Claimed }

// Empty reports whether that file has no bytes.
func (s Share) Empty() bool { return s.ID == fmt.Sprintf("%x", sha256.Sum256(nil)) }

// previewed is about how many characters of a preview's description the apps show.
const previewed = 160

// Notes returns what a preview must say with the headline: its remarks, and the words of an issuer that
// speaks alone and whose identity is not in doubt. Words that an app would cut are left out.
func (s Share) Notes() (notes []words.Sentence) {
	s.Reading = cmp.Or(s.Preview(), s.Reading)
	for _, r := range s.remarks() {
		if !r.isCaution {
			r.Sentence = append(slices.Clone(r.Sentence), words.Part{Text: "."})
		}
		notes = append(notes, r.Sentence)
	}
	if len(s.Quotes) > 0 && s.Quotes[0].Text != "" && !s.Doubtful && len(s.Additions) == 0 {
		quoted := append(slices.Clone(notes), words.In(s.shownIn()).Quoted(s.Quotes[0].Text))
		if utf8.RuneCountInString(slices.Concat(quoted...).String()) <= previewed {
			return quoted
		}
	}
	return notes
}

// remark is a further sentence of a preview, or a caution.
type remark struct {
	words.Sentence
	isCaution bool
}

// remarks returns what follows the headline of a preview. A caution follows its own sentence, so that it
// is never read as being about somebody else. Apps cut a preview short, so the cautions of a headline whose
// signer is not in doubt come last.
func (s Share) remarks() []remark {
	cautions := func(sentences []words.Sentence) (list []remark) {
		for _, caution := range sentences {
			list = append(list, remark{caution, true})
		}
		return list
	}
	var added, first []remark
	if s.NamedEnded != "" {
		first = cautions([]words.Sentence{{{Text: s.NamedEnded}}})
	}
	for _, a := range s.Additions {
		added = slices.Concat(added, []remark{{Sentence: a.Says}}, cautions(a.Cautions))
	}
	if s.Doubtful {
		return slices.Concat(first, cautions(s.Cautions), added)
	}
	return slices.Concat(first, added, cautions(s.Cautions))
}

// MoreLabel returns the text of the link to further statements.
func (s Share) MoreLabel() string {
	if s.More == 0 {
		return s.shownIn().Text("share.more")
	}
	return s.shownIn().Text("share.more.count", s.More)
}

// Metadata returns the HTML for the head of an article.
func (s Share) Metadata() string {
	return fmt.Sprintf("<meta name=\"mir:hash\" content=\"%s\">\n<link rel=\"describedby\" href=\"%s\">",
		s.ID, html.EscapeString(s.Link()))
}

// AppendQR appends the QR code of the page's address, as SVG.
func (s Share) AppendQR(b []byte) ([]byte, error) { return QRCode(s.Link()).Append(b) }

// QRCode is an address that is to be shown as a QR code.
type QRCode string

// Append appends the code as SVG. It fails if the address is too long for a QR code.
func (address QRCode) Append(b []byte) ([]byte, error) {
	code, err := qr.Encode(string(address), qr.M, qr.Auto)
	if err != nil {
		return b, err
	}
	const quiet = 4 // modules around the code
	size := code.Bounds().Dx()
	b = fmt.Appendf(b, `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %[1]d %[1]d" shape-rendering="crispEdges">`+
		`<path fill="#fff" d="M0 0h%[1]dv%[1]dH0z"/><path d="`, size+2*quiet)
	for i := range size * size {
		if color.GrayModel.Convert(code.At(i%size, i/size)) == (color.Gray{}) {
			b = fmt.Appendf(b, "M%d %dh1v1h-1z", i%size+quiet, i/size+quiet)
		}
	}
	return append(b, `"/></svg>`...), nil
}

// Badge is the page where one tries the badge.
type Badge struct {
	Site
	Hash, Position string
	Size, Opacity  float64
}

func (Badge) template() string { return "badge.html" }

// Positions returns the corners, the usual one first.
func (Badge) Positions() []string {
	return []string{"bottom-right", "bottom-left", "top-right", "top-left"}
}

// NewBadge reads the page's form. What is missing or out of bounds gets its usual value.
func NewBadge(site Site, form url.Values) Badge {
	number := func(name string, usual, least, most float64) float64 {
		if n, err := strconv.ParseFloat(form.Get(name), 64); err == nil && n >= least && n <= most {
			return n
		}
		return usual
	}
	b := Badge{Site: site, Size: number("size", 48, 24, 256), Opacity: number("opacity", 0.9, 0, 1)}
	b.Position = b.Positions()[max(0, slices.Index(b.Positions(), form.Get("position")))]
	if id := FindID(form.Get("hash")); !strings.Contains(id, "_") {
		b.Hash = id
	}
	return b
}

// Snippet returns the HTML for another site.
func (b Badge) Snippet() string {
	return fmt.Sprintf("<script src=\"%s/js/mir-badge-overlay.js\" defer></script>\n<img src=\"photo.jpg\" alt=\"…\" "+
		"data-mir-badge=%q data-mir-position=%q data-mir-size=\"%g\" data-mir-opacity=\"%g\">",
		html.EscapeString(b.URL), b.Hash, b.Position, b.Size, b.Opacity)
}
