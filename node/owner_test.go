package node_test

import (
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"mirnode/internal/base/pemfile"
	"mirnode/node"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/translog"
)

const howToGoOn = "belongs to another node. To use this data, set domain to node.test and network to development"

// trial leaves the data of a development node with one claim.
func trial(t *testing.T) *testNetwork {
	network := newTestNetwork(t)
	network.publish(t, "shop.test")
	network.config.Network = node.Development
	n := network.run(t)
	submit(t, &child{url: n.URL()}, claim(t, "shop.test", 0))
	if err := n.stop(); err != nil {
		t.Fatal(err)
	}
	return network
}

func TestDataOfAnotherNodeIsRefused(t *testing.T) {
	network := trial(t)
	for _, other := range [][2]string{{"node.test", "production"}, {"other.test", "development"}} {
		c := network.config
		c.Domain, c.Network = other[0], other[1]
		if _, err := node.New(t.Context(), c, slog.New(slog.DiscardHandler)); !strings.Contains(textOf(err), howToGoOn) {
			t.Errorf("a start as %s returned %v, want %q", other, err, howToGoOn)
		}
		s := newShell(t, "MIR_DOMAIN="+c.Domain, "MIR_NETWORK="+c.Network, "MIR_DATA_DIR="+c.DataDir,
			"MIR_OPERATOR_LISTEN=unix:"+filepath.Join(t.TempDir(), "none"))
		for _, command := range []string{"store check", "store compact", "store accept-loss", "backup backups"} {
			if out, err := s.try(strings.Fields(command)...); err == nil || !strings.Contains(out, howToGoOn) {
				t.Errorf("mir %s as %s printed %q (%v), want %q", command, other, out, err, howToGoOn)
			}
		}
	}
	network.config.Origin.Epoch++
	if _, status := get(t, http.DefaultClient, network.run(t).Operator()+"/admin/status"); strings.Contains(status, "foreignLogs") {
		t.Errorf("with a higher epoch, the status is %s, want no foreign logs", status)
	}
}

func TestADatabaseOfAnotherNodeIsRefused(t *testing.T) {
	s := newShared(t)
	s.config.Network = node.Development
	n := s.run(t)
	s.ready(&child{url: n.URL()})
	if err := n.stop(); err != nil {
		t.Fatal(err)
	}
	s.config.Network = node.Production
	if got := s.refused(); !strings.Contains(got, howToGoOn) {
		t.Errorf("a start in production returned %q, want %q", got, howToGoOn)
	}
}

func TestMixedDataOpensWithAWarning(t *testing.T) {
	network := trial(t)
	c := &network.config
	c.Network = node.Production

	// Earlier releases opened the store without asking whose it was.
	origin := protocol.Origin{Domain: c.Domain, Network: protocol.Production, Epoch: 1}
	key, err := pemfile.ReadPrivateKey(c.Expect().KeyPath)
	if err != nil {
		t.Fatal(err)
	}
	signer, err := translog.NewSigner(origin.String(), key)
	if err != nil {
		t.Fatal(err)
	}
	mixed, err := store.Open(filepath.Join(c.DataDir, "store"), store.Options{
		Log: &store.LogOptions{Origin: origin, Signer: signer},
	})
	if err == nil {
		err = mixed.Close()
	}
	if err != nil {
		t.Fatal(err)
	}

	out, _ := newShell(t).try("status", "--operator", network.run(t).Operator())
	for _, want := range []string{"mixed with that of another domain or network: node.test/mir-dev", "empty data_dir"} {
		if !strings.Contains(out, want) {
			t.Errorf("mir status printed\n%s\nwant %q", out, want)
		}
	}
}

func TestAFolderOffersOnlyTheBackupsOfThisDomain(t *testing.T) {
	dir := t.TempDir()
	const own = "node.test-scheduled-waiting-incomplete-20200102T000000.000Z.tar.zst.age"
	const newest = "peer.test-20200105T000000.000Z.tar.zst"
	for _, name := range []string{
		"node.test-20200101T000000.000Z.tar.zst", own, "node.test-b.test-20200103T000000.000Z.tar.zst",
		"other.node.test-20200104T000000.000Z.tar.zst", newest, "node.test-scheduled-rebuilt-20200104T000000.000Z.tar.zst",
	} {
		if err := os.WriteFile(filepath.Join(dir, name), nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for domain, want := range map[string]string{"node.test": own, "": newest, "new.test": "no backup of new.test in"} {
		out, _ := newShell(t, "MIR_DOMAIN="+domain, "MIR_DATA_DIR="+t.TempDir()).try("restore", dir, "--dry-run")
		if !strings.Contains(out, want) {
			t.Errorf("mir restore with the domain %q printed %q, want %q", domain, out, want)
		}
	}
}
