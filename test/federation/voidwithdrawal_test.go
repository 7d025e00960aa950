package federation_test

import (
	"context"
	"fmt"
	"slices"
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

// TestEverythingFollowsAVoidWithdrawal checks what test/walk does not ask: alerts, conflicts, the list of
// changes and an answer's proof.
func TestEverythingFollowsAVoidWithdrawal(t *testing.T) {
	for name, homeIsAway := range map[string]bool{"the home repeats it": false, "the home was away": true} {
		t.Run(name, func(t *testing.T) {
			testtier.Scenario(t)
			bubble.Run(t, bubble.Seeded(t), func(t *testing.T, _ *bubble.Network) { voidAWithdrawal(t, homeIsAway) })
		})
	}
}

func voidAWithdrawal(t *testing.T, homeIsAway bool) {
	c := clustertest.Start(t, cluster.Options{Nodes: 3, Flags: defaultTimers})
	w := &world{Cluster: c, t: t}
	m := &moving{Cluster: c, t: t, key: newIssuerKey("key"), stolen: newIssuerKey("stolen")}
	m.Publish("news.test", m.key.public())
	m.Publish("news.test", m.stolen.public())
	m.old = m.newNewsroom(oldHome, "Example News", m.key, m.stolen)
	m.verify(m.old, "news.test", m.stolen)
	denial := m.assert(m.old, m.stolen, "fake", protocol.NotIssuedBy)
	scammer := newIssuerKey("scammer")
	m.assert(m.newNewsroom(bystander, "Refunds", scammer), scammer, "fake", protocol.IssuedBy)
	cursor := m.awaitDenial(denial, true, "")

	since := nextMillisecond()
	if homeIsAway {
		m.Must(m.Stop(oldHome))
	}
	m.Must(m.revoke(m.old, m.old, m.stolen, denial))
	if homeIsAway {
		time.Sleep(protocol.AssertionSkew + time.Second)
		w.restart(oldHome)
	}
	cursor = m.awaitDenial(denial, false, cursor)

	w.link(oldHome, signer{"news.test", m.stolen.PrivateKey}, signer{"news.test", m.key.PrivateKey}, time.Now())
	notice, err := protocol.KeyCompromiseDraft{
		Domain: "news.test", Network: protocol.Development, Compromised: m.stolen.fingerprint(), Since: since, Issued: time.Now(),
	}.Sign(m.key.PrivateKey)
	w.declare(oldHome, notice, err)
	cursor = m.awaitDenial(denial, true, cursor)
	if v := m.proved(denial); v.Revocation != nil || v.Reported == nil {
		t.Errorf("the proof has the revocation %v and reports %v, want only a reported one", v.Revocation, v.Reported)
	}
	reader := desk{w, t.TempDir()}
	if out, err := reader.run(bystander, "proof", denial, "--out", "proof.html"); err != nil {
		t.Fatalf("mir proof = %v, want a saved proof:\n%s", err, out)
	}
	if out, err := reader.run(bystander, "assertion", "verify", "proof.html"); err != nil || !strings.Contains(out, "still stands") {
		t.Errorf("mir assertion verify = %v, want it to say that the statement still stands:\n%s", err, out)
	}
	if page := m.page("/a/" + denial); strings.Contains(page, "a slip") || !strings.Contains(page, "still stands") {
		t.Errorf("want the void withdrawal on the page, without the thief's reason:\n%s", page)
	}
	alerts, err := m.Client(oldHome).IssuerAlerts(t.Context(), m.old.id, "")
	m.Must(err)
	if got := strings.Count(asJSON(alerts.Events), client.FeedAssertionRevoked); got != 1 {
		t.Errorf("the home has %d alerts about the withdrawal, want one: %s", got, asJSON(alerts))
	}

	m.Must(m.revoke(m.old, m.old, m.key, denial)) // the thief has not used up the owner's right
	m.awaitDenial(denial, false, cursor)
}

// awaitDenial waits until look-ups, the home's conflicts and the bystander's changes after a cursor all show
// whether a denial stands. It returns the next cursor.
func (m *moving) awaitDenial(id string, stands bool, cursor string) (next string) {
	m.t.Helper()
	m.awaitFile("fake", fmt.Sprint("the denial stands: ", stands), func(l *client.Lookup) bool {
		isWanted := func(a client.Assertion) bool { return a.ID == id && a.Revoked != stands }
		return slices.ContainsFunc(l.Assertions, isWanted)
	})
	m.Await("the conflicts follow", func(ctx context.Context) error {
		page, err := m.old.home.Conflicts(ctx, m.old.id, "", "")
		if err == nil && (len(page.Conflicts) > 0) != stands {
			err = fmt.Errorf("got %s, want a conflict: %v", asJSON(page), stands)
		}
		return err
	})
	m.Await("the list of changes follows", func(ctx context.Context) error {
		list, err := m.Client(bystander).Changes(ctx, cursor)
		if err != nil {
			return err
		}
		if !strings.Contains(asJSON(list.Changes), fmt.Sprintf(`"inForce":%v`, stands)) {
			return fmt.Errorf("got %s, want the denial with inForce = %v", asJSON(list), stands)
		}
		next = list.Cursor
		return nil
	})
	return next
}
