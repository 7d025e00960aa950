package accounts

import (
	"bytes"
	"encoding/base64"
	"errors"

	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/moderation/restore"
	"mirnode/store/kv"
)

// A restore must not give an account back to the mailbox that a reset has taken it from. The journal
// of revocations therefore has the new address, sealed under the master key.

func addressBinding(id []byte) []byte { return boundTo(string(restore.Address), id) }

// changeAddress gives an account another address, and stores the account.
func (a *Accounts) changeAddress(tx kv.Tx, id []byte, owner *account, email string) error {
	email, err := parseAddress(email)
	if err != nil {
		return err
	}
	holder, _, err := a.find(tx, email)
	switch {
	case err != nil:
		return err
	case bytes.Equal(holder, id):
		return nil // the operator is repeating the command
	case holder != nil:
		return refusal.New(refusal.Invalid, "choose another address, or delete that account first",
			"the new address already has an account")
	}
	if err := a.releaseAddress(tx, owner); err != nil {
		return err
	}
	owner.Changed = encode(a.keys.Seal([]byte(email), addressBinding(id)))
	return a.assignAddress(tx, id, owner, email)
}

// releaseAddress separates an account from its address, and cancels the invitations to that address.
func (a *Accounts) releaseAddress(tx kv.Tx, owner *account) error {
	return errors.Join(
		addressesTable.remove(tx, a.accountKey(tx, owner.Email)),
		a.forgetInvitation(tx, a.keys.addressKey(owner.Email)))
}

func (a *Accounts) assignAddress(tx kv.Tx, id []byte, owner *account, email string) error {
	owner.Email = email
	return errors.Join(
		addressesTable.put(a.keys, tx, a.keys.addressKey(email), &id),
		accountsTable.put(a.keys, tx, id, owner))
}

// addresses repeats the changes of address. It releases all old addresses first, because one account
// may have received the address of another.
func (r *reapplication) addresses() error {
	if !r.journal.Has(restore.Address) {
		return nil
	}
	state := func(id []byte) string { return r.journal.State(restore.Address.Key(string(id))) }
	changed := map[string]*account{}
	err := fix(r, accountsTable, func(id []byte, owner *account) bool {
		return state(id) != "" && state(id) != owner.Changed
	}, func(id []byte, owner *account) error {
		owner.Changed = state(id)
		changed[string(id)] = owner
		return r.releaseAddress(r.tx, owner)
	})
	for key, owner := range changed {
		id := []byte(key)
		err = errors.Join(err, r.assignAddress(r.tx, id, owner, r.journalledAddress(id, owner.Changed)))
	}
	return err
}

// journalledAddress returns the address in a state of the journal. If another master key has sealed
// it, or if another account has it, the result is an address at which nobody can receive email.
func (r *reapplication) journalledAddress(id []byte, state string) string {
	sealed, _ := base64.RawURLEncoding.DecodeString(state) // Open refuses a damaged state
	email, err := r.keys.Open(sealed, addressBinding(id))
	if err == nil && r.tx.Bucket([]byte(addressesTable)).Get(r.keys.addressKey(string(email))) == nil {
		return string(email)
	}
	r.o.Logger.Warn("the new address of an account cannot be restored: run `mir admin account reset` with --email",
		"account", accountID(id))
	return accountID(id) + "@unknown.invalid"
}
