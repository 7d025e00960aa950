package node_test

import (
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"mirnode/internal/format/recovery"
	"mirnode/node"
)

// Release a419a0c0 set up a throwaway node in /tmp/released-node, where "Example News" denied the file
// "a fake". testdata has that node's recovery file and its encrypted backup, both in base64.
func TestTheBackupAndTheRecoveryFileOfAReleaseRestore(t *testing.T) {
	t.Parallel()
	network, s := newTestNetwork(t), newShell(t)
	read := func(name string) []byte { return releasedFile(s, "a419a0c0", name) }
	kept, err := recovery.Parse(read("node.recovery"))
	s.must(err)
	if !bytes.Equal(kept.Encode(), read("node.recovery")) {
		t.Errorf("the recovery file is written again as\n%s\nwant the text of the release", kept.Encode())
	}
	machine, err := os.MkdirTemp("", "mir") // a socket's path must be short
	s.must(err)
	defer os.RemoveAll(machine)
	move := strings.NewReplacer("/tmp/released-node", machine).Replace
	for i, file := range kept.Files {
		kept.Files[i].Path, kept.Files[i].Data = move(file.Path), []byte(move(string(file.Data)))
	}
	s.says(s.run("restore", writeFile(t, "backup", string(read("backup.tar.zst.age"))),
		"--recovery", writeFile(t, "node.recovery", string(kept.Encode()))), "contains no settings", "restored into")

	c, err := node.Load(node.Sources{File: kept.Files[0].Path})
	s.must(err)
	c.Listen, c.Discovery, c.Origin.Epoch = "127.0.0.1:0", network.config.Discovery, 2
	c.OperatorListen = "127.0.0.1:0"
	network.config = c
	n := network.run(t)
	_, answer := get(t, http.DefaultClient, fmt.Sprintf("%s/assertions?hash=%x", n.URL(), sha256.Sum256([]byte("a fake"))))
	s.says(answer, "NOT_ISSUED_BY", "Example News")

	// The node's own next backup has the settings, and the old recovery file opens it.
	s.until("the scheduled backup is written", func() bool { return !n.status(t).Machine.LastBackup.IsZero() })

	// Data that was restored to a new disk lacks this file, although the backups are still there.
	s.must(n.stop(), os.Remove(filepath.Join(c.DataDir, "last-backup")))
	n = network.run(t)
	s.until("the status shows the last backup", func() bool { return !n.status(t).Machine.LastBackup.IsZero() })

	s.must(n.stop(), os.CopyFS(filepath.Join(s.dir, "fetched"), os.DirFS(c.Backup.Dir)), os.RemoveAll(machine))
	s.says(s.run("restore", "fetched", "--recovery", writeFile(t, "node.recovery", string(kept.Encode()))),
		"!contains no settings", "node.test/mir-dev/2")
}

func releasedFile(s *shell, release, name string) []byte {
	text, err := os.ReadFile(filepath.Join("testdata", release, name+".txt"))
	s.must(err)
	data, err := base64.StdEncoding.AppendDecode(nil, text)
	s.must(err)
	return data
}

// These releases had no recovery files. Each backed up a running node like the one above, and encrypted
// the backup for the key in that node's recovery file.
func TestTheBackupsOfEarlierReleasesRestore(t *testing.T) {
	for _, release := range []string{"d074ff23", "3bf0a541"} {
		t.Run(release, func(t *testing.T) {
			t.Parallel()
			network, s := newTestNetwork(t), newShell(t)
			settings := fmt.Sprintf("domain: node.test\nnetwork: development\ndata_dir: %q\n", network.config.DataDir)
			s.says(s.run("restore", writeFile(t, "backup", string(releasedFile(s, release, "backup.tar.zst.age"))),
				"--identity", writeFile(t, "key", string(releasedFile(s, "a419a0c0", "node.recovery"))),
				"--config", writeFile(t, "node.yaml", settings)), "restored into", "!is damaged", "!are damaged")
			network.config.Network, network.config.Origin.Epoch = "development", 2
			n := network.run(t)
			lookUp := fmt.Sprintf("%s/assertions?hash=%x", n.URL(), sha256.Sum256([]byte("a fake")))
			_, answer := get(t, http.DefaultClient, lookUp)
			s.says(answer, "NOT_ISSUED_BY", "Example News")
		})
	}
}
