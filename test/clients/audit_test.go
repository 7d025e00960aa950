package clients_test

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/stage/testnet"
	"mirnode/internal/testkit/clustertest"
	"mirnode/internal/testkit/testtier"
	"mirnode/internal/testkit/traces"
	"mirnode/protocol"
	"mirnode/store/kv"
	"mirnode/translog"
)

// platform is a partner with a key of its own, and an API key with all that this file needs.
type platform struct {
	*issuer
	domain string
	key    ed25519.PrivateKey
}

func newPlatform(t *testing.T, c *clustertest.Cluster, node int, domain string) *platform {
	t.Helper()
	made, apiKey, err := c.Operator(node).CreateIssuer(t.Context(), "The "+domain)
	c.Must(err)
	p := &platform{issuer: &issuer{t: t, home: c.Client(node).WithAPIKey(apiKey), id: made.ID}, domain: domain}
	var fresh struct{ APIKey string }
	c.Must(json.Unmarshal(p.post("/issuers/"+p.id+"/api-keys", []byte(`{"label":"x","scopes":["manage","history","audit"]}`), 201), &fresh))
	p.home, p.apiKey = p.home.WithAPIKey(fresh.APIKey), fresh.APIKey
	p.publishKey(c)
	p.verifyDomain(c, domain)
	return p
}

func (p *platform) publishKey(c *clustertest.Cluster) (fingerprint string) {
	public, private, _ := ed25519.GenerateKey(nil)
	p.key = private
	c.Publish(p.domain, public)
	return protocol.Fingerprint(public)
}

func (p *platform) claim(user int) *protocol.Claim {
	claim, _ := (&protocol.Draft{
		Type: "mir.transaction.completed", Domain: p.domain, Subject: protocol.Subject(p.domain, fmt.Sprint(user)), Timestamp: now(),
	}).Sign(p.key)
	return claim
}

// mirAt runs the program against a node of the cluster, and returns its output and its exit code.
func mirAt(t *testing.T, c *clustertest.Cluster, node int, apiKey, input string, args ...string) (string, int) {
	program, err := clustertest.Program()
	c.Must(err)
	cmd := exec.CommandContext(t.Context(), program, args...)
	cmd.Dir, cmd.Stdin = t.TempDir(), strings.NewReader(input)
	cmd.Env = []string{"MIR_NODE=" + c.Node(node).URL, "MIR_RESOLVERS=udp://" + c.State().DNS, "MIR_API_KEY=" + apiKey}
	out, _ := cmd.CombinedOutput()
	return string(out), cmd.ProcessState.ExitCode()
}

// publishRoot has a node log its root, and waits until another mirrors that.
func publishRoot(t *testing.T, c *clustertest.Cluster, node, mirror int) {
	root, err := c.Operator(node).PublishAuditRoot(t.Context())
	c.Must(err)
	c.Await("the root is mirrored", func(ctx context.Context) error {
		note, err := c.Client(mirror).Mirror(root.Origin).Checkpoint(ctx)
		var size uint64
		if _, _ = fmt.Sscan(string(note), new(string), &size); size <= root.Entry {
			return fmt.Errorf("%d entries: %w", size, err)
		}
		return nil
	})
}

