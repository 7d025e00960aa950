package scenario

import (
	"cmp"
	"context"
	"fmt"
)

// keypairStep makes a key without registering it: ${k1.pub} and its other parts are the public
// half.
type keypairStep struct {
	// The name by which later steps refer to the key.
	As string `json:"as"`
	// The default is Ed25519. ES384 and RS256 create keys that nodes must refuse.
	Algorithm string `json:"algorithm"`
}

// makeKeypair creates a key pair that belongs to no issuer.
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
	// The name by which later steps refer to the signature.
	As string `json:"as"`
	// The name of a key, or of an issuer whose first key signs.
	With string `json:"with"`
	// The name of a key that a domain publishes, as an alternative to "with".
	Key string `json:"key"`
	// The text to sign.
	Text string `json:"text"`
	// How to encode the signature. See "Encodings of signatures".
	Encoding []string `json:"spelling"`
}

// signText signs a text with one of the case's keys.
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
