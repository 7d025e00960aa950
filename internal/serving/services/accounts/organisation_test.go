package accounts_test

import (
	"errors"
	"strings"
	"testing"

	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/services/accounts"
)

// TestOrganisations makes one, invites people into it, changes their roles, and ends it.
func TestOrganisations(t *testing.T) {
	n := open(t, accounts.SignupInvited)
	must := func(errs ...error) {
		t.Helper()
		if err := errors.Join(errs...); err != nil {
			t.Fatal(err)
		}
	}
	refused := func(kind refusal.Kind, err error) {
		t.Helper()
		if !isRefused(err, kind) {
			t.Errorf("%v, want a refusal of kind %d", err, kind)
		}
	}
	_, err := n.Invite("anna@example.org")
	must(err)
	anna := n.logsIn("anna@example.org", accounts.NewNonce(), firefox)
	shop, err := n.NewOrganisation(anna, " Example Shop ")
	must(err)
	if shop.Name != "Example Shop" || shop.Role != accounts.RoleOwner {
		t.Errorf("the new organisation is %+v, want Example Shop with the role owner", shop)
	}
	_, err = n.NewOrganisation(anna, "a\nb")
	refused(refusal.Invalid, err)

	must(n.InviteMember(anna, shop.ID, "ben@example.org", accounts.RoleMember))
	if m := <-n.mail; m.To != "ben@example.org" || !strings.Contains(m.Text, "“Example Shop” at node.test") {
		t.Errorf("the invitation is %+v, want one to Ben that names the shop and the node", m)
	}
	ben := n.logsIn("Ben@example.org", accounts.NewNonce(), firefox) // the invitation lets him sign up
	// With an account its invitations go.
	must(n.InviteMember(anna, shop.ID, "dan@example.org", accounts.RoleMember))
	<-n.mail
	dan := n.logsIn("dan@example.org", accounts.NewNonce(), firefox)
	must(n.Delete(dan))
	if shown, err := n.Organisation(anna, shop.ID); err != nil || len(shown.Invited) != 1 {
		t.Errorf("Organisation() = %+v, %v, want one invitation", shown, err)
	}

	in, invited, err := n.Organisations(ben)
	if err != nil || len(in) != 0 || len(invited) != 1 || invited[0].ID != shop.ID {
		t.Errorf("Organisations() = %v, %v, %v, want no membership and the shop's invitation", in, invited, err)
	}
	_, err = n.Organisation(ben, shop.ID)
	refused(refusal.NotFound, err)
	must(n.AnswerInvitation(ben, shop.ID, true), n.AnswerInvitation(ben, shop.ID, true))
	refused(refusal.NotFound, n.AnswerInvitation(ben, shop.ID, false))
	if role, err := n.RoleIn(ben, shop.ID); err != nil || role != accounts.RoleMember {
		t.Errorf("RoleIn() = %s, %v, want member", role, err)
	}
	shown, err := n.Organisation(ben, shop.ID)
	if err != nil || len(shown.Members) != 2 || shown.Members[0].Email != "anna@example.org" || !shown.Members[1].You || len(shown.Invited) != 0 {
		t.Errorf("Organisation() = %+v, %v, want Anna and Ben, and no invitation", shown, err)
	}

	refused(refusal.Forbidden, n.RenameOrganisation(ben, shop.ID, "Ben's"))
	refused(refusal.Forbidden, n.SetRole(ben, shop.ID, ben.Account, accounts.RoleOwner))
	refused(refusal.Forbidden, n.RemoveMember(ben, shop.ID, anna.Account))
	refused(refusal.Forbidden, n.InviteMember(ben, shop.ID, "eve@example.org", accounts.RoleOwner))
	refused(refusal.Forbidden, n.DeleteOrganisation(ben, shop.ID))

	// The last owner stays.
	refused(refusal.Forbidden, n.RemoveMember(anna, shop.ID, anna.Account))
	refused(refusal.Forbidden, n.SetRole(anna, shop.ID, anna.Account, accounts.RoleAdmin))
	refused(refusal.Forbidden, n.Delete(anna))
	must(n.SetRole(anna, shop.ID, ben.Account, accounts.RoleOwner), n.Delete(anna))
	if shown, err = n.Organisation(ben, shop.ID); err != nil || len(shown.Members) != 1 {
		t.Errorf("Organisation() = %+v, %v, want one member", shown, err)
	}

	must(n.InviteMember(ben, shop.ID, "eve@example.org", accounts.RoleAdmin))
	<-n.mail
	must(n.Uninvite(ben, shop.ID, "EVE@example.org"))
	refused(refusal.NotFound, n.Uninvite(ben, shop.ID, "eve@example.org"))
	must(n.InviteMember(ben, shop.ID, "eve@example.org", accounts.RoleAdmin))
	<-n.mail
	n.wait(accounts.InvitationLifetime)
	ben = n.logsIn("ben@example.org", accounts.NewNonce(), firefox)
	if shown, err = n.Organisation(ben, shop.ID); err != nil || len(shown.Invited) != 0 {
		t.Errorf("a late invitation is there: %+v, %v", shown, err)
	}
	must(n.DeleteOrganisation(ben, shop.ID))
	if in, _, err := n.Organisations(ben); err != nil || len(in) != 0 {
		t.Errorf("Organisations() = %v, %v, want none", in, err)
	}
	if events, err := n.Events(ben); err != nil || events[0].Kind != accounts.EventLeft || events[0].Detail != "Example Shop" {
		t.Errorf("Events() = %+v, %v, want the departure from the shop first", events, err)
	}
}
