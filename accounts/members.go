package accounts

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"time"

	"mirnode/store/kv"
)

var (
	errLastOwner = refuse(Forbidden, "make another member an owner first, or delete the organisation",
		"an organisation keeps at least one owner")
	errNoMember = refuse(NotFound, "GET /orgs/{orgId} lists them", "there is no such member")
)

// invitation returns the place of an address's invitation, -1 if it has none that is good.
func (o *organisation) invitation(k *keys, email string, now time.Time) int {
	key := k.addressKey(email)
	return slices.IndexFunc(o.Invited, func(i invitedTo) bool { return now.Before(i.Expires) && bytes.Equal(k.addressKey(i.Email), key) })
}

// InviteMember lets a person into an organisation within InvitationLifetime, and mails that to the address.
// The person may make an account for it, unless the node's sign-up is closed. A second invitation
// replaces the first.
func (a *Accounts) InviteMember(s *Session, id, email string, role Role) error {
	email, err := parseAddress(email)
	if err != nil {
		return err
	}
	if !slices.Contains(roles, role) {
		return refuse(Invalid, "name owner, admin or member", "there is no role %q", string(role))
	}
	if err := a.Confirmed(s); err != nil {
		return err
	}
	// Apart from links, or invitations would keep the person from logging in.
	if !a.mails.allow(append(a.keys.addressKey(email), "invited"...), a.o.Now()) {
		return &Refusal{Kind: TooMany, Message: "several invitations were mailed to this address already",
			RetryAfter: linksPeriod}
	}
	var name string
	err = a.db.Update(func(tx kv.Tx) error {
		raw, o, err := a.organisationOf(tx, s, id, RoleOwner)
		if err != nil {
			return err
		}
		known, _, err := a.find(tx, email)
		if err != nil {
			return err
		}
		if o.member(known) >= 0 {
			return refuse(Invalid, "change the role there", "this person is a member already")
		}
		now := a.o.Now().UTC()
		o.Invited = slices.DeleteFunc(o.Invited, func(i invitedTo) bool { return !now.Before(i.Expires) })
		if at := o.invitation(a.keys, email, now); at >= 0 {
			o.Invited = slices.Delete(o.Invited, at, at+1)
		}
		if len(o.Members)+len(o.Invited) >= MaxMembers {
			return refuse(Invalid, "remove somebody first", "an organisation has at most %d members", MaxMembers)
		}
		name = o.Name
		o.Invited = append(o.Invited, invitedTo{email, role, now.Add(InvitationLifetime)})
		return errors.Join(a.invite(tx, email, raw), organisationsTable.put(a.keys, tx, raw, o))
	})
	if err != nil {
		return err
	}
	return a.queue.add(func() (*Mail, error) { return a.invitationMail(email, name), nil })
}

// invite notes in an address's invitation that it is invited to an organisation; nil: to the node alone.
func (a *Accounts) invite(tx kv.Tx, email string, organisation []byte) error {
	key := a.keys.addressKey(email)
	i, err := invitationsTable.get(a.keys, tx, key)
	if err != nil {
		return err
	}
	if i == nil {
		i = &invitation{Email: email}
	}
	i.Expires = a.o.Now().UTC().Add(InvitationLifetime)
	i.Operator = i.Operator || organisation == nil
	if organisation != nil && !slices.ContainsFunc(i.Organisations, func(o []byte) bool { return bytes.Equal(o, organisation) }) {
		i.Organisations = append(i.Organisations, organisation)
		i.Organisations = i.Organisations[max(0, len(i.Organisations)-MaxOrganisations):]
	}
	return invitationsTable.put(a.keys, tx, key, i)
}

// uninvite removes an organisation from an address's invitation.
func (a *Accounts) uninvite(tx kv.Tx, email string, organisation []byte) error {
	key := a.keys.addressKey(email)
	i, err := invitationsTable.get(a.keys, tx, key)
	if err != nil || i == nil {
		return err
	}
	i.Organisations = slices.DeleteFunc(i.Organisations, func(o []byte) bool { return bytes.Equal(o, organisation) })
	if len(i.Organisations) == 0 && !i.Operator {
		return invitationsTable.remove(tx, key)
	}
	return invitationsTable.put(a.keys, tx, key, i)
}

func (a *Accounts) invitationMail(to, organisation string) *Mail {
	return &Mail{
		To:      to,
		Subject: "An invitation at " + a.host(),
		Text: fmt.Sprintf(`You are invited to the organisation “%s” at %s.

Log in with this address, and accept or decline there within %d days:

%s/account

If you do not know the organisation, do nothing.
`, organisation, a.host(), InvitationLifetime/(24*time.Hour), a.o.URL),
	}
}

// Uninvite takes an invitation back.
func (a *Accounts) Uninvite(s *Session, id, email string) error {
	return a.db.Update(func(tx kv.Tx) error {
		raw, o, err := a.organisationOf(tx, s, id, RoleOwner)
		if err != nil {
			return err
		}
		at := o.invitation(a.keys, email, a.o.Now())
		if at < 0 {
			return refuse(NotFound, "GET /orgs/{orgId} lists the invitations", "this address is not invited")
		}
		o.Invited = slices.Delete(o.Invited, at, at+1)
		return errors.Join(a.uninvite(tx, email, raw), organisationsTable.put(a.keys, tx, raw, o))
	})
}

