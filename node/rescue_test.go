package node_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"filippo.io/age"

	"mirnode/internal/serving/services/backup"
)

// runWithoutSchedule starts a node that commands find by its settings, and that makes no backups by itself.
func (b *backedUp) runWithoutSchedule(t *testing.T) running {
	b.network.config.OperatorListen = "unix:" + filepath.Join(filepath.Dir(b.settings), "operator.sock")
	b.network.config.Backup.Dir = ""
	return b.network.run(t)
}

func (b *backedUp) logFile() string { return filepath.Join(b.network.config.DataDir, backup.LogFile) }

func TestABackupHasTheMasterKeyWhileTheNodeDoes(t *testing.T) {
	t.Parallel()
	deleteKey := func(b *backedUp) { b.must(os.Remove(b.key)) }
	for name, c := range map[string]struct {
		withoutAccounts bool
		harm            func(*backedUp)
		warning         string // "" if the backup is whole
	}{
		"deleted":                  {harm: deleteKey},
		"deleted without accounts": {withoutAccounts: true, harm: deleteKey},
		"deleted with the log": {
			harm: func(b *backedUp) { b.must(os.Remove(b.key), os.Remove(b.logFile())) },
		},
		"deleted with the log and the settings": {
			harm:    func(b *backedUp) { b.must(os.Remove(b.key), os.Remove(b.logFile()), os.Remove(b.settings)) },
			warning: "node.yaml",
		},
		"emptied without accounts": {
			withoutAccounts: true,
			harm:            func(b *backedUp) { b.spoil(b.key, "") },
			warning:         "does not contain a key",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := newBackedUp(t)
			if c.withoutAccounts {
				b.network.config.Accounts.URL, b.network.config.Accounts.Signup = "", "closed"
			}
			n := b.runWithoutSchedule(t)
			key, err := os.ReadFile(b.key)
			b.must(err)
			c.harm(b)
			args := []string{"backup", b.dir}
			if _, err := os.Stat(b.settings); err != nil {
				args = append(args, "--operator", n.Operator())
			}
			output := b.run(args...)
			if c.warning == "" {
				b.says(output, "!warning", "!-incomplete")
			} else {
				b.says(output, c.warning, "-incomplete")
			}
			words := strings.Fields(output)
			archive := words[len(words)-1]
			b.says(b.run("restore", archive, "--identity", b.recovery, "--print-key", "master"), string(key))
		})
	}
}

func TestARescueForAnotherRecipientWarnsAboutTheKeys(t *testing.T) {
	t.Parallel()
	const warning = "only for its own backup.recipients"
	b := newBackedUp(t)
	b.runWithoutSchedule(t)
	other, err := age.GenerateX25519Identity() //nolint:staticcheck // as a recovery file has
	b.must(err)
	b.says(b.run("backup", b.dir, "--recipient", other.Recipient().String()), "!warning")

	b.must(os.Remove(b.logFile()), os.Remove(b.key))
	b.says(b.run("backup", b.dir, "--recipient", other.Recipient().String()), warning, "Before you stop the node")
	b.says(b.run("backup", b.dir), "!"+warning)
}

func TestTheNodeTestsTheKeyInItsDataFolder(t *testing.T) {
	t.Parallel()
	for name, harm := range map[string]func(b *backedUp, path string){
		"deleted": func(b *backedUp, path string) { b.must(os.Remove(path)) },
		"emptied": func(b *backedUp, path string) { b.spoil(path, "") },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := newBackedUp(t)
			n := b.runWithoutSchedule(t)
			path := filepath.Join(b.network.config.DataDir, backup.KeyFile)
			key, err := os.ReadFile(path)
			b.must(err)
			harm(b, path)
			b.expect(1, "[settings]", "status", "--check", "--operator", n.Operator())
			words := strings.Fields(b.run("backup", b.dir))
			b.says(b.run("restore", words[len(words)-1], "--identity", b.recovery, "--print-key", "node"), string(key))
		})
	}
}
