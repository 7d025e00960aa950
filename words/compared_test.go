package words_test

import (
	"fmt"
	"strings"
	"testing"

	"mirnode/client"
	"mirnode/words"
)

func TestTheFileThatACopyMatchesLeads(t *testing.T) {
	const (
		denied    = " says a picture like this one is not theirs"
		published = " has published a picture that looks like this one"
		both      = denied + ", and has published another that looks like it"
	)
	// Each file has its statement, its grade and the outcome of its comparison.
	for files, want := range map[string]string{
		"a.test ISSUED_BY/strong/no-difference; a.test NOT_ISSUED_BY/strong/different":     "a.test" + published,
		"a.test ISSUED_BY/strong/different; a.test NOT_ISSUED_BY/strong/no-difference":     "a.test" + denied,
		"a.test ISSUED_BY/strong/no-difference; a.test NOT_ISSUED_BY/strong/":              "a.test" + published + "|a.test" + denied,
		"a.test ISSUED_BY/strong/no-difference; a.test NOT_ISSUED_BY/strong/no-difference": "a.test" + both,
		"a.test ISSUED_BY/strong/different; a.test NOT_ISSUED_BY/strong/different":         "a.test" + both,

		"a.test ISSUED_BY/strong/different":         "a.test has published a picture like this one, but your copy differs from it",
		"a.test NOT_ISSUED_BY/strong/different":     "a.test" + denied,
		"a.test NOT_ISSUED_BY/layout/no-difference": "a.test" + denied,
		"a.test NOT_ISSUED_BY/layout/different":     "Nobody has said anything about this file",
		"a.test NOT_ISSUED_BY/strong/layout":        "Nobody has said anything about this file",

		// A later domain gets one sentence, about the file that the copy matches.
		"a.test ISSUED_BY older/strong/no-difference; new.test NOT_ISSUED_BY/strong/no-difference; new.test ISSUED_BY/strong/different": "a.test" + published + "|new.test" + denied,

		// A forger who adds a sticker and signs the result does not displace the denial.
		"new.test ISSUED_BY/strong/no-difference; a.test NOT_ISSUED_BY older/strong/different": "a.test" + denied + "|new.test" + published,
	} {
		similar := client.Similar{Code: "ISCC:EE"}
		for i, file := range strings.Split(files, ";") {
			parts := strings.Split(file, "/")
			similar.Matches = append(similar.Matches, client.Match{
				ArtifactHash: fmt.Sprint(i), Assertions: said(parts[0]), Grade: client.Grade(parts[1]),
				Compared: client.Comparison(parts[2]),
			})
		}
		r, listed := words.ReadSimilar(&client.Lookup{}, &similar, "node.example")
		got := r.Headline.String()
		for _, added := range r.Additions {
			got += "|" + added.Says.String()
		}
		if differs := strings.Contains(r.Query(), "differs="); strings.HasSuffix(want, "differs from it") && !differs {
			t.Errorf("%s: the link has the query %q, which does not say that the copy differs", files, r.Query())
		}
		if got != want || len(listed) != len(similar.Matches) {
			t.Errorf("%s: got %q with %d listed files, want %q with all", files, got, len(listed), want)
		}
	}
}

func TestAPublishedFileIsNotShownWithTheDenialOfItsDoctoredVersion(t *testing.T) {
	for compared, want := range map[client.Comparison]int{
		client.ComparedDifferent: 0, client.ComparedNoDifference: 1, "": 1,
	} {
		both := said("a.test ISSUED_BY, a.test NOT_ISSUED_BY")
		similar := &client.Similar{Code: "ISCC:EE", Matches: []client.Match{
			{ArtifactHash: "1", Assertions: both[1:], Grade: client.GradeStrong, Compared: compared},
		}}
		r, listed := words.ReadSimilar(&client.Lookup{Assertions: both[:1]}, similar, "node.example")
		if len(r.Additions) != want || len(listed) != 1 {
			t.Errorf("after the comparison %q, %d sentences are added and %d files are listed, want %d and 1",
				compared, len(r.Additions), len(listed), want)
		}
	}
}
