package federation_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/testkit/clustertest"
	"mirnode/internal/testkit/proctest"
	"mirnode/internal/testkit/testtier"
	"mirnode/protocol"
)

// The tables of docs/spec/keys.md are this test's vectors. This file makes each row happen, and
// keyendverifiers_test.go asks the verifiers. They need real sockets, because one of them is Node.js.

// keyStory is one row. Its domain has two keys, and the first one signs.
type keyStory struct {
	*keyWorld
	domain      string
	first, next issuerKey
	want        []string
	sign        func() // makes the row's record, and has the node log it

	claim *protocol.Claim
	desk  *publisher // nil for a claim
	id    string     // of the statement
}

// keyStories has what happens in each row, by its first cell.
var keyStories = map[string]func(s *keyStory){
	"Nothing": func(s *keyStory) { s.sign() },
	"The key expired later": func(s *keyStory) {
		s.sign()
		s.expireKey(s.recently())
	},
	"It was logged after the key expired": func(s *keyStory) {
		s.expireKey(s.recently())
		s.sign()
	},
	"A buyer backdated the expiry": func(s *keyStory) {
		s.sign()
		s.expireKey(time.Now().Add(-year))
	},
	"The key was removed later": func(s *keyStory) {
		s.sign()
		s.withdraw(s.signer(s.first))
		s.awaitNoticed()
	},
	"The domain removed all its keys later": func(s *keyStory) {
		s.sign()
		s.removeAllKeys()
	},
	"It was logged after the domain had removed all its keys": func(s *keyStory) {
		s.removeAllKeys()
		s.sign()
	},
	"The key was stolen later, and is revoked and removed": func(s *keyStory) {
		s.sign()
		s.linkKeys()
		s.reportTheft(nextMillisecond())
		s.revokeKey()
		s.withdraw(s.signer(s.first))
		s.awaitNoticed()
	},
	"The key was replaced later": func(s *keyStory) {
		s.sign()
		s.issuers.addKeys(s.desk.newsroom, s.next)
		draft := protocol.Predecessor{IssuerID: s.desk.id, Previous: s.first.fingerprint(), Until: nextMillisecond()}
		record, err := draft.WithSignature(s.next.fingerprint(), s.next.sign(draft.Text()))
		s.declare(0, record, err)
		s.withdraw(s.signer(s.first))
		s.awaitNoticed()
	},
	"The key was revoked later": func(s *keyStory) {
		s.sign()
		s.revokeKey()
	},
	"The key was stolen later": func(s *keyStory) {
		s.sign()
		s.linkKeys()
		s.reportTheft(nextMillisecond())
	},
	"It was logged during a theft": (*keyStory).signDuringTheft,
	"It was logged during a theft, and the key is revoked": func(s *keyStory) {
		s.signDuringTheft()
		s.revokeKey()
	},
	"It was logged during a theft, and the notice's signer is replaced, revoked and removed": func(s *keyStory) {
		s.signDuringTheft()
		s.retireNextKey()
	},
	"The theft's date was corrected to a later one": func(s *keyStory) {
		s.signDuringTheft()
		s.reportTheft(nextMillisecond())
	},
	"An unrelated key reported a theft": func(s *keyStory) {
		s.sign()
		s.reportTheft(time.Now().Add(-time.Hour))
	},
	"The domain corrected the issuer's date of a theft": func(s *keyStory) {
		s.sign()
		s.linkKeys()
		since := nextMillisecond()
		_, err := s.Client(0).WithAPIKey(s.desk.apiKey).RevokeKey(
			s.t.Context(), s.desk.id, s.first.fingerprint(), time.Now().Add(-year))
		s.Must(err)
		s.reportTheft(since)
	},
	disownedRow: func(s *keyStory) {
		s.sign()
		s.withdraw(s.signer(s.first))
		s.awaitNoticed()
		s.reportTheft(time.Now().Add(-time.Hour))
		_, err := s.Client(0).DomainKeys(s.t.Context(), s.domain, "") // the node decides before it answers
		s.Must(err)
	},
}

// disownedRow is the one whose second key is older than its first.
const disownedRow = "An older key disowned the key"

