package clients_test

import (
	"context"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"mirnode/client"
	"mirnode/internal/stage/testnet"
	"mirnode/internal/testkit/clustertest"
	"mirnode/internal/testkit/dnstest"
	"mirnode/internal/testkit/testtier"
	"mirnode/internal/testkit/traces"
	"mirnode/protocol"
	"mirnode/translog"
)

const (
	privateDomain = "boots.test"
	// orderNumber is the shop's own ID for its events, which not even the home may keep.
	orderNumber = "zzordernumber"
)

// TestPrivateEventsStayPrivate has a shop send private events, and a stranger who knows everything about one
// of them try every route of the home and of a peer. It then erases a user and restores an older backup.
func TestPrivateEventsStayPrivate(t *testing.T) {
	testtier.Scenario(t)
	var bind *dnstest.Bind
	c, mails := startWithPeople(t, 2, func(names *testnet.Network) []string {
		bind = dnstest.StartResolver(t, names.DNS().Port(), dnstest.Zone{Name: privateDomain})
		return []string{"--resolver", "udp://" + bind.Address()}
	})
	anna := &person{t: t, node: c.Node(0).URL, agent: laptop, cookies: map[string]string{}, secrets: new([]string)}
	anna.logsIn("anna@example.org", mails)
	org := anna.must("POST", "/orgs", map[string]string{"name": "Boots"})["id"].(string)
	id := anna.must("POST", "/issuers", map[string]string{"name": "Boots", "organisation": org})["id"].(string)
	issuer := "/issuers/" + id
	task := anna.must("POST", issuer+"/domain", map[string]string{"domain": privateDomain})
	bind.AddTXT(t, privateDomain, task["name"].(string), task["value"].(string))
	anna.must("POST", issuer+"/domain/check", nil)
	apiKey := anna.must("POST", issuer+"/api-keys", map[string]any{"label": "all", "scopes": []string{"manage", "events", "history"}})["apiKey"].(string)
	shop, err := client.New(c.Node(0).URL, client.Options{APIKey: apiKey, Patience: client.NoRetries})
	c.Must(err)

	dir := t.TempDir()
	program, err := clustertest.Program()
	c.Must(err)
	mir := func(want string, args ...string) string {
		t.Helper()
		cmd := exec.CommandContext(t.Context(), program, args...)
		cmd.Dir, cmd.Env = dir, []string{"HOME=" + dir, "MIR_NODE=" + c.Node(0).URL, "MIR_API_KEY=" + apiKey, "MIR_RESOLVERS=udp://" + bind.Address()}
		out, err := cmd.CombinedOutput()
		if !strings.Contains(string(out), want) || (err != nil) != strings.HasPrefix(want, "REJECT") {
			t.Fatalf("mir %v: %v, want %q in:\n%s", args, err, want, out)
		}
		return string(out)
	}
	write := func(name, text string) { c.Must(os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600)) }
	send := func(want string, users ...string) {
		t.Helper()
		list := "userExternalId,eventType,occurredAt,eventExternalId\n"
		for _, user := range users {
			list += user + "," + privateDomain + ":slipper.bought,2026-01-02T03:04:05Z," + orderNumber + "\n"
		}
		write("events.csv", list)
		mir(want, "events", "send", "events.csv")
	}
	mir("events are public", "issuer", "events", "start", "--public", "--issuer", id)
	key := anna.must("GET", issuer+"/events/key", nil)["keys"].([]any)[0].(map[string]any)
	bind.AddTXT(t, privateDomain, key["name"].(string), key["value"].(string))
	beforeChoice := strings.TrimSpace(regexp.MustCompile(`(?m)^/.*`).FindString(mir("/", "backup", t.TempDir(), "--operator", c.Node(0).Operator)))
	mir("New events are private", "issuer", "events", "start", "--private", "--issuer", id)
	send("2 new", "4711", "4712")
	beforeErasure := strings.TrimSpace(regexp.MustCompile(`(?m)^/.*`).FindString(mir("/", "backup", t.TempDir(), "--operator", c.Node(0).Operator)))

	// The shop shows an event, which is verified without the network. A changed one is not.
	claimID := regexp.MustCompile(`claim_\w+`).FindString(mir("(private)", "events", "list"))
	shown := mir("salt", "events", "show", claimID)
	var event client.PrivateEvent
	c.Must(json.Unmarshal([]byte(shown), &event))
	claim, err := protocol.ParseClaim(event.Claim)
	c.Must(err)
	about, err := c.Client(0).Node(t.Context())
	c.Must(err)
	write("keys.json", fmt.Sprintf(`{"keys":[{"pub":%q,"fingerprint":%q,"alg":"Ed25519","created":"2026-01-01T00:00:00Z","expires":null}]}`,
		strings.TrimPrefix(key["value"].(string), "mir-key="), key["fingerprint"]))
	for _, file := range [][2]string{
		{"ACCEPT", shown},
		{"REJECT", strings.Replace(shown, event.Salt, strings.Repeat("0", 64), 1)},
		{"REJECT", strings.Replace(shown, `"list"`, `"dropped"`, 1)},
		{"REJECT", strings.Replace(shown, "slipper", "sneaker", 1)},
	} {
		write("event.json", file[1])
		mir(file[0], "events", "verify", "event.json", "--keys", "keys.json", "--key", about.Log.Key)
	}

	// The customer links the subject, and sees the shop's query. The peer is not asked about it.
	invited := mir("-", "link", "invite", "--subject", claim.Subject, "--json")
	_, invited, _ = strings.Cut(invited, "\n") // the first line says whom the command acts for
	var invitation client.LinkStatus
	c.Must(json.Unmarshal([]byte(invited), &invitation))
	anna.must("POST", "/links/accept", map[string]string{"code": invitation.Code})
	if h, err := shop.History(t.Context(), client.Person{Subject: claim.Subject}); err != nil || h.Events != 1 {
		t.Errorf("the history: %+v, %v", h, err)
	}
	if queries := anna.must("GET", "/audit/queries", nil)["queries"].([]any); len(queries) != 1 {
		t.Errorf("who asked: %v", queries)
	}
	searchFolder(t, c.Node(1).LogFile, []string{"/peers/queries"})

	receipt, err := translog.ParseReceipt([]byte(event.Receipt))
	c.Must(err)
	entry, err := protocol.ParseEntry(receipt.Entry)
	c.Must(err)
	record, sigHash := claim.RecordHash(), claim.SigHash()
	s := stranger{
		t: t, issuer: id, origin: about.Log.Origin, commitment: hex.EncodeToString(entry.Record[:]), index: receipt.Index,
		fingerprint: claim.KeyFingerprint, receipt: event.Receipt,
		known: guess{claim.ID(), claim.Subject, hex.EncodeToString(record[:]), claim.Type},
	}
	s.secrets = []string{"slipper", orderNumber, "2026-01-02T03", claim.Subject, claim.Sig, event.Salt, s.known.record, hex.EncodeToString(sigHash[:])}
	mirrored := func() {
		t.Helper()
		c.Await("the peer has processed the home's log", func(ctx context.Context) error {
			home, err := c.Client(0).Node(ctx)
			if err != nil {
				return err
			}
			peers, err := c.Client(1).Peers(ctx)
			if err == nil && !slices.ContainsFunc(peers.Peers, func(p client.Peer) bool {
				return p.Origin == s.origin && p.ProcessedSize >= home.Log.Size && p.Missing+p.Quarantined == 0
			}) {
				err = fmt.Errorf("the peers are %+v, want the home's log wholly processed", peers)
			}
			return err
		})
	}
	mirrored()
	for i := range 2 {
		s.walk(c.Node(i).URL)
		s.look(c.Node(i).Operator, "GET", "/metrics", "")
	}

	// An erasure is as private as the events were, and no restore undoes it or the choice.
	mir("erased 1 private event.", "erasure", "request", "--subject", claim.Subject, "--issuer", id)
	if links := anna.must("GET", "/links", nil)["links"].([]any); len(links) > 0 {
		t.Errorf("links after the erasure: %v", links)
	}
	afterErasure := regexp.MustCompile(`(?m)^/.*`).FindString(mir("/", "backup", t.TempDir(), "--operator", c.Node(0).Operator))
	before, after := traces.InBackup(t, beforeErasure, claim.Subject), traces.InBackup(t, afterErasure, claim.Subject)
	if before == nil || after != nil {
		t.Errorf("backups have the subject in %v before the erasure and in %v after it, want it only before", before, after)
	}
	for _, backup := range []string{beforeErasure, beforeChoice} {
		mirrored()
		c.Must(c.Stop(0))
		mir("", "restore", backup, "--config", c.Node(0).ConfigFile)
		c.Must(c.Start(t.Context(), 0))
		c.AwaitReady(0)
		send("erased", "4711", "4712")
		if list := mir("(private)", "events", "list"); strings.Count(list, "claim_") != 1 || strings.Contains(list, claimID) {
			t.Errorf("after a restore: %s", list)
		}
	}
	mirrored()
	tag := protocol.ErasureTag(privateDomain, claim.Subject)
	secrets := append(slices.Clone(s.secrets), string(record[:]), string(sigHash[:]), hex.EncodeToString(tag[:]))
	c.Must(c.Stop(1))
	searchFolder(t, c.Node(1).DataDir, secrets)
	searchFolder(t, c.Node(1).LogFile, secrets)
	c.Must(c.Stop(0))
	for _, atHome := range []string{filepath.Dir(c.Node(0).DataDir), c.Node(0).LogFile, beforeErasure} {
		searchFolder(t, atHome, []string{orderNumber})
	}
}

