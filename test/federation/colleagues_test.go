package federation_test

import (
	"context"
	"encoding/base64"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/testkit/bubble"
	"mirnode/internal/testkit/clustertest"
	"mirnode/internal/testkit/testtier"
	"mirnode/protocol"
)

// TestColleaguesInThePortal checks what the pages and emails tell people who share a team or a domain.
func TestColleaguesInThePortal(t *testing.T) {
	testtier.Scenario(t)
	for name, story := range map[string]func(*guardedTeam){
		"an abandoned team can be deleted":         (*guardedTeam).abandonForColleague,
		"a member sees what a lost key has signed": (*guardedTeam).reviewAsMember,
		"an approval discloses the key's powers":   (*guardedTeam).readApproval,
		"a shop reports a department's key":        (*guardedTeam).reportDepartment,
	} {
		t.Run(name, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				m := &moving{Cluster: clustertest.Start(t, cluster.Options{Nodes: 1, Accounts: true}), t: t}
				story(m.newGuardedTeam("owner", "courier.test"))
			})
		})
	}
}

func (g *guardedTeam) abandonForColleague() {
	successor := g.m.newGuardedTeam("colleague", g.domain)
	g.awaitLoss()
	successor.addMember(g.email, g.owner)
	g.wantStopped("the mailbox", g.logIn())
	g.wantPage(g.owner, "/portal/lost?issuer="+successor.id, "Lock the device out")
	g.addPasskey()
	g.owner.send("DELETE", "/orgs/"+g.organisation, nil, nil)
}

func (g *guardedTeam) reviewAsMember() {
	member := g.hireMember()
	desk := &newsroom{id: g.id, home: g.newProgram()}
	denial := g.m.assert(desk, g.key, "a forged letter", protocol.NotIssuedBy)
	g.addPasskey()
	g.reportLoss(g.logIn())

	review := "/portal/lost?issuer=" + g.id + "&review=1"
	g.wantPage(member, "/portal", "Check what it signed", "review=1")
	const hiddenReportForm = `id="mark-report" data-live><span class="mark unneeded"`
	g.wantPage(member, review, denial, hiddenReportForm)
}

func (g *guardedTeam) readApproval() {
	g.hireMember()
	g.wantPage(g.owner, "/portal/keys", "other keys as stolen, which puts a warning on what they have signed.\">")
}

func (g *guardedTeam) reportDepartment() {
	m := g.m
	sport := m.newGuardedTeam("sport", g.domain)
	g.restoreRecord()
	var keys client.EventKeys
	g.owner.send("POST", g.path("/events/key"), nil, &keys)
	m.Publish(g.domain, eventKeyOf(m, keys))
	g.addPasskey()

	reported := sport.key.fingerprint()
	route := g.path("/events/key/report")
	report := jsonObject{"compromised": reported, "since": time.Now().Add(-time.Hour).UTC()}
	if err := g.logIn().try("POST", route, report, nil); status(err) != http.StatusForbidden {
		m.t.Errorf("a report without a confirmation got %v, want 403", err)
	}
	m.Await("the node sees the new keys", func(context.Context) error {
		g.owner.send("POST", g.path("/domain/check"), nil, nil)
		return g.owner.try("POST", route, report, nil)
	})
	if err := g.owner.try("POST", route, jsonObject{"compromised": "x"}, nil); status(err) != http.StatusBadRequest {
		m.t.Errorf("a report with an invalid fingerprint got %v, want 400", err)
	}
	sport.awaitMail("has reported the key of " + sport.email)
	got := g.awaitMail("has reported the key")
	if strings.Contains(got, "exported") || strings.Contains(got, sport.email) {
		m.t.Errorf("the reporter's emails say:\n%s\nwant neither an export nor the other team's address", got)
	}
	g.awaitMail("This key is not ours")
	g.wantPage(sport.owner, "/portal/domain", "has reported this signing key of yours")

	_, err := g.newProgram().Acknowledge(m.t.Context(), reported)
	m.Must(err)
	g.wantPage(g.owner, "/portal/domain", "Correct the report</a>", "key="+reported)
	g.wantPage(g.owner, "/portal/not-ours?key="+reported, "calls itself", `data-do="correct-report"`)
}

// eventKeyOf returns the public half of the first key for events.
func eventKeyOf(m *moving, keys client.EventKeys) []byte {
	key, err := base64.RawURLEncoding.DecodeString(strings.TrimPrefix(keys.Keys[0].Value, "mir-key="))
	m.Must(err)
	return key
}

// newProgram returns a client with a new API key of the team.
func (g *guardedTeam) newProgram() *client.Client {
	var key struct{ APIKey string }
	g.owner.send("POST", g.path("/api-keys"), jsonObject{"label": "desk", "scopes": []string{"lookup", "write", "manage"}}, &key)
	return g.m.Client(oldHome).WithAPIKey(key.APIKey)
}

func (g *guardedTeam) addMember(email string, b *teamBrowser) {
	invitations := "/orgs/" + g.organisation + "/invitations"
	g.owner.send("POST", invitations, jsonObject{"email": email, "role": "member"}, nil)
	b.send("POST", invitations+"/answer", jsonObject{"accept": true}, nil)
}

// hireMember adds a member, who asks for a key.
func (g *guardedTeam) hireMember() *teamBrowser {
	email := "member@" + g.domain
	member := g.m.logInByLink(email)
	g.addMember(email, member)
	key := newIssuerKey(email)
	member.send("POST", g.path("/key-requests"), jsonObject{
		"publicKey": key.public(), "signature": key.sign(protocol.PossessionText(g.id, member.account)),
	}, nil)
	return member
}

// awaitMail waits until the owner has an email with a text, and returns all of the owner's emails.
func (g *guardedTeam) awaitMail(want string) string {
	var all strings.Builder
	g.m.Await("an email reaches "+g.email, func(context.Context) error {
		mails, err := cluster.ReadMails(cluster.MailDir(g.m.State().Dir), g.email)
		all.Reset()
		for _, mail := range mails {
			all.WriteString(mail.Text)
		}
		if err == nil && !strings.Contains(all.String(), want) {
			return fmt.Errorf("the emails say:\n%s\nwant %q", &all, want)
		}
		return err
	})
	return all.String()
}
