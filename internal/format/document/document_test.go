package document_test

import (
	"bytes"
	"encoding/json"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"mirnode/assertions/proof"
	"mirnode/client"
	"mirnode/internal/format/document"
)

// example is a row of testdata/documents.json. Its document is Text or Base64, between some spaces.
type example struct {
	Name, Text, Claim         string
	Base64                    []byte
	SpacesBefore, SpacesAfter int
	Kind                      document.Kind
	Private                   bool // of Text
}

func (e example) bytes() []byte {
	space := []byte(" ")
	return slices.Concat(bytes.Repeat(space, e.SpacesBefore), []byte(e.Text), e.Base64, bytes.Repeat(space, e.SpacesAfter))
}

func examples(t testing.TB) (table []example) {
	data, err := os.ReadFile("testdata/documents.json")
	if err != nil {
		t.Fatal(err)
	}
	if err := json.Unmarshal(data, &table); err != nil {
		t.Fatal(err)
	}
	return table
}

func TestTheTableOfDocuments(t *testing.T) {
	for _, e := range examples(t) {
		if got := document.Identify(e.bytes()); got.Kind != e.Kind || got.Claim != e.Claim {
			t.Errorf("Identify(%s) = %s with the claim %q, want %s with %q", e.Name, got.Kind, got.Claim, e.Kind, e.Claim)
		}
		if got := document.IsPrivate(e.Text); got != e.Private {
			t.Errorf("IsPrivate(%s) = %t, want %t", e.Name, got, e.Private)
		}
	}
}

func TestEveryMemberOfANodesAnswerIsKnown(t *testing.T) {
	for _, answer := range []reflect.Type{reflect.TypeFor[client.StoredClaim](), reflect.TypeFor[client.PrivateEvent]()} {
		members := map[string]any{}
		for field := range answer.Fields() {
			name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
			members[name] = ""
		}
		members["claim"] = map[string]int{"mir": 1, "sig": 1}
		data, err := json.Marshal(members)
		if err != nil {
			t.Fatal(err)
		}
		if got := document.Identify(data).Kind; got != document.Answer {
			t.Errorf("Identify(%s) = %s, want %s", data, got, document.Answer)
		}
	}
}

func TestTheLargestProofIsThatOfItsFormat(t *testing.T) {
	if document.MaxProofBytes != proof.MaxSavedBytes {
		t.Errorf("MaxProofBytes = %d, want %d", document.MaxProofBytes, proof.MaxSavedBytes)
	}
}

func FuzzIdentify(f *testing.F) {
	for _, e := range examples(f) {
		if e.SpacesBefore+e.SpacesAfter == 0 {
			f.Add(e.bytes())
		}
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		got := document.Identify(data)
		verifiable := got.Kind == document.Claim || got.Kind == document.Answer || got.Kind == document.Inside
		if verifiable != (got.Claim != "") {
			t.Fatalf("Identify(%q) = %s with the claim %q", data, got.Kind, got.Claim)
		}
		if !verifiable {
			return
		}
		var members map[string]json.RawMessage
		if err := json.Unmarshal([]byte(got.Claim), &members); err != nil || members["mir"] == nil || members["sig"] == nil {
			t.Fatalf("Identify(%q) found the claim %q, want an object with mir and sig: %v", data, got.Claim, err)
		}
		if again := document.Identify([]byte(got.Claim)); len(got.Claim) <= document.HeadBytes && again.Claim != got.Claim {
			t.Fatalf("Identify(%q) = %+v, want that claim itself", got.Claim, again)
		}
		// Words around a document take away its standing as a whole.
		longer := document.Identify(append([]byte("Paid: "), data...)).Kind
		if longer == document.Claim || longer == document.Answer {
			t.Fatalf("Identify(%q after other words) = %s, want a kind with less standing", data, longer)
		}
	})
}
