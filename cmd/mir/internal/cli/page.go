package cli

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/term"
)

// Page lays out text about assertions for a terminal: one fact a line, with issuers' texts in
// quotes. Issuers can write anything, including text that looks like the program's own output once
// the terminal wraps it. So their text is put on one line, wrapped here before the terminal does
// it, quoted on each line, and indented, so that no line of it begins like one of the program.
type Page struct {
	Paint
	Cells int // the width of the labels

	out   io.Writer
	text  strings.Builder
	width int  // of the terminal, in cells
	facts bool // wrap the program's own text too: a person reads it
}

const (
	// usualWidth is used when the width is unknown: a file may later be shown on any terminal.
	usualWidth = 80
	// leastWidth is the narrowest width that text is wrapped to.
	leastWidth = 40
	labelCells = 10
	// hangBy is the extra indent of continuation lines.
	hangBy = 2
)

// NewPage returns a page as wide as the terminal that out is, if it is one.
func NewPage(out io.Writer) *Page {
	page := &Page{Paint: NewPaint(out), Cells: labelCells, out: out, width: usualWidth}
	descriptor, on := Terminal(out)
	page.facts = on
	if width, _, err := term.GetSize(descriptor); on && err == nil && width > 0 {
		page.width = max(width, leastWidth)
	}
	return page
}

// Print prints what was written so far.
func (page *Page) Print() error {
	_, err := io.WriteString(page.out, page.text.String())
	page.text.Reset()
	return err
}

// Span is a part of a line.
type Span struct {
	Text      string
	untrusted bool                // written by an issuer
	Painted   func(string) string // nil for no colour
}

// Trusted returns text of the program itself.
func Trusted(text string) Span { return Span{Text: text} }

// Untrusted returns text that an issuer wrote.
func Untrusted(text string) Span { return Span{Text: text, untrusted: true} }

// Text writes a line of the program's own text as it is.
func (page *Page) Text(text string) { page.text.WriteString(text + "\n") }

// Headline writes the line above the facts.
func (page *Page) Headline(heading Span, spans ...Span) {
	text := Printable(heading.Text) + "  "
	w := &lineWriter{Page: page, hang: 2 + page.Cells + hangBy}
	w.put(text, heading.Painted)
	w.write(spans)
}

// Sentence writes a line without a label. On a terminal, the program's own words wrap at the margin, and an
// issuer's are indented a little.
func (page *Page) Sentence(spans ...Span) {
	w := &lineWriter{Page: page, hang: 2 + page.Cells + hangBy}
	if page.facts {
		w.hang, w.flush = hangBy, true
	}
	w.write(spans)
}

// Emphasised returns spans in bold type, except for those that have a look of their own.
func (page *Page) Emphasised(spans ...Span) []Span {
	spans = slices.Clone(spans)
	for i := range spans {
		if spans[i].Painted == nil {
			spans[i].Painted = page.Bold
		}
	}
	return spans
}

// Fact writes a line with a label, unless the first of its spans is empty.
func (page *Page) Fact(label string, spans ...Span) {
	if len(spans) == 0 || spans[0].Text == "" {
		return
	}
	prefix := fmt.Sprintf("  %-*s", page.Cells, label)
	w := &lineWriter{Page: page, hang: len(prefix) + hangBy}
	w.put(prefix, nil)
	w.write(spans)
}

// Add is Fact for the program's own text.
func (page *Page) Add(label, text string) { page.Fact(label, Trusted(text)) }

// Addf is Add for a text with a format.
func (page *Page) Addf(label, format string, args ...any) {
	page.Add(label, fmt.Sprintf(format, args...))
}

// Line writes a line without a label.
func (page *Page) Line(spans ...Span) {
	(&lineWriter{Page: page, hang: 2 + page.Cells + hangBy}).write(spans)
}

// lineWriter wraps one line.
type lineWriter struct {
	*Page
	hang, cells int  // indent of continuation lines; cells used in this line
	gap         bool // a space comes before the next word
	flush       bool // the program's own words continue without the indent
	wrap        bool // an issuer's text before decides where the line ends
}

// write writes the spans, and ends the line.
func (w *lineWriter) write(spans []Span) {
	w.wrap = w.facts
	for _, s := range spans {
		if s.untrusted {
			w.writeUntrusted(s)
		} else {
			w.writeTrusted(s)
		}
	}
	w.text.WriteByte('\n')
}

