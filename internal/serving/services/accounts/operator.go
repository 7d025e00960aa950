package accounts

import (
	"bytes"
	"encoding/hex"
	"errors"
	"strings"
	"time"

	"mirnode/internal/base/refusal"
	"mirnode/store/kv"
)

// Summary is an account as the node's operator sees it.
type Summary struct {
	ID       string
	Email    string
	Created  time.Time
	Sessions int
	Passkeys int
}

// List returns accounts in the order of their IDs, from the one behind after on, and at most limit.
func (a *Accounts) List(after string, limit int) (all []Summary, _ error) {
	err := a.db.View(func(tx kv.Tx) error {
		from, err := readAccountID(after)
		if err != nil && after != "" {
			return err
		}
		c := tx.Bucket([]byte(accountsTable)).Cursor()
		for key, sealed := c.Seek(from); key != nil && len(all) < limit; key, sealed = c.Next() {
			if bytes.Equal(key, from) {
				continue
			}
			owner, err := accountsTable.open(a.keys, key, sealed)
			if err != nil {
				return err
			}
			all = append(all, a.summary(tx, bytes.Clone(key), owner))
		}
		return nil
	})
	return all, err
}

func (a *Accounts) summary(tx kv.Tx, id []byte, owner *account) Summary {
	return Summary{
		ID: accountID(id), Email: owner.Email, Created: owner.Created,
		Sessions: len(keysOf(tx.Bucket([]byte(sessionsTable)), id)),
		Passkeys: len(keysOf(tx.Bucket([]byte(passkeysTable)), id)),
	}
}

// Find returns the account of an ID or an e-mail address.
func (a *Accounts) Find(name string) (found *Summary, _ error) {
	err := a.db.View(func(tx kv.Tx) error {
		id, owner, err := a.named(tx, name)
		if err == nil {
			summary := a.summary(tx, id, owner)
			found = &summary
		}
		return err
	})
	return found, err
}

func (a *Accounts) named(tx kv.Tx, name string) (id []byte, owner *account, err error) {
	if strings.Contains(name, "@") {
		id, owner, err = a.find(tx, strings.TrimSpace(name))
	} else if id, err = readAccountID(name); err == nil {
		owner, err = accountsTable.get(a.keys, tx, id)
	}
	if err == nil && owner == nil {
		const hint = "`mir admin account list` shows the accounts, and `mir admin account invitations` " +
			"shows who has not signed up yet"
		err = refusal.New(refusal.NotFound, hint, "there is no account %s", name)
	}
	return id, owner, err
}

func readAccountID(name string) ([]byte, error) {
	text, ok := strings.CutPrefix(name, accountPrefix)
	id, err := hex.DecodeString(text)
	if !ok || err != nil || len(id) != accountBytes {
		return nil, refusal.New(refusal.Invalid, "give an account ID (acc_ and 32 hex digits) or an email address",
			"%q is neither an account ID nor an email address", name)
	}
	return id, nil
}

// Remove deletes the account of an ID or an e-mail address, and returns its ID. Where it is the only owner
// of an organisation, the first admin, or else the first member, becomes owner. Organisations without
// another member end: the caller releases their issuers.
func (a *Accounts) Remove(name string) (removed string, ended []string, _ error) {
	err := a.updateLinks(func(tx kv.Tx) error {
		id, owner, err := a.named(tx, name)
		if err != nil {
			return err
		}
		for _, raw := range owner.Organisations {
			o, err := organisationsTable.get(a.keys, tx, raw)
			switch {
			case err != nil || o == nil || o.hasOtherOwner(id):
			case len(o.Members) == 1:
				ended, err = append(ended, o.shown(raw, "").ID), a.endOrganisation(tx, raw, o)
			default:
				heir := o.heir().Account
				err = errors.Join(a.handOver(tx, raw, o), a.alertNewOwner(tx, raw, o, heir))
			}
			if err != nil {
				return err
			}
		}
		removed = accountID(id)
		return a.removeAndAlert(tx, id)
	})
	return removed, ended, err
}

// heir returns the first admin, or else the first member who is not an owner.
func (o *organisation) heir() *member {
	var heir *member
	for i := range o.Members {
		if m := &o.Members[i]; m.Role != RoleOwner && (heir == nil || m.Role == RoleAdmin && heir.Role != RoleAdmin) {
			heir = m
		}
	}
	return heir
}

// handOver gives an organisation with one owner a second one.
func (a *Accounts) handOver(tx kv.Tx, id []byte, o *organisation) error {
	heir := o.heir()
	heir.Role = RoleOwner
	return errors.Join(organisationsTable.put(a.keys, tx, id, o),
		a.record(tx, heir.Account, Event{Kind: EventRole, Device: byOperator, Detail: "owner of " + o.Name}))
}

// LogOut ends all sessions of the account of an ID or an e-mail address.
func (a *Accounts) LogOut(name string) error {
	return a.db.Update(func(tx kv.Tx) error {
		id, _, err := a.named(tx, name)
		if err != nil {
			return err
		}
		return a.end(tx, &Session{account: id, Device: byOperator}, keysOf(tx.Bucket([]byte(sessionsTable)), id))
	})
}

// byOperator stands in place of a device in the events that the operator causes.
const byOperator = "the operator"
