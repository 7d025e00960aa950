package api_test

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/internal/serving/moderation/decision"
	"mirnode/internal/serving/moderation/restore"
	"mirnode/protocol"
)

// abuse is a part of every text that these tests withhold.
const abuse = "Xyzzy"

func withholds(s *setup) { s.withholds = true }

func (f *fixture) decisionBook(t testing.TB, s *setup) *decision.Book {
	t.Helper()
	journal, err := restore.Open(t.Context(), restore.Options{Store: f.store, Path: filepath.Join(t.TempDir(), "journal")})
	must(t, err)
	book, err := decision.Open(t.Context(), decision.Options{
		Store: f.store, Journal: journal, Node: "node.example", Network: protocol.Development, Key: nodeKey,
		Logger: s.api.Logger, Now: s.api.Now,
	})
	must(t, err)
	return book
}

func (f *fixture) withhold(t *testing.T, id, what string, legal bool) {
	t.Helper()
	f.operated(t, "POST", "/admin/withheld/"+id, encoded(map[string]any{"what": what, "legal": legal, "reason": "Case 17"}), 200)
}

func (f *fixture) lift(t *testing.T, id string) {
	t.Helper()
	f.operated(t, "POST", "/admin/withheld/"+id+"/lift", `{"reason":"Appeal upheld"}`, 200)
}

// says writes an assertion that has the text in all its signed and unsigned members.
func (p *publisher) says(t *testing.T, kind, hash, text string) string {
	t.Helper()
	payload := p.payload(kind, hash, "context", text+" context", "scope", text+" scope")
	w := p.post(t, "/assertions", encoded(p.signed(payload, "displayName", text+" title", "tags", []string{text})))
	expect(t, w, 201, text)
	return members(t, w)["assertion"].(map[string]any)["id"].(string)
}

func (p *publisher) revokes(t *testing.T, id, reason string) *httptest.ResponseRecorder {
	t.Helper()
	payload := map[string]any{
		"version": 1, "action": "REVOKE", "assertionId": id, "issuerId": p.id,
		"timestamp": p.f.clock.Now().UTC().Format(time.RFC3339Nano),
	}
	if reason != "" {
		payload["reason"] = reason
	}
	return p.post(t, "/assertions/"+id+"/revoke", encoded(p.signed(payload)))
}

// allRecords returns the answer to a peer that asks for every record of the log.
func (f *fixture) allRecords(t *testing.T) *httptest.ResponseRecorder {
	t.Helper()
	status, _ := f.store.LogStatus(f.api.Origin.String())
	entries, err := f.store.Entries(t.Context(), status.Origin, 0, status.Checkpoint.Size)
	must(t, err)
	var hashes []string
	for _, e := range entries {
		hashes = append(hashes, hex.EncodeToString(e.Record[:]))
	}
	return f.post(t, "/records/fetch", encoded(map[string]any{"records": hashes}))
}

// waysOut returns the answers in which the texts of an assertion or of its issuer can appear.
func (p *publisher) waysOut(t *testing.T, id, hash string) map[string]string {
	t.Helper()
	f, origin := p.f, sha256.Sum256([]byte(p.f.api.Origin.String()))
	answers := map[string]string{
		"batch":   p.post(t, "/assertions/lookup", `{"hashes":["`+hash+`"]}`).Body.String(),
		"badge":   f.post(t, "/assertions/states", `{"hashes":["`+hash+`"]}`, "Origin", "https://news.example").Body.String(),
		"records": f.allRecords(t).Body.String(),
	}
	for name, target := range map[string]string{
		"look-up": "/assertions?hash=" + hash, "ranked": "/assertions?hash=" + hash + "&issuer=" + p.id,
		"with records": "/assertions?records=true&hash=" + hash,
		"list":         "/issuers/" + p.id + "/assertions", "proof": "/assertions/" + id,
		"page of the file": "/a/" + hash, "page of the assertion": "/a/" + id,
		"tail": fmt.Sprintf("/mirror/%x/tail?start=0", origin),
	} {
		answers[name] = f.get(t, target).Body.String()
	}
	return answers
}

// shown checks that every answer has the text, so that withheld cannot pass for another reason.
func shown(t *testing.T, answers map[string]string) {
	t.Helper()
	for name, answer := range answers {
		if !strings.Contains(answer, abuse) || strings.Contains(answer, `"withheld"`) {
			t.Errorf("%s does not show the text: %.600s", name, answer)
		}
	}
}

func withheld(t *testing.T, answers map[string]string) {
	t.Helper()
	for name, answer := range answers {
		if strings.Contains(answer, abuse) {
			t.Errorf("%s has the text: %s", name, answer)
		}
		if !strings.Contains(answer, "Case 17") || !strings.Contains(answer, "node.example") {
			t.Errorf("%s does not say who withholds it, and why: %.2000s", name, answer)
		}
	}
}

