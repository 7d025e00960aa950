package accounts

import (
	"bytes"
	"cmp"
	"encoding/hex"
	"slices"
	"strings"
	"time"

	"mirnode/internal/base/refusal"
	"mirnode/store/kv"
)

const (
	// noteEvery is how exact a session's last use is kept: each note is a write.
	noteEvery = time.Hour
	// rotateEvery is how long a session keeps its token.
	rotateEvery = 24 * time.Hour
	// rotationGrace is how long the token before is good after a rotation, for requests in flight.
	rotationGrace = time.Minute
)

// session is what is kept of a session, under its account's ID and its own.
type session struct {
	Secret  []byte    `json:"secret"` // its hash
	Before  []byte    `json:"before,omitempty"`
	Rotated time.Time `json:"rotated"`
	Created time.Time `json:"created"`
	Used    time.Time `json:"used"`
	Fresh   time.Time `json:"fresh"` // when its owner last logged in or confirmed
	By      string    `json:"by"`    // how: byLink, byCode, byPasskey or byReset
	Device  string    `json:"device"`
	Scopes  []Scope   `json:"scopes,omitempty"` // of a program
	// Upgraded is when a link or a passkey first confirmed a session that a code had opened.
	Upgraded time.Time `json:"upgraded,omitzero"`
	// Passkey is the ID of the passkey that last opened or confirmed the session.
	Passkey string `json:"passkey,omitempty"`
	Origin  origin `json:"origin,omitzero"`
	// Founded says when the session has created issuers, by their IDs.
	Founded map[string]time.Time `json:"founded,omitempty"`
}

// Session is a session as its owner sees it.
type Session struct {
	ID        string
	Account   string
	Email     string
	Device    string // as in "Firefox on Windows"
	Created   time.Time
	Used      time.Time // to the hour
	Confirmed time.Time // when its owner last logged in or confirmed with it
	// ConfirmedBy is how: "link", "code", "passkey" or "reset".
	ConfirmedBy string
	Expires     time.Time // unless it is used
	Current     bool      // it is the one that asks
	Scopes      []Scope   // of a program; none: a browser's, which may do all
	// Token is set when the session has a new one, which its cookie must get.
	Token string

	account, key []byte
	upgraded     time.Time
	origin       origin
	founded      map[string]time.Time
}

// began returns since when the session has had more rights than a code gives.
func (s *Session) began() time.Time { return cmp.Or(s.upgraded, s.Created) }

func (s *session) expires() time.Time {
	return slices.MinFunc([]time.Time{s.Used.Add(IdleLifetime), s.Created.Add(SessionLifetime)}, time.Time.Compare)
}

func (s *session) shown(owner *account, account, key []byte) *Session {
	return &Session{
		ID: hex.EncodeToString(key[len(account):]), Account: accountID(account), Email: owner.Email, Device: s.Device,
		Created: s.Created, Used: s.Used, Confirmed: s.Fresh, ConfirmedBy: s.By, Scopes: s.Scopes,
		Expires: s.expires(), account: account, key: key, upgraded: s.Upgraded, origin: s.Origin,
		founded: s.Founded,
	}
}

// rotate gives the session a new secret, and returns its token.
func (s *session) rotate(key []byte, now time.Time) string {
	secret := random(secretBytes)
	s.Before, s.Secret, s.Rotated = s.Secret, hashOf(secret), now
	return encode(slices.Concat(key, secret))
}

// begin opens a session for an account, and removes those that have ended.
func (a *Accounts) begin(tx kv.Tx, id []byte, owner *account, d Device, p proof) (*Session, error) {
	now := a.o.Now().UTC()
	if err := a.makeRoomForSession(tx, id, now); err != nil {
		return nil, err
	}
	key := slices.Concat(id, random(sessionBytes))
	s := &session{
		Created: now, Used: now, Fresh: now, By: p.by, Device: d.String(), Passkey: p.passkey, Origin: p.origin,
	}
	token := s.rotate(key, now)
	if err := sessionsTable.put(a.keys, tx, key, s); err != nil {
		return nil, err
	}
	shown := s.shown(owner, id, key)
	shown.Token = token
	return shown, a.record(tx, id, Event{Kind: EventLogIn, Device: d.String()})
}

