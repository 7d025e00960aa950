package federation_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/testkit/bubble"
	"mirnode/internal/testkit/clustertest"
	"mirnode/internal/testkit/pgtest"
	"mirnode/internal/testkit/testtier"
	"mirnode/protocol"
)

// guards is the other half of teamCredentials. Each guard stops whoever has only the mailbox, and must let
// an honest owner through.
var guards = []struct {
	guard, person, step string
	// meet brings the guard about. pass takes the step, and returns the browser that can then act.
	meet func(*guardedTeam)
	pass func(*guardedTeam) *teamBrowser
}{
	{
		"the bar", "a second department has replaced the record", "the earlier log-in goes on",
		(*guardedTeam).loseToDepartment,
		func(g *guardedTeam) *teamBrowser {
			g.wantStatus("addresses at " + g.domain + " are barred")
			between := g.logIn()
			g.restoreRecord()
			g.owner.send("POST", g.path("/domain/check"), nil, nil)
			g.wantStopped("a log-in from before the record returned", between)
			return g.owner
		},
	},
	{
		"the bar", "the domain is gone for good", "an earlier key admits a new log-in",
		(*guardedTeam).loseToDepartment,
		func(g *guardedTeam) *teamBrowser {
			b, err := g.showKey(time.Now())
			if status(err) != http.StatusNotFound {
				g.m.t.Errorf("showing the key without the record got %v, want 404, because the bar stays", err)
			}
			g.wantStopped("another log-in", g.logIn())
			return b
		},
	},
	{
		"the week after a report", "the lost passkey was synced", "its copy reports it, and adds another",
		(*guardedTeam).addPasskey,
		func(g *guardedTeam) *teamBrowser {
			g.reportLoss(g.owner)
			g.owner.addPasskey()
			return g.owner
		},
	},
	{
		"the date of a link's report", "an intruder has reported the key", "a passkey rejects the date",
		(*guardedTeam).addPasskey, (*guardedTeam).rejectFalseDate,
	},
	{
		"an unfinished reset", "the owner wants no new passkey", "the reset's session declines one",
		func(g *guardedTeam) {
			g.addPasskey()
			g.reset()
		},
		func(g *guardedTeam) *teamBrowser {
			g.wantStatus("has been unfinished")
			b := g.m.newTeamBrowser()
			b.send("POST", "/auth/magic-link/consume", jsonObject{"token": g.reset()}, nil)
			b.send("POST", "/auth/passkeys/decline", nil, nil)
			return g.logIn()
		},
	},
	{ // This row comes last, because it moves the node's clock.
		"the bar", "the record was missing for a month", "the record and an earlier key end the bar",
		(*guardedTeam).loseForAMonth,
		func(g *guardedTeam) *teamBrowser {
			g.wantPage(g.logIn(), "/account/domain", operatorsAddress, "Add if missing", g.token,
				protocol.KeyRecord(g.key.public()))
			g.restoreRecord()
			_, err := g.showKey(time.Now().Add(longGap))
			g.m.Must(err)
			return g.logIn()
		},
	},
}

const (
	longGap          = 31 * 24 * time.Hour
	operatorsAddress = "help@node.example"
)

func TestEveryGuard(t *testing.T) {
	testtier.Scenario(t)
	bubble.Test(t, func(t *testing.T) { passEveryGuard(t, nil) })
}

func TestEveryGuardOnPostgres(t *testing.T) {
	t.Parallel()
	passEveryGuard(t, accountsOnPostgres(t, pgtest.StartSingle(t).URL("node")))
}

func passEveryGuard(t *testing.T, flags []string) {
	flags = append(flags, "--contact="+operatorsAddress)
	options := cluster.Options{Nodes: 1, Accounts: true, Flags: func(int) []string { return flags }}
	m := &moving{Cluster: clustertest.Start(t, options), t: t}
	for i, row := range guards {
		t.Logf("%s: %s, and %s", row.guard, row.person, row.step)
		g := m.newGuardedTeam("owner", fmt.Sprintf("guard%d.test", i))
		g.flags = flags
		row.meet(g)
		g.wantStopped("the mailbox", g.logIn())
		m.Must(g.act(row.pass(g)))
	}
}

