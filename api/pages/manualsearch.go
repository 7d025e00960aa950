package pages

import (
	"html"
	"strings"
	"sync"

	"mirnode/api/pages/internal/search"
	"mirnode/internal/base/lazyregexp"
)

// Results returns the passages of the manual that match m.Query, with the best first.
func (m Manual) Results() []search.Result { return manualIndex().Find(m.Query) }

// These patterns read only the HTML that readChapter has rendered from the embedded manual.
var (
	renderedHeading = lazyregexp.New(`(?s)^(?P<level>[1-6]) id="(?P<anchor>[^"]*)">(?P<text>.*?)</h[1-6]>`)
	paragraphEnd    = lazyregexp.New(`</(?:p|li|tr|pre)>`)
	firstCell       = lazyregexp.New(`<tr>\s*<td>.*?</td>`)
	renderedLink    = lazyregexp.New(`(?s)<a href="(?P<target>[^"]*)">(?P<text>.*?)</a>`)
	renderedTag     = lazyregexp.New(`<[^>]*>`)
)

// In the tables of these chapters, each row begins with a symptom or with the term that it defines.
const (
	symptomsChapter = "guides/troubleshoot"
	glossaryChapter = "start/concepts"
)

var manualIndex = sync.OnceValue(func() *search.Index {
	index := new(search.Index)
	texts := linkTexts()
	phrasings := search.Phrasings()
	for _, c := range chapters() {
		for part := range strings.SplitSeq(string(c.HTML), "<h") {
			if heading := renderedHeading.FindStringSubmatch(part); heading != nil {
				passage := passageOf(c, heading, part[len(heading[0]):])
				passage.Aliases = append(passage.Aliases, texts[passage.Link]...)
				passage.Phrasings = phrasings[passage.Link]
				index.Add(passage)
			}
		}
	}
	return index
})

// linkTexts returns the texts of the manual's links, by their targets. They describe a passage in other
// words than its own.
func linkTexts() map[string][]string {
	texts := map[string][]string{}
	for _, c := range chapters() {
		for _, link := range renderedLink.FindAllStringSubmatch(string(c.HTML), -1) {
			target := link[renderedLink.SubexpIndex("target")]
			if strings.HasPrefix(target, "#") {
				target = chapterPath(c.Name) + target
			}
			texts[target] = append(texts[target], plainText(link[renderedLink.SubexpIndex("text")]))
		}
	}
	return texts
}

// isBackground reports whether a chapter ranks below the guides and the reference.
func isBackground(name string) bool {
	section, _, _ := strings.Cut(name, "/")
	isAboutReleases := name == chapterName(changelogFile) || name == "guides/upgrading-from-0x"
	return section == "spec" || section == "design" || name == commandsChapter || isAboutReleases
}

func passageOf(c Chapter, heading []string, body string) search.Passage {
	p := search.Passage{
		Link:       chapterPath(c.Name),
		Page:       c.Title,
		Background: isBackground(c.Name),
	}
	if heading[renderedHeading.SubexpIndex("level")] != "1" {
		p.Link += "#" + heading[renderedHeading.SubexpIndex("anchor")]
		p.Heading = plainText(heading[renderedHeading.SubexpIndex("text")])
	}
	switch c.Name {
	case symptomsChapter:
		p.Symptoms = firstCells(body)
	case glossaryChapter:
		p.Aliases = firstCells(body)
	}
	body = strings.ReplaceAll(body, "<td></td>\n", "")
	body = strings.ReplaceAll(body, "</td>\n<td", " · <td")
	for _, paragraph := range paragraphEnd.Split(body, -1) {
		p.Paragraphs = append(p.Paragraphs, plainText(paragraph))
	}
	return p
}

// firstCells returns the text with which each row of a table begins.
func firstCells(rendered string) (texts []string) {
	for _, cell := range firstCell.FindAllString(rendered, -1) {
		texts = append(texts, plainText(cell))
	}
	return texts
}

func plainText(rendered string) string {
	return html.UnescapeString(renderedTag.ReplaceAllString(rendered, ""))
}
