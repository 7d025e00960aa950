package node_test

import (
	"os"
	"path/filepath"
	"regexp"
	"syscall"
	"testing"
	"time"

	"mirnode/store"
)

func (o *operated) metrics() string {
	operator := operated{t: o.t, url: o.operator}
	_, text, _ := operator.send("GET", "/metrics", "")
	return text
}

func TestARestoreClaimsOnlyWhatItCanShow(t *testing.T) {
	const fullReview = "API keys that were revoked"
	// outside changes the data of a stopped node, as a version without the journal would.
	outside := func(o *operated, dir string, values func(*store.Store) []store.StateValue) {
		s, err := store.Open(filepath.Join(dir, "store"), store.Options{})
		o.must(err)
		o.must(s.PutStates(o.t.Context(), values(s)), s.Close())
	}
	anything := func(*store.Store) []store.StateValue {
		return []store.StateValue{{Space: "other", Key: "key", Value: []byte("value")}}
	}
	for _, c := range []struct {
		name                                             string
		missedWrites, dataLost, otherVersion, upgradedTo bool
		backupBeforeUpgrade                              bool
		key                                              int
		restore, status                                  []string
	}{
		{name: "the file missed writes", missedWrites: true, key: 401,
			restore: []string{"!" + fullReview}, status: []string{"!" + fullReview, "has repeated"}},
		{name: "the file missed writes and the data is lost", missedWrites: true, dataLost: true, key: 200,
			restore: []string{fullReview, "only up to 20"}, status: []string{fullReview, "only up to 20"}},
		{name: "another version ran last", otherVersion: true, key: 401,
			restore: []string{fullReview, "only up to 20"}, status: []string{fullReview, "only up to 20"}},
		{name: "another version ran in between", otherVersion: true, upgradedTo: true, key: 401,
			restore: []string{fullReview, "only up to 20"}, status: []string{fullReview, "only up to 20"}},
		{name: "a backup from before the upgrade", backupBeforeUpgrade: true, key: 401,
			restore: []string{fullReview, "an earlier version"}, status: []string{fullReview, "!only up to"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			network, o := newTestNetwork(t), &operated{t: t, mail: t.TempDir()}
			config := &network.config
			config.Accounts.URL, config.Accounts.Signup, config.Accounts.MailDir = "https://node.test", "open", o.mail
			settings := writeFile(t, "node.yaml", "domain: node.test\ndata_dir: "+config.DataDir+"\n")
			file, err := config.RevocationsFile()
			o.must(err)
			var n running
			start := func() {
				n = network.run(t)
				o.url, o.operator = n.URL(), n.Operator()
				o.mir("status", "--wait", "1m")
			}
			start()
			o.grant()
			o.must(n.stop())
			if c.backupBeforeUpgrade {
				o.must(os.Remove(file))
				outside(o, config.DataDir, func(s *store.Store) (deleted []store.StateValue) {
					journal, err := s.State("revocations")
					o.must(err)
					for key := range journal {
						deleted = append(deleted, store.StateValue{Space: "revocations", Key: key})
					}
					return deleted
				})
			}
			archive := regexp.MustCompile(`(?m)^/.*`).FindString(o.mir("backup", t.TempDir(), "--config", settings))
			config.ClockOffset = time.Minute // the times in a review have whole seconds
			start()
			written, err := os.ReadFile(file)
			o.revoke()
			o.must(err, n.stop())
			if c.missedWrites {
				o.must(os.WriteFile(file, written, 0o600))
			}
			if c.otherVersion {
				outside(o, config.DataDir, anything)
			}
			if c.upgradedTo {
				start()
				o.says(o.mir("status"), "!restore")
				o.must(n.stop())
			}
			if c.dataLost {
				o.must(os.RemoveAll(config.DataDir), os.Mkdir(config.DataDir, 0o700))
			}
			o.says(o.mir("restore", archive, "--config", settings), c.restore...)
			config.Origin.Epoch = 2 // it has no peers
			start()
			o.says(o.mir("status"), c.status...)
			o.says(o.metrics(), "\nmir_restore_unreviewed 1\n", "\nmir_revocations_file_failing 0\n")
			o.want("after the restore", c.key, 401)
		})
	}
}

// Each process is new, so it has no file of revocations until it has followed.
func TestAHandoverIsNoRestore(t *testing.T) {
	s := newShared(t)
	o := &operated{t: t, mail: t.TempDir(), operator: s.operator(0)}
	accounts := "MIR_ACCOUNTS_URL=https://node.test MIR_ACCOUNTS_SIGNUP=open MIR_ACCOUNTS_MAIL_DIR=" + o.mail
	leader := s.ready(s.process(0, accounts))
	o.url = leader.url
	o.grant()
	for i, signal := range []os.Signal{syscall.SIGTERM, os.Kill} {
		next := s.process(i+1, accounts)
		o.url, o.operator = next.url, s.operator(i+1)
		o.until("the follower is ready", func() bool {
			status, _, _ := o.send("GET", "/readyz", "")
			return status == 200
		})
		file, err := s.config.RevocationsFile()
		o.must(err)
		if _, err := os.Stat(file); err != nil {
			t.Error("the follower is ready without its file:", err)
		}
		leader.end(t, signal)
		leader = next
		o.until("the follower leads", func() bool {
			key, _ := o.access()
			return key == 200
		})
		o.want("after the handover", 200, 200)
		o.says(o.mir("status"), "!restore")
	}
}
