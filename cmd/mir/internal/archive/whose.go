package archive

import (
	"context"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
	"golang.org/x/text/width"
)

// credits are the texts that say whose a picture is.
type credits struct {
	fields []string // from metadata, sidecars and feeds; any part of one can match
	lines  []string // from pages; only whole words match, since "AP" occurs inside many others
	// captions are the other texts about the picture. They can only exclude it, because the caption
	// of a fake may well mention the newsroom.
	captions []string
}

func (c *credits) add(other credits) {
	join := func(known, texts []string) []string {
		for _, text := range texts {
			if !slices.Contains(known, text) {
				known = append(known, text)
			}
		}
		return known
	}
	c.fields = join(c.fields, other.fields)
	c.lines = join(c.lines, other.lines)
	c.captions = join(c.captions, other.captions)
}

// named returns the credits without the captions, each once.
func (c *credits) named() []string {
	var all credits
	all.add(credits{fields: slices.Concat(c.fields, c.lines)})
	return all.fields
}

// credit reports whether the picture is credited to a name.
func (c *credits) credit(name string) bool {
	return strings.Contains(fold(strings.Join(c.fields, "|")), fold(name)) || hasWords(c.lines, name)
}

// mayHide reports whether a name may be in a text that cannot be read. Captions are long and often
// cut short, so they count only for a name beyond ASCII, which a wrong encoding would garble.
func (c *credits) mayHide(name string) bool {
	isASCII := utf8.RuneCountInString(name) == len(name)
	return slices.ContainsFunc(c.named(), isMisread) || (!isASCII && slices.ContainsFunc(c.captions, isMisread))
}

// isMisread reports whether a credit is garbled, or has a control character beyond ASCII. Metadata
// that declares no encoding is read as Latin-1, which turns many letters of Mac Roman into those.
func isMisread(credit string) bool {
	isHighControl := func(r rune) bool { return r > unicode.MaxASCII && unicode.IsControl(r) }
	return isGarbled(credit) || strings.ContainsFunc(credit, isHighControl)
}

// fold removes the differences in case, spacing and encoding, and between full-width and ordinary letters.
func fold(text string) string {
	return strings.ToLower(norm.NFC.String(strings.Join(strings.Fields(width.Fold.String(text)), " ")))
}

// hasWords reports whether one of the texts has a name as whole words.
func hasWords(texts []string, name string) bool {
	// These scripts put no spaces around a name.
	joins := func(r rune, _ int) bool {
		unspaced := unicode.In(r, unicode.Han, unicode.Hiragana, unicode.Katakana, unicode.Thai, unicode.Hangul)
		return (unicode.IsLetter(r) || unicode.IsDigit(r)) && !unspaced
	}
	text, name := fold(strings.Join(texts, "|")), fold(name)
	for start := 0; ; start++ {
		next := strings.Index(text[start:], name)
		if next < 0 {
			return false
		}
		start += next
		before := joins(utf8.DecodeLastRuneInString(text[:start])) && joins(utf8.DecodeRuneInString(name))
		after := joins(utf8.DecodeRuneInString(text[start+len(name):])) && joins(utf8.DecodeLastRuneInString(name))
		if !before && !after {
			return true
		}
	}
}

// picture is what the sizes and formats of one picture have in common. They are all in the same
// batch.
type picture struct {
	credits
	article Article // the earliest that shows it
	files   []*file // only until they are passed on

	cropOf     *picture // the picture of which this one is probably a preview, or nil
	incomplete bool     // the site has failed to deliver one of its files, which may be the one with the credit
	// known is closed when the credits of its files have been added. They do not change afterwards.
	known chan struct{}
}

func newPicture() *picture { return &picture{known: make(chan struct{})} }

// mayShow reports whether a preview may be a crop of an article's first picture. Only a credit in its own
// metadata or in a feed can show otherwise, because sites fill in a preview's author automatically.
func (p *picture) mayShow(lead *picture) bool {
	return len(p.fields) == 0 || slices.ContainsFunc(p.fields, lead.credit)
}

// shareCredits gives each picture of a batch the credits of all its files, and waits for those of
// the pictures that they are previews of, which may be in an earlier batch.
func shareCredits(ctx context.Context, files []*file) error {
	pictures := map[*picture]bool{}
	for _, f := range files {
		pictures[f.picture] = true
		if f.cached.Facts != nil {
			f.picture.add(credits{fields: f.cached.Facts.Credits})
		}
	}
	for p := range pictures {
		close(p.known)
	}
	for p := range pictures {
		if p.cropOf != nil {
			select {
			case <-p.cropOf.known:
			case <-ctx.Done():
			}
		}
	}
	return ctx.Err()
}

// refusal says why a picture's credits keep it from being chosen, or returns "".
func (s *Selection) refusal(p *picture) string {
	named := p.named()
	credited := "is credited to " + strings.Join(named, "; ")
	included := len(s.credit) == 0 || matchCredits(s.credit, p.credit) != ""
	if matchCredits(s.excludeCredit, p.credit) != "" {
		return credited
	}
	if name := matchCredits(s.excludeCredit, func(name string) bool { return hasWords(p.captions, name) }); name != "" {
		return "has a description that names " + name
	}
	if lead := p.cropOf; lead != nil && p.mayShow(lead) {
		names := func(name string) bool { return lead.credit(name) || hasWords(lead.captions, name) }
		if name := matchCredits(s.excludeCredit, names); name != "" {
			return "may be a preview of a picture that is credited to " + name
		}
	}
	switch {
	case included:
		return ""
	case len(named) == 0:
		return "has no credit"
	}
	return credited
}

// awaits reports whether a picture has to wait for a missing size, which may have an excluded credit.
func (s *Selection) awaits(p *picture) bool {
	return p.incomplete && len(s.excludeCredit) > 0 && len(p.named()) == 0
}

// doubts reports whether an excluded name may be in a garbled credit of a picture, or of the picture
// of which it may be a preview.
func (s *Selection) doubts(p *picture) bool {
	isPreview := p.cropOf != nil && p.mayShow(p.cropOf)
	return slices.ContainsFunc(s.excludeCredit, func(excluded pattern) bool {
		return p.mayHide(excluded.given) || (isPreview && p.cropOf.mayHide(excluded.given))
	})
}

// matchCredits returns one of the options that match, or "", and notes all that do.
func matchCredits(options []pattern, matches func(name string) bool) (found string) {
	for _, option := range options {
		if matches(option.given) {
			option.matched.Store(true)
			found = option.given
		}
	}
	return found
}
