package clients_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/testkit/clustertest"
)

// issuer is an issuer with one registered key. Its home is the first node.
type issuer struct {
	t      *testing.T
	home   *client.Client // with the issuer's API key
	id     string
	apiKey string
	keys   keyPair
}

// newIssuer creates an issuer and registers its key, in the form in which its client sends it.
func newIssuer(t *testing.T, nodes *clustertest.Cluster, name string, keys keyPair) *issuer {
	t.Helper()
	made, apiKey, err := nodes.Operator(0).CreateIssuer(t.Context(), name)
	if err != nil {
		t.Fatal(err)
	}
	i := &issuer{t, nodes.Client(0).WithAPIKey(apiKey), made.ID, apiKey, keys}
	i.register(keys)
	return i
}

// register adds a signing key to the issuer.
func (i *issuer) register(keys keyPair) {
	t := i.t
	t.Helper()
	challenge, err := i.home.KeyChallenge(t.Context(), i.id)
	if err != nil {
		t.Fatal(err)
	}
	body, err := json.Marshal(map[string]any{
		"publicKey": keys.public, "challenge": challenge.Challenge, "signature": keys.sign([]byte(challenge.Text)),
	})
	if err != nil {
		t.Fatal(err)
	}
	i.post("/issuers/"+i.id+"/keys", body, http.StatusCreated)
}

// post sends a document to the issuer's home, and wants an answer of this status.
func (i *issuer) post(path string, body []byte, status int) []byte {
	i.t.Helper()
	answer, err := i.home.Do(i.t.Context(), client.Request{Method: http.MethodPost, Path: path, Body: body})
	if err != nil || answer.Status != status {
		i.t.Fatalf("POST %s: %v, want status %d: %+v", path, err, status, answer)
	}
	return answer.Body
}

// verifyDomain publishes the DNS record by which the issuer verifies that a domain is its own.
func (i *issuer) verifyDomain(nodes *clustertest.Cluster, domain string) {
	i.t.Helper()
	task, err := i.home.StartDomain(i.t.Context(), i.id, domain)
	if err != nil {
		i.t.Fatal(err)
	}
	name, err := cluster.TextName(domain, task.Name)
	if err != nil {
		i.t.Fatal(err)
	}
	if err := cluster.UpdatePublished(nodes.State().Dir, func(p *cluster.Published) error {
		p.Domain(domain).SetText(name, task.Value)
		return nil
	}); err != nil {
		i.t.Fatal(err)
	}
	if check, err := i.home.CheckDomain(i.t.Context(), i.id); err != nil || !check.Verified {
		i.t.Fatalf("%s is not verified: %+v (%v)", domain, check, err)
	}
}

func (i *issuer) sign(payload string) string { return i.keys.sign([]byte(payload)) }

// now is the time in the form that the documentation prints.
func now() string { return time.Now().UTC().Format("2006-01-02T15:04:05.000Z") }

// payload is what JSON.stringify makes of the signed object.
func (i *issuer) payload(artifact, kind string) string {
	return fmt.Sprintf(`{"version":1,"artifactHash":%q,"type":%q,"issuerId":%q,"timestamp":%q}`, artifact, kind,
		i.id, now())
}

// submission is the body of POST /assertions, with the payload's bytes as they are.
func submission(payload json.RawMessage, signature string) []byte {
	return fmt.Appendf(nil, `{"payload":%s,"signature":%q}`, payload, signature)
}

// text is a payload that is sent as a string.
func text(payload string) json.RawMessage {
	quoted, err := json.Marshal(payload)
	if err != nil {
		panic(err) // strings always encode
	}
	return quoted
}

// assert submits a signed payload, which the issuer's home must take as a new assertion.
func (i *issuer) assert(payload, signature string) client.Assertion {
	i.t.Helper()
	var written client.Written
	body := i.post("/assertions", submission([]byte(payload), signature), http.StatusCreated)
	if err := json.Unmarshal(body, &written); err != nil || written.Duplicate {
		i.t.Fatalf("the answer gives %v %s, want a new assertion", err, body)
	}
	return written.Assertion
}
