package federation_test

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/base/wait"
	"mirnode/internal/testkit/pgtest"
	"mirnode/protocol"
)

// read is a request of a stranger.
type read struct {
	path, body string // it is a POST if it has a body
	page       bool   // a browser asks
}

type readAnswer struct {
	status int
	header http.Header
	body   string
}

// at sends the read once, with further headers as pairs of name and value.
func (r read) at(ctx context.Context, base string, headers ...string) (readAnswer, error) {
	method := http.MethodGet
	if r.body != "" {
		method = http.MethodPost
	}
	request, err := http.NewRequestWithContext(ctx, method, base+r.path, strings.NewReader(r.body))
	if err != nil {
		return readAnswer{}, err
	}
	request.Host = "node1.test"
	request.Header.Set("Content-Type", "application/json")
	if r.page {
		request.Header.Set("Accept", "text/html")
	}
	for pair := range slices.Chunk(headers, 2) {
		request.Header.Set(pair[0], pair[1])
	}
	answer, err := http.DefaultClient.Do(request)
	if err != nil {
		return readAnswer{}, err
	}
	defer answer.Body.Close()
	body, err := io.ReadAll(answer.Body)
	return readAnswer{answer.StatusCode, answer.Header, string(body)}, err
}

// facts returns what a JSON answer says about records, without what changes as the log grows.
func (a readAnswer) facts() map[string]string {
	facts := map[string]string{"status": fmt.Sprint(a.status)}
	var body any
	if json.Unmarshal([]byte(a.body), &body) == nil {
		flatten(facts, "", body)
	}
	return facts
}

// readers is a node of three processes on PostgreSQL, with a peer on files.
type readers struct {
	*world
	pg        *pgtest.Pair
	database  []string // the flags of all processes
	followers []string // their URLs

	same    []read // all processes give the same bytes
	current []read // the answers have the time, or describe the process
}

// TestEveryProcessServesReaders changes everything that shapes an answer while two followers are
// running, and then kills the leader with SIGKILL.
func TestEveryProcessServesReaders(t *testing.T) {
	t.Parallel()
	masterKey := filepath.Join(t.TempDir(), "master-key")
	if err := os.WriteFile(masterKey, []byte(strings.Repeat("5a", 32)), 0o600); err != nil {
		t.Fatal(err)
	}
	r := &readers{pg: pgtest.Start(t)}
	r.database = []string{"--store-url=" + r.pg.URL("node"), "--accounts-key-file=" + masterKey}
	r.world = startWorld(t, cluster.Options{Nodes: 2, Flags: func(i int) []string {
		return [][]string{r.database, nil}[i]
	}})
	r.followers = []string{r.process(r.database), r.process(r.database)}

	r.publish()
	r.wantRevokedKeysRefused()
	r.askAboutTheNode()
	r.awaitSameBytes(r.Node(0).URL)
	r.wantOtherBlocksForwarded()
	r.killLeader()
	r.awaitSameBytes(r.followers[0])
}

// sees requires that both followers show something at once, since the leader has acknowledged it.
func (r *readers) sees(path, text string) {
	r.t.Helper()
	for _, follower := range r.followers {
		got, err := read{path: path}.at(r.t.Context(), follower)
		if r.Must(err); !strings.Contains(got.body, text) {
			r.t.Fatalf("a follower's answer to %s lacks %s: %d %s", path, text, got.status, got.body)
		}
	}
}

func (r *readers) assert(p *publisher, file string, typ protocol.AssertionType) string {
	r.t.Helper()
	payload := protocol.AssertionPayload{
		Artifact: sha256.Sum256([]byte(file)), Type: typ, IssuerID: p.id, Timestamp: time.Now().UTC().Format(time.RFC3339),
	}
	written, err := p.home.Assert(r.t.Context(), client.NewAssertion{Signed: p.key.signed(payload.Encode())})
	r.Must(err)
	id, lookup := written.Assertion.ID, "/assertions?hash="+hashOfFile(file)
	r.same = append(r.same, read{path: "/assertions/" + id})
	if !slices.Contains(r.same, read{path: lookup}) {
		r.same = append(r.same, read{path: lookup}, read{path: lookup, page: true},
			read{path: "/assertions/states", body: `{"hashes":["` + hashOfFile(file) + `"]}`})
	}
	return id
}

