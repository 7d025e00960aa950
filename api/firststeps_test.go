package api_test

import (
	"strings"
	"testing"
	"time"

	"mirnode/accounts"
)

// An assertion never gains a domain that is verified later, so the portal must say so beforehand,
// and point out what was signed too early.
func TestThePortalAsksForTheDomainBeforeTheFirstAssertion(t *testing.T) {
	t.Parallel()
	w := newTeam(t, audited)
	owner, member := w.members[accounts.RoleOwner], w.members[accounts.RoleMember]
	news := w.newIssuer(accounts.RoleOwner, "News")
	signer := member.approvedKey(t, news, "desk")
	expect(t, owner.send("GET", "/portal", ""), 200, "Do this before you sign")
	expect(t, owner.send("GET", "/sign", ""), 200, "Verify it first")
	expect(t, member.send("GET", "/sign", ""), 200, "Ask an admin to verify it first")

	early := signer.asserts(t, "ISSUED_BY", file("early"))
	w.clock.advance(time.Minute)
	news.verifies(t, "news.example")
	w.clock.advance(time.Minute)
	signer.asserts(t, "ISSUED_BY", file("late"))

	if page := owner.send("GET", "/sign", "").Body.String(); strings.Contains(page, "before you verify it") {
		t.Error("the signer still asks for a domain")
	}
	listed := owner.send("GET", "/portal/assertions", "").Body.String()
	if marked := strings.Count(listed, "Signed without your domain"); marked != 1 {
		t.Errorf("%d assertions are marked, but only the early one should be:\n%s", marked, listed)
	}
	expect(t, owner.send("GET", "/portal/assertion?id="+early, ""), 200, "as a statement by news.example")
}

func TestTheAccountPageLeadsWithAnInvitation(t *testing.T) {
	t.Parallel()
	const notice = "You have an invitation from a team"
	w := newTeam(t, audited)
	guest := w.browser(phoneUA)
	guest.logsIn("guest@example.org")
	if strings.Contains(guest.send("GET", "/account", "").Body.String(), notice) {
		t.Error("the page announces an invitation that does not exist")
	}
	w.members[accounts.RoleOwner].send("POST", "/orgs/"+w.id+"/invitations", `{"email":"guest@example.org","role":"member"}`)
	expect(t, guest.send("GET", "/account", ""), 200, notice)
}
