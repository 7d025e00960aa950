package node

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"syscall"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/amount"
	"mirnode/internal/serving/logs/owner"
	"mirnode/internal/serving/services/backup"
	"mirnode/node"
	"mirnode/store/kv"
	"mirnode/translog"
)

// NewStoreCommand returns `mir store`.
func NewStoreCommand() *cobra.Command {
	check := &cobra.Command{
		Use:   "check",
		Short: "Check all data of a stopped node, and exit with 1 if any is damaged",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			dir, want, err := asOwner(cmd)
			if err != nil {
				return err
			}
			if !cli.Exists(filepath.Join(dir, filepath.Dir(backup.LogFile))) { // Check would create an empty one
				return cli.Rejected(cli.WithHint(dir+" contains no store",
					"Name the node's settings with --config, and check that its disk is mounted."))
			}
			report, err := backup.Check(cmd.Context(), dir, want)
			if err == nil && report.Records == 0 && hasSigned(cmd) {
				return cli.Rejected(cli.WithHint(dir+" has no records, although this node has signed a log",
					"Check that the data's disk is mounted, and that data_dir is right."))
			}
			if err == nil && report.Damage != nil {
				defer cli.Note(cmd, "Check the disk, and run `mir store compact` to remove any damaged pages.")
				return printReport(cmd, dir+" has damage, but no record is lost", report, nil)
			}
			return printReport(cmd, dir+" is whole", report, err)
		},
	}
	compact := &cobra.Command{
		Use:   "compact",
		Short: "Shrink a stopped node's files, which also removes the traces of erased records",
		Args:  cobra.NoArgs,
		RunE:  runCompact,
	}
	addCheckFlags(check)
	cli.AddConfigFlag(compact)
	return cli.Group("store", "Maintain a node's data", check, compact, newCopyCommand(), newAcceptLossCommand())
}

func newAcceptLossCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "accept-loss",
		Short: "Give up a stopped node's damaged records and state, so that it can go on without them",
		Long: "Use this only if neither a peer nor a backup has the data. A peer that is away may have it, so first let\n" +
			"the node run for an hour with every peer in sync. The command lists what it gives up, and the node never\n" +
			"fetches that again. A lost revocation, denial or block no longer applies until somebody repeats it.",
		Args: cobra.NoArgs,
		RunE: runAcceptLoss,
	}
	cli.AddConfigFlag(cmd)
	return cmd
}

func runAcceptLoss(cmd *cobra.Command, _ []string) error {
	c, err := loadConfig(cmd)
	if err != nil {
		return err
	}
	if _, err := becomeOwner("", c.DataDir); err != nil {
		return err
	}
	database := backup.CopyOptions{
		Synchronous: c.Store.Synchronous, NeverPromoted: c.Store.NeverPromoted, Expect: new(c.Expect()),
	}
	lost, err := backup.AcceptLoss(cmd.Context(), cmp.Or(c.Store.URL, c.DataDir), database)
	for _, what := range lost {
		cli.Note(cmd, "Gave up %s.", what)
	}
	switch {
	case err != nil:
		return storeFailure(err)
	case cli.WantsJSON(cmd):
		return cli.PrintJSON(cmd, map[string][]string{"lost": append([]string{}, lost...)})
	case len(lost) == 0:
		return cli.Print(cmd, "Nothing had to be given up.\n")
	}
	return cli.Print(cmd, "The node can go on. Have any lost revocations, denials and blocks repeated.\n")
}

func hasSigned(cmd *cobra.Command) bool {
	config, err := loadConfig(cmd)
	return err == nil && config.HasSigned()
}

func noteDamage(cmd *cobra.Command, lines []string) {
	for _, line := range lines {
		cli.Note(cmd, "warning: %s", cli.Suggested(cmd, line))
	}
}

func runCompact(cmd *cobra.Command, _ []string) error {
	dir, want, err := asOwner(cmd)
	if err != nil {
		return err
	}
	damaged := true // erased records can be removed all the same
	switch view, err := (backup.Source{Dir: dir}).View(cmd.Context(), want); {
	case err == nil:
		view.Close()
		damaged = len(view.Damage.Lines()) > 0
		for _, name := range view.Damage.Files {
			cli.Note(cmd, "warning: a part of %s is damaged, and only a backup has it. The original file is kept "+
				"under another name, with any erased data, until you delete it.", name)
		}
	case errors.As(err, new(*owner.Error)):
		return storeFailure(errors.Unwrap(err)) // without the words about a restore
	case errors.Is(err, kv.ErrLocked), cmd.Context().Err() != nil, !cli.Exists(filepath.Join(dir, backup.LogFile)):
		return storeFailure(err)
	}
	before := sizeOf(dir)
	if err := backup.Compact(dir); err != nil {
		return storeFailure(err)
	}
	if damaged {
		noteRemainingDamage(cmd, dir, want)
	}
	if cli.WantsJSON(cmd) {
		return cli.PrintJSON(cmd, map[string]uint64{"bytesBefore": before, "bytes": sizeOf(dir)})
	}
	return cli.Print(cmd, "%s used %s, and now uses %s\n", dir, amount.Bytes(before), amount.Bytes(sizeOf(dir)))
}

