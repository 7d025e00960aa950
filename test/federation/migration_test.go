package federation_test

import (
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"mirnode/assertions/proof"
	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/base/pemfile"
	"mirnode/internal/testkit/bubble"
	"mirnode/internal/testkit/clustertest"
	"mirnode/internal/testkit/testtier"
	"mirnode/protocol"
)

// The nodes of TestAnIssuerOutlivesItsHome.
const oldHome, newHome, bystander, latecomer = 0, 1, 2, 3

// TestAnIssuerOutlivesItsHome follows a newsroom that revokes without its home and then moves, while
// the home, a thief and a buyer of a domain try to speak for it. Each step builds on the ones before.
// With an API key, a test can do everything that a dishonest home can write into an issuer's record.
func TestAnIssuerOutlivesItsHome(t *testing.T) { bubble.Test(t, testAnIssuerOutlivesItsHome) }

func testAnIssuerOutlivesItsHome(t *testing.T) {
	testtier.Scenario(t)
	m := &moving{Cluster: clustertest.Start(t, cluster.Options{Nodes: 4, Idle: []int{latecomer}}), t: t}
	for _, step := range []struct {
		name string
		play func()
	}{
		{"a newsroom publishes", m.publish},
		{"only an anchored key revokes", m.refuseStrangers},
		{"any node accepts a revocation", m.revokeElsewhere},
		{"any node accepts the revocation of a key", m.revokeKeyElsewhere},
		{"a move needs the domain and the key", m.refuseMoves},
		{"a home's own domain does not speak for the issuer", m.refuseTheHomesDomain},
		{"the issuer moves while its home goes on logging", m.move},
		{"the new ID ends old assertions", m.endOldAssertions},
		{"the answers are proved to be complete", m.proveAnswers},
		{"a restarted node and a late one give the same answers", m.joinLate},
	} {
		playStep(t, step.name, step.play)
	}
}

// moving is the state of that test.
type moving struct {
	*clustertest.Cluster
	t *testing.T

	old, next          *newsroom
	key, spare, stolen issuerKey         // the domain publishes key and stolen
	ids                map[string]string // of the old ID's assertions, by the name of the file
}

type issuerKey struct{ ed25519.PrivateKey }

func newIssuerKey(name string) issuerKey {
	seed := sha256.Sum256([]byte(name))
	return issuerKey{ed25519.NewKeyFromSeed(seed[:])}
}

func (k issuerKey) public() ed25519.PublicKey { return k.Public().(ed25519.PublicKey) }
func (k issuerKey) fingerprint() string       { return protocol.Fingerprint(k.public()) }
func (k issuerKey) sign(text []byte) []byte   { return ed25519.Sign(k.PrivateKey, text) }

func (k issuerKey) signed(payload []byte) client.Signed {
	return client.Signed{Payload: string(payload), Signature: k.sign(payload)}
}

// newsroom is an issuer with a client of its home that has its API key.
type newsroom struct {
	id     string
	home   *client.Client
	apiKey string
	token  string // of its domain
}

func (m *moving) newNewsroom(node int, name string, keys ...issuerKey) *newsroom {
	issuer, apiKey, err := m.Operator(node).CreateIssuer(m.t.Context(), name)
	m.Must(err)
	home, err := client.New(m.Node(node).URL, client.Options{APIKey: apiKey, Patience: client.NoRetries})
	m.Must(err)
	d := &newsroom{id: issuer.ID, home: home, apiKey: apiKey}
	m.addKeys(d, keys...)
	return d
}

func (m *moving) addKeys(d *newsroom, keys ...issuerKey) {
	for _, key := range keys {
		asked, err := d.home.KeyChallenge(m.t.Context(), d.id)
		m.Must(err)
		_, err = d.home.AddKey(m.t.Context(), d.id, client.NewKey{
			PublicKey: protocol.EncodePublicKey(key.public()), Challenge: asked.Challenge,
			Signature: key.sign([]byte(asked.Text)),
		})
		m.Must(err)
	}
}

