package assertions

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode/utf16"

	"mirnode/internal/base/refusal"
	"mirnode/internal/base/untrusted"
	"mirnode/protocol"
)

// Signed is a signed payload as a client sends it.
type Signed struct {
	// Payload is what was signed: a JSON object as the client encoded it, or, if PayloadIsText is
	// true, the text that the client sent as a string.
	Payload       []byte
	PayloadIsText bool
	// Signature is in base64 or base64url, padded or not. An ES256 signature is raw or DER.
	Signature string
	// KeyFingerprint names the key. If it is empty, each key of the issuer is tried.
	KeyFingerprint string
	// Algorithm is "Ed25519" or "ES256". If it is empty, the key determines it.
	Algorithm string
}

// forms returns the distinct byte sequences that the client may have signed. A text is signed as it
// is. An object is signed in its canonical form. Many clients sign the output of their encoder
// instead, so there are three more: the literal as it was sent; the literal without white space,
// since an encoder may format an object within a document differently; and the canonical form in
// ASCII, which Python's json.dumps produces.
func (in *Signed) forms() ([][]byte, error) {
	if in.PayloadIsText {
		return [][]byte{in.Payload}, nil
	}
	canonical, err := protocol.CanonicalPayload(in.Payload)
	if err != nil {
		return nil, err
	}
	forms := [][]byte{canonical}
	literal := bytes.TrimSpace(in.Payload)
	var compact bytes.Buffer
	if err := json.Compact(&compact, literal); err != nil {
		return nil, fmt.Errorf("writing a payload that was parsed: %w", err)
	}
	for _, form := range [][]byte{literal, compact.Bytes(), inASCII(canonical)} {
		known := slices.ContainsFunc(forms, func(f []byte) bool { return bytes.Equal(f, form) })
		if !known && len(form) <= protocol.MaxPayloadBytes {
			forms = append(forms, form)
		}
	}
	return forms, nil
}

// inASCII escapes all characters of a JSON text that are not ASCII.
func inASCII(text []byte) []byte {
	out := make([]byte, 0, len(text))
	for _, r := range string(text) {
		if r < 0x7f {
			out = append(out, byte(r))
			continue
		}
		for _, unit := range utf16.Encode([]rune{r}) {
			out = fmt.Appendf(out, `\u%04x`, unit)
		}
	}
	return out
}

// proven has what a signature was verified with.
type proven struct {
	signed    []byte
	key       *protocol.IssuerKey
	signature []byte // in the normalised form of 64 bytes
}

// verify finds the issuer's key that made the signature. The refusals have hints for the usual
// mistakes of clients.
func (in *Signed) verify(issuer *protocol.Issuer, now time.Time) (*proven, error) {
	forms, err := in.forms()
	if err != nil {
		return nil, err
	}
	keys, err := in.keys(issuer)
	if err != nil {
		return nil, err
	}
	var revoked *protocol.IssuerKey
	var unreadable error
	for i := range keys {
		key := &keys[i]
		sig, err := protocol.ParseSignature(key.Algorithm, in.Signature)
		if err != nil {
			unreadable = err
			continue
		}
		for _, form := range forms {
			switch {
			case !key.Verify(form, sig):
			case !key.ValidAt(now):
				revoked = key
			default:
				return &proven{signed: form, key: key, signature: sig}, nil
			}
		}
	}
	if revoked != nil {
		return nil, &refusal.Error{Kind: refusal.Invalid, Code: string(protocol.KeyExpired),
			Message: fmt.Sprintf("the signature is valid, but its key %s was revoked at %s",
				revoked.Fingerprint, revoked.RevokedAt.UTC().Format(time.RFC3339)),
			Hint: "sign with one of the issuer's valid keys; GET /issuers/" + issuer.ID + " lists them"}
	}
	if unreadable != nil && len(keys) == 1 {
		return nil, unreadable
	}
	return nil, &refusal.Error{Kind: refusal.Invalid, Code: string(protocol.InvalidSignature),
		Message: "the payload was not signed with " + in.signers(issuer) + in.nearMiss(keys),
		Hint: "sign the payload's canonical JSON (sorted members, no white space), or send the payload as a " +
			"string holding exactly the bytes that you signed; the signature is base64. " +
			"GET /issuers/" + issuer.ID + " lists the registered keys"}
}

// keys returns the issuer's keys that may have made the signature.
func (in *Signed) keys(issuer *protocol.Issuer) ([]protocol.IssuerKey, error) {
	var algorithm protocol.Algorithm // empty: any
	if in.Algorithm != "" {
		var err error
		if algorithm, err = protocol.ParseAlgorithm(in.Algorithm); err != nil {
			return nil, err
		}
	}
	register := "register a key with POST /issuers/" + issuer.ID + "/keys; GET /issuers/" + issuer.ID +
		" lists the registered ones"
	if in.KeyFingerprint != "" {
		key, ok := issuer.Key(strings.ToLower(in.KeyFingerprint))
		if !ok {
			return nil, &refusal.Error{Kind: refusal.Invalid, Code: string(protocol.KeyNotFound), Hint: register,
				Message: "the issuer has no key with the fingerprint " + untrusted.Quote(in.KeyFingerprint)}
		}
		if algorithm != "" && algorithm != key.Algorithm {
			return nil, invalid("leave algorithm out, or name the key that signed", "the key %s uses %s, not %s",
				key.Fingerprint, key.Algorithm, untrusted.Quote(in.Algorithm))
		}
		return []protocol.IssuerKey{*key}, nil
	}
	keys := make([]protocol.IssuerKey, 0, len(issuer.Keys))
	for _, key := range issuer.Keys {
		if algorithm == "" || algorithm == key.Algorithm {
			keys = append(keys, key)
		}
	}
	if len(keys) == 0 {
		what := "the issuer has no key yet"
		if len(issuer.Keys) > 0 {
			what = "the issuer has no key with the algorithm " + untrusted.Quote(in.Algorithm)
		}
		return nil, &refusal.Error{Kind: refusal.Invalid, Code: string(protocol.KeyNotFound), Message: what,
			Hint: register}
	}
	return keys, nil
}

// signers describes the keys that were tried.
func (in *Signed) signers(issuer *protocol.Issuer) string {
	if in.KeyFingerprint != "" {
		return "the key " + strings.ToLower(in.KeyFingerprint)
	}
	return fmt.Sprintf("any of the issuer's %d keys", len(issuer.Keys))
}

// verifyCurrent verifies a signature, if the signed timestamp is current.
func (s *Service) verifyCurrent(in Signed, issuer *protocol.Issuer, what, text string, at time.Time) (*proven, error) {
	if err := s.checkTime(what, text, at); err != nil {
		return nil, err
	}
	return in.verify(issuer, s.now())
}

// checkTime checks a signed timestamp against the node's clock.
func (s *Service) checkTime(what, text string, at time.Time) error {
	now := s.now().UTC()
	apart := at.Sub(now)
	if apart.Abs() <= protocol.AssertionSkew {
		return nil
	}
	if err := s.clock(); err != nil {
		return err
	}
	direction := "before"
	if apart > 0 {
		direction = "after"
	}
	return invalid(fmt.Sprintf("set the clock of the machine that signs, sign again with the current time, and "+
		"send it within %d minutes", int(protocol.AssertionSkew.Minutes())),
		"the timestamp of the %s is %s: %s %s the server's time, %s; at most %d minutes are allowed",
		what, text, apart.Abs().Round(time.Millisecond), direction, now.Format(timeFormat),
		int(protocol.AssertionSkew.Minutes()))
}
