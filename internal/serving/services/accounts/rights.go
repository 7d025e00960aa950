package accounts

import (
	"bytes"
	"errors"
	"time"

	"mirnode/store/kv"
)

// Export is all that the node holds on an account, but for secrets, which it does not know itself.
type Export struct {
	Account  string
	Email    string
	Created  time.Time
	Passkeys []Passkey
	Sessions []Session
	Events   []Event
	// Organisations that it is in.
	Organisations []Organisation
	// Keys are the notes on the signing keys that it owns.
	Keys []KeyNote
}

// Export returns all that is held on a session's account.
func (a *Accounts) Export(s *Session) (*Export, error) {
	if err := a.confirmedForAccount(s); err != nil {
		return nil, err
	}
	e := &Export{Account: s.Account, Email: s.Email}
	var failed [6]error
	failed[0] = a.db.Update(func(tx kv.Tx) error {
		owner, err := accountsTable.get(a.keys, tx, s.account)
		if err != nil {
			return err
		}
		e.Created = owner.Created
		return a.record(tx, s.account, Event{Kind: EventExported, Device: s.Device})
	})
	e.Passkeys, failed[1] = a.Passkeys(s)
	e.Sessions, failed[2] = a.Sessions(s)
	e.Events, failed[3] = a.Events(s)
	e.Organisations, _, failed[4] = a.Organisations(s)
	e.Keys, failed[5] = a.OwnKeyNotes(s)
	return e, errors.Join(failed[:]...)
}

// Delete removes a session's account and all that is held on it. Whoever has the address may make a
// new one, if the node lets them.
func (a *Accounts) Delete(s *Session) error {
	if err := a.confirmedForAccount(s); err != nil {
		return err
	}
	return a.updateLinks(func(tx kv.Tx) error { return a.removeAndAlert(tx, s.account) })
}

func (a *Accounts) remove(tx kv.Tx, id []byte) error {
	owner, err := accountsTable.get(a.keys, tx, id)
	if err != nil || owner == nil {
		return err
	}
	address := a.keys.addressKey(owner.Email)
	if err := a.leaveAll(tx, id, owner); err != nil {
		return err
	}
	if err := a.forgetInvitation(tx, a.keys.addressKey(owner.Email)); err != nil {
		return err
	}
	if err := addressesTable.remove(tx, a.accountKey(tx, owner.Email)); err != nil {
		return err
	}
	if err := codesTable.remove(tx, address); err != nil {
		return err
	}
	// A link that waits in the mailbox would make the account anew, whoever may sign up.
	err = a.removeLinks(tx, func(l *link) bool { return bytes.Equal(a.keys.addressKey(l.Email), address) })
	if err != nil {
		return err
	}
	err = subjectsTable.each(a.keys, tx, id, func(_ []byte, s *Subject) error {
		if err := a.announceEnd(tx, s, ending{}); err != nil {
			return err
		}
		return a.unindexSubject(tx, s)
	})
	if err != nil {
		return err
	}
	if err := removeOwnedNotes(tx, id); err != nil {
		return err
	}
	for _, name := range ofAccounts {
		if err := removeAll(tx, name, id); err != nil {
			return err
		}
	}
	return nil
}
