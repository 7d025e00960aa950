package protocol_test

import (
	"bytes"
	"crypto/ed25519"
	"strings"
	"testing"

	"mirnode/protocol"
)

// FuzzParseEndorsement checks that no changed document passes for the endorsement that was signed.
func FuzzParseEndorsement(f *testing.F) {
	private := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	key, err := protocol.NewIssuerKey(protocol.Ed25519, private.Public().(ed25519.PublicKey))
	if err != nil {
		f.Fatal(err)
	}
	issuer, endorsed := "issuer_"+strings.Repeat("1", 32), strings.Repeat("a", 64)
	signature := ed25519.Sign(private, protocol.EndorsementText(issuer, endorsed))
	signed, err := protocol.NewEndorsement(issuer, endorsed, key.Fingerprint, signature)
	if err != nil || !signed.SignedBy(&key) {
		f.Fatalf("the endorsement does not verify: %v", err)
	}
	f.Add(signed.Raw())
	for _, change := range [][2]string{{"issuer_1", "issuer_2"}, {`"aaa`, `"baa`}, {`"aaa`, `"Aaa`}, {`,"sig"`, `, "sig"`}} {
		f.Add([]byte(strings.Replace(string(signed.Raw()), change[0], change[1], 1)))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		e, err := protocol.ParseEndorsement(data)
		if err == nil && e.SignedBy(&key) && !bytes.Equal(bytes.TrimSpace(data), signed.Raw()) {
			t.Errorf("another document has the signature: %s", data)
		}
	})
}