// guardedTeam has one owner, whose address is at its domain, and whose key that domain publishes.
type guardedTeam struct {
	m                                      *moving
	flags                                  []string // the node's
	domain, email, organisation, id, token string
	owner                                  *teamBrowser
	key                                    issuerKey
	passkey                                *teamPasskey
}

// newGuardedTeam sets a team up, and replaces any other verification record of its domain.
func (m *moving) newGuardedTeam(user, domain string) *guardedTeam {
	g := &guardedTeam{m: m, domain: domain, email: user + "@" + domain}
	g.owner = g.logIn()
	var created struct{ ID string }
	g.owner.send("POST", "/orgs", jsonObject{"name": user}, &created)
	g.organisation = created.ID
	g.owner.send("POST", "/issuers", jsonObject{"name": user, "organisation": g.organisation}, &created)
	g.id = created.ID
	g.key = g.addKey("first")
	m.Publish(domain, g.key.public())
	var task client.DomainTask
	g.owner.send("POST", g.path("/domain"), jsonObject{"domain": domain}, &task)
	g.token = task.Value
	m.changeTokens(domain, func([]string) []string { return []string{g.token} })
	nextMillisecond()
	g.owner.send("POST", g.path("/domain/check"), nil, nil)
	return g
}

func (g *guardedTeam) path(rest string) string { return "/issuers/" + g.id + rest }

func (g *guardedTeam) logIn() *teamBrowser { return g.m.logInByLink(g.email) }

func (g *guardedTeam) addPasskey() { g.passkey = g.owner.addPasskey() }

func (g *guardedTeam) addKey(name string) issuerKey {
	key := newIssuerKey(name + " of " + g.email)
	g.owner.send("POST", g.path("/key-requests"), jsonObject{
		"publicKey": key.public(), "signature": key.sign(protocol.PossessionText(g.id, g.owner.account)),
	}, nil)
	g.owner.send("POST", g.path("/key-requests/"+key.fingerprint()+"/approve"), nil, nil)
	return key
}

// act does something that needs both access to the team and a confirmation.
func (g *guardedTeam) act(b *teamBrowser) error {
	return b.try("POST", g.path("/api-keys"), jsonObject{"label": "server"}, nil)
}

func (g *guardedTeam) wantStopped(who string, b *teamBrowser) {
	g.m.t.Helper()
	leaving := b.try("DELETE", "/orgs/"+g.organisation+"/members/"+b.account, nil, nil)
	for _, err := range []error{g.act(b), leaving} {
		if status(err) != http.StatusForbidden || !strings.Contains(err.Error(), "a link is not enough") {
			g.m.t.Errorf("%s got %v, want to be told that a link is not enough", who, err)
		}
	}
}

func (g *guardedTeam) wantStatus(want string) {
	g.m.t.Helper()
	if got := g.m.operate("status", "--verbose", "--operator", g.m.Node(oldHome).Operator); !strings.Contains(got, want) {
		g.m.t.Errorf("mir status printed:\n%s\nwant %q", got, want)
	}
}

func (g *guardedTeam) wantPage(b *teamBrowser, path string, texts ...string) {
	g.m.t.Helper()
	page, err := b.Do(g.m.t.Context(), client.Request{Path: path})
	g.m.Must(err)
	for _, want := range texts {
		if !strings.Contains(string(page.Body), want) {
			g.m.t.Errorf("GET %s gave a page with the status %d that lacks %q", path, page.Status, want)
		}
	}
}

func (g *guardedTeam) awaitLoss() {
	g.m.Await("the verification ends", func(ctx context.Context) error {
		recheck := []string{"admin", "issuer", "recheck", g.id, "--operator", g.m.Node(oldHome).Operator}
		printed, _ := program{dir: g.m.t.TempDir()}.result(ctx, recheck...) // a missing record makes it fail
		record, err := g.m.Client(oldHome).Issuer(ctx, g.id)
		if err == nil && record.Issuer.Status != protocol.IssuerUnverified {
			return errors.New(printed)
		}
		return err
	})
}

func (g *guardedTeam) loseToDepartment() {
	g.m.newGuardedTeam("department", g.domain)
	g.awaitLoss()
}