// publishKeys publishes both keys at once, or waits until the node has seen only the second one.
func (s *keyStory) publishKeys(secondIsOlder bool) {
	s.Publish(s.domain, s.next.public())
	if secondIsOlder {
		s.claimWith(s.next)
	}
	s.Publish(s.domain, s.first.public())
	if secondIsOlder {
		s.awaitKeys(2)
	}
}

func (s *keyStory) awaitKeys(count int) {
	s.Await("the node sees all keys of "+s.domain, func(ctx context.Context) error {
		report, err := s.Client(0).DomainKeys(ctx, s.domain, "")
		if err == nil && len(report.Keys) != count {
			return fmt.Errorf("its keys are %s, want %d", asJSON(report.Keys), count)
		}
		return err
	})
}

func (s *keyStory) signer(key issuerKey) signer { return signer{s.domain, key.PrivateKey} }

// recently returns an expiry that has just taken effect. Claims get five more minutes, and are dated an hour ago.
func (s *keyStory) recently() time.Time {
	if s.desk == nil {
		return time.Now().Add(-2 * protocol.ClockSkew)
	}
	return nextMillisecond()
}

func (s *keyStory) expireKey(at time.Time) {
	s.setExpiry(s.domain, at, protocol.EncodePublicKey(s.first.public()))
	if s.desk != nil || s.claim != nil { // a node does not watch a domain that has signed nothing
		s.awaitNoticed()
	}
}

// setExpiry gives a domain's key an expiry, or all its keys if public is "". DNS could not show it.
func (w *keyWorld) setExpiry(domain string, at time.Time, public string) {
	w.Must(cluster.UpdatePublished(w.State().Dir, func(p *cluster.Published) error {
		for i := range p.Domain(domain).Keys {
			if key := &p.Domain(domain).Keys[i]; public == "" || key.Public == public {
				key.Expires, key.Channels = &at, []protocol.Channel{protocol.WellKnown}
			}
		}
		return nil
	}))
}

// awaitNoticed waits until the node has noticed that the first key has an expiry, or is withdrawn.
func (s *keyStory) awaitNoticed() {
	s.Await("the node notices the change at "+s.domain, func(ctx context.Context) error {
		if s.desk != nil {
			return s.lacksAnchor(ctx)
		}
		report, err := s.Client(0).DomainKeys(ctx, s.domain, "")
		if err != nil {
			return err
		}
		for _, seen := range report.History {
			if seen.Fingerprint == s.first.fingerprint() && (seen.Gone || !seen.Expires.IsZero()) {
				return nil
			}
		}
		return fmt.Errorf("its observations are %s, want one with the change", asJSON(report.History))
	})
	nextMillisecond()
}

func (s *keyStory) lacksAnchor(ctx context.Context) error {
	// A node notices the change when it next looks the domain up.
	if _, err := s.Client(0).DomainKeys(ctx, s.domain, ""); err != nil {
		return err
	}
	record, err := s.Client(0).Issuer(ctx, s.desk.id)
	if err == nil && keyOf(record, s.first).Anchor != client.AnchorHome {
		return fmt.Errorf("the key is %s, want it without an anchor", asJSON(keyOf(record, s.first)))
	}
	return err
}

func (s *keyStory) removeAllKeys() {
	s.withdraw(s.signer(s.next))
	s.withdraw(s.signer(s.first))
	s.awaitNoticed()
}

func (s *keyStory) linkKeys() { s.link(0, s.signer(s.first), s.signer(s.next), time.Now()) }

func (s *keyStory) revokeKey() {
	nextMillisecond()
	record, err := protocol.NewKeyRevocation(s.domain, protocol.Development, s.first.PrivateKey)
	s.declare(0, record, err)
}

// retireNextKey gives the second key a published successor, and then revokes and removes it.
func (s *keyStory) retireNextKey() {
	third := newIssuerKey("third " + s.domain)
	s.Publish(s.domain, third.public())
	s.link(0, s.signer(s.next), s.signer(third), time.Now())
	s.awaitKeys(3)
	record, err := protocol.NewKeyRevocation(s.domain, protocol.Development, s.next.PrivateKey)
	s.declare(0, record, err)
	s.withdraw(s.signer(s.next))
	s.awaitKeys(2)
}

