package accounts_test

import (
	"errors"
	"strings"
	"testing"

	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/services/accounts"
)

func (n *node) succeeds(errs ...error) {
	n.t.Helper()
	if err := errors.Join(errs...); err != nil {
		n.t.Fatal(err)
	}
}

// person logs in with an address in a new browser.
func (n *node) person(email string) *accounts.Session {
	n.t.Helper()
	return n.logsIn(email, accounts.NewNonce(), firefox)
}

// invites sends an invitation, and returns its mail.
func (n *node) invites(owner *accounts.Session, id, email string, role accounts.Role) *accounts.Mail {
	n.t.Helper()
	n.succeeds(n.InviteMember(owner, id, email, role))
	return <-n.mail
}

// joins invites a person, who accepts.
func (n *node) joins(owner *accounts.Session, id, email string, role accounts.Role) *accounts.Session {
	n.t.Helper()
	n.invites(owner, id, email, role)
	s := n.person(email)
	n.succeeds(n.AnswerInvitation(s, id, true))
	return s
}

// invited returns the addresses with a pending invitation to an organisation, separated by spaces.
func (n *node) invited(member *accounts.Session, id string) string {
	n.t.Helper()
	o, err := n.Organisation(member, id)
	n.succeeds(err)
	var all []string
	for _, i := range o.Invited {
		all = append(all, i.Email)
	}
	return strings.Join(all, " ")
}

// openReleased opens accounts that the release d074ff23 stored, and returns the session of Pia and
// the ID of her organisation.
//
// The accounts are anna@bücher.example, ben@xn--bcher-kva.example, cleo@BÜCHER.example, and one for
// each form of twin@bücher.example. Olga and Pia at example.org own the organisation, in which Ben
// is a member. Olga has invited ben@, dora@ and emil@bücher.example and emil@xn--bcher-kva.example
// as members, and heir@example.org as an owner. The names of the organisation and of Olga's passkey
// contain control characters.
func openReleased(t *testing.T) (n *node, pia *accounts.Session, id string) {
	t.Helper()
	n = openFileOf(t, "d074ff23")
	pia = n.person("pia@example.org")
	in, _, err := n.Organisations(pia)
	n.succeeds(err)
	return n, pia, in[0].ID
}

// TestInvitationsEndWithTheirSender: however an owner stops being one, her invitations are cancelled,
// and those of the other owner stay.
func TestInvitationsEndWithTheirSender(t *testing.T) {
	type ending func(n *node, id string, stays, goes *accounts.Session) error
	for name, end := range map[string]ending{
		"removed": func(n *node, id string, stays, goes *accounts.Session) error {
			return n.RemoveMember(stays, id, goes.Account)
		},
		"left": func(n *node, id string, _, goes *accounts.Session) error {
			return n.RemoveMember(goes, id, goes.Account)
		},
		"demoted": func(n *node, id string, stays, goes *accounts.Session) error {
			return n.SetRole(stays, id, goes.Account, accounts.RoleAdmin)
		},
		"account deleted": func(n *node, _ string, _, goes *accounts.Session) error { return n.Delete(goes) },
		"deleted by the operator": func(n *node, _ string, _, goes *accounts.Session) error {
			_, _, err := n.Remove(goes.Account)
			return err
		},
	} {
		t.Run(name, func(t *testing.T) {
			n := open(t, accounts.SignupInvited)
			_, err := n.Invite("anna@example.org")
			n.succeeds(err)
			anna := n.person("anna@example.org")
			shop, err := n.NewOrganisation(anna, "Shop")
			n.succeeds(err)
			eve := n.joins(anna, shop.ID, "eve@example.org", accounts.RoleOwner)
			n.invites(anna, shop.ID, "ben@example.org", accounts.RoleMember)
			n.invites(eve, shop.ID, "eve2@example.org", accounts.RoleOwner)
			n.invites(eve, shop.ID, "eve3@example.org", accounts.RoleOwner)
			again := n.person("eve2@example.org")
			n.succeeds(n.SetRole(anna, shop.ID, eve.Account, accounts.RoleOwner))
			if got := n.invited(anna, shop.ID); !strings.Contains(got, "eve2") {
				t.Errorf("while she is an owner, the invitations are %s", got)
			}

			n.succeeds(end(n, shop.ID, anna, eve))
			if err := n.AnswerInvitation(again, shop.ID, true); !isRefused(err, refusal.NotFound) {
				t.Errorf("accepting her invitation: %v", err)
			}
			if got := n.invited(anna, shop.ID); got != "ben@example.org" {
				t.Errorf("the invitations are %s", got)
			}
			if all, err := n.Invitations(); err != nil || len(all) != 1 {
				t.Errorf("these addresses may sign up: %v, %v", all, err)
			}
		})
	}
}

// TestInvitationsWithoutASender: the release recorded no senders, so its invitations may come from an
// owner who was removed before the upgrade, or from the one who is removed next.
func TestInvitationsWithoutASender(t *testing.T) {
	n, pia, id := openReleased(t)
	heir, olga := n.person("heir@example.org"), n.person("olga@example.org")
	n.succeeds(n.AnswerInvitation(heir, id, true))
	if role, err := n.RoleIn(heir, id); err != nil || role != accounts.RoleMember {
		t.Errorf("the invitation gave the role %q, %v", role, err)
	}
	n.succeeds(n.RemoveMember(pia, id, heir.Account))
	if got := n.invited(pia, id); !strings.Contains(got, "dora@") {
		t.Errorf("after the removal of a member, who cannot invite, the invitations are %q", got)
	}
	n.invites(pia, id, "new@example.org", accounts.RoleOwner)
	n.succeeds(n.RemoveMember(pia, id, olga.Account))
	if got := n.invited(pia, id); got != "new@example.org" {
		t.Errorf("after the removal of an owner, the invitations are %q", got)
	}
}