// verify verifies a domain, and waits until the running nodes have seen it publish a key.
func (m *moving) verify(d *newsroom, domain string, key issuerKey) {
	task, err := d.home.StartDomain(m.t.Context(), d.id, domain)
	m.Must(err)
	d.token = task.Value
	m.changeTokens(domain, func(tokens []string) []string { return append(tokens, d.token) })
	_, err = d.home.CheckDomain(m.t.Context(), d.id)
	m.Must(err)
	m.awaitIssuer(d.id, "its key is anchored", func(r *client.IssuerRecord) bool {
		v := r.Issuer.Verification
		return v != nil && v.Domain == domain && keyOf(r, key).Anchor == "domain"
	})
}

func (m *moving) changeTokens(domain string, change func([]string) []string) {
	m.Must(cluster.UpdatePublished(m.State().Dir, func(p *cluster.Published) error {
		d, name := p.Domain(domain), protocol.VerifyLabel+domain
		d.SetText(name, change(d.Texts[name])...)
		return nil
	}))
}

func keyOf(r *client.IssuerRecord, key issuerKey) client.IssuerKey {
	for _, listed := range r.Keys {
		if listed.Fingerprint == key.fingerprint() {
			return listed
		}
	}
	return client.IssuerKey{}
}

func (m *moving) awaitIssuer(id, what string, holds func(*client.IssuerRecord) bool) {
	m.t.Helper()
	for _, node := range m.Running() {
		m.Await(m.Node(node).Name+": "+what, func(ctx context.Context) error {
			record, err := m.Client(node).Issuer(ctx, id)
			if err == nil && !holds(record) {
				err = fmt.Errorf("it answers %s", asJSON(record))
			}
			return err
		})
	}
}

func (m *moving) awaitFile(file, what string, holds func(*client.Lookup) bool) {
	m.t.Helper()
	for _, node := range m.Running() {
		m.Await(m.Node(node).Name+": "+what, func(ctx context.Context) error {
			found, err := m.Client(node).LookUp(ctx, hashOfFile(file), "")
			if err == nil && (len(found.Assertions) == 0 || !holds(found)) {
				err = fmt.Errorf("it answers %s", asJSON(found))
			}
			return err
		})
	}
}

func asJSON(v any) string {
	text, err := json.Marshal(v)
	if err != nil {
		return err.Error()
	}
	return string(text)
}

func hashOfFile(name string) string {
	sum := sha256.Sum256([]byte(name))
	return hex.EncodeToString(sum[:])
}

func timestampNow() string { return time.Now().UTC().Format(time.RFC3339Nano) }

func (d *newsroom) assertion(key issuerKey, file string, typ protocol.AssertionType, supersedes string) client.NewAssertion {
	payload := protocol.AssertionPayload{
		Artifact: sha256.Sum256([]byte(file)), Type: typ, IssuerID: d.id, Timestamp: timestampNow(), Supersedes: supersedes,
	}
	return client.NewAssertion{Signed: key.signed(payload.Encode())}
}

func (m *moving) assert(d *newsroom, key issuerKey, file string, typ protocol.AssertionType) string {
	m.t.Helper()
	written, err := d.home.Assert(m.t.Context(), d.assertion(key, file, typ, ""))
	m.Must(err)
	return written.Assertion.ID
}

func (d *newsroom) revocation(action protocol.RevocationAction, id string) []byte {
	payload := protocol.RevocationPayload{
		Action: action, AssertionID: id, IssuerID: d.id, Timestamp: timestampNow(), Reason: "a slip",
	}
	return payload.Encode()
}

// revoke sends a direct revocation of an assertion that author made to the new home.
func (m *moving) revoke(d, author *newsroom, key issuerKey, id string) error {
	payload := d.revocation(protocol.ActionRevoke, id)
	usual, err := protocol.NewRevocation(payload, key.fingerprint(), key.sign(payload))
	m.Must(err)
	direct, err := protocol.NewDirectRevocation(usual, author.id)
	m.Must(err)
	_, err = m.Client(newHome).Declare(m.t.Context(), direct)
	return err
}

func (m *moving) revokeKey(d *newsroom, key, target issuerKey, signedAt, compromisedAt time.Time) error {
	payload := (&protocol.IssuerKeyRevocationPayload{
		IssuerID: d.id, Fingerprint: target.fingerprint(), Time: signedAt, CompromisedAt: compromisedAt,
	}).Encode()
	record, err := protocol.NewIssuerKeyRevocation(payload, key.fingerprint(), key.sign(payload))
	m.Must(err)
	_, err = m.Client(newHome).Declare(m.t.Context(), record)
	return err
}

