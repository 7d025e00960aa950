package scenario

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"

	"mirnode/internal/base/strictjson"
)

// assertionStep makes and signs an assertion: ${a1} is the body of POST /assertions, ${a1.id} its
// ID (assertion_ and the SHA-256 of the canonical payload), ${a1.hash} the artifact, ${a1.issuer},
// ${a1.type}, ${a1.timestamp}, ${a1.payload} the signed bytes, ${a1.signature} the signature as
// sent.
type assertionStep struct {
	signedStep

	// The assertion's type. The default is ISSUED_BY.
	Type string `json:"type"`
	// The file's hash. The default is derived from the case and the assertion's name.
	Artifact string `json:"artifact"`
	// The signed time. The default is the current time, with milliseconds.
	Timestamp string `json:"timestamp"`
}

// makeAssertion creates and signs an assertion. The result is a body for POST /assertions.
func makeAssertion(_ context.Context, p *play, s *assertionStep) error {
	who, err := p.issuer(cmp.Or(s.Issuer, "i1"))
	if err != nil {
		return err
	}
	artifact := cmp.Or(s.Artifact, hashOf(p.unique+" "+s.As))
	// In the order of the documentation's example, as JSON.stringify writes it.
	payload := members{{"version", json.RawMessage("1")}}.text("artifactHash", artifact).text("type",
		cmp.Or(s.Type, "ISSUED_BY")).
		text("issuerId", who.id).text("timestamp", p.timestamp(s.Timestamp))
	d, err := p.buildDocument(&s.signedStep, payload)
	if err != nil {
		return err
	}
	return p.make(s.As, d.object("assertion_",
		map[string]string{"hash": d.text("artifactHash"), "type": d.text("type")}))
}

// revocationStep makes and signs a revocation: ${r1} is the body of POST /assertions/{id}/revoke.
// With a successor it is that of POST /assertions/{id}/supersede, and its action is SUPERSEDE.
type revocationStep struct {
	signedStep

	// The ID of the assertion to revoke.
	Assertion string `json:"assertion"`
	// The default is SUPERSEDE if there is a successor, and REVOKE otherwise.
	Action string `json:"action"`
	// The signed time. The default is the current time, with milliseconds.
	Timestamp string `json:"timestamp"`
	// The name of an assertion whose payload supersedes the old one.
	Successor string `json:"successor"`
}

// makeRevocation creates and signs a revocation. The result is a body for POST
// /assertions/{id}/revoke or POST /assertions/{id}/supersede.
func makeRevocation(_ context.Context, p *play, s *revocationStep) error {
	who, err := p.issuer(cmp.Or(s.Issuer, "i1"))
	if err != nil {
		return err
	}
	action := "REVOKE"
	if s.Successor != "" {
		action = "SUPERSEDE"
	}
	payload := members{{"version", json.RawMessage("1")}}.text("action", cmp.Or(s.Action, action)).text("assertionId",
		s.Assertion).
		text("issuerId", who.id).text("timestamp", p.timestamp(s.Timestamp))
	d, err := p.buildDocument(&s.signedStep, payload)
	if err != nil {
		return err
	}
	if s.Successor != "" {
		next, _ := p.vars[s.Successor].(*object)
		var successor *document
		if next != nil {
			successor, _ = next.held.(*document)
		}
		if successor == nil {
			return fmt.Errorf("there is no assertion called %q", s.Successor)
		}
		if d.body, err = successor.withRevocation(d.body); err != nil {
			return err
		}
	}
	return p.make(s.As, d.object("revocation_", nil))
}

// withRevocation returns a successor's body with the revocation of the old assertion.
func (d *document) withRevocation(revocation []byte) ([]byte, error) {
	body := append([]byte(`{"revocation":`), revocation...)
	if len(d.body) < 2 || d.body[0] != '{' {
		return nil, fmt.Errorf("the successor is not an object: %s", shorten(string(d.body)))
	}
	return append(append(body, ','), d.body[1:]...), nil
}

// buildDocument makes the document of a step.
func (p *play) buildDocument(s *signedStep, payload members) (*document, error) {
	key, err := p.keypair(cmp.Or(s.With, cmp.Or(s.Issuer, "i1")))
	if err != nil {
		return nil, err
	}
	return s.build(key, payload)
}

// timestamp is the current time as JavaScript writes it, or the step's own.
func (p *play) timestamp(given string) string {
	if given != "" {
		return given
	}
	b := strictjson.AppendTime(nil, p.world.Now())
	return string(b[1 : len(b)-1])
}

// object is what templates see of a document.
func (d *document) object(prefix string, more map[string]string) *object {
	parts := map[string]string{
		"id": prefix + d.id, "payload": d.payload, "signature": d.signature, "issuer": d.text("issuerId"),
		"timestamp": d.text("timestamp"),
	}
	for name, value := range more {
		parts[name] = value
	}
	return &object{text: string(d.body), parts: parts, held: d}
}
