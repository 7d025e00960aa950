package accounts

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"time"

	"mirnode/internal/base/refusal"
	"mirnode/store/kv"
)

// invitedTo is an invitation to an organisation. The address's entry in invitationsTable names the
// organisation too.
type invitedTo struct {
	Email   string    `json:"email"`
	Role    Role      `json:"role"`
	Expires time.Time `json:"expires"`
	// By is the account of the owner who sent the invitation. Earlier versions did not record it.
	By []byte `json:"by,omitempty"`
}

// grants returns the role that accepting the invitation gives. An invitation without a sender may
// come from an owner who has been removed since, so it gives no control over the organisation.
func (i *invitedTo) grants() Role {
	if i.By == nil {
		return RoleMember
	}
	return i.Role
}

// sentTo returns a function that selects the invitations of an address, in any of its forms.
func sentTo(email string) func(invitedTo) bool {
	wanted := canonicalAddress(email)
	return func(i invitedTo) bool { return canonicalAddress(i.Email) == wanted }
}

// invitation returns the place of an address's invitation, -1 if it has none that is good.
func (o *organisation) invitation(email string, now time.Time) int {
	matches := sentTo(email)
	return slices.IndexFunc(o.Invited, func(i invitedTo) bool { return now.Before(i.Expires) && matches(i) })
}

// InviteMember lets a person into an organisation within InvitationLifetime, and mails that to the
// address. The person may make an account for it, unless the node's sign-up is closed. A second
// invitation replaces the first. The invitation is cancelled if its sender stops being an owner.
func (a *Accounts) InviteMember(s *Session, id, email string, role Role) error {
	email, err := parseAddress(email)
	if err != nil {
		return err
	}
	if !slices.Contains(roles, role) {
		return refusal.New(refusal.Invalid, "name owner, admin or member", "there is no role %q", string(role))
	}
	if err := a.Confirmed(s); err != nil {
		return err
	}
	if err := a.spendMail(email, invitationPool, s.Account); err != nil {
		return err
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
			return refusal.New(refusal.Invalid, "change the role there", "this person is already a member")
		}
		now := a.o.Now().UTC()
		o.Invited = slices.DeleteFunc(o.Invited, func(i invitedTo) bool { return !now.Before(i.Expires) })
		o.Invited = slices.DeleteFunc(o.Invited, sentTo(email))
		if len(o.Members)+len(o.Invited) >= MaxMembers {
			return refusal.New(refusal.Invalid, "remove somebody first",
				"an organisation has at most %d members", MaxMembers)
		}
		name = o.Name
		o.Invited = append(o.Invited, invitedTo{email, role, now.Add(InvitationLifetime), s.account})
		return errors.Join(a.invite(tx, email, raw), organisationsTable.put(a.keys, tx, raw, o))
	})
	if err != nil || !a.SendsMail() {
		return err
	}
	return a.queue.add(func() (*Mail, error) { return a.invitationMail(email, name), nil })
}

// invite notes in an address's invitation that it is invited to an organisation; nil: to the node
// alone.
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
	listed := slices.ContainsFunc(i.Organisations, func(o []byte) bool { return bytes.Equal(o, organisation) })
	if organisation != nil && !listed {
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

func (a *Accounts) invitationMail(to, name string) *Mail {
	team := "a team"
	if safeToMail(name) {
		team = "the team “" + name + "”"
	}
	return &Mail{
		To:      to,
		Subject: "You have an invitation at " + a.host(),
		Text: fmt.Sprintf(`You are invited to %s at %s.

To see the invitation, log in with this email address within %d days.
You can then accept or decline it:

%s/portal/invitation

If you were not expecting an invitation, you can ignore this email.
`, team, a.host(), InvitationLifetime/(24*time.Hour), a.o.URL),
	}
}

// Uninvite takes an invitation back.
func (a *Accounts) Uninvite(s *Session, id, email string) error {
	return a.db.Update(func(tx kv.Tx) error {
		raw, o, err := a.organisationOf(tx, s, id, RoleOwner)
		if err != nil {
			return err
		}
		if o.invitation(email, a.o.Now()) < 0 {
			return refusal.New(refusal.NotFound, "GET /orgs/{orgId} lists the invitations",
				"this address has not been invited")
		}
		return errors.Join(a.cancelInvitations(tx, raw, o, sentTo(email)), organisationsTable.put(a.keys, tx, raw, o))
	})
}

// AnswerInvitation accepts the invitation of a session's account to an organisation, or declines
// it.
func (a *Accounts) AnswerInvitation(s *Session, id string, accept bool) error {
	return a.db.Update(func(tx kv.Tx) error {
		raw, now := readOrganisationID(id), a.o.Now().UTC()
		o, err := organisationsTable.get(a.keys, tx, raw)
		if err != nil {
			return err
		}
		at := -1
		if o != nil {
			at = o.invitation(s.Email, now)
		}
		if at < 0 && accept && o != nil && o.role(s.account) != "" {
			return nil // it was accepted a moment ago
		}
		if at < 0 {
			return refusal.New(refusal.NotFound, "GET /orgs lists your invitations",
				"you have no invitation to this organisation")
		}
		if err := a.refuseSold(tx, s, raw); err != nil {
			return err
		}
		if accept && o.member(s.account) < 0 {
			o.Members = append(o.Members, member{s.account, o.Invited[at].grants(), now})
			err = errors.Join(a.enter(tx, s.account, raw),
				a.record(tx, s.account, Event{Kind: EventJoined, Device: s.Device, Detail: o.Name}))
			if o.role(s.account) == RoleOwner {
				err = errors.Join(err, a.alertNewOwner(tx, raw, o, s.account))
			}
		}
		return errors.Join(err, a.cancelInvitations(tx, raw, o, sentTo(s.Email)),
			organisationsTable.put(a.keys, tx, raw, o))
	})
}

// cancelInvitations removes the selected invitations from an organisation, which the caller then
// stores. Their addresses lose the right to sign up that the invitations gave them.
func (a *Accounts) cancelInvitations(tx kv.Tx, id []byte, o *organisation, selected func(invitedTo) bool) error {
	for _, i := range o.Invited {
		if selected(i) {
			if err := a.uninvite(tx, i.Email, id); err != nil {
				return err
			}
		}
	}
	o.Invited = slices.DeleteFunc(o.Invited, selected)
	return nil
}

// cancelInvitationsBy cancels the invitations of a member who is about to lose their role. For an
// owner that includes the invitations without a sender, since any owner may have sent those.
func (a *Accounts) cancelInvitationsBy(tx kv.Tx, id []byte, o *organisation, sender member) error {
	return a.cancelInvitations(tx, id, o, func(i invitedTo) bool {
		return bytes.Equal(i.By, sender.Account) || i.By == nil && sender.Role == RoleOwner
	})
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
		o.Invited = slices.DeleteFunc(o.Invited, sentTo(i.Email))
		if err := organisationsTable.put(a.keys, tx, raw, o); err != nil {
			return err
		}
	}
	return invitationsTable.remove(tx, address)
}
