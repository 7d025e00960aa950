package api_test

import (
	"strings"
	"testing"
	"time"

	"mirnode/internal/serving/services/accounts"
)

// An assertion never gains a domain that is verified later, so the portal must say what readers
// will see, and offer to sign the early ones again.
func TestThePortalAsksForTheDomainBeforeTheFirstAssertion(t *testing.T) {
	t.Parallel()
	w := newTeam(t, audited)
	owner, member := w.members[accounts.RoleOwner], w.members[accounts.RoleMember]
	news := w.newIssuer(accounts.RoleOwner, "News")
	signer := member.approvedKey(t, news, "desk")
	expect(t, owner.send("GET", "/portal", ""), 200, "If you have no domain, you can sign without one")
	expect(t, owner.send("GET", "/sign", ""), 200, "Sign without one")
	expect(t, member.send("GET", "/sign", ""), 200, "Readers will see your statement, with a warning")

	early := signer.asserts(t, "ISSUED_BY", file("early"))
	w.clock.advance(time.Minute)
	news.verifies(t, "news.example")
	w.clock.advance(time.Minute)
	signer.asserts(t, "ISSUED_BY", file("late"))

	if page := owner.send("GET", "/sign", "").Body.String(); strings.Contains(page, "without a domain") {
		t.Error("the signer still asks for a domain")
	}
	listed := owner.send("GET", "/portal/assertions", "").Body.String()
	if marked := strings.Count(listed, "Signed without your domain"); marked != 1 {
		t.Errorf("%d assertions are marked, but only the early one should be:\n%s", marked, listed)
	}
	expect(t, owner.send("GET", "/portal/assertion?id="+early, ""), 200, "as a statement by news.example")
	for _, path := range []string{"/portal", "/sign"} {
		page := member.send("GET", path, "").Body.String()
		if strings.Count(page, "data-early") != 1 || !strings.Contains(page, `data-early="`+early) {
			t.Errorf("%s is %s, want it to offer only %s for signing again", path, page, early)
		}
	}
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