// TestRewrittenRowIsExposed plays an operator who changes a row, recomputes the tree, and has the node sign
// and log the new root. The auditor has the new export and a peer's mirror, and nothing from before.
func TestRewrittenRowIsExposed(t *testing.T) {
	testtier.Scenario(t)
	t.Parallel()
	c := clustertest.Start(t, cluster.Options{Nodes: 2})
	shop, asked, innocent := newPlatform(t, c, 0, "boots.test"), artifactOf("a minister"), artifactOf("nobody")
	_, err := shop.home.History(t.Context(), client.Person{Subject: asked})
	c.Must(err, c.Kill(0), c.Start(t.Context(), 0)) // its row was on disk before the answer
	audited := func(code int, want string, filter ...string) {
		t.Helper()
		c.AwaitReady(0)
		publishRoot(t, c, 0, 1)
		export, _ := mirAt(t, c, 0, shop.apiKey, "", append([]string{"audit", "export"}, filter...)...)
		if out, got := mirAt(t, c, 1, "", export, "audit", "verify"); got != code || !strings.Contains(out, want) {
			t.Errorf("exit %d, want %d with %q: %s\n%s", got, code, want, out, export)
		}
	}
	audited(0, "ACCEPT  1 row: 1 proved", "--subject", asked)

	c.Must(c.Stop(0))
	db, err := kv.OpenBolt(filepath.Join(c.Node(0).DataDir, "audit.db"), time.Second)
	c.Must(err)
	c.Must(db.Update(func(tx kv.Tx) error { // by internal/serving/services/audit/file.go
		rows, roots, tile := tx.Bucket([]byte("rows")), tx.Bucket([]byte("roots")), []byte(nil)
		for i := range byte(rows.Sequence()) {
			key := []byte{7: i}
			row := bytes.ReplaceAll(rows.Get(key), []byte(asked), []byte(innocent))
			leaf := translog.LeafHash(row[40:])
			tile = append(tile, leaf[:]...)
			c.Must(rows.Put(key, row))
		}
		first, _ := roots.Cursor().First()
		return errors.Join(roots.Delete(first), tx.Bucket([]byte("tiles")).Put(make([]byte, 9), tile))
	}), db.Close(), c.Start(t.Context(), 0))
	// The index by subject was not rewritten, so only the whole log shows the row.
	audited(1, "it was rewritten: it belongs under the root in entry")

	// A node that lost its store gets the roots back with its log.
	c.Must(c.Stop(0), os.RemoveAll(filepath.Join(c.Node(0).DataDir, "store")), c.Start(t.Context(), 0))
	c.AwaitReady(0)
	if out, code := mirAt(t, c, 0, "", "", "log", "verify", "--json"); code != 0 || !strings.Contains(out, `"audit-root":2`) {
		t.Errorf("exit %d: %s", code, out)
	}
}

func TestWhoAskedAboutMe(t *testing.T) {
	t.Parallel()
	c, mails := startWithPeople(t, 3, func(*testnet.Network) []string { return nil })
	var secrets []string
	logIn := func(node int, email string) *person {
		p := &person{t: t, node: c.Node(node).URL, agent: laptop, cookies: map[string]string{}, secrets: &secrets}
		p.logsIn(email, mails)
		return p
	}
	anna, shop, bank := logIn(0, "anna@example.org"), newPlatform(t, c, 0, "boots.test"), newPlatform(t, c, 1, "bank.test")
	claim := shop.claim(1)
	shop.post("/claims", claim.Raw(), http.StatusCreated)
	c.Await("the claim is at the bank's node", func(ctx context.Context) error {
		_, err := c.Client(1).Claim(ctx, claim.ID())
		return err
	})
	invite := func(p *platform, node string) (*client.LinkStatus, error) {
		link, err := protocol.LinkDraft{
			Domain: p.domain, Subject: claim.Subject, Node: node, Network: protocol.Development, Issued: time.Now(), Expires: time.Now().Add(time.Hour),
		}.Sign(p.key)
		c.Must(err)
		return p.home.Invite(t.Context(), client.Person{Link: string(link.Raw())})
	}
	invitation, err := invite(shop, "node1.test")
	c.Must(err)
	id := anna.must("POST", "/links/accept", map[string]string{"code": invitation.Code})["id"].(string)
	if _, err := invite(bank, "node2.test"); err == nil || !strings.Contains(err.Error(), "does not belong to bank.test") {
		t.Errorf("the bank links the shop's subject: %v", err)
	}

	_, asked := shop.home.History(t.Context(), client.Person{Subject: claim.Subject})
	_, keyless := c.Client(1).Claims(t.Context(), client.ClaimQuery{Subject: claim.Subject})
	_, looked := bank.home.Claims(t.Context(), client.ClaimQuery{Subject: claim.Subject})
	c.Must(asked, keyless, looked)
	publishRoot(t, c, 0, 2)
	publishRoot(t, c, 1, 2)
	sees := func(p *person, want string) (page client.Queries) {
		t.Helper()
		c.Await("the list is "+want, func(context.Context) error { // until all nodes have found each other
			text, _ := json.Marshal(p.must("GET", "/audit/queries", nil))
			c.Must(json.Unmarshal(text, &page))
			var got []string
			for _, q := range page.Queries {
				got = append(got, q.Domain+" "+q.Node+" "+q.Answer)
			}
			if slices.Sort(got); fmt.Sprint(got, page.Unanswered) != want {
				return errors.New(string(text))
			}
			return nil
		})
		return page
	}
	const both = "[bank.test node2.test claims boots.test node1.test history] "
	for _, q := range sees(anna, both+"[]").Queries {
		for code := range 2 {
			alone, _ := json.Marshal(q)
			if out, got := mirAt(t, c, 2, "", string(alone), "audit", "verify"); got != code {
				t.Errorf("one row alone: exit %d: %s", got, out)
			}
			q.Name = "Somebody else"
		}
	}
	sees(logIn(0, "ben@example.org"), "[] []")
	sees(logIn(1, "anna@example.org"), "[] []")
	c.Must(c.Stop(2))
	sees(anna, both+"[{node3.test  it did not reply }]")

	// The third node was asked, and has neither in its access log nor in its own about whom.
	for _, path := range []string{filepath.Join(c.Node(2).DataDir, "audit.db"), c.Node(2).LogFile} {
		if data, _ := os.ReadFile(path); !bytes.Contains(data, []byte("/peers/queries")) || traces.In(data, claim.Subject) {
			t.Errorf("%s lacks the request, or has the subject", path)
		}
	}
	findSecrets(t, c.State().Dir, append(secrets, invitation.Code, id, "mirLink", shop.apiKey))
}