// next starts a continuation line.
func (w *lineWriter) next(indent int) {
	w.text.WriteString("\n" + strings.Repeat(" ", indent))
	w.cells, w.gap = indent, false
}

// remaining returns the free cells of this line, less the pending space.
func (w *lineWriter) remaining() int {
	if w.gap {
		return w.width - w.cells - 1
	}
	return w.width - w.cells
}

func (w *lineWriter) put(text string, painted func(string) string) {
	if w.gap {
		w.text.WriteByte(' ')
		w.cells++
		w.gap = false
	}
	w.cells += Cells(text)
	if painted != nil {
		text = painted(text)
	}
	w.text.WriteString(text)
}

// writeTrusted writes the program's own text. A word that is too long for any line stays whole: it
// is a hash, an ID or a URL.
func (w *lineWriter) writeTrusted(s Span) {
	indent := w.hang
	if w.flush {
		indent = 0
	}
	for i, word := range strings.Split(Printable(s.Text), " ") {
		w.gap = w.gap || i > 0
		if word == "" {
			continue
		}
		if need := Cells(word); w.wrap && need > w.remaining() && indent+need <= w.width {
			w.next(indent)
		}
		w.put(word, s.Painted)
	}
}

// writeUntrusted writes an issuer's text, in quotes on each line.
func (w *lineWriter) writeUntrusted(s Span) {
	words := strings.Fields(OneLine(s.Text))
	w.wrap = true // the issuer's text now decides where the line ends
	for i := 0; ; {
		var line []rune // the part for this line
		for left := w.remaining() - 2; i < len(words); i++ {
			word, lead := []rune(words[i]), 0
			if len(line) > 0 {
				lead = 1
			}
			if lead+Cells(words[i]) <= left {
				if lead > 0 {
					line = append(line, ' ')
				}
				line = append(line, word...)
				left -= lead + Cells(words[i])
				continue
			}
			if len(line) == 0 && Cells(words[i]) > w.width-w.hang-2 { // too long for any line
				n := 0
				for cells := 0; n < len(word) && cells+Cells(string(word[n])) <= left; n++ {
					cells += Cells(string(word[n]))
				}
				line, words[i] = word[:n], string(word[n:])
			}
			break
		}
		if len(line) > 0 || len(words) == 0 {
			w.put("“", nil)
			w.put(string(line), s.Painted)
			w.put("”", nil)
		}
		if i == len(words) {
			return
		}
		w.next(w.hang)
	}
}

// maxPunctuation bounds the combining marks on one letter. A stack of them would cover the lines
// above and below.
const maxPunctuation = 4

// OneLine puts an issuer's text on one line with single spaces, and replaces the quotes that the
// page itself uses.
func OneLine(text string) string {
	var b strings.Builder
	gap, count := false, 0
	for _, r := range text {
		if blank(r) {
			gap = true
			continue
		}
		if unicode.In(r, unicode.Mn, unicode.Me) {
			if count++; count > maxPunctuation {
				continue
			}
		} else {
			count = 0
		}
		if gap && b.Len() > 0 {
			b.WriteByte(' ')
		}
		gap = false
		if strings.ContainsRune("“”„‟❝❞〝〞〟″＂", r) {
			r = '"'
		}
		b.WriteRune(r)
	}
	return Printable(b.String())
}

// blank reports white space and characters that look like it: fillers and characters without width.
func blank(r rune) bool {
	switch r {
	case 0x00AD, 0x034F, 0x115F, 0x1160, 0x180E, 0x200B, 0x2800, 0x3164, 0xFEFF, 0xFFA0:
		return true
	}
	return unicode.IsSpace(r) || unicode.Is(unicode.Z, r) || r >= 0x2060 && r <= 0x2064 || r >= 0xE0000 && r <= 0xE007F
}

// Cells returns how many terminal cells a text takes at most. Every character from the East Asian
// blocks on counts as two.
func Cells(text string) int {
	const eastAsian, punctuation, punctuationEnd = 0x1100, 0x2010, 0x2027
	cells := 0
	for _, r := range text {
		cells++
		if r >= eastAsian && (r < punctuation || r > punctuationEnd) {
			cells++
		}
	}
	return cells
}
