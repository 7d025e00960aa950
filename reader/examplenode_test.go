package reader_test

import (
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"os"
	"strings"
	"time"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/testkit/examplenode"
	"mirnode/protocol"
	"mirnode/reader"
)

// nodeWithDenial starts a node at which news.test has denied a file. It panics if that fails, because
// an example has no testing.T.
func nodeWithDenial(file string) (address string, _ reader.Options, stop func()) {
	ctx := context.Background()
	public, private, err := ed25519.GenerateKey(nil)
	panicOn(err)
	node := orPanic(examplenode.Start("news.test", public))
	issuer, apiKey, err := orPanic(client.NewOperator(node.Operator, client.Options{})).CreateIssuer(ctx, "News")
	panicOn(err)
	home := orPanic(client.New(node.URL, client.Options{APIKey: apiKey}))
	challenge := orPanic(home.KeyChallenge(ctx, issuer.ID))
	orPanic(home.AddKey(ctx, issuer.ID, client.NewKey{
		PublicKey: protocol.EncodePublicKey(public), Challenge: challenge.Challenge,
		Signature: ed25519.Sign(private, []byte(challenge.Text)),
	}))

	record := orPanic(home.StartDomain(ctx, issuer.ID, "news.test"))
	panicOn(cluster.UpdatePublished(node.Dir, func(p *cluster.Published) error {
		p.Domain("news.test").SetText(strings.TrimSuffix(record.Name, "."), record.Value)
		return nil
	}))
	orPanic(home.CheckDomain(ctx, issuer.ID))

	payload := (&protocol.AssertionPayload{
		Artifact: sha256.Sum256(orPanic(os.ReadFile(file))), Type: protocol.NotIssuedBy, IssuerID: issuer.ID,
		Timestamp: time.Now().UTC().Format(time.RFC3339),
	}).Encode()
	orPanic(home.Assert(ctx, client.NewAssertion{
		Signed: client.Signed{Payload: string(payload), Signature: ed25519.Sign(private, payload)},
	}))
	var options reader.Options
	options.Discovery.Resolvers = []string{node.Resolver}
	return node.URL, options, func() { panicOn(node.Stop()) }
}

func panicOn(err error) {
	if err != nil {
		panic(err)
	}
}

func orPanic[T any](value T, err error) T {
	panicOn(err)
	return value
}
