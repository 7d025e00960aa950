package assertions

import (
	"reflect"
	"strings"
	"testing"

	"mirnode/protocol"
)

// A change of the encoding must not send every look-up through the whole parser unnoticed.
func TestTheUsualPayloadIsNotParsedAgain(t *testing.T) {
	want := protocol.AssertionPayload{MimeType: "image/jpeg", ByteSize: new(uint64(1200))}
	payload := want
	payload.Type, payload.IssuerID = protocol.IssuedBy, "issuer_"+strings.Repeat("a", 32)
	payload.Timestamp = "2030-01-01T00:00:00.000Z"
	record, err := protocol.NewAssertion(payload.Encode(), strings.Repeat("a", 64), make([]byte, 64), nil)
	if err != nil {
		t.Fatal(err)
	}
	var got protocol.AssertionPayload
	if plain := readPlainMembers(record.Raw(), &got); !plain || !reflect.DeepEqual(got, want) {
		t.Errorf("readPlainMembers(%s) = %t with %+v, want true with %+v", record.Raw(), plain, got, want)
	}
}
