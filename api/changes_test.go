package api_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"mirnode/client"
)

// changesReader follows the list of changes in pages of one statement.
type changesReader struct {
	f      *fixture
	cursor string
}

// expect reads to the end of the list, and compares each change's ID, state and number of codes.
func (r *changesReader) expect(t *testing.T, after string, want ...string) {
	t.Helper()
	var got []string
	for page := (client.Changes{More: true}); page.More; r.cursor = "&cursor=" + page.Cursor {
		w := r.f.get(t, "/assertions/changes?limit=1"+r.cursor)
		page = client.Changes{}
		must(t, client.Decode(w.Body.Bytes(), &page))
		for _, c := range page.Changes {
			got = append(got, changed(c.Assertion.ID, c.Assertion.Revoked, len(c.Codes)))
		}
	}
	if !slices.Equal(got, want) {
		t.Errorf("after %s, the list has %q, want %q", after, got, want)
	}
}

func changed(id string, revoked bool, codes int) string {
	return fmt.Sprintf("%s revoked=%t codes=%d", id, revoked, codes)
}

func TestChangesListWhatDomainsWarnOf(t *testing.T) {
	f := newFixture(t, unlimited)
	list := changesReader{f: f}
	list.expect(t, "nothing")
	news, stranger := f.publisher(t, "News"), f.publisher(t, "Stranger")
	news.verifies(t, "news.example")
	denial := news.asserts(t, "NOT_ISSUED_BY", file("fake"))
	claim := news.asserts(t, "ISSUED_BY", file("photo"))
	stranger.asserts(t, "NOT_ISSUED_BY", file("photo"))
	label := news.says(t, "METHOD", file("drawing"), "AI")
	dispute := news.says(t, "DISPUTE", file("post"), "Misleading")
	list.expect(t, "five statements", changed(denial, false, 0), changed(label, false, 0), changed(dispute, false, 0))
	list.expect(t, "no change")

	payload := news.payload("", file("fake"), "algorithm", "io.iscc.v0", "value", imageCode)
	delete(payload, "type")
	expect(t, news.post(t, "/assertions/"+denial+"/content-code", encoded(news.signed(payload))), 200, "receipt")
	list.expect(t, "a late code", changed(denial, false, 1))

	newcomer := changesReader{f, "&cursor=now"}
	newcomer.expect(t, "skipping the past")
	expect(t, news.revokes(t, claim, ""), 200, "revoked")
	expect(t, news.revokes(t, denial, "It is ours"), 200, "revoked")
	list.expect(t, "two withdrawals", changed(denial, true, 1))
	newcomer.expect(t, "two withdrawals", changed(denial, true, 1))

	w := f.get(t, "/assertions/changes")
	expect(t, f.get(t, "/assertions/changes", "If-None-Match", w.Header().Get("ETag")), 304, "")
	var page client.Changes
	must(t, json.Unmarshal(w.Body.Bytes(), &page))
	near := []string{strings.Replace(imageCode, "QZQTY6", "QZQTY7", 1)}
	var got []bool
	for _, c := range page.Changes {
		got = append(got, c.Concerns(file("post"), near))
	}
	if want := []bool{false, true, true}; !slices.Equal(got, want) {
		t.Errorf("for the post's hash and a code like the fake's, Concerns gives %v, want %v", got, want)
	}
}

func TestChangesRespectWithholding(t *testing.T) {
	f := newFixture(t, unlimited, withholds)
	news := f.publisher(t, "News")
	news.verifies(t, "news.example")
	muted := news.says(t, "DISPUTE", file("one"), abuse)
	f.withhold(t, muted, "text", false)
	f.withhold(t, news.says(t, "DISPUTE", file("two"), abuse), "record", true)
	appealed := news.says(t, "DISPUTE", file("three"), abuse)
	f.withhold(t, appealed, "record", false)
	list := changesReader{f: f}
	list.expect(t, "withholding a text and two records", changed(muted, false, 0))
	if body := f.get(t, "/assertions/changes").Body.String(); strings.Contains(body, abuse) {
		t.Errorf("the list has a withheld text: %s", body)
	}
	f.lift(t, appealed)
	list.expect(t, "lifting one withholding", changed(appealed, false, 0))
	list.expect(t, "no change")

	f.withhold(t, appealed, "record", false)
	var page client.Changes
	must(t, client.Decode(f.get(t, "/assertions/changes?limit=9"+list.cursor).Body.Bytes(), &page))
	if len(page.Changes) > 0 || !page.Concerns(file("a crop"), nil, []string{file("three")}) {
		t.Errorf("after a listed statement was withheld, the page is %+v, want only its file", page)
	}
}

func TestChangesRefuseACursorThatWouldSkipRecords(t *testing.T) {
	f := newFixture(t, unlimited)
	f.publisher(t, "News")
	for _, test := range []struct{ cursor, want string }{
		{members(t, newFixture(t).get(t, "/assertions/changes"))["cursor"].(string), "does not belong"},
		{f.store.SealCursor([16]byte{14: 1}, "changes"), "restored"},       // beyond the last record
		{f.store.SealCursor([16]byte{7: 1, 15: 1}, "changes"), "restored"}, // after another first record
	} {
		expect(t, f.get(t, "/assertions/changes?cursor="+test.cursor), 400, test.want)
	}
}

func TestProgramsGetThePagesAnswer(t *testing.T) {
	f := newFixture(t)
	news := f.publisher(t, "News")
	news.verifies(t, "news.example")
	news.asserts(t, "NOT_ISSUED_BY", file("fake"))
	exact := f.get(t, "/a/"+file("fake")+"/answer")
	answered(t, "the exact file", exact, 200, `"headline":"news.example says this file is not theirs"`, `"match":"exact"`)
	if strings.Contains(exact.Body.String(), "0001-01-01") {
		t.Errorf("a time that is not set should be null: %s", exact.Body)
	}
	target, body := news.newContentCode(t)
	expect(t, news.post(t, target, body), 200, "receipt")
	codes := `{"code":"` + imageCode + `","views":["` + strings.Replace(imageCode, "QZQTY6", "QZQTY7", 1) + `"]}`
	answered(t, "a copy", f.post(t, "/a/"+file("copy")+"/answer", codes), 200,
		`"match":"alike"`, `"search":"complete"`, `"candidates":[{"id":"assertion_`)
}
