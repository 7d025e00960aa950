package wire_test

import (
	"encoding/json"
	"strings"
	"testing"

	"mirnode/api/internal/wire"
)

func FuzzAppendDocument(f *testing.F) {
	for _, seed := range []string{"", `{"a":"b\n"}`, "\x00\x1f\"\\/", "é\u2028\U0001F600", "\n\n"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, document string) {
		document = strings.ToValidUTF8(document, "?")
		var back string
		if err := json.Unmarshal(wire.AppendDocument(nil, document), &back); err != nil || back != document {
			t.Errorf("%v: %q became %q", err, document, back)
		}
	})
}
