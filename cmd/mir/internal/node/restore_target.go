package node

import (
	"cmp"
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/format/recovery"
	"mirnode/internal/serving/moderation/restore"
	"mirnode/internal/serving/services/backup"
	"mirnode/node"
	"mirnode/store/kv"
	"mirnode/store/kv/postgres"
)

// rehearsalHint says how to restore a copy without touching the node.
const rehearsalHint = "To rehearse, restore into a new folder: MIR_DATA_DIR=FOLDER mir restore BACKUP"

// restoration is a backup that is ready to be put somewhere.
type restoration struct {
	cmd     *cobra.Command
	config  *node.Config
	archive io.Reader
	want    backup.Expect
	keys    recovery.Keys
}

// run chooses the place. Only --to changes a database, so that no slip in a rehearsal can.
func (r *restoration) run() error {
	to, onDatabase := cli.Flag(r.cmd, "to"), r.config.Store.URL != ""
	switch isURL := backup.IsURL(to); {
	case to != "" && !isURL && !sameFolder(to, r.config.DataDir):
		return cli.WithHint("--to must be the URL of a database, or the node's data_dir, "+r.config.DataDir,
			rehearsalHint)
	case isURL:
		return r.move(to)
	case onDatabase && to != "":
		return r.move(r.config.DataDir)
	case !onDatabase && backup.WasMoved(r.config.DataDir):
		return cli.WithHint("the node has moved away from "+r.config.DataDir+", and may still be running elsewhere",
			"If it has moved to PostgreSQL, put that database into store.url, and add --to with this folder, so that the "+
				"restore can retire the database.\n"+rehearsalHint)
	case onDatabase && !r.namesNewFolder():
		return cli.WithHint("this node keeps its data in PostgreSQL, so say where to restore the backup",
			"Stop all its processes, and name an empty database with --to URL. If the old database still exists, "+
				"leave it in store.url until then, so that the restore can take its revocations and retire it.\n"+
				r.rehearsalHint())
	}
	return r.intoFolder()
}

func sameFolder(a, b string) bool {
	a, _ = filepath.Abs(a) // after an error, both are empty
	b, _ = filepath.Abs(b)
	return a == b
}

// namesNewFolder reports whether MIR_DATA_DIR overrides a settings file with a folder that no process has used.
func (r *restoration) namesNewFolder() bool {
	if cli.ConfigFile(r.cmd) == "" || cli.Getenv(r.cmd, "MIR_DATA_DIR") == "" {
		return false
	}
	files, _ := os.ReadDir(r.config.DataDir) // it may be missing
	return len(files) == 0 || backup.Marks{Dir: r.config.DataDir}.Has(backup.RestoredFile)
}

func (r *restoration) rehearsalHint() string {
	if r.config.Store.URL != "" && cli.ConfigFile(r.cmd) == "" {
		return rehearsalHint + " (with MIR_STORE_URL unset)"
	}
	return rehearsalHint
}

// intoFolder replaces the files in data_dir, and touches no database.
func (r *restoration) intoFolder() error {
	dir := r.config.DataDir
	folder := restore.Folder(dir)
	untouched := folder.Untouched()
	report, replaced, err := backup.Restore(r.cmd.Context(), r.archive, dir, r.want)
	if err := r.report(dir, report, replaced, err); err != nil {
		return err
	}
	if replaced != "" {
		if err := folder.Salvage(restore.Folder(replaced), untouched); err != nil {
			cli.Note(r.cmd, "warning: the revocations in the replaced data could not be kept: %v", err)
		}
	}
	if r.config.Store.URL != "" {
		cli.Note(r.cmd, "This is a copy, and the node's database was not touched. To look at it, run: %s",
			inspectCommand(r.cmd, dir))
		cli.Note(r.cmd, "To replace the node's data instead, stop all its processes, and name an empty database "+
			"with --to.")
		return nil
	}
	return noteFolderReview(r.cmd, r.config, replaced == "")
}

