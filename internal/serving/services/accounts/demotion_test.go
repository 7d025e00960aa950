package accounts_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"mirnode/internal/serving/services/accounts"
)

// TestLosingARoleRaisesAlerts changes Ben's role during a mail outage, which a restart follows. Anna
// and Cleo are owners, and Dan is an admin.
func TestLosingARoleRaisesAlerts(t *testing.T) {
	const owner, admin, member, removed = accounts.RoleOwner, accounts.RoleAdmin, accounts.RoleMember, ""
	for _, c := range []struct {
		name     string
		from, to accounts.Role
		himself  bool
		told     string
	}{
		{name: "an owner is demoted", from: owner, to: admin, told: "anna ben cleo"},
		{name: "an owner is removed", from: owner, to: removed, told: "anna ben cleo"},
		{name: "an owner steps down", from: owner, to: member, himself: true, told: "anna cleo"},
		{name: "an owner leaves", from: owner, to: removed, himself: true, told: "anna cleo"},
		{name: "an admin is demoted", from: admin, to: member, told: "ben"},
		{name: "a member is removed", from: member, to: removed, told: "ben"},
		{name: "a member leaves", from: member, to: removed, himself: true},
		{name: "a member is promoted", from: member, to: admin},
		{name: "an owner stays an owner", from: owner, to: owner},
	} {
		t.Run(c.name, func(t *testing.T) {
			inOffice(t, func(t *testing.T, o *office) {
				ben, actor := o.joins(o.anna, o.shop, "ben@example.org", c.from), o.anna
				o.joins(o.anna, o.shop, "cleo@example.org", owner)
				o.joins(o.anna, o.shop, "dan@example.org", admin)
				o.must(o.RenameOrganisation(o.anna, o.shop, "See evil.example"))
				if c.himself {
					actor = ben
				}
				o.after(time.Minute) // the alerts about the new owners
				o.failWith(errOutage)
				if c.to == removed {
					o.must(o.RemoveMember(actor, o.shop, ben.Account))
				} else {
					o.must(o.SetRole(actor, o.shop, ben.Account, c.to))
				}
				o.must(o.Close())
				o.reopen()
				o.failWith(nil)

				var told []string
				for _, m := range o.after(time.Hour) {
					told = append(told, strings.TrimSuffix(m.To, "@example.org"))
					for _, part := range []string{"Changed by: " + actor.Email, ben.Email, o.shop, "role: " + string(c.from)} {
						if !strings.Contains(m.Text, part) {
							t.Errorf("the mail to %s lacks %q:\n%s", m.To, part, m.Text)
						}
					}
					if !strings.Contains(m.Subject, "team") || strings.Contains(m.Text, "rganisation") {
						t.Errorf("the mail must say \"team\", as the portal does: %s\n%s", m.Subject, m.Text)
					}
					if strings.Contains(m.Subject+m.Text, "evil.example") {
						t.Errorf("the mail quotes a link:\n%s", m.Text)
					}
				}
				if slices.Sort(told); strings.Join(told, " ") != c.told {
					t.Errorf("alerts went to %v, want %q", told, c.told)
				}
			})
		})
	}
}
