package claimapi

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
	"testing/iotest"

	"mirnode/protocol"
)

func FuzzSplitBatch(f *testing.F) {
	for _, seed := range []string{`[]`, `[1,2]`, `[{"a":"]\\\"}"},[[]]] `, "{}\n{}\n\n", `[,]`, `["\\",",\"]",""]`, `["` + strings.Repeat("a", 127) + `\",b"]`, `[1]]`, " [\"\xff\"]"} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, body []byte) {
		checkSplit(t, body, bytes.NewReader(body))
		checkSplit(t, body, iotest.OneByteReader(bytes.NewReader(body)))
	})
}

// checkSplit compares the items that are read from a body with those of encoding/json.
func checkSplit(t *testing.T, body []byte, from io.Reader) {
	t.Helper()
	split, err := newSplitter(from)
	if err != nil {
		return
	}
	var parts []json.RawMessage
	for {
		part, tooLong, err := split.next()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			if json.Valid(body) && bytes.HasPrefix(bytes.TrimSpace(body), []byte("[")) {
				t.Fatalf("a JSON array was refused: %v", err)
			}
			return
		}
		if len(part) == 0 || len(part) > protocol.MaxClaimBytes+1025 || tooLong && len(part) <= protocol.MaxClaimBytes {
			t.Fatalf("a part of %d bytes, too long: %v", len(part), tooLong)
		}
		parts = append(parts, bytes.Clone(part))
	}
	var want []json.RawMessage
	if len(body) < 1000 && json.Unmarshal(body, &want) == nil && fmt.Sprintf("%q", parts) != fmt.Sprintf("%q", want) {
		t.Fatalf("parts %q, want %q", parts, want)
	}
}

func BenchmarkSplit(b *testing.B) {
	claim := fmt.Sprintf(`{"mir":1,"type":"mir.transaction.completed","domain":"shop.example.com","subject":"%064d",`+
		`"timestamp":"2025-01-01T00:00:00Z","metadata":{"count":1,"currency":"USD"},"keyFingerprint":"%064d",`+
		`"sig":"%086d"}`, 1, 2, 3)
	body := "[" + strings.Repeat(claim+",", 999) + claim + "]"
	for b.Loop() {
		split, err := newSplitter(strings.NewReader(body))
		for err == nil {
			_, _, err = split.next()
		}
		if !errors.Is(err, io.EOF) {
			b.Fatal(err)
		}
	}
}
