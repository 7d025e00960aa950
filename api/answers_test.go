package api_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"net/http/httptest"
	"reflect"
	"testing"
	"time"

	"mirnode/client"
)

// answerTypes are the client's types of the answers of success, by operationId or operator route.
// Answers without a type have no members that a client reads.
var answerTypes = map[string]any{
	"submitClaim": client.Submitted{},
	"findClaims":  client.ClaimPage{},
	"getClaim":    client.StoredClaim{},
	"submitBatch": struct{ Results []client.BatchResult }{},
	"verify":      client.Verdict{},

	"lookUpAssertions":    client.ProvedLookup{},
	"lookUpAssertionsToo": client.ProvedLookup{},
	"getAssertion":        client.ProvenAssertion{},
	"createAssertion":     client.Written{},
	"editAssertion":       client.Written{},
	"addContentCode":      client.Written{},
	"revokeAssertion":     client.Written{},
	"supersedeAssertion":  client.Written{},

	"getIssuer":      client.IssuerRecord{},
	"listAssertions": client.AssertionPage{},
	"challengeKey":   client.Challenge{},
	"registerKey":    struct{ Key client.IssuerKey }{},
	"revokeKey":      struct{ Key client.IssuerKey }{},
	"startDomain":    client.DomainTask{},
	"checkDomain":    client.DomainCheck{},
	"listApiKeys":    struct{ APIKeys []client.APIKey }{},
	"showOwnApiKey":  client.OwnAPIKey{},
	"createApiKey":   client.FreshAPIKey{},
	"rotateApiKey":   client.FreshAPIKey{},

	"findEvents":          client.ClaimPage{},
	"showEventKeys":       client.EventKeys{},
	"beginEvents":         client.EventKeys{},
	"rotateEventKey":      client.EventKeys{},
	"withdrawEventKeys":   client.WithdrawnEvents{},
	"reportWithEventKey":  client.Declaration{},
	"exportEventKeys":     client.ExportedEventKeys{},
	"importSubjectSecret": client.ImportedSecret{},
	"exportSubjectSecret": client.ExportedSecret{},

	"domainKeys":  client.KeyReport{},
	"logHeads":    client.LogStatuses{},
	"logProof":    client.LogReceipt{},
	"logForks":    struct{ Forks []client.Fork }{},
	"indexHeads":  client.IndexHeads{},
	"indexKeys":   client.IndexedEntries{},
	"indexFaults": client.IndexFaults{},
	"peers":       client.Peers{},
	"node":        client.Node{},
	"readyz":      client.Readiness{},

	"GET /admin/status":                    client.Status{},
	"GET /admin/issuers":                   client.HostedIssuerPage{},
	"POST /admin/issuers":                  hostedAnswer{},
	"GET /admin/issuers/…":                 hostedAnswer{},
	"POST /admin/issuers/…/status":         hostedAnswer{},
	"POST /admin/issuers/…/plan":           hostedAnswer{},
	"POST /admin/issuers/…/api-keys":       client.FreshAPIKey{},
	"POST /admin/issuers/…/domain/recheck": client.DomainCheck{},
}

type hostedAnswer struct {
	Issuer  client.HostedIssuer
	APIKey  string
	Usage   client.Usage
	Warning string
}

// holdType checks that the client's type of an answer has all members that the answer has: nothing
// is lost when the answer is decoded and encoded again.
func holdType(t testing.TB, operation string, w *httptest.ResponseRecorder) {
	t.Helper()
	of, ok := answerTypes[operation]
	if !ok || w.Code >= 300 || w.Body.Len() == 0 {
		return
	}
	if bytes.HasPrefix(w.Body.Bytes(), []byte(`{"similarTo"`)) {
		of = client.Similar{}
	}
	value := reflect.New(reflect.TypeOf(of))
	decoder := json.NewDecoder(bytes.NewReader(w.Body.Bytes()))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(value.Interface()); err != nil {
		t.Errorf("%s: the type %T does not hold the answer: %v\n%s", operation, of, err, w.Body)
		return
	}
	if err := client.Decode(w.Body.Bytes(), value.Interface()); err != nil {
		t.Errorf("%s: %v\n%s", operation, err, w.Body)
	}
	again, err := json.Marshal(value.Interface())
	if err != nil {
		t.Fatal(err)
	}
	var want, got any
	if err := errors.Join(json.Unmarshal(w.Body.Bytes(), &want), json.Unmarshal(again, &got)); err != nil {
		t.Fatal(err)
	}
	if lost := missing("", want, got); lost != "" {
		t.Errorf("%s: the type %T loses %s of\n%s", operation, of, lost, w.Body)
	}
}

// missing names the first value of want that got does not have; "" where it has all. A value that
// is left out stands for null, 0, false, "" and what is empty.
func missing(at string, want, got any) string {
	switch want := want.(type) {
	case map[string]any:
		members, _ := got.(map[string]any)
		for name, value := range want {
			found, ok := members[name]
			if !ok { // encoding/json matches names without case
				for other, value := range members {
					if len(other) == len(name) && bytes.EqualFold([]byte(other), []byte(name)) {
						found = value
					}
				}
			}
			if lost := missing(at+"."+name, value, found); lost != "" {
				return lost
			}
		}
		return ""
	case []any:
		elements, _ := got.([]any)
		for i, value := range want {
			if i >= len(elements) {
				return fmt.Sprintf("%s[%d]", at, i)
			}
			if lost := missing(fmt.Sprintf("%s[%d]", at, i), value, elements[i]); lost != "" {
				return lost
			}
		}
		return ""
	}
	if reflect.DeepEqual(want, got) || got == nil && (want == nil || reflect.ValueOf(want).IsZero()) || sameTime(want, got) {
		return ""
	}
	if text, ok := got.(string); want == nil && (!ok || text == "" || text == "0001-01-01T00:00:00Z") {
		return ""
	}
	return fmt.Sprintf("%s = %v, not %v", at, want, got)
}

// sameTime reports whether two texts are one time.
func sameTime(a, b any) bool {
	one, _ := a.(string)
	other, _ := b.(string)
	first, err := time.Parse(time.RFC3339Nano, one)
	second, wrong := time.Parse(time.RFC3339Nano, other)
	return err == nil && wrong == nil && first.Equal(second)
}
