package accounts

import (
	"bytes"
	"crypto/subtle"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"time"

	"mirnode/internal/base/lazyregexp"
	"mirnode/internal/base/refusal"
	"mirnode/store/kv"
)

// A log-in email has a short code beside its link, because mail apps open links in a browser of
// their own. The code stands for the link: it works in the same browser, for as long, and using
// either uses up both. People can be talked into reading a code aloud, so the session that it opens
// is limited until a link or a passkey confirms it.

const (
	// maxGuesses is how many wrong codes an address allows within guessesPeriod, however many
	// emails are requested. A browser has only one valid code, so a guess wins once in codeValues.
	maxGuesses    = 5
	guessesPeriod = time.Hour
	codeValues    = 100_000_000
)

var codeForm = lazyregexp.New(`^[0-9]{8}$`)

// mailedCodes has the codes that were sent to one address. The budgets for email bound their number.
type mailedCodes struct {
	Waiting []mailedCode `json:"waiting"`
	Wrong   int          `json:"wrong"`
	Reset   time.Time    `json:"reset"` // when Wrong returns to zero
}

type mailedCode struct {
	Code    string    `json:"code"`    // sealed like all else; a hash would not hide eight digits
	Browser []byte    `json:"browser"` // hash of the nonce
	Link    []byte    `json:"link"`    // key in linksTable
	Expires time.Time `json:"expires"`
}

// expire drops the codes and the wrong attempts that no longer count.
func (m *mailedCodes) expire(now time.Time) {
	m.Waiting = slices.DeleteFunc(m.Waiting, func(c mailedCode) bool { return !now.Before(c.Expires) })
	if !now.Before(m.Reset) {
		m.Wrong = 0
	}
}

func (a *Accounts) codesOf(tx kv.Tx, address []byte) (*mailedCodes, error) {
	codes, err := codesTable.get(a.keys, tx, address)
	if codes == nil || err != nil {
		return new(mailedCodes), err
	}
	codes.expire(a.o.Now())
	return codes, nil
}

// newCode returns a code for the link under a key, which replaces the browser's earlier code. It
// returns "" if the address has no attempts left.
func (a *Accounts) newCode(tx kv.Tx, key []byte, l *link) (string, error) {
	address := a.keys.addressKey(l.Email)
	codes, err := a.codesOf(tx, address)
	if err != nil || codes.Wrong >= maxGuesses {
		return "", err
	}
	code := fmt.Sprintf("%08d", binary.BigEndian.Uint64(random(8))%codeValues)
	codes.Waiting = slices.DeleteFunc(codes.Waiting, func(c mailedCode) bool { return bytes.Equal(c.Browser, l.Browser) })
	codes.Waiting = append(codes.Waiting, mailedCode{Code: code, Browser: l.Browser, Link: key, Expires: l.Expires})
	return code, codesTable.put(a.keys, tx, address, codes)
}

// forgetCodes removes the documents in which nothing counts any more.
func (a *Accounts) forgetCodes(tx kv.Tx) error {
	for _, address := range keysOf(tx.Bucket([]byte(codesTable)), nil) {
		codes, err := a.codesOf(tx, address)
		if err == nil && len(codes.Waiting) == 0 && codes.Wrong == 0 {
			err = codesTable.remove(tx, address)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// errWrongCode does not give the cause, which would reveal whether the address can log in here.
var errWrongCode = refusal.New(refusal.NotFound,
	"use the code in the newest email; after five wrong codes, use the link or wait an hour",
	"this code is wrong, or no longer works")

// UseCode logs in or signs up with the code that [Accounts.RequestLink] has mailed to an address for
// the same nonce and device. The session is limited: see [Session.Limited]. A wrong code leaves the
// link intact. The error is a refusal of kind Invalid or NotFound if the code is not accepted.
func (a *Accounts) UseCode(email, typed, nonce string, d Device) (*Session, error) {
	email, err := parseAddress(email)
	if err != nil {
		return nil, err
	}
	code := normalCode(typed)
	if !codeForm.MatchString(code) {
		return nil, refusal.New(refusal.Invalid, "copy it from the email", "the code must have eight digits")
	}
	var opened *Session
	err = a.db.Update(func(tx kv.Tx) error {
		key, err := a.tryCode(tx, a.keys.addressKey(email), code, nonce)
		if key == nil || err != nil {
			return err
		}
		l, err := linksTable.get(a.keys, tx, key)
		if err != nil || l == nil || l.Used || a.elsewhere(l, nonce, d) != "" {
			return err
		}
		l.Used = true
		opened, err = a.logIn(tx, l, d, byCode)
		return errors.Join(err, linksTable.put(a.keys, tx, key, l))
	})
	switch {
	case err != nil:
		return nil, err
	case opened == nil:
		return nil, errWrongCode
	}
	return opened, nil
}

// tryCode returns the key of the link that a code stands for, or nil. It counts a wrong code only
// if the browser has one to guess.
func (a *Accounts) tryCode(tx kv.Tx, address []byte, code, nonce string) ([]byte, error) {
	codes, err := a.codesOf(tx, address)
	if err != nil {
		return nil, err
	}
	browser := decode(nonce, secretBytes)
	at := slices.IndexFunc(codes.Waiting, func(c mailedCode) bool { return isSecret(c.Browser, browser) })
	if at < 0 || codes.Wrong >= maxGuesses {
		return nil, nil
	}
	if subtle.ConstantTimeCompare([]byte(code), []byte(codes.Waiting[at].Code)) == 1 {
		return codes.Waiting[at].Link, nil
	}
	codes.Wrong++
	codes.Reset = a.o.Now().UTC().Add(guessesPeriod)
	return nil, codesTable.put(a.keys, tx, address, codes)
}

// ErrLimited is the refusal of an action that a limited session may not take.
var ErrLimited error = refusal.New(refusal.Unconfirmed, "confirm with a passkey, or with a link sent by email",
	"you logged in with a code, which only lets you see and share your history")

// Limited reports whether a code opened the session, and no link or passkey has confirmed it since.
// Such a session may see and share the person's history, but has no rights over organisations,
// issuers or credentials.
func (s *Session) Limited() bool { return s.ConfirmedBy == byCode }
