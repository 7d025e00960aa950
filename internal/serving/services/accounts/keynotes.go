package accounts

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/moderation/restore"
	"mirnode/store/kv"
)

// An organisation keeps a note on each signing key of its issuers: whose it is, and what they call it.
// A member's request for a new key is a note too. Notes belong to the organisation, so an issuer that
// leaves takes none with it, and a note ends with its owner's account.
//
// This package does not know which keys an issuer has, or who may change them. Its callers check that.

const (
	// MaxKeyLabel is the longest label of a signing key, in characters.
	MaxKeyLabel = 60
	// MaxKeyRequests is how many of a member's requests can wait in one organisation.
	MaxKeyRequests = 3
	// KeyRequestLifetime is how long a request waits for a decision.
	KeyRequestLifetime = 14 * 24 * time.Hour

	noteIDBytes = 8
)

// KeyNote is what an organisation knows about a signing key.
type KeyNote struct {
	Organisation string `json:"organisation"`
	Issuer       string `json:"issuer"`
	Fingerprint  string `json:"fingerprint"`
	Label        string `json:"label,omitempty"`
	Owner        string `json:"owner,omitempty"` // the ID of an account; "" for nobody
	// Session is the ID of the owner's session that added the key, and Device describes that session.
	// Both are "" if somebody else named the owner.
	Session string `json:"session,omitempty"`
	Device  string `json:"device,omitempty"`
	// Request is set until an admin has decided on the key.
	Request *KeyRequest `json:"request,omitempty"`
	History KeyHistory  `json:"history,omitzero"`

	// OwnerEmail is the owner's address. It is looked up when the note is read.
	OwnerEmail string `json:"-"`
	// OwnerLeft reports that the owner is no longer a member. Only [Accounts.KeyNotes] sets it.
	OwnerLeft bool `json:"-"`

	key []byte
}

// KeyRequest is a public key that a member wants an issuer to register.
type KeyRequest struct {
	Algorithm string    `json:"algorithm"`
	Public    []byte    `json:"public"`
	Time      time.Time `json:"time"`
}

func (n *KeyNote) expired(now time.Time) bool {
	return n.Request != nil && now.Sub(n.Request.Time) >= KeyRequestLifetime
}

// keyNoteAccess makes a request count as access, so that a restore cannot bring back one that was
// declined or cancelled.
func keyNoteAccess(key []byte, n *KeyNote, _ time.Time) restore.States {
	if n.Request == nil {
		return nil
	}
	return restore.States{restore.KeyRequest.Key(string(key)): restore.Active}
}

// notesIn returns all notes of an organisation, including expired requests.
func (a *Accounts) notesIn(tx kv.Tx, organisation []byte) (all []*KeyNote, _ error) {
	if organisation == nil {
		return nil, nil
	}
	err := keyNotesTable.each(a.keys, tx, organisation, func(key []byte, n *KeyNote) error {
		n.key = bytes.Clone(key)
		all = append(all, n)
		return nil
	})
	return all, err
}

func findNote(all []*KeyNote, issuer, fingerprint string) *KeyNote {
	for _, n := range all {
		if n.Issuer == issuer && n.Fingerprint == fingerprint {
			return n
		}
	}
	return nil
}

// ownedKey returns the key of a note in ownedKeysTable, or nil if the note has no owner.
func (n *KeyNote) ownedKey() []byte {
	owner, err := readAccountID(n.Owner)
	if err != nil {
		return nil
	}
	return slices.Concat(owner, n.key)
}

func (a *Accounts) putNote(tx kv.Tx, n *KeyNote) error {
	if n.key == nil {
		n.key = slices.Concat(readOrganisationID(n.Organisation), random(noteIDBytes))
	}
	if owned := n.ownedKey(); owned != nil {
		if err := ownedKeysTable.put(a.keys, tx, owned, &struct{}{}); err != nil {
			return err
		}
	}
	return keyNotesTable.put(a.keys, tx, n.key, n)
}

func removeNote(tx kv.Tx, n *KeyNote) error {
	if owned := n.ownedKey(); owned != nil {
		if err := ownedKeysTable.remove(tx, owned); err != nil {
			return err
		}
	}
	return keyNotesTable.remove(tx, n.key)
}

// removeNotes removes those of an organisation's notes for which gone is true, and returns the others.
func (a *Accounts) removeNotes(tx kv.Tx, organisation []byte, gone func(*KeyNote) bool) ([]*KeyNote, error) {
	all, err := a.notesIn(tx, organisation)
	all = slices.DeleteFunc(all, func(n *KeyNote) bool {
		if !gone(n) {
			return false
		}
		err = errors.Join(err, removeNote(tx, n))
		return true
	})
	return all, err
}

