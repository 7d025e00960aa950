package walk_test

import (
	"context"
	"encoding/json"
	"io"
	"log/slog"
	"maps"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"mirnode/client"
	"mirnode/internal/stage/testnet"
	"mirnode/internal/testkit/bubble"
	"mirnode/node"
	"mirnode/protocol"
)

// A member is a node or a mirror, with its machine.
type member struct {
	*world
	name, domain, dir, url string
	address                netip.Addr
	settings               map[string]any
	public                 *client.Client
	process                *bubble.Process // nil while it is stopped
	ended                  chan error

	named            []string // its peers, or nil if they are the founders that have not closed
	key              *key
	announcedKey     *key // the key with which it last started
	epoch            int
	backup           string            // the file of its latest backup
	undo             map[string]string // the commands that lift its operator's decisions
	undoAtBackup     map[string]string
	logsAtBackup     int // the result of logsAtStake at that time
	restored, closed bool

	view                  *testnet.Network // its own resolver, and the websites as it sees them
	resolverDown, lagging bool

	clockOffset   time.Duration
	clockCaughtUp time.Time // until then, the time in its log may stand still, because its clock was set back
}

// member returns a node, which it sets up on first use but does not start.
func (w *world) member(name string) *member {
	if m := w.members[name]; m != nil {
		return m
	}
	m := &member{
		world: w, name: name, domain: name + ".test", dir: filepath.Join(w.dir, name),
		address: netip.AddrFrom4([4]byte{127, 0, byte(len(w.members) + 1), 1}),
		epoch:   1, undo: map[string]string{},
	}
	resolver := m.address.Next().String()
	var err error
	m.view, err = testnet.Start(testnet.Options{
		DNSListen: resolver + ":53", HTTPSListen: resolver + ":443", Authority: w.names.Authority(),
	})
	w.must(err, os.MkdirAll(m.dir, 0o700))
	w.members[name] = m
	m.settings = map[string]any{
		"network":                 "development",
		"data_dir":                m.dir + "/data",
		"operator_listen":         m.address.String() + ":81",
		"peers.outgoing_address":  m.address.String(),
		"limits.disk_reserve_mb":  0,
		"discovery.resolvers":     []string{"udp://" + resolver + ":53"},
		"discovery.allow_ranges":  []string{"127.0.0.0/16"},
		"discovery.extra_ca_file": w.dir + "/ca.pem",
	}
	if m.isMirror() {
		m.settings["listen"] = m.address.String() + ":80"
		m.url = "http://" + m.address.String()
	} else {
		m.setUpDomain()
	}
	if name == "partial" {
		m.settings["keep.domains"] = []string{"bakery.test"}
	}
	m.refresh()
	m.public, err = client.New(m.url, client.Options{HTTP: w.browser, Patience: client.NoRetries})
	w.must(err)
	return m
}

func (m *member) isMirror() bool { return strings.HasSuffix(m.name, "mirror") || m.name == "fresh" }

func (m *member) setUpDomain() {
	m.url = "https://" + m.domain
	m.key = m.newKey(m.dir)
	m.settings["domain"] = m.domain
	m.settings["listen"] = m.address.String() + ":443"
	m.change(m.domain, func(d *testnet.Domain) { d.Addresses = []netip.Addr{m.address} })
	m.publish(m.domain, m.key)
}

// peers returns the domains of the nodes that the operator names.
func (m *member) peers() []string {
	domains := slices.DeleteFunc(slices.Clone(m.morePeers), func(domain string) bool { return domain == m.domain })
	for _, name := range m.founders {
		if other := m.members[name]; m.named == nil && other != m && !other.closed {
			domains = append(domains, other.domain)
		}
	}
	for _, name := range m.named {
		domains = append(domains, name+".test")
	}
	if m.forgers != nil {
		domains = append(domains, namedForger)
	}
	return domains
}

// startWith starts or restarts the node with these peers.
func (m *member) startWith(peers ...string) {
	m.stop()
	m.named = peers
	m.start()
}

// configFile writes the node's present settings with a new certificate, and returns their file.
func (m *member) configFile() string {
	settings := maps.Clone(m.settings)
	settings["erasure.delay"] = m.erasureDelay.String()
	if m.forgers != nil {
		settings["peers.admission"] = "transitive"
	}
	if !m.isMirror() {
		certificate, key, err := m.names.Authority().PEMPair(m.domain)
		m.must(err)
		settings["tls.cert"] = m.write(m.dir+"/tls.crt", certificate)
		settings["tls.key"] = m.write(m.dir+"/tls.key", key)
		settings["node_key"] = m.key.file
		settings["origin.epoch"] = m.epoch
		settings["peers.domains"] = m.peers()
		maps.Copy(settings, m.memberlistSettings())
	}
	text, err := json.Marshal(nest(settings))
	m.must(err)
	return m.write(m.dir+"/node.yaml", text)
}

