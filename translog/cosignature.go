package translog

import (
	"bytes"
	"crypto/ed25519"
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"time"

	cosig "github.com/transparency-dev/formats/note"
	"golang.org/x/mod/sumdb/note"
)

const timestampBytes = 8

// Cosigner signs other logs' checkpoints with timestamped Ed25519 cosignatures (cosignature/v1 of
// c2sp.org/tlog-cosignature). A cosignature states that at this time the checkpoint is the largest
// that the cosigner has seen of the log, and consistent with all earlier ones. A Cosigner keeps no
// state, so the caller must check that first. It implements note.Signer and is safe for concurrent
// use.
type Cosigner struct {
	signer
	now func() time.Time
}

// NewCosigner returns a cosigner. The name is that of the node's local log. One Ed25519 key must
// not cosign under two names, because the signed message does not contain the name. The same key
// may sign checkpoints: the messages differ in their first line.
func NewCosigner(name string, key ed25519.PrivateKey, now func() time.Time) (*Cosigner, error) {
	hash, err := keyHash(name, typeCosignature, key)
	if err != nil {
		return nil, err
	}
	return &Cosigner{signer: signer{name: name, hash: hash, key: key}, now: now}, nil
}

// VerifierKey returns the cosigner's public key in the text form "name+hash+base64"
// (c2sp.org/signed-note), with the signature type of cosignatures.
func (s *Cosigner) VerifierKey() string {
	typed := append([]byte{typeCosignature}, s.key.Public().(ed25519.PublicKey)...)
	return fmt.Sprintf("%s+%08x+%s", s.name, s.hash, base64.StdEncoding.EncodeToString(typed))
}

// Sign signs a checkpoint's text with the current time. It implements note.Signer.
func (s *Cosigner) Sign(msg []byte) ([]byte, error) {
	seconds := s.now().Unix()
	if seconds < 0 {
		return nil, fmt.Errorf("the clock is set before 1970")
	}
	sig := binary.BigEndian.AppendUint64(make([]byte, 0, timestampBytes+ed25519.SignatureSize), uint64(seconds))
	return append(sig, ed25519.Sign(s.key, fmt.Appendf(nil, "cosignature/v1\ntime %d\n%s", seconds, msg))...), nil
}

// Cosign returns the signature line for a checkpoint, with its newline, as a witness responds.
func (s *Cosigner) Cosign(c Checkpoint) ([]byte, error) {
	sig, err := s.Sign([]byte(c.text()))
	if err != nil {
		return nil, err
	}
	raw := append(binary.BigEndian.AppendUint32(nil, s.hash), sig...)
	return []byte(signaturePrefix + s.name + " " + base64.StdEncoding.EncodeToString(raw) + "\n"), nil
}

// NewCosignatureVerifier returns the verifier of a cosigner's signatures.
func NewCosignatureVerifier(name string, pub ed25519.PublicKey) (note.Verifier, error) {
	if err := checkName(name); err != nil {
		return nil, err
	}
	text, err := note.NewEd25519VerifierKey(name, pub)
	if err != nil {
		return nil, err
	}
	v, err := cosig.NewVerifierForCosignatureV1(text) // replaces the signature type
	if err != nil {
		return nil, err
	}
	return cosignatureVerifier{v, bytes.Clone(pub)}, nil
}

// cosignatureVerifier verifies cosignatures. It keeps the key, because one key under two names is
// one cosigner: the signed message does not contain the name.
type cosignatureVerifier struct {
	note.Verifier
	key ed25519.PublicKey
}

// Verify implements note.Verifier.
func (v cosignatureVerifier) Verify(msg, sig []byte) bool {
	_, ok := cosignedAt(sig)
	return ok && v.Verifier.Verify(msg, sig)
}

// VerifyCosignature finds and verifies v's cosignature of the checkpoint in the signature lines of
// a witness's response. It ignores the lines of other keys. It returns only v's line, for
// [AddSignatures], and the time of the cosignature.
func VerifyCosignature(c Checkpoint, lines []byte, v note.Verifier) ([]byte, Cosignature, error) {
	if len(lines) > MaxNoteBytes {
		return nil, Cosignature{}, fmt.Errorf("%w cosignature: more than %d bytes", ErrMalformed, MaxNoteBytes)
	}
	parsed, err := parseSignatures(lines)
	if err != nil {
		return nil, Cosignature{}, fmt.Errorf("%w cosignature: %w", ErrMalformed, err)
	}
	for _, line := range parsed {
		if line.name != v.Name() || line.hash != v.KeyHash() {
			continue
		}
		at, ok := cosignedAt(line.sig)
		if !ok || !v.Verify([]byte(c.text()), line.sig) {
			return nil, Cosignature{}, fmt.Errorf("%w: that of %s", ErrCosignature, v.Name())
		}
		return line.text, Cosignature{Name: line.name, Time: at}, nil
	}
	return nil, Cosignature{}, fmt.Errorf("there is no cosignature by %s", v.Name())
}
