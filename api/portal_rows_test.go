package api_test

import (
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"mirnode/client"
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

func TestARowNamesItsLabel(t *testing.T) {
	t.Parallel()
	w := newTeam(t, audited)
	owner := w.members[accounts.RoleOwner]
	signer := owner.approvedKey(t, w.newIssuer(accounts.RoleOwner, "News"), "desk")
	for _, scope := range []string{"deepfake", "oil on canvas"} {
		body := signer.signed(signer.payload("METHOD", file(scope), "scope", scope))
		expect(t, signer.post(t, "/assertions", encoded(body)), 201, scope)
	}
	owner.wantText("/portal/assertions", "This is a deepfake ·", "How this was made: oil on canvas ·")
}

func TestTheSearchOfStatementsTakesLinks(t *testing.T) {
	t.Parallel()
	w := newTeam(t, audited)
	owner := w.members[accounts.RoleOwner]
	signer := owner.approvedKey(t, w.newIssuer(accounts.RoleOwner, "News"), "desk")
	wanted, other := signer.asserts(t, "ISSUED_BY", file("wanted")), signer.asserts(t, "ISSUED_BY", file("other"))
	for _, link := range []string{
		"https://node.example/a/" + wanted,
		"https://node.example/a/" + file("wanted") + "?domain=news.example",
		"https://node.example/portal/assertion?issuer=" + signer.id + "&id=" + wanted,
	} {
		page := owner.send("GET", "/portal/assertions?q="+url.QueryEscape(link), "").Body.String()
		_, rows, _ := strings.Cut(page, "rows statements")
		if !strings.Contains(rows, wanted) || strings.Contains(rows, other) {
			t.Errorf("the search for %s lists %q, want only %s", link, rows, wanted)
		}
	}
}

func TestALinkEndsOnlyIfItsSuccessorSaysSomethingElse(t *testing.T) {
	t.Parallel()
	w := newTeam(t, audited)
	signer := w.members[accounts.RoleOwner].approvedKey(t, w.newIssuer(accounts.RoleOwner, "News"), "desk")
	first := signer.asserts(t, "ISSUED_BY", file("harbour"))
	latest := first
	for _, step := range []struct {
		kind  string
		more  []any
		ended bool
	}{
		{"ISSUED_BY", nil, false},
		{"ISSUED_BY", nil, false},
		{"ISSUED_BY", []any{"context", "Only the left half."}, true},
		{"NOT_ISSUED_BY", nil, true},
	} {
		payload := signer.payload(step.kind, file("harbour"), append(step.more, "supersedes", latest)...)
		body := signer.signed(payload, "revocation", signer.revocation(latest, "SUPERSEDE"))
		latest = decoded[client.Written](t, signer.post(t, "/assertions/"+latest+"/supersede", encoded(body))).Assertion.ID
		page := textOf(w.get(t, "/a/"+first))
		if ended := strings.Contains(page, "this link names has been withdrawn or replaced"); ended != step.ended {
			t.Errorf("after %s %v, the first link has the caution: %t, want %t", step.kind, step.more, ended, step.ended)
		}
	}
}

func TestTheTeamKnowsAnUntitledFileByItsName(t *testing.T) {
	t.Parallel()
	w := newTeam(t, audited)
	owner := w.members[accounts.RoleOwner]
	signer := owner.approvedKey(t, w.newIssuer(accounts.RoleOwner, "News"), "desk")
	signer.asserts(t, "NOT_ISSUED_BY", file("untitled"), "originalFilename", "ferry.jpg")
	signer.asserts(t, "ISSUED_BY", file("titled"), "originalFilename", "quay.jpg", "displayName", "The harbour")
	for _, path := range []string{"", "/assertions", "/assertions?type=NOT_ISSUED_BY", "/assertions?q=ferry", "/audit"} {
		owner.wantText("/portal"+path, "ferry.jpg")
	}
	owner.wantText("/portal/assertions?q=quay", "The harbour")
}
