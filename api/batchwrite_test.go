package api_test

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"mirnode/api"
	"mirnode/client"
	"mirnode/internal/serving/moderation/budget"
	"mirnode/internal/serving/services/assertions"
	"mirnode/iscc"
	"mirnode/protocol"
	"mirnode/store"
)

type object = map[string]any

// newAssertions returns the writes of a batch with so many new assertions.
func (p *publisher) newAssertions(count int) (writes []object) {
	for range count {
		writes = append(writes, object{"assertion": p.signed(p.payload("ISSUED_BY", p.newFile()))})
	}
	return writes
}

func (p *publisher) newBatch(*testing.T) (target, body string) {
	return "/assertions/batch", encoded(object{"writes": p.newAssertions(1)})
}

// writes sends a batch, and returns its results with their statuses.
func (p *publisher) writes(t *testing.T, writes ...object) (results []client.WriteResult, statuses []int) {
	t.Helper()
	w := p.post(t, "/assertions/batch", encoded(object{"writes": writes}))
	answered(t, "a batch", w, 200)
	var answer struct{ Results []client.WriteResult }
	must(t, json.Unmarshal(w.Body.Bytes(), &answer))
	for _, result := range answer.Results {
		statuses = append(statuses, result.Status)
	}
	return answer.Results, statuses
}

func (p *publisher) signedCode(hash, code string) object {
	payload := p.payload("", hash, "algorithm", "io.iscc.v0", "value", code)
	delete(payload, "type")
	return p.signed(payload)
}

func (p *publisher) checks(t *testing.T, kind string, asked object) client.FileStatus {
	t.Helper()
	w := p.post(t, "/assertions/check", encoded(object{"type": kind, "files": []object{asked}}))
	answered(t, "a check", w, 200)
	var answer struct{ Files []client.FileStatus }
	must(t, json.Unmarshal(w.Body.Bytes(), &answer))
	return answer.Files[0]
}

func TestEachWriteOfABatchStandsAlone(t *testing.T) {
	f := newFixture(t)
	news, other := f.publisher(t, "News"), f.publisher(t, "Other")
	coded, ended := news.asserts(t, "ISSUED_BY", file("coded")), news.asserts(t, "ISSUED_BY", file("ended"))
	forged := news.newAssertions(1)[0]
	forged["assertion"].(object)["signature"] = other.signed(other.payload("ISSUED_BY", file("x")))["signature"]
	writes := []object{
		{"assertion": news.signed(news.payload("ISSUED_BY", file("new")), "note", "ask legal")},
		{"assertionId": coded, "contentCode": news.signedCode(file("coded"), imageCode)},
		{"assertionId": ended, "revocation": news.revocation(ended, "REVOKE")},
		forged, other.newAssertions(1)[0],
	}
	results, statuses := news.writes(t, writes...)
	if want := []int{201, 201, 201, 400, 403}; !slices.Equal(statuses, want) {
		t.Fatalf("the statuses are %v, want %v: %+v", statuses, want, results)
	}
	if proof := string(results[0].Proven); !strings.Contains(proof, `"issuerReceipt"`) || strings.Contains(proof, "legal") {
		t.Errorf("the result has %s, want a proof without the note", proof)
	}
	expect(t, f.get(t, "/assertions?hash="+file("ended")), 200, `"revoked":true`)
	if _, again := news.writes(t, writes[:3]...); !slices.Equal(again, []int{200, 200, 200}) {
		t.Errorf("the same writes again have the statuses %v, want duplicates", again)
	}
	for body, want := range map[string]string{
		`{"writes":[]}`:                                    "must have 1 to 100",
		`{"writes":[{}]}`:                                  "exactly one of",
		`{"writes":[{"revocation":{}}]}`:                   "needs the ID",
		encoded(object{"writes": news.newAssertions(101)}): "must have 1 to 100",
	} {
		expect(t, news.post(t, "/assertions/batch", body), 400, want)
	}
}

func TestAVerifiedDomainImportsAThousandTimesAsFast(t *testing.T) {
	f := newFixture(t, with(func(o *api.Options) { o.Limits.AssertionWrite = api.Rate{PerSecond: 0.001, Burst: 8} }))
	news := f.publisher(t, "News")
	(&seller{news, "news.example"}).verifies(t, "news.example")
	if _, statuses := news.writes(t, news.newAssertions(100)...); slices.Max(statuses) != 201 {
		t.Errorf("a verified domain gets the statuses %v, want only 201", statuses)
	}
	nobody := f.publisher(t, "Nobody")
	results, statuses := nobody.writes(t, nobody.newAssertions(9)...)
	if statuses[0] != 201 || statuses[8] != 429 || results[8].RetryAfter == 0 {
		t.Errorf("an issuer without a domain gets %v and %+v, want 429 beyond its burst", statuses, results[8])
	}
}

