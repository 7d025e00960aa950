package keyfile

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"encoding/pem"
	"fmt"
	"math/big"
	"strings"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/pemfile"
	"mirnode/protocol"
)

// SigningKey is an issuer's private key: an ed25519.PrivateKey, an *ecdsa.PrivateKey over P-256, or
// an *externalKey for one that is kept elsewhere.
type SigningKey struct{ private crypto.Signer }

// Signer returns the key in the form that the drafts of package protocol sign with.
func (k SigningKey) Signer() crypto.Signer { return k.private }

// AlgorithmFlag parses the name of an algorithm, in upper or lower case.
func AlgorithmFlag(name string) (protocol.Algorithm, error) {
	for _, known := range []protocol.Algorithm{protocol.Ed25519, protocol.ES256} {
		if strings.EqualFold(name, string(known)) {
			return known, nil
		}
	}
	return "", cli.WithHint(fmt.Sprintf("--algorithm %q: give %s or %s", name, protocol.Ed25519, protocol.ES256),
		fmt.Sprintf("%s is the default; %s is ECDSA over P-256, which browsers and most hardware support.",
			protocol.Ed25519, protocol.ES256))
}

// NewSigningKey creates a key.
func NewSigningKey(algorithm protocol.Algorithm) (SigningKey, error) {
	if algorithm == protocol.ES256 {
		private, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
		return SigningKey{private}, err
	}
	_, private, err := ed25519.GenerateKey(rand.Reader)
	return SigningKey{private}, err
}

// signingKeyOf checks that issuers can sign with the parsed key.
func signingKeyOf(key any) (SigningKey, error) {
	switch private := key.(type) {
	case ed25519.PrivateKey:
		return SigningKey{private}, nil
	case *ecdsa.PrivateKey:
		if private.Curve == elliptic.P256() {
			return SigningKey{private}, nil
		}
		return SigningKey{}, fmt.Errorf("contains an ECDSA key over %s, but %s uses P-256",
			private.Curve.Params().Name,
			protocol.ES256)
	}
	return SigningKey{}, fmt.Errorf("contains a key for %s, but issuers sign with %s or %s", pemfile.Algorithm(key),
		protocol.Ed25519, protocol.ES256)
}

// Algorithm returns the algorithm that the key signs with.
func (k SigningKey) Algorithm() protocol.Algorithm {
	if _, ok := k.private.Public().(ed25519.PublicKey); ok {
		return protocol.Ed25519
	}
	return protocol.ES256
}

// Public returns the public key's bytes: 32, or the 65 of an uncompressed point.
func (k SigningKey) Public() ([]byte, error) {
	if public, ok := k.private.Public().(*ecdsa.PublicKey); ok {
		return public.Bytes()
	}
	return k.private.Public().(ed25519.PublicKey), nil
}

// Fingerprint returns the hex SHA-256 of the public key's bytes.
func (k SigningKey) Fingerprint() (string, error) {
	public, err := k.Public()
	sum := sha256.Sum256(public)
	return hex.EncodeToString(sum[:]), err
}

// FingerprintOf returns the fingerprint of the key in a file; "" if the file cannot be read, or not
// without its passphrase.
func FingerprintOf(path string) string {
	block, err := pemfile.ReadKeyBlock(path)
	if err != nil {
		return ""
	}
	if block.Type == publicKeyBlock {
		public, _ := protocol.ParseIssuerKey("", string(pem.EncodeToMemory(block)))
		return public.Fingerprint
	}
	key, err := pemfile.ParseKey(block, nil)
	if err != nil {
		return ""
	}
	signing, err := signingKeyOf(key)
	if err != nil {
		return ""
	}
	fingerprint, err := signing.Fingerprint()
	if err != nil {
		return ""
	}
	return fingerprint
}

// Sign returns the 64-byte signature of a message in base64url. For ES256 it is r and s, as in
// WebCrypto.
func (k SigningKey) Sign(message []byte) (string, error) {
	private, ok := k.private.(*ecdsa.PrivateKey)
	if !ok {
		signature, err := k.private.Sign(rand.Reader, message, crypto.Hash(0))
		return base64.RawURLEncoding.EncodeToString(signature), err
	}
	sum := sha256.Sum256(message)
	r, s, err := ecdsa.Sign(rand.Reader, private, sum[:])
	if err != nil {
		return "", err
	}
	// Two values of s verify. Nodes keep the lower one.
	if order := elliptic.P256().Params().N; s.Cmp(new(big.Int).Rsh(order, 1)) > 0 {
		s.Sub(order, s)
	}
	signature := make([]byte, 64)
	r.FillBytes(signature[:32])
	s.FillBytes(signature[32:])
	return base64.RawURLEncoding.EncodeToString(signature), nil
}
