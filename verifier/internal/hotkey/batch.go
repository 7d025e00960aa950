package hotkey

import "filippo.io/edwards25519/field"

//go:generate go run ./asmgen

// BatchSize is how many signatures a Batch holds. Each of them then pays for the inversion with
// about 1 % of its time, so a larger batch would gain almost nothing.
const BatchSize = 32

// Batch verifies signatures, by any keys, with one inversion for all of them (Montgomery's trick).
// On a processor with AVX2, it also computes four of them at once. Each signature is still checked
// against its own equation, so an invalid one does not affect the others. The zero value is an
// empty batch. It is for one goroutine at a time.
type Batch struct {
	count      int
	signatures [BatchSize]pending
}

// pending is a signature that waits for its verdict.
type pending struct {
	key     *Key // nil if the signature is malformed
	r, k, s [32]byte
	point   accumulator   // which r must encode
	zBefore field.Element // the product of the Z of all earlier points in the batch
}

// Add adds a signature of message by the key. It retains the key until Verify, and neither of the
// others. It panics if the batch already has BatchSize signatures.
func (b *Batch) Add(key *Key, message, sig []byte) {
	s := &b.signatures[b.count]
	b.count++
	k, wellFormed := key.challenge(message, sig)
	if !wellFormed {
		s.point.setIdentity()
		return
	}
	*s = pending{key: key, r: [32]byte(sig[:32]), k: k, s: [32]byte(sig[32:])}
}

// Verify reports which signatures are valid, in the order in which they were added, and empties the
// batch. Each result equals that of ed25519.Verify.
func (b *Batch) Verify() (valid [BatchSize]bool) {
	var buffer [BatchSize]*pending
	for _, s := range []shape{largeShape, smallShape} {
		computePlainly(computeInLanes(b.withShape(buffer[:0], s)))
	}
	return b.finish()
}

// withShape appends the well-formed signatures whose keys have tables of a shape to list.
func (b *Batch) withShape(list []*pending, wanted shape) []*pending {
	for i := range b.count {
		if s := &b.signatures[i]; s.key != nil && s.key.minusA.shape == wanted {
			list = append(list, s)
		}
	}
	return list
}

// computePlainly computes the points of signatures one after another.
func computePlainly(list []*pending) {
	for _, s := range list {
		s.point.setSum(s.key.minusA, s.k[:], s.s[:])
	}
}

// finish compares each computed point with its signature's R, and empties the batch.
func (b *Batch) finish() (valid [BatchSize]bool) {
	signatures := b.signatures[:b.count]
	b.count = 0
	defer clear(signatures)
	if len(signatures) == 0 {
		return valid
	}
	var product field.Element
	product.One()
	for i := range signatures {
		signatures[i].zBefore = product
		product.Multiply(&product, &signatures[i].point.z)
	}
	// The formulas are complete, so only a fault in the arithmetic could make a Z zero. Every point
	// would then be encoded as zeros, which a forger can put into R.
	if product.Equal(new(field.Element)) == 1 {
		return valid
	}
	inverse := invert(&product) // of the product of all Z up to that of signature i
	for i := len(signatures) - 1; i >= 0; i-- {
		s := &signatures[i]
		var zInverse field.Element
		zInverse.Multiply(&inverse, &s.zBefore)
		inverse.Multiply(&inverse, &s.point.z)
		valid[i] = s.key != nil && s.point.encode(&zInverse) == s.r
	}
	return valid
}