func TestAWithheldTextLeavesEveryAnswer(t *testing.T) {
	for _, c := range []struct {
		what   string
		legal  bool
		status int
	}{{client.WithheldText, false, 410}, {client.WithheldRecord, true, 451}} {
		t.Run(c.what, func(t *testing.T) {
			f := newFixture(t, unlimited, withholds)
			news, hash := f.publisher(t, "News"), file("photo")
			(&seller{news, "news.example"}).verifies(t, "news.example")
			id := news.says(t, "ISSUED_BY", hash, abuse)
			expect(t, news.send(t, "PATCH", "/assertions/"+id, `{"displayName":"`+abuse+`.jpg"}`), 200, abuse)
			code := news.payload("", hash, "algorithm", "io.iscc.v0", "value", imageCode)
			delete(code, "type")
			expect(t, news.post(t, "/assertions/"+id+"/content-code", encoded(news.signed(code))), 200, abuse)
			answers := func() map[string]string {
				all := news.waysOut(t, id, hash)
				all["similar"] = f.get(t, "/assertions?similar="+imageCode).Body.String()
				all["page of a copy"] = f.get(t, "/a/"+file("copy")+"?similar="+imageCode).Body.String()
				all["saved proof"] = f.get(t, "/proof/"+hash).Body.String()
				return all
			}
			shown(t, answers())

			f.withhold(t, id, c.what, c.legal)
			withheld(t, answers())
			expect(t, f.get(t, "/assertions/"+id), c.status, `"withheld":{"id":"`+id+`","what":"`+c.what+`","by":"node.example","at":"`)
			expect(t, f.get(t, "/a/"+hash+"/preview.png"), 200, "PNG")
			expect(t, f.allRecords(t), 200, `"missing":true,"withheld":{`)
			expect(t, f.allRecords(t), 200, `"kind":"`+string(protocol.KindDecision)+`"`)
			expect(t, f.operate(t, "GET", "/admin/withheld", ""), 200, id)
			expect(t, news.send(t, "PATCH", "/assertions/"+id, `{"displayName":"more"}`), 403, "has withheld")

			f.lift(t, id)
			shown(t, answers())
			expect(t, f.operate(t, "GET", "/admin/withheld", ""), 200, `"withheld":[]`)

			expect(t, news.revokes(t, id, abuse+" reason"), 200, abuse+" reason")
			f.withhold(t, id, c.what, c.legal)
			withheld(t, news.waysOut(t, id, hash))
			withheld(t, map[string]string{"a repeated revocation": news.revokes(t, id, "").Body.String()})
		})
	}
}

func TestAWithheldAssertionCountsForNothing(t *testing.T) {
	f := newFixture(t, unlimited, withholds)
	news, troll, hash := f.publisher(t, "News"), f.publisher(t, "Troll"), file("photo")
	id := troll.says(t, "DISPUTE", hash, abuse)
	f.withhold(t, id, client.WithheldRecord, false)
	expect(t, f.get(t, "/a/"+hash), 200, "node.example withholds what was said about this file")
	expect(t, f.get(t, "/assertions?hash="+hash), 200, `"guidance":"The operator of this node withholds`)

	news.asserts(t, "ISSUED_BY", hash)
	for _, query := range []string{"", "&issuer=" + troll.id} {
		w := f.get(t, "/assertions?hash="+hash+query)
		answered(t, "the look-up"+query, w, 200, `"conflicts":false`, `"type":"WITHHELD"`)
		if body := w.Body.String(); strings.Contains(body, "Troll") || strings.Contains(body, "DISPUTE") {
			t.Errorf("the look-up shows a part of the record: %s", body)
		}
	}
	answered(t, "the page", f.get(t, "/a/"+hash), 200, "says this file is theirs", "withholds at least one other statement")

	// Peers must still learn that it has ended.
	expect(t, troll.revokes(t, id, "more text"), 403, "without a reason")
	expect(t, troll.revokes(t, id, ""), 200, `"revoked":true`)
	expect(t, f.allRecords(t), 200, `"kind":"revocation"`)
}

func TestAProofLacksAWithheldSuccessor(t *testing.T) {
	f := newFixture(t, unlimited, withholds)
	news, hash := f.publisher(t, "News"), file("photo")
	first := news.asserts(t, "ISSUED_BY", hash)
	body := news.signed(news.payload("ISSUED_BY", hash, "context", abuse, "supersedes", first), "revocation", news.revocation(first, "SUPERSEDE"))
	successor := members(t, news.post(t, "/assertions/"+first+"/supersede", encoded(body)))["assertion"].(map[string]any)["id"].(string)
	answers := func() map[string]string {
		return map[string]string{"proof": f.get(t, "/assertions/"+first).Body.String(), "saved": f.get(t, "/proof/"+first).Body.String()}
	}
	shown(t, answers())
	f.withhold(t, successor, client.WithheldText, false)
	withheld(t, answers())
	expect(t, f.get(t, "/assertions/"+first), 200, `"supersededBy":"`+successor)
}

