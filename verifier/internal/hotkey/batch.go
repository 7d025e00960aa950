package hotkey

import "filippo.io/edwards25519/field"

// BatchSize is how many signatures a Batch holds. Each of them then pays for the inversion with
// about 0.3 % of its time, so a larger batch would gain nothing.
const BatchSize = 32

// Batch verifies signatures, by any keys, with one inversion for all of them (Montgomery's trick).
// Each signature is still checked against its own equation, so an invalid one does not affect the
// others. The zero value is an empty batch. It is for one goroutine at a time.
type Batch struct {
	count      int
	signatures [BatchSize]pending
}

// pending is a signature whose point is computed, but not yet encoded.
type pending struct {
	wellFormed bool
	r          [32]byte
	point      accumulator
	zBefore    field.Element // the product of the Z of all earlier points in the batch
}

// Add adds a signature of message by the key, and retains none of them. It panics if the batch
// already has BatchSize signatures.
func (b *Batch) Add(key *Key, message, sig []byte) {
	s := &b.signatures[b.count]
	s.wellFormed = key.commitment(&s.point, message, sig)
	copy(s.r[:], sig)
	b.count++
}

// Verify reports which signatures are valid, in the order in which they were added, and empties the
// batch. Each result equals that of ed25519.Verify.
func (b *Batch) Verify() (valid [BatchSize]bool) {
	signatures := b.signatures[:b.count]
	b.count = 0
	if len(signatures) == 0 {
		return valid
	}
	// The formulas are complete, so no Z is 0, whatever the keys and signatures are.
	var product field.Element
	product.One()
	for i := range signatures {
		signatures[i].zBefore = product
		product.Multiply(&product, &signatures[i].point.z)
	}
	inverse := invert(&product) // of the product of all Z up to that of signature i
	for i := len(signatures) - 1; i >= 0; i-- {
		s := &signatures[i]
		var zInverse field.Element
		zInverse.Multiply(&inverse, &s.zBefore)
		inverse.Multiply(&inverse, &s.point.z)
		valid[i] = s.wellFormed && s.point.encode(&zInverse) == s.r
	}
	return valid
}