// searchFolder fails the test if a file contains one of the secrets in any form, or if there are no files.
func searchFolder(t *testing.T, root string, secrets []string) {
	t.Helper()
	read := 0
	err := filepath.WalkDir(root, func(path string, entry os.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() {
			return err
		}
		data, err := os.ReadFile(path)
		read += len(data)
		for _, secret := range secrets {
			if traces.In(data, secret) {
				t.Errorf("%s has %q", path, secret)
			}
		}
		return err
	})
	if err != nil || read == 0 {
		t.Errorf("%d bytes of %s were read: %v", read, root, err)
	}
}

// guess is what a stranger asks about.
type guess struct{ claimID, subject, record, kind string }

// stranger has no API key and no session, but knows the details of one private event.
type stranger struct {
	t                                                *testing.T
	issuer, origin, commitment, fingerprint, receipt string
	index                                            uint64
	known                                            guess
	secrets                                          []string
}

// look sends a request, and fails the test if the answer has a secret that the request did not have.
func (s *stranger) look(node, method, target, body string) (status int, text string) {
	s.t.Helper()
	request, err := http.NewRequestWithContext(s.t.Context(), method, node+target, strings.NewReader(body))
	if err != nil {
		s.t.Fatal(err)
	}
	request.Header.Set("Content-Type", "application/json")
	answer, err := http.DefaultClient.Do(request)
	if err != nil {
		s.t.Fatal(err)
	}
	defer answer.Body.Close()
	data, err := io.ReadAll(answer.Body)
	if err != nil {
		s.t.Fatal(err)
	}
	for _, secret := range s.secrets {
		if strings.Contains(fmt.Sprint(answer.Header)+string(data), secret) && !strings.Contains(target+body, secret) {
			s.t.Errorf("%s %s reveals %q: %.300s", method, node+target, secret, data)
		}
	}
	return answer.StatusCode, string(data)
}

