package node_test

import (
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"mirnode/internal/base/patience"
	"mirnode/internal/testkit/clustertest"
	"mirnode/internal/testkit/proctest"
	"mirnode/internal/testkit/testtier"
)

// shell runs the program in a folder of its own, as one person does.
type shell struct {
	*operated
	dir string
	env []string
}

func newShell(t *testing.T, env ...string) *shell {
	testtier.Long(t)
	dir := t.TempDir()
	return &shell{&operated{t: t}, dir, append(env, "HOME="+dir, patience.Setting())}
}

// try returns what a command prints, whether or not it succeeds.
func (s *shell) try(args ...string) (string, error) {
	s.t.Helper()
	program, err := clustertest.Program()
	s.must(err)
	command := exec.CommandContext(s.t.Context(), program, args...)
	command.Dir, command.Env = s.dir, s.env
	out, err := command.CombinedOutput()
	return string(out), err
}

func (s *shell) run(args ...string) string {
	s.t.Helper()
	out, err := s.try(args...)
	if err != nil {
		s.t.Fatalf("%v: %v\n%s", args, err, out)
	}
	return out
}

// settingsOf writes the settings by which commands find a running node and its network.
func (network *testNetwork) settingsOf(t *testing.T, n running) string {
	c := &network.config
	return writeFile(t, "node.yaml", fmt.Sprintf("domain: node.test\noperator_listen: %s\npublic_url: %s\n"+
		"discovery: {resolvers: %q, allow_ranges: 127.0.0.0/8}\npeers:\n  domains: []\n",
		strings.TrimPrefix(n.Operator(), "http://"), c.PublicURL, c.Discovery.Resolvers[0]))
}

func TestOperatorCommandsAgreeOnTheirNode(t *testing.T) {
	t.Parallel()
	network, other := newTestNetwork(t), newTestNetwork(t)
	network.config.PublicURL = strings.Replace(clustertest.ClosedAddress(t), "127.0.0.1", "https://node.test", 1) // its proxy has stopped
	network.config.Backup.Dir = t.TempDir()
	other.config.Domain = "other.test"
	n, wrong := network.run(t), other.run(t)
	file := network.settingsOf(t, n)
	s := newShell(t, "MIR_CONFIG="+file, "MIR_OPERATOR="+wrong.Operator(), "MIR_SIGN_COMMAND=of another command")

	s.says(s.run("admin", "block", "spam.test", "--reason", "spam"), "Acting on node.test at "+n.Operator())
	s.says(s.run("admin", "blocks", "--operator", n.Operator()), "spam.test", "!Acting on")
	s.says(s.run("admin", "blocks", "--operator", wrong.Operator()), "Nothing is blocked")
	s.env = slices.DeleteFunc(s.env, func(variable string) bool { return strings.HasPrefix(variable, "MIR_OPERATOR=") })
	s.says(s.run("status"), "node.test accepts claims", network.config.PublicURL+" does not lead from",
		"backups are not encrypted", "no other node mirrors")

	s.says(s.run("admin", "peer", "add", "Peer.test"), "peer.test was added")
	refused, _ := s.try("admin", "peer", "add", "node.test")
	s.says(refused, "it is this node itself")
	settings, err := os.ReadFile(file)
	s.must(err)
	s.says(string(settings), "domains: [peer.test]\n")
	s.until("the running node lists the peer", func() bool { // it keeps that list for a second
		peers := n.status(t).Peers
		return len(peers) == 1 && peers[0].Domain == "peer.test"
	})

	s.says(s.run("admin", "peer", "remove", "Peer.test"), "Removed peer.test from the peers")
	settings, err = os.ReadFile(file)
	s.must(err)
	s.says(string(settings), "domains: []\n")
	s.until("the running node has dropped the peer", func() bool { return len(n.status(t).Peers) == 0 })
	refused, _ = s.try("admin", "peer", "remove", "peer.test")
	s.says(refused, "does not list peer.test")
}

