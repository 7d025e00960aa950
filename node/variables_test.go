package node_test

import (
	"bytes"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"filippo.io/age"

	"mirnode/internal/base/pemfile"
	"mirnode/internal/testkit/clustertest"
	"mirnode/internal/testkit/proctest"
	"mirnode/node"
)

// pipe runs a command with standard input, and keeps its two outputs apart.
func (s *shell) pipe(input []byte, args ...string) (output []byte, notes string, _ error) {
	program, err := clustertest.Program()
	s.must(err)
	var stderr strings.Builder
	command := exec.CommandContext(s.t.Context(), program, args...)
	command.Dir, command.Env = s.dir, s.env
	command.Stdin, command.Stderr = bytes.NewReader(input), &stderr
	output, err = command.Output()
	return output, stderr.String(), err
}

func TestANodeWithoutASettingsFileIsRestoredWithItsKeys(t *testing.T) {
	network := newTestNetwork(t)
	identity, _ := age.GenerateX25519Identity() //nolint:staticcheck // as age-keygen makes it
	nodeKey, _ := pemfile.EncodeKey(keyOf("node.test"))
	master := strings.Repeat("cd", 32)
	t.Setenv("NODE_KEY", string(nodeKey))
	t.Setenv("MASTER", master)
	c := &network.config
	c.NodeKey, c.Accounts.KeyFile = "env:NODE_KEY", "env:MASTER"
	c.Accounts.URL, c.Accounts.Signup = "https://node.test", "invited"
	c.Backup.Dir, c.Backup.Recipients = t.TempDir(), []string{identity.Recipient().String()}
	n := network.run(t)

	s := newShell(t, "MIR_OPERATOR_LISTEN="+strings.TrimPrefix(n.Operator(), "http://"))
	s.until("a scheduled backup is written", func() bool { return !n.status(t).Machine.LastBackup.IsZero() })
	s.expect(0, "MIR_PEERS_DOMAINS", "admin", "peer", "add", "other.test")
	s.expect(0, "MIR_PEERS_DOMAINS", "admin", "peer", "remove", "other.test")
	stream, notes, err := s.pipe(nil, "backup", "-")
	s.says(notes, "!warning")
	s.must(err, n.stop())

	pod := func(env ...string) *shell {
		common := []string{"MIR_DOMAIN=node.test", "MIR_DATA_DIR=node", "AGE_KEY=" + identity.String()}
		return newShell(t, append(common, env...)...)
	}
	const withKey = "--identity=env:AGE_KEY"
	s = pod("MIR_NODE_KEY=env:NODE_KEY", "MIR_ACCOUNTS_KEY_FILE=env:MASTER")
	s.says(s.run("restore", c.Backup.Dir, withKey, "--dry-run"), "the backup is good", "!lacks")
	for _, length := range []int{0, 300, len(stream) / 2, len(stream) - 1} {
		_, _, err := s.pipe(stream[:length], "restore", "-", withKey)
		if left, _ := os.ReadDir(filepath.Join(s.dir, "node")); err == nil || len(left) > 0 {
			t.Errorf("restoring %d bytes gave %v and left %v, want an error and no files", length, err, left)
		}
	}
	_, notes, err = s.pipe(stream, "restore", "-", withKey)
	s.says(notes, "Fill the variable NODE_KEY", "Fill the variable MASTER", "!"+master)
	s.must(err)
	for which, want := range map[string]string{"node": string(nodeKey), "master": master} {
		if got, notes, _ := s.pipe(stream, "restore", "-", withKey, "--print-key", which); string(got) != want {
			t.Errorf("--print-key %s printed %q (%s), want %q", which, got, notes, want)
		}
	}

	s = pod()
	s.says(s.run("restore", c.Backup.Dir, withKey), "Restored the node's key", "Restored the master key")
	s.run("node", "--check", "--accounts-url=https://node.test", "--accounts-signup=invited", "--origin-epoch=2")
	s.env = append(s.env, "MIR_OPERATOR_LISTEN=unix:stopped.sock")
	s.expect(2, "must be encrypted", "backup", "-")
	s.run("backup", "plain")
	s.says(s.run("restore", "plain", "--dry-run"), "lacks the master key")
	s.run("backup", "stopped", "--recipient", identity.Recipient().String())
	s.says(s.run("restore", "stopped", withKey, "--print-key=master"), master)
	s.expect(2, "MIR_BACKUP_RECIPIENTS", "setup", "--recovery")
}

