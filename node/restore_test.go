package node_test

import (
	"encoding/json"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"mirnode/internal/base/disk"
	"mirnode/internal/base/pemfile"
	"mirnode/node"
	"mirnode/protocol"
	"mirnode/translog"
)

// submit posts a claim and returns its receipt.
func submit(t *testing.T, n *child, c *protocol.Claim) translog.Receipt {
	t.Helper()
	status, _, answer := post(t, n.url+"/claims", c.Raw())
	text, _ := answer["receipt"].(string)
	receipt, err := translog.ParseReceipt([]byte(text))
	if status != http.StatusCreated || err != nil {
		t.Fatalf("POST /claims = %d %v: %v, want 201 with a receipt", status, answer, err)
	}
	return receipt
}

func (c *child) end(t *testing.T, s os.Signal) {
	t.Helper()
	if err := c.Process.Signal(s); err != nil {
		t.Fatal(err)
	}
	if err := c.Wait(); err != nil && s != os.Kill {
		t.Fatal(err)
	}
}

// TestOlderCopyWithoutPeers restores an older copy of a node without peers, as docs/reference/backups.md
// describes. The node accepts nothing until the operator follows its advice.
func TestOlderCopyWithoutPeers(t *testing.T) {
	network := newTestNetwork(t)
	network.publish(t, "shop.test")
	data, backup := network.config.DataDir, t.TempDir()
	var claims []*protocol.Claim
	for i := range 5 {
		claims = append(claims, claim(t, "shop.test", i))
	}
	n := network.start(t)
	receipts := []translog.Receipt{submit(t, n, claims[0])}
	n.end(t, os.Interrupt)
	if err := os.CopyFS(backup, os.DirFS(data)); err != nil {
		t.Fatal(err)
	}
	n = network.start(t)
	receipts = append(receipts, submit(t, n, claims[1]), submit(t, n, claims[2]))
	n.end(t, os.Kill)
	n = network.start(t) // still the newest data, after a kill
	receipts = append(receipts, submit(t, n, claims[3]))
	n.end(t, os.Kill)
	if err := os.RemoveAll(data); err != nil {
		t.Fatal(err)
	}
	if err := os.CopyFS(data, os.DirFS(backup)); err != nil {
		t.Fatal(err)
	}

	var command string
	for _, insist := range []string{":", `set -- "$@" --origin-start-alone`} {
		n = network.start(t, insist)
		status, header, answer := post(t, n.url+"/claims", claims[4].Raw())
		why, _ := answer["error"].(string)
		hint, _ := answer["hint"].(string)
		command = regexp.MustCompile(`--origin-epoch \d+`).FindString(hint)
		if status != http.StatusServiceUnavailable || header.Get("Retry-After") == "" ||
			!strings.Contains(why, "an older copy of its data was restored") || command == "" {
			t.Fatalf("POST /claims = %d %v, want 503 with Retry-After, the cause and the command", status, answer)
		}
		if status, body := get(t, http.DefaultClient, n.url+"/readyz"); status != http.StatusServiceUnavailable ||
			!strings.Contains(body, command) || strings.Contains(body, data) {
			t.Errorf("GET /readyz = %d %s, want 503 with the command, and without the data's path", status, body)
		}
		if status, body := get(t, http.DefaultClient, n.url+"/claims/"+claims[0].ID()); status != http.StatusOK {
			t.Errorf("reads: %d %s", status, body)
		}
		n.end(t, os.Interrupt)
	}

	n = network.start(t, `set -- "$@" `+command)
	receipts = append(receipts, submit(t, n, claims[4]), submit(t, n, claims[3]))
	if status, body := get(t, http.DefaultClient, n.url+"/readyz"); status != http.StatusOK {
		t.Errorf("in the next epoch, GET /readyz = %d %s, want 200", status, body)
	}
	var about struct{ Log struct{ Key string } }
	if _, body := get(t, http.DefaultClient, n.url+"/node"); json.Unmarshal([]byte(body), &about) != nil {
		t.Fatal(body)
	}
	_, key, err := translog.ParseVerifierKey(about.Log.Key)
	if err != nil {
		t.Fatal(err)
	}
	for i, receipt := range receipts {
		origin, err := translog.NoteOrigin(receipt.Checkpoint)
		if err != nil {
			t.Fatal(err)
		}
		v, err := translog.NewVerifier(origin, key)
		if err != nil {
			t.Fatal(err)
		}
		if _, _, err := receipt.Verify(v); err != nil || strings.HasSuffix(origin, "/2") != (i >= 4) {
			t.Errorf("receipt %d, of %s: %v", i, origin, err)
		}
	}
	n.end(t, os.Interrupt)
}

