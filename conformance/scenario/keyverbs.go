package scenario

import (
	"cmp"
	"context"
	"fmt"
)

// keypairStep makes a key without registering it: ${k1.pub} and its other parts are the public
// half.
type keypairStep struct {
	As        string `json:"as"`
	Algorithm string `json:"algorithm"` // "": Ed25519. Nodes must refuse ES384 and RS256
}

// makeKeypair makes a key pair without an issuer.
func makeKeypair(_ context.Context, p *play, s *keypairStep) error {
	key, err := newKeypair(cmp.Or(s.Algorithm, algorithmEd25519))
	if err != nil {
		return err
	}
	return p.make(s.As, keyObject(key))
}

// keyObject is what templates see of a key.
func keyObject(key *keypair) *object {
	parts := key.parts()
	return &object{text: parts["pub"], parts: parts, held: key}
}

// signStep signs a text: ${s1} is the signature.
type signStep struct {
	As       string   `json:"as"`
	With     string   `json:"with"` // a key, or an issuer: its first key
	Key      string   `json:"key"`  // instead of "with": the name of a key that a domain publishes
	Text     string   `json:"text"`
	Encoding []string `json:"spelling"` // see "Encodings of signatures"
}

// signText signs a text with a key of the case.
func signText(_ context.Context, p *play, s *signStep) error {
	key, err := p.keypair(s.With)
	if s.Key != "" {
		key, err = &keypair{algorithm: algorithmEd25519, private: p.key(s.Key)}, nil
	}
	if err != nil {
		return err
	}
	raw, err := key.sign([]byte(s.Text))
	if err != nil {
		return err
	}
	spelled, err := encodeSignature(raw, s.Encoding)
	if err != nil {
		return err
	}
	return p.make(s.As, &object{text: spelled})
}

// keypair returns the key that a step names: a key, or an issuer's.
func (p *play) keypair(name string) (*keypair, error) {
	o, _ := p.vars[name].(*object)
	if o == nil {
		return nil, fmt.Errorf("there is no key and no issuer called %q", name)
	}
	switch held := o.held.(type) {
	case *keypair:
		return held, nil
	case *issuer:
		if held.key != nil {
			return held.key, nil
		}
		return nil, fmt.Errorf("the issuer %s has no key", name)
	}
	return nil, fmt.Errorf("%q is neither a key nor an issuer", name)
}
