package bench

import (
	"crypto/ed25519"
	"crypto/sha256"
	"errors"

	"golang.org/x/mod/sumdb/note"

	"mirnode/protocol"
	"mirnode/store"
	"mirnode/translog"
)

// openStore opens a store as a node does: with a local log, so that each claim gets an entry, a
// proof and a receipt.
func openStore(dir string) (*store.Store, error) {
	signer, err := benchSigner()
	if err != nil {
		return nil, err
	}
	return store.Open(dir, store.Options{
		Log: &store.LogOptions{Origin: benchOrigin(), Signer: signer, SignedFile: dir + ".signed"},
	})
}

// withStore opens the store of a node that is not running, for as long as use runs.
func (w *suite) withStore(name string, use func(*store.Store) error) error {
	s, err := openStore(w.storeDir(name))
	if err != nil {
		return err
	}
	return errors.Join(use(s), s.Close())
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
