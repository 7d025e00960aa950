package node_test

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"mirnode/cluster"
	"mirnode/internal/testkit/clustertest"
	"mirnode/internal/testkit/proctest"
	"mirnode/internal/testkit/testtier"
	"mirnode/internal/testkit/tlstest"
	"mirnode/node"
)

// startPebble runs Let's Encrypt's test authority, which validates names at the node's port. It sets the
// node's tls.acme, and returns the root of the certificates that it issues. If front is not nil, the
// node's requests pass through it.
func (network *testNetwork) startPebble(t *testing.T, o *operated, front relay) *x509.CertPool {
	ca := tlstest.NewCA(t)
	certificate, key := ca.PEM(t, tlstest.Leaf{IPs: []net.IP{net.IPv4(127, 0, 0, 1)}})
	c, listen, management := &network.config, proctest.FreeAddress(t).String(), proctest.FreeAddress(t).String()
	_, port, _ := net.SplitHostPort(c.Listen)
	settings := writeFile(t, "pebble.json", fmt.Sprintf(`{"pebble": {"listenAddress": %q, "managementListenAddress": %q,
		"certificate": %q, "privateKey": %q, "tlsPort": %s}}`, listen, management,
		writeFile(t, "cert.pem", string(certificate)), writeFile(t, "key.pem", string(key)), port))
	pebble := proctest.Command(t.Context(), t, testtier.Program(t, "pebble"), "-config", settings, "-dnsserver", network.names.DNS().String())
	pebble.Env, pebble.Stdout = []string{"PEBBLE_VA_NOSLEEP=1", "PEBBLE_WFE_NONCEREJECT=0"}, t.Output()
	o.must(pebble.Start())
	t.Cleanup(func() { _ = pebble.Wait() })
	c.TLS.ACME = "https://" + listen + "/dir"
	c.Discovery.ExtraCAFile = writeFile(t, "ca.pem",
		string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: ca.Certificate.Raw})))
	client := &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: ca.Pool()}}}
	defer client.CloseIdleConnections()
	for _, address := range []string{listen, management} {
		o.until("pebble listens", func() bool {
			connection, err := net.Dial("tcp", address)
			return err == nil && connection.Close() == nil
		})
	}
	if front != nil {
		pair, err := tls.X509KeyPair(certificate, key)
		o.must(err)
		c.TLS.ACME = front.start(t, pair, listen, ca.Pool()) + "/dir"
	}
	_, root := get(t, client, "https://"+management+"/roots/0")
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM([]byte(root))
	return roots
}

func TestANodeGetsAndRenewsItsCertificate(t *testing.T) {
	t.Parallel()
	network, s := newTestNetwork(t), newShell(t)
	c := &network.config
	c.Listen = proctest.FreeAddress(t).String()
	c.PublicURL = strings.Replace(c.Listen, "127.0.0.1", "https://node.test", 1)
	roots := network.startPebble(t, s.operated, nil)
	serial := func(other string) (found string) {
		s.until("the node has a certificate other than "+other, func() bool {
			connection, err := tls.Dial("tcp", c.Listen, &tls.Config{RootCAs: roots, ServerName: "node.test"})
			if err != nil {
				return false
			}
			defer connection.Close()
			found = connection.ConnectionState().PeerCertificates[0].SerialNumber.String()
			return found != other
		})
		return found
	}

	network.change(t, func(p *cluster.Published) { p.Domains["node.test"].Rcode = "SERVFAIL" })
	failed := make(chan string, 1)
	n := network.runWatched(t, func(line string) {
		if strings.Contains(line, "cannot get a certificate") {
			failed <- line
		}
	})
	s.says(<-failed, "node.test")
	_, status := get(t, http.DefaultClient, n.Operator()+"/admin/status")
	s.says(status, "the node cannot get a certificate for node.test")
	s.env = append(s.env, "MIR_CONFIG="+writeFile(t, "node.yaml", fmt.Sprintf(
		"domain: node.test\ndata_dir: %q\noperator_listen: %q\ndiscovery: {resolvers: %q}\n",
		c.DataDir, strings.TrimPrefix(n.Operator(), "http://"), c.Discovery.Resolvers)))
	output, _ := s.try("setup") // it fails until the node is live
	s.says(output, "node.test does not lead to this node yet")
	network.change(t, func(p *cluster.Published) { p.Domains["node.test"].Rcode = "" })
	output, _ = s.try("setup")
	s.says(output, "now ordering its certificate again")
	first := serial("")
	s.must(n.stop())

	n = network.run(t)
	if again := serial(""); again != first {
		t.Errorf("after a restart the node has the certificate %s, want %s", again, first)
	}
	machine := n.status(t).Machine
	starts, ends := machine.CertificateStarts, machine.CertificateEnds
	if starts.IsZero() || !starts.Before(ends) {
		t.Errorf("the status says that the certificate starts at %v, want a time before %v", starts, ends)
	}
	s.must(n.stop())

	c.ClockOffset = time.Until(ends) * 3 / 4
	network.run(t)
	serial(first)
}

