package hotkey_test

import (
	"crypto/ed25519"
	"crypto/rand"
	"testing"

	"pgregory.net/rapid"

	"mirnode/verifier/internal/hotkey"
)

// sizes are the two kinds of table.
var sizes = []struct {
	name   string
	newKey func(public []byte) (*hotkey.Key, error)
}{{"large", hotkey.New}, {"small", hotkey.NewSmall}}

// agree returns the result of crypto/ed25519, and fails the test if that of the package differs. It
// verifies the signature with each kind of table, both alone and in each lane of a batch.
func agree(t interface{ Fatalf(string, ...any) }, public, message, sig []byte) bool {
	want := ed25519.Verify(public, message, sig)
	for i, size := range sizes {
		key, err := size.newKey(public)
		if got := err == nil && key.Verify(message, sig); got != want {
			t.Fatalf("public %x, message %x, signature %x: the %s table says %v (%v), crypto/ed25519 says %v",
				public, message, sig, size.name, got, err, want)
		}
		if err == nil {
			good, this := signatures()[i], signature{key, public, message, sig, want}
			batchAgrees(t, new(hotkey.Batch), []signature{this, good, this, good, good, this, good, this})
		}
	}
	return want
}

func TestSignedMessagesVerify(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		seed := rapid.SliceOfN(rapid.Byte(), ed25519.SeedSize, ed25519.SeedSize).Draw(t, "seed")
		message := rapid.SliceOfN(rapid.Byte(), 0, 600).Draw(t, "message")
		private := ed25519.NewKeyFromSeed(seed)
		if !agree(t, private.Public().(ed25519.PublicKey), message, ed25519.Sign(private, message)) {
			t.Fatalf("a valid signature was rejected")
		}
	})
}

// TestMutationsAgree changes a few bytes of the key, message or signature, and compares the results
// with the standard library's.
func TestMutationsAgree(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		seed := rapid.SliceOfN(rapid.Byte(), ed25519.SeedSize, ed25519.SeedSize).Draw(t, "seed")
		message := rapid.SliceOfN(rapid.Byte(), 1, 64).Draw(t, "message")
		private := ed25519.NewKeyFromSeed(seed)
		public := append([]byte(nil), private.Public().(ed25519.PublicKey)...)
		sig := ed25519.Sign(private, message)
		for range rapid.IntRange(1, 3).Draw(t, "changes") {
			target := rapid.SampledFrom([][]byte{public, message, sig}).Draw(t, "target")
			at := rapid.IntRange(0, len(target)-1).Draw(t, "at")
			target[at] = rapid.Byte().Draw(t, "byte")
		}
		agree(t, public, message, sig)
	})
}

func FuzzAgreesWithStandardLibrary(f *testing.F) {
	public, private, _ := ed25519.GenerateKey(rand.Reader)
	f.Add([]byte(public), []byte("message"), ed25519.Sign(private, []byte("message")))
	for _, encoding := range smallOrderEncodings() {
		f.Add(encoding, []byte("message"), append(encoding, make([]byte, 32)...))
	}
	f.Fuzz(func(t *testing.T, public, message, sig []byte) {
		if len(public) != ed25519.PublicKeySize {
			if _, err := hotkey.New(public); err == nil {
				t.Fatalf("a key of %d bytes was accepted", len(public))
			}
			return
		}
		agree(t, public, message, sig)
	})
}

func TestOtherLengthsAreRefused(t *testing.T) {
	public, private, _ := ed25519.GenerateKey(rand.Reader)
	sig := ed25519.Sign(private, nil)
	for _, sig := range [][]byte{nil, sig[:63], append(sig, 0)} {
		if agree(t, public, nil, sig) {
			t.Errorf("a signature of %d bytes verified", len(sig))
		}
	}
	for _, public := range [][]byte{nil, public[:31], append(public, 0)} {
		if _, err := hotkey.New(public); err == nil {
			t.Errorf("a key of %d bytes was accepted", len(public))
		}
	}
}

func BenchmarkVerify(b *testing.B) {
	public, private, _ := ed25519.GenerateKey(rand.Reader)
	message := make([]byte, 330) // a usual claim's canonical form
	sig := ed25519.Sign(private, message)
	b.Run("standard library", func(b *testing.B) {
		for b.Loop() {
			if !ed25519.Verify(public, message, sig) {
				b.Fatal("refused")
			}
		}
	})
	for _, size := range sizes {
		key, err := size.newKey(public)
		if err != nil {
			b.Fatal(err)
		}
		b.Run(size.name+" table", func(b *testing.B) {
			for b.Loop() {
				if !key.Verify(message, sig) {
					b.Fatal("refused")
				}
			}
		})
		b.Run(size.name+" table, in batches", func(b *testing.B) {
			var batch hotkey.Batch
			for i := 1; b.Loop(); i++ {
				batch.Add(key, message, sig)
				if i%hotkey.BatchSize == 0 && !batch.Verify()[0] {
					b.Fatal("refused")
				}
			}
		})
		b.Run("making the "+size.name+" table", func(b *testing.B) {
			for b.Loop() {
				if _, err := size.newKey(public); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
