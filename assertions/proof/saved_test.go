package proof_test

import (
	"bytes"
	"compress/gzip"
	"io"
	"os"
	"testing"

	"mirnode/assertions/proof"
)

// TestASavedProofOfTheReleaseStillVerifies reads a file that `mir proof` of d074ff23 has saved.
func TestASavedProofOfTheReleaseStillVerifies(t *testing.T) {
	page := must(io.ReadAll(must(gzip.NewReader(bytes.NewReader(must(os.ReadFile("testdata/saved-d074ff23.html.gz")))))))
	saved, err := proof.ReadSaved(string(page))
	if err != nil {
		t.Fatal(err)
	}
	verified, err := proof.VerifyProof(saved.Assertions[0], proof.Options{
		Keys: proof.DomainKeys(saved.KeysOf).Public, Network: saved.Network, Indexes: saved.Indexes,
	})
	if err != nil {
		t.Fatal(err)
	}
	if !verified.NotRevokedAt.IsZero() {
		t.Errorf("a file without an index proves that the assertion was active at %v", verified.NotRevokedAt)
	}
}
