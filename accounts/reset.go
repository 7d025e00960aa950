package accounts

import (
	"bytes"
	"errors"
	"time"

	"mirnode/store/kv"
)

// askForReset ends the hints of the refusals that a reset overcomes.
const askForReset = "ask the node's operator to run `mir admin account reset`"

// Reset names an account that the operator has reset, and has the link that lets its owner back in.
type Reset struct {
	Account string // its ID
	Email   string // its address from now on
	URL     string // the secret link that opens it
	Expires time.Time
}

// Reset ends the sessions, passkeys and reports of the account with an ID or an email address, and
// returns a link for [Accounts.UseLink]. The link works once within LinkLifetime, in any browser, and
// replaces all earlier ones. Unless email is "", it becomes the account's address. The old address and
// the teams' owners are told. The error is a [*Refusal] for an unknown account, and for a new address
// that is invalid or has another account.
func (a *Accounts) Reset(name, email string) (*Reset, error) {
	secret := random(secretBytes)
	done := &Reset{URL: a.o.URL + "/auth/link?token=" + encode(secret), Expires: a.o.Now().UTC().Add(LinkLifetime)}
	err := a.db.Update(func(tx kv.Tx) error {
		id, owner, err := a.named(tx, name)
		if err != nil {
			return err
		}
		before := *owner
		alert := accountReset
		if email != "" {
			if err := a.changeAddress(tx, id, owner, email); err != nil {
				return err
			}
		}
		if owner.Email != before.Email {
			// The old mailbox may be an intruder's, so the alert does not name the new one.
			alert = alert.about("The account now has another email address.")
		}
		done.Account = accountID(id)
		done.Email = owner.Email
		opening := &link{Email: owner.Email, Account: id, Expires: done.Expires, Reset: true}
		return errors.Join(
			a.endAccess(tx, id),
			linksTable.put(a.keys, tx, hashOf(secret), opening),
			a.record(tx, id, Event{Kind: eventReset}),
			a.alertWithOwners(tx, id, &before, alert))
	})
	if err != nil {
		return nil, err
	}
	return done, nil
}

// endAccess removes an account's sessions, passkeys, reports and links. Codes end with their links.
func (a *Accounts) endAccess(tx kv.Tx, id []byte) error {
	return errors.Join(
		removeAll(tx, string(sessionsTable), id),
		removeAll(tx, string(passkeysTable), id),
		reportsTable.remove(tx, id),
		a.removeLinks(tx, func(l *link) bool { return bytes.Equal(l.Account, id) }))
}

// useResetLink opens the session of a reset. Since the reset, the mailbox alone has been enough to log
// in and add a passkey, so all access ends once more. That also removes the link.
func (a *Accounts) useResetLink(tx kv.Tx, l *link, d Device) (*Session, error) {
	owner, err := accountsTable.get(a.keys, tx, l.Account)
	if err != nil {
		return nil, err
	}
	if owner == nil {
		return nil, errSpent
	}
	if err := a.endAccess(tx, l.Account); err != nil {
		return nil, err
	}
	return a.begin(tx, l.Account, owner, d, proof{by: byReset, origin: origin{Reset: true}})
}

// ResetAddress returns the address of the account that the token of a reset opens, or "" for any other
// token. It does not use up the link.
func (a *Accounts) ResetAddress(token string) (email string, _ error) {
	err := a.db.View(func(tx kv.Tx) error {
		l, err := linksTable.get(a.keys, tx, hashOf(decode(pastedToken(token), secretBytes)))
		if l != nil && l.Reset && a.o.Now().Before(l.Expires) {
			email = l.Email
		}
		return err
	})
	return email, err
}