func TestAWithheldNameLeavesEveryAnswer(t *testing.T) {
	for _, what := range []string{client.WithheldText, client.WithheldRecord} {
		t.Run(what, func(t *testing.T) {
			f := newFixture(t, unlimited, withholds)
			news, hash := f.publisher(t, abuse+" News"), file("photo")
			(&seller{news, "news.example"}).verifies(t, "news.example")
			neighbour := f.publisher(t, "Neighbour")
			(&seller{neighbour, "nevvs.example"}).verifies(t, "nevvs.example")
			id := news.asserts(t, "ISSUED_BY", hash)
			answers := func() map[string]string {
				all := news.waysOut(t, id, hash)
				all["issuer"] = f.get(t, "/issuers/"+news.id).Body.String()
				all["saved proof"] = f.get(t, "/proof/"+id).Body.String()
				all["verdict"] = f.post(t, "/verify", encoded(news.signed(news.payload("ISSUED_BY", hash)))).Body.String()
				return all
			}
			shown(t, answers())
			expect(t, f.get(t, "/issuers/"+neighbour.id), 200, abuse)

			f.withhold(t, news.id, what, false)
			withheld(t, answers())
			expect(t, f.get(t, "/issuers/"+neighbour.id), 200, `"domain":"news.example","name":""`)
			created := news.post(t, "/assertions", encoded(news.signed(news.payload("ISSUED_BY", file("next")))))
			if want := map[string]int{client.WithheldText: 201, client.WithheldRecord: 403}[what]; created.Code != want {
				t.Errorf("a further assertion: %d %s", created.Code, created.Body)
			}

			// Peers must still learn of a suspension, so its record has no name.
			news.badge(t, "SUSPENDED")
			expect(t, f.allRecords(t), 200, "SUSPENDED")
			withheld(t, answers())

			news.badge(t, "VERIFIED")
			f.lift(t, news.id)
			shown(t, answers())
		})
	}
}

func TestASuspendedIssuerGivesNoReason(t *testing.T) {
	f := newFixture(t)
	news := f.publisher(t, "News")
	id := news.asserts(t, "ISSUED_BY", file("photo"))
	news.badge(t, "SUSPENDED")
	expect(t, news.revokes(t, id, abuse), 403, "without a reason")
	expect(t, news.revokes(t, id, ""), 200, `"revoked":true`)
}

func TestOrdersToWithhold(t *testing.T) {
	f := newFixture(t, withholds)
	news := f.publisher(t, "News")
	for _, c := range []struct {
		path, body string
		status     int
		want       string
	}{
		{"claim_" + file("a"), `{"what":"text","reason":"r"}`, 400, "mir admin erase"},
		{"assertion_" + file("a"), `{"what":"text","reason":"r"}`, 404, "does not have"},
		{news.id, `{"what":"all","reason":"r"}`, 400, "what to withhold"},
		{news.id, `{"what":"text"}`, 400, "reason"},
		{news.id, `{"what":"text","reason":"` + news.apiKey + `"}`, 400, "everybody can read it"},
		{news.id + "/lift", `{"reason":"r"}`, 404, "nothing with this ID is withheld"},
	} {
		expect(t, f.operate(t, "POST", "/admin/withheld/"+c.path, c.body), c.status, c.want)
	}
	f.withhold(t, news.id, client.WithheldText, false)
	f.withhold(t, news.id, client.WithheldRecord, true)
	var list client.WithheldList
	must(t, json.Unmarshal(f.operate(t, "GET", "/admin/withheld", "").Body.Bytes(), &list))
	if len(list.Withheld) != 1 || !list.Withheld[0].Whole() || !list.Withheld[0].Legal {
		t.Errorf("the later decision does not replace the earlier one: %+v", list)
	}
}

func TestReportLink(t *testing.T) {
	for contact, want := range map[string]string{
		"":                           "",
		"https://node.example/abuse": `<a href="https://node.example/abuse">Report this statement</a>`,
		"mailto:abuse@node.example":  `<a href="mailto:abuse@node.example?subject=Report%20to%20node.example%3A%20assertion_`,
	} {
		f := newFixture(t, func(s *setup) { s.api.Contact = contact })
		f.publisher(t, "News").asserts(t, "ISSUED_BY", file("photo"))
		page, front := f.get(t, "/a/"+file("photo")).Body.String(), f.get(t, "/", "Accept", "text/html").Body.String()
		if !strings.Contains(page, want) || strings.Contains(page, ">Report") != (contact != "") ||
			strings.Contains(front, ">Report</a>") != (contact != "") {
			t.Errorf("with the contact %q: %s", contact, page)
		}
	}
}
