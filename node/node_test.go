package node_test

import (
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"mirnode/cluster"
	"mirnode/internal/base/patience"
	"mirnode/internal/testkit/clustertest"
	"mirnode/node"
	"mirnode/protocol"
)

// testNetwork stands in for DNS and HTTPS, and has the configuration of a node that uses them.
type testNetwork struct {
	dir    string
	names  *cluster.Names
	config node.Config
}

func newTestNetwork(t testing.TB) *testNetwork {
	t.Helper()
	network := &testNetwork{dir: t.TempDir()}
	var err error
	if network.names, err = cluster.StartNames(network.dir, time.Now, slog.New(slog.DiscardHandler)); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = network.names.Close() })
	c := node.Default()
	c.Domain, c.DataDir, c.Listen, c.OperatorListen = "node.test", t.TempDir(), "127.0.0.1:0", "127.0.0.1:0"
	c.Discovery.Resolvers = []string{"udp://" + network.names.DNS().String()}
	c.Discovery.AllowRanges = []string{"127.0.0.0/8"}
	c.Discovery.ExtraCAFile = network.names.CAFile()
	c.Discovery.WellKnownPort = int(network.names.WellKnown().Port())
	c.Limits.SubmitPerSecond, c.Limits.ReadPerSecond, c.Limits.DomainPerSecond = 0, 0, 0
	network.config = c
	network.change(t, func(p *cluster.Published) { p.Domains["node.test"] = &cluster.Domain{} })
	return network
}

