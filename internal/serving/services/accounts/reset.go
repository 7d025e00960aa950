package accounts

import (
	"bytes"
	"errors"
	"time"

	"mirnode/internal/base/refusal"
	"mirnode/store/kv"
)

// askForReset ends the hints of the refusals that a reset overcomes.
const askForReset = "ask the server's operator to reset your account"

// unfinishedReset stands in for the passkeys that a reset has removed, so that whoever reads the
// account's email gains nothing. It lasts until the reset's session adds a passkey or declines one.
type unfinishedReset struct {
	Time     time.Time `json:"time"`
	Objected bool      `json:"objected,omitzero"` // links could confirm nothing before the reset
}

var errUnfinishedReset = refusal.New(refusal.Unconfirmed,
	"add or decline a passkey in the browser that opened the operator's link, or "+askForReset+" again",
	"the reset of this account is not finished, so a link is not enough for this")

// limitsAfterReset returns what keeps the present limits on the person's links, or nil if there are none.
func (p *person) limitsAfterReset(now time.Time) *unfinishedReset {
	if !p.hasPasskey(now) && !p.reports.distrustsLinks() {
		return nil
	}
	return &unfinishedReset{Time: now, Objected: p.reports.distrustsLinks()}
}

// awaitsChoiceOf reports whether a session is that of the person's unfinished reset.
func (p *person) awaitsChoiceOf(s *Session) bool {
	return p.reports.Reset != nil && s.origin.Reset && s.Scopes == nil
}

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
// the teams' owners are told. The error is a refusal for an unknown account, and for a new address
// that is invalid or has another account.
//
// Unless the address changes, emailed links keep their limits: see [Accounts.UnfinishedResets].
func (a *Accounts) Reset(name, email string) (*Reset, error) {
	secret := random(secretBytes)
	done := &Reset{URL: a.o.URL + "/auth/link?token=" + encode(secret), Expires: a.o.Now().UTC().Add(LinkLifetime)}
	err := a.db.Update(func(tx kv.Tx) error {
		id, owner, err := a.named(tx, name)
		if err != nil {
			return err
		}
		who, err := a.person(tx, id)
		if err != nil {
			return err
		}
		limits := who.limitsAfterReset(a.o.Now().UTC())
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
			limits = nil
		}
		done.Account = accountID(id)
		done.Email = owner.Email
		opening := &link{Email: owner.Email, Account: id, Expires: done.Expires, Reset: true}
		return errors.Join(
			a.endAccess(tx, id, limits),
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
// The limits, which may be nil, take the place of the reports.
func (a *Accounts) endAccess(tx kv.Tx, id []byte, limits *unfinishedReset) error {
	return errors.Join(
		removeAll(tx, string(sessionsTable), id),
		removeAll(tx, string(passkeysTable), id),
		a.putReports(tx, id, &reports{Reset: limits}),
		a.removeLinks(tx, func(l *link) bool { return bytes.Equal(l.Account, id) }))
}

// useResetLink opens the session of a reset. Since the reset, the mailbox alone has been enough to log
// in, so all access ends once more. That also removes the link.
func (a *Accounts) useResetLink(tx kv.Tx, l *link, d Device) (*Session, error) {
	owner, err := accountsTable.get(a.keys, tx, l.Account)
	if err != nil {
		return nil, err
	}
	if owner == nil {
		return nil, errSpent
	}
	open, err := a.reportsOf(tx, l.Account)
	if err != nil {
		return nil, err
	}
	if err := a.endAccess(tx, l.Account, open.Reset); err != nil {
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

// DeclinePasskey finishes a reset without a passkey, so that emailed links have all rights again. The
// reset's session needs no confirmation for that, and any other session gets a refusal.
func (a *Accounts) DeclinePasskey(s *Session) error {
	return a.db.Update(func(tx kv.Tx) error {
		who, err := a.person(tx, s.account)
		if err != nil {
			return err
		}
		hasEnded := tx.Bucket([]byte(sessionsTable)).Get(s.key) == nil // as after a further reset
		if hasEnded || !who.awaitsChoiceOf(s) {
			return refusal.New(refusal.Forbidden, "use the browser that opened the operator's link",
				"this session has no reset to finish")
		}
		declined := Event{Kind: eventPasskeyDeclined, Device: s.Device}
		return errors.Join(a.finishReset(tx, who), a.record(tx, who.id, declined))
	})
}

func (a *Accounts) finishReset(tx kv.Tx, who *person) error {
	who.reports.Reset = nil
	return a.putReports(tx, who.id, who.reports)
}

// UnfinishedResets returns the time of each reset whose session has yet to add or decline a passkey, by the
// account's ID. Until then, the account's links can do no more than before the reset.
func (a *Accounts) UnfinishedResets() (map[string]time.Time, error) {
	all := map[string]time.Time{}
	return all, a.db.View(func(tx kv.Tx) error {
		return reportsTable.each(a.keys, tx, nil, func(account []byte, open *reports) error {
			if open.Reset != nil {
				all[accountID(account)] = open.Reset.Time
			}
			return nil
		})
	})
}
