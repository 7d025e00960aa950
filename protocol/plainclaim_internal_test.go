package protocol

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
)

func plainDocument(metadata string) string {
	if metadata != "" {
		metadata = `"metadata":` + metadata + ","
	}
	return fmt.Sprintf(`{"mir":1,"type":"shop.example:a.b","domain":"Shop.example","subject":%q,`+
		`"timestamp":"2026-02-16T16:30:00.5+01:00",%s"keyFingerprint":%q,"sig":%q}`,
		strings.Repeat("a", 64), metadata, strings.Repeat("0", 64), strings.Repeat("A", 86))
}

// metadataOfLength returns flat metadata of so many bytes.
func metadataOfLength(n int) string { return `{"a":"` + strings.Repeat("x", n-len(`{"a":""}`)) + `"}` }

// plainCases say for each metadata whether the short path takes it.
var plainCases = map[string]bool{
	``: true, `{"a":0}`: true, `{"a":"","count":12,"currency":"U:S,D}"}`: true, metadataOfLength(MaxMetadataBytes): true,
	metadataOfLength(MaxMetadataBytes + 1): false, `{}`: false, `{"b":1,"a":1}`: false, `{"a":1,"a":1}`: false,
	`{"10":1,"9":2}`: false, `{"a":01}`: false, `{"a":1.0}`: false, `{"a":9007199254740993}`: false,
	`{"a":"\u0041"}`: false, `{"a":"é"}`: false, `{"a":{"b":1}}`: false, `{"":1}`: false, `null`: false,
}

// takesShortPath fails the test if the short path returns anything but the full parser's claim.
func takesShortPath(t *testing.T, document []byte) bool {
	t.Helper()
	got := parsePlainClaim(document)
	if got == nil {
		return false
	}
	if want, err := parseAnyClaim(document); err != nil || !reflect.DeepEqual(got, want) {
		t.Fatalf("%q: the short path gives %+v, but the full parser gives %+v, %v", document, got, want, err)
	}
	return true
}

func TestShortPathTakesOnlyPlainClaims(t *testing.T) {
	for metadata, want := range plainCases {
		if got := takesShortPath(t, []byte(plainDocument(metadata))); got != want {
			t.Errorf("metadata %.50s: the short path took it: %v, want %v", metadata, got, want)
		}
	}
}

// TestShortPathAgreesAfterAnyEdit replaces and inserts every byte at every place, and removes or
// repeats every run of bytes.
func TestShortPathAgreesAfterAnyEdit(t *testing.T) {
	document := []byte(plainDocument(`{"a":"b","c":10}`))
	for at := range document {
		for b := range 256 {
			takesShortPath(t, slices.Concat(document[:at], []byte{byte(b)}, document[at:]))
			takesShortPath(t, slices.Concat(document[:at], []byte{byte(b)}, document[at+1:]))
		}
		for end := at + 1; end <= len(document); end++ {
			takesShortPath(t, slices.Concat(document[:at], document[end:]))
			takesShortPath(t, slices.Concat(document[:end], document[at:]))
		}
	}
}

func FuzzShortPathAgreesWithFullParser(f *testing.F) {
	for metadata := range plainCases {
		f.Add([]byte(plainDocument(metadata)))
	}
	f.Fuzz(func(t *testing.T, document []byte) {
		takesShortPath(t, document)
		takesShortPath(t, []byte(plainDocument(string(document))))
	})
}