// requests returns the targets and bodies with which a route is tried for a guess.
func (s *stranger) requests(method, path string, parameters []string, g guess) (requests [][2]string) {
	values := map[string]string{
		"claimId": g.claimID, "id": g.claimID, "subject": g.subject, "type": g.kind, "record": g.record, "hash": g.record,
		"domain": privateDomain, "issuerId": s.issuer, "fingerprint": s.fingerprint, "origin": url.PathEscape(s.origin),
		"start": "0", "tile": "entries/000.p/1", "tab": "events", "kind": string(protocol.KindErasureRequest), "term": privateDomain,
	}
	path = regexp.MustCompile(`\{\w+\}`).ReplaceAllStringFunc(path, func(name string) string {
		if value := values[strings.Trim(name, "{}")]; value != "" {
			return value
		}
		return g.record
	})
	requests = append(requests, [2]string{path, ""})
	for _, name := range parameters {
		if value := values[name]; value != "" {
			requests = append(requests, [2]string{path + "?" + name + "=" + value, ""})
			if name != "domain" && slices.Contains(parameters, "domain") {
				requests = append(requests, [2]string{path + "?domain=" + privateDomain + "&" + name + "=" + value, ""})
			}
		}
	}
	if method == http.MethodPost {
		for _, body := range []string{
			`{"subject":"` + g.subject + `"}`, `{"records":["` + g.record + `"]}`, `{"records":["` + s.commitment + `"]}`, s.receipt,
			// A claim that states the event, which the stranger cannot sign.
			fmt.Sprintf(`{"mir":1,"type":%q,"domain":%q,"subject":%q,"timestamp":"2026-01-02T03:04:05Z","keyFingerprint":%q,"sig":%q}`,
				g.kind, privateDomain, g.subject, s.fingerprint, strings.Repeat("A", 86)),
		} {
			requests = append(requests, [2]string{path, body})
		}
	}
	return requests
}

