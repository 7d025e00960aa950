package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"mirnode/internal/base/disk"
	"mirnode/internal/base/initiative"
	"mirnode/internal/base/masterkey"
	"mirnode/internal/format/recovery"
	"mirnode/internal/serving/services/backup"
	"mirnode/internal/serving/view"
	"mirnode/node/internal/settings"
	"mirnode/store"
	"mirnode/store/kv"
)

// lastBackupName is a file in the data folder, whose time is that of the last backup.
const lastBackupName = "last-backup"

// databases returns the open databases of a node on files, by their names in a backup.
func (p *parts) databases() map[string]kv.DB {
	if p.sharing.onDatabase() {
		return nil
	}
	open := map[string]kv.DB{backup.LogFile: p.store.DB(), backup.AuditFile: p.audit.DB()}
	if p.feed != nil {
		open[backup.FeedFile] = p.feed.DB()
	}
	if p.accounts != nil {
		open[backup.AccountsFile] = p.accounts.DB()
	}
	return open
}

// writeBackup writes a backup that the operator has asked for.
func (p *parts) writeBackup(ctx context.Context, w io.Writer, withKey bool) error {
	data, err := p.viewForBackup(ctx, withKey)
	if err == nil {
		err = p.writeView(ctx, data, w)
	}
	if err == nil {
		p.noteBackup(p.now())
	}
	return err
}

// noteBackup notes the time of a backup by the node's clock, which the file system may not share.
func (p *parts) noteBackup(made time.Time) {
	path := filepath.Join(p.config.DataDir, lastBackupName)
	_ = os.WriteFile(path, nil, 0o600) // a full disk can still be backed up
	_ = os.Chtimes(path, made, made)
}

// recallBackup notes the time of a backup in backup.dir, unless a later one is noted. A restored data
// folder does not know of that backup, so the status would otherwise call the next one overdue.
func (p *parts) recallBackup(made time.Time) {
	if made.Unix() > p.lastBackup().Unix() { // some file systems keep only whole seconds
		p.noteBackup(made)
	}
}

// lastBackup returns the time of the last backup, or the zero time if none is noted.
func (p *parts) lastBackup() time.Time {
	info, err := os.Stat(filepath.Join(p.config.DataDir, lastBackupName))
	if err != nil {
		return time.Time{}
	}
	return info.ModTime().UTC()
}

// viewForBackup returns the data for a backup that a restore would accept. The caller must write or close it.
func (p *parts) viewForBackup(ctx context.Context, withKey bool) (*backup.View, error) {
	if p.store.OtherKey() {
		return nil, errors.New(
			"the node's key is not the one that signed its log, so a restore would refuse this backup")
	}
	source := p.config.BackupSource()
	source.Open, source.Database = p.databases(), p.sharing.backups
	want := p.config.Expect()
	if source.Key = p.keysToRescue().Node; source.Key != nil {
		want.KeyPath, want.SpareKey = "", source.Key
	}
	if !withKey {
		source.KeyPath = ""
	}
	if !p.sharing.follows() { // this gives all rows in the copy their proof, if the log takes entries
		_, _ = p.audit.Publish(initiative.Own(ctx, p.clockInDoubt))
	}
	return p.scrubbedView(ctx, source, want)
}

// keysToRescue returns the keys in memory whose files may be gone: the master key, and the node's own if a database is
// missing or the key in data_dir cannot be read. It looks afresh, so that a node without its data acknowledges
// nothing after such a backup.
func (p *parts) keysToRescue() (held settings.HeldKeys) {
	held.Master = cmp.Or(p.accountsKey, p.paths.masterKey.Load())
	if p.checkPaths() != nil || p.checkKeyFile() != nil {
		held.Node = p.key
	}
	return held
}

func (p *parts) writeView(ctx context.Context, data *backup.View, w io.Writer) error {
	free, _ := disk.Space(p.config.DataDir)
	return data.Write(ctx, w, free)
}

// scrubbedView checks the data for a backup. If that finds damage, the store first mends what it can.
func (p *parts) scrubbedView(ctx context.Context, source backup.Source, want backup.Expect) (*backup.View, error) {
	data, err := source.View(ctx, want)
	if err == nil && data.Damage.Lines() == nil {
		p.noteScrub(data.Damage, nil)
		return data, nil
	}
	if err == nil && p.sharing.onDatabase() { // a second view would copy the whole database again
		p.noteScrub(data.Damage, nil)
		if !p.sharing.follows() {
			_, _ = p.store.Scrub(ctx) // so that the leader asks its peers for the damaged records
		}
	}
	if p.sharing.onDatabase() {
		return data, err
	}
	if err == nil {
		data.Close()
	}
	_ = p.scrub(ctx) // the next view meets the same error
	return source.View(ctx, want)
}

