package scenario

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"slices"

	"mirnode/internal/base/strictjson"
)

// signedStep is common to the steps "assertion" and "revocation": how a payload is changed, encoded
// and signed.
type signedStep struct {
	// The name by which later steps refer to the result.
	As string `json:"as"`
	// The name of the issuer. The default is i1.
	Issuer string `json:"issuer"`
	// The name of the signing key. The default is the issuer's first key.
	With string `json:"with"`

	// Members to set in the payload.
	Set map[string]json.RawMessage `json:"set"`
	// Members to remove from the payload.
	Remove []string `json:"remove"`
	// Pairs of old and new text to replace throughout the payload before signing. Use this for JSON
	// that no library would write.
	Rewrite [][2]string `json:"rewrite"`

	// How the body contains the payload: as an "object" (the default), or as "text" in a string.
	Payload string `json:"payload"`
	// The payload's layout in the body: canonical (the default), written (in insertion order) or
	// spaced (in insertion order, and indented).
	Layout string `json:"layout"`
	// Which bytes are signed: the "canonical" form (the default for an object), or the "literal"
	// bytes in the body.
	Signs string `json:"signs"`

	// How to encode the signature. See "Encodings of signatures".
	Encoding []string `json:"spelling"`
	// Replaces the signature with this text.
	Signature *string `json:"signature"`

	// Members to set in the payload after signing.
	Tamper map[string]json.RawMessage `json:"tamper"`
	// Further members of the body.
	Beside map[string]json.RawMessage `json:"beside"`
	// Members to leave out of the body: payload, signature or both.
	Leave []string `json:"leave"`

	// Pairs of old and new text to replace throughout the finished body.
	Replace [][2]string `json:"replace"`
}

// document is a signed payload, ready to be sent.
type document struct {
	body      []byte // the body
	id        string // SHA-256 of the signed canonical payload, in hex
	payload   string // as signed
	signature string // as encoded
	members   members
}

// build makes the document: encodes the payload, signs it, and then tampers with it.
func (s *signedStep) build(key *keypair, payload members) (*document, error) {
	payload = payload.changed(s.Set, s.Remove)
	layout := cmp.Or(s.Layout, layoutCanonical)
	canonical, err := s.encode(payload, layoutCanonical)
	if err != nil {
		return nil, err
	}
	literal, err := s.encode(payload, layout)
	if err != nil {
		return nil, err
	}
	message := canonical
	switch {
	case s.Signs == "literal", s.Signs == "" && s.Payload == "text":
		message = literal
	case s.Signs != "" && s.Signs != layoutCanonical:
		return nil, fmt.Errorf("signs is %q: canonical or literal", s.Signs)
	}
	raw, err := key.sign(message)
	if err != nil {
		return nil, err
	}
	d := &document{id: hashOf(string(canonical)), payload: string(message), members: payload}
	if d.signature, err = encodeSignature(raw, s.Encoding); err != nil {
		return nil, err
	}
	if s.Signature != nil {
		d.signature = *s.Signature
	}
	if len(s.Tamper) > 0 {
		if literal, err = s.encode(payload.changed(s.Tamper, nil), layout); err != nil {
			return nil, err
		}
	}
	if d.body, err = s.wrap(literal, d.signature); err != nil {
		return nil, err
	}
	d.body, err = replaced(d.body, s.Replace)
	return d, err
}

// encode writes a payload in a layout, with the step's replacements.
func (s *signedStep) encode(payload members, layout string) ([]byte, error) {
	text, err := payload.write(layout)
	if err != nil {
		return nil, err
	}
	return replaced(text, s.Rewrite)
}

// replaced replaces texts. A text that does not occur is an error, since the case would test
// nothing.
func replaced(text []byte, changes [][2]string) ([]byte, error) {
	for _, change := range changes {
		if !bytes.Contains(text, []byte(change[0])) {
			return nil, fmt.Errorf("%w: %q does not occur in %s, where it is to be replaced", errSteps, change[0],
				shorten(string(text)))
		}
		text = bytes.ReplaceAll(text, []byte(change[0]), []byte(change[1]))
	}
	return text, nil
}

// wrap returns the request's body with payload and signature.
func (s *signedStep) wrap(payload []byte, signature string) ([]byte, error) {
	switch s.Payload {
	case "", "object":
	case "text":
		payload = strictjson.AppendString(nil, string(payload))
	default:
		return nil, fmt.Errorf("payload is %q: object or text", s.Payload)
	}
	// The payload is inserted unchanged: its encoding is under test.
	body := members{}.text("signature", signature).changed(s.Beside, s.Leave)
	out, err := body.write(layoutWritten)
	if err != nil {
		return nil, err
	}
	if slices.Contains(s.Leave, "payload") {
		return out, nil
	}
	start := append([]byte(`{"payload":`), payload...)
	if len(body) == 0 {
		return append(start, '}'), nil
	}
	return append(append(start, ','), out[1:]...), nil
}

// text returns a string member of the signed payload, or "".
func (d *document) text(name string) string {
	for _, one := range d.members {
		var text string
		if one.name == name && json.Unmarshal(one.value, &text) == nil {
			return text
		}
	}
	return ""
}