// removeOwnedNotes removes the notes on an account's keys, in every organisation that it was ever in.
func removeOwnedNotes(tx kv.Tx, account []byte) (err error) {
	for _, key := range keysOf(tx.Bucket([]byte(ownedKeysTable)), account) {
		err = errors.Join(err, keyNotesTable.remove(tx, key[accountBytes:]))
	}
	return err
}

// KeyNotes returns an organisation's notes on the keys of an issuer, without expired requests.
func (a *Accounts) KeyNotes(organisation, issuer string) (notes []KeyNote, _ error) {
	err := a.db.View(func(tx kv.Tx) error {
		id := readOrganisationID(organisation)
		isThis := func(other []byte) bool { return bytes.Equal(other, id) }
		all, err := a.notesIn(tx, id)
		if err != nil {
			return err
		}
		for _, n := range all {
			if n.Issuer != issuer || n.expired(a.o.Now()) {
				continue
			}
			if n.Owner != "" {
				_, owner, err := a.named(tx, n.Owner)
				if err != nil {
					return err
				}
				n.OwnerEmail = owner.Email
				n.OwnerLeft = !slices.ContainsFunc(owner.Organisations, isThis)
			}
			notes = append(notes, *n)
		}
		return nil
	})
	return notes, err
}

// OwnKeyNotes returns the notes on the keys that a session's account owns, in any organisation.
func (a *Accounts) OwnKeyNotes(s *Session) ([]KeyNote, error) { return a.KeyNotesOf(s.Account) }

// KeyNotesOf returns the notes on the keys that the account with an ID owns, in any organisation. The
// error is a refusal for a malformed ID.
func (a *Accounts) KeyNotesOf(account string) (notes []KeyNote, _ error) {
	id, err := readAccountID(account)
	if err != nil {
		return nil, err
	}
	err = a.db.View(func(tx kv.Tx) error {
		for _, key := range keysOf(tx.Bucket([]byte(ownedKeysTable)), id) {
			n, err := keyNotesTable.get(a.keys, tx, key[accountBytes:])
			if err != nil {
				return err
			}
			if n != nil {
				notes = append(notes, *n)
			}
		}
		return nil
	})
	return notes, err
}

// KeyChange is a change to a note. A nil field stays as it is.
type KeyChange struct {
	Label *string
	Owner *string // the ID of a member's account, or "" for nobody
}

// NoteKey changes or creates the note on a key. by is the session that asks, or nil for an API key. The
// error is a refusal for an invalid label, and for an owner who is not a member.
func (a *Accounts) NoteKey(by *Session, organisation, issuer, fingerprint string, change KeyChange) error {
	return a.db.Update(func(tx kv.Tx) error {
		id := readOrganisationID(organisation)
		o, err := organisationsTable.get(a.keys, tx, id)
		if err != nil || o == nil {
			return cmp.Or[error](err, errNoOrganisation)
		}
		all, err := a.notesIn(tx, id)
		if err != nil {
			return err
		}
		n := findNote(all, issuer, fingerprint)
		if n != nil {
			if err := removeNote(tx, n); err != nil {
				return err
			}
		}
		if n == nil || n.expired(a.o.Now()) {
			n = &KeyNote{Organisation: organisation, Issuer: issuer, Fingerprint: fingerprint}
		}
		if err := n.apply(change, by, o); err != nil {
			return err
		}
		return a.putNote(tx, n)
	})
}

func (n *KeyNote) apply(change KeyChange, by *Session, o *organisation) error {
	if change.Owner != nil && *change.Owner != n.Owner {
		if account, _ := readAccountID(*change.Owner); *change.Owner != "" && o.member(account) < 0 {
			return errNoMember
		}
		n.Owner, n.Session, n.Device = *change.Owner, "", ""
		if by != nil && by.Account == n.Owner {
			n.Session, n.Device = by.ID, by.Device
		}
	}
	if change.Label != nil {
		n.Label = strings.TrimSpace(*change.Label)
	}
	return checkName(n.Label, MaxKeyLabel)
}