// The pauses between two looks at whether a scheduled backup is due.
const (
	backupSoon         = time.Second
	backupUsually      = time.Minute
	backupAfterFailure = 15 * time.Minute
)

// scheduledBackups returns the series of the whole backups that the node makes by itself.
func (p *parts) scheduledBackups() backup.Folder {
	c := p.config.Backup
	return backup.Folder{Dir: c.Dir, Name: cmp.Or(p.config.Domain, "node") + "-scheduled", Recipients: c.Recipients}
}

// openBackups writes the scheduled backups. It writes none while the store accepts no writes, because
// copies of a damaged or an empty store must not push the good ones out. A node that merely waits for its
// peers writes a series of its own.
func (p *parts) openBackups(context.Context) (view.Part, error) {
	if path, err := p.config.MasterKeyFile(); err == nil && p.accounts != nil {
		p.accountsKey, _ = masterkey.Read(path, false) // each backup reports a file that it cannot read
	}
	c := p.config.Backup
	pause := min(backupSoon, c.Every)
	var waited time.Duration
	step := func(ctx context.Context) (_ time.Duration, err error) {
		folder := p.scheduledBackups()
		if review := p.revoking.journal.Review(); review != nil && review.Since.IsZero() {
			folder = marked(folder, markRebuilt)
		}
		switch {
		case p.store.Ready() == nil:
			pause, err = min(backupUsually, c.Every), p.backUpIfDue(ctx, folder)
		case !p.waitsForPeers():
		case waited < backupUsually: // every start waits for a moment
			waited += pause
		default:
			pause, err = min(backupUsually, c.Every), p.backUpWaiting(ctx, folder)
		}
		return pause, err
	}
	return view.Part{Jobs: []view.Job{{
		Failure: "the scheduled backup failed", Level: slog.LevelError,
		Step: step, Delay: pause, Retry: min(backupAfterFailure, c.Every),
	}}}, nil
}

// A scheduled backup that lacks something has one of these marks in its name. Each mark has a
// rotation of its own, so that such backups never push a whole one out.
const (
	markDamaged    = "-damaged"    // it lacks a record
	markIncomplete = "-incomplete" // it has all records, but lacks settings or secrets
	markWaiting    = "-waiting"    // no peer has confirmed that it has the end of the log
	markRebuilt    = "-rebuilt"    // the node has lost its data, and has only what its peers have returned
)

// keptDamaged is how many scheduled backups with damage are kept.
const keptDamaged = 2

// marked returns the series of the backups with a mark. The empty mark gives the whole backups.
func marked(whole backup.Folder, mark string) backup.Folder {
	whole.Name += mark
	return whole
}

// backUpIfDue writes a backup unless there is a recent one. An incomplete backup counts only for as
// long as a new one would be incomplete too.
func (p *parts) backUpIfDue(ctx context.Context, folder backup.Folder) error {
	recent := func(mark string) bool {
		_, last := marked(folder, mark).List(p.now())
		p.recallBackup(last)
		return p.now().Sub(last) < p.config.Backup.Every
	}
	if recent("") || recent(markDamaged) {
		return nil
	}
	// A folder only seems to lack a recent backup while no file descriptor is free to list it.
	_, err := os.ReadDir(folder.Dir)
	isUnlisted := errors.Is(err, syscall.EMFILE) || errors.Is(err, syscall.ENFILE)
	if isUnlisted && p.now().Sub(p.lastBackup()) < p.config.Backup.Every {
		return nil
	}
	if recent(markIncomplete) {
		if _, incomplete := p.withSettings(nil); incomplete != nil {
			p.backupFault.Store(&incomplete) // the node may have restarted since that backup
			return incomplete
		}
	}
	err = p.saveScheduled(ctx, folder)
	p.backupFault.Store(&err)
	return err
}

// waitsForPeers reports whether the log is closed, although it has entries and is not known to lack any.
func (p *parts) waitsForPeers() bool {
	if p.key == nil || !errors.Is(p.store.Ready(), store.ErrNotConfirmed) {
		return false
	}
	own, _ := p.store.LogStatus(p.config.LogOrigin().String())
	return own.Size > 0 && p.store.Unheld() == nil && p.guard.Held() == nil && p.mayWrite() == nil
}

// backUpWaiting writes the backups of a node that waits for its peers. No peer may ever confirm its clock, so
// that series is pruned regardless.
func (p *parts) backUpWaiting(ctx context.Context, whole backup.Folder) error {
	if _, last := whole.List(p.now()); p.now().Sub(last) < p.config.Backup.Every {
		return nil
	}
	return p.backUpIfDue(ctx, marked(whole, markWaiting))
}

