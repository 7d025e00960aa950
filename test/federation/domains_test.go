package federation_test

import (
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/testkit/bubble"
	"mirnode/internal/testkit/clustertest"
	"mirnode/protocol"
)

// domainHolder is an issuer that verifies domains and signs assertions at its home.
type domainHolder struct {
	w    *world
	home *client.Client
	id   string
	key  ed25519.PrivateKey
	made int // assertions
}

func (w *world) newDomainHolder(node int, name string) *domainHolder {
	w.t.Helper()
	ctx := w.t.Context()
	issuer, apiKey, err := w.Operator(node).CreateIssuer(ctx, name)
	w.Must(err)
	public, key, err := ed25519.GenerateKey(nil)
	w.Must(err)
	h := &domainHolder{w: w, home: w.Client(node).WithAPIKey(apiKey), id: issuer.ID, key: key}
	challenge, err := h.home.KeyChallenge(ctx, h.id)
	w.Must(err)
	_, err = h.home.AddKey(ctx, h.id, client.NewKey{
		Algorithm: protocol.Ed25519, PublicKey: base64.StdEncoding.EncodeToString(public),
		Challenge: challenge.Challenge, Signature: ed25519.Sign(key, []byte(challenge.Text)),
	})
	w.Must(err)
	return h
}

// takeOver makes the issuer's token the only one that a domain publishes, and waits until all
// running nodes have confirmed it.
func (h *domainHolder) takeOver(domain string) {
	w := h.w
	w.t.Helper()
	task, err := h.home.StartDomain(w.t.Context(), h.id, domain)
	w.Must(err)
	w.Must(cluster.UpdatePublished(w.State().Dir, func(p *cluster.Published) error {
		p.Domain(domain).Records = []string{fmt.Sprintf("_mir-verify TXT %q", task.Value)}
		return nil
	}))
	_, err = h.home.CheckDomain(w.t.Context(), h.id)
	w.Must(err)
	for _, i := range w.Running() {
		w.Await(w.Node(i).Name+" confirms "+domain, func(ctx context.Context) error {
			record, err := w.Client(i).Issuer(ctx, h.id)
			if err == nil && (record.Issuer.Verification == nil || record.Issuer.Verification.Domain != domain) {
				return fmt.Errorf("the issuer is %+v", record.Issuer)
			}
			return err
		})
	}
}

// assert signs for a new file, and returns the file's hash once all running nodes have the assertion.
func (h *domainHolder) assert() string {
	w := h.w
	w.t.Helper()
	h.made++
	file := sha256.Sum256(fmt.Append(nil, h.id, h.made))
	h.assertAbout(file)
	hash := fmt.Sprintf("%x", file)
	w.awaitDomainFacts(w.Running(), hash, "")
	return hash
}

func (h *domainHolder) assertAbout(file [32]byte) {
	h.w.t.Helper()
	payload := (&protocol.AssertionPayload{
		Artifact: file, Type: protocol.IssuedBy, IssuerID: h.id, Timestamp: time.Now().UTC().Format(time.RFC3339),
	}).Encode()
	_, err := h.home.Assert(h.w.t.Context(), client.NewAssertion{
		Signed: client.Signed{Payload: string(payload), Signature: ed25519.Sign(h.key, payload)},
	})
	h.w.Must(err)
}

// awaitDomainFacts waits until the nodes state these facts about a file's only assertion. If want is
// empty, any facts will do.
func (w *world) awaitDomainFacts(nodes []int, hash, want string) {
	w.t.Helper()
	for _, i := range nodes {
		w.Await(w.Node(i).Name+" states "+want, func(ctx context.Context) error {
			found, err := w.Client(i).LookUp(ctx, hash, "")
			if err != nil {
				return err
			}
			if len(found.Assertions) != 1 {
				return fmt.Errorf("it has %d assertions", len(found.Assertions))
			}
			if got := domainFacts(&found.Assertions[0]); want != "" && got != want {
				return fmt.Errorf("it states %s", got)
			}
			return nil
		})
	}
}

func domainFacts(a *client.Assertion) string {
	facts := "now unverified"
	if v := a.Issuer.Verification; v != nil {
		facts = "now " + v.Domain
	}
	if d := a.DomainWhenLogged; d != nil {
		if facts += fmt.Sprintf(", then %q, %s", d.Domain, d.Change); d.Unconfirmed {
			facts += ", unconfirmed"
		}
	}
	if a.Issuer.Namesakes != nil {
		for _, n := range a.Issuer.Namesakes.Issuers {
			facts += ", like " + n.Domain
		}
	}
	return facts
}

