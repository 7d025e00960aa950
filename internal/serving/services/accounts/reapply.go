package accounts

import (
	"context"
	"errors"
	"slices"

	"mirnode/internal/serving/moderation/restore"
	"mirnode/store/kv"
)

// restoreKey is the key in the bucket meta with the ID of the last restore that ended all sessions.
var restoreKey = []byte("restore")

// errNothingToReapply rolls back a transaction that has changed nothing.
var errNothingToReapply = errors.New("the accounts agree with the journal")

// ReapplyRevocations removes from the accounts whatever Options.Revocations says was revoked or
// deleted, and returns how many things it changed. Once after each restore it also ends all
// sessions, log-in links and partners' codes. It sends no mail.
//
// It only takes access away, with two exceptions: it repeats the operator's resets, and an
// organisation that is left without an owner gets one.
//
// release is called with the ID of each organisation that ends, before that is stored.
func (a *Accounts) ReapplyRevocations(release func(organisation string) error) (changed int, _ error) {
	db, journalled := a.db.(journalledDB)
	if !journalled {
		return 0, nil
	}
	err := db.DB.Update(func(tx kv.Tx) error { // the journal has all of this already
		r := &reapplication{Accounts: a, tx: tx, journal: a.o.Revocations, release: release}
		// Organisations come before accounts, since the only owner of one cannot be removed.
		steps := []func() error{
			r.endLogIns, r.organisations, r.invitations, r.subjects, r.keyRequests, r.documents, r.reports, r.addresses,
		}
		for _, step := range steps {
			if err := step(); err != nil {
				return err
			}
		}
		if changed = r.changed; changed == 0 && !r.restored {
			return errNothingToReapply
		}
		return nil
	})
	if errors.Is(err, errNothingToReapply) {
		return 0, nil
	}
	return changed, err
}

// reapplication is one run of ReapplyRevocations.
type reapplication struct {
	*Accounts
	tx       kv.Tx
	journal  *restore.Journal
	release  func(organisation string) error
	changed  int
	restored bool
}

// endLogIns removes every token that a restored copy may have revived. That includes links and codes,
// which work only once.
func (r *reapplication) endLogIns() error {
	meta, restore := r.tx.Bucket(metaBucket), r.journal.LastRestore()
	if r.restored = restore != "" && restore != string(meta.Get(restoreKey)); !r.restored {
		return nil
	}
	for _, name := range []string{string(sessionsTable), string(linksTable), string(offersTable), string(offeredTable)} {
		if err := removeAll(r.tx, name, nil); err != nil {
			return err
		}
	}
	return meta.Put(restoreKey, []byte(restore))
}

// fix finds the documents of a table that are outdated, and then passes each to mend.
func fix[T any](r *reapplication, t table[T], outdated func([]byte, *T) bool, mend func([]byte, *T) error) error {
	found := map[string]*T{}
	err := t.each(r.keys, r.tx, nil, func(key []byte, value *T) error {
		if outdated(key, value) {
			found[string(key)] = value
		}
		return nil
	})
	for key, value := range found {
		r.changed++
		err = errors.Join(err, mend([]byte(key), value))
	}
	return err
}

func (r *reapplication) organisations() error {
	if !r.journal.Has(restore.Organisation, restore.Member, restore.Invitation, restore.Account) {
		return nil
	}
	return fix(r, organisationsTable, func(id []byte, o *organisation) bool {
		return slices.ContainsFunc(o.Members, func(m member) bool { return r.allowedRole(id, m) != m.Role }) ||
			slices.ContainsFunc(o.Invited, func(i invitedTo) bool { return r.journal.Ended(invitationKey(id, i.Expires)) })
	}, r.mendOrganisation)
}

// allowedRole returns the lower of a member's role and the one in the journal, or "" for a member
// who is gone.
func (r *reapplication) allowedRole(id []byte, m member) Role {
	recorded := r.journal.State(memberKey(id, m.Account))
	switch {
	case recorded == restore.Ended, r.journal.Ended(restore.Account.Key(string(m.Account))),
		r.journal.Ended(restore.Organisation.Key(string(id))):
		return ""
	case slices.Index(roles, Role(recorded)) > slices.Index(roles, m.Role):
		return Role(recorded)
	}
	return m.Role
}

func (r *reapplication) mendOrganisation(id []byte, o *organisation) (err error) {
	o.Members = slices.DeleteFunc(o.Members, func(m member) bool {
		gone := r.allowedRole(id, m) == ""
		if gone {
			err = errors.Join(err, r.leave(r.tx, m.Account, id))
		}
		return gone
	})
	for i, m := range o.Members {
		o.Members[i].Role = r.allowedRole(id, m)
	}
	o.Invited = slices.DeleteFunc(o.Invited, func(i invitedTo) bool {
		gone := r.journal.Ended(invitationKey(id, i.Expires))
		if gone {
			err = errors.Join(err, r.uninvite(r.tx, i.Email, id))
		}
		return gone
	})
	switch {
	case err != nil:
		return err
	case len(o.Members) == 0:
		return errors.Join(r.release(o.shown(id, "").ID), r.endOrganisation(r.tx, id, o))
	case !o.hasOtherOwner(nil):
		return r.findOwner(id, o)
	}
	return organisationsTable.put(r.keys, r.tx, id, o)
}

