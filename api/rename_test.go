package api_test

import (
	"strings"
	"testing"
	"time"

	"mirnode/internal/serving/services/accounts"
)

func TestRename(t *testing.T) {
	w := newTeam(t)
	news := w.publisher(t, "Harbour News")
	path := "/issuers/" + news.id
	sign := func() string {
		t.Helper()
		w.clock.advance(time.Minute)
		target, body := news.newAssertion(t)
		return news.post(t, target, body).Header().Get("Location")
	}
	rename := func(name string, status int, want string) {
		t.Helper()
		w.clock.advance(time.Minute)
		expect(t, news.send(t, "PATCH", path, encoded(map[string]any{"name": name})), status, want)
	}

	before := sign()
	rename("Harbour News", 200, "Harbour News")
	if answer := news.send(t, "GET", path, "").Body.String(); strings.Contains(answer, "formerNames") {
		t.Errorf("the same name counts as a rename: %s", answer)
	}
	for _, name := range []string{"News ✓", " News", "News\u202e", news.id, strings.Repeat("x", 201)} {
		rename(name, 400, "name")
	}
	rename("Port Times", 200, `"name":"Port Times"`)
	after := sign()

	expect(t, news.send(t, "GET", before, ""), 200, `"nameWhenLogged":"Harbour News"`)
	expect(t, news.send(t, "GET", "/a/"+strings.TrimPrefix(before, "/assertions/"), ""), 200, "Name when signed")
	answer := news.send(t, "GET", after, "")
	if expect(t, answer, 200, `"formerNames":[{"name":"Harbour News"`); strings.Contains(answer.Body.String(), "nameWhenLogged") {
		t.Errorf("an assertion from after the rename has an earlier name: %s", answer.Body)
	}

	rename("Third", 200, "Third")
	rename("Fourth", 200, "Fourth")
	rename("Fifth", 403, "3 times in the last 30 days")
	w.clock.advance(30 * 24 * time.Hour)
	rename("Fifth", 200, "Fifth")
	record := members(t, news.send(t, "GET", path, ""))
	if issuer := record["issuer"].(map[string]any); len(record["formerNames"].([]any)) != 4 ||
		len(issuer["formerNames"].([]any)) != 3 || issuer["moreNames"] != true {
		t.Errorf("the earlier names are not all there: %v", record)
	}
}

func TestOnlyTheTeamPreviewsAHeadline(t *testing.T) {
	w := newTeam(t)
	news := w.publisher(t, "Harbour News")
	w.adopt(news)
	preview := "/sign/preview?issuer=" + news.id + "&hash=" + strings.Repeat("ab", 32) + "&type="
	member := w.members[accounts.RoleMember]
	expect(t, member.send("GET", preview+"NOT_ISSUED_BY", ""), 200, "says this file is not theirs")
	expect(t, member.send("GET", preview+"FAKE", ""), 400, "cannot be previewed")
	expect(t, w.members[""].send("GET", preview+"ISSUED_BY", ""), 403, "")
	expect(t, w.browser(browserUA).send("GET", preview+"ISSUED_BY", ""), 303, "")
}
