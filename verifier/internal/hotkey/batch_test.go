package hotkey_test

import (
	"bytes"
	"crypto/ed25519"
	"fmt"
	"slices"
	"sync"
	"testing"

	"mirnode/verifier/internal/hotkey"
)

type signature struct {
	key                  *hotkey.Key
	public, message, sig []byte
}

// signatures are made by three ordinary keys, and forged for every key of small order. Some of the
// forged ones are valid. Their keys have large and small tables in turn.
var signatures = sync.OnceValue(func() (all []signature) {
	add := func(public, message, sig []byte) {
		key, err := sizes[len(all)%len(sizes)].newKey(public)
		if err != nil {
			panic(err)
		}
		all = append(all, signature{key, public, message, sig})
	}
	for seed := range byte(3) {
		private := ed25519.NewKeyFromSeed(bytes.Repeat([]byte{seed}, ed25519.SeedSize))
		message := fmt.Appendf(nil, "message %d", seed)
		add(private.Public().(ed25519.PublicKey), message, ed25519.Sign(private, message))
	}
	for _, encoding := range smallOrderEncodings() {
		add(encoding, []byte("message"), slices.Concat(encoding, make([]byte, 32)))
	}
	return all
})

func goodSignature() signature { return signatures()[0] }

// batchAgrees fails the test unless the batch gives each signature the result of crypto/ed25519.
func batchAgrees(t interface{ Fatalf(string, ...any) }, batch *hotkey.Batch, list []signature) {
	var want [hotkey.BatchSize]bool
	for i, s := range list {
		batch.Add(s.key, s.message, s.sig)
		want[i] = ed25519.Verify(s.public, s.message, s.sig)
	}
	if got := batch.Verify(); got != want {
		t.Fatalf("a batch of %d signatures gave %v, but crypto/ed25519 says %v", len(list), got, want)
	}
}

// TestOneBadSignatureSpoilsNoOther puts a bad signature at each place of batches of several sizes.
// It uses the same Batch throughout, so that results which are left over would show.
func TestOneBadSignatureSpoilsNoOther(t *testing.T) {
	good := goodSignature()
	var batch hotkey.Batch
	for _, bad := range [][]byte{
		signatures()[1].sig, // well-formed, but by another key
		good.sig[:31],
		slices.Concat(good.sig[:32], bytes.Repeat([]byte{0xff}, 32)),
		smallOrderEncodings()[0], // only an R, which is the identity
	} {
		for _, size := range []int{hotkey.BatchSize, 1, 2, 0, 5} {
			list := slices.Repeat([]signature{good}, size)
			batchAgrees(t, &batch, list)
			for at := range list {
				list[at].sig = bad
				batchAgrees(t, &batch, list)
				list[at] = good
			}
		}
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
			s.sig = bytes.Clone(s.sig)
			if at := int(input[1]); at < len(s.sig) {
				s.sig[at] ^= input[2]
			} else {
				s.sig = s.sig[:at%len(s.sig)]
			}
			list = append(list, s)
		}
		var batch hotkey.Batch
		for some := range slices.Chunk(list, hotkey.BatchSize) {
			batchAgrees(t, &batch, some)
		}
	})
}
