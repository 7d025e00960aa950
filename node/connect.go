package node

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"strconv"
	"syscall"

	"github.com/gofrs/flock"

	"mirnode/internal/base/textfile"
	"mirnode/internal/serving/services/backup"
	"mirnode/node/internal/lease"
	"mirnode/node/internal/server"
	"mirnode/node/internal/settings"
	"mirnode/protocol"
	"mirnode/store/kv/postgres"
)

// connect checks that a process may use the database and its data folder, and returns the process
// in the state opening. After an error, nothing is left open.
func connect(e environment) (*process, error) {
	c := e.config
	key, err := c.OpenNodeKey(e.logger)
	if err != nil {
		return nil, err
	}
	relay, err := server.NewRelay(key, e.logger)
	if err != nil {
		return nil, err
	}
	e.logger.Info("connecting to the database") // it may wait for a standby
	db, err := openDatabase(c, e.logger)
	if err != nil {
		return nil, fmt.Errorf("store.url: %w", err)
	}
	folder, err := lockFolder(c.DataDir)
	if err != nil {
		db.Close()
		return nil, fmt.Errorf("data_dir: %w", err)
	}
	host, _ := os.Hostname()
	dir, _ := filepath.Abs(c.DataDir)
	p := &process{environment: e, name: host + ":" + dir, db: db, folder: folder, relay: relay}
	p.backups = backup.NewDatabase(db)
	p.backups.OpenReader = func() (*postgres.Server, error) {
		return postgres.Open(c.Store.URL, postgres.Options{Existing: true})
	}
	p.lease = lease.NewKeeper(db, p, lease.Options{
		Name: p.name, Lock: lockName(folder), Shared: sharedSettings(c, key), Now: c.Now,
	})
	p.streams, p.endStreams = context.WithCancel(context.Background())
	return p, nil
}

// openDatabase connects to store.url, and refuses a database on which the log could fork.
func openDatabase(c settings.Effective, logger *slog.Logger) (*postgres.Server, error) {
	db, err := postgres.Open(c.Store.URL, postgres.Options{
		Synchronous:   c.Store.Synchronous,
		NeverPromoted: postgres.SplitNames(c.Store.NeverPromoted),
		SameLog:       func(h postgres.Holder) bool { return lease.LogOf(h) == c.LogOrigin().String() },
		Logger:        logger,
	})
	if err != nil {
		return nil, err
	}
	if err := checkDatabase(db, c); err != nil {
		db.Close()
		return nil, err
	}
	return db, nil
}

func checkDatabase(db *postgres.Server, c settings.Effective) error {
	if err := db.Diagnose(); err != nil {
		return err
	}
	if err := backup.CheckCurrent(db); err != nil {
		return err
	}
	if err := backup.CheckCopied(db, c.DataDir); err != nil {
		return err
	}
	return c.CheckRestoredLog(backup.Marks{Server: db})
}

// lockFolder keeps a second process out of a data folder. The two would have the same name in the
// lease, and the same file of signed checkpoints. On a file system without locks, the folder counts
// as not in use.
func lockFolder(dir string) (*flock.Flock, error) {
	lock := flock.New(dir, flock.SetFlag(os.O_RDONLY))
	locked, err := lock.TryLock()
	if err == nil && !locked {
		return nil, errors.New("another process is using it: give each process its own")
	}
	// EISDIR means that locking failed, and that flock then tried to open the folder for writing.
	if _, unopened := errors.AsType[*fs.PathError](err); unopened && !errors.Is(err, syscall.EISDIR) {
		return nil, err
	}
	return lock, nil
}

// lockName identifies the lock on a folder among all machines, which a host name and a path do not. It
// returns "" on a system that has no ID for its running kernel.
func lockName(folder *flock.Flock) string {
	kernel, err := os.ReadFile("/proc/sys/kernel/random/boot_id")
	if err != nil {
		return ""
	}
	info, err := folder.Stat()
	if err != nil {
		return ""
	}
	stat := info.Sys().(*syscall.Stat_t)
	return fmt.Sprintf("%s %d %d", bytes.TrimSpace(kernel), stat.Dev, stat.Ino)
}

// sharedSettings returns the settings in which the processes must not differ. The keys are
// abbreviated in a way that must not change, because processes of other releases compare them too.
func sharedSettings(c settings.Effective, nodeKey ed25519.PrivateKey) postgres.Shared {
	master, _ := textfile.Read(c.Accounts.KeyFile, textfile.MaxSmall) // it was validated
	submission := c.Submission
	if c.Inspect { // as the leader of a live database, a copy for inspection would close the log for all
		submission = "none (--inspect)"
	}
	return postgres.Shared{
		Log:         c.LogOrigin().String(),
		NodeKey:     fmt.Sprintf("%.16s", protocol.Fingerprint(nodeKey.Public().(ed25519.PublicKey))),
		MasterKey:   fmt.Sprintf("%.4x", sha256.Sum256(bytes.Join(bytes.Fields(master), nil))),
		Submission:  submission,
		MergeClaims: strconv.Itoa(c.Store.MergeClaims),
	}
}
