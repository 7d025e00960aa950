package clients_test

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"mirnode/client"
	"mirnode/internal/testkit/clustertest"
)

// artifactOf is the hash of a file that holds the text.
func artifactOf(text string) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:])
}

// testSignatures submits keys and signatures of OpenSSL and WebCrypto in the form in which these
// make them. No other encoding of a signature or a payload, and no second signature of the same
// payload, makes a second assertion.
func testSignatures(t *testing.T, nodes *clustertest.Cluster) {
	for name, c := range map[string]struct {
		algorithm string
		keys      func(t *testing.T) keyPair
	}{
		"OpenSSL Ed25519": {ed25519Name, func(t *testing.T) keyPair { return openSSL(t, ed25519Name) }},
		"OpenSSL ES256":   {es256Name, func(t *testing.T) keyPair { return openSSL(t, es256Name) }},
		"WebCrypto Ed25519, JWK": {ed25519Name,
			func(t *testing.T) keyPair { return webCrypto(t, ed25519Name, "jwk") }},
		"WebCrypto Ed25519, SPKI": {ed25519Name,
			func(t *testing.T) keyPair { return webCrypto(t, ed25519Name, "spki") }},
		"WebCrypto Ed25519, raw": {ed25519Name,
			func(t *testing.T) keyPair { return webCrypto(t, ed25519Name, "raw") }},
		"WebCrypto ES256, JWK":  {es256Name, func(t *testing.T) keyPair { return webCrypto(t, es256Name, "jwk") }},
		"WebCrypto ES256, SPKI": {es256Name, func(t *testing.T) keyPair { return webCrypto(t, es256Name, "spki") }},
		"WebCrypto ES256, raw":  {es256Name, func(t *testing.T) keyPair { return webCrypto(t, es256Name, "raw") }},
	} {
		t.Run(name, func(t *testing.T) {
			i := newIssuer(t, nodes, name, c.keys(t))
			artifact := artifactOf(name)
			payload := i.payload(artifact, "ISSUED_BY")
			signature := i.sign(payload)
			first := i.assert(payload, signature)
			before := recordOf(t, nodes, first.ID)

			for _, f := range formsOf(t, c.algorithm, signature) {
				i.wantNoSecond(f.name, first.ID, f.good, submission([]byte(payload), f.signature))
			}
			i.wantNoSecond("the payload as a string", first.ID, true, submission(text(payload), signature))
			spaced := " " + payload[:1] + "\n  " + payload[1:]
			i.wantNoSecond("with white space, signed", first.ID, true, submission(text(spaced), i.sign(spaced)))
			i.wantNoSecond("with white space, not signed", first.ID, false, submission(text(spaced), signature))
			i.wantNoSecond("signed again", first.ID, true, submission([]byte(payload), i.sign(payload)))

			found, err := nodes.Client(0).LookUp(t.Context(), artifact, "")
			if err != nil || len(found.Assertions) != 1 || found.Assertions[0].ID != first.ID ||
				found.Assertions[0].Issuer.ID != i.id {
				t.Errorf("%v: the look-up shows %+v, want %s alone", err, found, first.ID)
			}
			if after := recordOf(t, nodes, first.ID); after != before {
				t.Errorf("the record was %s and is %s", before, after)
			}
		})
	}
}

// wantNoSecond submits an assertion again. The answer to a good form is the first assertion, any
// other form is refused.
func (i *issuer) wantNoSecond(name, id string, good bool, body []byte) {
	i.t.Helper()
	answer, err := i.home.Do(i.t.Context(), client.Request{Method: http.MethodPost, Path: "/assertions", Body: body})
	if err != nil {
		i.t.Fatal(err)
	}
	var again client.Written
	_ = json.Unmarshal(answer.Body, &again)
	switch {
	case good && (answer.Status != http.StatusOK || !again.Duplicate || again.Assertion.ID != id):
		i.t.Errorf("%s: status %d, want the first one as a duplicate: %s", name, answer.Status, answer.Body)
	case !good && answer.Status != http.StatusBadRequest:
		i.t.Errorf("%s: status %d, want a refusal: %s", name, answer.Status, answer.Body)
	}
}

// recordOf returns the signed record of an assertion.
func recordOf(t *testing.T, nodes *clustertest.Cluster, id string) string {
	t.Helper()
	proven, err := nodes.Client(0).Assertion(t.Context(), id)
	if err != nil || proven.Proof.Record == "" {
		t.Fatalf("%s comes without its record: %v", id, err)
	}
	return proven.Proof.Record
}

// testRevocation revokes an assertion at the issuer's home. The other node, which refuses what the
// issuer writes and names the home, shows the revocation too.
func testRevocation(t *testing.T, nodes *clustertest.Cluster) {
	i := newIssuer(t, nodes, "Newsroom", webCrypto(t, es256Name, "jwk"))
	artifact := artifactOf("revoked")
	payload := i.payload(artifact, "ISSUED_BY")
	first := i.assert(payload, i.sign(payload))
	shows := func(node int, revoked bool) func(context.Context) error {
		return func(ctx context.Context) error {
			found, err := nodes.Client(node).LookUp(ctx, artifact, "")
			if err == nil && (len(found.Assertions) != 1 || found.Assertions[0].ID != first.ID ||
				found.Assertions[0].Revoked != revoked) {
				err = fmt.Errorf("it shows %+v", found.Assertions)
			}
			return err
		}
	}
	nodes.Await("node2 shows the assertion", shows(1, false))

	revocation :=
		fmt.Sprintf(`{"version":1,"action":"REVOKE","assertionId":%q,"issuerId":%q,"timestamp":%q,"reason":"wrong file"}`, first.ID, i.id, now())
	body := submission([]byte(revocation), i.sign(revocation))
	for path, body := range map[string][]byte{
		"/assertions/" + first.ID + "/revoke": body,
		"/assertions":                         submission([]byte(payload), i.sign(payload)),
	} {
		answer, err := nodes.Client(1).WithAPIKey(i.apiKey).Do(t.Context(),
			client.Request{Method: http.MethodPost, Path: path, Body: body})
		if err != nil || answer.Status != http.StatusForbidden ||
			!strings.Contains(answer.Err().Error(), nodes.Node(0).Domain) {
			t.Errorf("%s at the wrong node: %v %+v", path, err, answer)
		}
	}
	nodes.Must(shows(0, false)(t.Context()))

	i.post("/assertions/"+first.ID+"/revoke", body, http.StatusOK)
	nodes.Must(shows(0, true)(t.Context()))
	nodes.Await("node2 shows that it is revoked", shows(1, true))
	look := client.Request{Path: "/assertions?hash=" + artifact}
	home, err := nodes.Client(0).Do(t.Context(), look)
	nodes.Must(err)
	nodes.Await("both answers are the same", func(ctx context.Context) error {
		other, err := nodes.Client(1).Do(ctx, look)
		if err == nil && !bytes.Equal(beforeCoverage(other.Body), beforeCoverage(home.Body)) {
			err = fmt.Errorf("node2 answers %s, node1 %s", other.Body, home.Body)
		}
		return err
	})
}

// beforeCoverage cuts off the last member of an answer, which each node states for itself.
func beforeCoverage(answer []byte) []byte {
	before, _, _ := bytes.Cut(answer, []byte(`,"coverage":`))
	return before
}
