package accounts

import (
	"bytes"
	"errors"
	"maps"
	"strings"
	"time"

	"mirnode/internal/base/refusal"
	"mirnode/store/kv"
)

// Whoever buys a domain can read its email. Once Options.SoldDomains has a sign of that for a team,
// members with an address at the domain are barred from the team and from their account's
// credentials, unless their session has something that the buyer cannot have.

// origin says what a session or a passkey rests on besides the mailbox. A passkey passes its origin to
// the sessions that it opens or confirms, and a session to the passkeys and programs that it adds.
// Emailed links and codes have the zero origin.
type origin struct {
	Passkey time.Time `json:"passkey,omitzero"` // when the first passkey of that chain was added
	Reset   bool      `json:"reset,omitzero"`   // the chain began with the operator's reset
	// Session is when the session began that gave the account its first passkey.
	Session time.Time `json:"session,omitzero"`
	// Keys says when the oldest signing key that was shown had been added, by the ID of its organisation.
	Keys map[string]time.Time `json:"keys,omitempty"`
}

// with returns the origin of something that rests on both o and other.
func (o origin) with(other origin) origin {
	o.Reset = o.Reset || other.Reset
	o.Passkey = earliest(o.Passkey, other.Passkey)
	o.Session = earliest(o.Session, other.Session)
	if len(other.Keys) > 0 {
		keys := maps.Clone(other.Keys)
		for team, added := range o.Keys {
			keys[team] = earliest(keys[team], added)
		}
		o.Keys = keys
	}
	return o
}

// happenedBy reports whether a time, which is zero for "never", is no later than a limit.
func happenedBy(t, limit time.Time) bool { return !t.IsZero() && !t.After(limit) }

func earliest(a, b time.Time) time.Time {
	if b.IsZero() || happenedBy(a, b) {
		return a
	}
	return b
}

// sale is a sign that a team's domain has a new owner.
type sale struct {
	team     string    // the ID of the organisation
	lastSeen time.Time // when the node last found the domain's record
	since    time.Time // when it stopped counting that record
}

func (a *Accounts) saleOf(team, domain string, since time.Time) sale {
	sold := sale{team: team, since: since}
	if a.o.SeenBeforeSale != nil {
		sold.lastSeen = a.o.SeenBeforeSale(team, domain)
	}
	return sold
}

// survives reports whether the origin is out of the buyer's reach.
func (o origin) survives(sold sale) bool {
	hasEarlierKey := happenedBy(o.Passkey, sold.since) || happenedBy(o.Keys[sold.team], sold.since)
	return o.Reset || hasEarlierKey || happenedBy(o.Session, sold.lastSeen)
}

// admits reports whether one of a person's sessions goes on after the sale. Its age is enough unless the
// person has a passkey to show. A passkey that the buyer may have added does not count as one.
func (sold sale) admits(s *Session, who *person) bool {
	if s.origin.survives(sold) {
		return true
	}
	for _, k := range who.passkeys {
		if k.origin().survives(sold) {
			return false
		}
	}
	return who.reports.Reset == nil && happenedBy(s.began(), sold.lastSeen)
}

// AdmitByKey notes that a session has shown an unrevoked signing key of an organisation, which the caller
// has checked. From its next request on, no domain that went missing after the key was added bars the
// session from that organisation. That is no confirmation. A session that has ended gets a refusal.
func (a *Accounts) AdmitByKey(s *Session, organisation string, added time.Time) error {
	return a.changeSession(s, func(stored *session) {
		stored.Origin = stored.Origin.with(origin{Keys: map[string]time.Time{organisation: added}})
	})
}

func (k *passkey) origin() origin { return k.Origin.with(origin{Passkey: k.Created}) }

// isAtDomain reports whether an address is at a domain or at one of its subdomains.
func isAtDomain(email, domain string) bool {
	address := canonicalAddress(email)
	return strings.HasSuffix(address, "@"+domain) || strings.HasSuffix(address, "."+domain)
}

// ErrSoldDomain is the refusal of a session that rests only on a mailbox at a team's sold domain.
var ErrSoldDomain error = refusal.New(refusal.Forbidden,
	"use an earlier passkey or signing key at /account/domain, or "+askForReset,
	"the domain of your email address may have a new owner, so a link is not enough for this")

// refuseSold returns ErrSoldDomain if a session is barred from the organisation with an ID.
func (a *Accounts) refuseSold(tx kv.Tx, s *Session, organisation []byte) error {
	team := organisationID(organisation)
	for domain, since := range a.soldDomains(team) {
		if !isAtDomain(s.Email, domain) {
			continue
		}
		who, err := a.person(tx, s.account)
		if err != nil {
			return err
		}
		if !a.saleOf(team, domain, since).admits(s, who) {
			return ErrSoldDomain
		}
	}
	return nil
}

func (a *Accounts) soldDomains(team string) map[string]time.Time {
	if a.o.SoldDomains == nil {
		return nil
	}
	return a.o.SoldDomains(team)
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
			if err := a.refuseSold(tx, s, id); err != nil {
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
				err = a.endBarredOf(tx, who, a.saleOf(organisation, domain, sold), spared)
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

func (a *Accounts) endBarredOf(tx kv.Tx, who *person, sold sale, spared *Session) error {
	var barred [][]byte
	err := sessionsTable.each(a.keys, tx, who.id, func(key []byte, s *session) error {
		isSpared := spared != nil && bytes.Equal(key, spared.key)
		if !isSpared && !sold.admits(s.shown(who.owner, who.id, key), who) {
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
