package words_test

import (
	"cmp"
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"mirnode/client"
	"mirnode/internal/format/language"
	"mirnode/internal/media/extent"
	"mirnode/internal/reading/position"
	"mirnode/internal/reading/words"
	"mirnode/protocol"
)

var update = flag.Bool("update", false, "rewrite testdata/sentences*.txt")

// matches has a result of a search for each kind of match but the exact file.
var matches = map[string]client.Match{
	"copy":    {Compared: client.ComparedNoDifference, ComparedShare: 0.95},
	"differs": {Compared: client.ComparedDifferent, ComparedShare: 0.95, Grade: client.GradeWeak},
	"part":    {Compared: client.ComparedNoDifference, ComparedShare: 0.42},
	"alike":   {Grade: client.GradeStrong},
	"related": {Grade: client.GradeWeak},
	"crop":    {Compared: client.ComparedCropped},
	"overlap": {Compared: client.ComparedSharedPart},
	"scene":   {Grade: client.GradeStrong, Matched: client.MatchedFrames},
	"still":   {Grade: client.GradeStrong, Matched: client.MatchedFrame},
	"layout":  {Compared: client.ComparedLayout},
}

var kindsOfMatch = []string{
	"exact", "copy", "differs", "part", "alike", "scene", "related", "layout", "crop", "overlap",
}

// evidence reads files that are separated by semicolons. Each has its kind of match, a colon, and
// statements as for said.
func evidence(files string) position.Evidence {
	e := position.Evidence{Lookup: &client.Lookup{}, Similar: &client.Similar{Code: "ISCC:EE"}}
	for i, file := range strings.Split(files, "; ") {
		kind, statements, _ := strings.Cut(file, ": ")
		m, isSimilar := matches[kind]
		if !isSimilar {
			e.Lookup.Assertions = said(statements)
			continue
		}
		m.ArtifactHash, m.Assertions, m.Matched = fmt.Sprint(i), said(statements), cmp.Or(m.Matched, client.MatchedWhole)
		e.Similar.Matches = append(e.Similar.Matches, m)
	}
	return e
}

func readEvidence(e position.Evidence) *words.Reading {
	r, _ := words.ReadAnswer(position.Weigh(e), "node.test")
	return r
}

// firstScreen returns a reading as a reader sees it, with a label before its first line.
func firstScreen(label string, r *words.Reading) string {
	var lines []string
	lead := words.Addition{Says: r.Headline, Cautions: r.Cautions, Quotes: r.Quotes}
	for i, one := range slices.Concat([]words.Addition{lead}, r.Additions, r.Related) {
		lines = append(lines, one.Says.String())
		for _, caution := range one.Cautions {
			lines = append(lines, "  ! "+caution.String())
		}
		if i == 0 && r.Method != "" {
			lines = append(lines, "  "+r.Method)
		}
		for _, quote := range one.Quotes {
			lines = append(lines, "  "+strings.TrimSpace(quote.About+" “"+quote.Text+"”"))
		}
	}
	lines = append(lines, "  ("+strings.TrimSpace(r.Caveat+" "+r.Others)+")")
	return fmt.Sprintf("  %-12s%s %s\n", label, signOf(r), strings.Join(lines, "\n"+strings.Repeat(" ", 18)))
}

// signOf draws a reading's sign in its circle or its diamond.
func signOf(r *words.Reading) string {
	if r.Denied {
		return "<" + r.Sign + ">"
	}
	return "(" + r.Sign + ")"
}

// linkedFirst has situations in which a reader follows the link to the first statement.
var linkedFirst = []string{
	"council NOT_ISSUED_BY unverified quoted, posters.test ISSUED_BY",
	"creator ISSUED_BY unverified, creator METHOD ai unverified, herald.test NOT_ISSUED_BY, check.test DISPUTE",
	"creator ISSUED_BY unverified revoked, herald.test ISSUED_BY",
	"council.test NOT_ISSUED_BY added, posters.test ISSUED_BY older",
	"council.test NOT_ISSUED_BY added, council.test METHOD ai newer, posters.test ISSUED_BY older",
	"council.test NOT_ISSUED_BY added superseded, council.test NOT_ISSUED_BY newer, posters.test ISSUED_BY older",
	"council.test ISSUED_BY added, council.test NOT_ISSUED_BY second newer, posters.test ISSUED_BY older",
	"herald.test ISSUED_BY unanchored, posters.test NOT_ISSUED_BY older",
	"herald.test ISSUED_BY unanchored newer, herald.test NOT_ISSUED_BY second, posters.test ISSUED_BY older",
	"herald.test ISSUED_BY stolen newer, herald.test NOT_ISSUED_BY second, posters.test ISSUED_BY older",
	"herald.test ISSUED_BY second newer, herald.test NOT_ISSUED_BY sold",
}

