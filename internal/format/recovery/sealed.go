package recovery

import (
	"bytes"
	"errors"
	"io"

	"filippo.io/age"
)

// Seal encrypts r, so that a running node can hand its secrets to the maker of a backup without
// revealing them.
func (r *Recovery) Seal(recipients []age.Recipient) ([]byte, error) {
	var sealed bytes.Buffer
	w, err := age.Encrypt(&sealed, recipients...)
	if err != nil {
		return nil, err
	}
	_, err = w.Write(r.marshal())
	err = errors.Join(err, w.Close())
	return sealed.Bytes(), err
}

// Unseal fills r from r.Sealed, if that is set. identities is the text of a key file of age.
func (r *Recovery) Unseal(identities []byte) error {
	if r.Sealed == nil {
		return nil
	}
	keys, err := age.ParseIdentities(bytes.NewReader(identities))
	if err != nil {
		return err
	}
	plain, err := age.Decrypt(bytes.NewReader(r.Sealed), keys...)
	if err != nil {
		return err
	}
	data, err := io.ReadAll(plain)
	if err != nil {
		return err
	}
	return r.unmarshal(data)
}