// moveTo sends a move that recognises all that the new home has of the old home's log.
func (m *moving) moveTo(from, to *newsroom, domain string, key issuerKey) error {
	held, err := m.Client(newHome).Logs(m.t.Context(), "")
	m.Must(err)
	p := protocol.MovePayload{IssuerID: from.id, To: to.id, Domain: domain, Time: time.Now()}
	for _, log := range held.Logs {
		if origin, _ := protocol.ParseOrigin(log.Origin); origin.Domain == m.Node(oldHome).Domain {
			p.Log, p.LogSize = origin, log.Size
		}
	}
	record, err := protocol.NewMove(p.Encode(), key.fingerprint(), key.sign(p.Encode()))
	m.Must(err)
	_, err = m.Client(newHome).Declare(m.t.Context(), record)
	return err
}

func (m *moving) refused(what string, err error, reason string) {
	m.t.Helper()
	if code := status(err); code < http.StatusBadRequest || code >= http.StatusInternalServerError ||
		!strings.Contains(err.Error(), reason) {
		m.t.Errorf("%s: got %v, want a refusal with %q", what, err, reason)
	}
}

// verifyOffline verifies the bystander's answer about an assertion with the nodes' keys alone.
func (m *moving) verifyOffline(id string, change func(answer string) string) (*proof.Verified, error) {
	proven, err := m.Client(bystander).Assertion(m.t.Context(), id)
	m.Must(err)
	keys := func(domain string) ([]ed25519.PublicKey, error) {
		for _, node := range m.State().Nodes {
			if node.Domain == domain {
				key, err := pemfile.ReadPublicKey(node.KeyFile)
				return []ed25519.PublicKey{key}, err
			}
		}
		return nil, nil
	}
	return proof.VerifyProof([]byte(change(string(proven.Raw))), proof.Options{Keys: keys, Network: protocol.Development})
}

func (m *moving) proved(id string) *proof.Verified {
	m.t.Helper()
	v, err := m.verifyOffline(id, func(answer string) string { return answer })
	m.Must(err)
	return v
}

// page returns the text of one of the bystander's pages, without the words that its scripts carry.
func (m *moving) page(path string) string {
	answer, err := m.Client(bystander).Do(m.t.Context(), client.Request{Path: path})
	m.Must(err)
	m.Must(answer.Err())
	_, main, _ := strings.Cut(string(answer.Body), "<main")
	main, _, _ = strings.Cut(main, "</main>")
	return main
}

func (m *moving) publish() {
	m.key, m.spare, m.stolen = newIssuerKey("key"), newIssuerKey("spare"), newIssuerKey("stolen")
	m.Publish("news.test", m.key.public())
	m.Publish("news.test", m.stolen.public())
	m.old = m.newNewsroom(oldHome, "Example News", m.key, m.spare, m.stolen)
	m.verify(m.old, "news.test", m.key)
	m.ids = map[string]string{
		"by the thief": m.assert(m.old, m.stolen, "by the thief", protocol.IssuedBy),
		"unanchored":   m.assert(m.old, m.spare, "unanchored", protocol.IssuedBy),
	}
	for _, file := range []string{"wrong", "corrected", "superseded", "revoked later", "kept"} {
		m.ids[file] = m.assert(m.old, m.key, file, protocol.IssuedBy)
	}
	m.awaitFile("kept", "it has the assertions", func(*client.Lookup) bool { return true })
}

