package node_test

import (
	"context"
	"crypto/tls"
	"encoding/pem"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"mirnode/internal/serving/services/backup"
	"mirnode/internal/testkit/proctest"
	"mirnode/internal/testkit/tlstest"
	"mirnode/node"
)

const waitsForOriginal = "another process with this node's key"

// addFront gives the node a public address at a reverse proxy. The returned function chooses its backend.
func (network *testNetwork) addFront(t *testing.T) (leadTo func(backend string)) {
	var target atomic.Pointer[url.URL]
	target.Store(&url.URL{})
	front := httptest.NewUnstartedServer(&httputil.ReverseProxy{
		Rewrite:      func(r *httputil.ProxyRequest) { r.SetURL(target.Load()) },
		ErrorHandler: func(w http.ResponseWriter, _ *http.Request, _ error) { w.WriteHeader(http.StatusBadGateway) },
	})
	ca := tlstest.NewCA(t)
	front.TLS = &tls.Config{Certificates: []tls.Certificate{ca.Issue(t, tlstest.Leaf{Names: []string{"node.test"}})}}
	front.StartTLS()
	t.Cleanup(front.Close)
	c := &network.config
	trusted, err := os.ReadFile(c.Discovery.ExtraCAFile)
	if err != nil {
		t.Fatal(err)
	}
	trusted = append(trusted, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: ca.Certificate.Raw})...)
	c.Discovery.ExtraCAFile = writeFile(t, "ca.pem", string(trusted))
	c.PublicURL = strings.Replace(front.URL, "127.0.0.1", "node.test", 1)
	return func(backend string) {
		target.Store(&url.URL{Scheme: "http", Host: strings.TrimPrefix(backend, "http://")})
	}
}

