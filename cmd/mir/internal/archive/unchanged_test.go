package archive

import (
	"errors"
	"testing"
)

// fixedReader is a Signer that finds the same hash in every file.
type fixedReader struct {
	Signer
	hash string
}

func (r fixedReader) Read(string, string) (*Facts, error) { return &Facts{Hash: r.hash}, nil }

// On Windows, an edit can leave a file's whole stamp as it was.
func TestFactsFromTheCacheAreConfirmedWhateverTheStampSays(t *testing.T) {
	for hash, want := range map[string]error{"cached": nil, "edited": errChanged} {
		r := &run{Options: Options{Account: Account{Signer: fixedReader{hash: hash}}}}
		f := &file{cached: entry{Facts: &Facts{Hash: "cached"}}}
		if got := r.confirm(t.Context(), f); !errors.Is(got, want) {
			t.Errorf("confirm(a file whose hash is now %q) = %v, want %v", hash, got, want)
		}
	}
}
