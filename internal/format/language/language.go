// Package language has the texts that the public reads, in each language.
//
// The folder texts has one folder of JSON files for each language. An English key names the values
// of its text, in the order in which callers pass them. A translation has the bare key:
//
//	en/answer.json  "state.not-theirs(issuer)": "{issuer} says this file is not theirs"
//	fr/answer.json  "state.not-theirs": "{issuer} dit que ce fichier n’est pas le sien"
//
// A text may be an object of forms, of which "other" is the default. A [Form] among the values
// chooses one, and so does the plural of a value named count.
//
// A translation that is missing, invalid or older than its English text is a gap. [Whole] keeps a
// gap from mixing two languages in one answer. docs/guides/add-a-language.md has the details.
//
// Everything here is safe for concurrent use, except the language that Whole passes to its function.
package language

import (
	"embed"
	"io/fs"
	"slices"
	"strings"
	"sync"

	bcp47 "golang.org/x/text/language"
)

//go:embed texts
var embedded embed.FS

// Language is one language's catalogue.
type Language struct {
	Tag       string `json:"-"`         // the name of its folder, such as "es"
	Name      string `json:"name"`      // what its speakers call it
	Direction string `json:"direction"` // "ltr" or "rtl"
	Reviewed  bool   `json:"reviewed"`  // a person has checked the translation

	parsed    bcp47.Tag         `rendered:"-"`
	catalogue func() *catalogue `rendered:"-"` // reads the texts when they are first needed
	metGap    *bool             // set only inside Whole
}

// English is the language from which the others are translated.
var English = &Language{
	Tag: "en", Name: "English", Direction: "ltr", Reviewed: true,
	parsed: bcp47.English, catalogue: sync.OnceValue(readEnglish),
}

// IsEnglish reports whether the language is the original.
func (l *Language) IsEnglish() bool { return l.Tag == "en" }

// RightToLeft reports whether the language is written from right to left.
func (l *Language) RightToLeft() bool { return l.Direction == "rtl" }

// HasGaps reports whether any text is missing, invalid or outdated.
func (l *Language) HasGaps() bool { return len(l.catalogue().gaps) > 0 }

// All returns English, and then the translations in the order of their tags. Do not change the slice.
func All() []*Language { return all() }

var all = sync.OnceValue(func() []*Language {
	languages := []*Language{English}
	for _, entry := range must(embedded.ReadDir("texts")) {
		if entry.IsDir() && entry.Name() != English.Tag {
			languages = append(languages, must(Open(entry.Name(), folderOf(entry.Name()))))
		}
	}
	return languages
})

func folderOf(tag string) fs.FS { return must(fs.Sub(embedded, "texts/"+tag)) }

// must is for reading embedded files, all of which the tests read too.
func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

var matcher = sync.OnceValue(func() bcp47.Matcher {
	var tags []bcp47.Tag
	for _, l := range All() {
		tags = append(tags, l.parsed)
	}
	return bcp47.NewMatcher(tags)
})

// maxWanted bounds a list of languages, in bytes. That is enough for about 50 with their weights.
const maxWanted = 512

// Match returns the best language for a tag such as "pt-BR", or for a list in the form of
// Accept-Language. It skips invalid entries, and returns nil if none fits or the list is too long.
func Match(wanted string) *Language {
	if wanted == "" || len(wanted) > maxWanted {
		return nil
	}
	valid := slices.DeleteFunc(strings.Split(wanted, ","), func(entry string) bool {
		_, _, err := bcp47.ParseAcceptLanguage(entry)
		return err != nil
	})
	tags, _, err := bcp47.ParseAcceptLanguage(strings.Join(valid, ","))
	if err != nil {
		return nil
	}
	_, best, confidence := matcher().Match(tags...)
	if confidence == bcp47.No {
		return nil
	}
	return All()[best]
}

// Whole makes something in one language. If build needs a text that the language lacks, its result
// is dropped, and it is called again with English. A nil language means English.
func Whole[T any](l *Language, build func(*Language) (T, error)) (T, error) {
	if l == nil {
		return build(English)
	}
	if !l.HasGaps() {
		return build(l)
	}
	watched := *l
	watched.metGap = new(bool)
	result, err := build(&watched)
	if err == nil && *watched.metGap {
		return build(English)
	}
	return result, err
}

// Cached returns a function that builds a value once for each language. Inside [Whole], a language
// with gaps gets a new value each time, so that Whole learns which texts are used.
func Cached[T any](build func(*Language) T) func(*Language) T {
	var built sync.Map
	return func(l *Language) T {
		if l.metGap != nil {
			return build(l)
		}
		once, known := built.Load(l)
		if !known {
			once, _ = built.LoadOrStore(l, sync.OnceValue(func() T { return build(l) }))
		}
		return once.(func() T)()
	}
}
