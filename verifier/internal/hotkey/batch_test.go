package hotkey_test

import (
	"bytes"
	"crypto/ed25519"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"

	"mirnode/verifier/internal/hotkey"
)

type signature struct {
	key                  *hotkey.Key
	public, message, sig []byte
	valid                bool // according to crypto/ed25519
}

// replaced returns the signature with other bytes, for the same key and message.
func (s signature) replaced(sig []byte) signature {
	s.sig = sig
	s.valid = ed25519.Verify(s.public, s.message, sig)
	return s
}

// signatures are made by six ordinary keys, and forged for every key of small order. Some of the
// forged ones are valid. Their keys have the tables of sizes in turn.
var signatures = sync.OnceValue(func() (all []signature) {
	add := func(public, message, sig []byte) {
		key, err := sizes[len(all)%len(sizes)].newKey(public)
		if err != nil {
			panic(err)
		}
		all = append(all, signature{key: key, public: public, message: message}.replaced(sig))
	}
	for seed := range byte(6) {
		private := ed25519.NewKeyFromSeed(bytes.Repeat([]byte{seed}, ed25519.SeedSize))
		message := fmt.Appendf(nil, "message %d", seed)
		add(private.Public().(ed25519.PublicKey), message, ed25519.Sign(private, message))
	}
	for _, encoding := range smallOrderEncodings() {
		add(encoding, []byte("message"), slices.Concat(encoding, make([]byte, 32)))
	}
	return all
})

// batchAgrees fails the test unless the batch gives each signature the result of crypto/ed25519,
// both on the path that this processor takes and on the plain one.
func batchAgrees(t interface{ Fatalf(string, ...any) }, batch *hotkey.Batch, list []signature) {
	paths := map[string]func() [hotkey.BatchSize]bool{"Verify": batch.Verify, "VerifyPlainly": batch.VerifyPlainly}
	for name, verify := range paths {
		var want [hotkey.BatchSize]bool
		for i, s := range list {
			batch.Add(s.key, s.message, s.sig)
			want[i] = s.valid
		}
		if got := verify(); got != want {
			t.Fatalf("%s of %d signatures gave %v, but crypto/ed25519 says %v", name, len(list), got, want)
		}
	}
}

// TestOneBadSignatureSpoilsNoOther puts a bad signature at each place, and so into each lane. It
// uses the same Batch throughout, so that results which are left over would show.
func TestOneBadSignatureSpoilsNoOther(t *testing.T) {
	var batch hotkey.Batch
	for _, good := range signatures()[:len(sizes)] {
		for _, bad := range [][]byte{
			signatures()[2].sig, // well-formed, but by another key
			slices.Concat(good.sig[:32], signatures()[2].sig[32:]), // the R that the other lanes compute
			make([]byte, ed25519.SignatureSize),
			good.sig[:31],
			slices.Concat(good.sig[:32], bytes.Repeat([]byte{0xff}, 32)),
			smallOrderEncodings()[0], // only an R, which is the identity
		} {
			for _, size := range []int{hotkey.BatchSize, 1, 2, 0, 3, 5} {
				list := slices.Repeat([]signature{good}, size)
				batchAgrees(t, &batch, list)
				for at := range list {
					list[at] = good.replaced(bad)
					batchAgrees(t, &batch, list)
					list[at] = good
				}
			}
		}
	}
}

func TestBatchesOfEverySizeWithMixedKeysAndTables(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	draw := func() signature { return signatures()[random.IntN(len(signatures()))] }
	var batch hotkey.Batch
	for round := range 10 * (hotkey.BatchSize + 1) {
		list := make([]signature, round%(hotkey.BatchSize+1))
		for i := range list {
			list[i] = draw()
			if random.IntN(4) == 0 {
				list[i] = list[i].replaced(draw().sig)
			}
		}
		batchAgrees(t, &batch, list)
	}
}

// FuzzBatchAgreesWithStandardLibrary reads its input in threes: which signature comes next, which of
// its bytes is changed, and how. An index beyond the signature's end shortens it instead.
func FuzzBatchAgreesWithStandardLibrary(f *testing.F) {
	var unchanged []byte
	for i := range hotkey.BatchSize + 3 {
		unchanged = append(unchanged, byte(i), 0, 0)
	}
	f.Add(unchanged)
	f.Add([]byte{0, 0, 0, 1, 5, 1, 2, 63, 0xf0, 3, 31, 0x80, 0, 100, 0, 1, 0, 0})
	f.Fuzz(func(t *testing.T, input []byte) {
		var list []signature
		for ; len(input) >= 3; input = input[3:] {
			s := signatures()[int(input[0])%len(signatures())]
			sig := bytes.Clone(s.sig)
			if at := int(input[1]); at < len(sig) {
				sig[at] ^= input[2]
			} else {
				sig = sig[:at%len(sig)]
			}
			list = append(list, s.replaced(sig))
		}
		var batch hotkey.Batch
		for some := range slices.Chunk(list, hotkey.BatchSize) {
			batchAgrees(t, &batch, some)
		}
	})
}
