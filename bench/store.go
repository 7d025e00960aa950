package bench

import (
	"crypto/ed25519"
	"crypto/sha256"

	"golang.org/x/mod/sumdb/note"

	"mirnode/protocol"
	"mirnode/store"
	"mirnode/translog"
)

// openStore opens a store as a node does: with a local log, so that each claim gets an entry, a
// proof and a receipt.
func openStore(dir string) (*store.Store, error) { return openStoreOn(dir, nil) }

func openStoreOn(dir string, shared *store.SharedOptions) (*store.Store, error) {
	signer, err := benchSigner()
	if err != nil {
		return nil, err
	}
	return store.Open(dir, store.Options{
		Shared: shared,
		Log:    &store.LogOptions{Origin: benchOrigin(), Signer: signer, SignedFile: dir + ".signed"},
	})
}

func benchSigner() (note.Signer, error) { return translog.NewSigner(benchOrigin().String(), nodeKey()) }

func benchOrigin() protocol.Origin {
	return protocol.Origin{Domain: "node.example.com", Network: protocol.Development, Epoch: 1}
}

// nodeKey is the key of the node whose store is measured.
func nodeKey() ed25519.PrivateKey {
	seed := sha256.Sum256([]byte("mirnode benchmark node key"))
	return ed25519.NewKeyFromSeed(seed[:])
}
