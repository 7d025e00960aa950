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
	"mirnode/store"
)

// What the signers of the benchmark publish beside each file's own code. The numbers of frames and of
// asked codes are the greatest that a node accepts.
const (
	benchCrops = 4
	videoEvery = 10 // every tenth file is a video
)

// benchSimilar measures look-ups among the codes of w.Assertions files in the store. Each look-up
// finds and reads one record. Those by a single code take turns with a plain scan in memory.
func benchSimilar(ctx context.Context, w *suite) (_ []Measurement, err error) {
	over, err := openStore(filepath.Join(w.dir, "similar"))
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, over.Close()) }()
	if err := appendCodes(ctx, w, over); err != nil {
		return nil, err
	}
	wholes, total := make([]iscc.Code, w.Assertions), 0
	for n := range wholes {
		whole, further := codesOf(n)
		wholes[n], total = whole, total+1+len(further.Crops)+len(further.Frames)
	}
	before, began := heapBytes(), time.Now()
	if _, _, err := over.SimilarCodes(ctx, wholes[0], 1); err != nil {
		return nil, err
	}
	first := Measurement{Name: "the first look-up, which reads the index", Unit: "ms"}
	first.Value = time.Since(began).Seconds() * 1000
	memory := Measurement{Name: fmt.Sprintf("private memory of the index of %d codes", total), Unit: "MB"}
	memory.Value = (heapBytes() - before) / 1e6

	rounds, dice := min(w.Requests, 1000), rand.New(rand.NewPCG(1, 0)) //nolint:gosec // the same in every run
	single, err := lookUpWholes(ctx, over, wholes, rounds, dice)
	if err != nil {
		return nil, err
	}
	all := []Measurement{single}
	for _, what := range []string{"views", "frames"} {
		times := make([]time.Duration, min(rounds, 300))
		for i := range times {
			n := dice.IntN(len(wholes))
			if what == "frames" {
				n -= n % videoEvery
			}
			if times[i], err = lookUpParts(ctx, over, n, what == "frames", dice); err != nil {
				return nil, err
			}
		}
		all = append(all, Measurement{
			Name:  fmt.Sprintf("%d %s among %d files, p99", iscc.MaxAsked, what, len(wholes)),
			Value: p99Millis(times), Unit: "ms",
		})
	}
	return append(all, first, memory), nil
}

// appendCodes stores two records for each file: its own code, and its crops or frames.
func appendCodes(ctx context.Context, w *suite, over *store.Store) error {
	corpus, err := newAssertionCorpus(w.Assertions, w.Issuers)
	if err != nil {
		return err
	}
	err = appendAll(ctx, over, 0, 2*w.Assertions, func(i int) (protocol.Record, error) {
		n := i / 2
		issuer := corpus.issuers[n%len(corpus.issuers)].record
		p := protocol.ContentCodePayload{
			Artifact: artifact(n), IssuerID: issuer.ID, Timestamp: corpus.time(n).Format(time.RFC3339),
		}
		if whole, further := codesOf(n); i%2 == 0 {
			p.Code = whole
		} else {
			p.Further = further
		}
		unverified := make([]byte, ed25519.SignatureSize) // the store checks none
		return record(protocol.NewContentCode(p.Encode(), issuer.Keys[0].Fingerprint, unverified))
	})
	return errors.Join(err, waitProcessed(ctx, over))
}

// codesOf returns the codes of the nth file.
func codesOf(n int) (whole iscc.Code, further *protocol.FurtherCodes) {
	dice := rand.New(rand.NewPCG(2, uint64(n))) //nolint:gosec // the same in every run
	if whole = randomCodes(dice, 1)[0]; n%videoEvery != 0 {
		return whole, &protocol.FurtherCodes{Crops: randomCodes(dice, benchCrops)}
	}
	whole.Medium = iscc.Video
	return whole, &protocol.FurtherCodes{Frames: randomCodes(dice, protocol.MaxFrames)}
}

func randomCodes(dice *rand.Rand, count int) []iscc.Code {
	codes := make([]iscc.Code, count)
	for i := range codes { // each picture's first bit is set
		body := [4]uint64{dice.Uint64() | 1<<63, dice.Uint64(), dice.Uint64(), dice.Uint64()}
		codes[i] = iscc.Code{Medium: iscc.Image, Bits: iscc.MaxBits, Body: body}
	}
	return codes
}

// reencoded returns a code that differs in up to 24 bits.
func reencoded(code iscc.Code, dice *rand.Rand) iscc.Code {
	for flip := range 24 {
		code.Body[flip%4] ^= 1 << dice.IntN(63)
	}
	return code
}

// lookUpWholes measures look-ups by one code, and checks each against a scan.
func lookUpWholes(
	ctx context.Context, over *store.Store, wholes []iscc.Code, rounds int, dice *rand.Rand,
) (Measurement, error) {
	var indexed, scanned []time.Duration
	for range rounds {
		asked, began := reencoded(wholes[dice.IntN(len(wholes))], dice), time.Now()
		found, _, err := over.SimilarCodes(ctx, asked, 200)
		indexed, began = append(indexed, time.Since(began)), time.Now()
		want := scanCodes(wholes, asked)
		if scanned = append(scanned, time.Since(began)); err != nil || len(found) != want {
			return Measurement{}, errors.Join(fmt.Errorf("the index finds %d, and a scan %d", len(found), want), err)
		}
	}
	name := fmt.Sprintf("similar codes among %d, p99", len(wholes))
	m := Measurement{Name: name, Value: p99Millis(indexed), Unit: "ms"}
	return against(m, "a plain scan in memory", p99Millis(scanned)), nil
}

// lookUpParts times a look-up of iscc.MaxAsked codes, of which some are near those of the nth file.
func lookUpParts(ctx context.Context, over *store.Store, n int, video bool, dice *rand.Rand) (time.Duration, error) {
	_, further := codesOf(n)
	asked := randomCodes(dice, iscc.MaxAsked)
	for i, code := range slices.Concat(further.Crops, further.Frames)[:benchCrops] {
		asked[i] = reencoded(code, dice)
	}
	q := &iscc.Query{Views: asked}
	if video {
		q = &iscc.Query{Frames: asked}
	}
	began := time.Now()
	near, err := over.NearCodes(ctx, q)
	if err != nil {
		return 0, err
	}
	if len(near) != 1 || near[0].Artifact != artifact(n) {
		return 0, fmt.Errorf("a look-up of file %d finds %d records, and should find only that file's", n, len(near))
	}
	_, err = over.ContentCodeOf(ctx, near[0].SignedCode)
	return time.Since(began), err
}

func p99Millis(times []time.Duration) float64 {
	return share(0.99, slices.Sorted(slices.Values(times))).Seconds() * 1000
}

// scanCodes looks at the whole of a code only if its first word is near.
func scanCodes(codes []iscc.Code, asked iscc.Code) (found int) {
	for i := range codes {
		if bits.OnesCount64(codes[i].Body[0]^asked.Body[0]) <= 16 && asked.Similar(codes[i]) {
			found++
		}
	}
	return found
}
