package federation_test

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/testkit/bubble"
	"mirnode/internal/testkit/clustertest"
	"mirnode/internal/testkit/pgtest"
	"mirnode/internal/testkit/testtier"
	"mirnode/protocol"
)

// waysOut has each way out under the domain of the team that takes it.
var waysOut = []struct {
	domain string
	take   func(*leavingTeam)
}{
	{"removed.test", func(l *leavingTeam) {
		l.owner.send("DELETE", l.organisation+"/members/"+l.admin.account, nil, nil)
	}},
	{"left.test", func(l *leavingTeam) {
		l.admin.send("DELETE", l.organisation+"/members/"+l.admin.account, nil, nil)
	}},
	{"deleted.test", func(l *leavingTeam) {
		other := l.m.newTeamBrowser() // this browser drops its cookie, and the admin's first one keeps it
		l.m.Must(other.usePasskey(l.passkey))
		other.send("DELETE", "/auth/account", nil, nil)
	}},
	{"deleted-by-operator.test", func(l *leavingTeam) {
		l.m.operate("admin", "account", "delete", l.email, "--operator", l.m.Node(oldHome).Operator)
	}},
	{"lost-device.test", func(l *leavingTeam) {
		loss := jsonObject{
			"since": nextMillisecond().UTC(), "sessions": []string{l.admin.session}, "passkeys": []string{l.passkey.ID},
		}
		l.m.logInByLink(l.email).send("POST", "/auth/lost-device", loss, nil)
	}},
}

// wayOutStage is how far the teams have come.
type wayOutStage int

const (
	beforeWayOut wayOutStage = iota
	afterWayOut
	afterChecklist
	afterRestore // of a backup from before the way out
	neverEnds
)

func (s wayOutStage) String() string {
	return [...]string{"at first", "after the way out", "after the checklist", "after a restore", "never"}[s]
}

// teamCredentials says when each credential stops working, whichever way out its holder takes.
var teamCredentials = []struct {
	name   string
	ends   wayOutStage
	viaDNS bool // nodes notice its end only when their caches expire
	works  func(*leavingTeam) bool
}{
	{"a session", afterWayOut, false, func(l *leavingTeam) bool { return l.opensTeam(l.admin) }},
	{"a passkey", afterWayOut, false, func(l *leavingTeam) bool {
		b := l.m.newTeamBrowser()
		return l.accepted(b.usePasskey(l.passkey)) && l.opensTeam(b)
	}},
	{"a request for a key", afterWayOut, false, (*leavingTeam).hasKeyRequest},
	{"an endorsed key at the home", afterWayOut, false, func(l *leavingTeam) bool { return l.denies(l.endorsed) }},
	{"an endorsed key at the peer", afterWayOut, false, func(l *leavingTeam) bool { return l.withdraws(l.endorsed) }},
	{"a published key at the home", afterWayOut, false, func(l *leavingTeam) bool { return l.denies(l.published) }},
	{"a published key at the peer", afterWayOut, false, func(l *leavingTeam) bool { return l.withdraws(l.published) }},
	{"a published key's claim at the home", afterChecklist, true, func(l *leavingTeam) bool {
		return l.claims(oldHome)
	}},
	{"a published key's claim at the peer", afterChecklist, true, func(l *leavingTeam) bool {
		return l.claims(newHome)
	}},
	{"an endorsement at the home", afterChecklist, false, func(l *leavingTeam) bool {
		return l.denies(l.colleaguesKey)
	}},
	{"an endorsement at the peer", afterChecklist, false, func(l *leavingTeam) bool {
		return l.withdraws(l.colleaguesKey)
	}},
	{"a webhook", afterChecklist, false, (*leavingTeam).hasWebhook},
	{"an API key that the owner ends", afterChecklist, false, func(l *leavingTeam) bool {
		return l.opens(l.laptop.Secret)
	}},
	{"an API key that the owner keeps", neverEnds, false, func(l *leavingTeam) bool {
		return l.opens(l.server.Secret)
	}},
	{"the owner's key at the peer", neverEnds, false, func(l *leavingTeam) bool { return l.withdraws(l.ownersKey) }},
}

// TestEveryWayOut crosses teamCredentials with waysOut.
func TestEveryWayOut(t *testing.T) {
	testtier.Scenario(t)
	bubble.Test(t, func(t *testing.T) {
		m := &moving{Cluster: clustertest.Start(t, cluster.Options{Nodes: 2, Accounts: true}), t: t}
		m.takeEveryWayOut(func() (restore func()) {
			home := m.Node(oldHome)
			printed := m.operate("backup", t.TempDir(), "--operator", home.Operator)
			backup := regexp.MustCompile(`(?m)^/.*`).FindString(printed)
			return func() { m.operate("restore", backup, "--config", home.ConfigFile) }
		})
	})
}

// accountsOnPostgres returns the flags of a node with accounts whose database is at a URL.
func accountsOnPostgres(t *testing.T, url string) []string {
	masterKey := filepath.Join(t.TempDir(), "master-key")
	if err := os.WriteFile(masterKey, []byte(strings.Repeat("5a", 32)), 0o600); err != nil {
		t.Fatal(err)
	}
	return []string{"--store-url=" + url, "--accounts-key-file=" + masterKey}
}

