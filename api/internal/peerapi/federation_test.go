package peerapi

import (
	"strings"
	"testing"
)

// Hints are within their bounds, whatever a client sends.
func FuzzParseHints(f *testing.F) {
	for _, seed := range []string{`{"from":"a.test","hints":[]}`, `{"hints":[{"origin":"` + strings.Repeat("ab", 32) + `","size":18446744073709551615,"root":"01020304"}]}`, `{"from":1}`, `[]`} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, body []byte) {
		from, hints, err := parseHints(body)
		if err != nil {
			return
		}
		if len(hints) > 64 || len(from) > 253 || from != strings.ToLower(from) {
			t.Errorf("the hints are from %q and number %d, want at most 64 from a domain in lower case", from, len(hints))
		}
	})
}
