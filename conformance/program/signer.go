package program

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"crypto/x509"
	"encoding/hex"
	"encoding/json"
	"encoding/pem"
	"fmt"

	"mirnode/conformance/cases"
	"mirnode/protocol"
)

const keyWord = "{key}"

// Signer passes signer cases to a program. It may be used from several goroutines.
type Signer struct{ command *command }

// NewSigner returns a signer for a command line, or an error if that is invalid.
func NewSigner(line string, o Options) (*Signer, error) {
	c, err := newCommand(line, keyWord, o)
	if err != nil {
		return nil, err
	}
	return &Signer{c}, nil
}

// Sign runs the program on the case's draft and key, and checks the signed claim or the refusal.
func (s *Signer) Sign(ctx context.Context, c *cases.Case) cases.Finding {
	if c.Signer == nil {
		return cases.Finding{Skipped: "the case holds no draft to sign"}
	}
	r, public, err := s.run(ctx, c)
	if err != nil {
		return cases.Finding{Message: err.Error()}
	}
	f := checkSigned(c, &r, public)
	f.Exchanges = []cases.Exchange{r.exchange}
	return f
}

// Try runs the program on a case whose draft must be signed. An error means that the program
// refuses it or crashes, so that its refusals would prove nothing. The output is not checked.
func (s *Signer) Try(ctx context.Context, c *cases.Case) error {
	r, _, err := s.run(ctx, c)
	if err != nil {
		return err
	}
	return r.refusal("a sound draft")
}

// run runs the program on the case's draft and key. An error is the suite's own.
func (s *Signer) run(ctx context.Context, c *cases.Case) (r result, public ed25519.PublicKey, err error) {
	key, file, err := keyFile(c.Signer.Key)
	if err != nil {
		return r, nil, fmt.Errorf("the suite could not read the case's key: %w", err)
	}
	if r, err = s.command.run(ctx, "key.pem", file, nil, []byte(c.Signer.Draft)); err != nil {
		return r, nil, fmt.Errorf("the suite could not write the file of the key: %w", err)
	}
	return r, key.Public().(ed25519.PublicKey), nil
}

// keyFile reads a case's key and writes it as PKCS #8 in PEM.
func keyFile(data json.RawMessage) (ed25519.PrivateKey, []byte, error) {
	var k struct {
		Seed string `json:"seed"`
	}
	if err := json.Unmarshal(data, &k); err != nil {
		return nil, nil, err
	}
	seed, err := hex.DecodeString(k.Seed)
	if err != nil || len(seed) != ed25519.SeedSize {
		return nil, nil, fmt.Errorf("its seed is not %d bytes in hex", ed25519.SeedSize)
	}
	key := ed25519.NewKeyFromSeed(seed)
	der, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		return nil, nil, err
	}
	return key, pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der}), nil
}

// checkSigned compares what the program did with what is expected.
func checkSigned(c *cases.Case, r *result, public ed25519.PublicKey) cases.Finding {
	if broken := r.broken(); broken != "" {
		return cases.Finding{Message: fmt.Sprintf("%s; %s", broken, r.outputText())}
	}
	want := c.Signer.Expect
	signed := r.exit == 0
	if signed {
		if wrong := wrongClaim(r.output, public, want.Canonical); wrong != "" &&
			(want.Result == cases.Sign || c.Requirement.Level == cases.May) {
			return cases.Finding{Message: fmt.Sprintf("the signed claim is wrong: %s; %s", wrong, r.outputText())}
		}
	}
	switch {
	case c.Requirement.Level == cases.May && signed:
		return cases.Finding{Passed: true, Choice: "signs it"}
	case c.Requirement.Level == cases.May:
		return cases.Finding{Passed: true, Choice: "refuses it"}
	case want.Result == cases.Refuse && signed:
		return cases.Finding{Message: "it must refuse the draft, but signed it: " + r.outputText()}
	case want.Result == cases.Sign && !signed:
		return cases.Finding{Message: "it must sign the draft, but refused: " + r.outputText()}
	}
	return cases.Finding{Passed: true}
}

// wrongClaim describes what is wrong with a signed claim, or returns "".
func wrongClaim(output []byte, public ed25519.PublicKey, canonical string) string {
	claim, err := protocol.ParseClaim(bytes.TrimSpace(output))
	switch {
	case err != nil:
		return err.Error()
	case !ed25519.Verify(public, []byte(canonical), claim.Signature()):
		return "its sig does not cover " + canonical
	case string(claim.Canonical()) != canonical:
		return "it differs from the draft: its canonical form is " + string(claim.Canonical())
	}
	return ""
}
