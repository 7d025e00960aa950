package node

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/lazyregexp"
	"mirnode/internal/base/secret"
	"mirnode/internal/base/textfile"
	"mirnode/internal/format/recovery"
	"mirnode/internal/serving/logs/owner"
	"mirnode/internal/serving/services/backup"
	"mirnode/protocol"
)

// NewRestoreCommand returns `mir restore`.
func NewRestoreCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "restore FILE|DIR|-",
		Short: "Check a backup, and replace a stopped node's data with it",
		Long: "Checks the backup's checksums, each record against its log, each log's root, and the signature\n" +
			"on the node's receipts. It then replaces the node's data, and keeps the previous files. The exit\n" +
			"code is 1 if the backup fails a check. Damaged records are reported, and peers return them later.\n" +
			"Given a folder, it restores this node's newest backup there. Given -, it reads standard input.\n" +
			"If the node's key or the master key is missing, the command takes it from an encrypted backup.\n" +
			"A node on PostgreSQL needs --to. The restore then retires the database in store.url, if it can reach it.",
		Example: "  mir restore /var/backups/mirnode\n" +
			"  mir restore /var/backups/mirnode --to 'postgres://mir@db.example/restored?sslmode=verify-full'",
		Args: cobra.ExactArgs(1),
		RunE: runRestore,
	}
	cmd.Flags().String("identity", "", "the age key file, for an encrypted backup (default: the node's recovery file)")
	cli.MarkOtherMeaning(cmd, "identity")
	cmd.Flags().String("recovery", "",
		"on a new machine: the recovery file; the settings and keys are then restored too")
	cmd.Flags().Bool("dry-run", false, "only check the backup, in a temporary folder; the node can keep running")
	cmd.Flags().String(flagPrintKey, "",
		"restore nothing, and print a secret key of an encrypted backup instead: node or master")
	cmd.Flags().String("to", "",
		"the URL of an empty database to restore into, or data_dir to move a node from PostgreSQL to files")
	cmd.MarkFlagsMutuallyExclusive(flagPrintKey, "dry-run")
	addCheckFlags(cmd)
	return cmd
}

func runRestore(cmd *cobra.Command, args []string) (err error) {
	wantedKey := cli.Flag(cmd, flagPrintKey)
	if wantedKey != "" && keyTitles[wantedKey] == "" {
		return errors.New("--" + flagPrintKey + " must be node or master")
	}
	if args[0] == cli.StdinName && cli.Flag(cmd, "identity") == cli.StdinName {
		return cli.WithHint("the backup and its key cannot both come from standard input",
			"Give --identity a file, or env:NAME.")
	}
	var given *recovery.Recovery
	if path := cli.Flag(cmd, "recovery"); path != "" {
		if given, err = readRecovery(path); err != nil {
			return err
		}
	}
	path, err := chooseBackup(cmd, args[0], given)
	if err != nil {
		return err
	}
	if incompleteName.MatchString(filepath.Base(path)) {
		cli.Note(cmd, "warning: this backup lacks some of the settings or secrets. To take them from an earlier "+
			"backup, see \"An incomplete backup\" in docs/reference/backups.md.")
	}
	file, err := cli.OpenInput(cmd, path)
	if err != nil {
		return err
	}
	defer file.Close() //nolint:errcheck // it is only read
	archive, secrets, err := openBackup(cmd, file, given)
	if err != nil {
		return err
	}
	if wantedKey != "" {
		if _, err := io.Copy(io.Discard, archive); err != nil { // the other end of a pipe would fail otherwise
			cli.Note(cmd, "warning: the backup's data is truncated or damaged: %v", err)
		}
		return printKey(cmd, secrets, wantedKey)
	}
	config, err := loadConfig(cmd)
	if err != nil {
		return err
	}
	want, err := expectAsOwner(cmd, &config)
	if err != nil {
		return err
	}
	keys := keysIn(secrets, &config)
	want.SpareKey = keys.NodeKey()
	if cli.Flag(cmd, "dry-run") == "true" {
		return rehearse(cmd, archive, want, func(dir string) []string { return lackingKeys(secrets, &config, dir) })
	}
	return (&restoration{cmd: cmd, config: &config, archive: archive, want: want, keys: keys}).run()
}