func TestADomainsHeadlineIsShortAndItsSignGivesItsPosition(t *testing.T) {
	const mostWords = 14
	statements := said("herald.test ISSUED_BY revoked, herald.test METHOD revoked")
	for _, typ := range protocol.AssertionTypes() {
		statements = append(statements, said("herald.test "+string(typ))...)
	}
	for _, label := range position.Labels {
		labelled := said("herald.test " + string(label.Types[0]))
		labelled[0].Scope = label.Terms[0]
		statements = append(statements, labelled...)
	}
	for _, statement := range statements {
		exact, picture := evidence(""), evidence("copy: herald.test METHOD")
		video := recordingEvidence("video~frames_no-difference_count6~sound_no-difference_share100", "METHOD")
		sound := recordingEvidence("audio/audio~sound_no-difference_share100", "METHOD")
		exact.Lookup.Assertions = []client.Assertion{statement}
		picture.Similar.Matches[0].Assertions[0] = statement
		video.Similar.Matches[0].Assertions[0] = statement
		statement.Signed.ArtifactMimeType = "audio/mp4"
		sound.Similar.Candidates[0].Assertions[0] = statement
		want := signOf(readEvidence(exact))
		for _, e := range []position.Evidence{exact, picture, video, sound} {
			r := readEvidence(e)
			if got := len(strings.Fields(r.Headline.String())); got > mostWords {
				t.Errorf("%q has %d words, want at most %d", r.Headline, got, mostWords)
			}
			if got := signOf(r); got != want {
				t.Errorf("%q has the sign %s, want the exact file's %s", r.Headline, got, want)
			}
		}
	}
}

// together has the situations in which one statement could hide another.
var together = []string{
	"exact: herald.test METHOD ai, herald.test INTENT satire, herald.test ISSUED_BY newer",
	"differs: wire.test ISSUED_BY older; copy: check.test DISPUTE, check.test METHOD ai",
	"exact: wire.test ISSUED_BY older, check.test DISPUTE, second.test METHOD ai newer, third.test DISPUTE newer",
	"exact: cheap.test ISSUED_BY recent; copy: wire.test ISSUED_BY older revoked explained",
	"exact: wire.test ISSUED_BY revoked explained, wire.test ISSUED_BY second newer",
	"exact: wire.test ISSUED_BY revoked, wire.test ISSUED_BY newer",
	"copy: wire.test ISSUED_BY revoked explained, wire.test ISSUED_BY newer",
	"differs: wire.test NOT_ISSUED_BY revoked explained, wire.test NOT_ISSUED_BY newer",
	"part: herald.test ISSUED_BY newer; copy: herald.test NOT_ISSUED_BY",
	"copy: herald.test ISSUED_BY; differs: herald.test NOT_ISSUED_BY newer",
	"alike: herald.test ISSUED_BY newer; alike: herald.test NOT_ISSUED_BY",
	"exact: cheap.test ISSUED_BY; related: herald.test NOT_ISSUED_BY older",
	"exact: herald.test NOT_ISSUED_BY older recent, wire.test ISSUED_BY recent",
	"exact: herald.test ISSUED_BY, herald.test NOT_ISSUED_BY second newer",
	"scene: herald.test NOT_ISSUED_BY quoted",
	"still: herald.test NOT_ISSUED_BY quoted",
	"scene: herald.test ISSUED_BY; scene: herald.test NOT_ISSUED_BY quoted",
	"exact: herald.test ISSUED_BY; scene: herald.test NOT_ISSUED_BY quoted",
	"exact: herald.test ISSUED_BY; alike: herald.test NOT_ISSUED_BY quoted",
	"copy: wire.test ISSUED_BY older, check.test DISPUTE",
	"copy: wire.test ISSUED_BY older, herald.test NOT_ISSUED_BY",
	"copy: herald.test NOT_ISSUED_BY pdf",
	"copy: herald.test NOT_ISSUED_BY gif",
	"copy: check.test METHOD edited",
	"exact: herald.test ISSUED_BY older stolen, check.test METHOD ai",
	"exact: herald.test NOT_ISSUED_BY stolen quoted",
	"copy: herald.test NOT_ISSUED_BY stolen quoted",
	"exact: herald.test NOT_ISSUED_BY stolen revoked",
	"exact: herald.test NOT_ISSUED_BY compromised",
	"exact: herald.test NOT_ISSUED_BY compromised hosted",
	"exact: herald.test NOT_ISSUED_BY sold, herald.test ISSUED_BY second newer",
	"copy: herald.test NOT_ISSUED_BY sold, herald.test ISSUED_BY second newer",
	"exact: herald.test NOT_ISSUED_BY sold, herald.test ISSUED_BY sold second newer",
	"exact: herald.test NOT_ISSUED_BY sold, herald.test ISSUED_BY older second newer",
	"copy: herald.test ISSUED_BY 2013; copy: herald.test ISSUED_BY 2026 newer",
	"differs: herald.test ISSUED_BY 2013; copy: herald.test ISSUED_BY 2026 newer",
}

