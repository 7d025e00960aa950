package protocol_test

import (
	"bytes"
	"crypto/ed25519"
	"strings"
	"testing"
	"time"

	"mirnode/protocol"
)

// signedByIssuer is a declaration whose signature covers a text.
type signedByIssuer[T any] interface {
	protocol.Declaration
	Text() []byte
	WithSignature(fingerprint string, sig []byte) (T, error)
	SignedBy(key *protocol.IssuerKey) bool
}

// fuzzSignedText checks that no changed document passes for the one that was signed. Each change
// replaces one text by another.
func fuzzSignedText[T signedByIssuer[T]](f *testing.F, draft T, changes ...[2]string) {
	private := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	key, err := protocol.NewIssuerKey(protocol.Ed25519, private.Public().(ed25519.PublicKey))
	if err != nil {
		f.Fatal(err)
	}
	signed, err := draft.WithSignature(key.Fingerprint, ed25519.Sign(private, draft.Text()))
	if err != nil || !signed.SignedBy(&key) {
		f.Fatalf("the record of %s does not verify: %v", draft.Text(), err)
	}
	f.Add(signed.Raw())
	for _, change := range append(changes, [2]string{"issuer_1", "issuer_2"}, [2]string{".000Z", ".001Z"}) {
		f.Add([]byte(strings.Replace(string(signed.Raw()), change[0], change[1], 1)))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		parsed, err := protocol.ParseDeclaration(draft.Kind(), data)
		if err == nil && parsed.(T).SignedBy(&key) && !bytes.Equal(bytes.TrimSpace(data), signed.Raw()) {
			t.Errorf("another document has the signature: %s", data)
		}
	})
}

func FuzzParsePredecessor(f *testing.F) {
	fuzzSignedText(f, &protocol.Predecessor{
		IssuerID: "issuer_" + strings.Repeat("1", 32), Previous: strings.Repeat("a", 64), Until: time.Unix(1e9, 0),
	}, [2]string{`"aaa`, `"baa`}, [2]string{`"aaa`, `"Aaa`}, [2]string{".000Z", "Z"})
}

func FuzzParseDomainChange(f *testing.F) {
	fuzzSignedText(f, &protocol.DomainChange{
		IssuerID: "issuer_" + strings.Repeat("1", 32), From: "old.test", To: "new.test", Issued: time.Unix(1e9, 0),
	}, [2]string{"old.", "odd."}, [2]string{"new.", "evil."}, [2]string{"new.", "NEW."})
}