func TestARestoreRevivesNoAssertion(t *testing.T) {
	t.Parallel()
	network, s := newTestNetwork(t), newShell(t)
	network.config.Listen = proctest.FreeAddress(t).String() // the issuer remembers it across restarts
	var n running
	start := func() {
		n = network.run(t)
		s.url, s.env = n.URL(), append(s.env, "MIR_OPERATOR="+n.Operator(), "MIR_NODE="+n.URL())
	}
	assert := func(file, kind string) string {
		s.must(os.WriteFile(filepath.Join(s.dir, file), []byte(file), 0o600))
		return regexp.MustCompile(`assertion_[0-9a-f]{64}`).FindString(s.run("assert", file, "--type", kind))
	}
	start()
	issuer := regexp.MustCompile(`issuer_\w+`).FindString(s.run("admin", "issuer", "new", "News", "--api-key-file", "api.txt"))
	s.run("issuer", "new", "--issuer", issuer, "--api-key-file", "api.txt")
	wrong, right := assert("wrong.txt", "ISSUED_BY"), assert("right.txt", "ISSUED_BY")
	dir, copied := network.config.DataDir, t.TempDir()
	s.must(n.stop(), os.CopyFS(copied, os.DirFS(dir)))
	start()
	s.run("assertion", "revoke", wrong)
	assert("fake.txt", "NOT_ISSUED_BY")
	s.must(n.stop(), os.RemoveAll(dir), os.CopyFS(dir, os.DirFS(copied)))
	network.config.Origin.Epoch = 2 // it has no peers
	start()

	status, answer, _ := s.send("GET", "/assertions/"+wrong, "")
	if status != http.StatusGone || !strings.Contains(answer, "Its issuer revoked it") {
		t.Errorf("the revoked assertion is answered with %d: %s", status, answer)
	}
	if status, answer, _ = s.send("GET", "/assertions/"+right, ""); status != http.StatusOK {
		t.Errorf("another assertion is answered with %d: %s", status, answer)
	}
	fake := strings.Fields(strings.TrimPrefix(s.run("hash", "fake.txt"), "sha256:"))[0]
	s.says(s.run("status"), issuer+" revoked "+wrong, issuer+" denied the file "+fake,
		"The restore may have lost records", "!Check the links to the peers")
	lookUp := func() string {
		_, answer, _ := s.send("GET", "/assertions?hash="+fake, "")
		return answer
	}
	s.says(lookUp(), `"assertions":[]`, `"coverage":{"state":"partial"`, `"reasons":["behind"]`)

	s.run("assertion", "revoke", wrong) // the assertion stays withheld for up to a second longer
	receipt, err := os.ReadFile(filepath.Join(s.dir, ".mir", "receipts", wrong+".json"))
	s.must(err)
	s.says(string(receipt), `"proof":`)
	assert("fake.txt", "NOT_ISSUED_BY")
	if lost := n.status(t).Machine.Lost; len(lost) > 0 {
		t.Errorf("as soon as the node has the records again, its status lists %+v as lost, want none", lost)
	}
	s.until("the assertion is shown as revoked", func() bool {
		status, answer, _ = s.send("GET", "/assertions/"+wrong, "")
		return status == http.StatusOK && strings.Contains(answer, "REVOKED")
	})
	s.must(n.stop())
	start()
	s.says(lookUp(), `"coverage":{"state":"partial"`)
	s.run("admin", "acknowledge-restore")
	s.until("the coverage is current", func() bool { return strings.Contains(lookUp(), `"coverage":{"state":"current"`) })
}

func TestTheReadyFileMeansReady(t *testing.T) {
	t.Parallel()
	dir, err := os.MkdirTemp("", "mir") // a socket's path must be short
	if err != nil {
		t.Fatal(err)
	}
	defer os.RemoveAll(dir)
	network, file, socket := newTestNetwork(t), "", filepath.Join(dir, "systemd")
	systemd, err := net.ListenPacket("unixgram", socket)
	if err != nil {
		t.Fatal(err)
	}
	defer systemd.Close()
	locked := func() bool {
		opened, err := os.Open(file)
		if err != nil {
			t.Fatal(err)
		}
		defer opened.Close()
		return syscall.Flock(int(opened.Fd()), syscall.LOCK_SH|syscall.LOCK_NB) != nil
	}
	for range 5 {
		n := network.start(t, "export NOTIFY_SOCKET="+socket)
		if status, body := get(t, http.DefaultClient, n.url+"/readyz"); status != http.StatusOK {
			t.Errorf("once the file is there, /readyz answers %d: %s", status, body)
		}
		state := make([]byte, 64)
		_ = systemd.SetReadDeadline(time.Now().Add(patience.Scale(10 * time.Second)))
		if size, _, err := systemd.ReadFrom(state); err != nil || string(state[:size]) != "READY=1" {
			t.Fatalf("systemd was told %q (%v)", state[:size], err)
		}
		file = regexp.MustCompile(`\S+ready\.json`).FindString(strings.Join(n.Args, " "))
		running := locked()
		if n.end(t, os.Kill); !running || locked() {
			t.Errorf("the file must be locked while the node runs (%v), and only then", running)
		}
	}
	network.config.ReadyFile = file
	network.run(t)
	if _, err := os.Stat(file); !os.IsNotExist(err) {
		t.Errorf("the next start has left the killed node's file in place: %v", err)
	}
}

func TestProcessesStayReadyDuringATakeover(t *testing.T) {
	s := newShared(t)
	leader := s.ready(s.process(0))
	followers := []*child{s.ready(s.process(1)), s.ready(s.process(2))}
	metrics := func(i int) error {
		return exec.CommandContext(t.Context(), "curl", "-fso/dev/null", "--unix-socket", s.operator(i)[len("unix:"):],
			"http://localhost/metrics").Run()
	}
	leader.end(t, os.Interrupt)
	s.await("a new leader has opened the log", func() bool {
		for i, p := range followers {
			if status, body := get(t, http.DefaultClient, p.url+"/readyz"); status != http.StatusOK {
				t.Fatalf("/readyz answers %d: %s", status, body)
			}
			if err := metrics(i + 1); err != nil {
				t.Fatal("/metrics:", err)
			}
		}
		status, _, _ := (&operated{t: t, url: followers[0].url}).send("GET", "/peers", "", "X-Api-Key", "any")
		return status != http.StatusServiceUnavailable
	})
	s.mir("status", "--wait", "1m", "--operator", s.operator(1))
}
