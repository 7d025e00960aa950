package node

import (
	"errors"
	"io"

	"filippo.io/age"
	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/serving/services/backup"
)

// streamBackup encrypts a backup for the keys, and writes it to standard output.
func streamBackup(cmd *cobra.Command, keys []string, write func(io.Writer) error) error {
	recipients, err := backup.ParseRecipients(keys)
	_, onTerminal := cli.Terminal(cmd.OutOrStdout())
	switch {
	case err != nil:
		return err
	case recipients == nil:
		return cli.WithHint("a backup on standard output must be encrypted",
			"Name an age public key with --recipient, or set backup.recipients (MIR_BACKUP_RECIPIENTS).")
	case cli.WantsJSON(cmd):
		return errors.New("--json cannot be used when the backup itself goes to standard output")
	case onTerminal:
		return cli.WithHint("a backup cannot be written to a terminal",
			"Send it to a file or a pipe. With kubectl exec or docker exec, leave out -t.")
	}
	encrypted, err := age.Encrypt(cmd.OutOrStdout(), recipients...)
	if err != nil {
		return err
	}
	if err := write(encrypted); err != nil {
		return err // without its last chunk, the stream cannot pass for a whole one
	}
	return encrypted.Close()
}