// saveScheduled writes a backup into the series that suits its data, and deletes old backups.
func (p *parts) saveScheduled(ctx context.Context, folder backup.Folder) error {
	began := p.now()
	data, err := p.viewForBackup(ctx, true)
	if err != nil {
		return err
	}
	defer data.Close()
	write, incomplete := p.withSettings(func(w io.Writer) error { return p.writeView(ctx, data, w) })
	series, keep := folder, p.config.Backup.Keep
	switch {
	case data.Damage.Lacks(), p.setAside() != nil: // an earlier backup may have what a salvaged file has lost
		series, keep = marked(folder, markDamaged), keptDamaged
	case incomplete != nil:
		series = marked(folder, markIncomplete)
	}
	mayPrune := func() bool { return p.clockInDoubt() == nil || strings.HasSuffix(folder.Name, markWaiting) }
	if mayPrune() {
		// A full disk has room only once the backup that this one replaces is gone. The last one always stays.
		_ = series.Prune(p.now(), max(1, keep-1)) // the pruning below reports what cannot be deleted
	}
	path, err := series.Save(began, write)
	if err != nil {
		return err
	}
	p.noteBackup(p.now())
	p.logger.Info("wrote a backup", "file", path)
	switch {
	case !mayPrune():
		return incomplete
	case series.Name != folder.Name:
		return errors.Join(incomplete, series.Prune(p.now(), keep))
	}
	return pruneAfterWhole(folder, p.now(), keep)
}

// pruneAfterWhole deletes old backups once a whole one has been written. Incomplete backups have all
// the data of their day, so each new whole backup replaces only one of them.
func pruneAfterWhole(whole backup.Folder, now time.Time, keep int) error {
	incomplete := marked(whole, markIncomplete)
	_, lastIncomplete := incomplete.List(now)
	all, _ := whole.List(now)
	older, _ := whole.List(lastIncomplete)
	newer := len(all) - len(older)
	return errors.Join(
		whole.Prune(now, keep),
		incomplete.Prune(now, max(0, keep-newer)),
		marked(whole, markDamaged).Prune(now, 0),
		marked(whole, markRebuilt).Prune(now, 0),
		marked(whole, markWaiting).Prune(now, 0),
		marked(whole, markWaiting+markDamaged).Prune(now, 0),
		marked(whole, markWaiting+markIncomplete).Prune(now, 0),
	)
}

// withSettings adds the settings and the secrets to a backup that is encrypted. The function that it
// returns is worth using even after an error, because the data matters more.
func (p *parts) withSettings(write func(io.Writer) error) (func(io.Writer) error, error) {
	if len(p.config.Backup.Recipients) == 0 {
		return write, nil
	}
	held := p.keysToRescue()
	if p.accounts != nil && !p.dataIsMissing() {
		held.Master = nil // the incomplete backup is how the node reports that the accounts' key is gone
	}
	secrets, err := p.config.PresentSecrets(held)
	write = secrets.Before(write)
	if err == nil {
		err = p.checkMasterKey()
	}
	if err != nil {
		return write, fmt.Errorf("%w: %w", recovery.ErrIncomplete, err)
	}
	return write, nil
}

// sealSecrets encrypts the settings and keys for backup.recipients. `mir backup` asks for them, because
// it cannot see the node's flags, pipes or variables. If some cannot be read, it returns the others
// along with the error.
func (p *parts) sealSecrets() ([]byte, error) {
	recipients, err := backup.ParseRecipients(p.config.Backup.Recipients)
	if recipients == nil {
		return nil, cmp.Or(err, errors.New("backup.recipients is not set"))
	}
	secrets, unread := p.config.PresentSecrets(p.keysToRescue())
	sealed, err := secrets.Seal(recipients)
	if err != nil {
		return nil, err
	}
	return sealed, cmp.Or(unread, p.checkMasterKey())
}

// checkMasterKey fails if the master key's file no longer has the key that decrypts the accounts. It
// ignores a missing file, because the operator may have moved the key and updated the settings.
func (p *parts) checkMasterKey() error {
	if p.accountsKey == nil {
		return p.accountsSealed
	}
	path, err := p.config.MasterKeyFile()
	if err != nil {
		return err
	}
	present, err := masterkey.Read(path, false)
	switch {
	case errors.Is(err, os.ErrNotExist):
		return nil
	case err != nil:
		return fmt.Errorf("%s: %w", path, err)
	case !present.Includes(p.accountsKey):
		return fmt.Errorf("%s no longer contains the master key of the accounts", path)
	}
	return nil
}
