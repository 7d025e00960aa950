package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"mirnode/backup"
	"mirnode/internal/wait"
	"mirnode/store/kv"
)

// Backup has the settings of scheduled backups.
type Backup struct {
	Dir        string
	Every      time.Duration
	Keep       int
	Recipients []string
}

func (c *Config) backupSettings() []Setting {
	return []Setting{
		path("backup.dir", "DIR", "where the node writes backups by itself; without it, it writes none", &c.Backup.Dir),
		duration("backup.every", "the time between two of them", &c.Backup.Every),
		number("backup.keep", "how many of them are kept", &c.Backup.Keep),
		list("backup.recipients", "KEY", "public keys of age (age1…), for which backups are encrypted",
			&c.Backup.Recipients),
	}
}

func (c *Config) checkBackup() error {
	if _, err := backup.ParseRecipients(c.Backup.Recipients); err != nil {
		return fmt.Errorf("backup.recipients: %w", err)
	}
	return nil
}

// BackupSource returns what a backup of the stopped node is made of. A key outside of data_dir is not in it.
func (c *Config) BackupSource() backup.Source {
	s := backup.Source{Dir: c.DataDir}
	if c.Domain != "" && c.NodeKey == "" {
		s.KeyPath = c.nodeKeyPath()
	}
	return s
}

// Expect returns what the node's data must fit.
func (c *Config) Expect() backup.Expect {
	return backup.Expect{Origin: c.origin(), KeyPath: c.nodeKeyPath()}
}

// checkRestored refuses to continue a restored log if nothing can tell where it ended.
func (c *Config) checkRestored() error {
	if c.Store.URL != "" {
		return nil
	}
	if err := backup.CheckFolder(c.DataDir); err != nil {
		return err
	}
	if backup.Interrupted(c.DataDir) {
		return errors.New("a restore was interrupted: run `mir restore` again")
	}
	log, _ := os.ReadFile(filepath.Join(c.DataDir, backup.RestoredFile))
	if c.Domain == "" || string(log) != c.origin().String() || c.HasSigned() || c.Origin.StartAlone ||
		len(c.Peers.Domains)+len(c.Peers.Addresses) > 0 {
		return nil
	}
	return fmt.Errorf("it was restored, and no peer can tell what the node signed after the backup. Set origin.epoch "+
		"to %d. Only if the node was stopped before the backup and never ran again: origin.start_alone",
		c.Origin.Epoch+1)
}

// lastBackupName is a file in the data folder, whose time is that of the last backup.
const lastBackupName = "last-backup"

func (n *Node) writeBackup(ctx context.Context, w io.Writer, withKey bool) error {
	if n.role != nil {
		return ErrInDatabase
	}
	if n.store.OtherKey() {
		return errors.New("the node has another key than its log, so a restore would refuse this backup")
	}
	s := n.config.BackupSource()
	s.Open = map[string]kv.DB{backup.LogFile: n.store.DB(), backup.AuditFile: n.audit.DB()}
	if n.feed != nil {
		s.Open[backup.FeedFile] = n.feed.DB()
	}
	if n.accounts != nil {
		s.Open[backup.AccountsFile] = n.accounts.DB()
	}
	if !withKey {
		s.KeyPath = ""
	}
	_, _ = n.audit.Publish(ctx) // so that all rows in the copy have their proof, if the log takes entries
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

// keepBackups writes the scheduled backups until ctx ends. It writes none while the store takes nothing: copies of a
// damaged or an empty one must not push the good ones out.
func (n *Node) keepBackups(ctx context.Context) {
	c := n.config.Backup
	folder := backup.Folder{Dir: c.Dir, Name: cmp.Or(n.config.Domain, "node") + "-scheduled", Recipients: c.Recipients}
	const soon, usual, afterFailure = time.Second, time.Minute, 15 * time.Minute
	for pause := soon; c.Dir != "" && wait.For(ctx, min(pause, c.Every)); {
		if n.store.Ready() != nil {
			continue
		}
		pause = usual
		if _, last := folder.List(n.now()); n.now().Sub(last) < c.Every {
			continue
		}
		path, err := folder.Save(n.now(), func(w io.Writer) error { return n.writeBackup(ctx, w, true) })
		if err == nil {
			n.logger.Info("wrote a backup", "file", path)
			err = folder.Prune(n.now(), c.Keep)
		}
		if n.backupFault.Store(&err); err != nil && ctx.Err() == nil {
			n.logger.Error("the scheduled backup failed", "error", err)
			pause = afterFailure
		}
	}
}