func (g *guardedTeam) loseForAMonth() {
	m := g.m
	m.changeTokens(g.domain, func([]string) []string { return nil })
	g.awaitLoss()
	second := g.addKey("second") // the checklist must ask for the earlier key too
	g.wantPage(g.owner, "/sign", protocol.KeyRecord(second.public()), protocol.KeyRecord(g.key.public()))
	m.Must(m.Stop(oldHome))
	m.Must(m.SetFlags(oldHome, append(g.flags, "--clock-offset="+longGap.String())...))
	m.Must(m.Start(m.t.Context(), oldHome))
	m.AwaitReady(oldHome)
}

func (g *guardedTeam) restoreRecord() {
	g.m.changeTokens(g.domain, func(tokens []string) []string { return append(tokens, g.token) })
}

// showKey logs in, and shows the team's first key at the node's time.
func (g *guardedTeam) showKey(now time.Time) (*teamBrowser, error) {
	b := g.logIn()
	signature := g.key.sign(fmt.Appendf(nil, "mir-domain-back:1:%s:%s:%d", g.id, g.domain, now.Unix()))
	return b, b.try("POST", "/auth/domain-back", jsonObject{
		"issuerId": g.id, "keyFingerprint": g.key.fingerprint(), "time": now.UTC(), "signature": signature,
	}, nil)
}

// reset resets the owner's account, and returns the link.
func (g *guardedTeam) reset() string {
	printed := g.m.operate("admin", "account", "reset", g.email, "--operator", g.m.Node(oldHome).Operator)
	return mailedToken.FindString(printed)
}

func (g *guardedTeam) reportLoss(b *teamBrowser) {
	b.send("POST", "/auth/lost-device", jsonObject{
		"since": time.Now().Add(-longGap).UTC(), "keys": []string{g.key.fingerprint()},
		"passkeys": []string{g.passkey.ID},
	}, nil)
}

func (g *guardedTeam) rejectFalseDate() *teamBrowser {
	t, intruder, key := g.m.t, g.logIn(), g.key.fingerprint()
	given := time.Now().Add(-longGap).UTC().Truncate(time.Second)
	weekAgo := time.Now().Add(-7 * 24 * time.Hour).Truncate(time.Second)
	draft := protocol.Draft{
		Type: "mir.transaction.completed", Domain: g.domain, Subject: protocol.Subject(g.domain, "1"),
		Timestamp: timestampNow(),
	}
	claim, err := draft.Sign(g.key.PrivateKey)
	g.m.Must(err)
	_, err = g.m.Client(oldHome).SubmitClaim(t.Context(), claim.Raw())
	g.m.Must(err)
	var lost client.LostDevice
	intruder.send("POST", "/auth/lost-device", jsonObject{"since": given, "keys": []string{key}}, &lost)
	if got := lost.Keys[0]; lost.Since.Before(weekAgo) || !got.CompromisedAt.Equal(lost.Since) {
		t.Errorf("the report recorded %v and answered %v, want a week ago", got.CompromisedAt, lost.Since)
	}
	var again client.KeyAnswer
	g.owner.send("POST", g.path("/keys/"+key+"/revoke"), jsonObject{"compromisedAt": given}, &again)
	if !strings.Contains(again.Warning, "not recorded") {
		t.Errorf("a second revocation has the warning %q, want one about its date", again.Warning)
	}
	rejection := jsonObject{"rejectReportedDate": true}
	if err := intruder.try("PATCH", g.path("/signing-keys/"+key), rejection, nil); status(err) != http.StatusForbidden {
		t.Errorf("a link's rejection of the date got %v, want 403", err)
	}
	g.wantPage(g.owner, "/portal", "its date needs a decision")
	g.wantPage(g.owner, "/portal/lost", given.Format(time.RFC3339), "Reject the earlier date", claim.ID())
	var settled client.TeamKey
	g.owner.send("PATCH", g.path("/signing-keys/"+key), rejection, &settled)
	if !settled.ReportedSince.IsZero() {
		t.Errorf("the key still has the date %v, want none", settled.ReportedSince)
	}
	return g.owner
}
