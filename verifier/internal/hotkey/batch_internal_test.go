package hotkey

import (
	"crypto/ed25519"
	"testing"
)

// No input makes a Z zero, so the test plays the part of faulty arithmetic.
func TestAZeroZLetsNothingPass(t *testing.T) {
	private := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	key, err := New(private.Public().(ed25519.PublicKey))
	if err != nil {
		t.Fatal(err)
	}
	forgery := make([]byte, ed25519.SignatureSize) // its R is what a point without an inverse encodes to
	primeItself := [32]byte{0: 0xed, 31: 0x7f}
	for i := 1; i < 31; i++ {
		primeItself[i] = 0xff
	}
	for _, zero := range [][32]byte{{}, primeItself} {
		for faulty := range 4 {
			var batch Batch
			for range 3 {
				batch.Add(key, nil, forgery)
			}
			batch.Add(key, nil, ed25519.Sign(private, nil))
			computePlainly(batch.withShape(nil, largeShape))
			if _, err := batch.signatures[faulty].point.z.SetBytes(zero[:]); err != nil {
				t.Fatal(err)
			}
			if got := batch.finish(); got != [BatchSize]bool{} {
				t.Errorf("with Z = %x in signature %d, the batch gave %v, want none valid", zero, faulty, got[:4])
			}
		}
	}
}
