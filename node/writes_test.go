package node_test

import (
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"mirnode/internal/base/pemfile"
	"mirnode/internal/serving/services/backup"
	"mirnode/internal/testkit/clustertest"
	"mirnode/node"
)

func TestABackupSavesDataThatIsGoneFromItsFolder(t *testing.T) {
	t.Parallel()
	for name, replace := range map[string]func(s *shell, dir string){
		"deleted": func(*shell, string) {},
		"replaced": func(s *shell, dir string) {
			s.must(os.MkdirAll(filepath.Join(dir, "store"), 0o700),
				os.WriteFile(filepath.Join(dir, backup.LogFile), []byte("another file"), 0o600),
				pemfile.WriteKey(filepath.Join(dir, backup.KeyFile), keyOf("another node")))
		},
	} {
		t.Run(name, func(t *testing.T) {
			network, s := newTestNetwork(t), newShell(t)
			network.publish(t, "shop.test")
			machine, err := os.MkdirTemp("", "mir") // a socket's path must be short
			s.must(err)
			defer os.RemoveAll(machine)
			s.run("setup", "--dir", machine, "--domain", "node.test", "--proxy", "--resolver", clustertest.ClosedAddress(t))
			settings := filepath.Join(machine, "node.yaml")
			s.env = append(s.env, "MIR_CONFIG="+settings)
			c, err := node.Load(node.Sources{File: settings})
			s.must(err)
			c.Listen, c.Discovery, c.Backup.Dir = "127.0.0.1:0", network.config.Discovery, ""
			network.config = c
			key, err := pemfile.ReadPrivateKey(filepath.Join(c.DataDir, backup.KeyFile))
			s.must(err)
			n := network.run(t)
			kept := claim(t, "shop.test", 1)
			submit(t, &child{url: n.URL()}, kept)
			s.run("admin", "account", "invite", "before@shop.test")

			nodeKey, masterKey := c.KeyPaths()
			s.must(os.Remove(nodeKey))
			withoutKeyFile := strings.TrimSpace(s.run("backup", t.TempDir()))
			s.says(s.run("restore", withoutKeyFile, "--print-key", "node"), "PRIVATE KEY")

			s.must(os.RemoveAll(c.DataDir), os.Remove(masterKey))
			replace(s, c.DataDir)
			archive := strings.TrimSpace(s.run("backup", s.dir)) // a warning would spoil the path
			s.says(archive, "!incomplete", "!damaged")
			status, _ := s.try("status", "--operator", n.Operator())
			s.says(status, "[data-missing]", "! 0 B free")
			if status, _, answer := post(t, n.URL()+"/claims", claim(t, "shop.test", 2).Raw()); status != http.StatusServiceUnavailable {
				t.Errorf("after the backup, POST /claims = %d %v, want 503", status, answer)
			}
			s.expect(3, "read-only", "admin", "account", "invite", "after@shop.test", "--retry-for", "0")
			wantClaim := func(when string) {
				if status, body := get(t, http.DefaultClient, n.URL()+"/claims/"+kept.ID()); status != http.StatusOK {
					t.Errorf("%s, GET /claims/ID = %d %s, want 200", when, status, body)
				}
			}
			wantClaim("while the data is missing")

			s.must(n.stop())
			sealedKey, err := pemfile.EncodeKey(key)
			s.must(err)
			s.says(s.run("restore", archive, "--print-key", "node"), string(sealedKey))
			s.run("restore", archive)
			n = network.run(t)
			defer n.stop()
			wantClaim("after the restore")
			s.run("admin", "account", "invite", "after@shop.test") // which needs the master key
			submit(t, &child{url: n.URL()}, claim(t, "shop.test", 2))
		})
	}
}

func TestALinkWithoutItsTargetIsNoNewDatabase(t *testing.T) {
	t.Parallel()
	network, o := newTestNetwork(t), &operated{t: t}
	c := &network.config
	c.Accounts.URL = "https://node.test"
	o.must(network.run(t).stop())
	for _, name := range []string{backup.AccountsFile, backup.AuditFile, backup.FeedFile, backup.LogFile} {
		link, disk := filepath.Join(c.DataDir, name), t.TempDir()
		target := filepath.Join(disk, "file")
		o.must(os.Rename(link, target), os.Symlink(target, link), os.Rename(disk, disk+".unmounted"))
		_, startErr := node.New(t.Context(), *c, slog.New(slog.DiscardHandler))
		_, backupErr := c.BackupSource().View(t.Context(), c.Expect())
		_, copyErr := backup.Copy(t.Context(), c.DataDir, t.TempDir(), backup.CopyOptions{})
		for what, err := range map[string]error{"a start": startErr, "a check": c.Check(), "a backup": backupErr, "a copy": copyErr} {
			if want := link + " is a link to " + target; !strings.Contains(textOf(err), want) {
				t.Errorf("%s ends with %v, want %q", what, err, want)
			}
		}
		o.must(os.Rename(disk+".unmounted", disk))
	}
	for _, name := range []string{"store/index.db", "store"} {
		link := filepath.Join(c.DataDir, name)
		o.must(os.Rename(link, link+".away"), os.Symlink("nowhere", link))
		if _, err := node.New(t.Context(), *c, slog.New(slog.DiscardHandler)); !strings.Contains(textOf(err), link+" is a link") {
			t.Fatalf("a start ends with %v, want it to name the link %s", err, link)
		}
		o.must(os.Remove(link), os.Rename(link+".away", link))
	}
	n := network.run(t)
	if status, body := get(t, http.DefaultClient, n.Operator()+"/admin/backup"); status != http.StatusOK {
		t.Errorf("with the disks back, GET /admin/backup = %d %s, want 200", status, body)
	}
	if missing := n.status(t).Machine.MissingData; missing != "" { // the backup has compared the paths
		t.Errorf("with the disks back, the status says %q, want no missing data", missing)
	}
}
