package walk_test

import (
	"net/netip"
	"strings"
	"testing"
	"time"

	"mirnode/internal/stage/testnet"
	"mirnode/internal/testkit/testtier"
)

// proxy is a balancer whose second machine is dead.
type proxy struct{ *balancer }

func (m *member) behindProxy() proxy {
	return proxy{m.balance(&member{address: netip.MustParseAddr("127.0.201.1")})}
}

func (p proxy) stop() { p.giveSecond(100) }

// restart stops the proxy for a time, and does not wait.
func (p proxy) restart(takes time.Duration) {
	p.stop()
	time.AfterFunc(takes, func() { p.giveSecond(0) })
}

// pointAtWebsite leads the node's domain to a website that answers the node's paths with 200.
func (m *member) pointAtWebsite() {
	m.change(m.domain, func(d *testnet.Domain) {
		d.Addresses = nil
		d.Documents = map[string]testnet.Document{"/healthz": {Body: "<html>"}, "/node/challenge": {Body: "<html>"}}
	})
}

func (m *member) pointAtItself() {
	m.change(m.domain, func(d *testnet.Domain) { d.Addresses = []netip.Addr{m.address} })
}

// wantCheckToSay requires that `mir status --check` with some flags fails, and prints all the texts.
func (m *member) wantCheckToSay(when, flags string, texts ...string) {
	m.t.Helper()
	output, err := m.operate("status --check %s", flags)
	for _, text := range texts {
		if err == nil || !strings.Contains(output, text) {
			m.t.Errorf("%s, mir status --check %s prints %q and ends with %v, want %q", when, flags, output, err, text)
		}
	}
}

func TestOnlyTheCommandChecksAnAddressThatHasNeverLedToTheNode(t *testing.T) {
	testtier.Scenario(t)
	failures := playWithEnding(t, "founders 1", func(w *world) {
		m := w.install()
		m.named = []string{}
		m.pointAtWebsite()
		m.start()
		m.operate("setup") // it brings the recovery file up to date
		time.Sleep(5 * time.Minute)
		m.wantCheckToSay("with a website at the address", "", "[unreachable]", "not this node", "hairpin")

		m.change(m.domain, func(d *testnet.Domain) { d.Documents["/node/challenge"] = testnet.Document{Status: 429} })
		m.wantSilentCheck("with a rate limit")

		proxy := m.behindProxy()
		proxy.stop()
		m.wantCheckToSay("with a dead proxy", "--retry-for 1m", "[unreachable]")
		m.wantNoProblems()

		proxy.restart(8 * time.Second)
		if output, _ := m.operate("status --check --retry-for 1m"); strings.Contains(output, "[unreachable]") {
			w.t.Errorf("while the proxy starts, mir status --check --retry-for 1m prints %q, want nothing", output)
		}
		if count := m.logged("begun", ""); count > 0 {
			w.t.Errorf("the node has logged %d problems, want none:\n%s", count, &m.log)
		}
	})
	if failures != "" {
		t.Error(failures)
	}
}

func TestAPeersWrongClockIsNotThisNodesProblem(t *testing.T) {
	testtier.Scenario(t)
	failures := playWithEnding(t, "founders 2", func(w *world) {
		m := w.install()
		m.join()
		m.operate("setup")
		w.member("b").set("clock_offset", "1h")
		time.Sleep(3 * time.Minute)
		m.wantSilentCheck("while the peer is outvoted")
		if output, _ := m.operate("status --verbose"); !strings.Contains(output, "the clock of b.test is 1h0m0s ahead") {
			w.t.Errorf("mir status --verbose prints:\n%s\nwant a note about the clock of b.test", output)
		}

		w.member("a").stop()
		time.Sleep(2 * time.Minute)
		if output, _ := m.operate("status --verbose"); !strings.Contains(output, "cannot follow its peer a.test") {
			w.t.Errorf("mir status --verbose prints:\n%s\nwant the silence of a.test to become a problem if it lasts", output)
		}

		m.mustOperate("admin peer remove a.test")
		time.Sleep(2 * time.Minute)
		m.wantCheckToSay("with one clock against another", "", "[clock]")

		m.mustOperate("admin peer remove b.test")
		time.Sleep(2 * time.Minute)
		if output, _ := m.operate("status --verbose"); strings.Contains(output, "clock") {
			w.t.Errorf("without peers, mir status --verbose prints:\n%s\nwant nothing about clocks", output)
		}
	})
	if failures != "" {
		t.Error(failures)
	}
}

// The peer cannot verify the shop's claim, and so is believed only about the records that it returns.
func TestARootIsNoUnpublishedRecord(t *testing.T) {
	testtier.Scenario(t)
	failures := playWithEnding(t, "founders 2; assert herald a f1; wait 20s; resolver-down b; claim shop a u1; dns-down shop"+
		"; web-down shop; resolver-up b; wait 70s; assert herald a f2; assert herald a f3", func(w *world) {
		a := w.member("a")
		_, err := a.admin("audit root")
		before := len(w.log.String())
		w.must(err, assertFile(w.person("herald"), a, []string{"f4"}))
		if said := w.log.String()[before:]; strings.Contains(said, "no other node has confirmed") {
			w.t.Errorf("after a root, mir assert warns, want no warning:\n%s", said)
		}
		if w.member("b").status().Quarantined == 0 {
			w.t.Error("the peer has accepted the shop's claim, want it in quarantine")
		}
	})
	if failures != "" {
		t.Error(failures)
	}
}