// Read testdata/sentences.txt as a reader would whenever you change it with -update.
// Have the changed lines of a translation's file translated back into English, and compare the two.
func TestEverySentence(t *testing.T) {
	for _, l := range language.All() {
		t.Run(l.Tag, func(t *testing.T) {
			golden := "testdata/sentences." + l.Tag + ".txt"
			if l.IsEnglish() {
				golden = "testdata/sentences.txt"
			}
			compareWithGolden(t, golden, everySentence(func(e position.Evidence) *words.Reading {
				r, _ := words.In(l).ReadAnswer(position.Weigh(e), "node.test")
				return r
			}))
		})
	}
}

func everySentence(readEvidence func(position.Evidence) *words.Reading) string {
	statements := []string{
		"METHOD ai", "INTENT satire", "ROLE_SCOPE photographer", "ISSUED_BY revoked", "NOT_ISSUED_BY revoked",
		"METHOD ai revoked", "OF_A_LATER_VERSION",
	}
	for i, typ := range protocol.AssertionTypes() {
		statements = slices.Insert(statements, i, string(typ))
	}
	var got strings.Builder
	for _, statement := range statements {
		got.WriteString(statement + "\n")
		for _, kind := range kindsOfMatch {
			got.WriteString(firstScreen(kind, readEvidence(evidence(kind+": herald.test "+statement))))
		}
		linked := evidence("copy: herald.test " + statement)
		linked.Similar.Code = ""
		got.WriteString(firstScreen("preview", readEvidence(linked).Preview()) + "\n")
	}

	got.WriteString("Nothing is found\n" + firstScreen("complete", readEvidence(evidence(""))))
	blocked := evidence("")
	blocked.Similar.Blocked = []client.Block{{}}
	got.WriteString(firstScreen("partial", readEvidence(blocked)))
	for _, why := range []position.Search{
		position.SearchSkipped, position.SearchFailed, position.SearchUnsupported, position.SearchUnheard,
	} {
		got.WriteString(firstScreen(string(why), readEvidence(position.Evidence{Lookup: &client.Lookup{}, Search: why})))
	}
	for _, part := range []extent.Extent{extent.FirstPage, extent.FirstFrame, extent.OnePicture} {
		got.WriteString("\nOnly the " + string(part) + " is read\n")
		for _, kind := range []string{"copy", "differs", "part", "alike", "related", "nothing"} {
			e := evidence("")
			if kind != "nothing" {
				e = evidence(kind + ": herald.test NOT_ISSUED_BY quoted")
			}
			e.Extent = part
			got.WriteString(firstScreen(kind, readEvidence(e)))
		}
	}
	got.WriteString("\nThe file has hidden material and subtitles\n")
	withExtras := evidence("alike: herald.test ISSUED_BY")
	withExtras.Extras = extent.Extras{Hidden: true, Subtitles: true}
	got.WriteString(firstScreen("alike", readEvidence(withExtras)))
	got.WriteString("\nLabels\n")
	for _, label := range position.Labels {
		for _, typ := range label.Types {
			e := evidence("exact: check.test " + string(typ))
			e.Lookup.Assertions[0].Scope = label.Terms[0]
			r := readEvidence(e)
			fmt.Fprintf(&got, "  %-12s%s %s\n", typ, signOf(r), r.Headline)
		}
	}
	for _, files := range together {
		got.WriteString("\n" + files + "\n" + firstScreen("", readEvidence(evidence(files))))
	}
	for _, statements := range linkedFirst {
		e := evidence("exact: " + statements)
		e.Issuer = e.Lookup.Assertions[0].Issuer.ID
		got.WriteString("\nlink: " + statements + "\n" + firstScreen("", readEvidence(e)))
	}
	return got.String() + recordingSentences(readEvidence)
}

func compareWithGolden(t *testing.T, golden, got string) {
	if *update {
		if err := os.WriteFile(golden, []byte(got), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(golden)
	if err != nil {
		t.Fatal(err)
	}
	gotLines, wantLines := strings.Split(got+"(end)", "\n"), strings.Split(string(want)+"(end)", "\n")
	for i := range min(len(gotLines), len(wantLines)) {
		if gotLines[i] != wantLines[i] {
			t.Fatalf("%s:%d: got %q, want %q; -update rewrites the file", golden, i+1, gotLines[i], wantLines[i])
		}
	}
}
