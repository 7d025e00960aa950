package walk_test

import (
	"crypto/ed25519"
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"go.yaml.in/yaml/v3"

	"mirnode/internal/base/pemfile"
	"mirnode/internal/stage/testnet"
	"mirnode/internal/testkit/testtier"
	"mirnode/protocol"
)

var leftAlone = flag.Duration("alone", time.Hour, "how long TestAnInstalledNodeStaysQuiet leaves its node alone")

// install adds a node with the settings that `mir setup` writes, which the two founders name as their peer. It
// does not start that node.
func (w *world) install() *member {
	m := w.member("home")
	output, _ := w.mir(w.dir, "setup --domain %s --proxy --network development --dir %s", m.domain, m.dir)
	text, err := os.ReadFile(m.dir + "/node.yaml")
	if err != nil {
		w.t.Fatalf("mir setup has written no settings: %v\n%s", err, output)
	}
	var written map[string]any
	w.must(yaml.Unmarshal(text, &written))
	for name, value := range flatten(written) {
		if m.settings[name] == nil { // the walk chooses the addresses
			m.settings[name] = value
		}
	}
	m.key.file = m.dir + "/data/node-key.pem"
	m.key.private, err = pemfile.ReadPrivateKey(m.key.file)
	w.must(err)
	public := m.key.private.Public().(ed25519.PublicKey)
	m.key.public = protocol.EncodePublicKey(public)
	m.key.fingerprint = protocol.Fingerprint(public)
	w.change(m.domain, func(d *testnet.Domain) { d.Keys = nil })
	w.publish(m.domain, m.key)
	return m
}

// join starts an installed node, and has the founders name it.
func (m *member) join() {
	m.start()
	m.morePeers = []string{m.domain}
	for _, name := range m.founders {
		m.member(name).restart()
	}
	time.Sleep(time.Minute)
}

// flatten is the reverse of nest. The group publish stays whole, because its names are domains.
func flatten(tree map[string]any) map[string]any {
	settings := map[string]any{}
	for name, value := range tree {
		group, isGroup := value.(map[string]any)
		if !isGroup || name == "publish" {
			settings[name] = value
			continue
		}
		for leaf, value := range group {
			settings[name+"."+leaf] = value
		}
	}
	return settings
}

// operate runs a command that finds the node by its settings.
func (m *member) operate(format string, args ...any) (string, error) {
	return m.mir(m.dir, format+" --config "+m.dir+"/node.yaml", args...)
}

// wantSilentCheck runs `mir status --check` as cron would.
func (m *member) wantSilentCheck(when string) {
	m.t.Helper()
	output, err := m.operate("status --check")
	isOnlyTheTestsDisk := strings.Count(output, "\n  - ") == 1 && strings.Contains(output, "[disk-low]")
	if (output != "" || err != nil) && !isOnlyTheTestsDisk {
		m.t.Fatalf("%s, mir status --check prints %q and ends with %v, want nothing and 0", when, output, err)
	}
}

// logged counts the node's lines about a problem that has begun or ended.
func (m *member) logged(event, name string) (count int) {
	for line := range strings.Lines(m.log.String()) {
		isAbout := strings.Contains(line, " at="+m.name+" ") && strings.Contains(line, " problem="+name)
		if isAbout && strings.Contains(line, "a problem has "+event) && !strings.Contains(line, "=disk-low") {
			count++
		}
	}
	return count
}

// `make soak-stories` leaves the node alone for over a day.
func TestAnInstalledNodeStaysQuiet(t *testing.T) {
	testtier.Scenario(t)
	failures := playWithEnding(t, "founders 2", func(w *world) {
		m := w.install()
		m.settings["backup.every"] = min(day, *leftAlone/2).String()
		proxy := m.behindProxy()
		m.join()
		first := m.status().Machine.LastBackup
		for passed := time.Duration(0); passed < *leftAlone; passed += 10 * time.Minute {
			peer := w.member(w.founders[passed/time.Hour%2])
			switch passed % time.Hour {
			case 10 * time.Minute:
				peer.restart()
			case 20 * time.Minute:
				proxy.restart(8 * time.Second)
				m.wantSilentCheck("while the proxy restarts")
			case 50 * time.Minute:
				proxy.restart(45 * time.Second)
			case 30 * time.Minute:
				peer.kill()
			case 40 * time.Minute:
				peer.start()
			}
			for _, each := range w.nodes() {
				each.configFile() // renews the certificate
			}
			if !m.acceptsGoodClaim() {
				w.t.Fatalf("after %v, the node refuses a good claim", passed)
			}
			time.Sleep(10 * time.Minute)
			m.wantSilentCheck(fmt.Sprint("after ", passed+10*time.Minute))
		}
		m.stop()
		time.AfterFunc(20*time.Second, m.start)
		before := len(m.log.String())
		_, err := m.operate("status --check --retry-for 1m")
		if said := m.log.String()[before:]; !strings.Contains(said, `= 0 "" ""`) && !strings.Contains(said, "[disk-low]") {
			w.t.Errorf("across a restart, mir status --check --retry-for ends with %v, want silence:\n%s", err, said)
		}
		if last := m.status().Machine.LastBackup; !last.After(first) {
			w.t.Errorf("the last backup is from %v, want a later one than %v", last, first)
		}
		if count := m.logged("begun", ""); count > 0 {
			w.t.Errorf("the node has logged %d problems, want none:\n%s", count, &m.log)
		}
		output, _ := m.operate("status")
		if lines := strings.Count(output, "\n"); lines > 12 && !strings.Contains(output, "[disk-low]") {
			w.t.Errorf("mir status prints %d lines, want at most 12:\n%s", lines, output)
		}
	})
	if failures != "" {
		t.Error(failures)
	}
}

// A running node keeps what it has read, so these mistakes would otherwise show only when the next start fails.
func TestStatusReportsMistakesInTheFilesOfTheSettings(t *testing.T) {
	testtier.Scenario(t)
	failures := playWithEnding(t, "founders 2", func(w *world) {
		m := w.install()
		file := m.dir + "/blocklist.txt"
		m.settings["blocklist"] = file
		w.must(os.WriteFile(file, []byte("spam.example\n"), 0o600))
		m.join()
		m.wantSilentCheck("with a valid blocklist")

		w.must(os.WriteFile(file, []byte("spam.example\nspam..example\n"), 0o600))
		output, err := m.operate("status --check")
		if err == nil || !strings.Contains(output, "blocklist.txt, line 2") || !strings.Contains(output, "[settings]") {
			w.t.Errorf("mir status --check prints %q and ends with %v, want a problem that names line 2", output, err)
		}

		w.must(os.WriteFile(file, nil, 0o600), os.Remove(m.dir+"/tls.key"))
		m.wantCheckToSay("without the certificate's key", "", "[settings]", "tls.key: ", "--operator")
	})
	if failures != "" {
		t.Error(failures)
	}
}
