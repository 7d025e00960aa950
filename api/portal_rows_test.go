package api_test

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"mirnode/internal/serving/services/accounts"
)

// firstSign returns the first sign that follows a marker in a page, or "".
func firstSign(page, marker string) string {
	_, rest, _ := strings.Cut(page, marker)
	return regexp.MustCompile(`(?s)<svg.*?</svg>`).FindString(rest)
}

func TestARowHasTheSignThatReadersSee(t *testing.T) {
	t.Parallel()
	w := newTeam(t, audited)
	owner := w.members[accounts.RoleOwner]
	news := w.newIssuer(accounts.RoleOwner, "News")
	news.verifies(t, "news.example")
	signer := owner.approvedKey(t, news, "desk")
	kindsBySign := map[string]string{}
	for _, kind := range []string{"ISSUED_BY", "NOT_ISSUED_BY", "DISPUTE"} {
		w.clock.advance(time.Minute)
		signer.asserts(t, kind, file(kind))
		want := firstSign(owner.send("GET", "/a/"+file(kind), "").Body.String(), `class="headline`)
		if other, seen := kindsBySign[want]; seen || want == "" {
			t.Fatalf("the sign of %s is %q, want one that differs from that of %q", kind, want, other)
		}
		kindsBySign[want] = kind
		for _, path := range []string{"/portal", "/portal/assertions"} {
			if got := firstSign(owner.send("GET", path, "").Body.String(), "rows statements"); got != want {
				t.Errorf("%s gives %s the sign %s, want %s", path, kind, got, want)
			}
		}
	}
}

func TestRowsNameTheirKeysOnlyIfThoseDiffer(t *testing.T) {
	t.Parallel()
	w := newTeam(t, audited)
	owner := w.members[accounts.RoleOwner]
	news := w.newIssuer(accounts.RoleOwner, "News")
	desk, phone := owner.approvedKey(t, news, "desk"), owner.approvedKey(t, news, "phone")
	expectKeys := func(path string, want int) {
		t.Helper()
		if got := strings.Count(owner.send("GET", path, "").Body.String(), "<small>Signing key:"); got != want {
			t.Errorf("%d rows of %s name their key, want %d", got, path, want)
		}
	}
	desk.asserts(t, "ISSUED_BY", file("first"))
	desk.asserts(t, "ISSUED_BY", file("second"))
	expectKeys("/portal", 0)
	expectKeys("/portal/assertions", 0)
	phone.asserts(t, "NOT_ISSUED_BY", file("third"))
	expectKeys("/portal", 3)
	expectKeys("/portal/assertions", 3)
	expectKeys("/portal/assertions?type=ISSUED_BY", 0)
}
