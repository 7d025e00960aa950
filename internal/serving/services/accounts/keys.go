package accounts

import (
	"crypto/hmac"
	"crypto/sha256"
	"fmt"

	"mirnode/internal/base/masterkey"
)

// KeyError means that the master key is not the one under which the accounts are sealed.
type KeyError struct {
	File string // where the key was looked for
	Err  error
}

func (e *KeyError) Error() string {
	return fmt.Sprintf("the accounts cannot be read with the master key in %s: %v. Put the right key there, and restart the node. If it is lost, "+
		"see docs/guides/manage-accounts.md", e.File, e.Err)
}

func (e *KeyError) Unwrap() error { return e.Err }

// keys are derived from the master key, each for one purpose.
type keys struct {
	*masterkey.Sealer
	address []byte // for the hash by which an e-mail address is found
	device  []byte // for the hash of a device
	mark    []byte // for the marks of browsers that have logged in
	subject []byte // for the hashes by which linked subjects and their codes are found
}

func deriveKeys(master *masterkey.Key) *keys {
	return &keys{
		Sealer: master.Sealer("accounts: seal"), address: master.Derive("accounts: address"),
		device: master.Derive("accounts: device"), subject: master.Derive("accounts: subject"),
		mark: master.Derive("accounts: mark"),
	}
}

func keyedHash(key []byte, text string) []byte {
	h := hmac.New(sha256.New, key)
	h.Write([]byte(text))
	return h.Sum(nil)
}
