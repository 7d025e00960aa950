package clients_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"mirnode/client"
	"mirnode/internal/stage/testnet"
	"mirnode/internal/testkit/clustertest"
	"mirnode/internal/testkit/dnstest"
	"mirnode/internal/testkit/testtier"
	"mirnode/protocol"
)

// TestPartners is a shop's way, from the log-in of its owner to a revoked API key. BIND has the shop's
// zone. At the end it looks for secrets in all that the nodes wrote, and runs a node with a copy of the
// data but without the master key.
func TestPartners(t *testing.T) {
	testtier.Scenario(t)
	const domain, events = "boots.test", 1000
	var bind *dnstest.Bind
	c, mails := startWithPeople(t, 2, func(names *testnet.Network) []string {
		bind = dnstest.StartResolver(t, names.DNS().Port(), dnstest.Zone{Name: domain})
		return []string{"--resolver", "udp://" + bind.Address()}
	})
	secrets := []string{"example.org", "kundin-"}
	person := func(agent, email string) *person {
		p := &person{t: t, node: c.Node(0).URL, agent: agent, cookies: map[string]string{}, secrets: &secrets}
		p.logsIn(email, mails)
		return p
	}
	anna, ben := person(laptop, "anna@example.org"), person(phone, "ben@example.org")
	org := anna.must("POST", "/orgs", map[string]string{"name": "Boots & Sons"})["id"].(string)
	anna.must("POST", "/orgs/"+org+"/invitations", map[string]string{"email": "ben@example.org", "role": "admin"})
	mails.next(t)
	ben.must("POST", "/orgs/"+org+"/invitations/answer", map[string]bool{"accept": true})

	made := anna.must("POST", "/issuers", map[string]string{"name": "Boots", "organisation": org})
	secrets = append(secrets, made["apiKey"].(string))
	issuer := "/issuers/" + made["id"].(string)
	task := anna.must("POST", issuer+"/domain", map[string]string{"domain": domain})
	bind.AddTXT(t, domain, task["name"].(string), task["value"].(string))
	if check := anna.must("POST", issuer+"/domain/check", nil); check["verified"] != true {
		t.Fatalf("the domain is not verified: %v", check)
	}
	public := map[string]string{"visibility": "public"}
	key := ben.must("POST", issuer+"/events/key", public)["keys"].([]any)[0].(map[string]any)
	bind.AddTXT(t, domain, key["name"].(string), key["value"].(string))

	newKey := func(path string, body any) (apiKey, itsPath string) {
		t.Helper()
		made := ben.must("POST", issuer+"/api-keys"+path, body)
		secrets = append(secrets, made["apiKey"].(string))
		return made["apiKey"].(string), "/" + made["key"].(map[string]any)["id"].(string)
	}
	first, firstPath := newKey("", map[string]any{"label": "server", "scopes": []string{"events"}})
	dir := t.TempDir()
	list := strings.Builder{}
	list.WriteString("userExternalId,eventType,occurredAt\n")
	for i := range events {
		fmt.Fprintf(&list, "kundin-%d,transaction.completed,2026-01-02T03:04:05Z\n", i)
	}
	c.Must(os.WriteFile(filepath.Join(dir, "events.csv"), []byte(list.String()), 0o600))
	program, err := clustertest.Program()
	c.Must(err)
	mir := func(variable string, args ...string) string {
		t.Helper()
		cmd := exec.CommandContext(t.Context(), program, args...)
		cmd.Dir, cmd.Env = dir, []string{"HOME=" + dir, "MIR_NODE=" + c.Node(0).URL, variable}
		out, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("mir %v: %v\n%s", args, err, out)
		}
		return string(out)
	}
	if out := mir("MIR_API_KEY="+first, "events", "send", "events.csv"); !strings.Contains(out, "1000 events: 1000 new") {
		t.Errorf("sent: %s", out)
	}

	// The other node has them, and they verify with nothing but the shop's zone.
	secret := anna.must("POST", issuer+"/events/subject-secret/export", nil)["secret"].(string)
	secrets = append(secrets, secret)
	for _, pem := range anna.must("POST", issuer+"/events/key/export", nil)["privateKeys"].([]any) {
		secrets = append(secrets, strings.Split(pem.(string), "\n")[1])
	}
	c.Await("the other node has the events", func(ctx context.Context) error {
		found := 0
		for _, err := range c.Client(1).AllClaims(ctx, client.ClaimQuery{Domain: domain}) {
			if err != nil {
				return err
			}
			found++
		}
		if found != events {
			return fmt.Errorf("%d of %d", found, events)
		}
		return nil
	})
	page, err := c.Client(1).Claims(t.Context(), client.ClaimQuery{Subject: protocol.SubjectHMAC([]byte(secret), domain, "kundin-999")})
	if err != nil || len(page.Claims) != 1 {
		t.Fatalf("the claims of one user: %+v %v", page, err)
	}
	c.Must(os.WriteFile(filepath.Join(dir, "claim.json"), page.Claims[0].Claim, 0o600))
	if out := mir("MIR_RESOLVERS=udp://"+bind.Address(), "claim", "verify", "claim.json"); !strings.Contains(out, "ACCEPT") {
		t.Errorf("verified: %s", out)
	}

	// Another key replaces the first, which ends a little later.
	want := func(what, apiKey string, status int) {
		t.Helper()
		if got := send(t, c, apiKey); got != status {
			t.Errorf("%s: %d, want %d", what, got, status)
		}
	}
	second, secondPath := newKey(firstPath+"/rotate", map[string]int{"overlapSeconds": 4})
	want("the old key", first, http.StatusOK)
	want("the new key", second, http.StatusOK)
	c.Await("the old key ends", func(context.Context) error {
		if got := send(t, c, first); got != http.StatusUnauthorized {
			return fmt.Errorf("status %d", got)
		}
		return nil
	})
	want("the new key alone", second, http.StatusOK)
	ben.must("DELETE", issuer+"/api-keys"+secondPath, nil)
	want("the revoked key", second, http.StatusUnauthorized)
	last, _ := newKey("", map[string]any{"label": "server", "scopes": []string{"events"}})

	// A backup, as docs/reference/backups.md has it, and the log.
	backup := filepath.Join(c.State().Dir, "backup")
	c.Must(c.Stop(0), os.CopyFS(backup, os.DirFS(c.Node(0).DataDir)))
	findSecrets(t, c.State().Dir, secrets)
	c.Must(c.SetFlags(0, "--data-dir", backup, "--resolver", "udp://"+bind.Address()))
	c.Must(c.Start(t.Context(), 0))
	c.AwaitReady(0)
	want("a copy of the data alone", last, http.StatusServiceUnavailable)
	if status, _ := anna.send("GET", "/auth/session", nil); status != http.StatusServiceUnavailable {
		t.Errorf("who is logged in, by a copy of the data alone: %d", status)
	}
}

// send sends an event that the node has already, and returns the answer's status.
func send(t *testing.T, c *clustertest.Cluster, apiKey string) int {
	t.Helper()
	body, err := json.Marshal(map[string]string{"userExternalId": "kundin-1", "eventType": "transaction.completed", "occurredAt": "2026-01-02T03:04:05Z"})
	c.Must(err)
	answer, err := c.Client(0).WithAPIKey(apiKey).Do(t.Context(), client.Request{Method: http.MethodPost, Path: "/events", Body: body})
	c.Must(err)
	return answer.Status
}