// noteRemainingDamage says what a compaction could not repair.
func noteRemainingDamage(cmd *cobra.Command, dir string, want backup.Expect) {
	view, err := backup.Source{Dir: dir}.View(cmd.Context(), want)
	if err != nil {
		noteDamage(cmd, []string{err.Error()})
		return
	}
	view.Close()
	lines := view.Damage.Lines()
	if len(lines) == 0 {
		cli.Note(cmd, "The compaction has removed all the damage that it found. Check the disk.")
	}
	noteDamage(cmd, lines)
}

// statBlockBytes is the unit in which stat counts a file's blocks, whatever the file system.
const statBlockBytes = 512

// sizeOf returns the disk space that a folder uses. The store's files are sparse, so their lengths
// would overstate it.
func sizeOf(dir string) (size uint64) {
	_ = filepath.Walk(dir+"/", func(_ string, info fs.FileInfo, err error) error {
		if err != nil {
			return nil //nolint:nilerr // what cannot be read is not counted
		}
		if stat, ok := info.Sys().(*syscall.Stat_t); ok {
			size += uint64(stat.Blocks) * statBlockBytes
		}
		return nil
	})
	return size
}

func addCheckFlags(cmd *cobra.Command) {
	cmd.Flags().StringArray("receipt", nil,
		"a receipt, or an answer that contains one, whose entry must be in the data; may be repeated")
	cli.AddConfigFlag(cmd)
}

// asOwner reads the settings of a node on files, and calls expectAsOwner.
func asOwner(cmd *cobra.Command) (dataDir string, want backup.Expect, _ error) {
	config, err := loadConfig(cmd)
	if err != nil {
		return "", want, err
	}
	if config.Store.URL != "" {
		return "", want, node.ErrInDatabase
	}
	want, err = expectAsOwner(cmd, &config)
	return config.DataDir, want, err
}

// expectAsOwner reads the receipts, and goes on as the node's user.
func expectAsOwner(cmd *cobra.Command, config *node.Config) (backup.Expect, error) {
	want := config.Expect()
	files, _ := cmd.Flags().GetStringArray("receipt") // not every command has it
	for _, file := range files {
		text, err := cli.ReadText(cmd, file, 1<<20)
		if err != nil {
			return want, err
		}
		if answer := (struct{ Receipt string }{}); json.Unmarshal(text, &answer) == nil {
			text = []byte(answer.Receipt)
		}
		receipt, err := translog.ParseReceipt(translog.ReceiptText(text))
		if err != nil {
			return want, fmt.Errorf("--receipt %s: %w", file, err)
		}
		want.Receipts = append(want.Receipts, receipt)
	}
	if err := makeFolders(serviceOf(cli.ConfigFile(cmd)), config.DataDir); err != nil {
		return want, err
	}
	_, err := becomeOwner("", config.DataDir)
	return want, err
}

func storeFailure(err error) error {
	if errors.Is(err, kv.ErrLocked) {
		return cli.WithHint("the node is running",
			"Stop it first. If you installed the package, run: systemctl stop mirnode")
	}
	// These errors say nothing about the data, so they are no verdict.
	for _, cause := range []error{syscall.ENOSPC, syscall.EDQUOT, syscall.EFBIG, syscall.EROFS, fs.ErrPermission} {
		if errors.Is(err, cause) {
			return cli.Misuse(err)
		}
	}
	return cli.Rejected(err)
}

func printReport(cmd *cobra.Command, done string, r backup.Report, err error) error {
	if err == nil && r.Damage != nil {
		noteDamage(cmd, r.Damage.Lines())
	}
	switch {
	case err != nil:
		return storeFailure(err)
	case cli.WantsJSON(cmd):
		return cli.PrintJSON(cmd, r)
	case r.Origin != "":
		done += fmt.Sprintf(": %s with %s", r.Origin, cli.EntryCount(r.Entries))
	}
	return cli.Print(cmd, "%s (%s, %s)\n", done, amount.Count(int(r.Records), "record"), amount.Count(r.Logs, "log"))
}
