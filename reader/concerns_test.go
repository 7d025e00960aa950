package reader_test

import (
	"bytes"
	"encoding/json"
	"math/rand/v2"
	"strings"
	"testing"

	"mirnode/client"
	"mirnode/internal/testkit/proctest"
	"mirnode/iscc"
)

func randomCode(random *rand.Rand) iscc.Code {
	code := iscc.Code{Medium: iscc.Image, Bits: iscc.MaxBits}
	for i := range code.Body {
		code.Body[i] = random.Uint64()
	}
	return code
}

// Both libraries rule most pairs out by a few of their letters, which must never change the result.
func TestConcernsAgreesWithASearch(t *testing.T) {
	type pair struct {
		Own, Published string
		Similar        bool
	}
	var pairs []pair
	random := rand.New(rand.NewPCG(1, 1))
	for n := range 1_000 {
		published := randomCode(random)
		own := published
		for word := range own.Body {
			for _, bit := range random.Perm(64)[:random.IntN(15)] {
				own.Body[word] ^= 1 << bit
			}
		}
		if n%7 == 0 {
			own.Medium = iscc.Video
		}
		p := pair{own.String(), published.String(), own.Similar(published)}
		if n%5 == 0 {
			p.Own = strings.ToLower(p.Own)
		}
		change := client.Change{Codes: []string{"", "ISCC:E", p.Published}}
		if got := change.Concerns("upload", []string{p.Own}); got != p.Similar {
			t.Errorf("Concerns(%s) for %s = %t, want %t", p.Own, p.Published, got, p.Similar)
		}
		pairs = append(pairs, p)
	}
	t.Run("JavaScript", func(t *testing.T) {
		input, err := json.Marshal(pairs)
		if err != nil {
			t.Fatal(err)
		}
		program := proctest.NodeJS(t.Context(), t, "testdata/concerns.mjs")
		program.Stdin = bytes.NewReader(input)
		if out, err := program.CombinedOutput(); err != nil {
			t.Errorf("concerns.mjs failed (%v):\n%s", err, out)
		}
	})
}

// BenchmarkConcerns compares a picture's change with one upload that it does not concern.
// testdata/concerns-bench.mjs does the same in JavaScript.
func BenchmarkConcerns(b *testing.B) {
	random := rand.New(rand.NewPCG(1, 1))
	codes := func(n int) (texts []string) {
		for range n {
			texts = append(texts, randomCode(random).String())
		}
		return texts
	}
	page := client.Changes{Changes: []client.Change{{Codes: codes(6)}}}
	uploads := make([][]string, 10_000)
	for i := range uploads {
		uploads[i] = codes(40)
	}
	for i := 0; b.Loop(); i++ {
		page.Concerns("upload", uploads[i%len(uploads)], nil)
	}
}
