package pages

import (
	"bytes"
	"html/template"
	"io/fs"
	"path"
	"strings"
	"sync"

	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/extension"
	"github.com/yuin/goldmark/text"

	"mirnode"
	"mirnode/docs"
	"mirnode/internal/base/lazyregexp"
)

// Manual is a page that shows one chapter of the manual.
type Manual struct {
	Site
	Chapter  *Chapter
	Chapters []Chapter
	// MovedTo is the chapter's address if it was requested by a short name.
	MovedTo string
	// Query is a search. If it is not empty, the page shows its results instead of the chapter.
	Query string
}

func (Manual) template() string { return "manual.html" }

// Chapter is a file of docs. Its name is its address under /manual, such as "start/tour".
type Chapter struct {
	Name, Title string
	Decision    bool
	HTML        template.HTML
}

// NewManual returns the chapter with the given name, which may end in ".md", and reports whether it
// exists. The empty name is the index. A short name of a chapter also finds it.
func NewManual(site Site, name string) (Manual, bool) {
	name = strings.TrimSuffix(name, ".md")
	address, moved := shortNames[name]
	if !moved {
		address = name
	}
	current, _, _ := strings.Cut(address, "#")
	m := Manual{Site: site, Chapters: chapters()}
	if moved {
		m.MovedTo = chapterPath(current) + address[len(current):]
	}
	for i := range m.Chapters {
		if m.Chapters[i].Name == current {
			m.Chapter = &m.Chapters[i]
		}
	}
	return m, m.Chapter != nil
}

var chapters = sync.OnceValue(func() (all []Chapter) {
	names, _ := fs.Glob(docs.Pages, "*/*.md") // the pattern is valid
	for _, name := range names {
		source, _ := docs.Pages.ReadFile(name) // it was listed
		all = append(all, readChapter(name, source))
	}
	return append(all, readChapter(changelogFile, []byte(mirnode.Changelog)))
})

// changelogFile is the one chapter that lies outside docs.
const changelogFile = "../CHANGELOG.md"

// shortNames maps names that are no chapters to those that are, which may end in the anchor of a heading.
var shortNames = map[string]string{
	// A section without a page of its own is described in the index.
	"start": "", "guides": "#guides", "reference": "#reference", "spec": "#specification",
	// Messages and the settings files on servers name these.
	"accounts": "guides/manage-accounts", "runbooks": "guides/runbooks", "settings": "reference/settings",
}

// chapterName returns the name under which a file of docs is served. The index has the empty name,
// and any other README.md takes the name of its folder.
func chapterName(file string) string {
	switch file {
	case "start/README.md":
		return ""
	case changelogFile:
		return "changelog"
	}
	return strings.TrimSuffix(strings.TrimSuffix(file, ".md"), "/README")
}

func chapterPath(name string) string { return path.Join("/manual", name) }

var (
	notInAnchor = lazyregexp.New(`[^\pL\pN _-]`)
	// tables scroll on a phone, also by keyboard; and an empty corner is no heading.
	tables   = strings.NewReplacer("<table>", `<table tabindex="0">`, "<th></th>", "<td></td>")
	unlinked = lazyregexp.New(`(?s)<a href="">(.*?)</a>`)
)

// commandsChapter is served with the flags of every command at its end.
const commandsChapter = "reference/commands"

func readChapter(file string, source []byte) Chapter {
	c := Chapter{Name: chapterName(file), Decision: file == "design/README.md"}
	if c.Name == commandsChapter {
		flags, _ := docs.Pages.ReadFile("flags.txt") // it is embedded by name
		source = append(source, flags...)
	}
	markdown := goldmark.New(goldmark.WithExtensions(
		extension.NewTable(extension.WithTableCellAlignMethod(extension.TableCellAlignAttribute))))
	tree := markdown.Parser().Parse(text.NewReader(source))
	_ = ast.Walk(tree, func(n ast.Node, entering bool) (ast.WalkStatus, error) {
		if link, ok := n.(*ast.Link); ok && entering {
			link.Destination = []byte(manualLink(file, string(link.Destination)))
		}
		if picture, ok := n.(*ast.Image); ok && entering {
			picture.Destination = []byte("/static/" + path.Base(string(picture.Destination)))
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
	target := strings.TrimPrefix(path.Join(path.Dir(from), file), "../docs/")
	if _, err := fs.Stat(docs.Pages, target); err != nil && target != changelogFile {
		return ""
	}
	return chapterPath(chapterName(target)) + link[len(file):]
}
