package node

import (
	"cmp"
	"context"
	"errors"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"time"

	"mirnode/backup"
	"mirnode/internal/view"
	"mirnode/store/kv"
)

// lastBackupName is a file in the data folder, whose time is that of the last backup.
const lastBackupName = "last-backup"

func (p *parts) writeBackup(ctx context.Context, w io.Writer, withKey bool) error {
	if p.sharing.onDatabase() {
		return ErrInDatabase
	}
	if p.store.OtherKey() {
		return errors.New("the node's key is not the one that signed its log, so a restore would refuse this backup")
	}
	s := p.config.BackupSource()
	s.Open = map[string]kv.DB{backup.LogFile: p.store.DB(), backup.AuditFile: p.audit.DB()}
	if p.feed != nil {
		s.Open[backup.FeedFile] = p.feed.DB()
	}
	if p.accounts != nil {
		s.Open[backup.AccountsFile] = p.accounts.DB()
	}
	if !withKey {
		s.KeyPath = ""
	}
	_, _ = p.audit.Publish(ctx) // so that all rows in the copy have their proof, if the log takes entries
	err := s.Write(untilDone{ctx, w})
	if err == nil {
		_ = os.WriteFile(filepath.Join(s.Dir, lastBackupName), nil, 0o600) // a full disk can still be backed up
	}
	return err
}

// untilDone keeps a backup from holding up the node's stop.
type untilDone struct {
	ctx context.Context
	w   io.Writer
}

func (u untilDone) Write(p []byte) (int, error) {
	if err := u.ctx.Err(); err != nil {
		return 0, err
	}
	return u.w.Write(p)
}

// The pauses between two looks at whether a scheduled backup is due.
const (
	backupSoon         = time.Second
	backupUsually      = time.Minute
	backupAfterFailure = 15 * time.Minute
)

// openBackups writes the scheduled backups. It writes none while the store accepts no writes, because
// copies of a damaged or an empty store must not push the good ones out.
func (p *parts) openBackups(context.Context) (view.Part, error) {
	c := p.config.Backup
	folder := backup.Folder{Dir: c.Dir, Name: cmp.Or(p.config.Domain, "node") + "-scheduled", Recipients: c.Recipients}
	pause := min(backupSoon, c.Every)
	step := func(ctx context.Context) (_ time.Duration, err error) {
		if p.store.Ready() == nil {
			pause, err = min(backupUsually, c.Every), p.backUpIfDue(ctx, folder)
		}
		return pause, err
	}
	return view.Part{Jobs: []view.Job{{
		Failure: "the scheduled backup failed", Level: slog.LevelError,
		Step: step, Delay: pause, Retry: min(backupAfterFailure, c.Every),
	}}}, nil
}

func (p *parts) backUpIfDue(ctx context.Context, folder backup.Folder) error {
	c := p.config.Backup
	if _, last := folder.List(p.now()); p.now().Sub(last) < c.Every {
		return nil
	}
	path, err := folder.Save(p.now(), func(w io.Writer) error { return p.writeBackup(ctx, w, true) })
	if err == nil {
		p.logger.Info("wrote a backup", "file", path)
		err = folder.Prune(p.now(), c.Keep)
	}
	p.backupFault.Store(&err)
	return err
}
