package bench

import (
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"time"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/protocol"
)

// remoteIssuer is an issuer at a node that runs in another process, and may be of another build.
type remoteIssuer struct {
	apiKey     string   // for look-ups and histories
	assertions []string // their IDs; assertion i is about artifact(i)
}

// remoteSigner is an issuer with a signing key.
type remoteSigner struct {
	partner
	key ed25519.PrivateKey
}

func newRemoteSigner(ctx context.Context, node cluster.Node, name string) (*remoteSigner, error) {
	public, private, err := ed25519.GenerateKey(nil)
	if err != nil {
		return nil, err
	}
	operator, err := client.NewOperator(node.Operator, client.Options{Patience: client.NoRetries})
	if err != nil {
		return nil, err
	}
	created, apiKey, err := operator.CreateIssuer(ctx, name)
	if err != nil {
		return nil, err
	}
	home, err := client.New(node.URL, client.Options{Patience: client.NoRetries})
	if err != nil {
		return nil, err
	}
	home = home.WithAPIKey(apiKey)
	challenge, err := home.KeyChallenge(ctx, created.ID)
	if err != nil {
		return nil, err
	}
	_, err = home.AddKey(ctx, created.ID, client.NewKey{
		Algorithm: protocol.Ed25519, PublicKey: base64.StdEncoding.EncodeToString(public), Challenge: challenge.Challenge,
		Signature: ed25519.Sign(private, protocol.PossessionText(created.ID, challenge.Challenge)),
	})
	return &remoteSigner{partner{id: created.ID, home: home, apiKey: apiKey}, private}, err
}

// assertion signs an assertion about artifact(i), and builds the request that submits it.
func (s *remoteSigner) assertion(i int, kind protocol.AssertionType) (id string, request []byte) {
	payload := payloadAbout(i, kind, s.id, time.Now())
	signed := payload.Encode()
	body, _ := json.Marshal(client.Signed{Payload: string(signed), Signature: ed25519.Sign(s.key, signed)})
	return protocol.AssertionID(sha256.Sum256(signed)), post("/assertions", body, "x-api-key: "+s.apiKey)
}

// newRemoteIssuer creates an issuer at the node, and writes so many assertions through the API.
func newRemoteIssuer(ctx context.Context, node cluster.Node, assertions int) (*remoteIssuer, error) {
	signer, err := newRemoteSigner(ctx, node, "Newsroom")
	if err != nil {
		return nil, err
	}
	reading, err := signer.keyFor(ctx, "lookup", "history")
	if err != nil {
		return nil, err
	}
	issuer := &remoteIssuer{apiKey: reading, assertions: make([]string, assertions)}
	_, err = load{
		address: strings.TrimPrefix(node.URL, "http://"), connections: serveConnections, total: assertions,
		want: http.StatusCreated,
		request: func(i int) (request []byte) {
			issuer.assertions[i], request = signer.assertion(i, protocol.IssuedBy)
			return request
		},
	}.run(ctx)
	return issuer, err
}

// lookUpMany builds the i-th request for batchHashes files, of which so many have assertions.
func (r *remoteIssuer) lookUpMany(i, known int) []byte {
	hashes := make([]string, batchHashes)
	for n := range hashes {
		file := -1 - i*batchHashes - n // unknown
		if n < known {
			file = (i*known + n) % len(r.assertions)
		}
		hashes[n] = fmt.Sprintf(`"%x"`, artifact(file))
	}
	return post("/assertions/lookup", []byte(`{"hashes":[`+strings.Join(hashes, ",")+`]}`), "x-api-key: "+r.apiKey)
}

// asIssuer is the step that sends requests which depend on each contender's issuer. Each answer must
// contain the text.
func asIssuer(text string, request func(issuer *remoteIssuer, i int) []byte) step {
	return func(ctx context.Context, c *contender, from, to int) error {
		return requesting(http.StatusOK, text, func(i int) []byte { return request(c.issuer, i) })(ctx, c, from, to)
	}
}