// TestARecoveryFileAndABackupAreEnough sets up a node, loses its machine, and restores it.
func TestARecoveryFileAndABackupAreEnough(t *testing.T) {
	t.Parallel()
	network, s := newTestNetwork(t), newShell(t)
	network.publish(t, "shop.test")
	machine, err := os.MkdirTemp("", "mir") // a socket's path must be short
	s.must(err)
	defer os.RemoveAll(machine)
	settings, recovery := filepath.Join(machine, "node.yaml"), filepath.Join(machine, "node.recovery")
	masterKey := filepath.Join(machine, "data-keys", "accounts")
	read := func(path string) string {
		text, err := os.ReadFile(path)
		s.must(err)
		return string(text)
	}
	start := func(epoch int) running {
		c, err := node.Load(node.Sources{File: settings})
		s.must(err)
		c.Listen, c.Discovery, c.Origin.Epoch = "127.0.0.1:0", network.config.Discovery, epoch
		network.config = c
		return network.run(t)
	}
	s.says(s.run("setup", "--dir", machine, "--domain", "node.test", "--proxy", "--resolver", clustertest.ClosedAddress(t)),
		"Wrote the recovery file "+recovery)
	s.env = append(s.env, "MIR_CONFIG="+settings)
	n := start(1)
	s.says(s.run("status", "--verbose"), recovery+" decrypts the backups", "!not encrypted")
	copied := read(recovery) // only this first copy is kept
	s.run("admin", "peer", "add", "peer.test")
	later := filepath.Join(machine, "blocked.txt")
	s.must(os.WriteFile(later, []byte("spam.test\n"), 0o600))
	s.must(os.WriteFile(settings, []byte(read(settings)+"\nblocklist: "+later+"\n"), 0o600))
	s.says(s.run("status"), "!out of date")
	said, _ := s.try("setup") // the node is not live
	s.says(said, "!Wrote the recovery file")

	kept := claim(t, "shop.test", 1)
	submit(t, &child{url: n.URL()}, kept)
	archive := strings.TrimSpace(s.run("backup", s.dir))
	s.says(s.run("restore", archive, "--dry-run"), "the backup is good")
	s.env = append(s.env, "MIR_DATA_DIR="+t.TempDir())
	s.says(s.run("restore", archive), "mir node --inspect", "!missing, damaged", "!before you start the node")
	s.env = s.env[:len(s.env)-1]
	said, _ = s.try("node", "--inspect")
	s.says(said, "--inspect needs --data-dir")
	s.says(read(settings), "!mir setup --accounts")
	key := read(masterKey)
	s.must(n.stop(), os.RemoveAll(machine))
	s.env = s.env[:len(s.env)-1]

	said, _ = s.try("restore", archive)
	s.says(said, "is encrypted", "--recovery")
	said, _ = s.try("restore", archive, "--recovery", writeFile(t, "half", copied[:len(copied)-200]))
	s.says(said, "damaged or incomplete")
	asMailed := writeFile(t, "node.recovery", "\ufeff"+strings.ReplaceAll(copied, "\n", " \r\n"))
	for _, year := range []string{"2020", "2999"} { // both sort after the newest backup
		s.must(os.WriteFile(filepath.Join(s.dir, "node.test-scheduled-"+year+"0101T000000.000Z.tar.zst.age"), nil, 0o600))
	}
	s.says(s.run("restore", s.dir, "--recovery", asMailed, "--dry-run"), "the backup is good")
	if _, err := os.Stat(machine); err == nil {
		t.Errorf("a dry run has created %s, want it to restore nothing", machine)
	}
	s.says(s.run("restore", s.dir, "--recovery", asMailed), "The newest backup is "+archive, "!contains no settings",
		"Choices of public events. Tell the shops", "!permanently public")
	s.says(read(later), "spam.test")
	if info, err := os.Stat(masterKey); err != nil || info.Mode().Perm() != 0o600 || read(masterKey) != key {
		t.Errorf("the master key was not restored as it was: %v, %v", info, err)
	}
	s.says(read(settings), "peer.test")
	s.must(os.WriteFile(settings, []byte(strings.ReplaceAll(read(settings), "peer.test", "")), 0o600))
	said, _ = s.try("restore", archive, "--recovery", asMailed)
	s.says(said, settings+" exists, and differs")
	if status, body := get(t, http.DefaultClient, start(2).URL()+"/claims/"+kept.ID()); status != http.StatusOK {
		t.Errorf("the restored node answers %d: %s", status, body)
	}
}