// rehearse checks a backup in a temporary folder. lacking names the keys that the backup in that folder lacks.
func rehearse(cmd *cobra.Command, archive io.Reader, want backup.Expect, lacking func(dir string) []string) error {
	dir, err := os.MkdirTemp("", "mir-restore-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir) //nolint:errcheck // a temporary folder
	report, err := backup.Unpack(cmd.Context(), archive, dir, want)
	verdict := "the backup is good"
	unpacked := err == nil || report.Logs > 0
	if keys := strings.Join(lacking(dir), " and "); keys != "" && unpacked {
		cli.Note(cmd, "warning: this backup lacks %s. Keep a separate copy, or make an encrypted backup.", keys)
		verdict += " only together with " + keys
	}
	if report.Damage != nil && report.Damage.Lacks() {
		verdict = "the backup can be restored, but has damage"
	}
	return printReport(cmd, verdict, report, ofAnotherNode(err))
}

// ofAnotherNode rewords the refusal of another node's data, whose usual advice is for a start and leads away from an
// intact node. It returns any other error unchanged.
func ofAnotherNode(err error) error {
	other, isForeign := errors.AsType[*owner.Error](err)
	if !isForeign {
		return err
	}
	return cli.WithHint(
		fmt.Sprintf("nothing was replaced: this backup belongs to another node, %s in the %s network",
			other.Owner.Domain, other.Owner.Network),
		"Choose a backup of this node, or name the other node's settings with --config.")
}

// backupName matches the name of a backup, whose time sorts as text.
var backupName = lazyregexp.New(`^(?P<domain>[^.].*?)(?:-scheduled|-waiting|` + damagedMark + `|` + incompleteMark +
	`|` + rebuiltMark + `)*-(?P<time>\d{8}T\d{6}\.\d{3}Z)\.tar\.zst(?:\.age)?$`)

// incompleteName matches the name of a backup that lacks settings or secrets.
var incompleteName = lazyregexp.New(incompleteMark + `-\d{8}T`)

// chooseBackup returns the path of a file, or that of the newest backup in a folder. It skips backups
// that a wrong clock has dated in the future, and those of other domains if the recovery file or the
// settings name one.
func chooseBackup(cmd *cobra.Command, path string, given *recovery.Recovery) (string, error) {
	if info, err := os.Stat(path); path == cli.StdinName || err != nil || !info.IsDir() {
		return path, nil //nolint:nilerr // opening the file says what is wrong
	}
	entries, err := os.ReadDir(path)
	if err != nil {
		return "", err
	}
	config, _ := loadConfig(cmd) // a mistake in the settings is reported when they are needed
	domain := config.Domain
	if given != nil {
		domain = given.Domain
	}
	var newest, newestTime string
	future := time.Now().Add(protocol.ClockSkew).UTC().Format("20060102T150405")
	for _, entry := range entries {
		match := backupName.FindStringSubmatch(entry.Name())
		if match == nil {
			continue
		}
		switch owner, made := match[1], match[2]; {
		case domain != "" && owner != domain:
		case made > future:
			cli.Note(cmd, "warning: %s is dated in the future, and is skipped.", entry.Name())
		case strings.Contains(entry.Name()[len(owner):], rebuiltMark):
			cli.Note(cmd, "warning: %s is skipped, because the node had lost its accounts, API keys and private events "+
				"before that backup. To restore it anyway, name the file.", entry.Name())
		case made > newestTime:
			newest, newestTime = filepath.Join(path, entry.Name()), made
		}
	}
	if newest == "" {
		return "", cli.WithHint("there is no backup of "+cmp.Or(domain, "a node")+" in "+path,
			"If you have renamed the backup, name the file itself.")
	}
	cli.Note(cmd, "The newest backup is %s.", newest)
	if strings.Contains(filepath.Base(newest), damagedMark+"-"+newestTime) {
		cli.Note(cmd, "warning: that backup lacks records. Start the node, and let it run for an hour with every peer "+
			"in sync. If no peer has them, you can restore the newest backup without %s in its name instead, but "+
			"that undoes every later change that no peer has.", damagedMark)
	}
	return newest, nil
}

// openBackup decrypts a backup, and returns its archive and its secrets, which may be empty. Given a
// recovery file, it also restores the settings and their files, unless the command is to change nothing.
func openBackup(
	cmd *cobra.Command, file io.Reader, given *recovery.Recovery,
) (_ io.Reader, secrets *recovery.Recovery, err error) {
	var identities []byte
	switch path := cli.Flag(cmd, "identity"); {
	case path != "":
		if err := secret.CheckPath(path); err != nil {
			return nil, nil, fmt.Errorf("--identity: %w", err)
		}
		if identities, err = cli.ReadText(cmd, path, recovery.MaxBytes); err != nil {
			return nil, nil, err
		}
	case given != nil:
		identities = []byte(given.Key.String())
	case cli.ConfigFile(cmd) != "":
		identities, err = textfile.Read(recoveryPath(cli.ConfigFile(cmd)), recovery.MaxBytes)
		if errors.Is(err, textfile.ErrNotText) { // no error ends the restore, because the backup may need no key
			cli.Note(cmd, "warning: %v", err)
		}
	}
	buffered := bufio.NewReader(file)
	start, _ := buffered.Peek(len("age-"))
	encrypted := string(start) == "age-"
	archive, err := backup.Open(buffered, string(identities))
	switch {
	case errors.Is(err, backup.ErrEncrypted):
		return nil, nil, cli.WithHint(err.Error(),
			"Name your recovery file with --recovery FILE, or the file that age-keygen created with --identity FILE.")
	case err != nil:
		return nil, nil, cli.Rejected(err)
	}
	decrypted := bufio.NewReader(archive)
	var ofBackup *recovery.Recovery
	if encrypted {
		if ofBackup, err = recovery.FromBackup(decrypted); err != nil {
			return nil, nil, cli.Rejected(err)
		}
	}
	secrets = cmp.Or(ofBackup, new(recovery.Recovery))
	if err := secrets.Unseal(identities); err != nil {
		cli.Note(cmd, "warning: the settings and keys in this backup cannot be read: %v", err)
	}
	if given == nil {
		return decrypted, secrets, nil
	}
	if len(secrets.Files) == 0 {
		cli.Note(cmd, "warning: this backup contains no settings, so the node gets those in the recovery file. Repeat "+
			"any changes that you made after copying that file, such as new peers, a mail server or published keys.")
	}
	if cli.Flag(cmd, "dry-run") == "true" || cli.Flag(cmd, flagPrintKey) != "" {
		return decrypted, secrets, nil
	}
	return decrypted, secrets, installRecovery(cmd, given, secrets)
}