// nest turns names such as tls.cert into the groups of a settings file.
func nest(settings map[string]any) map[string]any {
	tree := map[string]any{}
	for name, value := range settings {
		group, leaf, nested := strings.Cut(name, ".")
		switch {
		case !nested:
			tree[name] = value
		case tree[group] == nil:
			tree[group] = map[string]any{leaf: value}
		default:
			tree[group].(map[string]any)[leaf] = value
		}
	}
	return tree
}

// start does what `mir node` or `mir mirror` does, unless the node is running. If the node refuses
// to skip the number of a log, its operator tries the number below. If the node has announced that
// number with another key, the operator renames the signed file instead ("The next log" in
// docs/guides/runbooks.md).
func (m *member) start() {
	if m.process != nil || m.closed {
		return
	}
	err := m.launch()
	for err != nil && m.epoch > 1 && strings.Contains(err.Error(), "origin.epoch") {
		m.logf("  %s refuses the log %d: %v", m.name, m.epoch, err)
		if m.key == m.announcedKey {
			m.epoch--
		} else {
			m.must(os.Rename(m.dir+"/data.signed", m.dir+"/data.signed.old"))
			m.skippedLogs = append(m.skippedLogs, protocol.Origin{
				Domain: m.domain, Network: protocol.Development, Epoch: m.epoch - 1,
			}.String())
		}
		err = m.launch()
	}
	if err != nil {
		m.wrongf("a node does not start", "%v", err)
	}
}

func (m *member) launch() error {
	sources := node.Sources{File: m.configFile()}
	if m.isMirror() {
		sources.Mirror = m.peers()
	}
	config, err := node.Load(sources)
	m.must(err)
	process := m.network.NewProcess(context.Background(), config)
	ended := make(chan error, 1)
	logger := slog.New(slog.NewTextHandler(&m.log, nil)).With("at", m.name)
	go func() { ended <- process.Run(logger) }()
	select {
	case err := <-ended:
		return err
	case <-time.After(10 * time.Millisecond):
		m.process = process
		m.ended = ended
		m.announcedKey = m.key
		return nil
	}
}

func (m *member) stop() {
	if m.process == nil {
		return
	}
	m.process.Stop()
	if err := <-m.ended; err != nil {
		m.logf("  %s has ended with: %v", m.name, err)
	}
	m.process = nil
}

func (m *member) kill() {
	if m.process != nil {
		m.process.Kill()
		m.stop()
	}
}

// close stops the node permanently, and removes its domain's keys.
func (m *member) close() {
	m.stop()
	m.closed = true
	if !m.isMirror() {
		m.change(m.domain, func(d *testnet.Domain) { d.Keys = nil })
	}
}

// pause stops the node. The function that it returns starts the node again if it was running.
func (m *member) pause() (resume func()) {
	if m.process == nil {
		return func() {}
	}
	m.stop()
	return m.start
}

func (m *member) restart() { m.pause()() }

// set changes a setting, which takes a restart.
func (m *member) set(name, value string) {
	m.settings[name] = value
	m.restart()
}

// unset restores a setting's default.
func (m *member) unset(name string) {
	if m.settings[name] != nil {
		delete(m.settings, name)
		m.restart()
	}
}

// admin runs `mir admin` as the node's operator.
func (m *member) admin(format string, args ...any) (string, error) {
	return m.mir(m.dir, "admin "+format+" --operator http://"+m.address.String()+":81", args...)
}

// logSizes returns how many entries the node has of each domain's log, if that domain has only one.
func (m *member) logSizes() (map[string]int64, error) {
	coverage, err := m.public.Coverage(m.t.Context())
	if err != nil {
		return nil, err
	}
	held := map[string]int64{}
	for _, log := range coverage.Logs {
		held[log.Domain] = int64(log.Size)
	}
	return held, nil
}

// get asks the node as a reader would. Without an answer, it returns 0 and the error's text.
func (m *member) get(path string) (status int, body []byte) {
	answer, err := m.browser.Get(m.url + path)
	if err != nil {
		return 0, []byte(err.Error())
	}
	defer answer.Body.Close()
	if body, err = io.ReadAll(answer.Body); err != nil {
		return 0, []byte(err.Error())
	}
	return answer.StatusCode, body
}
