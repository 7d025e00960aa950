package accounts

import (
	"bytes"
	"errors"
	"slices"

	"mirnode/internal/base/refusal"
	"mirnode/store/kv"
)

const lastOwnerHint = "make another member an owner first, or delete the organisation"

var (
	errLastOwner = refusal.New(refusal.Forbidden, lastOwnerHint, "an organisation must have at least one owner")
	errNoMember  = refusal.New(refusal.NotFound, "GET /orgs/{orgId} lists them", "there is no such member")
)

// SetRole gives a member another role. A demotion raises a security alert for the member. Demoting
// an owner also alerts the other owners, and cancels the invitations that the owner sent.
func (a *Accounts) SetRole(s *Session, id, account string, role Role) error {
	if !slices.Contains(roles, role) {
		return refusal.New(refusal.Invalid, "name owner, admin or member", "there is no role %q", string(role))
	}
	if err := a.Confirmed(s); err != nil {
		return err
	}
	return a.changeMember(s, id, account, RoleOwner, func(tx kv.Tx, o *organisation, at int) error {
		if role != RoleOwner && !o.hasOtherOwner(o.Members[at].Account) {
			return errLastOwner
		}
		if role != RoleOwner {
			if err := a.cancelInvitationsBy(tx, readOrganisationID(id), o, o.Members[at]); err != nil {
				return err
			}
		}
		if err := a.alertDemotion(tx, s, id, o, o.Members[at], role); err != nil {
			return err
		}
		o.Members[at].Role = role
		return a.record(tx, o.Members[at].Account,
			Event{Kind: EventRole, Device: s.deviceFor(o.Members[at].Account), Detail: string(role) + " of " + o.Name})
	})
}

// RemoveMember removes a member, or lets the session's own account leave. Both need a confirmation.
// It cancels the invitations that the member sent, and raises the same alerts as a demotion by
// [Accounts.SetRole].
func (a *Accounts) RemoveMember(s *Session, id, account string) error {
	if err := a.Confirmed(s); err != nil {
		return err
	}
	need := RoleOwner
	if account == s.Account {
		need = RoleMember
	}
	return a.changeMember(s, id, account, need, func(tx kv.Tx, o *organisation, at int) error {
		gone := o.Members[at].Account
		if !o.hasOtherOwner(gone) {
			return errLastOwner
		}
		if err := a.alertDemotion(tx, s, id, o, o.Members[at], ""); err != nil {
			return err
		}
		raw := readOrganisationID(id)
		return errors.Join(a.dropMember(tx, raw, o, gone), a.leave(tx, gone, raw),
			a.record(tx, gone, Event{Kind: EventLeft, Device: s.deviceFor(gone), Detail: o.Name}))
	})
}

// dropMember takes an account out of an organisation, which the caller then stores. It cancels the
// invitations that could bring the person back: those that they sent, and any to their own address.
func (a *Accounts) dropMember(tx kv.Tx, id []byte, o *organisation, account []byte) error {
	at := o.member(account)
	if at < 0 {
		return nil
	}
	gone := o.Members[at]
	o.Members = slices.Delete(o.Members, at, at+1)
	person, err := accountsTable.get(a.keys, tx, account)
	if err == nil && person != nil {
		err = a.cancelInvitations(tx, id, o, sentTo(person.Email))
	}
	return errors.Join(err, a.cancelInvitationsBy(tx, id, o, gone))
}

// deviceFor names the session's device in an event of an account, if that is its own.
func (s *Session) deviceFor(account []byte) string {
	if bytes.Equal(account, s.account) {
		return s.Device
	}
	return ""
}

func (a *Accounts) changeMember(
	s *Session, id, account string, need Role, change func(tx kv.Tx, o *organisation, at int) error,
) error {
	return a.db.Update(func(tx kv.Tx) error {
		raw, o, err := a.organisationOf(tx, s, id, need)
		if err != nil {
			return err
		}
		who, err := readAccountID(account)
		if err != nil {
			return err
		}
		at := o.member(who)
		if at < 0 {
			return errNoMember
		}
		if err := change(tx, o, at); err != nil {
			return err
		}
		return organisationsTable.put(a.keys, tx, raw, o)
	})
}

// leaveAll removes an account from its organisations, unless one would have no owner then.
func (a *Accounts) leaveAll(tx kv.Tx, id []byte, owner *account) error {
	for _, raw := range owner.Organisations {
		o, err := organisationsTable.get(a.keys, tx, raw)
		if err != nil {
			return err
		}
		if o == nil {
			continue
		}
		if !o.hasOtherOwner(id) {
			return refuseOnlyOwner(o)
		}
		if err := a.dropMember(tx, raw, o, id); err != nil {
			return err
		}
		if err := organisationsTable.put(a.keys, tx, raw, o); err != nil {
			return err
		}
	}
	return nil
}

// MailManagers sends a security alert to each owner and admin of an organisation, if that exists.
// The alerts are stored when it returns, and are mailed afterwards.
func (a *Accounts) MailManagers(id, subject, text string) error {
	return a.mailMembers(id, urgent, Mail{Subject: subject, Text: text}, RoleOwner, RoleAdmin)
}

// MailNews is [Accounts.MailManagers] for news of routine work, which never delays a security alert.
func (a *Accounts) MailNews(id, subject, text string) error {
	return a.mailMembers(id, routine, Mail{Subject: subject, Text: text}, RoleOwner, RoleAdmin)
}

// MailOwners is [Accounts.MailManagers] for the owners alone.
func (a *Accounts) MailOwners(id, subject, text string) error {
	return a.mailMembers(id, urgent, Mail{Subject: subject, Text: text}, RoleOwner)
}

func (a *Accounts) mailMembers(id string, in lane, mail Mail, recipients ...Role) error {
	return a.db.Update(func(tx kv.Tx) error {
		o, err := organisationsTable.get(a.keys, tx, readOrganisationID(id))
		if o == nil || err != nil {
			return err
		}
		return a.alertRoles(tx, o, in, mail, recipients...)
	})
}

func (a *Accounts) alertRoles(tx kv.Tx, o *organisation, in lane, mail Mail, recipients ...Role) (err error) {
	for _, m := range o.Members {
		if slices.Contains(recipients, m.Role) {
			err = errors.Join(err, a.enqueue(tx, queue{string(m.Account), in}, mail))
		}
	}
	return err
}