func (m *moving) refuseStrangers() {
	m.Publish("other.test", m.spare.public())
	other := m.newNewsroom(newHome, "Other", m.spare)
	m.verify(other, "other.test", m.spare)
	forged := issuerKey{slices.Concat(m.spare.Seed(), []byte(m.key.public()))}

	m.refused("a key that only the home lists", m.revoke(m.old, m.old, m.spare, m.ids["wrong"]), "has not seen")
	m.refused("another issuer", m.revoke(other, m.old, m.spare, m.ids["wrong"]), "is by the issuer")
	m.refused("another author", m.revoke(other, other, m.spare, m.ids["wrong"]), "assertedBy")
	m.refused("a wrong signature", m.revoke(m.old, m.old, forged, m.ids["wrong"]), "does not verify")
	m.refused("an unanchored key against an anchored one",
		m.revokeKey(m.old, m.spare, m.key, time.Now(), time.Time{}), "has not seen")
	m.refused("an old timestamp", m.revokeKey(m.old, m.key, m.key, time.Now().Add(-time.Hour), time.Time{}), "timestamp")
}

func (m *moving) revokeElsewhere() {
	m.Must(m.revoke(m.old, m.old, m.key, m.ids["wrong"]))
	m.awaitFile("wrong", "it is revoked", func(l *client.Lookup) bool {
		return l.Assertions[0].Revoked && l.Assertions[0].RevocationReason == "a slip"
	})
	if v := m.proved(m.ids["wrong"]); v.Revocation == nil {
		m.t.Error("the proof has no revocation")
	}
	if _, err := m.verifyOffline(m.ids["wrong"], strings.NewReplacer("a slip", "a fake").Replace); err == nil {
		m.t.Error("a changed revocation verifies")
	}
	m.assert(m.old, m.key, "wrong", protocol.IssuedBy) // the home knows that the first one has ended
}

func (m *moving) revokeKeyElsewhere() {
	m.Must(m.revokeKey(m.old, m.key, m.stolen, time.Now(), time.Now().Add(-time.Hour)))
	m.awaitFile("by the thief", "the key is reported", func(l *client.Lookup) bool {
		return !l.Assertions[0].KeyRevokedAt.IsZero() && !l.Assertions[0].KeyCompromisedAt.IsZero()
	})
	_, err := m.old.home.Assert(m.t.Context(), m.old.assertion(m.stolen, "more", protocol.IssuedBy, ""))
	m.refused("an assertion by the revoked key", err, "revoked")
	m.refused("a revocation by the revoked key", m.revoke(m.old, m.old, m.stolen, m.ids["kept"]), "is revoked")
	m.awaitIssuer(m.old.id, "the home has updated the issuer's record", func(r *client.IssuerRecord) bool {
		return strings.Contains(r.Record, "compromisedAt")
	})
	if v := m.proved(m.ids["by the thief"]); !v.Compromised {
		m.t.Error("the proof does not say that the key was compromised")
	}
}

func (m *moving) refuseMoves() {
	thief := m.newNewsroom(newHome, "Example News", m.key)
	m.refused("a thief without the domain", m.moveTo(m.old, thief, "news.test", m.key), "verify the domain")
	m.Publish("thief.test", m.key.public())
	m.verify(thief, "thief.test", m.key)
	m.refused("a thief with another domain", m.moveTo(m.old, thief, "thief.test", m.key), "held that domain")

	// The buyer's domain goes on publishing the seller's key.
	sellers, buyers := newIssuerKey("seller"), newIssuerKey("buyer")
	m.Publish("sold.test", sellers.public())
	m.Publish("sold.test", buyers.public())
	seller := m.newNewsroom(oldHome, "Seller", sellers)
	m.verify(seller, "sold.test", sellers)
	m.assert(seller, sellers, "sold", protocol.IssuedBy)
	m.changeTokens("sold.test", func([]string) []string { return nil })
	buyer := m.newNewsroom(newHome, "Seller", buyers)
	m.verify(buyer, "sold.test", buyers)
	m.awaitIssuer(seller.id, "the seller has lost the domain", func(r *client.IssuerRecord) bool {
		return r.Issuer.Verification == nil
	})
	m.refused("the buyer", m.moveTo(seller, buyer, "sold.test", buyers), "does not list the key")
	m.refused("the seller", m.moveTo(seller, buyer, "sold.test", sellers), "register the key")
	m.addKeys(seller, buyers)
	m.awaitIssuer(seller.id, "the home has added the buyer's key", func(r *client.IssuerRecord) bool {
		return len(r.Keys) == 2
	})
	m.refused("the buyer with the old home's help", m.moveTo(seller, buyer, "sold.test", buyers), "held that domain")
	m.assert(buyer, buyers, "sold", protocol.NotIssuedBy)
	m.awaitFile("sold", "the holders are two parties", func(l *client.Lookup) bool { return l.Conflicts })
}

