package language

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"strings"
	"sync"

	bcp47 "golang.org/x/text/language"

	"mirnode/internal/base/lazyregexp"
)

// These files of a language's folder have no texts.
const (
	aboutFile  = "about.json"
	stampsFile = "stamps.json"
)

// catalogue has a language's usable texts, and says what is wrong with the others. Both are by key.
type catalogue struct {
	texts map[string]text
	gaps  map[string]string
}

// text is one entry of a catalogue.
type text struct {
	names []string // of its values, in the caller's order; nil if they are numbered from {0}
	forms map[Form]string
}

// UnmarshalJSON reads a string, or an object of forms.
func (t *text) UnmarshalJSON(data []byte) error {
	if data[0] == '{' {
		return json.Unmarshal(data, &t.forms)
	}
	var only string
	err := json.Unmarshal(data, &only)
	t.forms = map[Form]string{Other: only}
	return err
}

func readJSON(folder fs.FS, name string, into any) error {
	data, err := fs.ReadFile(folder, name)
	if err != nil {
		return err
	}
	if err := json.Unmarshal(data, into); err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	return nil
}

// readTexts reads the files that match a pattern. No key may occur in two of them.
func readTexts(folder fs.FS, pattern string) (map[string]text, error) {
	texts := map[string]text{}
	for _, name := range must(fs.Glob(folder, pattern)) {
		if name == aboutFile || name == stampsFile {
			continue
		}
		var file map[string]text
		if err := readJSON(folder, name, &file); err != nil {
			return nil, err
		}
		for heading, t := range file {
			key, names, hasNames := strings.Cut(heading, "(")
			if _, taken := texts[key]; taken {
				return nil, fmt.Errorf("%s repeats the key %s", name, key)
			}
			if hasNames {
				t.names = strings.Split(strings.TrimSuffix(names, ")"), ", ")
			}
			texts[key] = t
		}
	}
	return texts, nil
}

// sources has the English texts that translators get.
var sources = sync.OnceValue(func() map[string]text { return must(readTexts(folderOf("en"), "*.json")) })

// readEnglish replaces some of the sources with shorter forms. English can join two sentences with
// "one that…" without inflecting anything, which other languages cannot.
func readEnglish() *catalogue {
	texts := maps.Clone(sources())
	maps.Copy(texts, must(readTexts(embedded, "texts/shorter-english.json")))
	return &catalogue{texts: texts}
}

// EnglishWith returns English with further texts that are never translated, from the embedded files
// that match a pattern. Its first use panics if a file is invalid or repeats a key.
func EnglishWith(folder fs.FS, pattern string) *Language {
	extended := *English
	extended.catalogue = sync.OnceValue(func() *catalogue {
		texts := must(readTexts(folder, pattern))
		for key, t := range English.catalogue().texts {
			if _, taken := texts[key]; taken {
				panic(fmt.Sprintf("language: %s repeats the key %s", pattern, key))
			}
			texts[key] = t
		}
		return &catalogue{texts: texts}
	})
	return &extended
}

// Open returns the translation in a folder. It fails only if the tag or about.json is invalid. Any
// other fault is among the [Language.Gaps].
func Open(tag string, folder fs.FS) (*Language, error) {
	parsed, err := bcp47.Parse(tag)
	l := &Language{Tag: tag, parsed: parsed}
	if err = errors.Join(err, readJSON(folder, aboutFile, l)); err != nil {
		return nil, fmt.Errorf("the language %s: %w", tag, err)
	}
	if l.Name == "" || l.Direction != "ltr" && l.Direction != "rtl" {
		return nil, fmt.Errorf("%s/%s needs a name, and the direction ltr or rtl", tag, aboutFile)
	}
	l.catalogue = sync.OnceValue(func() *catalogue { return readTranslation(folder) })
	return l, nil
}

func readTranslation(folder fs.FS) *catalogue {
	c := &catalogue{texts: map[string]text{}, gaps: map[string]string{}}
	texts, stamps, err := readStamped(folder)
	if err != nil {
		c.gaps["the folder"] = "cannot be read: " + err.Error()
		return c
	}
	for key, source := range sources() {
		t, found := texts[key]
		delete(texts, key)
		switch mistake := mistakeIn(t, source); {
		case !found:
			c.gaps[key] = "is missing"
		case mistake != "":
			c.gaps[key] = mistake
		case stamps[key] != stampOf(key, t):
			c.gaps[key] = "is outdated"
		default:
			c.texts[key] = text{names: source.names, forms: t.forms}
		}
	}
	for key := range texts {
		c.gaps[key] = "has no English text"
	}
	return c
}

// Gaps returns a sentence about each text that cannot be used, such as "state.none is outdated".
func (l *Language) Gaps() (gaps []string) {
	for key, why := range l.catalogue().gaps {
		gaps = append(gaps, key+" "+why)
	}
	slices.Sort(gaps)
	return gaps
}

// placeholder matches a value's name in braces, and any brace that stands alone.
var placeholder = lazyregexp.New(`\{\w+\}|[{}]`)

// mistakeIn says why a translation does not fit its English text, or returns "".
func mistakeIn(t, source text) string {
	for form := range source.forms {
		if _, found := t.forms[form]; !found && form != "one" {
			return fmt.Sprintf("lacks the form %q", form)
		}
	}
	for form, wording := range t.forms {
		_, isInEnglish := source.forms[form]
		isPlural := slices.Contains(source.names, "count") && slices.Contains(pluralForms[:], form)
		got, want := valuesIn(wording, form), valuesIn(source.forms[Other], form)
		switch {
		case !isInEnglish && !isPlural:
			return fmt.Sprintf("has the unknown form %q", form)
		case wording == "" && source.forms[Other] != "":
			return "is empty"
		case !slices.Equal(got, want):
			return fmt.Sprintf("has the values %s instead of %s", got, want)
		case strings.Count(wording, "|") != strings.Count(source.forms[Other], "|"):
			return "has the wrong number of items"
		}
	}
	return ""
}

// valuesIn returns the values that a form has to share with English. Small counts may be spelled out.
func valuesIn(wording string, form Form) []string {
	found := placeholder.FindAllString(wording, -1)
	if form == "zero" || form == "one" || form == "two" {
		found = append(found, "{count}")
	}
	slices.Sort(found)
	return slices.Compact(found)
}

// Stamps returns what a translation's stamps.json should contain. Each stamp has the hashes of an
// English text and of its translation. It is renewed only if the translation has changed, so a change
// to the English text alone leaves the translation outdated.
func Stamps(folder fs.FS) (map[string]string, error) {
	_, stamps, err := readStamped(folder)
	return stamps, err
}

func readStamped(folder fs.FS) (texts map[string]text, stamps map[string]string, err error) {
	var stored map[string]string
	if err := readJSON(folder, stampsFile, &stored); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, nil, err
	}
	texts, err = readTexts(folder, "*.json")
	stamps = map[string]string{}
	for key, t := range texts {
		stamps[key] = stored[key]
		if !strings.HasSuffix(stored[key], hashOf(t.forms)) {
			stamps[key] = stampOf(key, t)
		}
	}
	return texts, stamps, err
}

func stampOf(key string, translated text) string {
	return hashOf(sources()[key].forms, English.catalogue().texts[key].forms) + " " + hashOf(translated.forms)
}

func hashOf(forms ...map[Form]string) string {
	return fmt.Sprintf("%.4x", sha256.Sum256(must(json.Marshal(forms))))
}
