package mirror

import (
	"encoding/hex"
	"fmt"
	"reflect"
	"testing"

	"mirnode/internal/base/strictjson"
	"mirnode/protocol"
)

// FuzzPlainBodyAgreesWithDecoder varies what follows the name "body" in a line.
func FuzzPlainBodyAgreesWithDecoder(f *testing.F) {
	want := wanted{hash: [32]byte{1}, kind: protocol.KindClaim}
	lineOf := func(end string) []byte {
		return fmt.Appendf(nil, `{"record":"%x","kind":"claim","body":%s`, want.hash, end)
	}
	const usual = `"{\"mir\":1}"}`
	if body, _ := plainBody(lineOf(usual), want); string(body) != `{"mir":1}` {
		f.Fatalf("the usual line has the plain body %q", body)
	}
	if _, ok := plainBody(lineOf(usual), wanted{kind: want.kind}); ok {
		f.Fatal("the line of another record has a plain body")
	}
	for _, end := range []string{
		usual, `""}`, `"}`, `"a\"}`, `"a\\"}`, `"\\\""}`, `"a","missing":true,"b":"c"}`, `"\u0041\n"}`, "\"\xff\t\"}",
	} {
		f.Add(end)
	}
	f.Fuzz(func(t *testing.T, end string) {
		body, ok := plainBody(lineOf(end), want)
		if !ok {
			return
		}
		plain := bodyLine{Record: hex.EncodeToString(want.hash[:]), Kind: string(want.kind), Body: new(string(body))}
		var decoded bodyLine
		if err := strictjson.UnmarshalKnown(lineOf(end), &decoded); err != nil || !reflect.DeepEqual(decoded, plain) {
			t.Errorf("%q has the plain body %q, but the decoder gives %+v, %v", end, body, decoded, err)
		}
	})
}