// feedUntil returns the issuer's events from the first one to the first that is of the type.
func (h *domainHolder) feedUntil(typ string) (events []*client.FeedEvent) {
	h.w.t.Helper()
	ctx, cancel := context.WithTimeout(h.w.t.Context(), clustertest.Patience)
	defer cancel()
	for event, err := range h.home.Watch(ctx, client.FeedQuery{Cursor: "0"}) {
		h.w.Must(err)
		if events = append(events, event); event.Type == typ {
			return events
		}
	}
	h.w.t.Fatalf("the feed has no event of the type %s", typ)
	return nil
}

// TestADomainsPastIsNotRewritten follows a newsroom's domain through an impostor, a move and a sale,
// at the home, at a second node, and at one that joins afterwards.
func TestADomainsPastIsNotRewritten(t *testing.T) { bubble.Test(t, testADomainsPastIsNotRewritten) }

func testADomainsPastIsNotRewritten(t *testing.T) {
	w := startWorld(t, cluster.Options{Nodes: 3, Idle: []int{2}})
	both := []int{0, 1}
	herald := w.newDomainHolder(0, "The Daily Herald")
	early := herald.assert()
	herald.takeOver("herald.test")
	genuine := herald.assert()
	w.awaitDomainFacts(both, early, `now herald.test, then "", added`)
	w.awaitDomainFacts(both, genuine, "now herald.test")

	impostor := w.newDomainHolder(1, "The Daily HeraId")
	unproved := impostor.assert()
	w.awaitDomainFacts(both, unproved, "now unverified, like herald.test")
	impostor.takeOver("heraid.test")
	forged := impostor.assert()
	w.awaitDomainFacts(both, forged, "now heraid.test, like herald.test")
	w.awaitDomainFacts(both, genuine, "now herald.test, like heraid.test")
	events := herald.feedUntil(client.FeedNamesake)
	if alert := events[len(events)-1]; !alert.Alert || alert.Data.Issuer != impostor.id {
		t.Errorf("the newsroom was told %+v", alert)
	}

	impostor.takeOver("other.test")
	w.awaitDomainFacts(both, forged, `now other.test, then "heraid.test", replaced, like herald.test`)

	buyer := w.newDomainHolder(1, "Buyer")
	buyer.takeOver("herald.test")
	w.awaitDomainFacts(both, genuine, `now unverified, then "herald.test", succeeded, like other.test`)
	browserSees(w.Cluster, 1, "/domains/herald.test", "Buyer", "may have changed hands", herald.id, "!Daily", "!"+genuine)
	browserSees(w.Cluster, 1, "/issuers/"+herald.id, "no verified domain", genuine, "now confirms another signer")
	w.Await("the seller's home ends the verification", func(ctx context.Context) error {
		record, err := w.Client(1).Issuer(ctx, herald.id)
		if err == nil && record.Issuer.Detail != "" {
			return fmt.Errorf("the record still names the domain: %s", record.Issuer.Detail)
		}
		return err
	})
	w.awaitClaims(both, w.submit(0, w.claimOf(w.newSigner("herald.test")))[0].claim)
	buyer.feedUntil(client.FeedClaim)
	// The feed follows the store in order, so it has passed the claim when it reports this.
	buyer.assertAbout(sha256.Sum256(fmt.Append(nil, herald.id, 1)))
	isClaim := func(e *client.FeedEvent) bool { return e.Type == client.FeedClaim }
	if slices.ContainsFunc(herald.feedUntil(client.FeedAssertion), isClaim) {
		t.Error("the seller's feed has the buyer's claim")
	}
	apiKey, err := herald.home.NewAPIKey(t.Context(), herald.id,
		client.NewAPIKey{Label: "shop", Scopes: []string{"events"}})
	w.Must(err)
	sent := slices.Values([]client.Event{
		{UserExternalID: "reader", Type: "transaction.completed", OccurredAt: time.Now().Format(time.RFC3339)},
	})
	for _, err := range herald.home.WithAPIKey(apiKey.Secret).SendEvents(t.Context(), sent, client.SubmitOptions{}) {
		if status(err) != http.StatusForbidden || !strings.Contains(err.Error(), "no verified domain") {
			t.Errorf("the seller's event got %v, want a refusal", err)
		}
	}

	w.restart(2)
	late := []int{2}
	w.awaitDomainFacts(late, forged, `now other.test, then "heraid.test", replaced`)
	w.awaitDomainFacts(late, genuine, `now unverified, then "herald.test", succeeded, like other.test`)
}
