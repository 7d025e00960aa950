package restart_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/netip"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"

	"mirnode/client"
	"mirnode/internal/base/pemfile"
	"mirnode/internal/stage/testnet"
	"mirnode/internal/testkit/bubble"
	"mirnode/node"
)

// member is one node of the federation.
type member struct {
	world    *world
	domain   string
	dir      string
	address  netip.Addr
	settings map[string]string
	logger   *slog.Logger
	public   *client.Client
	operator *client.Operator
	wire     *tripwire // only the home's is connected

	process     atomic.Pointer[bubble.Process] // the present one
	recoveredAt atomic.Pointer[time.Time]      // nil while the node is not running
	stop        func()
}

func (w *world) newMember(domain string, number byte, peers string) *member {
	m := &member{
		world: w, domain: domain, dir: filepath.Join(w.dir, domain), stop: func() {},
		address: netip.AddrFrom4([4]byte{127, 0, number, 1}), logger: w.logger.With("node", domain),
	}
	m.wire = newTripwire()
	certificate, key, err := w.names.Authority().PEMPair(domain)
	w.must(err, os.MkdirAll(m.dir, 0o700))
	m.settings = map[string]string{
		"domain":                  domain,
		"data_dir":                filepath.Join(m.dir, "data"),
		"node_key":                filepath.Join(m.dir, "node-key.pem"),
		"listen":                  fmt.Sprint(m.address, ":443"),
		"operator_listen":         fmt.Sprint(m.address, ":81"),
		"tls.cert":                m.writeFile("certificate.pem", certificate),
		"tls.key":                 m.writeFile("tls-key.pem", key),
		"peers.domains":           peers,
		"peers.outgoing_address":  m.address.String(),
		"accounts.url":            "https://" + domain,
		"accounts.signup":         "open",
		"accounts.mail_dir":       filepath.Join(m.dir, "mail"),
		"discovery.resolvers":     "tcp://" + w.names.DNS().String(),
		"discovery.allow_ranges":  "127.0.0.0/16",
		"discovery.extra_ca_file": m.writeFile("ca.pem", w.names.Authority().PEM()),
		"limits.disk_reserve_mb":  "0",

		"limits.assertion_lookup_per_second": "0",
	}
	if _, err := os.Stat(m.settings["node_key"]); err != nil {
		w.must(pemfile.WriteKey(m.settings["node_key"], keyOf(domain).PrivateKey))
	}
	w.must(w.names.Publish(domain, testnet.Domain{
		TTL: 3600, Keys: []testnet.Key{keyOf(domain).published()}, Addresses: []netip.Addr{m.address},
	}))
	m.public, err = client.New("https://"+domain, client.Options{HTTP: w.browser, Patience: client.NoRetries})
	w.must(err)
	m.operator, err = client.NewOperator("http://"+m.settings["operator_listen"], client.Options{HTTP: w.browser, Patience: client.NoRetries})
	w.must(err)
	w.members[domain] = m
	return m
}

func (m *member) writeFile(name string, content []byte) (path string) {
	path = filepath.Join(m.dir, name)
	m.world.must(os.WriteFile(path, content, 0o600))
	return path
}

// start runs the node until stop is called. Like a service manager, it starts the node again whenever
// a point has stopped it.
func (m *member) start() {
	flags := make(map[string][]string)
	for name, value := range m.settings {
		flags[name] = []string{value}
	}
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan struct{})
	m.stop = func() {
		cancel()
		<-ended
	}
	go func() {
		defer close(ended)
		for recovery := stepTakes; ctx.Err() == nil; recovery = recoveryTakes {
			err := m.runOnce(ctx, flags, recovery)
			if !m.wire.reset() {
				if err != nil && !errors.Is(err, context.Canceled) {
					m.world.t.Errorf("%s failed with %v, want it to run", m.domain, err)
				}
				return
			}
			time.Sleep(m.world.downtime)
		}
	}()
}

// runOnce does what one process of the program does.
func (m *member) runOnce(ctx context.Context, flags map[string][]string, recovery time.Duration) error {
	config, err := node.Load(node.Sources{Flags: flags})
	if err != nil {
		return err
	}
	config.Store.MergeClaims = 16            // below the setting's range, so that the short story flushes the index
	config.Feed.WatchEvery = 5 * time.Second // likewise, so that conflicts are reassessed within a chapter
	config.Store.IndexRootEvery = m.world.indexRootEvery
	process := m.world.network.NewProcess(ctx, config)
	process.Opened = func() { m.wire.setStarting(true) }
	process.Ready = func() {
		if stopping := m.wire.setStarting(false); !stopping {
			m.recoveredAt.Store(new(time.Now().Add(recovery)))
		}
	}
	m.process.Store(process)
	defer m.recoveredAt.Store(nil)
	return process.Run(m.logger)
}

// setClock restarts the node with a clock that is ahead by so much.
func (m *member) setClock(offset time.Duration) {
	m.stop()
	m.settings["clock_offset"] = offset.String()
	m.start()
}

// interrupt does what SIGTERM does, or what kill -9 does if it is abrupt.
func (m *member) interrupt(abrupt bool) {
	m.recoveredAt.Store(nil)
	if abrupt {
		m.process.Load().Kill()
	} else {
		m.process.Load().Stop()
	}
}

// hasRecovered reports whether the node is running, and has had time to catch up after a point.
func (m *member) hasRecovered() bool {
	at := m.recoveredAt.Load()
	return at != nil && !time.Now().Before(*at)
}
