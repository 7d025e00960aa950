package protocol

import (
	"crypto/sha256"
	"slices"
)

// KindPrivateClaim is the kind of an entry that has the [Commitment] to a private claim, the Merkle root
// of several commitments, or an encrypted removal of such claims. It has no body in any log and is not
// [Kind.Known], so mirrors ask for none.
const KindPrivateClaim Kind = "private-claim"

// SaltBytes is the length of the random salt of a [Commitment].
const SaltBytes = 32

// Commitment returns what a log holds of a private claim: the SHA-256 of "mir private claim\n", the
// salt and the claim's RecordHash. Without the salt, nobody can test a guess against it, not even
// with the key that signed the claim. The salt must have SaltBytes bytes.
func Commitment(salt []byte, record [32]byte) [32]byte {
	return sha256.Sum256(slices.Concat([]byte("mir private claim\n"), salt, record[:]))
}
