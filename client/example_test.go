package client_test

import (
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"log"
	"slices"
	"time"

	"mirnode/assertions/proof"
	"mirnode/client"
	"mirnode/protocol"
	"mirnode/translog"
	"mirnode/verifier"
)

// signClaim signs a claim of shop.test about one of its users.
func signClaim(user string) *protocol.Claim {
	draft := protocol.Draft{
		Type: "mir.transaction.completed", Domain: "shop.test", Subject: protocol.Subject("shop.test", user),
		Timestamp: time.Now().UTC().Format(time.RFC3339),
	}
	claim, err := draft.Sign(shopKey)
	if err != nil {
		log.Fatal(err)
	}
	return claim
}

// Submit a claim, and verify the receipt, which proves that the node has the claim in its log.
func Example() {
	ctx := context.Background()
	node, err := client.New(nodeURL, client.Options{})
	if err != nil {
		log.Fatal(err)
	}
	claim := signClaim("4711")
	kept, err := node.SubmitClaim(ctx, claim.Raw())
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println("kept:", kept.ClaimID == claim.ID(), "in the log", kept.Origin)

	// The node's key. Its domain publishes it too: take it from there to believe the node nothing.
	about, err := node.Node(ctx)
	if err != nil {
		log.Fatal(err)
	}
	origin, key, err := translog.ParseVerifierKey(about.Log.Key)
	if err != nil {
		log.Fatal(err)
	}
	checkpoints, err := translog.NewVerifier(origin, key)
	if err != nil {
		log.Fatal(err)
	}
	receipt, err := translog.ParseReceipt([]byte(kept.Receipt))
	if err != nil {
		log.Fatal(err)
	}
	entry, _, err := receipt.Verify(checkpoints)
	fmt.Println("proved:", err == nil && entry.Record == claim.RecordHash())
	// Output:
	// kept: true in the log node.test/mir-dev
	// proved: true
}

// Look claims up, and verify each with the key of its domain: the node's word does not count.
func ExampleClient_Claims() {
	ctx := context.Background()
	node, err := client.New(nodeURL, client.Options{})
	if err != nil {
		log.Fatal(err)
	}
	if _, err := node.SubmitClaim(ctx, signClaim("4712").Raw()); err != nil {
		log.Fatal(err)
	}
	public := shopKey.Public().(ed25519.PublicKey)
	keys := verifier.StaticKeys(protocol.DomainKey{Public: public, Fingerprint: protocol.Fingerprint(public)})
	check := verifier.New(keys, verifier.Options{}) // package discovery has a source that asks the domains

	page, err := node.Claims(ctx, client.ClaimQuery{Subject: protocol.Subject("shop.test", "4712")})
	if err != nil {
		log.Fatal(err)
	}
	for _, stored := range page.Claims {
		verdict, err := check.Verify(ctx, stored.Claim, verifier.Policy{ExpectDomain: "shop.test"})
		if err != nil {
			log.Fatal(err)
		}
		fmt.Println(verdict.Result(), verdict.Claim.Type)
	}
	// Output: ACCEPT mir.transaction.completed
}

// Submit many claims. Each has a result of its own.
func ExampleClient_SubmitClaims() {
	node, err := client.New(nodeURL, client.Options{})
	if err != nil {
		log.Fatal(err)
	}
	claims := [][]byte{signClaim("1").Raw(), []byte(`{"mir":1}`), signClaim("2").Raw()}
	for result, err := range node.SubmitClaims(context.Background(), slices.Values(claims), client.SubmitOptions{}) {
		if err != nil {
			log.Fatal(err)
		}
		if result.Err() != nil {
			fmt.Println(result.Index, "refused:", result.Code)
			continue
		}
		fmt.Println(result.Index, "kept")
	}
	// Output:
	// 0 kept
	// 1 refused: INVALID_SCHEMA
	// 2 kept
}

