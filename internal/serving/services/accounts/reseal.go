package accounts

import (
	"bytes"

	"mirnode/store/kv"
)

// reseal seals everything under the present keys, after the master key was replaced. Addresses are
// found by keyed hashes, so they move. Links and codes that wait are forgotten: people ask for new ones.
func (a *Accounts) reseal(tx kv.Tx, former *keys) error {
	for _, name := range resealed {
		b := tx.Bucket([]byte(name))
		for _, key := range keysOf(b, nil) {
			document, err := former.Open(b.Get(key), boundTo(name, key))
			if err != nil {
				return err
			}
			if err := b.Put(key, a.keys.Seal(document, boundTo(name, key))); err != nil {
				return err
			}
		}
	}
	failure, err := readMailFailure(former, tx)
	if err != nil {
		return err
	}
	if err := writeMailFailure(a.keys, tx, failure); err != nil {
		return err
	}
	var invitations []*invitation
	err = invitationsTable.each(former, tx, nil, func(_ []byte, i *invitation) error {
		invitations = append(invitations, i)
		return nil
	})
	if err != nil {
		return err
	}
	for _, name := range byHash {
		b := tx.Bucket([]byte(name))
		for _, key := range keysOf(b, nil) {
			if err := b.Delete(key); err != nil {
				return err
			}
		}
	}
	for _, i := range invitations {
		if err := a.mergeInvitation(tx, i); err != nil {
			return err
		}
	}
	err = accountsTable.each(a.keys, tx, nil, func(key []byte, owner *account) error {
		id := bytes.Clone(key)
		return addressesTable.put(a.keys, tx, a.keys.spellingKey(owner.Email), &id)
	})
	if err == nil {
		err = a.reindexAccounts(tx)
	}
	if err == nil {
		err = subjectsTable.each(a.keys, tx, nil, func(key []byte, s *Subject) error { return a.indexSubject(tx, key, s) })
	}
	if err == nil {
		err = tx.Bucket(metaBucket).Put([]byte("check"), a.keys.Seal(nil, metaBucket))
	}
	if err == nil {
		a.o.Logger.Info("the accounts are now sealed under the new master key, so they need only the first line of "+
			"the key file",
			"file", a.o.KeyFile)
	}
	return err
}
