package backup

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"time"

	"mirnode/internal/base/disk"
	"mirnode/internal/base/progress"
	"mirnode/store/kv"
	"mirnode/store/kv/postgres"
)

// ErrNoData means that a database has no node's data.
var ErrNoData = errors.New("the database has no data to back up: check store.url")

// Database is PostgreSQL as the source of backups. A [View] of it is a copy in scratch files, so it holds no
// snapshot while it is checked and written. Only one view is open at a time, which bounds the disk that they use.
type Database struct {
	// OpenReader connects with [postgres.Options.Existing]. A backup uses it if the database has become read-only, so
	// that the node's own server refuses it. It may be nil.
	OpenReader func() (*postgres.Server, error)

	server *postgres.Server
	turn   chan struct{} // has a value while a view is open
}

// NewDatabase returns the source for a server, which the caller closes.
func NewDatabase(server *postgres.Server) *Database {
	return &Database{server: server, turn: make(chan struct{}, 1)}
}

// dbName returns what a database calls the DB of a file.
func dbName(file string) string { return strings.TrimSuffix(filepath.Base(file), ".db") }

// copyDatabase copies one moment of the source's database into scratch files, and returns them by their names. A DB
// without data gets none.
func (v *View) copyDatabase(ctx context.Context) (map[string]kv.DB, error) {
	d := v.source.Database
	if err := d.awaitTurn(ctx); err != nil {
		return nil, err
	}
	v.release = append(v.release, func() { <-d.turn })
	server := d.server
	err := CheckCurrent(server)
	if postgres.IsReadOnly(err) && d.OpenReader != nil {
		if server, err = d.OpenReader(); err != nil {
			return nil, err
		}
		defer server.Close()
		err = CheckCurrent(server)
	}
	if err != nil {
		return nil, err
	}
	var names []string
	files, copies := map[string]string{}, map[string]kv.DB{}
	for _, file := range databases {
		names, files[dbName(file)] = append(names, dbName(file)), file
	}
	err = server.Snapshot(ctx, names, func(name string, view kv.Tx) error {
		if view.Paths() == nil {
			return nil
		}
		scratch, err := kv.OpenScratch(v.source.Dir, files[name])
		if err != nil {
			return fmt.Errorf("a backup of a database needs a temporary file: %w", err)
		}
		v.release = append(v.release, func() { _ = scratch.Close() }) // nothing is kept
		copies[files[name]] = scratch
		return kv.CopyView(ctx, view, sparing{scratch, v.source.Dir})
	})
	if err == nil && copies[LogFile] == nil {
		return nil, ErrNoData
	}
	return copies, err
}

// awaitTurn waits until no other view is open. That wait counts as progress, however long the other backup takes.
func (d *Database) awaitTurn(ctx context.Context) error {
	for {
		select {
		case d.turn <- struct{}{}:
			return nil
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(time.Second):
			progress.Begin(ctx, "waiting for another backup", 0)
		}
	}
}

// sparing is a DB that takes no more writes once the disk of a folder is almost full.
type sparing struct {
	kv.DB
	dir string
}

// Update implements [kv.DB].
func (s sparing) Update(write func(kv.Tx) error) error {
	if !disk.HasRoom(s.dir, 0) {
		return fmt.Errorf("the disk of data_dir, %s, has no room for a temporary copy of the database: free as much "+
			"space as the database takes, or enlarge the disk", s.dir)
	}
	return s.DB.Update(write)
}