func (m *moving) refuseTheHomesDomain() {
	homes := newIssuerKey("home")
	m.Publish("evil.test", homes.public())
	m.addKeys(m.old, homes)
	m.verify(m.old, "evil.test", homes)
	puppet := m.newNewsroom(newHome, "Example News", homes)
	m.verify(puppet, "evil.test", homes)
	m.refused("a revocation", m.revoke(m.old, m.old, homes, m.ids["kept"]), "has not seen")
	m.refused("a key's revocation", m.revokeKey(m.old, homes, m.key, time.Now(), time.Time{}), "has not seen")
	m.refused("a move", m.moveTo(m.old, puppet, "evil.test", homes), "earlier domain news.test")
}

func (m *moving) move() {
	ctx := m.t.Context()
	m.next = m.newNewsroom(newHome, "Example News Ltd", m.key, m.stolen)
	m.verify(m.next, "news.test", m.key)
	m.assert(m.next, m.key, "corrected", protocol.NotIssuedBy)
	m.awaitFile("corrected", "the IDs disagree", func(l *client.Lookup) bool { return l.Conflicts })
	m.refused("a move by a revoked key", m.moveTo(m.old, m.next, "news.test", m.stolen), "has revoked the key")

	m.Must(m.Partition([][]int{{oldHome}}, cluster.Reset))
	m.Must(m.moveTo(m.old, m.next, "news.test", m.key))
	m.ids["afterwards"] = m.assert(m.old, m.key, "afterwards", protocol.IssuedBy)
	_, err := m.old.home.RevokeAssertion(ctx, m.ids["unanchored"],
		m.spare.signed(m.old.revocation(protocol.ActionRevoke, m.ids["unanchored"])))
	m.Must(err)
	_, err = m.old.home.EditAssertion(ctx, m.ids["kept"], map[string]any{"context": "We lied."})
	m.Must(err)
	_, err = m.old.home.RevokeKey(ctx, m.old.id, m.key.fingerprint(), time.Now().Add(-time.Hour))
	m.Must(err)
	m.assert(m.old, m.spare, "last", protocol.IssuedBy)
	m.Must(m.Heal())

	m.awaitFile("last", "it does not speak for the issuer", func(l *client.Lookup) bool {
		issuer := l.Assertions[0].Issuer
		return issuer.AfterMove && !issuer.Verified && issuer.Verification == nil && issuer.Party() == m.old.id
	})
	m.awaitFile("unanchored", "the old home's revocation does not count", func(l *client.Lookup) bool {
		return !l.Assertions[0].Revoked
	})
	m.awaitFile("corrected", "the issuer does not disagree with itself", func(l *client.Lookup) bool {
		a, b := l.Assertions[0].Issuer, l.Assertions[1].Issuer
		return !l.Conflicts && a.Party() == b.Party() && a.Name == b.Name && asJSON(a.Verification) == asJSON(b.Verification)
	})
	m.awaitFile("kept", "it stays as it was", func(l *client.Lookup) bool {
		a := l.Assertions[0]
		v := a.Issuer.Verification
		return a.Context == "" && a.KeyRevokedAt.IsZero() && a.Anchor == "domain" && a.DomainWhenLogged == nil &&
			a.Issuer.ID == m.old.id && v != nil && v.Domain == "news.test" && v.Since.Before(a.CreatedAt)
	})
	if page := m.page("/a/" + hashOfFile("corrected")); strings.Contains(page, "disagree") {
		m.t.Errorf("the page shows two parties:\n%s", page)
	}
	if page := m.page("/a/" + hashOfFile("last")); !strings.Contains(page, "after the signer had moved") {
		m.t.Errorf("the page has no caution:\n%s", page)
	}
	for _, path := range []string{"/domains/news.test", "/issuers/" + m.old.id} {
		browserSees(m.Cluster, bystander, path, "Example News Ltd", hashOfFile("kept"), "!"+hashOfFile("last"), "!We lied")
	}
	_, err = m.old.home.Assert(ctx, m.old.assertion(m.spare, "more", protocol.IssuedBy, ""))
	m.refused("an assertion at the old home", err, "has moved")
	if !m.proved(m.ids["afterwards"]).AfterMove || m.proved(m.ids["kept"]).AfterMove {
		m.t.Error("the proofs do not tell what was logged after the move")
	}
	if _, err := m.verifyOffline(m.ids["afterwards"], strings.NewReplacer(`,"afterMove":true`, "").Replace); err == nil {
		m.t.Error("an answer verifies that passes a later entry off as the issuer's")
	}
}

