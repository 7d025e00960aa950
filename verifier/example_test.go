package verifier_test

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"fmt"
	"log"

	"mirnode/protocol"
	"mirnode/verifier"
)

// Verify a claim and an altered copy with a key that you already have. To use the keys that a domain
// publishes, pass a [mirnode/discovery.Discoverer] to New instead.
func Example() {
	public, private, err := ed25519.GenerateKey(nil)
	if err != nil {
		log.Fatal(err)
	}
	draft := protocol.Draft{
		Type:      "mir.transaction.completed",
		Domain:    "shop.example",
		Subject:   protocol.Subject("shop.example", "customer-4711"),
		Timestamp: "2026-01-15T15:30:00Z",
	}
	claim, err := draft.Sign(private)
	if err != nil {
		log.Fatal(err)
	}
	altered := bytes.Replace(claim.Raw(), []byte("completed"), []byte("refunded"), 1)

	keys := verifier.StaticKeys(protocol.DomainKey{Public: public, Fingerprint: protocol.Fingerprint(public)})
	v := verifier.New(keys, verifier.Options{})
	for _, document := range [][]byte{claim.Raw(), altered} {
		verdict, err := v.Verify(context.Background(), document, verifier.Policy{})
		switch {
		case err != nil: // the keys could not be looked up, so there is no verdict yet
			log.Fatal(err)
		case verdict.Accepted():
			fmt.Println("accepted:", verdict.Claim.Type)
		default:
			fmt.Println("rejected:", verdict.Code)
		}
	}
	// Output:
	// accepted: mir.transaction.completed
	// rejected: INVALID_SIGNATURE
}
