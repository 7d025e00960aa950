package accounts

import (
	"bytes"
	"errors"
	"strings"
	"time"

	"mirnode/store/kv"
)

// Whoever buys a domain can read its email. Once Options.SoldDomains has a sign of that for a team,
// members with an address at the domain are barred from the team and from their account's
// credentials, unless their session has an origin that the buyer cannot have.

// origin says what a session or a passkey rests on besides the mailbox. A passkey passes its origin to
// the sessions that it opens or confirms, and a session to the passkeys and programs that it adds.
// Emailed links and codes have the zero origin.
type origin struct {
	Passkey time.Time `json:"passkey,omitzero"` // when the first passkey of that chain was added
	Reset   bool      `json:"reset,omitzero"`   // the chain began with the operator's reset
}

// with returns the origin of something that rests on both o and other.
func (o origin) with(other origin) origin {
	o.Reset = o.Reset || other.Reset
	if o.Passkey.IsZero() || (!other.Passkey.IsZero() && other.Passkey.Before(o.Passkey)) {
		o.Passkey = other.Passkey
	}
	return o
}

// survives reports whether the origin is out of reach of somebody who has had the mailbox since a time.
func (o origin) survives(sold time.Time) bool {
	return o.Reset || (!o.Passkey.IsZero() && !o.Passkey.After(sold))
}

func (k *passkey) origin() origin { return k.Origin.with(origin{Passkey: k.Created}) }

// isAtDomain reports whether an address is at a domain or at one of its subdomains.
func isAtDomain(email, domain string) bool {
	address := canonicalAddress(email)
	return strings.HasSuffix(address, "@"+domain) || strings.HasSuffix(address, "."+domain)
}

// ErrSoldDomain is the [*Refusal] of a session that rests only on a mailbox at a team's sold domain.
var ErrSoldDomain error = refuse(Forbidden,
	"use a passkey that you added earlier at /account/domain, or "+askForReset,
	"the domain of your email address may have a new owner, so a link is not enough for this")

// refuseSold returns ErrSoldDomain if a session is barred from the organisation with an ID.
func (a *Accounts) refuseSold(s *Session, organisation []byte) error {
	if a.o.SoldDomains == nil {
		return nil
	}
	for domain, sold := range a.o.SoldDomains(organisationID(organisation)) {
		if isAtDomain(s.Email, domain) && !s.origin.survives(sold) {
			return ErrSoldDomain
		}
	}
	return nil
}

// controlsAccount refuses a session that is limited, or barred from one of its account's teams.
func (a *Accounts) controlsAccount(s *Session) error {
	if s.Limited() {
		return ErrLimited
	}
	return a.refuseBarred(s)
}

// refuseBarred returns ErrSoldDomain if a session is barred from one of its account's teams.
func (a *Accounts) refuseBarred(s *Session) error {
	return a.db.View(func(tx kv.Tx) error {
		owner, err := accountsTable.get(a.keys, tx, s.account)
		if owner == nil || err != nil {
			return err
		}
		for _, id := range owner.Organisations {
			if err := a.refuseSold(s, id); err != nil {
				return err
			}
		}
		return nil
	})
}

// confirmedForAccount guards the sensitive actions that concern the whole account, and not one team.
func (a *Accounts) confirmedForAccount(s *Session) error {
	if err := a.controlsAccount(s); err != nil {
		return err
	}
	return a.Confirmed(s)
}

// EndBarred ends the sessions, passkeys and links that are barred from an organisation because a domain
// may have had another owner since a time. Call it before the bar is lifted, since they may be that
// owner's. The session spared, which may be nil, goes on.
func (a *Accounts) EndBarred(organisation, domain string, sold time.Time, spared *Session) error {
	return a.db.Update(func(tx kv.Tx) error {
		o, err := organisationsTable.get(a.keys, tx, readOrganisationID(organisation))
		if o == nil || err != nil {
			return err
		}
		for _, m := range o.Members {
			who, err := a.person(tx, m.Account)
			if err == nil && isAtDomain(who.owner.Email, domain) {
				err = a.endBarredOf(tx, who, sold, spared)
			}
			if err != nil {
				return err
			}
		}
		return a.removeLinks(tx, func(l *link) bool {
			return !l.Reset && isAtDomain(l.Email, domain) && o.member(l.Account) >= 0
		})
	})
}

func (a *Accounts) endBarredOf(tx kv.Tx, who *person, sold time.Time, spared *Session) error {
	var barred [][]byte
	err := sessionsTable.each(a.keys, tx, who.id, func(key []byte, s *session) error {
		isSpared := spared != nil && bytes.Equal(key, spared.key)
		if !isSpared && !s.Origin.survives(sold) {
			barred = append(barred, bytes.Clone(key))
		}
		return nil
	})
	for id, k := range who.passkeys {
		if !k.origin().survives(sold) {
			err = errors.Join(err, a.removePasskey(tx, who.id, id, ""))
		}
	}
	return errors.Join(err, a.end(tx, &Session{account: who.id}, barred))
}
