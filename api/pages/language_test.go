package pages_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"

	"mirnode/api/pages"
	"mirnode/client"
	"mirnode/internal/format/language"
	"mirnode/internal/reading/inquiry"
)

// editedGerman returns the German catalogue after a replacement in its files.
func editedGerman(t *testing.T, old, replacement string) *language.Language {
	folder := fstest.MapFS{}
	names, _ := filepath.Glob("../../internal/format/language/texts/de/*.json")
	for _, name := range names {
		data, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		folder[filepath.Base(name)] = &fstest.MapFile{Data: []byte(strings.Replace(string(data), old, replacement, 1))}
	}
	l, err := language.Open("de", folder)
	if err != nil {
		t.Fatal(err)
	}
	return l
}

func pageOfMiss(t *testing.T, l *language.Language) string {
	page, err := language.Whole(l, func(l *language.Language) ([]byte, error) {
		site := pages.Site{Lang: language.Choice{Language: l}}
		return pages.Append(nil, pages.NewShare(site, new(inquiry.Node).OfLookup(&client.Lookup{ArtifactHash: hash})))
	})
	if err != nil {
		t.Fatal(err)
	}
	return string(page)
}

func TestAPageThatNeedsAMissingTextIsInEnglish(t *testing.T) {
	for missing, want := range map[string]string{
		"state.none.caveat": "en", "share.how": "en", "js.copied": "en", "state.theirs": "de",
	} {
		got := pageOfMiss(t, editedGerman(t, `"`+missing+`"`, `"unused"`))
		if got != pageOfMiss(t, language.Match(want)) {
			t.Errorf("without %s, the page begins with %.40q, want the whole page in %s", missing, got, want)
		}
	}
}

func TestAReviewEndsTheNotice(t *testing.T) {
	for _, reviewed := range []bool{false, true} {
		german := editedGerman(t, "", "")
		german.Reviewed = reviewed
		if got := strings.Contains(pageOfMiss(t, german), `class="translated"`); got == reviewed {
			t.Errorf("with reviewed = %t, the page has the notice: %t, want %t", reviewed, got, !reviewed)
		}
	}
}

// A translated page fails if it needs a text from internal/reading/words/en, even in a branch that
// is rarely shown.
//
//nolint:misspell // the name of a file
func TestTranslatedPagesUseOnlyTranslatedTexts(t *testing.T) {
	usedKey := regexp.MustCompile(`\b(?:t|phrase|list) "(?P<key>[a-z]+\.[\w.-]+)"`)
	for _, name := range strings.Fields(`html/lookup html/share html/next html/parts html/refused
		portal/html/linking portal/html/answer portal/html/dialogs portal/html/head portal/html/login
		portal/html/sent portal/html/link portal/html/refused portal/html/account portal/html/history
		portal/html/queries`) {
		source, err := os.ReadFile(name + ".html")
		if err != nil {
			t.Fatal(err)
		}
		for _, found := range usedKey.FindAllStringSubmatch(string(source), -1) {
			if key := found[1]; !language.English.Has(key) {
				t.Errorf("%s.html uses %s, want only texts from internal/format/language", name, key)
			}
		}
	}
}