// TestMonitorByDefault: nothing is set up but the domain. The thief goes to another node.
func TestMonitorByDefault(t *testing.T) {
	t.Parallel()
	c, mails := startWithPeople(t, 2, func(*testnet.Network) []string { return nil })
	anna := &person{t: t, node: c.Node(0).URL, agent: laptop, cookies: map[string]string{}, secrets: new([]string)}
	anna.logsIn("anna@example.org", mails)
	made := anna.must("POST", "/issuers", map[string]any{"name": "Boots", "organisation": anna.must("POST", "/orgs", map[string]string{"name": "Boots"})["id"]})
	apiKey := made["apiKey"].(string)
	shop := &platform{issuer: &issuer{t: t, home: c.Client(0).WithAPIKey(apiKey), id: made["id"].(string)}, domain: "boots.test"}
	own := shop.publishKey(c)
	shop.verifyDomain(c, shop.domain)
	if out, _ := mirAt(t, c, 0, apiKey, "", "watch", "--cursor", "0", "--count", "1"); !strings.Contains(out, "Z  key.published  boots.test "+own) {
		t.Fatal(out)
	}
	strange, claim := shop.publishKey(c), shop.claim(1)
	c.Await("the thief's claim is taken", func(ctx context.Context) error {
		_, err := c.Client(1).SubmitClaim(ctx, claim.Raw())
		return err
	})
	for mail := ""; !strings.Contains(mail, claim.ID()); {
		if mail = mails.next(t); !strings.Contains(mail, strange) {
			t.Fatal(mail)
		}
	}
	out, _ := mirAt(t, c, 0, apiKey, "", "watch", "--alerts", "--cursor", "0", "--count", "2")
	if !strings.Contains(out, "ALERT key.published  boots.test "+strange) || !strings.Contains(out, claim.ID()+", by the unknown key") {
		t.Error(out)
	}
}

// TestFeedOverReconnects has two readers while claims arrive and the node is killed. One hangs up after each
// event; the other stays, and connects again by itself.
func TestFeedOverReconnects(t *testing.T) {
	testtier.Scenario(t)
	t.Parallel()
	const claims = 1_000
	c := clustertest.Start(t, cluster.Options{Nodes: 1})
	shop := newPlatform(t, c, 0, "boots.test")
	ctx, cancel := context.WithTimeout(t.Context(), 3*clustertest.Patience)
	defer cancel()
	results := make(chan []string, 2)
	for _, hangsUp := range []bool{true, false} {
		go func() {
			var got []string
			for q := (client.FeedQuery{Cursor: "0", Types: []string{client.FeedClaim}}); len(got) < claims && ctx.Err() == nil; {
				for e, err := range shop.home.Watch(ctx, q) {
					if err != nil {
						continue
					}
					if got, q.Cursor = append(got, e.Data.ClaimID), e.ID; hangsUp || len(got) == claims {
						break
					}
				}
			}
			results <- got
		}()
	}
	var want []string
	for i := range claims {
		claim := shop.claim(i)
		shop.post("/claims", claim.Raw(), http.StatusCreated)
		if want = append(want, claim.ID()); i%400 == 399 {
			c.Must(c.Kill(0), c.Start(ctx, 0))
			c.AwaitReady(0)
		}
	}
	for range 2 {
		if got := <-results; !slices.Equal(got, want) {
			t.Errorf("%d events, %d different ones", len(got), len(slices.Compact(slices.Sorted(slices.Values(got)))))
		}
	}
}
