package restart_test

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"log/slog"
	"net"
	"net/http"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"mirnode/internal/base/masterkey"
	"mirnode/internal/base/seam"
	"mirnode/internal/stage/testnet"
	"mirnode/internal/testkit/bubble"
)

// These times pass on the bubble's clock.
const (
	// stepTakes is the pause between two steps of the story, in which hints and pulls do their work.
	stepTakes = time.Second
	// recoveryTakes is how long the story pauses after a point, which covers a peer's next poll.
	recoveryTakes = 15 * time.Second
	// settlingTakes is how long the nodes get at the end of a chapter, and joiningTakes the latecomer.
	settlingTakes, joiningTakes = 15 * time.Second, 10 * time.Second
	// giveUpAfter is how long a request is repeated.
	giveUpAfter = 3 * time.Minute
)

// world is the federation during one chapter, with the internet around it. It lives in a bubble.
type world struct {
	*memory
	t        *testing.T
	dir      string
	began    time.Time // when the chapter began
	downtime time.Duration
	logger   *slog.Logger

	indexRootEvery time.Duration // zero means the default

	network *bubble.Network
	names   *testnet.Network
	browser *http.Client

	members               map[string]*member // by domain
	home, peer, latecomer *member
	receiving             sync.Mutex // guards Delivered
}

// newWorld starts everything but the nodes. The world ends with the test.
func newWorld(t *testing.T, n *bubble.Network, wire *tripwire, dir string, m *memory) *world {
	var log bytes.Buffer
	w := &world{
		memory: m, t: t, dir: dir, began: time.Now().UTC(), members: map[string]*member{},
		logger:  slog.New(slog.NewTextHandler(&log, nil)),
		network: n,
	}
	var err error
	w.names, err = testnet.Start(testnet.Options{DNSListen: "127.0.0.1:53", HTTPSListen: "127.0.0.1:443"})
	w.must(err)
	for name, domain := range w.Domains {
		w.must(w.names.Publish(name, domain))
	}
	w.must(w.names.Publish(receiver, testnet.Domain{}))
	w.names.Handle(receiver, http.HandlerFunc(w.receive))

	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(w.names.Authority().PEM())
	w.browser = &http.Client{Transport: &http.Transport{DialContext: w.dial, TLSClientConfig: &tls.Config{RootCAs: roots}}}
	w.home = w.newMember("home.test", 1, "peer.test")
	w.home.wire = wire
	wire.home = w.home
	w.peer = w.newMember("peer.test", 2, "home.test")
	w.latecomer = w.newMember("late.test", 3, "home.test,peer.test")

	t.Cleanup(func() {
		w.stopNodes()
		w.must(w.names.Close())
		if t.Failed() {
			t.Logf("the nodes logged:\n%s", &log)
		}
	})
	return w
}

func (w *world) stopNodes() {
	for _, m := range w.members {
		m.stop()
	}
}

// dial connects the story's people to the nodes.
func (w *world) dial(ctx context.Context, network, address string) (net.Conn, error) {
	if m := w.members[strings.TrimSuffix(address, ":443")]; m != nil {
		address = net.JoinHostPort(m.address.String(), "443")
	}
	return seam.DialContext(ctx, network, address)
}

func (w *world) must(errs ...error) {
	w.t.Helper()
	if err := errors.Join(errs...); err != nil {
		w.t.Fatal(err)
	}
}

// insist repeats a request until it succeeds, as a client does whose node was away.
func (w *world) insist(what string, request func(ctx context.Context) error) {
	w.t.Helper()
	for began := time.Now(); ; time.Sleep(time.Second) {
		err := request(w.t.Context())
		if err == nil {
			return
		}
		w.logger.Info("THE STORY REPEATS A REQUEST", "what", what, "error", err)
		if time.Since(began) > giveUpAfter {
			w.t.Fatalf("%s: got %v for %v, want success", what, err, giveUpAfter)
		}
	}
}

// step is insist followed by a pause. The story never goes on while the home is away, because a node
// cannot know what DNS said in its absence.
func (w *world) step(what string, request func(ctx context.Context) error) {
	w.t.Helper()
	w.logger.Info("THE STORY GOES ON", "what", what)
	w.insist(what, request)
	w.pass(stepTakes)
}

// pass lets time pass, and then waits until the home has recovered from any stop.
func (w *world) pass(d time.Duration) {
	w.t.Helper()
	time.Sleep(d)
	for began := time.Now(); !w.home.hasRecovered(); time.Sleep(time.Second) {
		if time.Since(began) > giveUpAfter {
			w.t.Fatal("the home is not running, want it to start again")
		}
	}
}

// useDatabase puts the home's stores into PostgreSQL.
func (w *world) useDatabase(address string) {
	masterKey := filepath.Join(w.home.dir, "master-key")
	_, err := masterkey.Read(masterKey, true)
	w.must(err)
	w.home.settings["accounts.key_file"] = masterKey
	w.home.settings["store.url"] = address
	w.home.settings["store.listen"] = w.home.address.String() + ":82"
}