func TestSetupLeavesAnExistingNodeAsItIs(t *testing.T) {
	t.Parallel()
	s := newShell(t)
	text := "domain: node.test\ndata_dir: data\nbackup: {dir: backups}\ndiscovery: {resolvers: " + clustertest.ClosedAddress(t) + "}\n"
	settings := filepath.Join(s.dir, "node.yaml")
	s.must(os.WriteFile(settings, []byte(text), 0o600))
	said, _ := s.try("setup", "--config", settings)
	if now, _ := os.ReadFile(settings); string(now) != text || strings.Contains(said, "recovery") {
		t.Errorf("the settings are now %q, after:\n%s", now, said)
	}
	said, _ = s.try("setup", "--config", settings, "--recovery")
	now, _ := os.ReadFile(settings)
	s.says(said+string(now), "Wrote the recovery file", "Restart the node", "age1")
}

// TestSetupCorrectsAMistypedName follows the hints from a node with the wrong name to one with the right name.
func TestSetupCorrectsAMistypedName(t *testing.T) {
	t.Parallel()
	network, s := newTestNetwork(t), newShell(t)
	network.publish(t, "shop.test")
	machine, err := os.MkdirTemp("", "mir") // a socket's path must be short
	s.must(err)
	defer os.RemoveAll(machine)
	settings := filepath.Join(machine, "node.yaml")
	setup := func(domain string) string {
		output, _ := s.try("setup", "--dir", machine, "--domain", domain, "--proxy", "--resolver", clustertest.ClosedAddress(t))
		return output
	}
	start := func() running {
		c, err := node.Load(node.Sources{File: settings})
		s.must(err)
		c.Listen, c.Discovery = "127.0.0.1:0", network.config.Discovery
		network.config = c
		return network.run(t)
	}
	setup("ndoe.test")
	n := start()
	submit(t, &child{url: n.URL()}, claim(t, "shop.test", 1))
	s.says(setup("node.test"), "runbooks#a-mistyped-name")

	s.must(os.Remove(settings))
	s.says(setup("node.test"), "not yet: the node is running", "The running node is ndoe.test", "!AAAA record")
	s.must(n.stop(), os.RemoveAll(network.config.DataDir))
	s.says(setup("node.test"), "!has signed with it", "not yet: the node is running")
	n = start()
	submit(t, &child{url: n.URL()}, claim(t, "shop.test", 2))

	// Now that the right name has signed, an empty folder is no fresh start.
	s.must(n.stop(), os.RemoveAll(network.config.DataDir))
	s.says(setup("node.test"), "has signed with it", "If a disk is not mounted")
	closed, err := node.New(t.Context(), network.config, slog.New(slog.DiscardHandler))
	s.must(err)
	ctx, stop := context.WithCancel(t.Context())
	var runs sync.WaitGroup
	runs.Go(func() { _ = closed.Run(ctx) })
	defer runs.Wait()
	defer stop()
	s.says(setup("node.test"), "Mount the disk or correct data_dir")
	stop()
	runs.Wait()
	checked, _ := s.try("store", "check", "--config", settings)
	s.says(checked, "has no records", "disk is mounted")
}