func TestMisplacedAndEmptySecretsAreRefused(t *testing.T) {
	key := strings.Repeat("cd", 32)
	for _, value := range []string{key, "env:" + key} {
		_, err := node.Load(node.Sources{Environ: []string{"MIR_ACCOUNTS_KEY_FILE=" + value}})
		if err == nil || strings.Contains(err.Error(), key) {
			t.Errorf("Load(%s) = %v, want an error without the key", value, err)
		}
	}
	if _, err := node.Load(node.Sources{Environ: []string{"MIR_A=x", "MIR_ACCOUNTS_KEY_FILE=env:MIR_A"}}); err != nil {
		t.Errorf("Load(a secret in MIR_A) = %v, want no error", err)
	}
	c := newTestNetwork(t).config
	c.Accounts.KeyFile = "env:NOT_SET"
	if _, err := node.New(t.Context(), c, slog.New(slog.DiscardHandler)); !strings.Contains(textOf(err), "NOT_SET") {
		t.Errorf("New(an empty variable) = %v, want an error that names it", err)
	}
}

func TestTheTokenForMetricsCanBeReplaced(t *testing.T) {
	const first, second = "the-first-long-token", "the-second-long-token"
	network, o := newTestNetwork(t), &operated{t: t}
	metrics := node.Metrics{Listen: proctest.FreeAddress(t).String(), TokenFile: writeFile(t, "token", first)}
	network.config.Metrics = metrics
	network.run(t)
	o.must(os.WriteFile(metrics.TokenFile, []byte(second), 0o600))
	for token, want := range map[string]int{first: http.StatusUnauthorized, second: http.StatusOK} {
		request, _ := http.NewRequest(http.MethodGet, "http://"+metrics.Listen+"/metrics", nil)
		request.Header.Set("Authorization", "Bearer "+token)
		answer, err := http.DefaultClient.Do(request)
		o.must(err)
		answer.Body.Close()
		if answer.StatusCode != want {
			t.Errorf("%s got status %d, want %d", token, answer.StatusCode, want)
		}
	}
}

func TestANodeUsesAProxyOnlyIfItIsToldTo(t *testing.T) {
	asked := make(chan string, 10)
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		asked <- r.Host
		w.WriteHeader(http.StatusForbidden)
	}))
	defer proxy.Close()
	network, closed := newTestNetwork(t), clustertest.ClosedAddress(t)
	for change, want := range map[string]bool{
		"NO_PROXY=other.test":           true,
		"NO_PROXY=node.test":            false,
		"MIR_DISCOVERY_USE_PROXY=false": false,
		"MIR_ALLOW_RANGES=127.9.0.0/16": false,
	} {
		c, err := node.Load(node.Sources{Environ: []string{
			"HTTPS_PROXY=" + proxy.URL, "MIR_DISCOVERY_USE_PROXY=true", "MIR_ALLOW_RANGES=127.0.0.0/8",
			"MIR_RESOLVERS=" + network.config.Discovery.Resolvers[0], change,
		}})
		if err != nil {
			t.Fatal(err)
		}
		c.PublicURL = strings.Replace(closed, "127.0.0.1", "https://node.test", 1)
		_, err = c.ReachOwn(t.Context())
		if got := len(asked) > 0; got != want {
			t.Errorf("with %s, the proxy was asked: %t (%v), want %t", change, got, err, want)
		}
		for len(asked) > 0 {
			if got := <-asked; got != closed {
				t.Errorf("the proxy was asked for %s, want the checked address %s", got, closed)
			}
		}
	}
}
