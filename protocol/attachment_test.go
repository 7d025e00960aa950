package protocol_test

import (
	"bytes"
	"strings"
	"testing"
	"time"

	"mirnode/protocol"
)

// An attachment has only one encoding, so nobody can make a second record out of one signature.
func FuzzParseAttachment(f *testing.F) {
	payload := protocol.AttachmentPayload{
		AssertionID: protocol.AssertionID([32]byte{1}), AssertionType: protocol.Dispute, Time: time.Unix(1e9, 0),
		IssuerID: "issuer_" + strings.Repeat("1", 32), Name: "note", Data: []byte{1},
	}
	seed, err := protocol.NewAttachment(payload.Encode(), strings.Repeat("a", 64), make([]byte, protocol.SignatureBytes))
	if err != nil {
		f.Fatal(err)
	}
	f.Add(seed.Raw())
	f.Add(bytes.Replace(seed.Raw(), []byte(`"AQ`), []byte(`"AR`), 1))
	f.Add(append([]byte(" "), seed.Raw()...))
	f.Fuzz(func(t *testing.T, data []byte) {
		parsed, err := protocol.ParseAttachment(data)
		if err != nil {
			return
		}
		again, err := protocol.NewAttachment(parsed.Encode(), parsed.KeyFingerprint, parsed.Signature())
		if err != nil || !bytes.Equal(again.Raw(), parsed.Raw()) {
			t.Errorf("ParseAttachment accepted %q, which does not encode to the same bytes: %v", data, err)
		}
	})
}
