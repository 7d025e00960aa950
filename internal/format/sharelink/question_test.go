package sharelink_test

import (
	"errors"
	"net/url"
	"reflect"
	"slices"
	"strings"
	"testing"

	"mirnode/internal/format/sharelink"
)

var wholeQuestion = sharelink.Question{
	ID: strings.Repeat("a", 64), Domain: "news.test", Issuer: "issuer_" + strings.Repeat("1", 32), Search: "failed",
	Extent: "first-frame", Extras: "hidden,subtitles",
	Matches: []sharelink.Match{
		{Statement: strings.Repeat("b", 64), Outcome: "-copy~sound_different_share91_57to66", Differs: true},
		{Statement: strings.Repeat("c", 64)},
	},
}

func TestALinkKeepsItsWholeQuestionHoweverItIsPassedOn(t *testing.T) {
	link := wholeQuestion.Link("https://node.test")
	described := "https://node.test/assertions?hash=" + strings.Replace(wholeQuestion.String(), "?", "&", 1)
	inLike := strings.Index(link, "like=") + 20
	for way, text := range map[string]string{
		"by itself":                       link,
		"in a sentence":                   "Have you seen (" + link + "). It is odd?",
		"with a network's parameter":      link + "&fbclid=IwAR0",
		"with a fragment":                 link + "#compare-copy",
		"in capitals":                     strings.ToUpper(link),
		"escaped for HTML":                strings.ReplaceAll(link, "&", "&amp;"),
		"wrapped by a mail program":       "https://mail.test/?url=" + url.QueryEscape(link) + "&data=05",
		"broken within its hash":          link[:40] + "\n" + link[40:],
		"broken within a statement":       link[:inLike] + "\n" + link[inLike:],
		"as for a video's description":    described,
		"after the hash on another line":  wholeQuestion.ID + "\n" + link,
		"before another link":             link + " https://node.test/a/" + strings.Repeat("d", 64) + "?domain=a.test",
		"quoted in a reply":               "> " + link[:inLike] + "\n> " + link[inLike:],
		"after its shortened text":        "[" + link[:inLike] + "…](" + link + ")",
		"with a tracker that has a query": link + "&ref=" + url.QueryEscape("https://s.test/?search=a b&like=1"),
		"wrapped twice":                   "https://a.test/?u=" + url.QueryEscape("https://b.test/?u="+url.QueryEscape(link)),
		"before a number":                 link + " 2026 was different",
	} {
		if got := sharelink.QuestionIn(text, wholeQuestion.ID); !reflect.DeepEqual(got, wholeQuestion) {
			t.Errorf("%s, the question is %s, want %s", way, got, wholeQuestion)
		}
	}
	if got, ok := sharelink.QuestionOf(wholeQuestion.String()); !ok || !reflect.DeepEqual(got, wholeQuestion) {
		t.Errorf("QuestionOf() = %s, %v, want %s", got, ok, wholeQuestion)
	}
}

func TestALinkSurvivesAnyWidthOfLines(t *testing.T) {
	dubbed := sharelink.Question{ID: wholeQuestion.ID, Matches: wholeQuestion.Matches[:1]}
	for _, want := range []sharelink.Question{wholeQuestion, dubbed} {
		for width := 65; width < 400; width++ {
			var lines []string
			for line := range slices.Chunk([]byte(want.Link("https://node.test")), width) {
				lines = append(lines, string(line))
			}
			if strings.Trim(lines[len(lines)-1], "abcdefghijklmnopqrstuvwxyz") == "" {
				continue // only letters are left, and they look like a word
			}
			text := "See " + strings.Join(lines, "\n") + " thanks"
			if got := sharelink.QuestionsIn(text); !reflect.DeepEqual(got, []sharelink.Question{want}) {
				t.Errorf("QuestionsIn(%q) = %s, want %s", text, got, want)
			}
		}
	}
}

func TestALinkThatEndsBeforeItsMatchIsCutOff(t *testing.T) {
	link, _, _ := strings.Cut(wholeQuestion.Link("https://node.test"), "&like=")
	if err := sharelink.QuestionIn(link+" thanks", wholeQuestion.ID).Check(); !errors.Is(err, sharelink.ErrDamaged) {
		t.Errorf("Check() of %s = %v, want %v", link, err, sharelink.ErrDamaged)
	}
}

func TestAQuestionNeverLosesAMatchSilently(t *testing.T) {
	var many []string
	for digit := range sharelink.MaxMatches + 1 {
		many = append(many, strings.Repeat("0123456789ab"[digit:digit+1], 64))
	}
	for _, c := range []struct {
		likes []string
		want  error
	}{
		{many[:sharelink.MaxMatches], nil},
		{many, sharelink.ErrTooMany},
		{[]string{many[0][:40]}, sharelink.ErrDamaged},
		{[]string{many[0] + "0"}, sharelink.ErrDamaged},
		{[]string{""}, sharelink.ErrDamaged},
	} {
		q := sharelink.ParseQuestion(wholeQuestion.ID, url.Values{"like": c.likes}.Encode())
		if err := q.Check(); !errors.Is(err, c.want) {
			t.Errorf("Check() of the matches %q = %v, want %v", c.likes, err, c.want)
		}
	}
}

func FuzzQuestion(f *testing.F) {
	f.Add(wholeQuestion.Query()[1:])
	f.Fuzz(func(t *testing.T, text string) {
		q := sharelink.ParseQuestion(wholeQuestion.ID, text)
		if again, _ := sharelink.QuestionOf(q.String()); again.String() != q.String() {
			t.Errorf("the question %s is read again as %s", q, again)
		}
	})
}

func TestEveryOutcomeThatAReleaseHasWrittenIsRead(t *testing.T) {
	statement := strings.Repeat("b", 64)
	for _, outcome := range []string{
		"", "-copy", "-crop", "-crop7", "-part42", "-related", "-layout", "-overlap", "-scene", "-still", "~mirrored",
		"-copy~frames_no-difference_count6_share100_changed3_gap12~sound_cropped_retimed_extended~mirrored",
		"~frames_unknown~sound_different_share91_0to0_57to66_100to36000", "-scene~frames_shared-part~sound_unrelated",
	} {
		want := sharelink.Question{ID: wholeQuestion.ID, Matches: []sharelink.Match{{Statement: statement, Outcome: outcome}}}
		for _, query := range []string{"like=" + statement + outcome, "like=assertion_" + statement + outcome} {
			if got := sharelink.ParseQuestion(want.ID, query); !reflect.DeepEqual(got, want) {
				t.Errorf("ParseQuestion(%q) = %s, want %s", query, got, want)
			}
		}
	}
}
