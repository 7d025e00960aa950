package words_test

import (
	"fmt"
	"strings"
	"testing"

	"mirnode/client"
	"mirnode/internal/reading/words"
)

// readSimilar words a file with these assertions, and similar files that are separated by semicolons.
func readSimilar(exact, alike string) *words.Reading {
	similar := client.Similar{Code: "ISCC:EE"}
	for i, file := range strings.Split(alike, ";") {
		similar.Matches = append(similar.Matches, client.Match{ArtifactHash: fmt.Sprint(i), Assertions: said(file)})
	}
	r, _ := words.ReadSimilar(&client.Lookup{Assertions: said(exact)}, &similar, "node.example")
	return r
}

func TestHeadlinesOfSimilarFiles(t *testing.T) {
	const (
		denied    = " says a picture like this one is not theirs"
		published = " has published a picture that looks like this one"
		neutral   = "A similar file is on record, but this exact file is not"
	)
	for _, c := range []struct{ exact, similar, want string }{
		{"", "a.test NOT_ISSUED_BY", "a.test" + denied},
		{"", "a.test ISSUED_BY", "a.test" + published},
		{"", "a.test METHOD", "a.test has explained how a picture that looks like this one was made"},
		{"", "a.test METHOD older; b.test NOT_ISSUED_BY", "a.test has explained how a picture that looks like this one was made|b.test" + denied},
		{"", "a.test ISSUED_BY; a.test NOT_ISSUED_BY", "a.test" + denied + "|a.test" + published},
		{"", "a.test ISSUED_BY newer, a.test NOT_ISSUED_BY", "a.test" + published},
		{"", "a.test ISSUED_BY newer unanchored, a.test NOT_ISSUED_BY", "a.test" + denied},

		// A copied code displaces nobody, and hides no denial.
		{"", "new.test NOT_ISSUED_BY; a.test ISSUED_BY older", "a.test" + published + "|new.test" + denied},
		{"", "new.test ISSUED_BY; a.test NOT_ISSUED_BY older", "a.test" + denied + "|new.test" + published},
		{"", "new.test ISSUED_BY; a.test ISSUED_BY older", "a.test" + published},
		{"", "b.test ISSUED_BY newer; a.test NOT_ISSUED_BY", "a.test" + denied + "|b.test" + published},
		{"", "x NOT_ISSUED_BY unverified; a.test ISSUED_BY", "a.test" + published},
		{"", "x NOT_ISSUED_BY active; y ISSUED_BY unverified; z ISSUED_BY unverified suspended", neutral},
		{"", "a.test ISSUED_BY unanchored", "Someone using a key that a.test has not confirmed" + published},
		{"", "a.test NOT_ISSUED_BY suspended", "a.test" + denied},
		{"", "1.x.test NOT_ISSUED_BY, 2.x.test NOT_ISSUED_BY, a.test NOT_ISSUED_BY older",
			"a.test" + denied + "|1.x.test (a subdomain of x.test)" + denied},

		// The domain that has been verified longest leads, and the exact file always gets a sentence.
		{"x ISSUED_BY unverified unchecked", "", "A signer whose domain could not be checked says this file is theirs"},
		{"x ISSUED_BY unverified", "a.test NOT_ISSUED_BY", "a.test" + denied},
		{"new.test METHOD", "a.test NOT_ISSUED_BY older", "a.test" + denied + "|new.test says how this file was made"},
		{"b.test METHOD older", "new.test NOT_ISSUED_BY", "b.test says how this file was made|new.test" + denied},
		{"b.test ISSUED_BY", "a.test NOT_ISSUED_BY older", "a.test" + denied + "|b.test says this file is theirs"},
		{"b.test ISSUED_BY", "a.test ISSUED_BY older", "a.test" + published + "|b.test says this file is theirs"},
		{"a.test METHOD", "a.test NOT_ISSUED_BY", "a.test says how this file was made|a.test" + denied},
		{"a.test ISSUED_BY older", "new.test ISSUED_BY", "a.test says this file is theirs"},
		{"a.test NOT_ISSUED_BY", "a.test NOT_ISSUED_BY", "a.test says this file is not theirs"},
		{"b.test ISSUED_BY", "x NOT_ISSUED_BY unverified, y NOT_ISSUED_BY unverified suspended", "b.test says this file is theirs"},
	} {
		r := readSimilar(c.exact, c.similar)
		got := strings.ReplaceAll(sentences(r), "Not compared in detail: ", "") // the golden file has that part
		if got != c.want || len(r.Statements) != len(said(c.exact)) {
			t.Errorf("%q and %q: got %q with %d statements", c.exact, c.similar, got, len(r.Statements))
		}
	}
}

func TestASimilarFileNeverLooksLikeAnEndorsement(t *testing.T) {
	theirs, denied := readSimilar("a.test ISSUED_BY", ""), readSimilar("", "a.test NOT_ISSUED_BY")
	r := readSimilar("", "a.test ISSUED_BY")
	if r.Colour == theirs.Colour || r.Colour == denied.Colour || r.Icon == theirs.Icon || !strings.Contains(r.Caveat, "changed face") {
		t.Errorf("a copy of a published picture: %+v", r)
	}
	if r := readSimilar("", "a.test ISSUED_BY namesake"); !r.Doubtful || !strings.Contains(fmt.Sprint(r.Cautions), "is not other.test") {
		t.Errorf("an impostor's picture: %+v", r)
	}
}

func TestAWeakMatchIsOnlyListed(t *testing.T) {
	for grade, why := range map[client.Grade]string{
		client.GradeLayout: "only that the layout is alike", client.GradeWeak: "resemblance is weak", "new": "is weak",
	} {
		weak := client.Match{ArtifactHash: "1", Grade: grade, Assertions: said("a.test NOT_ISSUED_BY older")}
		similar := &client.Similar{Code: "ISCC:EE", Matches: []client.Match{weak}}
		r, listed := words.ReadSimilar(&client.Lookup{}, similar, "node.example")
		if r.State != words.None || len(r.Additions) > 0 || len(listed) != 1 {
			t.Fatalf("%s: the reading is %+v, and %d files are listed", grade, r, len(listed))
		}
		const want = "This file is possibly related to a picture that a.test says is not theirs"
		if got := listed[0]; got.Says.String() != want || !strings.Contains(r.Others, why) {
			t.Errorf("%s: got %q with %v, want %q with %q", grade, got.Says, r.Others, want, why)
		}

		if len(r.Related) != 1 || r.Related[0].Says.String() != want || r.Related[0].Denial || !strings.HasSuffix(r.Query(), "-related") {
			t.Errorf("%s: the answer mentions %+v, and its link has the query %q", grade, r.Related, r.Query())
		}

		strong := client.Match{ArtifactHash: "2", Grade: client.GradeStrong, Assertions: said("b.test ISSUED_BY")}
		similar.Matches = append(similar.Matches, strong)
		r, listed = words.ReadSimilar(&client.Lookup{}, similar, "node.example")
		if r.Headline[1].Domain != "b.test" || len(r.Additions) > 0 || listed[0].Weak {
			t.Errorf("%s: beside a strong match, the reading is %+v", grade, r)
		}
	}
}
