package accounts

import (
	"bytes"
	"errors"
	"net/netip"
	"strings"
	"time"

	"mirnode/internal/base/refusal"
	"mirnode/store/kv"
)

// link is what is kept of a link, under its token's hash, until it has expired.
type link struct {
	Email   string    `json:"email"`             // where it was sent
	Account []byte    `json:"account,omitempty"` // empty: using it makes the account
	Session []byte    `json:"session,omitempty"` // the session that it confirms; empty: it opens one
	Browser []byte    `json:"browser"`           // hash of the nonce in the browser's cookie
	Device  []byte    `json:"device"`            // fingerprint
	Expires time.Time `json:"expires"`
	Used    bool      `json:"used,omitempty"`
	// Refused: it was used elsewhere, and its owner knows.
	Refused bool `json:"refused,omitempty"`
	// Offer is the key of the offer whose code came with the request, and may admit a customer.
	Offer []byte `json:"offer,omitempty"`
	// Invitation marks a link of InviteByLink, which is bound to no browser and only creates an account.
	Invitation bool `json:"invitation,omitzero"`
	// Reset marks a link of Reset, which is bound to no browser either.
	Reset bool `json:"reset,omitzero"`
}

// LinkRequest asks for a link.
type LinkRequest struct {
	Email  string // as it was typed
	Nonce  string // of the browser's cookie: see NewNonce
	Device Device
	// Requester is the network address of the client. Each has its own share of an address's links.
	Requester netip.Addr
	// Mark is what [Accounts.MarkBrowser] gave the browser when it last logged in. It may be empty.
	Mark string
	// Code is a shop's link code, which admits one customer under SignupInvited. It may be empty.
	Code string
	// Language is that of the email, such as "es". It is English if this is empty or has no translation.
	Language string
	// LinkOnly leaves the log-in code out of the email, because the person wants to do something that
	// a limited session may not.
	LinkOnly bool
}

// RequestLink has a link mailed to an address, if it may log in or sign up here. The answer is the
// same whether it may or not, and so is the time that it takes: all else happens afterwards. A refusal
// of kind TooMany means that too many links were requested for the address, with or without an account.
func (a *Accounts) RequestLink(r LinkRequest) error {
	if !a.SendsMail() {
		return errNoMail
	}
	email, err := parseAddress(r.Email)
	if err != nil {
		return err
	}
	if decode(r.Nonce, secretBytes) == nil {
		return refusal.New(refusal.Invalid, "allow cookies for this site", "the browser sent no nonce")
	}
	if err := a.spendLink(email, r); err != nil {
		return err
	}
	return a.queue.add(func() (*Mail, error) { return a.makeLink(email, r) })
}

// spendLink takes a link from the address's reserve if the browser has logged in before, and otherwise
// from the pool that everybody shares.
func (a *Accounts) spendLink(email string, r LinkRequest) error {
	if browser, known := a.markedBrowser(r.Mark, email); known && a.spendMail(email, reservePool, browser) == nil {
		return nil
	}
	return a.spendMail(email, publicPool, r.Requester.String())
}

// makeLink returns the mail with a link; nil if there is none to send.
func (a *Accounts) makeLink(email string, r LinkRequest) (*Mail, error) {
	var made *Mail
	err := a.db.Update(func(tx kv.Tx) error {
		id, owner, err := a.find(tx, email)
		if err != nil {
			return err
		}
		l := &link{Email: email, Account: id}
		if r.Code != "" {
			l.Offer = a.keys.offerKey(r.Code)
		}
		if owner != nil {
			l.Email = owner.Email // never to what was typed, which may only look like it
		} else if may, _, err := a.admit(tx, l); err != nil || !may {
			return err
		}
		made, err = a.newLink(tx, l, r)
		return err
	})
	return made, err
}

// RequestConfirmation mails a link that confirms a session, for sensitive actions. Confirmations have
// their own budget, which requests for log-in links do not touch.
func (a *Accounts) RequestConfirmation(s *Session, nonce string, d Device) error {
	if !a.SendsMail() {
		return errNoMail
	}
	if err := a.refuseObjected(s); err != nil {
		return err
	}
	if err := a.spendMail(s.Email, confirmationPool, s.ID); err != nil {
		return err
	}
	return a.queue.add(func() (made *Mail, err error) {
		err = a.db.Update(func(tx kv.Tx) error {
			l := &link{Email: s.Email, Account: s.account, Session: s.key}
			made, err = a.newLink(tx, l, LinkRequest{Nonce: nonce, Device: d})
			return err
		})
		return made, err
	})
}

func (a *Accounts) newLink(tx kv.Tx, l *link, r LinkRequest) (*Mail, error) {
	if err := a.forgetExpired(tx); err != nil {
		return nil, err
	}
	secret := random(secretBytes)
	l.Browser, l.Device = hashOf(decode(r.Nonce, secretBytes)), a.keys.fingerprint(r.Device)
	l.Expires = a.o.Now().UTC().Add(LinkLifetime)
	if err := linksTable.put(a.keys, tx, hashOf(secret), l); err != nil {
		return nil, err
	}
	if l.Session != nil || r.LinkOnly {
		return a.linkMail(l, encode(secret), "", r)
	}
	code, err := a.newCode(tx, hashOf(secret), l)
	if err != nil {
		return nil, err
	}
	return a.linkMail(l, encode(secret), code, r)
}

