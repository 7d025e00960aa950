package clients_test

import (
	"context"
	"crypto/ed25519"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"testing"

	"mirnode/internal/testkit/clustertest"
	"mirnode/protocol"
)

// testAnchor has an issuer verify its domain and publish its key there, like any domain's key. Both
// nodes, which look the domain up themselves, show it as verified and its key as the domain's. For
// an issuer without a domain its home vouches.
func testAnchor(t *testing.T, nodes *clustertest.Cluster) {
	artifact := artifactOf("anchored")
	anchored := newIssuer(t, nodes, "Anchored", openSSL(t, ed25519Name))
	nodes.Publish("anchored.test", publicKey(t, anchored.keys.public.(string)))
	anchored.verifyDomain(nodes, "anchored.test")
	payload := anchored.payload(artifact, "ISSUED_BY")
	anchored.assert(payload, anchored.sign(payload))
	other := newIssuer(t, nodes, "Not anchored", openSSL(t, ed25519Name))
	payload = other.payload(artifact, "METHOD")
	other.assert(payload, other.sign(payload))

	for node := range 2 {
		nodes.Await(fmt.Sprintf("node%d has looked the domain up", node+1), func(ctx context.Context) error {
			found, err := nodes.Client(node).LookUp(ctx, artifact, "")
			if err != nil {
				return err
			}
			if len(found.Assertions) != 2 {
				return fmt.Errorf("it shows %d assertions", len(found.Assertions))
			}
			for _, a := range found.Assertions {
				status, anchor := protocol.IssuerUnverified, "home"
				if a.Issuer.ID == anchored.id {
					status, anchor = protocol.IssuerVerified, "domain"
				}
				if a.Issuer.Status != status || a.Issuer.Verified != (status == protocol.IssuerVerified) ||
					a.Anchor != anchor {
					return fmt.Errorf("want %s, %s of %+v", status, anchor, a)
				}
			}
			return nil
		})
	}
}

// publicKey reads a public key in PEM.
func publicKey(t *testing.T, text string) ed25519.PublicKey {
	t.Helper()
	block, _ := pem.Decode([]byte(text))
	if block == nil {
		t.Fatalf("no PEM: %s", text)
	}
	key, err := x509.ParsePKIXPublicKey(block.Bytes)
	if err != nil {
		t.Fatal(err)
	}
	return key.(ed25519.PublicKey)
}
