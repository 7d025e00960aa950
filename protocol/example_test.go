package protocol_test

import (
	"crypto/ed25519"
	"errors"
	"fmt"
	"log"

	"mirnode/protocol"
)

// Sign a claim about a customer, and read it as its recipient would.
func Example() {
	// A real shop keeps both its key and its secret, and publishes the public key in DNS.
	public, private, err := ed25519.GenerateKey(nil)
	if err != nil {
		log.Fatal(err)
	}
	secret, err := protocol.ParseSubjectSecret([]byte("use a file with 32 random bytes instead\n"))
	if err != nil {
		log.Fatal(err)
	}

	draft := protocol.Draft{
		Type:      "mir.transaction.completed",
		Domain:    "shop.example",
		Subject:   protocol.SubjectHMAC(secret, "shop.example", "customer-4711"),
		Timestamp: "2026-01-15T15:30:00Z",
	}
	signed, err := draft.Sign(private)
	if err != nil {
		log.Fatal(err)
	}

	// Parsing checks only the form. Package verifier checks the key and the signature.
	claim, err := protocol.ParseClaim(signed.Raw())
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(claim.Domain, claim.Type)
	fmt.Println("names the shop's key:", claim.KeyFingerprint == protocol.Fingerprint(public))
	// Output:
	// shop.example mir.transaction.completed
	// names the shop's key: true
}

// A malformed claim gives an error with one of the protocol's codes.
func ExampleParseClaim() {
	_, err := protocol.ParseClaim([]byte(`{"mir": 1}`))
	if rejection, ok := errors.AsType[*protocol.Error](err); ok {
		fmt.Println(rejection.Code)
	}
	// Output: INVALID_SCHEMA
}