// changeSession changes what is stored of a session, without confirming it.
func (a *Accounts) changeSession(s *Session, change func(*session)) error {
	return a.db.Update(func(tx kv.Tx) error {
		stored, err := sessionsTable.get(a.keys, tx, s.key)
		if stored == nil || err != nil {
			return cmp.Or[error](err, errNoSession)
		}
		change(stored)
		return sessionsTable.put(a.keys, tx, s.key, stored)
	})
}

// maxSessions bounds the sessions of an account, since no storage budget may refuse a log-in.
const maxSessions = 100

// makeRoomForSession removes an account's expired sessions, and those that were used longest ago if the
// account has too many.
func (a *Accounts) makeRoomForSession(tx kv.Tx, id []byte, now time.Time) error {
	var all []held
	err := sessionsTable.each(a.keys, tx, id, func(key []byte, s *session) error {
		all = append(all, held{session: s, key: bytes.Clone(key)})
		return nil
	})
	if err != nil {
		return err
	}
	slices.SortFunc(all, func(a, b held) int { return b.Used.Compare(a.Used) })
	kept := 0
	for _, s := range all {
		if now.Before(s.expires()) && kept < maxSessions-1 {
			kept++
		} else if err := sessionsTable.remove(tx, s.key); err != nil {
			return err
		}
	}
	return nil
}

var errNoSession = refusal.New(refusal.Unauthenticated, "log in", "there is no session, or it has ended")

// held is a session that a token opened.
type held struct {
	*session
	id, key []byte
	owner   *account
}

func (s *session) isOpenedBy(secret []byte, now time.Time) bool {
	return isSecret(s.Secret, secret) || now.Sub(s.Rotated) < rotationGrace && isSecret(s.Before, secret)
}

// open returns the session of a token. A token that was replaced is good for requests in flight.
func (a *Accounts) open(tx kv.Tx, token string) (*held, error) {
	text, byProgram := strings.CutPrefix(token, clientPrefix)
	raw := decode(text, accountBytes+sessionBytes+secretBytes)
	if raw == nil {
		return nil, errNoSession
	}
	key, secret := raw[:accountBytes+sessionBytes], raw[accountBytes+sessionBytes:]
	s, err := sessionsTable.get(a.keys, tx, key)
	if err != nil {
		return nil, err
	}
	if s == nil || !a.o.Now().Before(s.expires()) || byProgram != (s.Scopes != nil) ||
		!s.isOpenedBy(secret, a.o.Now()) {
		return nil, errNoSession
	}
	owner, err := accountsTable.get(a.keys, tx, key[:accountBytes])
	if err == nil && owner == nil {
		err = errNoSession
	}
	return &held{s, key[:accountBytes], key, owner}, err
}

// PeekSession returns the session of a token without counting that as a use, so it writes nothing and
// does not prolong the session. The error is a refusal of kind Unauthenticated if the token opens none.
func (a *Accounts) PeekSession(token string) (shown *Session, _ error) {
	err := a.db.View(func(tx kv.Tx) error {
		h, err := a.open(tx, token)
		if err == nil {
			shown = h.shown(h.owner, h.id, h.key)
		}
		return err
	})
	return shown, err
}

// Session returns the session of a token. It notes the use, and rotates the token of a browser once a
// day: [Session.Token] is set then.
func (a *Accounts) Session(token string) (*Session, error) {
	shown, err := a.PeekSession(token)
	if err != nil || a.o.Now().Sub(shown.Used) < noteEvery {
		return shown, err
	}
	err = a.db.Update(func(tx kv.Tx) error {
		h, err := a.open(tx, token)
		if err != nil {
			return err
		}
		now, fresh := a.o.Now().UTC(), ""
		if h.Used = now; h.Scopes == nil && now.Sub(h.Rotated) >= rotateEvery {
			fresh = h.rotate(h.key, now)
		}
		shown = h.shown(h.owner, h.id, h.key)
		shown.Token = fresh
		return sessionsTable.put(a.keys, tx, h.key, h.session)
	})
	return shown, err
}

