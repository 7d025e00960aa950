package client_test

import (
	"crypto/ed25519"
	"crypto/sha256"
	"log"
	"testing"

	"mirnode/internal/testkit/examplenode"
)

// The examples and tests speak to a node in this process, at these addresses. It finds the keys of
// the domain shop.test, which signs claims, in a DNS server and a web server of the tests' own.
var (
	nodeURL, operatorURL, resolver string

	shopKey = newKey("shop.test")
)

// newKey returns the same key for a name each time.
func newKey(name string) ed25519.PrivateKey {
	seed := sha256.Sum256([]byte(name))
	return ed25519.NewKeyFromSeed(seed[:])
}

func TestMain(m *testing.M) {
	node, err := examplenode.Start("shop.test", shopKey.Public().(ed25519.PublicKey))
	if err != nil {
		log.Fatal(err)
	}
	nodeURL, operatorURL, resolver = node.URL, node.Operator, node.Resolver
	m.Run()
	if err := node.Stop(); err != nil {
		log.Fatal(err)
	}
}
