package node_test

import (
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"mirnode/internal/base/pemfile"
	"mirnode/internal/testkit/pgtest"
	"mirnode/internal/testkit/traces"
)

func TestANewBackupHasNoErasedSubject(t *testing.T) {
	for _, store := range []string{"files", "postgres"} {
		t.Run(store, func(t *testing.T) {
			t.Parallel()
			sh := newShell(t)
			s := &shared{testNetwork: newTestNetwork(t), t: t}
			var p *child
			if store == "files" {
				s.publish(t, "shop.test")
				p = s.start(t, "export MIR_OPERATOR_LISTEN="+s.operator(0))
			} else {
				s = sharedOn(t, pgtest.StartSingle(t))
				p = s.process(0)
			}
			s.ready(p)
			backUp := func(args ...string) string {
				return strings.TrimSpace(sh.run(append([]string{"backup", t.TempDir()}, args...)...))
			}

			const subjects = 7 // see claim
			var claims []string
			for i := range 40 * subjects {
				claims = append(claims, string(claim(t, "shop.test", i).Raw()))
			}
			sh.run("claim", "submit", writeFile(t, "claims.ndjson", strings.Join(claims, "\n")), "--node", p.url)
			erased, kept := claim(t, "shop.test", 0).Subject, claim(t, "shop.test", 1).Subject
			key := filepath.Join(t.TempDir(), "shop.pem")
			sh.must(pemfile.WriteKey(key, keyOf("shop.test")))
			sh.run("erasure", "request", "--subject", erased, "--domain", "shop.test", "--key", key, "--node", p.url)

			backups := map[string]string{"running": backUp("--operator", s.operator(0))}
			if store == "files" {
				p.end(t, syscall.SIGTERM)
				sh.env = append(sh.env, "MIR_DOMAIN=node.test", "MIR_DATA_DIR="+s.config.DataDir,
					"MIR_OPERATOR_LISTEN="+s.operator(0))
				backups["stopped"] = backUp()
				sh.says(sh.run("restore", backups["running"], "--dry-run"), "the backup is good")
			}
			for state, path := range backups {
				if files := traces.InBackup(t, path, erased); files != nil {
					t.Errorf("a backup of the %s node has the erased subject in %v, want it nowhere", state, files)
				}
				if traces.InBackup(t, path, kept) == nil {
					t.Errorf("a backup of the %s node has no trace of a subject that was kept, want one", state)
				}
			}
		})
	}
}