// runCopy starts a node whose log is not expected to open.
func runCopy(t *testing.T, c node.Config) running {
	t.Helper()
	n, err := node.New(t.Context(), c, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() { done <- n.Run(ctx) }()
	stop := sync.OnceValue(func() error {
		cancel()
		return <-done
	})
	t.Cleanup(func() { _ = stop() })
	n.AwaitStart(ctx)
	return running{n, stop}
}

// countConnections returns the port of a server that hangs up, and the number of its connections.
func countConnections(t *testing.T) (port int, count *atomic.Int32) {
	count = new(atomic.Int32)
	server := httptest.NewUnstartedServer(nil)
	server.Config.ConnState = func(connection net.Conn, state http.ConnState) {
		if state == http.StateNew {
			count.Add(1)
			_ = connection.Close()
		}
	}
	server.Start()
	t.Cleanup(server.Close)
	return server.Listener.Addr().(*net.TCPAddr).Port, count
}

// copyData returns the node's settings with a copy of its data, which is marked as restored.
func (network *testNetwork) copyData(t *testing.T) node.Config {
	c := network.config
	c.DataDir = t.TempDir()
	o := &operated{t: t}
	o.must(os.CopyFS(c.DataDir, os.DirFS(network.config.DataDir)),
		os.WriteFile(c.DataDir+"/"+backup.RestoredFile, nil, 0o600))
	return c
}

func TestACopySignsNothingAndContactsNobody(t *testing.T) {
	t.Parallel()
	network := newTestNetwork(t)
	network.publish(t, "shop.test")
	leadTo := network.addFront(t)
	first := network.run(t)
	kept := claim(t, "shop.test", 0)
	submit(t, &child{url: first.URL()}, kept)
	// If the original logged one of these later, the copies would be too old to take over.
	original := &operated{t: t, url: first.URL()}
	original.until("the original logs itself, the claim and the shop's key", func() bool {
		_, checkpoint, _ := original.send("GET", "/log/checkpoint", "")
		return strings.Contains(checkpoint, "\n3\n")
	})
	if err := first.stop(); err != nil {
		t.Fatal(err)
	}
	copies := map[string]node.Config{waitsForOriginal: network.copyData(t), "copy for inspection": network.copyData(t)}
	leadTo(network.run(t).URL())

	for why, c := range copies {
		port, connections := countConnections(t)
		others := fmt.Sprint("127.0.0.1:", port)
		c.Discovery.WellKnownPort = port
		c.Peers.Addresses = []string{fmt.Sprint("https://shop.test:", port)}
		c.Origin.StartAlone = true
		c.Accounts.URL, c.Accounts.SMTP, c.Accounts.From = "https://node.test", "smtp://"+others, "node@node.test"
		if c.Inspect = why != waitsForOriginal; c.Inspect {
			c.TLS.ACME = "https://" + others
		}
		n := runCopy(t, c)
		o := &operated{t: t, url: n.URL()}
		operator := &operated{t: t, url: n.Operator()}
		_, before := get(t, http.DefaultClient, n.URL()+"/log/checkpoint")

		o.answers(200, "GET", "/claims/"+kept.ID(), "", kept.Subject)
		o.answers(200, "GET", "/assertions?hash="+strings.Repeat("ab", 32), "")
		o.send("GET", "/domains/shop.test/keys", "")
		for _, path := range []string{
			"/readyz", trafficProbe, "/log/list", "/log/index/selection", "/.well-known/mir-node.json",
		} {
			o.answers(503, "GET", path, "", why)
		}
		for _, path := range []string{"/claims", "/events", "/witness/add-checkpoint"} {
			o.answers(503, "POST", path, string(claim(t, "shop.test", 1).Raw()), why)
		}
		operator.answers(502, "POST", "/admin/mail/test", `{"email":"a@node.test"}`, why)
		operator.answers(200, "POST", "/admin/restore/acknowledge", "{}")
		operator.answers(200, "GET", "/admin/backup", "")
		operator.answers(503, "POST", "/admin/audit/root", "{}", why)
		o.answers(200, "GET", "/log/checkpoint", "", before)
		if got := connections.Load(); got != 0 {
			t.Errorf("%s: the copy has made %d connections, want none", why, got)
		}

		if c.Inspect {
			o.answers(503, "GET", "/node/challenge?nonce=0123456789abcdef", "", why)
			operator.answers(409, "POST", "/admin/restore/take-over", "{}", why)
			continue
		}
		o.answers(400, "GET", "/node/challenge?nonce=short", "", "16 to 64")
		operator.answers(409, "POST", "/admin/restore/take-over", "{}", "still answers")
		// The restart ends the copy's own challenges. A late answer to one would rightly prevent the takeover.
		o.must(n.stop())
		leadTo("")
		n = runCopy(t, c)
		o.url, operator.url = n.URL(), n.Operator()
		o.answers(503, "GET", "/readyz", "", why)
		operator.answers(200, "POST", "/admin/restore/take-over", "{}", `"acknowledged":true`)
		o.until("the copy opens its log and calls its peer", func() bool {
			status, _, _ := o.send("GET", "/readyz", "")
			return status == http.StatusOK && connections.Load() > 0
		})
	}
}

func TestAMistakenRehearsalWritesNothing(t *testing.T) {
	t.Parallel()
	network, o := newTestNetwork(t), &operated{t: t}
	network.config.Origin.SignedFile = t.TempDir() + "/checkpoints"
	o.must(network.run(t).stop())
	c := network.copyData(t)
	live := network.run(t)
	refused := func(want string) {
		t.Helper()
		if _, err := node.New(t.Context(), c, slog.New(slog.DiscardHandler)); !strings.Contains(textOf(err), want) {
			t.Fatalf("a start in %s fails with %v, want %q", c.DataDir, err, want)
		}
	}
	refused("start the copy with --inspect")

	c.Inspect = true
	var output strings.Builder
	inspected, err := node.New(t.Context(), c, slog.New(slog.NewTextHandler(&output, nil)))
	o.must(err)
	o.must(inspected.Close(), live.stop())
	if strings.Contains(output.String(), "ERROR") {
		t.Errorf("a copy for inspection logs %s, want no error", &output)
	}

	c.DataDir = network.config.DataDir
	refused("no restored backup")
	c.DataDir += "-mistyped"
	refused("no restored backup")
	if _, err := os.Stat(c.DataDir); err == nil {
		t.Errorf("the refused start has created %s, want no folder", c.DataDir)
	}
}

func TestAWaitingCopyOrdersACertificateOnceItsNameLeadsToIt(t *testing.T) {
	t.Parallel()
	network, o := newTestNetwork(t), &operated{t: t}
	leadTo := network.addFront(t)
	o.must(network.run(t).stop())
	c := network.copyData(t)
	leadTo(network.run(t).URL())
	port, orders := countConnections(t)
	c.TLS.ACME = fmt.Sprint("https://127.0.0.1:", port)
	o.must(runCopy(t, c).stop())
	if got := orders.Load(); got != 0 {
		t.Fatalf("the waiting copy has called the authority %d times, want never", got)
	}
	c.Listen = proctest.FreeAddress(t).String()
	c.PublicURL = strings.Replace(c.Listen, "127.0.0.1", "https://node.test", 1)
	operator := &operated{t: t, url: runCopy(t, c).Operator()}
	o.until("the copy calls the authority", func() bool { return orders.Load() > 0 })
	operator.answers(200, "GET", "/admin/status", "", waitsForOriginal)
}

func TestTheProcessesOfOneDatabaseCountAsOne(t *testing.T) {
	s := newShared(t)
	leadTo := s.addFront(t)
	start := func() running {
		s.config.DataDir = t.TempDir()
		return runCopy(t, s.config)
	}
	leader := start()
	leadTo(leader.URL())
	follower := s.ready(&child{url: start().URL()})
	leadTo(follower.url)
	submit(t, s.ready(&child{url: leader.URL()}), claim(t, "shop.test", 0))
	const challenge = "/node/challenge?nonce=0123456789abcdef"
	_, ofLeader := get(t, http.DefaultClient, leader.URL()+challenge)
	ofLeader, _, _ = strings.Cut(ofLeader, `"report"`) // which has the time
	s.awaitText(follower.url+challenge, ofLeader)

	s.config.DataDir = t.TempDir()
	s.config.Inspect = true
	if why := s.refused(); !strings.Contains(why, "--inspect") {
		t.Errorf("a copy for inspection is refused at the live database with %q, want a mention of --inspect", why)
	}

	s.config.Inspect = false
	s.config.Store.URL = s.pg.URL("restored")
	s.awaitText(start().URL()+"/readyz", waitsForOriginal)
	second := start()
	s.awaitText(second.URL()+"/readyz", waitsForOriginal)
	s.awaitText(second.URL()+trafficProbe, waitsForOriginal)
	leadTo("")
	s.mir("admin", "take-over", "--operator", second.Operator())
	s.awaitText(second.URL()+trafficProbe, `"ready":true`)
	s.awaitText(second.URL()+"/readyz", "--origin-epoch 2") // this database lacks the claim
}