func (network *testNetwork) change(t testing.TB, change func(p *cluster.Published)) {
	t.Helper()
	err := cluster.UpdatePublished(network.dir, func(p *cluster.Published) error {
		if p.Domains == nil {
			p.Domains = make(map[string]*cluster.Domain)
		}
		change(p)
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

func keyOf(domain string) ed25519.PrivateKey {
	seed := sha256.Sum256([]byte(domain))
	return ed25519.NewKeyFromSeed(seed[:])
}

// publish publishes a domain's key in DNS and over HTTPS.
func (network *testNetwork) publish(t testing.TB, domain string) {
	t.Helper()
	public := protocol.EncodePublicKey(keyOf(domain).Public().(ed25519.PublicKey))
	network.change(t, func(p *cluster.Published) {
		p.Domains[domain] = &cluster.Domain{
			Keys: []cluster.Key{{Public: public, Channels: []protocol.Channel{protocol.WellKnown, protocol.DNS}}},
		}
	})
}

// claim returns the i-th signed claim of a domain.
func claim(t testing.TB, domain string, i int) *protocol.Claim {
	t.Helper()
	return typed(t, domain, i, "mir.transaction.completed")
}

// typed returns a claim with a type. A long type makes a large claim.
func typed(t testing.TB, domain string, i int, kind string) *protocol.Claim {
	t.Helper()
	draft, err := protocol.ParseDraft(fmt.Appendf(nil,
		`{"mir":1,"type":%q,"domain":%q,"subject":%q,"timestamp":%q,"metadata":{"count":%d}}`,
		kind, domain, protocol.Subject(domain, strconv.Itoa(i%7)),
		time.Now().UTC().Add(-time.Hour).Format(time.RFC3339), i))
	if err != nil {
		t.Fatal(err)
	}
	signed, err := draft.Sign(keyOf(domain))
	if err != nil {
		t.Fatal(err)
	}
	return signed
}

// running is a node that serves in this process.
type running struct {
	*node.Node
	stop func() error // stops the node and returns the result of Run
}

// logWatcher is called with each line of a node's log.
type logWatcher func(line string)

func (watch logWatcher) Write(line []byte) (int, error) {
	watch(string(line))
	return len(line), nil
}

// run starts a node. A node opens its log in the background and answers writes with 503 until then,
// so run waits for that. It does not wait for a process on PostgreSQL, which may be a follower.
func (network *testNetwork) run(t *testing.T) running {
	t.Helper()
	return network.runWatched(t, func(string) {})
}

// runWatched is run for a test that reads the node's log.
func (network *testNetwork) runWatched(t *testing.T, watch logWatcher) running {
	t.Helper()
	opened := make(chan struct{})
	open := sync.OnceFunc(func() { close(opened) })
	watcher := logWatcher(func(line string) {
		if watch(line); strings.Contains(line, "the local log is open") {
			open()
		}
	})
	n, err := node.New(t.Context(), network.config, slog.New(slog.NewTextHandler(watcher, nil)))
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() { done <- n.Run(ctx) }()
	var result error
	stopped := false
	stop := func() error {
		if !stopped {
			stopped = true
			cancel()
			result = <-done
		}
		return result
	}
	t.Cleanup(func() {
		if err := stop(); err != nil {
			t.Error(err)
		}
	})
	if network.config.Store.URL == "" {
		select {
		case <-opened:
		case <-time.After(patience.Scale(time.Minute)):
			t.Fatal("the node has not opened its log")
		}
	}
	return running{n, stop}
}

func post(t testing.TB, url string, body []byte) (status int, header http.Header, answer map[string]any) {
	t.Helper()
	response, err := http.Post(url, "application/json", strings.NewReader(string(body)))
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	if err := json.NewDecoder(response.Body).Decode(&answer); err != nil {
		t.Fatal(err)
	}
	return response.StatusCode, response.Header, answer
}

func get(t testing.TB, client *http.Client, url string) (int, string) {
	t.Helper()
	response, err := client.Get(url)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err != nil {
		t.Fatal(err)
	}
	return response.StatusCode, string(body)
}

// TestPublishedFileChanges removes a key from a published document while the node runs.
func TestPublishedFileChanges(t *testing.T) {
	network := newTestNetwork(t)
	path := filepath.Join(t.TempDir(), "mir.json")
	write := func(text string) {
		t.Helper()
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	public := keyOf("shop.test").Public().(ed25519.PublicKey)
	document :=
		string(protocol.KeyDocument{Keys: []protocol.DomainKey{{Public: public,
			Fingerprint: protocol.Fingerprint(public)}}}.JSON())
	write("\ufeff" + document)
	network.config.Publish, network.config.PublishMaxAge = node.Published{"shop.test": {path}}, 30*time.Second
	n := network.run(t)
	for _, c := range []struct {
		change func()
		status int
		says   string
	}{
		{func() {}, 200, protocol.EncodePublicKey(public)},
		{func() { write(`{"keys":[]}`) }, 200, `"keys"`},
		{func() { write(document[:len(document)/2]) }, 503, "cannot be read now"},
		{func() { write(document) }, 200, protocol.EncodePublicKey(public)},
		{func() { _ = os.Remove(path) }, 503, "cannot be read now"},
	} {
		c.change()
		request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, n.URL()+"/.well-known/mir.json", nil)
		if err != nil {
			t.Fatal(err)
		}
		request.Host = "shop.test"
		answer, err := http.DefaultClient.Do(request)
		if err != nil {
			t.Fatal(err)
		}
		body, err := io.ReadAll(answer.Body)
		_ = answer.Body.Close()
		caching := answer.Header.Get("Cache-Control")
		if err != nil || answer.StatusCode != c.status || !strings.Contains(string(body), c.says) ||
			(caching == "public, max-age=30") != (c.status == 200) {
			t.Errorf("%d, %q, %s, %v; want %d and %q", answer.StatusCode, caching, body, err, c.status, c.says)
		}
		if has := strings.Contains(string(body), protocol.EncodePublicKey(public)); has != strings.Contains(c.says,
			protocol.EncodePublicKey(public)) {
			t.Errorf("the key is in the answer: %v: %s", has, body)
		}
	}
}

// TestSubmissionsEndToEnd submits claims of domains that answer and domains that do not.
func TestSubmissionsEndToEnd(t *testing.T) {
	network := newTestNetwork(t)
	network.publish(t, "shop.test")
	network.publish(t, "broken.test")
	network.change(t, func(p *cluster.Published) {
		p.Domains["bare.test"] = &cluster.Domain{}
		p.Domains["broken.test"].Rcode = "SERVFAIL"
		p.Domains["broken.test"].Document = &cluster.Document{Status: 500}
	})
	n := network.run(t)
	for _, test := range []struct {
		name, domain string
		status       int
		code         any
	}{
		{"a key in both channels", "shop.test", 201, nil},
		{"no key", "bare.test", 400, "KEY_NOT_FOUND"},
		{"no such domain", "none.test", 400, "KEY_NOT_FOUND"},
		{"DNS fails", "broken.test", 503, nil},
	} {
		t.Run(test.name, func(t *testing.T) {
			signed := claim(t, test.domain, 1)
			status, header, answer := post(t, n.URL()+"/claims", signed.Raw())
			if status != test.status || answer["code"] != test.code {
				t.Fatalf("POST /claims = %d %v, want %d with the code %v", status, answer, test.status, test.code)
			}
			if retry, _ := strconv.Atoi(header.Get("Retry-After")); (status == 503) != (retry > 0) {
				t.Errorf("Retry-After is %q", header.Get("Retry-After"))
			}
			if status == 201 {
				if status, body := get(t, http.DefaultClient, n.URL()+"/claims/"+signed.ID()); status != 200 ||
					!strings.Contains(body, string(signed.Raw())) {
					t.Errorf("GET of the claim = %d %s, want 200 with the claim byte for byte", status, body)
				}
			}
		})
	}
	if status, body := get(t, http.DefaultClient, n.URL()+"/domains/shop.test/keys"); status != 200 ||
		!strings.Contains(body, `"agreement":"agree"`) {
		t.Errorf("GET of the domain's keys = %d %s, want 200 with channels that agree", status, body)
	}
	if status, body := get(t, http.DefaultClient, n.URL()+"/readyz"); status != 200 {
		t.Errorf("GET /readyz = %d %s, want 200", status, body)
	}
	if status, body := get(t, http.DefaultClient, n.Operator()+"/admin/status"); status != 200 ||
		!strings.Contains(body, `"ready":true`) {
		t.Errorf("GET /admin/status = %d %s, want 200 and ready", status, body)
	}
}

// TestUnreachableResolver expects 503 and no decision while the resolver does not answer.
func TestUnreachableResolver(t *testing.T) {
	network := newTestNetwork(t)
	network.config.Discovery.Resolvers = []string{"udp://" + clustertest.ClosedAddress(t)}
	n := network.run(t)
	status, header, answer := post(t, n.URL()+"/claims", claim(t, "shop.test", 1).Raw())
	if status != 503 || header.Get("Retry-After") == "" || answer["code"] != nil {
		t.Errorf("POST /claims = %d %v %v, want 503 with Retry-After and without a code", status, header, answer)
	}
	if status, body := get(t, http.DefaultClient, n.URL()+"/readyz"); status != 503 ||
		!strings.Contains(body, "resolver") {
		t.Errorf("GET /readyz = %d %s, want 503, naming the resolver", status, body)
	}
	if status, body := get(t, http.DefaultClient, n.URL()+"/claims?domain=shop.test"); status != 200 {
		t.Errorf("reads: %d %s", status, body)
	}
}

// TestStopInOrder expects that a request that is running when the node stops is answered, and that
// its claim is there after a restart.
func TestStopInOrder(t *testing.T) {
	network := newTestNetwork(t)
	network.publish(t, "shop.test")
	network.config.ReadyFile = filepath.Join(t.TempDir(), "ready.json")
	n := network.run(t)
	if err := n.WriteReady(); err != nil {
		t.Fatal(err)
	}
	var note struct {
		URL, Operator string
		PID           int
	}
	if data, err := os.ReadFile(network.config.ReadyFile); err != nil || json.Unmarshal(data, &note) != nil ||
		note.URL != n.URL() || note.Operator != n.Operator() || note.PID != os.Getpid() {
		t.Errorf("reading the ready file gives %v %s, want the node's URLs and process", err, data)
	}
	signed := claim(t, "shop.test", 1)
	connection, err := net.Dial("tcp", strings.TrimPrefix(n.URL(), "http://"))
	if err != nil {
		t.Fatal(err)
	}
	defer connection.Close()
	if _, err := fmt.Fprintf(connection, "POST /claims HTTP/1.1\r\nHost: x\r\nExpect: "+
		"100-continue\r\nContent-Length: %d\r\n\r\n", len(signed.Raw())); err != nil {
		t.Fatal(err)
	}
	inside := make([]byte, len("HTTP/1.1 100 Continue\r\n\r\n"))
	if _, err := io.ReadFull(connection, inside); err != nil { // the handler is reading, so the request is running
		t.Fatal(err)
	}
	stopped := make(chan error)
	go func() { stopped <- n.stop() }()
	for { // until new connections are refused
		probe, err := net.Dial("tcp", strings.TrimPrefix(n.URL(), "http://"))
		if err != nil {
			break
		}
		_ = probe.Close()
	}
	if _, err := connection.Write(signed.Raw()); err != nil {
		t.Fatal(err)
	}
	answer, _ := io.ReadAll(connection)
	if !strings.HasPrefix(string(answer), "HTTP/1.1 201") {
		t.Errorf("the request in flight gets %s, want 201", answer)
	}
	if err := <-stopped; err != nil {
		t.Errorf("stopped with %v", err)
	}
	again := network.run(t)
	if status, body := get(t, http.DefaultClient, again.URL()+"/claims/"+signed.ID()); status != 200 {
		t.Errorf("after the restart: %d %s", status, body)
	}
}

func TestOperatorOnASocket(t *testing.T) {
	network := newTestNetwork(t)
	dir, err := os.MkdirTemp("", "mir") // a socket's path must be short
	if err != nil {
		t.Fatal(err)
	}
	defer os.RemoveAll(dir)
	path := filepath.Join(dir, "operator.sock")
	network.config.OperatorListen = "unix:" + path
	n := network.run(t)
	if n.Operator() != "unix:"+path {
		t.Errorf("the operator's routes are at %s", n.Operator())
	}
	if info, err := os.Stat(path); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("Stat() of the socket = %v %v, want the mode 0600", err, info)
	}
	client := &http.Client{Transport: &http.Transport{DialContext: func(ctx context.Context, _, _ string) (net.Conn,
		error) {
		return (&net.Dialer{}).DialContext(ctx, "unix", path)
	}}}
	defer client.CloseIdleConnections()
	if status, body := get(t, client, "http://node/metrics"); status != 200 ||
		!strings.Contains(body, "mir_store_claims 0") {
		t.Errorf("GET /metrics = %d %s, want 200 with the count of claims", status, body)
	}
	second := network.config
	second.DataDir = t.TempDir()
	if _, err := node.New(t.Context(), second, slog.New(slog.DiscardHandler)); err == nil ||
		!strings.Contains(err.Error(), "another process listens") {
		t.Errorf("a second node took the socket: %v", err)
	}
}

// TestSecondNodeOnAFolder expects that a second node cannot open the same folder.
func TestSecondNodeOnAFolder(t *testing.T) {
	network := newTestNetwork(t)
	network.run(t)
	network.config.Listen = "127.0.0.1:0"
	if _, err := node.New(t.Context(), network.config, slog.New(slog.DiscardHandler)); err == nil ||
		!strings.Contains(err.Error(), "locked") {
		t.Errorf("a second node opened the folder: %v", err)
	}
}

func TestRefusedAtTheStart(t *testing.T) {
	blocker := writeFile(t, "file", "x")
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()
	for _, test := range []struct {
		name   string
		change func(c *node.Config)
		want   string
	}{
		{"a file where the folder should be", func(c *node.Config) { c.DataDir = blocker }, "data_dir"},
		{"an address that is taken", func(c *node.Config) { c.Listen = taken.Addr().String() }, "listen"},
		{"a socket's path that is a file", func(c *node.Config) { c.OperatorListen = "unix:" + blocker },
			"is not a socket"},
		{"a certificate that is not there",
			func(c *node.Config) { c.TLS = node.TLS{Cert: "none.pem", Key: "none.pem"} }, "tls"},
		{"authorities that are none", func(c *node.Config) { c.Discovery.ExtraCAFile = blocker }, "no certificate"},
		{"a resolver of no kind", func(c *node.Config) { c.Discovery.Resolvers = []string{"http://x"} }, "discovery"},
		{"a document that is not there",
			func(c *node.Config) { c.Publish = node.Published{"shop.test": {"none.json"}} }, "publish"},
		{"a document that is none", func(c *node.Config) { c.Publish = node.Published{"shop.test": {blocker}} },
			"publish"},
	} {
		t.Run(test.name, func(t *testing.T) {
			c := node.Default()
			c.DataDir, c.Listen = t.TempDir(), "127.0.0.1:0"
			test.change(&c)
			n, err := node.New(t.Context(), c, slog.New(slog.DiscardHandler))
			if err == nil {
				_ = n.Close()
			}
			if err == nil || !strings.Contains(err.Error(), test.want) || errors.Is(err, os.ErrClosed) {
				t.Errorf("the error is %v, want %q", err, test.want)
			}
		})
	}
}
