package accounts

import (
	"bytes"
	"cmp"
	"time"

	"mirnode/internal/base/refusal"
	"mirnode/store/kv"
)

// How a session's owner showed to be there.
const (
	byLink    = "link"
	byCode    = "code"
	byPasskey = "passkey"
	byReset   = "reset" // the link of the operator's reset
)

// proof is what has opened or confirmed a session.
type proof struct {
	by      string
	passkey string // its ID, for byPasskey
	origin  origin
}

// byMail reports whether the session was last confirmed by nothing more than an email.
func (s *Session) byMail() bool { return s.ConfirmedBy != byPasskey && s.ConfirmedBy != byReset }

// IsFresh reports whether the owner of a session has logged in or confirmed within FreshLifetime.
// An email does not count after [Accounts.Object]. A sensitive action may need more: see
// [Accounts.Confirmed].
func (a *Accounts) IsFresh(s *Session) bool { return a.fresh(s) == nil }

// IsOld reports whether a session has lasted LostPasskeyWait, so that a link is enough to confirm it.
// The time for which it was limited does not count.
func (a *Accounts) IsOld(s *Session) bool {
	return !s.Limited() && a.o.Now().Sub(s.began()) >= LostPasskeyWait
}

// fresh refuses a session whose owner has not logged in or confirmed lately.
func (a *Accounts) fresh(s *Session) error {
	if s.byMail() {
		if err := a.refuseObjected(s); err != nil {
			return err
		}
	}
	if a.o.Now().Sub(s.Confirmed) >= FreshLifetime {
		return refusal.New(refusal.Unconfirmed, "confirm with a passkey, or with a link sent by email",
			"you need to confirm your identity again to do this")
	}
	return nil
}

// LostPasskeyWait is how old a session must be to do without the account's passkeys, and how long
// a reported passkey can object.
const LostPasskeyWait = 7 * 24 * time.Hour

// Confirmed refuses a sensitive action unless the session's owner logged in or confirmed within
// FreshLifetime. An account with a passkey needs it for that: else who reads its mail could remove the
// passkey. Who lost it confirms with a link, in a session of LostPasskeyWait. An account without one
// needs one if a link was used elsewhere lately. A limited session is always refused.
func (a *Accounts) Confirmed(s *Session) error {
	if s.Limited() {
		return ErrLimited
	}
	return a.confirmedToShare(s)
}

// confirmedToShare makes the checks of [Accounts.Confirmed], but lets a code count like a link.
func (a *Accounts) confirmedToShare(s *Session) error {
	if err := a.fresh(s); err != nil {
		return err
	}
	if !s.byMail() || a.IsOld(s) {
		return nil
	}
	who, err := a.personOf(s)
	if err != nil {
		return err
	}
	if who.reports.Reset != nil {
		return errUnfinishedReset
	}
	if who.hasPasskey(a.o.Now()) {
		return refusal.New(refusal.Unconfirmed,
			"confirm with a passkey; if you have lost it, "+askForReset+", "+
				"or stay logged in for a week and then confirm with a link",
			"this account has a passkey, so a link is not enough for this")
	}
	intercepted, err := a.Interceptions(s)
	if err != nil || len(intercepted) == 0 {
		return err
	}
	return refusal.New(refusal.Unconfirmed, "add a passkey, and confirm with it",
		"a link for this account was opened elsewhere, so a link is not enough for this")
}

// Interceptions returns the events of the last InterceptionMemory in which a link of the account was
// used elsewhere, the newest first. They warn the owner, and never keep anybody out: everybody can ask
// for a link to somebody's address.
func (a *Accounts) Interceptions(s *Session) (recent []Event, _ error) {
	all, err := a.Events(s)
	for _, e := range all {
		if e.Kind == EventIntercepted && a.o.Now().Sub(e.Time) < InterceptionMemory {
			recent = append(recent, e)
		}
	}
	return recent, err
}

// confirm notes that the owner of a session was there just now. The token is another one from now on:
// who stole the old one does not gain the rights.
func (a *Accounts) confirm(tx kv.Tx, key []byte, device string, p proof) (*Session, error) {
	s, err := sessionsTable.get(a.keys, tx, key)
	if err != nil {
		return nil, err
	}
	id := bytes.Clone(key[:accountBytes])
	owner, err := accountsTable.get(a.keys, tx, id)
	if err != nil {
		return nil, err
	}
	if s == nil || owner == nil || !a.o.Now().Before(s.expires()) {
		return nil, errNoSession
	}
	now := a.o.Now().UTC()
	if s.By == byCode {
		s.Upgraded = now
	}
	s.Fresh, s.By, s.Used = now, p.by, now
	s.Passkey = cmp.Or(p.passkey, s.Passkey)
	s.Origin = s.Origin.with(p.origin)
	token := s.rotate(key, now)
	s.Before = nil
	if err := sessionsTable.put(a.keys, tx, key, s); err != nil {
		return nil, err
	}
	shown := s.shown(owner, id, key)
	shown.Token = token
	return shown, a.record(tx, id, Event{Kind: EventConfirmed, Device: device})
}