// move restores the backup to another place than the one where the node ran, and retires that.
func (r *restoration) move(to string) error {
	c := r.config
	if c.Store.URL != "" && isLocked(c.DataDir) { // the process may have a database that this command cannot reach
		return r.explain(kv.ErrLocked)
	}
	revocations, err := c.RevocationsFile()
	if err != nil {
		return err
	}
	moved, err := backup.Move{
		From: cmp.Or(c.Store.URL, c.DataDir), To: to, DataDir: c.DataDir, Revocations: revocations,
		Options: backup.CopyOptions{Synchronous: c.Store.Synchronous, NeverPromoted: c.Store.NeverPromoted},
	}.Restore(r.cmd.Context(), r.archive, r.want)
	place, next := to, "Remove store.url from the settings, and keep node_key and accounts.key_file."
	if backup.IsURL(to) { // it may have a password
		place, next = "the database", "Put that database into store.url for every process. Start one of them, which "+
			"builds the index, and then the others."
	}
	if r.keys.Node == nil {
		r.keys.Node = moved.NodeKey
	}
	if err := r.report(place, moved.Report, moved.Replaced, err); err != nil {
		return err
	}
	switch {
	case moved.Retired:
		cli.Note(r.cmd, "The old data is retired, so no node can run on it. It may have the only copy of the records, "+
			"accounts and private events that came after the backup, so keep it even if the node works.")
	case moved.Unretired != nil:
		r.warnUnretired("the restore has read the old database but cannot write to it", moved.Unretired)
	case moved.Gone != nil:
		r.warnUnretired("the old database cannot be reached, or is missing or damaged", moved.Gone)
	default:
		cli.Note(r.cmd, "warning: no old data was found where the settings point, so nothing was retired. Check data_dir, "+
			"and the database and search_path in store.url. If the node's data still exists elsewhere, make sure that no "+
			"process runs there again, because that would fork the log.")
	}
	cli.Note(r.cmd, "%s", next)
	noteReview(r.cmd, c, moved.Review, revocations)
	return nil
}

func (r *restoration) warnUnretired(why string, err error) {
	cli.Note(r.cmd, "warning: %s, so it was not retired. Make sure that no process runs on it again, because that "+
		"would fork the log. The error was: %s", why, strings.ReplaceAll(err.Error(), "\n", " ")) // a line for each host
}

// report prints the result of a restore, and puts missing keys back after a success.
func (r *restoration) report(place string, report backup.Report, replaced string, err error) error {
	if err != nil {
		err = r.explain(err)
	} else {
		err = printReport(r.cmd, "restored into "+place, report, nil)
	}
	if replaced != "" {
		cli.Note(r.cmd, "The previous data is in %s. It may have the only copy of the records, accounts and private "+
			"events that came after the backup, so keep it even if the node works.", replaced)
	}
	if err == nil {
		putKeysBack(r.cmd, r.keys, r.config)
	}
	return err
}

func (r *restoration) explain(err error) error {
	switch {
	case errors.Is(err, kv.ErrLocked):
		stop := "stop the node first. If you installed the package, run: systemctl stop mirnode"
		if r.config.Store.URL != "" {
			stop = "stop all the node's processes first."
		}
		return cli.WithHint("the node is running, and this restore would replace its data",
			r.rehearsalHint()+"\nTo replace the data, "+stop)
	case errors.Is(err, backup.ErrReplaced):
		return cli.Rejected(cli.WithHint(err.Error(),
			"Put the place where the node ran last into the settings, so that the restore can retire it. If you have "+
				"deleted that place, put the new one there."))
	case errors.Is(err, backup.ErrOldUnread):
		return cli.WithHint(err.Error(),
			"Correct the user, the password or whatever else the error names, and run the command again.\n"+
				"If you are sure that no process runs on that database, remove its address from store.url, and put any "+
				"new database there instead. The restore then cannot take its revocations.")
	case errors.Is(err, postgres.ErrURL), errors.Is(err, kv.ErrUnavailable), errors.Is(err, context.Canceled):
		return copyFailure(err)
	}
	return storeFailure(ofAnotherNode(err))
}
