package bench

import (
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"math/bits"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"time"

	"mirnode/iscc"
	"mirnode/protocol"
)

// benchSimilar measures look-ups among w.Assertions content codes in the store, each of which finds and reads one
// record, in turns with a plain scan of the codes in memory.
func benchSimilar(ctx context.Context, w *suite) (_ []Measurement, err error) {
	corpus, err := newAssertionCorpus(w.Assertions, w.Issuers)
	if err != nil {
		return nil, err
	}
	over, err := openStore(filepath.Join(w.dir, "similar"))
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, over.Close()) }()
	codes, dice := make([]iscc.Code, w.Assertions), rand.New(rand.NewPCG(1, 0)) //nolint:gosec // the same in every run
	for i := range codes {                                                      // each picture's first bit is set
		codes[i] = iscc.Code{Medium: iscc.Image, Bits: iscc.MaxBits,
			Body: [4]uint64{dice.Uint64() | 1<<63, dice.Uint64(), dice.Uint64(), dice.Uint64()}}
	}
	err = appendAll(ctx, over, 0, len(codes), func(n int) (protocol.Record, error) {
		issuer := corpus.issuers[n%len(corpus.issuers)].record
		p := protocol.ContentCodePayload{
			Artifact: artifact(n), Code: codes[n], IssuerID: issuer.ID, Timestamp: corpus.time(n).Format(time.RFC3339),
		}
		unverified := make([]byte, ed25519.SignatureSize) // the store checks none
		return record(protocol.NewContentCode(p.Encode(), issuer.Keys[0].Fingerprint, unverified))
	})
	if err = errors.Join(err, waitProcessed(ctx, over)); err != nil {
		return nil, err
	}
	var indexed, scanned []time.Duration
	for range 1 + min(w.Requests, 1000) {
		asked := codes[dice.IntN(len(codes))]
		for flip := range 24 {
			asked.Body[flip%4] ^= 1 << dice.IntN(63)
		}
		began := time.Now()
		found, _, err := over.SimilarCodes(ctx, asked, 200)
		indexed, began = append(indexed, time.Since(began)), time.Now()
		want := scan(codes, asked)
		if scanned = append(scanned, time.Since(began)); err != nil || len(found) != want {
			return nil, errors.Join(fmt.Errorf("the index finds %d, and a scan %d", len(found), want), err)
		}
	}
	p99 := func(times []time.Duration) float64 {
		return share(0.99, slices.Sorted(slices.Values(times))).Seconds() * 1000
	}
	m := Measurement{Name: fmt.Sprintf("similar codes among %d, p99", len(codes)), Value: p99(indexed[1:]), Unit: "ms"}
	m = against(m, "a plain scan in memory", p99(scanned), "< 20 ms", 0, 0)
	m.Met = m.Value < 20
	return []Measurement{m, {Name: "the first look-up, which reads the index", Value: p99(indexed[:1]), Unit: "ms",
		Met: true}}, nil
}

// scan looks at the whole of a code only if its first word is near.
func scan(codes []iscc.Code, asked iscc.Code) (found int) {
	for i := range codes {
		if bits.OnesCount64(codes[i].Body[0]^asked.Body[0]) <= 16 && asked.Similar(codes[i]) {
			found++
		}
	}
	return found
}
