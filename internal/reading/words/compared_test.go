package words_test

import (
	"fmt"
	"strings"
	"testing"

	"mirnode/client"
	"mirnode/internal/reading/words"
)

func TestTheFileThatACopyMatchesLeads(t *testing.T) {
	const (
		uncompared = "Not compared in detail: a.test says a picture like this one is not theirs"
		denied     = " says is not theirs"
		published  = " has published"
		copyOf     = "This looks like a picture that "
		notDenied  = "This picture differs from a similar one that a.test says is not theirs"
		cropOf     = "This picture matches only part of a larger one that a.test "
		altered    = "This picture differs from a similar one that a.test has published"
	)
	// Each file has its statement, its grade and the outcome of its comparison.
	for files, want := range map[string]string{
		"a.test ISSUED_BY/strong/no-difference; a.test NOT_ISSUED_BY/strong/different":     copyOf + "a.test" + published,
		"a.test ISSUED_BY/strong/different; a.test NOT_ISSUED_BY/strong/no-difference":     copyOf + "a.test" + denied,
		"a.test ISSUED_BY/strong/no-difference; a.test NOT_ISSUED_BY/strong/":              copyOf + "a.test" + published + "|" + uncompared,
		"a.test ISSUED_BY/strong/no-difference; a.test NOT_ISSUED_BY/strong/no-difference": copyOf + "a.test" + denied + "|" + copyOf + "a.test" + published,
		"a.test ISSUED_BY/strong/different; a.test NOT_ISSUED_BY/strong/different":         notDenied + "|" + altered,

		"a.test ISSUED_BY/strong/different":         altered,
		"a.test NOT_ISSUED_BY/strong/different":     notDenied,
		"a.test NOT_ISSUED_BY/layout/no-difference": copyOf + "a.test" + denied,
		"a.test NOT_ISSUED_BY/layout/different":     notDenied,
		"a.test NOT_ISSUED_BY/strong/layout":        "Only a possible match was found",

		// Another person's portrait, and a card whose own day has no detail code.
		"a.test NOT_ISSUED_BY/strong/unconfirmed":                     "Only a possible match was found",
		"a.test ISSUED_BY/layout/different; a.test ISSUED_BY/layout/": "Only a possible match was found",

		// A genuine photograph is a part of the forgery that was made from it.
		"a.test NOT_ISSUED_BY/strong/cropped; a.test ISSUED_BY/weak/no-difference": copyOf + "a.test" + published,
		"a.test NOT_ISSUED_BY/strong/cropped; a.test ISSUED_BY/weak/cropped":       cropOf + "has published|" + cropOf + "says is not theirs",

		// A later domain gets one sentence, about the file that the copy matches.
		"a.test ISSUED_BY older/strong/no-difference; new.test NOT_ISSUED_BY/strong/no-difference; new.test ISSUED_BY/strong/different": copyOf + "a.test" + published + "|" + copyOf + "new.test" + denied,

		// A forger who adds a sticker and signs the result does not displace the denial.
		"new.test ISSUED_BY/strong/no-difference; a.test NOT_ISSUED_BY older/strong/different": notDenied + "|" + copyOf + "new.test" + published,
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
		if differs := strings.Contains(r.Query(), "differs="); want == altered && !differs {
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

func TestATrimmedForgeryDoesNotPassForThePhotographInIt(t *testing.T) {
	for name, test := range map[string]struct {
		photograph, forgery float64 // the shares of the reader's picture that they match
		additions           int
	}{
		"the forgery with most of its bar":    {0.91, 0.96, 1},
		"the photograph without the bar":      {0.95, 0.96, 0},
		"the photograph without a wide frame": {0.95, 1, 0},
	} {
		both := said("a.test ISSUED_BY, a.test NOT_ISSUED_BY")
		similar := &client.Similar{Code: "ISCC:EE", Matches: []client.Match{
			{ArtifactHash: "1", Assertions: both[:1], Compared: client.ComparedNoDifference, ComparedShare: test.photograph},
			{ArtifactHash: "2", Assertions: both[1:], Compared: client.ComparedCropped, ComparedShare: test.forgery},
		}}
		r, _ := words.ReadSimilar(&client.Lookup{}, similar, "node.example")
		if len(r.Additions) != test.additions {
			t.Errorf("%s: %d sentences follow %q, want %d", name, len(r.Additions), r.Headline, test.additions)
		}
		if want := test.additions > 0; strings.Contains(r.Query(), "-part9") != want {
			t.Errorf("%s: the link has the query %q, want it to have the photograph's share: %t", name, r.Query(), want)
		}
	}
}

func TestACopyDoesNotDifferWhileItsDomainHasUncomparedPictures(t *testing.T) {
	differing := func(more int) []client.Match {
		return []client.Match{{
			ArtifactHash: "1", Assertions: said("a.test ISSUED_BY"), Compared: client.ComparedDifferent, More: more,
		}}
	}
	for name, test := range map[string]struct {
		similar client.Similar
		differs bool
	}{
		"the domain has more":        {client.Similar{Matches: differing(3), More: 33, Keypoints: 128}, false},
		"only others have more":      {client.Similar{Matches: differing(0), More: 33, Keypoints: 128}, true},
		"a search without keypoints": {client.Similar{Matches: differing(0), More: 1}, false},
	} {
		test.similar.Code = "ISCC:EE"
		r, _ := words.ReadSimilar(&client.Lookup{}, &test.similar, "node.example")
		if strings.Contains(r.Headline.String(), "differs") != test.differs {
			t.Errorf("%s: the headline is %q, want it to say \"differs\": %t", name, r.Headline, test.differs)
		}
	}
}

func TestACandidateCountsOnlyAfterItsComparison(t *testing.T) {
	for compared, want := range map[client.Comparison]string{
		"": "", client.ComparedLayout: "", client.ComparedUnknown: "",
		client.ComparedSharedPart: "overlap", client.ComparedCropped: "crop", client.ComparedNoDifference: "copy",
	} {
		similar := &client.Similar{Code: "ISCC:EE", Candidates: []client.Match{{
			ArtifactHash: "1", Assertions: said("a.test NOT_ISSUED_BY"), Matched: client.MatchedKeypoints, Compared: compared,
		}}}
		got := ""
		if _, listed := words.ReadSimilar(&client.Lookup{}, similar, "node.example"); len(listed) > 0 {
			got = listed[0].Match
		}
		if got != want {
			t.Errorf("after the comparison %q, the candidate is listed as %q, want %q", compared, got, want)
		}
	}
}