// walk tries every operation of a node's OpenAPI document, which other tests hold to the routes. A
// right guess must get the same status as a wrong one. Whatever concerns the event's entry must not
// name the shop.
func (s *stranger) walk(node string) {
	s.t.Helper()
	var document struct {
		Paths map[string]map[string]json.RawMessage
	}
	_, text := s.look(node, "GET", "/openapi.json", "")
	if err := json.Unmarshal([]byte(text), &document); err != nil || len(document.Paths) < 80 {
		s.t.Fatalf("%d paths: %v", len(document.Paths), err)
	}
	none := strings.Repeat("5", 64)
	wrong := guess{"claim_" + none, none, none, privateDomain + ":nothing.bought"}
	for path, operations := range document.Paths {
		for method, raw := range operations {
			var operation struct{ Parameters []struct{ Name, In string } }
			if json.Unmarshal(raw, &operation) != nil {
				continue // the parameters of the path
			}
			var names []string
			for _, p := range operation.Parameters {
				if p.In == "query" {
					names = append(names, p.Name)
				}
			}
			method = strings.ToUpper(method)
			decoys := s.requests(method, path, names, wrong)
			for i, r := range s.requests(method, path, names, s.known) {
				status, _ := s.look(node, method, r[0], r[1])
				if status == http.StatusTooManyRequests {
					s.t.Errorf("%s %s was not really tried", method, r[0])
				}
				if r == decoys[i] {
					continue
				}
				if other, _ := s.look(node, method, decoys[i][0], decoys[i][1]); other != status {
					s.t.Errorf("%s %s %s: %d for the right guess, and %d for a wrong one", method, r[0], r[1], status, other)
				}
			}
		}
	}
	for _, r := range [][3]string{
		{"POST", "/verify", s.receipt}, {"POST", "/records/fetch", `{"records":["` + s.commitment + `"]}`},
		{"GET", "/claims?domain=" + privateDomain}, {"GET", "/node"}, {"GET", "/log/heads"},
		{"GET", fmt.Sprintf("/log/entries?start=%d&end=%d", s.index, s.index+1)},
	} {
		if status, text := s.look(node, r[0], r[1], r[2]); status != http.StatusOK || strings.Contains(text, privateDomain) {
			s.t.Errorf("%s %s: %d %.300s", r[0], r[1], status, text)
		}
	}
}