func (s *keyStory) reportTheft(since time.Time) {
	record, err := protocol.KeyCompromiseDraft{
		Domain: s.domain, Network: protocol.Development, Compromised: s.first.fingerprint(), Since: since, Issued: time.Now(),
	}.Sign(s.next.PrivateKey)
	s.declare(0, record, err)
}

func (s *keyStory) signDuringTheft() {
	s.sign()
	s.linkKeys()
	s.reportTheft(time.Now().Add(-time.Minute))
}

// keyWorld is a node, and a folder for the commands.
type keyWorld struct {
	*world
	issuers *moving
	mir     program
	scripts []scriptQuestion
}

// storiesOf returns the rows of the table under a heading, whose domains publish both keys.
func (w *keyWorld) storiesOf(page, heading string) map[string]*keyStory {
	_, section, _ := strings.Cut(page, "\n### "+heading+"\n")
	section, _, _ = strings.Cut(section, "\n##")
	_, table, _ := strings.Cut(section, "---|\n")
	table, _, _ = strings.Cut(table, "\n\n")
	stories := map[string]*keyStory{}
	for row := range strings.Lines(table) {
		cells := strings.Split(strings.Trim(row, "| \n"), " | ")
		if keyStories[cells[0]] == nil {
			w.t.Fatalf("the row %q has no story", cells[0])
		}
		domain := fmt.Sprintf("%s%d.test", strings.ToLower(heading[:5]), len(stories))
		s := &keyStory{
			keyWorld: w, domain: domain, first: newIssuerKey(domain), next: newIssuerKey("next " + domain), want: cells[1:],
		}
		s.publishKeys(cells[0] == disownedRow)
		stories[cells[0]] = s
	}
	if len(stories) == 0 {
		w.t.Fatalf("the page has no table under %q", heading)
	}
	return stories
}

func (s *keyStory) signClaim() { s.claim = s.claimWith(s.first) }

// claimWith submits a claim, and waits until the node has observed its key.
func (s *keyStory) claimWith(key issuerKey) *protocol.Claim {
	draft := protocol.Draft{
		Type: "mir.transaction.completed", Domain: s.domain, Subject: protocol.Subject(s.domain, "customer"),
		Timestamp: time.Now().UTC().Add(-time.Hour).Format(time.RFC3339),
	}
	claim, err := draft.Sign(key.PrivateKey)
	s.Must(err)
	s.submit(0, claim)
	s.awaitObserved(s.signer(key), false, time.Now)
	return claim
}

func TestEveryVerifierKnowsWhenAKeyEnds(t *testing.T) {
	testtier.Scenario(t)
	proctest.NodeProgram(t)
	t.Parallel()
	c := clustertest.Start(t, cluster.Options{Nodes: 1})
	w := &keyWorld{
		world: &world{Cluster: c, t: t}, issuers: &moving{Cluster: c, t: t},
		mir: program{dir: t.TempDir(), env: variablesOf(c.State())},
	}
	c.AwaitReady(0)
	page, err := os.ReadFile("../../docs/spec/keys.md")
	c.Must(err)
	claims, statements := w.storiesOf(string(page), "Claims"), w.storiesOf(string(page), "Statements about files")
	for name, s := range claims {
		s.sign = s.signClaim
		keyStories[name](s)
	}
	for name, s := range statements {
		s.desk = w.newPublisher(0, s.domain, s.domain, s.first)
		s.sign = func() { s.id = w.issuers.assert(s.desk.newsroom, s.first, s.domain, protocol.NotIssuedBy) }
		c.Must(os.WriteFile(filepath.Join(w.mir.dir, s.domain), []byte(s.domain), 0o600))
		keyStories[name](s)
	}
	w.awaitIndex()
	for name, s := range claims {
		s.checkClaim(name)
	}
	for name, s := range statements {
		s.checkStatement(name)
	}
	w.askJavaScript()
	w.checkRelays(claims["Nothing"], claims["The key expired later"])
	w.checkAdvice(claims["The key was stolen later, and is revoked and removed"])
	w.checkCorrection(claims["It was logged during a theft"])
	w.checkEventsWarning(statements["Nothing"])
	w.checkExpiredLogKey(claims["Nothing"], statements["Nothing"], statements["The key expired later"])
}
