package lookalike_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"golang.org/x/net/idna"

	"mirnode/internal/format/lookalike"
)

func TestNamesThatLookTheSame(t *testing.T) {
	const name = "The Daily Herald"
	for other, same := range map[string]bool{
		"THE DAILY HERALD":                     true,
		"The Daily HeraId":                     true,
		"The Dai1y-Herald.":                    true,
		"\u0422he D\u0430ily \u041d\u0435rald": true, // Cyrillic
		"The Daily Hérald ✓":                   true,
		"Ｔｈｅ Daily Her\u200dald":               true,
		"The Daily Gerald":                     false,
		"The Herald":                           false,
	} {
		if got := lookalike.Skeleton(other) == lookalike.Skeleton(name); got != same {
			t.Errorf("%q looks like %q: got %v, want %v", other, name, got, same)
		}
	}
	if lookalike.Skeleton("कमल") == lookalike.Skeleton("कोमल") {
		t.Error("a vowel sign was dropped like an accent")
	}
}

func TestLettersThatPassForLatinOnes(t *testing.T) {
	for fake, name := range map[string]string{
		"\u0392\u0392\u03f9": "BBC", "\u03f2nn": "CNN", "The \u00feost": "The Post", "Ne\u0448s": "News", "\u0299\u0299\u1d04": "BBC",
	} {
		if !lookalike.SameName(fake, name) {
			t.Errorf("%q does not look like %q", fake, name)
		}
	}
}

func TestAddedWordsHideNoName(t *testing.T) {
	for _, c := range []struct{ a, b, want string }{
		{"The Daily Herald", "Daily Herald", "same"},
		{"The Daily Herald", "TheDailyHerald", "same"},
		{"The Daily Herald", "Daily Herald Online", "part"},
		{"The Daily Herald", "Official: DailyHera1d (UK)", "part"},
		{"Daily Herald", "News from the Daily Herald", "part"},
		{"The Daily Herald", "The Herald", ""},
		{"The Daily Herald", "The Daily Mirror", ""},
		{"Daily Herald Online", "Daily Herald Archive", ""},
		{"News", "Example News", ""},
	} {
		for _, pair := range [][2]string{{c.a, c.b}, {c.b, c.a}} {
			var index lookalike.Index
			index.Put(lookalike.Holder{ID: "1", Domain: "one.test", Name: pair[0]})
			got := ""
			for _, m := range index.Find(pair[1], "other.test") {
				if got = "same"; !m.SameName || m.PartOfName {
					got = "part"
				}
			}
			if got != c.want {
				t.Errorf("searching for %q finds %q as %q, want %q", pair[1], pair[0], got, c.want)
			}
		}
	}
}

func TestAOneWordNameNeedsItsDomain(t *testing.T) {
	for _, c := range []struct {
		word, domain, other string
		found               bool
	}{
		{"Reuters", "reuters.test", "Reuters Online", true},
		{"The Guardian", "www.theguardian.test", "The Guardlan (UK)", true},
		{"Reuters", "squatter.test", "Reuters Online", false},
		{"Reuters", "reuters.squatter.test", "Reuters Online", false},
		{"News", "news.test", "Example News", false},
		{"Sun", "sun.test", "Sunday Post", false},
	} {
		short := lookalike.Holder{ID: "1", Domain: c.domain, Name: c.word}
		long := lookalike.Holder{ID: "2", Domain: "other.test", Name: c.other}
		for _, pair := range [][2]lookalike.Holder{{short, long}, {long, short}} {
			var index lookalike.Index
			index.Put(pair[0])
			got := index.Find(pair[1].Name, pair[1].Domain)
			if (len(got) > 0) != c.found || c.found && !got[0].PartOfName {
				t.Errorf("searching for %+v finds %+v, want a part of the name: %v", pair[1], got, c.found)
			}
		}
	}
}