// RequestKey stores a member's request, and mails the organisation's admins and owners about it. The
// session must have been confirmed lately. Repeating a request changes nothing. The error is a
// refusal for an invalid label, for one request too many, and for somebody else's key.
func (a *Accounts) RequestKey(s *Session, organisation, issuer, fingerprint, label string, key KeyRequest) error {
	if err := a.Confirmed(s); err != nil {
		return err
	}
	return a.db.Update(func(tx kv.Tx) error {
		id, o, err := a.organisationOf(tx, s, organisation, RoleMember)
		if err != nil {
			return err
		}
		key.Time = a.o.Now().UTC().Truncate(time.Millisecond)
		all, err := a.removeNotes(tx, id, func(n *KeyNote) bool {
			// A decided request for a key that the issuer lacks is left over from a restore.
			return n.expired(key.Time) || n.Request == nil && n.Issuer == issuer && n.Fingerprint == fingerprint
		})
		if err != nil {
			return err
		}
		if earlier := findNote(all, issuer, fingerprint); earlier != nil && earlier.Owner == s.Account {
			return nil
		} else if earlier != nil {
			return refusal.New(refusal.Invalid, "create a key of your own",
				"a colleague has already asked for this key")
		}
		waiting := slices.DeleteFunc(all, func(n *KeyNote) bool { return n.Request == nil || n.Owner != s.Account })
		if len(waiting) >= MaxKeyRequests {
			return refusal.New(refusal.Invalid, "withdraw one of them, or ask an admin to decide",
				"%d of your keys are already waiting for approval", len(waiting))
		}
		n := &KeyNote{Organisation: organisation, Issuer: issuer, Fingerprint: fingerprint, Request: &key}
		if err := n.apply(KeyChange{Label: &label, Owner: &s.Account}, s, o); err != nil {
			return err
		}
		subject, text := a.keyRequestMail(s, issuer)
		mail := Mail{Subject: subject, Text: text}
		return errors.Join(a.putNote(tx, n), a.alertRoles(tx, o, routine, mail, RoleOwner, RoleAdmin))
	})
}

// keyRequestMail leaves the fingerprint out, because the admin should get it from the key's holder.
func (a *Accounts) keyRequestMail(s *Session, issuer string) (subject, text string) {
	return "A signing key is waiting for your approval at " + a.host(),
		fmt.Sprintf(`%s has created a signing key in %s,
and asks you to approve it. Once you do, the key can sign in your team's name.

Ask them for the key's fingerprint in person or by phone, and compare it with
the one in the portal before you approve:

%s/portal/keys?issuer=%s

The request expires in %d days.
`, asciiDomain(s.Email), s.Device, a.o.URL, issuer, KeyRequestLifetime/(24*time.Hour))
}

// CloseKeyRequest ends a request. The note on an approved key stays, and any other is removed. The
// key's owner gets a mail, unless by is their own session or they hear of every new key anyway. by is nil
// for an API key. A request that has ended already is no error.
func (a *Accounts) CloseKeyRequest(by *Session, organisation, issuer, fingerprint string, approved bool) error {
	return a.db.Update(func(tx kv.Tx) error {
		all, err := a.notesIn(tx, readOrganisationID(organisation))
		n := findNote(all, issuer, fingerprint)
		if err != nil || n == nil || n.Request == nil {
			return err
		}
		outcome, advice := "declined", "Ask an admin of your team if you do not know why."
		if n.Request = nil; approved {
			outcome, advice = "approved", "You can now sign with it, in the browser where you created it."
			err = a.putNote(tx, n)
		} else {
			err = removeNote(tx, n)
		}
		if err != nil || by != nil && by.Account == n.Owner {
			return err
		}
		holder := n.ownedKey()[:accountBytes]
		o, err := organisationsTable.get(a.keys, tx, readOrganisationID(organisation))
		if o == nil || err != nil {
			return err
		}
		if at := o.member(holder); approved && at >= 0 && o.Members[at].Role != RoleMember {
			return nil
		}
		admin := "An admin"
		if by != nil {
			admin = asciiDomain(by.Email)
		}
		return a.enqueue(tx, queue{string(holder), routine}, Mail{
			Subject: "Your signing key was " + outcome + " at " + a.host(),
			Text: fmt.Sprintf("%s has %s your signing key %.8s.\n%s\n\n%s/portal/keys?issuer=%s\n",
				admin, outcome, fingerprint, advice, a.o.URL, issuer),
		})
	})
}

// keyRequests closes the requests that the journal says have ended. It keeps their notes, because an
// approved key usually returns with the log.
func (r *reapplication) keyRequests() error {
	if !r.journal.Has(restore.KeyRequest) {
		return nil
	}
	return fix(r, keyNotesTable, func(key []byte, n *KeyNote) bool {
		return n.Request != nil && r.journal.Ended(restore.KeyRequest.Key(string(key)))
	}, func(key []byte, n *KeyNote) error {
		n.Request = nil
		return keyNotesTable.put(r.keys, r.tx, key, n)
	})
}