func TestEveryWayOutOnPostgres(t *testing.T) {
	t.Parallel()
	pg := pgtest.StartSingle(t)
	database := accountsOnPostgres(t, pg.URL("node"))
	flags := func(i int) []string { return [][]string{database, nil}[i] }
	m := &moving{Cluster: clustertest.Start(t, cluster.Options{Nodes: 2, Accounts: true, Flags: flags}), t: t}
	m.takeEveryWayOut(func() (restore func()) {
		load := pg.Dump("node")
		return func() {
			pg.Exec("DROP SCHEMA node CASCADE")
			load()
			m.Must(m.SetFlags(oldHome, append(database, "--origin-epoch=2")...))
		}
	})
}

func (m *moving) takeEveryWayOut(backUp func() (restore func())) {
	var teams []*leavingTeam
	for _, way := range waysOut {
		teams = append(teams, m.newLeavingTeam(way.domain))
	}
	teams[0].check(beforeWayOut) // all teams are alike so far
	restore := backUp()
	for i, l := range teams {
		waysOut[i].take(l)
		l.awaitRevocation(l.endorsed)
		l.awaitRevocation(l.published)
		l.check(afterWayOut)
		l.followChecklist()
	}
	for _, l := range teams {
		l.check(afterChecklist)
	}
	(&world{Cluster: m.Cluster, t: m.t}).awaitAgreement() // the peer can return only the entries that it has
	m.Must(m.Stop(oldHome))
	restore()
	m.Must(m.Start(m.t.Context(), oldHome))
	m.AwaitReady(oldHome)
	for _, l := range teams {
		l.check(afterRestore)
	}
}

func (m *moving) operate(args ...string) string {
	printed, err := program{dir: m.t.TempDir()}.result(m.t.Context(), args...)
	m.Must(err)
	return printed
}

// check tries every credential. It also checks "Needs attention", and that the admin's early denial stands.
func (l *leavingTeam) check(stage wayOutStage) {
	for _, credential := range teamCredentials {
		try := func(context.Context) error {
			if got, want := credential.works(l), stage < credential.ends; got != want {
				return fmt.Errorf("%s, %s: %s works = %v, want %v", l.domain, stage, credential.name, got, want)
			}
			return nil
		}
		if credential.viaDNS {
			l.m.Await("the node follows DNS", try)
		} else if err := try(l.m.t.Context()); err != nil {
			l.m.t.Error(err)
		}
	}
	l.m.Await("the published key needs attention until it is removed", func(ctx context.Context) error {
		if _, err := l.home.CheckDomain(ctx, l.id); err != nil {
			return err
		}
		attention, err := l.home.Attention(ctx, l.id)
		listed := strings.Contains(asJSON(attention), client.AttentionPublishedKey)
		if want := stage == afterWayOut; err == nil && listed != want {
			return fmt.Errorf("%s, %s: listed = %v, want %v", l.domain, stage, listed, want)
		}
		return err
	})
	l.m.awaitFile("an early fake of "+l.domain, "the early denial stands", func(found *client.Lookup) bool {
		denial := found.Assertions[0]
		return denial.Anchor == client.AnchorEndorsement && !denial.Revoked && !denial.KeyStolen
	})
}

// accepted tells success from a refusal. Any other error ends the test, so an outage cannot pass for one.
func (l *leavingTeam) accepted(err error) bool {
	l.m.t.Helper()
	if code := status(err); code < http.StatusBadRequest || code >= http.StatusTooManyRequests {
		l.m.Must(err)
	}
	return err == nil
}

func (l *leavingTeam) opensTeam(b *teamBrowser) bool {
	return l.accepted(b.try("GET", l.path("/signing-keys"), nil, nil))
}

func (l *leavingTeam) opens(apiKey string) bool {
	_, err := l.home.WithAPIKey(apiKey).APIKeys(l.m.t.Context(), l.id)
	return l.accepted(err)
}

// denies reports whether the home accepts a key's statement, even with a working API key.
func (l *leavingTeam) denies(key issuerKey) bool {
	_, err := l.home.Assert(l.m.t.Context(), l.assertion(key, l.newFile(), protocol.NotIssuedBy, ""))
	return l.accepted(err)
}

// withdraws reports whether the peer lets a key withdraw a new denial by the owner.
func (l *leavingTeam) withdraws(key issuerKey) bool {
	file := l.newFile()
	id := l.m.assert(l.newsroom, l.ownersKey, file, protocol.NotIssuedBy)
	l.m.awaitFile(file, "the denial arrives", func(*client.Lookup) bool { return true })
	return l.accepted(l.m.revoke(l.newsroom, l.newsroom, key, id))
}

// claims reports whether a node accepts a claim by the admin's published key.
func (l *leavingTeam) claims(node int) bool {
	draft := protocol.Draft{
		Type: "mir.transaction.completed", Domain: l.domain, Subject: protocol.Subject(l.domain, l.newFile()),
		Timestamp: timestampNow(),
	}
	claim, err := draft.Sign(l.published.PrivateKey)
	l.m.Must(err)
	_, err = l.m.Client(node).SubmitClaim(l.m.t.Context(), claim.Raw())
	return l.accepted(err)
}

func (l *leavingTeam) hasKeyRequest() bool {
	listed, err := l.home.TeamKeys(l.m.t.Context(), l.id)
	l.m.Must(err)
	return slices.ContainsFunc(listed.Keys, func(k client.TeamKey) bool { return k.State == client.TeamKeyWaiting })
}

func (l *leavingTeam) hasWebhook() bool {
	listed, err := l.home.Webhooks(l.m.t.Context())
	l.m.Must(err)
	return len(listed.Webhooks) > 0
}
