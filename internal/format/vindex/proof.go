package vindex

import (
	"crypto/sha256"
	"fmt"
)

// MaxItems bounds the items that a proof lists.
const MaxItems = 256

// stepBytes is the size of a step of a path: the bit of an inner node, and the sibling's hash.
const stepBytes = 1 + sha256.Size

// Proof shows what an index has under one key. If it has no Items, it shows that there is nothing.
type Proof struct {
	// Path has the steps from the leaf up to the root.
	Path []byte
	// Other is the key and the value of the leaf at which the search for an absent key ends. It is
	// empty if the key is present or the tree is empty.
	Other []byte
	// Items are the latest items of the key, in log order and at most [MaxItems].
	Items []Item
	// Earlier stands for the items before those. The proof does not say what they are.
	Earlier List
}

// Verify checks the proof of a key against a root. The error wraps [ErrMalformed] or [ErrProof].
func (p Proof) Verify(root Hash, key Key) error {
	hash, err := p.start(key)
	if err != nil {
		return err
	}
	below := keyBits
	for path := p.Path; len(path) > 0; path = path[stepBytes:] {
		if len(path) < stepBytes || int(path[0]) >= below {
			return fmt.Errorf("%w proof: a path has steps of %d bytes whose bits decrease", ErrMalformed, stepBytes)
		}
		bit, sibling := path[0], Hash(path[1:stepBytes])
		if key.bit(bit) == 0 {
			hash = innerHash(bit, hash, sibling)
		} else {
			hash = innerHash(bit, sibling, hash)
		}
		below = int(bit)
	}
	if hash != root {
		return ErrProof
	}
	return nil
}

// start returns the hash at the lower end of the path.
func (p Proof) start(key Key) (Hash, error) {
	switch present := len(p.Items) > 0; {
	case len(p.Items) > MaxItems:
		return Hash{}, fmt.Errorf("%w proof: it has more than %d items", ErrMalformed, MaxItems)
	case p.Earlier != List{} && (!present || p.Earlier.Count == 0):
		return Hash{}, fmt.Errorf("%w proof: earlier items need a count and later items", ErrMalformed)
	case present && len(p.Other) == 0:
		list := p.Earlier
		for _, item := range p.Items {
			list = list.Append(item)
		}
		return leafHash(key, list.Value()), nil
	case !present && len(p.Other) == 0 && len(p.Path) == 0:
		return EmptyRoot(), nil
	case present || len(p.Other) != 2*sha256.Size:
		return Hash{}, fmt.Errorf("%w proof: it needs either items or another leaf", ErrMalformed)
	}
	other := Key(p.Other[:len(key)])
	if other == key {
		return Hash{}, fmt.Errorf("%w: the key is said to be absent, but the path ends at its own leaf", ErrProof)
	}
	return leafHash(other, Hash(p.Other[len(key):])), nil
}