// AnswerInvitation accepts the invitation of a session's account to an organisation, or declines it.
func (a *Accounts) AnswerInvitation(s *Session, id string, accept bool) error {
	return a.db.Update(func(tx kv.Tx) error {
		raw, now := readOrganisationID(id), a.o.Now().UTC()
		o, err := organisationsTable.get(a.keys, tx, raw)
		if err != nil {
			return err
		}
		at := -1
		if o != nil {
			at = o.invitation(a.keys, s.Email, now)
		}
		if at < 0 && accept && o != nil && o.role(s.account) != "" {
			return nil // it was accepted a moment ago
		}
		if at < 0 {
			return refuse(NotFound, "GET /orgs lists your invitations", "you are not invited to such an organisation")
		}
		role := o.Invited[at].Role
		o.Invited = slices.Delete(o.Invited, at, at+1)
		if accept && o.member(s.account) < 0 {
			o.Members = append(o.Members, member{s.account, role, now})
			err = errors.Join(a.enter(tx, s.account, raw),
				a.record(tx, s.account, Event{Kind: EventJoined, Device: s.Device, Detail: o.Name}))
		}
		return errors.Join(err, a.uninvite(tx, s.Email, raw), organisationsTable.put(a.keys, tx, raw, o))
	})
}

// SetRole gives a member another role.
func (a *Accounts) SetRole(s *Session, id, account string, role Role) error {
	if !slices.Contains(roles, role) {
		return refuse(Invalid, "name owner, admin or member", "there is no role %q", string(role))
	}
	if err := a.Confirmed(s); err != nil {
		return err
	}
	return a.changeMember(s, id, account, RoleOwner, func(tx kv.Tx, o *organisation, at int) error {
		if role != RoleOwner && !o.hasOtherOwner(o.Members[at].Account) {
			return errLastOwner
		}
		o.Members[at].Role = role
		return a.record(tx, o.Members[at].Account,
			Event{Kind: EventRole, Device: s.deviceFor(o.Members[at].Account), Detail: string(role) + " of " + o.Name})
	})
}

// RemoveMember removes a member, or lets the session's own account leave.
func (a *Accounts) RemoveMember(s *Session, id, account string) error {
	need := RoleOwner
	if account == s.Account {
		need = RoleMember
	} else if err := a.Confirmed(s); err != nil {
		return err
	}
	return a.changeMember(s, id, account, need, func(tx kv.Tx, o *organisation, at int) error {
		gone := o.Members[at].Account
		if !o.hasOtherOwner(gone) {
			return errLastOwner
		}
		o.Members = slices.Delete(o.Members, at, at+1)
		return errors.Join(a.leave(tx, gone, readOrganisationID(id)),
			a.record(tx, gone, Event{Kind: EventLeft, Device: s.deviceFor(gone), Detail: o.Name}))
	})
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
			return refuse(Forbidden, errLastOwner.Hint, "the account is the only owner of the organisation %s", o.Name)
		}
		o.Members = slices.DeleteFunc(o.Members, func(m member) bool { return bytes.Equal(m.Account, id) })
		if err := organisationsTable.put(a.keys, tx, raw, o); err != nil {
			return err
		}
	}
	return nil
}

// forgetInvitations removes those that were not answered in time, with their addresses.
func (a *Accounts) forgetInvitations(tx kv.Tx) error {
	var late [][]byte
	err := invitationsTable.each(a.keys, tx, nil, func(key []byte, i *invitation) error {
		if !a.o.Now().Before(i.Expires) {
			late = append(late, bytes.Clone(key))
		}
		return nil
	})
	for _, key := range late {
		err = errors.Join(err, a.forgetInvitation(tx, key))
	}
	return err
}

// forgetInvitation removes all invitations of an address, by its keyed hash.
func (a *Accounts) forgetInvitation(tx kv.Tx, address []byte) error {
	i, err := invitationsTable.get(a.keys, tx, address)
	if err != nil || i == nil {
		return err
	}
	for _, raw := range i.Organisations {
		o, err := organisationsTable.get(a.keys, tx, raw)
		if err != nil {
			return err
		}
		if o == nil {
			continue
		}
		o.Invited = slices.DeleteFunc(o.Invited, func(i invitedTo) bool { return bytes.Equal(a.keys.addressKey(i.Email), address) })
		if err := organisationsTable.put(a.keys, tx, raw, o); err != nil {
			return err
		}
	}
	return invitationsTable.remove(tx, address)
}

// MailManagers sends a security alert to each owner and admin of an organisation, if that exists. The
// alerts are stored when it returns, and are mailed afterwards.
func (a *Accounts) MailManagers(id, subject, text string) error {
	return a.db.Update(func(tx kv.Tx) error {
		o, err := organisationsTable.get(a.keys, tx, readOrganisationID(id))
		if o == nil || err != nil {
			return err
		}
		for _, m := range o.Members {
			if m.Role != RoleMember {
				err = errors.Join(err, a.alert(tx, m.Account, subject, text))
			}
		}
		return err
	})
}
