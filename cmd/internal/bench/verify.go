package bench

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"errors"
	"runtime"
	"time"

	"mirnode/verifier"
)

const (
	verifyRounds = 15    // rounds in which the sides take turns
	verifyClaims = 2_000 // different claims that are verified over and over
	verifyStep   = 500   // claims between two looks at the clock; also the size of a batch
)

// benchVerify compares whole verifications with cached keys, from bytes to verdict, with the
// standard library's bare signature check, on one core.
func benchVerify(ctx context.Context, w *suite) ([]Measurement, error) {
	claims, err := w.corpus.claims(ctx, 0, verifyClaims)
	if err != nil {
		return nil, err
	}
	raw, check := documents(claims), w.corpus.verifier()
	public := w.corpus.publicKeys()
	inBatch := func(from, to int) error {
		_, err := verifyBatch(ctx, check, raw[from:to])
		return err
	}
	alone := func(from, to int) error {
		for _, document := range raw[from:to] {
			if err := accepted(check.Verify(ctx, document, verifier.Policy{})); err != nil {
				return err
			}
		}
		return nil
	}
	standard := func(from, to int) error {
		for _, claim := range claims[from:to] {
			if !ed25519.Verify(public[claim.KeyFingerprint], claim.Canonical(), claim.Signature()) {
				return errors.New("a good signature was refused")
			}
		}
		return nil
	}

	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	var rates [3][]float64
	for range verifyRounds {
		for side, verify := range []func(from, to int) error{inBatch, alone, standard} {
			rate, err := profiled(ctx, func(ctx context.Context) (float64, error) {
				return interval(ctx, w.Interval, verify)
			})
			if err != nil {
				return nil, err
			}
			rates[side] = append(rates[side], rate)
		}
	}
	row := func(name string, ours []float64) Measurement {
		m := Measurement{Name: name + ", bytes to verdict, key cached, one core", Value: median(ours), Unit: "/s"}
		return against(m, "crypto/ed25519.Verify alone", median(rates[2]))
	}
	return []Measurement{row("verify claims in batches", rates[0]), row("verify a claim", rates[1])}, nil
}

// accepted returns an error if a claim, which is good, was not.
func accepted(verdict verifier.Verdict, err error) error {
	if err == nil && !verdict.Accepted() {
		err = errors.New("a good claim was refused: " + verdict.Reason)
	}
	return err
}

// interval verifies the claims over and over for the given time, and returns how many that were in a second.
func interval(ctx context.Context, length time.Duration, verify func(from, to int) error) (float64, error) {
	start, n := time.Now(), 0
	for ; time.Since(start) < length; n += verifyStep {
		from := n % verifyClaims
		if err := cmp.Or(ctx.Err(), verify(from, from+verifyStep)); err != nil {
			return 0, err
		}
	}
	return float64(n) / time.Since(start).Seconds(), nil
}
