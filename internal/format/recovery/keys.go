package recovery

import (
	"crypto/ed25519"
	"encoding/pem"
	"errors"
	"fmt"
	"io/fs"

	"mirnode/internal/base/masterkey"
	"mirnode/internal/base/pemfile"
	"mirnode/internal/base/textfile"
)

// Keys are the two secrets without which a node's data is of no use. Unlike files, they have no path,
// because the settings at the time of a restore say where they belong. A key that is absent is nil.
type Keys struct {
	Node   []byte `json:"node,omitzero"`   // in PEM
	Master []byte `json:"master,omitzero"` // as in its file
}

// NodeKey returns the node's key, or nil if it is absent or unusable.
func (k Keys) NodeKey() ed25519.PrivateKey {
	block, _ := pem.Decode(k.Node)
	if block == nil {
		return nil
	}
	parsed, _ := pemfile.ParseKey(block, nil)
	key, _ := parsed.(ed25519.PrivateKey)
	return key
}

// AddKeys reads the keys from their files, pipes or variables. A node without a domain has no key of its
// own, and the master key's file need not exist. After an error, r has whichever key could be read.
func (r *Recovery) AddKeys(nodeKey, masterKey string) (unread error) {
	if r.Domain != "" && r.Keys.Node == nil { // a running node may have supplied its key
		key, err := pemfile.ReadPrivateKey(nodeKey)
		if err == nil {
			r.Keys.Node, err = pemfile.EncodeKey(key)
		}
		if err != nil {
			unread = fmt.Errorf("the node's key: %w", err)
		}
	}
	master, err := textfile.Read(masterKey, textfile.MaxSmall)
	if err == nil {
		_, err = masterkey.Parse(master)
	}
	if errors.Is(err, fs.ErrNotExist) {
		return unread // r keeps the key that a running node may have supplied
	}
	if err != nil {
		return errors.Join(unread, fmt.Errorf("the master key: %w", err))
	}
	r.Keys.Master = master
	return unread
}
