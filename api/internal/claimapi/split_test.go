package claimapi

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"

	"mirnode/protocol"
)

func FuzzSplitBatch(f *testing.F) {
	for _, seed := range []string{`[]`, `[1,2]`, `[{"a":"]\\\"}"},[[]]] `, "{}\n{}\n\n", `[,]`, `["\\",",\"]",""]`, `["` + strings.Repeat("a", 127) + `\",b"]`, `[1]]`, " [\"\xff\"]"} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, body []byte) {
		split, err := newSplitter(bytes.NewReader(body))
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
	})
}
