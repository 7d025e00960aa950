package pages

import (
	"net/url"
	"path"
	"strings"
	"unicode"

	"mirnode/internal/format/language"
	"mirnode/internal/reading/words"
)

// example is a picture or a video that the front page offers for a look-up.
type example struct{ Name, Path, Caption string }

// IsVideo reports whether the example is a video, whose thumbnail the page's script loads.
func (e example) IsVideo() bool { return strings.EqualFold(path.Ext(e.Name), ".mp4") }

// exampleOf describes the example with a file name. "1-original-photo.jpg" gets the caption
// "Original photo", since a leading number only gives the order. The demo's captions are translated.
func exampleOf(l *language.Language, name string) example {
	parts := strings.Split(strings.TrimSuffix(name, path.Ext(name)), "-")
	if len(parts) > 1 && strings.TrimFunc(parts[0], unicode.IsDigit) == "" {
		parts = parts[1:]
	}
	caption := []rune(strings.Join(parts, " "))
	if len(caption) > 0 {
		caption[0] = unicode.ToUpper(caption[0])
	}
	e := example{Name: name, Path: "/static/example-" + url.PathEscape(name), Caption: string(caption)}
	if key := "lookup.example." + strings.Join(parts, "-"); words.Has(key) {
		e.Caption = l.Text(key)
	}
	return e
}
