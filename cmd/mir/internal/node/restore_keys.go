package node

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/atomicfile"
	"mirnode/internal/base/pemfile"
	"mirnode/internal/base/secret"
	"mirnode/internal/base/textfile"
	"mirnode/internal/format/recovery"
	"mirnode/internal/serving/services/backup"
	"mirnode/node"
)

const flagPrintKey = "print-key"

// keyTitles has the values of --print-key, with the keys' names in a sentence.
var keyTitles = map[string]string{"node": "the node's key", "master": "the master key"}

// keysIn returns the keys of a backup. Up to release 0.8, a backup had them only among its files.
func keysIn(secrets *recovery.Recovery, c *node.Config) recovery.Keys {
	keys := secrets.Keys
	nodeKey, masterKey := c.KeyPaths()
	nodeKey, _ = filepath.Abs(nodeKey) // after an error, no file matches
	for _, file := range secrets.Files {
		if file.Path == nodeKey && keys.Node == nil {
			keys.Node = file.Data
		}
		if file.Path == masterKey && keys.Master == nil {
			keys.Master = file.Data
		}
	}
	return keys
}

// printKey writes one of a backup's keys to standard output.
func printKey(cmd *cobra.Command, secrets *recovery.Recovery, which string) error {
	config, _ := cli.ReadConfig(cmd) // only the backups of earlier releases need the settings
	keys := keysIn(secrets, &config)
	key := keys.Master
	if which == "node" {
		key = keys.Node
	}
	if key == nil {
		return cli.Rejected(cli.WithHint("this backup has no separate copy of "+keyTitles[which],
			"Only encrypted backups have one. To see what a backup lacks, use --dry-run."))
	}
	if cli.WantsJSON(cmd) {
		return cli.PrintJSON(cmd, map[string]string{"key": string(key)})
	}
	_, err := cmd.OutOrStdout().Write(key)
	return err
}

// lackingKeys names the keys that the node needs, and that a backup which was unpacked into dir lacks.
func lackingKeys(secrets *recovery.Recovery, c *node.Config, dir string) (titles []string) {
	if c.Domain == "" && len(secrets.Files) > 0 && secrets.Keys.Node == nil {
		return nil // only the settings could tell which of the files are keys
	}
	keys := keysIn(secrets, c)
	has := func(name string) bool { return cli.Exists(filepath.Join(dir, name)) }
	if keys.Node == nil && !has(backup.KeyFile) && (c.Domain != "" || secrets.Domain != "") {
		titles = append(titles, keyTitles["node"])
	}
	_, masterKey := c.KeyPaths()
	needsMaster := has(backup.AccountsFile) || cli.Exists(masterKey) || secret.Fixed(masterKey)
	if keys.Master == nil && needsMaster {
		titles = append(titles, keyTitles["master"])
	}
	return titles
}

// putKeysBack gives the restored node those of the backup's keys that it does not have yet.
func putKeysBack(cmd *cobra.Command, keys recovery.Keys, c *node.Config) {
	nodeKey, masterKey := c.KeyPaths()
	if key := keys.NodeKey(); key != nil {
		if held, err := pemfile.ReadPrivateKey(nodeKey); !key.Equal(held) {
			putKeyBack(cmd, "node", nodeKey, keys.Node, err)
		}
	}
	if lines := bytes.Fields(keys.Master); len(lines) > 0 {
		// A newer key may stand above that of the backup.
		if held, err := textfile.Read(masterKey, textfile.MaxSmall); !bytes.Contains(held, lines[0]) {
			putKeyBack(cmd, "master", masterKey, keys.Master, err)
		}
	}
}

// putKeyBack creates a key's file if it is missing, and otherwise names the secret that the operator has
// to fill. problem is the error from reading the path, or nil if another key is there.
func putKeyBack(cmd *cobra.Command, which, path string, key []byte, problem error) {
	if errors.Is(problem, fs.ErrNotExist) {
		if problem = os.MkdirAll(filepath.Dir(path), 0o700); problem == nil {
			problem = atomicfile.CreateSecret(path, key)
		}
		if problem == nil {
			cli.Note(cmd, "Restored %s to %s.", keyTitles[which], path)
			return
		}
	}
	place := "the secret at " + path
	if name, ok := secret.Variable(path); ok {
		place = "the variable " + name
	}
	if problem == nil {
		problem = fmt.Errorf("%s has another key", place)
	}
	cli.Note(cmd, "warning: %s was not restored: %v. Fill %s before you start the node. To get the key, repeat "+
		"this command with --%s %s.", keyTitles[which], problem, place, flagPrintKey, which)
}