func (r *readers) revoke(p *publisher, id string, key issuerKey) {
	r.t.Helper()
	payload := protocol.RevocationPayload{
		Action: protocol.ActionRevoke, AssertionID: id, IssuerID: p.id, Timestamp: time.Now().UTC().Format(time.RFC3339),
	}
	_, err := p.home.RevokeAssertion(r.t.Context(), id, key.signed(payload.Encode()))
	r.Must(err)
}

// publish gives the node issuers, assertions and claims in every state.
func (r *readers) publish() {
	ctx, operator := r.t.Context(), r.Operator(0)
	herald := r.newPublisher(0, "The Herald", "herald.test", newIssuerKey("herald"))
	r.sees("/issuers/"+herald.id, `"anchor":"domain"`)
	namesake := r.newPublisher(1, "The Herald", "hera1d.test", newIssuerKey("namesake"))
	r.sees("/issuers/"+herald.id, `"domain":"hera1d.test"`)
	seller := r.newPublisher(0, "The Gazette", "gazette.test", newIssuerKey("seller"))
	spammer := r.newPublisher(1, "Offers", "spam.test", newIssuerKey("spammer"))

	kept := r.assert(herald, "photo", protocol.IssuedBy)
	r.sees("/assertions?hash="+hashOfFile("photo"), kept)
	denial := r.assert(herald, "fake", protocol.NotIssuedBy)
	_, listErr := r.Client(0).Changes(ctx, "") // the leader updates the list before it answers
	r.Must(listErr)
	r.sees("/assertions/changes", denial)
	r.assert(namesake, "photo", protocol.NotIssuedBy)
	r.assert(spammer, "photo", protocol.IssuedBy)
	revoked := r.assert(seller, "photo", protocol.IssuedBy) // the newest, so its revocation changes the order
	r.revoke(seller, revoked, seller.key)
	r.sees("/assertions/"+revoked, `"revoked":true`)

	// The home adds a key of its own, which cannot end what the anchored key has signed.
	homes, unwelcome := newIssuerKey("home"), r.assert(herald, "unwelcome", protocol.IssuedBy)
	(&moving{Cluster: r.Cluster, t: r.t}).addKeys(herald.newsroom, homes)
	r.revoke(herald, unwelcome, homes)
	r.sees("/assertions/"+unwelcome, `"revoked":false`)

	r.assert(seller, "sold", protocol.IssuedBy)
	r.expire(seller.domain)
	buyer := r.newPublisher(1, "The Gazette", seller.domain, newIssuerKey("buyer"))
	r.Await("the seller has lost the domain", func(ctx context.Context) error {
		record, err := r.Client(0).Issuer(ctx, seller.id)
		if err == nil && record.Issuer.Verification != nil {
			err = errors.New("it is still verified")
		}
		return err
	})
	r.sees("/issuers/"+seller.id, `"verification":null`)

	r.assert(seller, "after the sale", protocol.IssuedBy)

	hidden := r.assert(herald, "hidden", protocol.IssuedBy)
	answer, err := operator.Do(ctx, client.Request{
		Method: http.MethodPost, Path: "/admin/withheld/" + hidden, Body: []byte(`{"what":"record","reason":"A court order"}`),
	})
	if r.Must(err); answer.Status >= http.StatusBadRequest {
		r.t.Fatalf("withholding: %s", answer.Body)
	}
	r.sees("/assertions/"+hidden, "A court order")

	r.awaitAssertions(hashOfFile("photo"), 4)
	_, err = operator.Block(ctx, spammer.id, client.BlockOrder{Reason: "It floods the node", Purge: true})
	r.Must(err)
	r.sees("/assertions?hash="+hashOfFile("photo"), `"blocked"`)

	claims := r.claims(3)
	r.submit(0, claims[:2]...)
	r.submit(1, claims[2])
	r.awaitClaims([]int{0}, claims...)
	r.replaceStolen(0, r.signers[0], time.Now().Add(-time.Hour), time.Now)
	for _, claim := range claims {
		r.same = append(r.same, read{path: "/claims/" + claim.ID()}, read{path: "/claims?domain=" + claim.Domain},
			read{path: "/a/" + claim.ID(), page: true})
		if claim.Domain == r.signers[0].domain {
			r.sees("/claims/"+claim.ID(), `"compromisedSince"`)
		}
	}
	for _, p := range []*publisher{herald, namesake, seller, spammer, buyer} {
		r.same = append(r.same, read{path: "/issuers/" + p.id}, read{path: "/issuers/" + p.id, page: true},
			read{path: "/issuers/" + p.id + "/assertions"})
	}
	r.same = append(r.same, read{path: "/log/proof?id=" + kept})
	r.current = append(r.current, read{path: "/proof/" + kept}, read{path: "/verify", body: string(claims[2].Raw())},
		read{path: "/domains/" + claims[2].Domain + "/keys"}, read{path: provedPhoto})
}