// Sessions returns all sessions of the account that a session belongs to, those used last first.
func (a *Accounts) Sessions(current *Session) (all []Session, _ error) {
	err := a.db.View(func(tx kv.Tx) error {
		owner, err := accountsTable.get(a.keys, tx, current.account)
		if err != nil {
			return err
		}
		return sessionsTable.each(a.keys, tx, current.account, func(key []byte, s *session) error {
			if a.o.Now().Before(s.expires()) {
				shown := s.shown(owner, current.account, bytes.Clone(key))
				shown.Current = bytes.Equal(key, current.key)
				all = append(all, *shown)
			}
			return nil
		})
	})
	slices.SortStableFunc(all, func(a, b Session) int { return b.Used.Compare(a.Used) })
	return all, err
}

// EndSession ends a session of the account that current belongs to, which may be current itself.
func (a *Accounts) EndSession(current *Session, id string) error {
	if id != current.ID {
		if err := a.refuseBarred(current); err != nil {
			return err
		}
	}
	return a.db.Update(func(tx kv.Tx) error {
		raw, err := hex.DecodeString(id)
		key := slices.Concat(current.account, raw)
		if err != nil || len(raw) != sessionBytes || tx.Bucket([]byte(sessionsTable)).Get(key) == nil {
			return refusal.New(refusal.NotFound, "it may already have ended; check the list again",
				"there is no such session")
		}
		return a.end(tx, current, [][]byte{key})
	})
}

// EndLostSessions ends those of the account's sessions whose IDs are given, and returns their IDs. It
// ignores IDs of sessions that have ended already. It also records the loss among the account's events,
// and ends any log-in links that are waiting, since the lost device may have asked for one.
func (a *Accounts) EndLostSessions(current *Session, ids []string) (ended []string, _ error) {
	if err := a.refuseBarred(current); err != nil {
		return nil, err
	}
	err := a.db.Update(func(tx kv.Tx) error {
		var keys [][]byte
		ended = nil
		for _, key := range keysOf(tx.Bucket([]byte(sessionsTable)), current.account) {
			if id := hex.EncodeToString(key[accountBytes:]); slices.Contains(ids, id) {
				keys, ended = append(keys, key), append(ended, id)
			}
		}
		mailed := func(l *link) bool { return !l.Reset && bytes.Equal(l.Account, current.account) }
		if err := a.removeLinks(tx, mailed); err != nil {
			return err
		}
		if err := a.end(tx, current, keys); err != nil {
			return err
		}
		return a.record(tx, current.account, Event{Kind: EventDeviceLost, Device: current.Device})
	})
	return ended, err
}

// EndReplaced ends the session of a token that a browser gives up for the session s. It does nothing
// if the token opens no session, or opens s itself.
func (a *Accounts) EndReplaced(token string, s *Session) error {
	old, err := a.Session(token)
	if err != nil || old.ID == s.ID {
		return nil //nolint:nilerr // there was none, or it goes on
	}
	return a.EndSession(old, old.ID)
}

// EndAllSessions logs the account out everywhere.
func (a *Accounts) EndAllSessions(current *Session) error {
	if err := a.refuseBarred(current); err != nil {
		return err
	}
	return a.db.Update(func(tx kv.Tx) error {
		return a.end(tx, current, keysOf(tx.Bucket([]byte(sessionsTable)), current.account))
	})
}

func (a *Accounts) end(tx kv.Tx, by *Session, keys [][]byte) error {
	for _, key := range keys {
		s, err := sessionsTable.get(a.keys, tx, key)
		if err != nil || s == nil {
			return err
		}
		if err := sessionsTable.remove(tx, key); err != nil {
			return err
		}
		if err := a.record(tx, by.account, Event{Kind: EventSessionEnded, Device: by.Device,
			Detail: s.Device}); err != nil {
			return err
		}
	}
	return nil
}
