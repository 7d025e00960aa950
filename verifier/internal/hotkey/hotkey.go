// Package hotkey verifies many Ed25519 signatures (RFC 8032, section 5.1) by the same public key.
// Its results are those of crypto/ed25519, at several times the speed.
//
// A signature (R, s) over a message m by the key A is valid if R is, byte for byte, the encoding of
//
//	[s]B - [k]A    with k = SHA-512(R || A || m) mod L, s < L
//
// B is constant, and A is the same for all signatures by one key. Both multiplications can
// therefore use precomputed tables. The standard library does about 250 doublings and 80 additions.
// A key from [New] takes 7 doublings and 54 additions, and one from [NewSmall] takes 63 and 86.
// These details must be as in the standard library:
//
//   - k is an integer below L, and the point is negated, not k: the results differ if A has a component of small order;
//   - A is decoded as leniently as in crypto/ed25519 (unreduced y, x = 0 with the sign bit), and hashed as given;
//   - the equation has no cofactor and compares encodings, so an unreduced R never matches;
//   - s >= L is rejected.
//
// Encoding the point takes an inversion in the field, which the signatures of a [Batch] share. With
// AVX2, a Batch also computes four points at once, each in its own lane of the registers. That is
// the vector path. Other processors, and builds with the tag purego, have only the plain path.
//
// The package does not run in constant time: never use it with secret data.
package hotkey

import (
	"crypto/ed25519"
	"crypto/sha512"
	"errors"

	"filippo.io/edwards25519"
)

// ErrNotAPoint is returned by New for bytes that crypto/ed25519 does not decode. It rejects every
// signature by such a key.
var ErrNotAPoint = errors.New("hotkey: the public key is not the encoding of a point on the curve")

// Key is a public key with its table. It is immutable and safe for concurrent use.
type Key struct {
	public [ed25519.PublicKeySize]byte
	minusA *table
}

// New computes the table of a public key, which has 62 KB. That takes about as long as five
// verifications by crypto/ed25519. The error is ErrNotAPoint.
func New(public []byte) (*Key, error) { return newKey(public, largeShape) }

// NewSmall computes a table of 1.2 KB, which verifies less than half as fast as the large one. That
// takes about as long as one verification by crypto/ed25519. The error is ErrNotAPoint.
func NewSmall(public []byte) (*Key, error) { return newKey(public, smallShape) }

func newKey(public []byte, s shape) (*Key, error) {
	if len(public) != ed25519.PublicKeySize {
		return nil, ErrNotAPoint
	}
	a, err := new(edwards25519.Point).SetBytes(public)
	if err != nil {
		return nil, ErrNotAPoint
	}
	return &Key{public: [ed25519.PublicKeySize]byte(public), minusA: newTable(a.Negate(a), s)}, nil
}

// Verify reports whether sig is a valid signature of message by the key. The result always equals
// that of ed25519.Verify.
func (k *Key) Verify(message, sig []byte) bool {
	challenge, wellFormed := k.challenge(message, sig)
	if !wellFormed {
		return false
	}
	var p accumulator
	p.setSum(k.minusA, challenge[:], sig[32:])
	zInverse := invert(&p.z)
	return p.encode(&zInverse) == [32]byte(sig[:32])
}

// challenge returns the scalar k of a signature, in little-endian order. A signature is well-formed
// if it has 64 bytes, and its s is below L.
func (k *Key) challenge(message, sig []byte) (scalar [32]byte, wellFormed bool) {
	if len(sig) != ed25519.SignatureSize {
		return scalar, false
	}
	if _, err := new(edwards25519.Scalar).SetCanonicalBytes(sig[32:]); err != nil {
		return scalar, false
	}
	h := sha512.New()
	h.Write(sig[:32])
	h.Write(k.public[:])
	h.Write(message)
	var digest [sha512.Size]byte
	c, err := new(edwards25519.Scalar).SetUniformBytes(h.Sum(digest[:0]))
	if err != nil {
		return scalar, false
	}
	return [32]byte(c.Bytes()), true
}
