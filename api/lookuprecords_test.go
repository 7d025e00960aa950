package api_test

import (
	"encoding/json"
	"fmt"
	"net/http/httptest"
	"strings"
	"testing"

	"mirnode/client"
)

func recordsIn(t *testing.T, w *httptest.ResponseRecorder) map[string]client.Proof {
	t.Helper()
	expect(t, w, 200, "")
	var answer struct{ Records map[string]client.Proof }
	must(t, json.Unmarshal(w.Body.Bytes(), &answer))
	return answer.Records
}

func TestALookUpBringsItsRecords(t *testing.T) {
	f := newFixture(t, unlimited)
	news, hash := f.publisher(t, "News"), file("photo")
	id := news.says(t, "ISSUED_BY", hash, "ours")
	expect(t, news.revokes(t, id, "a mistake"), 200, "")
	var proven client.ProvenAssertion
	must(t, json.Unmarshal(f.get(t, "/assertions/"+id).Body.Bytes(), &proven))
	want := proven.Proof

	for name, w := range map[string]*httptest.ResponseRecorder{
		"one file": f.get(t, "/assertions?records=true&hash="+hash),
		"proved":   f.get(t, "/assertions?records=true&prove=true&hash="+hash),
		"batch":    news.post(t, "/assertions/lookup", `{"records":true,"hashes":["`+hash+`","`+file("other")+`"]}`),
	} {
		got := recordsIn(t, w)[id]
		if got.Record != want.Record || got.Issuer != want.Issuer || got.Receipt != "" ||
			got.Revocation == nil || got.Revocation.Record != want.Revocation.Record {
			t.Errorf("%s: the records are %+v, want those of %+v without receipts", name, got, want)
		}
	}
	if got := recordsIn(t, f.get(t, "/assertions?hash="+hash)); got != nil {
		t.Errorf("without the parameter, the records are %v, want none", got)
	}
	expect(t, f.get(t, "/assertions?records=true&hash="+file("other")), 200, `"records":{}`)
	expect(t, f.get(t, "/assertions?records=yes&hash="+hash), 400, "neither true nor false")
}

func TestTheRecordsOfALookUpAreBounded(t *testing.T) {
	f := newFixture(t, unlimited)
	const statements = 10
	hash := file("photo")
	for i := range statements {
		f.publisher(t, fmt.Sprint("News ", i)).says(t, "ISSUED_BY", hash, strings.Repeat("x", 30))
	}
	if got := len(recordsIn(t, f.get(t, "/assertions?records=true&hash="+hash))); got == 0 || got == statements {
		t.Errorf("the look-up has the records of %d statements, want some of the %d", got, statements)
	}
}