func TestASingleWriteDoesNotWaitForAnImport(t *testing.T) {
	f := newFixture(t, with(func(o *api.Options) { o.Limits.AssertionWrite = api.Rate{PerSecond: 0.000001, Burst: 8} }))
	news := f.publisher(t, "News")
	(&seller{news, "news.example"}).verifies(t, "news.example")
	var edits []object // of unknown assertions, which cost little time
	for i := range 100 {
		edits = append(edits, object{"assertionId": fmt.Sprintf("assertion_%064d", i), "edit": object{"note": "a"}})
	}
	for range 80 {
		news.writes(t, edits...)
	}
	writes := news.newAssertions(2)
	if _, statuses := news.writes(t, writes...); statuses[1] != 429 {
		t.Errorf("two writes after 8,000 get the statuses %v, want 429", statuses)
	}
	if _, statuses := news.writes(t, writes[0]); statuses[0] != 201 {
		t.Errorf("a single write after 8,000 gets the status %d, want 201", statuses[0])
	}
}

func TestAShopErasesAListWithoutHoldingUpItsOtherWrites(t *testing.T) {
	const burst = 12
	f := newFixture(t, with(func(o *api.Options) { o.Limits.AssertionWrite = api.Rate{PerSecond: 0.001, Burst: burst} }))
	shop := f.seller(t, "shop.example")
	expect(t, shop.post(t, "/issuers/"+shop.id+"/events/key", `{"visibility":"private"}`), 200, "")
	for user := range 2 * burst {
		w := shop.post(t, "/issuers/"+shop.id+"/events/erase", fmt.Sprintf(`{"userExternalId":"user-%d"}`, user))
		expect(t, w, 201, "")
		if got, want := w.Header().Get("RateLimit-Policy"), `"erasure";q=1200;w=1200000`; got != want {
			t.Fatalf("erasure %d has the policy %s, want %s", user, got, want)
		}
	}
	shop.newAPIKey(t, "send") // counts as a write

	nobody := f.publisher(t, "Nobody")
	for range burst {
		nobody.post(t, "/issuers/"+nobody.id+"/events/erase", customer4711)
	}
	expect(t, nobody.post(t, "/issuers/"+nobody.id+"/events/erase", customer4711), 429, "budget for writing")
}

func TestABatchCountsAgainstTheStorageBudget(t *testing.T) {
	f := newFixture(t, with(func(o *api.Options) {
		state, err := store.Open(t.TempDir(), store.Options{})
		must(t, err)
		t.Cleanup(func() { must(t, state.Close()) })
		o.Storage, err = budget.Open(budget.Options{
			Limits: budget.Limits{Domain: 80_000}, Store: state, Now: time.Now,
			Disk: func() budget.Disk { return budget.Disk{} }, Logger: slog.New(slog.DiscardHandler),
		})
		must(t, err)
	}))
	news := f.publisher(t, "News")
	(&seller{news, "news.example"}).verifies(t, "news.example")
	results, statuses := news.writes(t, news.newAssertions(100)...)
	refused := slices.Index(statuses, 429)
	if refused < 0 || !slices.Contains(statuses, 201) || !strings.Contains(results[refused].Message, "storage budget") {
		t.Fatalf("100 assertions get the statuses %v, want 429 for those beyond 80,000 bytes", statuses)
	}
	id := news.asserts(t, "NOT_ISSUED_BY", file("an urgent denial"))
	if _, statuses := news.writes(t, news.newAssertions(101)[100]); statuses[0] != 201 {
		t.Errorf("a batch of one assertion beyond the budget gets the status %d, want 201", statuses[0])
	}
	if _, statuses := news.writes(t, object{"assertionId": id, "revocation": news.revocation(id, "REVOKE")}); statuses[0] != 201 {
		t.Errorf("a revocation beyond the budget gets the status %d, want 201", statuses[0])
	}
}

