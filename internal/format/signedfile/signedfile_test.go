package signedfile_test

import (
	"bytes"
	"crypto/ed25519"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"mirnode/internal/format/signedfile"
	"mirnode/translog"
)

func TestTornSlotLeavesTheCheckpointBefore(t *testing.T) {
	const origin = "node.example/log"
	path := filepath.Join(t.TempDir(), "signed")
	signer, err := translog.NewSigner(origin, ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)))
	if err != nil {
		t.Fatal(err)
	}
	for size := uint64(1); size <= 3; size++ { // each after a restart
		checkpoint, err := translog.SignCheckpoint(signer, size, translog.Hash{1})
		if err != nil {
			t.Fatal(err)
		}
		f := signedfile.Open(path, origin)
		if err := errors.Join(f.Keep(checkpoint), f.Close()); err != nil {
			t.Fatal(err)
		}
	}
	known := func() uint64 {
		f := signedfile.Open(path, origin)
		defer f.Close()
		return f.Known[origin].Size
	}
	data, err := os.ReadFile(path)
	if err != nil || len(data) != 2*1024 || known() != 3 {
		t.Fatalf("the file has %d bytes and the size %d: %v", len(data), known(), err)
	}
	if err := os.WriteFile(path, bytes.Replace(data, []byte(`{"size":3,`), []byte(`{"size":9,`), 1), 0o600); err != nil {
		t.Fatal(err)
	}
	if size := known(); size != 2 {
		t.Errorf("the file has the size %d, want 2", size)
	}
}