var provedPhoto = "/assertions?prove=true&hash=" + hashOfFile("photo")

// wantRevokedKeysRefused submits a claim to each follower straight after the leader has revoked its key.
func (r *readers) wantRevokedKeysRefused() {
	for i, follower := range r.followers {
		stolen := r.newSigner(fmt.Sprintf("robbed%d.test", i))
		submit := func() readAnswer {
			got, err := read{path: "/claims", body: string(r.claimOf(stolen).Raw())}.at(r.t.Context(), follower)
			r.Must(err)
			return got
		}
		before := submit()
		revocation, err := protocol.NewKeyRevocation(stolen.domain, protocol.Development, stolen.key)
		r.declare(0, revocation, err)
		if after := submit(); before.status != http.StatusCreated || after.status != http.StatusBadRequest ||
			!strings.Contains(after.body, "revoked") {
			r.t.Errorf("a follower answers %d before the revocation, and then %d %s", before.status, after.status, after.body)
		}
	}
}

func (r *readers) askAboutTheNode() {
	mirror := fmt.Sprintf("/mirror/%x", r.origin(1).Hash())
	for _, path := range []string{
		"/log/checkpoint", "/log/checkpoint?cosigned=true", "/log/tile/0/000.p/1", "/log/entries?end=2",
		mirror + "/checkpoint", mirror + "/tile/entries/000.p/1", "/static/site.css", "/js/mir.js", "/manual/guides/run-on-postgresql",
		"/.well-known/mir.json", "/.well-known/mir-node.json", "/peers/descriptors", "/declarations/key-revocation",
	} {
		r.same = append(r.same, read{path: path})
	}
	for _, path := range []string{"/", "/issuers?name=The+Herald", "/domains/herald.test", "/domains/gazette.test"} {
		r.same = append(r.same, read{path: path, page: true})
	}
	for _, path := range []string{"/node", "/peers", "/coverage", "/status", "/log/heads", "/log/list", "/log/index", "/logs"} {
		r.current = append(r.current, read{path: path})
	}
}

// fails returns an error unless a process answers a read of r.current in full.
func (r read) fails(ctx context.Context, base string) error {
	got, err := r.at(ctx, base)
	if err == nil && (got.status != http.StatusOK || strings.Contains(got.body, `"unproved":"`)) {
		err = fmt.Errorf("%s: %d %.600s", r.path, got.status, got.body)
	}
	return err
}