// findOwner stores an organisation whose owners are all gone. The members who were promoted after
// the copy was made become its owners. If the copy has none of them, an heir is chosen as when the
// operator deletes the only owner's account.
func (r *reapplication) findOwner(id []byte, o *organisation) error {
	for i, m := range o.Members {
		if Role(r.journal.State(memberKey(id, m.Account))) == RoleOwner {
			o.Members[i].Role = RoleOwner
		}
	}
	if o.hasOtherOwner(nil) {
		return organisationsTable.put(r.keys, r.tx, id, o)
	}
	r.o.Logger.Warn("the owners of an organisation joined after the restored copy was made, so another member is "+
		"now its owner", "organisation", o.shown(id, "").ID)
	if err := r.handOver(r.tx, id, o); err != nil {
		return err
	}
	heir := o.Members[slices.IndexFunc(o.Members, func(m member) bool { return m.Role == RoleOwner })]
	return r.journal.Record(context.Background(), restore.States{memberKey(id, heir.Account): string(RoleOwner)})
}

func (r *reapplication) invitations() error {
	if !r.journal.Has(restore.Invitation) {
		return nil
	}
	return fix(r, invitationsTable, func(_ []byte, i *invitation) bool {
		return i.Operator && r.journal.Ended(invitationKey(nil, i.Expires))
	}, func(key []byte, i *invitation) error {
		if i.Operator = false; len(i.Organisations) > 0 {
			return invitationsTable.put(r.keys, r.tx, key, i)
		}
		return invitationsTable.remove(r.tx, key)
	})
}

func (r *reapplication) subjects() error {
	if !r.journal.Has(restore.Subject) {
		return nil
	}
	state := func(key []byte) string { return r.journal.State(restore.Subject.Key(string(key))) }
	return fix(r, subjectsTable, func(key []byte, s *Subject) bool {
		narrowed := state(key) == subjectPrivate || state(key) == subjectSummary && !s.Summary
		return state(key) == restore.Ended || narrowed && s.Shared
	}, func(key []byte, s *Subject) error {
		if state(key) == restore.Ended {
			// After a crash, neither the shop nor the other node has been told. A second notice does no harm.
			told := r.announceEnd(r.tx, s, ending{})
			return errors.Join(told, r.unindexSubject(r.tx, s), subjectsTable.remove(r.tx, key))
		}
		if state(key) == subjectSummary {
			s.Summary = true
		} else {
			s.Shared = false
		}
		return subjectsTable.put(r.keys, r.tx, key, s)
	})
}

// reports gives each account the reports of lost passkeys that the journal has for it.
func (r *reapplication) reports() error {
	if !r.journal.Has(restore.PasskeyReports) {
		return nil
	}
	b := r.tx.Bucket([]byte(reportsTable))
	for _, id := range keysOf(r.tx.Bucket([]byte(accountsTable)), nil) {
		state := r.journal.State(restore.PasskeyReports.Key(string(id)))
		if state == "" {
			continue
		}
		var err error
		stored := []byte(restore.Ended)
		if sealed := b.Get(id); sealed != nil {
			if stored, err = r.keys.Open(sealed, reportsTable.bind(id)); err != nil {
				return err
			}
		}
		switch state {
		case string(stored):
			continue
		case restore.Ended:
			err = b.Delete(id)
		default:
			err = b.Put(id, r.keys.Seal([]byte(state), reportsTable.bind(id)))
		}
		if err != nil {
			return err
		}
		r.changed++
	}
	return nil
}

// documents removes the sessions, passkeys and accounts that have ended.
func (r *reapplication) documents() error {
	return errors.Join(
		r.removeEnded(string(sessionsTable), restore.Session, sessionsTable.remove),
		r.removeEnded(string(passkeysTable), restore.Passkey, passkeysTable.remove),
		r.removeEnded(string(accountsTable), restore.Account, r.remove))
}

func (r *reapplication) removeEnded(table string, kind restore.Kind, remove func(kv.Tx, []byte) error) error {
	if !r.journal.Has(kind) {
		return nil
	}
	for _, key := range keysOf(r.tx.Bucket([]byte(table)), nil) {
		if !r.journal.Ended(kind.Key(string(key))) {
			continue
		}
		r.changed++
		if err := remove(r.tx, key); err != nil {
			return err
		}
	}
	return nil
}
