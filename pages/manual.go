package pages

import (
	"bytes"
	"html/template"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/extension"
	"github.com/yuin/goldmark/text"

	"mirnode/docs"
)

// Manual is a chapter of the manual, or the list of them.
type Manual struct {
	Site
	Chapter  *Chapter // nil for the list
	Chapters []Chapter
}

func (Manual) template() string { return "manual.html" }

// Chapter is a file of docs.
type Chapter struct {
	Name, Title string
	Decision    bool
	HTML        template.HTML
}

// NewManual returns the chapter with a file's name, or for "" the list. It reports whether there is one.
func NewManual(site Site, name string) (Manual, bool) {
	m := Manual{Site: site, Chapters: chapters()}
	for i := range m.Chapters {
		if m.Chapters[i].Name == strings.TrimSuffix(name, ".md") {
			m.Chapter = &m.Chapters[i]
		}
	}
	return m, name == "" || m.Chapter != nil
}

// firstChapters are those for readers, issuers and operators. Those for developers follow.
var firstChapters = strings.Fields("pages portal assertions claims partners audit feeds accounts api install operators runbooks postgres settings federation security")

var chapters = sync.OnceValue(func() (all []Chapter) {
	for _, pattern := range []string{"*.md", "decisions/*.md"} {
		names, _ := fs.Glob(docs.Pages, pattern) // the patterns are valid
		for _, name := range names {
			all = append(all, readChapter(name))
		}
	}
	for _, name := range slices.Backward(firstChapters) {
		i := slices.IndexFunc(all, func(c Chapter) bool { return c.Name == name })
		all = slices.Concat(all[i:i+1], all[:i], all[i+1:])
	}
	return all
})

var (
	notInAnchor = regexp.MustCompile(`[^\pL\pN _-]`)
	// tables scroll on a phone, also by keyboard; and an empty corner is no heading.
	tables   = strings.NewReplacer("<table>", `<table tabindex="0">`, "<th></th>", "<td></td>")
	unlinked = regexp.MustCompile(`(?s)<a href="">(.*?)</a>`)
)

func readChapter(file string) Chapter {
	source, _ := docs.Pages.ReadFile(file) // it was listed
	c := Chapter{Name: strings.TrimSuffix(path.Base(file), ".md"), Decision: path.Dir(file) != "."}
	markdown := goldmark.New(goldmark.WithExtensions(
		extension.NewTable(extension.WithTableCellAlignMethod(extension.TableCellAlignAttribute))))
	tree := markdown.Parser().Parse(text.NewReader(source))
	_ = ast.Walk(tree, func(n ast.Node, entering bool) (ast.WalkStatus, error) {
		if link, ok := n.(*ast.Link); ok && entering {
			link.Destination = []byte(manualLink(file, string(link.Destination)))
		}
		if picture, ok := n.(*ast.Image); ok && entering {
			picture.Destination = append([]byte("/static/"), picture.Destination...)
		}
		if heading, ok := n.(*ast.Heading); ok && entering {
			title := strings.ReplaceAll(string(heading.Lines().Value(source)), "`", "")
			anchor := strings.ReplaceAll(notInAnchor.ReplaceAllString(strings.ToLower(title), ""), " ", "-") // as GitHub's
			if heading.SetAttributeString("id", []byte(anchor)); c.Title == "" {
				c.Title = title
			}
		}
		return ast.WalkContinue, nil
	})
	var out bytes.Buffer
	_ = markdown.Renderer().Render(&out, source, tree) // a buffer takes everything
	//nolint:gosec // an embedded file, of which goldmark leaves HTML out
	c.HTML = template.HTML(unlinked.ReplaceAllString(tables.Replace(out.String()), "$1"))
	return c
}

// manualLink returns where a link of a file leads at a node: nowhere, if it is to the source code.
func manualLink(from, link string) string {
	file, _, _ := strings.Cut(link, "#")
	if file == "" || strings.Contains(file, ":") {
		return link
	}
	switch info, err := fs.Stat(docs.Pages, path.Join(path.Dir(from), file)); {
	case err != nil:
		return ""
	case info.IsDir():
		return "/manual"
	}
	return "/manual/" + strings.TrimSuffix(path.Base(file), ".md") + link[len(file):]
}