// awaitSameBytes waits until the followers answer exactly as a process does. The log still grows, so
// it asks again about the answers that differ.
func (r *readers) awaitSameBytes(model string) {
	r.t.Helper()
	for _, follower := range r.followers {
		for _, q := range r.same {
			r.Await("the processes agree about "+q.path, func(ctx context.Context) error {
				want, err1 := q.at(ctx, model)
				got, err2 := q.at(ctx, follower)
				if want.body != got.body || want.status != got.status || want.status >= http.StatusInternalServerError {
					return fmt.Errorf("one answers %d %s\nand another %d %s", want.status, want.body, got.status, got.body)
				}
				return errors.Join(err1, err2)
			})
		}
		for _, q := range r.current {
			r.Await("a follower answers "+q.path, func(ctx context.Context) error { return q.fails(ctx, follower) })
		}
	}
}

// wantOtherBlocksForwarded starts a process whose blocklist differs from the leader's.
func (r *readers) wantOtherBlocksForwarded() {
	list := filepath.Join(r.t.TempDir(), "blocklist")
	r.Must(os.WriteFile(list, []byte("herald.test\n"), 0o600))
	ctx, stop := context.WithCancel(r.t.Context())
	defer stop()
	differing := r.processUntil(ctx, append([]string{"--blocklist=" + list}, r.database...))
	q := read{path: "/assertions?hash=" + hashOfFile("unwelcome")}
	want, err1 := q.at(ctx, r.Node(0).URL)
	got, err2 := q.at(ctx, differing)
	ready, err3 := read{path: "/readyz"}.at(ctx, differing)
	if r.Must(err1, err2, err3); !maps.Equal(got.facts(), want.facts()) || !strings.Contains(ready.body, "blocklist") {
		r.t.Errorf("with another blocklist, a process answers %s\nand its /readyz says %s", got.body, ready.body)
	}
}

// killLeader asks both followers everything again and again, from before the leader dies until after
// one of them has taken over. No read is repeated, so a single failure counts.
func (r *readers) killLeader() {
	ctx, stop := context.WithCancel(r.t.Context())
	var asking sync.WaitGroup
	defer asking.Wait()
	defer stop()
	want := make(map[read]map[string]string)
	for _, q := range r.same {
		got, err := q.at(ctx, r.Node(0).URL)
		r.Must(err)
		want[q] = got.facts()
	}
	ask := func(q read, follower string) error {
		if want[q] == nil {
			return q.fails(ctx, follower)
		}
		got, err := q.at(ctx, follower)
		if err == nil && !maps.Equal(got.facts(), want[q]) {
			err = fmt.Errorf("%s: got %v, want %v", q.path, got.facts(), want[q])
		}
		return err
	}
	all := slices.Concat(r.same, r.current, []read{{path: "/readyz?for=traffic"}})
	asked := make([]atomic.Int64, len(r.followers))
	for i, follower := range r.followers {
		asking.Go(func() {
			for wait.For(ctx, 2*time.Millisecond) {
				if err := ask(all[int(asked[i].Add(1))%len(all)], follower); err != nil && ctx.Err() == nil {
					r.t.Error(err)
				}
			}
		})
	}
	wholeRound := func(when string) {
		enough := max(asked[0].Load(), asked[1].Load()) + int64(len(all)) + 1
		for i := range asked {
			r.Await("a follower is asked everything "+when, func(context.Context) error {
				if asked[i].Load() < enough {
					return errors.New("not yet")
				}
				return nil
			})
		}
	}
	allow := r.pg.PreventTakeOver("node")
	r.Must(r.Kill(0))
	wholeRound("while there is no leader")
	if got, err := (read{path: "/node"}).at(ctx, r.followers[0], "X-Api-Key", "any"); got.status != http.StatusServiceUnavailable {
		r.t.Errorf("without a leader, a request with an API key gets %d, %v", got.status, err)
	}
	dead := strings.TrimSpace(r.pg.Exec("SELECT epoch FROM node.lease"))
	allow()
	r.pg.Await("epoch > " + dead + " AND holder->>'closed' = '' FROM node.lease")
	wholeRound("under the new leader")
}