func TestDomainsThatLookAlike(t *testing.T) {
	cyrillic, err := idna.ToASCII("\u0441\u043e\u0440\u0435.test")
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		a, b  string
		alike bool
	}{
		{"herald.test", "heraid.test", true},
		{"herald.test", "news.hera1d.test", true},
		{"herald.test", "herald.co.uk", true},
		{"herald.test", "her-ald.test", true},
		{"herald.test", "herald-test.com", true},
		{"herald.test", "herald.github.io", true},
		{"herald.github.io", "herold.github.io", true},
		{"times.test", "tirnes.test", true},
		{"cope.test", cyrillic, true},
		{"herald.test", "herald.test.evil.test", true},
		{"herald.test", "www.herald.test-login.example", true},
		{"theherald.test", "theherald.test.evil.test", true},
		{"herald.test", "herald.evil.test", false},
		{"herald.test", "news.herald.test", false},
		{"herald.test", "harold.test", false},
		{"bbc.test", "abc.test", false},
		{"news.one.test", "news.two.test", false},
	} {
		for _, pair := range [][2]string{{c.a, c.b}, {c.b, c.a}} {
			var index lookalike.Index
			index.Put(lookalike.Holder{ID: "1", Domain: pair[0], Name: "One"})
			found := index.Find("Two", pair[1])
			if alike := len(found) == 1 && found[0].SimilarDomain && !found[0].SameName; alike != c.alike {
				t.Errorf("%s looks like %s: got %v, want %v", pair[1], pair[0], found, c.alike)
			}
		}
	}
}

func TestEveryTypoIsFound(t *testing.T) {
	for _, label := range []string{"abcdef", "abcdefg", "abcdefgh"} {
		var index lookalike.Index
		index.Put(lookalike.Holder{ID: "1", Domain: label + ".test", Name: "One"})
		typos := []string{label + "x"}
		for i := range len(label) {
			typos = append(typos, label[:i]+"x"+label[i:], label[:i]+"x"+label[i+1:], label[:i]+label[i+1:])
			if i > 0 {
				typos = append(typos, label[:i-1]+label[i:i+1]+label[i-1:i]+label[i+1:])
			}
		}
		for _, typo := range typos {
			if len(index.Find("Two", typo+".test")) != 1 {
				t.Errorf("%s was not found for %s", label, typo)
			}
		}
	}
}

func TestSubdomainsDoNotFloodASearch(t *testing.T) {
	var index lookalike.Index
	start := time.Now()
	for i := range 2_000 {
		index.Put(lookalike.Holder{
			ID: fmt.Sprint(i), Domain: fmt.Sprintf("s%d.cheap.test", i), Name: "Herald",
			Since: start.Add(time.Duration(i)),
		})
	}
	index.Put(lookalike.Holder{ID: "late", Domain: "late.test", Name: "Herald", Since: start.Add(time.Hour)})
	found := index.Find("Herald", "")
	if len(found) != 21 || found[0].ID != "0" || found[20].ID != "late" {
		t.Fatalf("got %d matches, want the first 20 of cheap.test and then late.test", len(found))
	}
	for i := range 1_999 {
		index.Delete(fmt.Sprint(i))
	}
	index.Put(lookalike.Holder{ID: "late", Domain: "late.test", Name: "Renamed"})
	found = index.Find("Herald", "")
	if !slices.EqualFunc(found, []string{"1999"}, func(m lookalike.Match, id string) bool { return m.ID == id }) {
		t.Errorf("after deleting and renaming the others, got %v", found)
	}
}

// An invisible character takes a text off the short path for ASCII.
func TestSkeletonOfASCII(t *testing.T) {
	for first := range rune(128) {
		for second := range rune(128) {
			text := string([]rune{first, second})
			if got, want := lookalike.Skeleton(text), lookalike.Skeleton(text+"\u200b"); got != want {
				t.Errorf("Skeleton(%q) = %q, want %q", text, got, want)
			}
		}
	}
}
