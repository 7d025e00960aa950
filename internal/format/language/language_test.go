package language_test

import (
	"bytes"
	"encoding/json"
	"flag"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"mirnode/internal/format/language"
)

var update = flag.Bool("update", false, "rewrite each translation's stamps.json")

func TestEveryTranslationIsCompleteAndCurrent(t *testing.T) {
	for _, l := range language.All()[1:] {
		folder := "texts/" + l.Tag
		for _, gap := range l.Gaps() {
			t.Errorf("%s: %s; see docs/guides/add-a-language.md", folder, gap)
		}
		stamps, err := language.Stamps(os.DirFS(folder))
		if err != nil {
			t.Fatal(err)
		}
		want, _ := json.MarshalIndent(stamps, "", "  ")
		want = append(want, '\n')
		if *update {
			if err := os.WriteFile(folder+"/stamps.json", want, 0o600); err != nil {
				t.Fatal(err)
			}
		}
		if got, _ := os.ReadFile(folder + "/stamps.json"); !bytes.Equal(got, want) {
			t.Errorf("%s/stamps.json does not fit the texts; -update rewrites it", folder)
		}
	}
}

func TestMatch(t *testing.T) {
	for wanted, want := range map[string]string{
		"es": "es", "es-MX": "es", "pt-PT": "pt", "AR-eg": "ar", "de-CH,de;q=0.9,en;q=0.8": "de",
		"en-US,de": "en", "ja, fr;q=0.5": "fr", "fr;q=0.1, de": "de", "xx,de": "de", "de,en;q=abc": "de",
		"": "", "ja": "", "*": "", "de;q=0": "", "../de": "", strings.Repeat("de,", 200): "",
	} {
		got := ""
		if l := language.Match(wanted); l != nil {
			got = l.Tag
		}
		if got != want {
			t.Errorf("Match(%.40q) = %q, want %q", wanted, got, want)
		}
	}
}

func folderWith(texts string) fstest.MapFS {
	return fstest.MapFS{
		"about.json": {Data: []byte(`{"name": "Test", "direction": "ltr"}`)},
		"texts.json": {Data: []byte(texts)},
	}
}

func open(t *testing.T, tag string, folder fstest.MapFS) *language.Language {
	t.Helper()
	l, err := language.Open(tag, folder)
	if err != nil {
		t.Fatal(err)
	}
	return l
}

func TestGapsAreNamed(t *testing.T) {
	for texts, want := range map[string]string{
		`{}`:                                     "state.none is missing",
		`{"state.none": ""}`:                     "state.none is empty",
		`{"state.nil": "x"}`:                     "state.nil has no English text",
		`{"state.theirs": "{who}"}`:              "state.theirs has the values [{who}] instead of [{issuer}]",
		`{"state.none": "{"}`:                    "state.none has the values [{] instead of []",
		`{"format.months": "a|b"}`:               "format.months has the wrong number of items",
		`{"match.part": "{sentence}"}`:           `match.part lacks the form "picture"`,
		`{"report": {"other": "x", "few": "y"}}`: `report has the unknown form "few"`,
		`{`:                                      "the folder cannot be read: texts.json: unexpected end of JSON input",
	} {
		if got := open(t, "it", folderWith(texts)).Gaps(); !slices.Contains(got, want) {
			t.Errorf("%s has %d gaps, but not %q", texts, len(got), want)
		}
	}
}

func TestAnOutdatedSentenceTurnsItsWholeAnswerEnglish(t *testing.T) {
	folder := folderWith(`{"share.copy": "Copia", "report": "Segnala"}`)
	stamps, _ := language.Stamps(folder)
	stamps["report"] = "00000000" + stamps["report"][8:] // the English text was different then
	stored, _ := json.Marshal(stamps)
	folder["stamps.json"] = &fstest.MapFile{Data: stored}
	wantAnswer := func(second, want string) {
		t.Helper()
		got, _ := language.Whole(open(t, "it", folder), func(l *language.Language) (string, error) {
			return l.Text("share.copy") + " " + l.Text(second), nil
		})
		if got != want {
			t.Errorf("the answer with %s is %q, want %q", second, got, want)
		}
	}
	wantAnswer("share.copy", "Copia Copia")
	wantAnswer("report", "Copy Report")
	wantAnswer("share.link", "Copy Link")
	if want := "report is outdated"; !slices.Contains(open(t, "it", folder).Gaps(), want) {
		t.Errorf("the gaps lack %q", want)
	}
	folder["texts.json"].Data = []byte(`{"share.copy": "Copia", "report": "Segnalalo"}`)
	wantAnswer("report", "Copia Segnalalo")
}

func TestValues(t *testing.T) {
	german, arabic := language.Match("de"), language.Match("ar")
	polish := open(t, "pl", folderWith(`{"like.shared": {"one": "sekunda", "few": "{count} sekundy", "other": "{count} sekund"}}`))
	day := time.Date(2026, time.March, 2, 15, 4, 0, 0, time.UTC)
	for _, c := range []struct{ got, want string }{
		{language.English.Time(day), "2 March 2026, 15:04 UTC"},
		{german.Date(day), "2. März 2026"},
		{german.Value(-123456), "-123.456"},
		{german.Quote("a“ sagt „b"), "„a‘ sagt ‚b“"},
		{german.List([]string{"a", "b", "c"}), "a, b und c"},
		{arabic.Value("24.test"), "\u206624.test\u2069"},
		{arabic.Value(arabic.Date(day)), "\u20672 مارس 2026\u2069"},
		{polish.Text("like.shared", 1), "sekunda"},
		{polish.Text("like.shared", 22), "22 sekundy"},
		{polish.Text("like.shared", 12), "12 sekund"},
	} {
		if c.got != c.want {
			t.Errorf("got %q, want %q", c.got, c.want)
		}
	}
}

// No translation can make the node panic, or lose a value.
func FuzzTranslation(f *testing.F) {
	for _, text := range []string{`"{issuer}!"`, `"{{issuer}"`, `"{0}"`, `null`, `{"one": "{count}", "other": "{issuer}"}`} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		l := open(t, "it", folderWith(`{"state.theirs": `+text+`}`))
		if got := l.Text("state.theirs", "a.test"); !strings.Contains(got, "a.test") {
			t.Errorf("%s gives %q, want a sentence with a.test", text, got)
		}
	})
}