func TestACheckFindsWhatStandsInTheWay(t *testing.T) {
	f, codes := newFixture(t), frameCodes(3)
	news, agency, nobody := f.publisher(t, "News"), f.publisher(t, "Agency"), f.publisher(t, "Nobody")
	(&seller{news, "news.example"}).verifies(t, "news.example")
	(&seller{agency, "agency.example"}).verifies(t, "agency.example")
	publish := func(p *publisher, kind, name, code string) string {
		id := p.asserts(t, kind, file(name))
		expect(t, p.post(t, "/assertions/"+id+"/content-code", encoded(p.signedCode(file(name), code))), 200, "receipt")
		return id
	}
	signed, denied := publish(news, "ISSUED_BY", "ours", codes[0]), publish(news, "NOT_ISSUED_BY", "fake", codes[1])
	claimed := publish(agency, "ISSUED_BY", "wire", codes[2])
	nobody.asserts(t, "ISSUED_BY", file("taken"))
	revoked := news.asserts(t, "ISSUED_BY", file("mistake"))
	expect(t, news.post(t, "/assertions/"+revoked+"/revoke", encoded(news.revocation(revoked, "REVOKE"))), 200, "revoked")
	for i := range 12 { // more than a page of others publish the fake's code
		publish(nobody, "ISSUED_BY", fmt.Sprint("noise", i), codes[1])
	}

	type related = client.RelatedAssertion
	for _, c := range []struct {
		kind, name, code string
		want             client.FileStatus
	}{
		{"ISSUED_BY", "taken", "", client.FileStatus{}},
		{"ISSUED_BY", "our copy", codes[0], client.FileStatus{}},
		{"METHOD", "fake", codes[1], client.FileStatus{}},
		{"ISSUED_BY", "ours", "", client.FileStatus{Assertion: signed, Published: []string{"code"}, Lacks: []protocol.Kind{protocol.KindFurtherCodes, protocol.KindDetailCode, protocol.KindAttachment}}},
		{"ISSUED_BY", "mistake", "", client.FileStatus{Revoked: revoked}},
		{"ISSUED_BY", "fake", "", client.FileStatus{Opposite: &related{ID: denied, Domain: "news.example"}}},
		{"NOT_ISSUED_BY", "ours", "", client.FileStatus{Opposite: &related{ID: signed, Domain: "news.example"}}},
		{"ISSUED_BY", "copy of the fake", codes[1],
			client.FileStatus{Opposite: &related{ID: denied, Domain: "news.example", Similar: file("fake")},
				Denied: []related{{ID: denied, Domain: "news.example", Similar: file("fake"), Grade: client.GradeLayout}}}},
		{"NOT_ISSUED_BY", "our copy", codes[0],
			client.FileStatus{Claimed: []related{{ID: signed, Domain: "news.example", Similar: file("ours"), Grade: client.GradeLayout}}}},
		{"ISSUED_BY", "wire", "", client.FileStatus{Claims: []related{{ID: claimed, Domain: "agency.example"}}}},
		{"ISSUED_BY", "a picture with the wire's layout", codes[2], client.FileStatus{}}, // one code is no strong match
	} {
		asked := object{"hash": file(c.name)}
		if c.want.Hash = file(c.name); c.code != "" {
			asked["codes"] = object{"code": c.code}
		}
		if got := encoded(news.checks(t, c.kind, asked)); got != encoded(c.want) {
			t.Errorf("%s of %q has the status %s, want %s", c.kind, c.name, got, encoded(c.want))
		}
	}
	many := slices.Repeat([]object{{"hash": file("x"), "codes": object{"views": frameCodes(128)}}}, 8)
	expect(t, news.post(t, "/assertions/check", encoded(object{"type": "ISSUED_BY", "files": many})), 400, "1000 codes")
}

func TestACheckDoesNotPageThroughTheIssuersOwnSeries(t *testing.T) {
	var service *assertions.Service
	f := newFixture(t)
	f.rebuild(t, func(o *api.Options) { service, _ = o.Assertions.(*assertions.Service) })
	news, agency := f.publisher(t, "News"), f.publisher(t, "Agency")
	publish := func(p *publisher, kind, name string) {
		id := p.asserts(t, kind, file(name))
		expect(t, p.post(t, "/assertions/"+id+"/content-code", encoded(p.signedCode(file(name), imageCode))), 200, "receipt")
	}
	publish(news, "NOT_ISSUED_BY", "fake")
	publish(agency, "ISSUED_BY", "wire")
	for i := range assertions.MaxSimilar + 2 {
		publish(news, "ISSUED_BY", fmt.Sprint("frame", i))
	}

	code, err := iscc.Parse(imageCode)
	must(t, err)
	answer, err := service.AppendAlikeForClaim(t.Context(), nil, &iscc.Query{Whole: code}, news.id, client.Filter{}, "")
	must(t, err)
	var found client.Similar
	must(t, json.Unmarshal(answer, &found))
	var got []string
	for _, match := range found.Matches {
		got = append(got, match.ArtifactHash)
	}
	want := slices.Sorted(slices.Values([]string{file("fake"), file("wire")}))
	if slices.Sort(got); !slices.Equal(got, want) || found.Truncated {
		t.Errorf("the first page has %v (truncated: %t), want only the denied file and the agency's", got, found.Truncated)
	}
}
