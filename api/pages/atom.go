package pages

import (
	"bytes"
	"encoding/xml"
	"slices"
	"strings"
	"time"

	"mirnode/internal/format/sharelink"
	"mirnode/internal/reading/words"
)

// atomFeed is a feed of RFC 4287. All its texts are plain text, which is Atom's default.
type atomFeed struct {
	XMLName  xml.Name    `xml:"http://www.w3.org/2005/Atom feed"`
	ID       string      `xml:"id"`
	Title    string      `xml:"title"`
	Subtitle string      `xml:"subtitle"`
	Updated  time.Time   `xml:"updated"`
	Author   string      `xml:"author>name"`
	Links    []atomLink  `xml:"link"`
	Entries  []atomEntry `xml:"entry"`
}

type atomLink struct {
	Rel  string `xml:"rel,attr"`
	Href string `xml:"href,attr"`
}

type atomEntry struct {
	ID        string       `xml:"id"`
	Title     string       `xml:"title"`
	Published time.Time    `xml:"published"`
	Updated   time.Time    `xml:"updated"`
	Link      atomLink     `xml:"link"`
	Category  atomCategory `xml:"category"`
	Content   string       `xml:"content"`
}

type atomCategory struct {
	Term string `xml:"term,attr"`
}

// AppendFeed appends the page's statements as an Atom feed. Its author is the node, because each
// entry says for itself who made the statement. Every entry repeats its cautions, since feed readers
// show entries one at a time.
func (d Domain) AppendFeed(b []byte) ([]byte, error) {
	self, title := d.URL+d.Path+"/feed.atom", "directory.feed.title"
	if !d.View.Others {
		self, title = self+"?show="+ShowDenials, "directory.feed.denials"
	}
	subtitle := []string{d.State.String()}
	for _, caution := range slices.Concat(d.Cautions, d.Withheld) {
		subtitle = append(subtitle, caution.String())
	}
	feed := atomFeed{
		ID: self, Title: words.Text(title, d.Identity), Subtitle: strings.Join(subtitle, " "), Author: d.Name,
		Updated: latest(time.Unix(0, 0), d.Found.Since),
		Links:   []atomLink{{"self", self}, {"alternate", d.URL + d.Path}},
	}
	for _, list := range d.Lists {
		for i := range list.Statements {
			entry := d.entryOf(&list.Statements[i], list.Name)
			feed.Entries, feed.Updated = append(feed.Entries, entry), latest(feed.Updated, entry.Updated)
		}
	}
	out := bytes.NewBuffer(append(b, xml.Header...))
	encoder := xml.NewEncoder(out)
	encoder.Indent("", "  ")
	err := encoder.Encode(feed)
	return append(out.Bytes(), '\n'), err
}

func (d Domain) entryOf(s *words.Listed, list string) atomEntry {
	title, link := entryTitle(s), sharelink.To(d.URL, s.ID)
	var lines []string
	if len(s.Ended) > 0 {
		title, lines = words.Text("directory.feed.ended", title), append(lines, s.Ended.String()+".")
	}
	for _, caution := range s.Cautions {
		lines = append(lines, caution.String())
	}
	if s.LeftOut != "" {
		lines = append(lines, s.LeftOut)
	}
	if s.Context != "" {
		lines = append(lines, words.Quoted(s.Context).String())
	}
	if s.Title != "" {
		lines = append(lines, words.Text("directory.title")+": "+words.Quoted(s.Title).String())
	}
	lines = append(lines, words.Text("fact.hash")+": "+s.File)
	return atomEntry{
		ID: link, Title: title, Published: s.Recorded.UTC(), Updated: s.Changed.UTC(),
		Link: atomLink{"alternate", link}, Category: atomCategory{list}, Content: strings.Join(lines, "\n\n"),
	}
}

// maxExcerpt is how many characters of an issuer's text the title of an entry quotes.
const maxExcerpt = 80

// entryTitle says which file an entry is about, because a feed reader lists only the titles.
func entryTitle(s *words.Listed) string {
	key, text := "directory.feed.context", s.Context
	if text == "" {
		key, text = "directory.feed.titled", s.Title
	}
	if text == "" {
		return s.Says.String()
	}
	excerpt := []rune(strings.Join(strings.Fields(text), " "))
	if len(excerpt) > maxExcerpt {
		excerpt = append(excerpt[:maxExcerpt], '…')
	}
	return words.Text(key, s.Says.String(), words.Quoted(string(excerpt)).String())
}

// latest returns the later of two times, in UTC.
func latest(a, b time.Time) time.Time {
	if b.After(a) {
		return b.UTC()
	}
	return a.UTC()
}
