package node

import (
	"cmp"
	"context"
	"errors"
	"io"
	"net/url"
	"os"
	"slices"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/textfile"
	"mirnode/internal/format/recovery"
	"mirnode/internal/serving/services/backup"
)

// keySource says where a backup gets the node's settings and keys from. A node needs a rescue if it has
// lost a database or the key in its data folder, and then has the only sure copy of its keys in memory.
type keySource string

const (
	// These are for a backup without encryption, which has no settings and no master key.
	keysLeftOut     keySource = "left out"
	masterKeyAtRisk keySource = "master key at risk" // its file may have gone with the data
	nodeKeyAtRisk   keySource = "node key at risk"   // likewise, and the node does not send it

	keysFromFiles   keySource = "files"
	filesThenNode   keySource = "files, then the node" // the node supplies what the files lack
	nodeThenFiles   keySource = "the node, then files"
	rescueFromNode  keySource = "rescue from the node" // a part of its keys is better than none
	rescueFromFiles keySource = "rescue from files"    // the node does not encrypt for these recipients
)

// chooseKeySource decides for a backup with these recipients. running is nil for a stopped node.
// ownSettings says that the command has a settings file, and has found the node by it.
func chooseKeySource(running *runningNode, recipients []string, ownSettings bool) keySource {
	dataMissing := running != nil && running.machine.MissingData != ""
	switch encrypted := len(recipients) > 0; {
	case !encrypted && !dataMissing:
		return keysLeftOut
	case !encrypted && running.overTCP:
		return nodeKeyAtRisk
	case !encrypted:
		return masterKeyAtRisk
	case running == nil:
		return keysFromFiles
	}
	needsRescue := dataMissing || running.machine.KeyFileError != ""
	isForeign := func(recipient string) bool { return !slices.Contains(running.machine.BackupRecipients, recipient) }
	switch nodeRefuses := slices.ContainsFunc(recipients, isForeign); {
	case needsRescue && nodeRefuses:
		return rescueFromFiles
	case needsRescue:
		return rescueFromNode
	case nodeRefuses:
		return keysFromFiles
	case ownSettings:
		return filesThenNode
	}
	return nodeThenFiles
}

// checkKeys is the advice for a backup of missing data that cannot have both keys from the node's memory.
const checkKeys = "Before you stop the node, make sure that you still have node-key.pem and any master key, " +
	"as files or in an earlier encrypted backup"

// withSettings adds the node's settings and secrets to a backup that is encrypted. The error says which of
// them cannot be read, and the function is worth using even then.
func withSettings(
	cmd *cobra.Command, folder backup.Folder, running *runningNode, write func(io.Writer) error,
) (func(io.Writer) error, error) {
	source := chooseKeySource(running, folder.Recipients, cli.ConfigFile(cmd) != "" && !cli.NamesOperator(cmd))
	switch source {
	case keysLeftOut:
		return write, nil
	case nodeKeyAtRisk:
		return write,
			errors.New("the node does not send its key over TCP, and no restore works without it. " + checkKeys)
	case masterKeyAtRisk:
		cli.Note(cmd, "warning: only an encrypted backup contains the master key. %s.", checkKeys)
		return write, nil
	case nodeThenFiles, rescueFromNode:
		if held, err := running.secrets(cmd.Context(), folder.Name, source == rescueFromNode); held != nil {
			return held.Before(write), err
		}
	case keysFromFiles, filesThenNode, rescueFromFiles:
	}
	if source == rescueFromNode || source == rescueFromFiles {
		cli.Note(cmd,
			"warning: the node hands over the keys in its memory only for its own backup.recipients. %s.", checkKeys)
	}

	config, err := loadConfig(cmd)
	if err != nil {
		return write, err
	}
	if !cli.HasSettings(cmd) || cmp.Or(config.Domain, "node") != folder.Name {
		cli.Note(cmd, "warning: this backup does not include the node's settings, and may lack its keys. Name the "+
			"settings with --config, or set the node's MIR_* variables.")
		return write, nil
	}
	secrets, err := config.BackupSecrets()
	mayAsk := source == filesThenNode || source == nodeThenFiles
	if mayAsk && (errors.Is(err, os.ErrNotExist) || secrets.Keys.Master == nil) {
		if held, err := running.secrets(cmd.Context(), folder.Name, err != nil); held != nil {
			return held.Before(write), err
		}
	}
	return secrets.Before(write), err
}

// secrets returns the secrets that the node has loaded, or nil if it cannot supply them. The node
// encrypts them for its own backup.recipients. With takesPart, a node that cannot supply all of them
// returns those that it has, and the error says why the others are missing.
func (n *runningNode) secrets(ctx context.Context, name string, takesPart bool) (*recovery.Recovery, error) {
	request := client.Request{Path: "/admin/backup/secrets"}
	body, err := n.api.Stream(ctx, request)
	incomplete := err
	if err != nil && takesPart {
		request.Query = url.Values{"partial": {"true"}}
		body, err = n.api.Stream(ctx, request)
	}
	if err != nil {
		return nil, err
	}
	defer body.Close() //nolint:errcheck // it is only read
	secrets := recovery.New(name)
	if secrets.Sealed, err = textfile.ReadBounded(body, recovery.MaxBytes); err != nil {
		return nil, err
	}
	return secrets, incomplete
}
