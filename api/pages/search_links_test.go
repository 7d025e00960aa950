package pages_test

import (
	"math/rand/v2"
	"net/url"
	"strings"
	"testing"

	"mirnode/api/pages"
	"mirnode/internal/format/sharelink"
	"mirnode/internal/testkit/testtier"
)

// sentences has what people write around a link, in the six languages of the pages.
var sentences = []string{
	"100% fake", "99% sure it is fake", "2027; see the news", "13:30 is where it starts", "40 people sent me this",
	"- still online", "- copy it to your friends", "I saw it on bbc.com, in the Q&A", "Is it real? I doubt it.",
	"@some_name look", "#fake_news", "_really_ ~not~ *true*", "e.g. 5to9", "so-called proof :-)",
	"¿Es falso? 50% de la gente lo cree", "a las 13:30, según @el_país", "¡Mira esto! «No es suyo»",
	"„Das ist zu 100 % gefälscht“, sagt er", "2. Versuch: z.B. hier", "ab 18 Uhr & später",
	"« C’est faux » à 99,9 % !", "de 10h30 à 11h ; voilà", "e-mail de l’équipe",
	"é 100% falso, né?", "a 1ª foto custa R$ 20", "da “fonte” @joão_23",
	"، هذا مزيف ١٠٠٪", "هل رأيت هذا؟ 2027", "«ليس لهم» @اسم_1", "😱", "👍🏽 100", "1️⃣ 🇧🇷",
}

// marks has the pairs that cling to the two ends of a link.
var marks = [][2]string{
	{"", ""}, {"", "."}, {"", ","}, {"", ";"}, {"", "?"}, {"", "!"}, {"", "..."}, {"", "…"}, {"", "،"}, {"", "؟"},
	{"", "😱"}, {"", "@name"}, {"", "%"}, {"(", ")."}, {"<", ">"}, {`"`, `"`}, {"“", "”"}, {"„", "“"}, {"«", "»"},
	{"*", "*"}, {"_", "_"}, {"\u2066", "\u2069"},
}

var (
	statement = strings.Repeat("b", 64)
	// wholeQueries are in the form that a node writes.
	wholeQueries = []string{
		"domain=news.test", "issuer=issuer_" + digits[:32], "search=failed",
		"like=" + statement, "like=" + statement + "-copy", "like=" + statement + "-crop", "like=" + statement + "-part4",
		"like=" + statement + "-copy~mirrored", "differs=" + statement + "&like=" + statement + "~sound_different_5to6",
		"domain=news.test&extent=first-page&extras=hidden%2Csubtitles&like=" + statement + "-copy&like=" + digits,
	}
	damagedQueries = []string{
		"domain=news..test", "issuer=issuer_" + digits[:9], "search=fai", "extent=first-pa", "extras=hidd",
		"like=", "like=" + statement[:40], "like=%zz" + statement, "like=" + statement + "-copy100",
		"like=" + statement + "-forged", "like=" + statement + "~sound_odd", "differs=" + statement,
	}
	trackers = []string{"", "&lang=es", "&fbclid=IwAR0_x-1", "?utm_source=a%20b&utm_medium=100%", "&s=20&amp"}
)

func pick[T any](random *rand.Rand, from ...T) T { return from[random.IntN(len(from))] }

// messagesWith returns messages that have the link with a query among ordinary sentences.
func messagesWith(random *rand.Rand, query string) []string {
	messages := make([]string, testtier.Sized(100, 3000))
	for i := range messages {
		link := "https://node.test/a/" + digits + "?" + query + pick(random, trackers...)
		switch pick(random, "plain", "wrapped", "broken") {
		case "wrapped":
			link = "https://l.facebook.test/l.php?u=" + url.QueryEscape(link) + "&h=AT0"
		case "broken":
			// A break within the last value can leave a whole link, which then keeps its own meaning.
			at := 1 + random.IntN(strings.Index(link, query)+strings.LastIndex(query, "="))
			link = link[:at] + "\n" + link[at:]
		}
		around := pick(random, marks...)
		parts := []string{
			pick(random, "", pick(random, sentences...)), around[0] + link + around[1],
			pick(random, sentences...), pick(random, sentences...),
		}
		messages[i] = strings.Join(parts, pick(random, " ", "\n", "\u00a0"))
	}
	return messages
}

func TestAWholeLinkKeepsItsMeaningAmongAnyWords(t *testing.T) {
	random := rand.New(rand.NewPCG(testtier.Seed(t), 0))
	for _, query := range wholeQueries {
		want := pages.Search{Kind: pages.SearchPage, Value: "/a/" + digits + "?" + query}
		for _, message := range messagesWith(random, query) {
			if got := pages.ParseSearch(message); got != want {
				t.Fatalf("ParseSearch(%q) = %v, want %v", message, got, want)
			}
		}
	}
}

func TestADamagedLinkStaysDamagedAmongWords(t *testing.T) {
	random := rand.New(rand.NewPCG(testtier.Seed(t), 0))
	for _, query := range damagedQueries {
		for _, message := range messagesWith(random, query) {
			got := pages.ParseSearch(message)
			if q, _ := sharelink.QuestionOf(strings.TrimPrefix(got.Value, "/a/")); !q.Damaged {
				t.Fatalf("ParseSearch(%q) = %v, want the page of a damaged link", message, got)
			}
		}
	}
}
