package accounts

import (
	"cmp"
	"time"

	"mirnode/internal/base/refusal"
	"mirnode/store/kv"
)

// An invitation link lets a person sign up without email, because the operator vouches for the
// address. Unlike an emailed link, it is bound to no browser, and it passes through terminals and
// chats. It therefore never opens an account that exists, even one that was created after the link.

// invitationLinkLifetime is how long such a link works.
const invitationLinkLifetime = time.Hour

var errInvitationSpent = refusal.New(refusal.NotFound,
	"if you have no account yet, ask the node's operator for a new link",
	"this invitation link is incomplete, has expired or has already been used")

// InviteByLink invites an address as [Accounts.Invite] does, and returns a secret URL that creates its
// account. The URL works once, within an hour, and replaces any earlier one for the address. The error
// is a refusal if the address is invalid or has an account, or if sign-up is closed.
func (a *Accounts) InviteByLink(email string) (url string, until time.Time, _ error) {
	email, err := a.parseInvitee(email)
	if err != nil {
		return "", until, err
	}
	secret := random(secretBytes)
	until = a.o.Now().UTC().Add(invitationLinkLifetime)
	err = a.db.Update(func(tx kv.Tx) error {
		if id, _, err := a.find(tx, email); err != nil || id != nil {
			return cmp.Or[error](err, errHasAccount)
		}
		if err := a.removeInvitationLinks(tx, email); err != nil {
			return err
		}
		if err := a.invite(tx, email, nil); err != nil {
			return err
		}
		return linksTable.put(a.keys, tx, hashOf(secret), &link{Email: email, Expires: until, Invitation: true})
	})
	if err != nil {
		return "", time.Time{}, err
	}
	return a.o.URL + "/auth/link?invitation=" + encode(secret), until, nil
}

// InvitedAddress returns the address whose account [Accounts.UseLink] would create with the token of
// an invitation link. It does not use up the link. The error is a refusal if the link does not work.
func (a *Accounts) InvitedAddress(token string) (email string, _ error) {
	err := a.db.View(func(tx kv.Tx) error {
		l, err := a.invitationLink(tx, hashOf(decode(pastedToken(token), secretBytes)))
		if err == nil {
			email = l.Email
		}
		return err
	})
	return email, err
}

// invitationLink returns the invitation link under a key, or a refusal if it cannot be used.
func (a *Accounts) invitationLink(tx kv.Tx, key []byte) (*link, error) {
	l, err := linksTable.get(a.keys, tx, key)
	if err != nil {
		return nil, err
	}
	if l == nil || !l.Invitation || !a.o.Now().Before(l.Expires) {
		return nil, errInvitationSpent
	}
	id, _, err := a.find(tx, l.Email)
	if id != nil {
		return nil, errInvitationSpent
	}
	return l, err
}

// useInvitationLink creates the account of the link under a key, and opens its first session.
func (a *Accounts) useInvitationLink(tx kv.Tx, key []byte, d Device) (*Session, error) {
	l, err := a.invitationLink(tx, key)
	if err != nil {
		return nil, err
	}
	if err := linksTable.remove(tx, key); err != nil {
		return nil, err
	}
	return a.useLink(tx, l, d)
}

// removeInvitationLinks removes the invitation links of an address, and all links that have expired.
func (a *Accounts) removeInvitationLinks(tx kv.Tx, email string) error {
	return a.removeLinks(tx, func(l *link) bool {
		return l.Invitation && canonicalAddress(l.Email) == canonicalAddress(email) || !a.o.Now().Before(l.Expires)
	})
}