func (m *moving) endOldAssertions() {
	ctx, home := m.t.Context(), m.next.home
	_, err := home.Assert(ctx, m.next.assertion(m.key, "kept", protocol.IssuedBy, ""))
	m.refused("a second active assertion", err, "from an earlier home")
	_, err = home.RevokeAssertion(ctx, m.ids["revoked later"],
		m.key.signed(m.next.revocation(protocol.ActionRevoke, m.ids["revoked later"])))
	m.Must(err)
	former := m.ids["superseded"]
	successor, err := home.SupersedeAssertion(ctx, former, m.key.signed(m.next.revocation(protocol.ActionSupersede, former)),
		m.next.assertion(m.key, "superseded", protocol.NotIssuedBy, former))
	m.Must(err)
	m.awaitFile("revoked later", "it is revoked", func(l *client.Lookup) bool { return l.Assertions[0].Revoked })
	m.awaitFile("superseded", "it is superseded", func(l *client.Lookup) bool {
		return len(l.Assertions) == 2 && l.Assertions[1].SupersededBy == successor.Assertion.ID && !l.Conflicts
	})
	if m.proved(former).Successor == nil {
		m.t.Error("the proof has no successor")
	}
	m.proved(successor.Assertion.ID)

	whole := m.list(ctx, bystander, m.next.id, 200)
	if want := len(m.ids) + 4; len(whole) != want { // "wrong" again, "last", and two of the new ID
		m.t.Errorf("the list has %d assertions, want %d", len(whole), want)
	}
	for _, limit := range []int{1, 2, 3} {
		if paged := m.list(ctx, bystander, m.old.id, limit); !slices.Equal(paged, whole) {
			m.t.Errorf("in pages of %d, the old ID lists\n%s\nand the new one\n%s", limit, paged, whole)
		}
	}
}

// list returns what a node says about each of an issuer's assertions, apart from its own times.
func (m *moving) list(ctx context.Context, node int, issuer string, limit int) (lines []string) {
	for cursor := ""; ; {
		page, err := m.Client(node).IssuerAssertions(ctx, issuer, limit, cursor)
		if err != nil {
			return []string{err.Error()}
		}
		for _, a := range page.Assertions {
			lines = append(lines, asJSON([]any{
				a.ID, a.Issuer.Party(), a.Issuer.Name, a.Issuer.Verification, a.Issuer.AfterMove, a.Context, a.Revoked,
				a.RevokedAt, a.SupersededBy, a.KeyRevokedAt, a.KeyCompromisedAt, a.DomainWhenLogged,
			})+"\n")
		}
		if cursor = page.NextCursor; cursor == "" {
			return lines
		}
	}
}

// joinLate starts a node when the domain has neither the old token nor the keys that signed the records.
func (m *moving) joinLate() {
	m.changeTokens("news.test", func([]string) []string { return []string{m.next.token} })
	m.Must(cluster.UpdatePublished(m.State().Dir, func(p *cluster.Published) error {
		p.Domain("news.test").Keys = nil
		return nil
	}))
	want := m.list(m.t.Context(), newHome, m.next.id, 200)
	m.Must(m.Stop(bystander), m.Start(m.t.Context(), bystander), m.Start(m.t.Context(), latecomer))
	for _, node := range []int{bystander, latecomer} {
		m.Await(m.Node(node).Name+" agrees", func(ctx context.Context) error {
			if got := m.list(ctx, node, m.next.id, 200); !slices.Equal(got, want) {
				return fmt.Errorf("it lists\n%s\ninstead of\n%s", got, want)
			}
			return nil
		})
	}
}