// Find out why a node refused a claim.
func ExampleError() {
	node, err := client.New(nodeURL, client.Options{})
	if err != nil {
		log.Fatal(err)
	}
	changed := []byte(`{"mir":1,"type":"mir.transaction.completed"}`)
	_, err = node.SubmitClaim(context.Background(), changed)
	if refusal, ok := errors.AsType[*client.Error](err); ok {
		fmt.Println(refusal.Status, refusal.Code, refusal.Temporary())
	}
	// Output: 400 INVALID_SCHEMA false
}

// Register an issuer's key, assert something about a file, and verify what another reader is shown.
func ExampleClient_Assert() {
	ctx := context.Background()
	operator, err := client.NewOperator(operatorURL, client.Options{})
	if err != nil {
		log.Fatal(err)
	}
	issuer, apiKey, err := operator.CreateIssuer(ctx, "Harbour News")
	if err != nil {
		log.Fatal(err)
	}

	// The issuer shows the node that it holds its signing key.
	home, err := client.New(nodeURL, client.Options{APIKey: apiKey})
	if err != nil {
		log.Fatal(err)
	}
	key := newKey("Harbour News")
	challenge, err := home.KeyChallenge(ctx, issuer.ID)
	if err != nil {
		log.Fatal(err)
	}
	if _, err := home.AddKey(ctx, issuer.ID, client.NewKey{
		PublicKey: protocol.EncodePublicKey(key.Public().(ed25519.PublicKey)), Challenge: challenge.Challenge,
		Signature: ed25519.Sign(key, []byte(challenge.Text)),
	}); err != nil {
		log.Fatal(err)
	}

	photo := sha256.Sum256([]byte("the bytes of a photo"))
	statement := protocol.AssertionPayload{
		Artifact: photo, Type: protocol.IssuedBy, IssuerID: issuer.ID, Timestamp: time.Now().UTC().Format(time.RFC3339),
	}
	payload := statement.Encode()
	written, err := home.Assert(ctx, client.NewAssertion{
		Signed:   client.Signed{Payload: string(payload), Signature: ed25519.Sign(key, payload)},
		Metadata: client.Metadata{DisplayName: "The harbour"},
	})
	if err != nil {
		log.Fatal(err)
	}

	// Anybody looks the file up by its hash, without an API key.
	reader := home.WithAPIKey("")
	found, err := reader.LookUp(ctx, hex.EncodeToString(photo[:]), "")
	if err != nil {
		log.Fatal(err)
	}
	for _, a := range found.Assertions {
		fmt.Println(a.Type, a.Issuer.Name, a.Metadata.DisplayName)
	}

	// The proof is verified with the key of the issuer's home node.
	proven, err := reader.Assertion(ctx, written.Assertion.ID)
	if err != nil {
		log.Fatal(err)
	}
	about, err := reader.Node(ctx)
	if err != nil {
		log.Fatal(err)
	}
	_, homeKey, err := translog.ParseVerifierKey(about.Log.Key)
	if err != nil {
		log.Fatal(err)
	}
	verified, err := proof.VerifyProof(proven.Raw, proof.Options{
		Keys: proof.Of("node.test", homeKey), Network: protocol.Development,
	})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println("proved:", verified.Assertion.Payload.Type, verified.Issuer.Name)
	// Output:
	// ISSUED_BY Harbour News The harbour
	// proved: ISSUED_BY Harbour News
}

// Read a node's whole log, and recompute its tree.
func ExampleClient_Log() {
	ctx := context.Background()
	node, err := client.New(nodeURL, client.Options{})
	if err != nil {
		log.Fatal(err)
	}
	if _, err := node.SubmitClaim(ctx, signClaim("4713").Raw()); err != nil {
		log.Fatal(err)
	}
	about, err := node.Node(ctx)
	if err != nil {
		log.Fatal(err)
	}
	origin, key, err := translog.ParseVerifierKey(about.Log.Key)
	if err != nil {
		log.Fatal(err)
	}
	checkpoints, err := translog.NewVerifier(origin, key)
	if err != nil {
		log.Fatal(err)
	}
	report, err := translog.Audit(ctx, node.Log(), checkpoints, translog.AuditOptions{})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(report.Checkpoint.Origin, report.Kinds[protocol.KindClaim] > 0)
	// Output: node.test/mir-dev true
}