// forgetExpired removes old links once in LinkLifetime: it reads them all. Transactions come one at a
// time, and so guard a.swept.
func (a *Accounts) forgetExpired(tx kv.Tx) error {
	if a.o.Now().Sub(a.swept) < LinkLifetime {
		return nil
	}
	a.swept = a.o.Now()
	if err := a.forgetCodes(tx); err != nil {
		return err
	}
	return a.removeLinks(tx, func(l *link) bool { return !a.o.Now().Before(l.Expires) })
}

func (a *Accounts) removeLinks(tx kv.Tx, which func(*link) bool) error {
	var gone [][]byte
	err := linksTable.each(a.keys, tx, nil, func(key []byte, l *link) error {
		if which(l) {
			gone = append(gone, bytes.Clone(key))
		}
		return nil
	})
	for _, key := range gone {
		err = errors.Join(err, linksTable.remove(tx, key))
	}
	return errors.Join(err, a.forgetInvitations(tx))
}

var errSpent = refusal.New(refusal.NotFound, "ask for a new link",
	"this link has already been used, or is more than ten minutes old")

// UseLink logs in, signs up or confirms, by a link's token. A link that is used in another browser or
// on another device than it was asked for is spent: the account remembers it, and its owner is told.
func (a *Accounts) UseLink(token, nonce string, d Device) (*Session, error) {
	secret := decode(pastedToken(token), secretBytes)
	if secret == nil {
		return nil, refusal.New(refusal.Invalid, "copy the whole link from the email", "the link is incomplete")
	}
	var opened *Session
	var refused error // what happened to the link is kept also then
	err := a.db.Update(func(tx kv.Tx) error {
		l, err := linksTable.get(a.keys, tx, hashOf(secret))
		if err != nil {
			return err
		}
		if l != nil && l.Invitation {
			opened, err = a.useInvitationLink(tx, hashOf(secret), d)
			return err
		}
		if l == nil || !a.o.Now().Before(l.Expires) {
			refused = errSpent
			return nil
		}
		if l.Reset {
			opened, err = a.useResetLink(tx, l, d)
			return err
		}
		if why := a.elsewhere(l, nonce, d); why != "" {
			refused = refusal.New(refusal.Forbidden, "the link no longer works, so ask for a new one here",
				"this link belongs to %s",
				why)
			if !l.Refused {
				err = a.intercepted(tx, l, d, why)
			}
			l.Refused = true
		} else if l.Used {
			refused = errSpent
		} else {
			opened, err = a.useLink(tx, l, d)
		}
		if err != nil {
			return err
		}
		l.Used = true
		return linksTable.put(a.keys, tx, hashOf(secret), l)
	})
	return opened, errors.Join(refused, err)
}

// BelongsElsewhere reports whether [Accounts.UseLink] would refuse a link, and use it up, because
// another browser or device has asked for it. It changes nothing. The errors are those of the file.
func (a *Accounts) BelongsElsewhere(token, nonce string, d Device) (bool, error) {
	var l *link
	err := a.db.View(func(tx kv.Tx) (err error) {
		l, err = linksTable.get(a.keys, tx, hashOf(decode(pastedToken(token), secretBytes)))
		return err
	})
	if l == nil || err != nil {
		return false, err
	}
	return !l.Invitation && !l.Reset && a.o.Now().Before(l.Expires) && a.elsewhere(l, nonce, d) != "", nil
}

// pastedToken returns the token of a text that was copied from a mail: with the whole link around it,
// a stop behind it, or the 3D that some programs leave of the link's equals sign.
func pastedToken(text string) string {
	if _, token, ok := strings.Cut(text, "token="); ok {
		text = token
	}
	text = strings.Trim(text, " \r\n\t.,;>)")
	if len(text) > tokenChars {
		text = strings.TrimPrefix(text, "3D")
	}
	return text
}

// elsewhere names what the link was asked for with, if that is not what uses it.
func (a *Accounts) elsewhere(l *link, nonce string, d Device) string {
	switch {
	case !a.keys.isDevice(l.Device, d):
		return "another device"
	case !isSecret(l.Browser, decode(nonce, secretBytes)):
		return "another browser"
	}
	return ""
}

func (a *Accounts) useLink(tx kv.Tx, l *link, d Device) (*Session, error) {
	if l.Session != nil {
		return a.confirm(tx, l.Session, d.String(), proof{by: byLink})
	}
	return a.logIn(tx, l, d, byLink)
}

// logIn opens a session for a link's address, and creates its account if there is none.
func (a *Accounts) logIn(tx kv.Tx, l *link, d Device, by string) (*Session, error) {
	// Another link may have made the account meanwhile.
	id, owner, err := a.find(tx, l.Email)
	if err == nil && owner == nil {
		id, owner, err = a.join(tx, l)
		if err == nil {
			err = a.record(tx, id, Event{Kind: EventSignUp, Device: d.String()})
		}
	}
	if err != nil {
		return nil, err
	}
	return a.begin(tx, id, owner, d, proof{by: by})
}

// intercepted remembers that a link was used elsewhere, and alerts its owner. A link to sign up has no
// owner yet, so nothing was at risk.
func (a *Accounts) intercepted(tx kv.Tx, l *link, d Device, belongs string) error {
	if l.Account == nil {
		return nil
	}
	event := Event{Kind: EventIntercepted, Device: d.String(), Detail: "it belongs to " + belongs}
	if err := a.record(tx, l.Account, event); err != nil {
		return err
	}
	subject, text := a.interceptionAlert(d, belongs)
	return a.alert(tx, l.Account, subject, text)
}