// On a new machine, neither origin.signed_file nor a peer can show such a node that it has handed
// out receipts after the backup.
func TestANodeWithoutPeersDoesNotContinueItsLogOnANewMachine(t *testing.T) {
	for _, test := range []struct {
		name         string
		peers        []string
		claimsBefore int
	}{
		{name: "a backup with entries", claimsBefore: 1},
		{name: "a backup from before the first claim"},
		{name: "a node that names only itself", peers: []string{"node.test"}, claimsBefore: 1},
	} {
		t.Run(test.name, func(t *testing.T) {
			network := newTestNetwork(t)
			network.publish(t, "shop.test")
			key, _ := pemfile.EncodeKey(keyOf("node.test"))
			c := &network.config
			c.NodeKey = writeFile(t, "node.pem", string(key))
			c.Peers.Domains = test.peers
			n := network.run(t)
			for i := range test.claimsBefore {
				submit(t, &child{url: n.URL()}, claim(t, "shop.test", i))
			}
			s := newShell(t, "MIR_CONFIG="+network.settingsOf(t, n), "MIR_NODE_KEY="+c.NodeKey)
			s.run("backup", s.dir)
			earlier := submit(t, &child{url: n.URL()}, claim(t, "shop.test", 10))
			s.must(n.stop())

			c.DataDir = filepath.Join(t.TempDir(), "node")
			s.env = append(s.env, "MIR_DATA_DIR="+c.DataDir)
			s.run("restore", s.dir)
			_, err := node.New(t.Context(), *c, slog.New(slog.DiscardHandler))
			if err == nil {
				t.Fatal("the restored node started with its old log, want a refusal")
			}
			s.says(err.Error(), "no peer can tell", "origin.epoch to 2")

			c.Origin.Epoch = 2
			later := submit(t, &child{url: network.run(t).URL()}, claim(t, "shop.test", 11))
			oldLog, _ := translog.NoteOrigin(earlier.Checkpoint)
			if newLog, _ := translog.NoteOrigin(later.Checkpoint); newLog != oldLog+"/2" {
				t.Errorf("the restored node's receipt is of the log %q, want %s/2", newLog, oldLog)
			}
		})
	}
}

func TestACopyOfTheFolderCountsAsRestored(t *testing.T) {
	t.Parallel()
	network, o := newTestNetwork(t), &operated{t: t}
	network.publish(t, "shop.test")
	c := &network.config
	serve := func(i int) translog.Receipt {
		n := network.run(t)
		receipt := submit(t, &child{url: n.URL()}, claim(t, "shop.test", i))
		o.must(n.stop())
		return receipt
	}
	refusal := func() string {
		n, err := node.New(t.Context(), *c, slog.New(slog.DiscardHandler))
		if err == nil {
			o.must(n.Close())
		}
		return textOf(err)
	}
	serve(1)
	older := c.DataDir
	putBack := func() { // on a machine that lacks the files beside the folder
		c.DataDir = filepath.Join(t.TempDir(), "node")
		o.must(os.CopyFS(c.DataDir, os.DirFS(older)))
	}

	putBack()
	o.says(refusal(), "may be an older copy", c.DataDir+".signed", "origin.epoch to 2")
	c.Origin.SignedFile = filepath.Join(t.TempDir(), "checkpoints")
	for range 2 { // the first start leaves an empty file
		o.says(refusal(), "may be an older copy", c.Origin.SignedFile)
	}
	c.Origin.SignedFile, c.Peers.Domains = "", []string{"peer.test"}
	if why := refusal(); why != "" {
		t.Errorf("a node with peers is refused with %q, want it to start", why)
	}
	c.Peers.Domains = nil
	o.says(refusal(), "may be an older copy") // no peer has answered

	c.Origin.Epoch = 2
	if log, _ := translog.NoteOrigin(serve(2).Checkpoint); !strings.HasSuffix(log, "/2") {
		t.Errorf("the copy's receipt is of the log %q, want the second one", log)
	}

	putBack()
	c.Origin.Epoch, c.Origin.StartAlone = 1, true
	o.must(network.run(t).stop())
	c.Origin.StartAlone = false
	serve(3)

	putBack()
	c.Origin.SignedFile = older + ".signed"
	serve(4)

	putBack()
	c.Origin.SignedFile = ""
	o.must(os.Remove(filepath.Join(c.DataDir, "signed-outside"))) // as an earlier release leaves the folder
	serve(5)
}

// In a container, data_dir may be the only volume, and the files beside it vanish with the container.
func TestARecreatedContainerAsksNothing(t *testing.T) {
	t.Parallel()
	network, o := newTestNetwork(t), &operated{t: t}
	network.publish(t, "shop.test")
	var volume string
	container := t.TempDir()
	for _, parent := range []string{"/dev/shm", "/var/tmp", "/tmp"} {
		if volume == "" && !disk.Same(parent, container) {
			volume, _ = os.MkdirTemp(parent, "mir-volume-")
		}
	}
	if volume == "" {
		t.Skip("this machine has no second file system for temporary files")
	}
	t.Cleanup(func() { _ = os.RemoveAll(volume) })
	for i := range 2 {
		network.config.DataDir = filepath.Join(t.TempDir(), "data")
		o.must(os.Symlink(volume, network.config.DataDir))
		n := network.run(t)
		submit(t, &child{url: n.URL()}, claim(t, "shop.test", i))
		o.must(n.stop())
	}
}
