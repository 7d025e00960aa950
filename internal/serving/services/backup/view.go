package backup

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"time"

	"mirnode/internal/base/atomicfile"
	"mirnode/internal/base/pemfile"
	"mirnode/internal/format/damage"
	"mirnode/store"
	"mirnode/store/kv"
)

// View is one moment of a node's data, which a restore would accept. The files of a running node cannot
// reuse their pages while it is open, so write or close it soon. It is for one goroutine.
type View struct {
	// Damage is what is damaged in the data. A node can run with it.
	Damage damage.Report

	source  Source
	files   map[string]kv.Snapshot
	release []func()
}

// View reads all of the data, and checks it as a restore would, except for want.Receipts. It changes
// nothing. The error is kv.ErrLocked if another process has the databases open.
func (s Source) View(ctx context.Context, want Expect) (*View, error) {
	v := &View{source: s, files: make(map[string]kv.Snapshot)}
	if err := v.open(ctx); err != nil {
		v.Close()
		return nil, err
	}
	if err := v.check(ctx, want); err != nil {
		v.Close()
		return nil, fmt.Errorf("a restore would refuse this data: %w", err)
	}
	return v, nil
}

func (v *View) open(ctx context.Context) (err error) {
	if v.source.KeyPath != "" {
		key, err := v.source.readKey()
		if err != nil {
			return err
		}
		v.files[KeyFile] = bytes.NewReader(key)
	}
	open := v.source.Open
	if v.source.Database != nil {
		if open, err = v.copyDatabase(ctx); err != nil {
			return err
		}
	}
	for _, name := range databases {
		if err := sortOut(&v.Damage.Files, name, v.openDatabase(name, open[name])); err != nil {
			return err
		}
	}
	return nil
}

func (s Source) readKey() ([]byte, error) {
	if s.Key != nil {
		return pemfile.EncodeKey(s.Key)
	}
	return os.ReadFile(s.KeyPath)
}

// openDatabase begins a view of db. If that is nil, it opens the file in the source's folder.
func (v *View) openDatabase(name string, db kv.DB) error {
	if db == nil && v.source.Database != nil { // the folder may still have files from before the move
		return nil
	}
	if db == nil {
		bolt, err := openIfThere(v.source.Dir, name)
		if bolt == nil {
			return err
		}
		v.release = append(v.release, func() { _ = bolt.Close() }) // it is only read
		db = bolt
	}
	return db.Begin(func(tx kv.Tx) error {
		v.release = append(v.release, func() { db.End(tx) })
		v.files[name] = tx.(kv.Snapshot)
		return nil
	})
}

func (v *View) check(ctx context.Context, want Expect) (err error) {
	for _, name := range besideLog {
		if file, there := v.files[name].(interface{ CheckPages(context.Context) error }); there {
			if err := sortOut(&v.Damage.Files, name, file.CheckPages(ctx)); err != nil {
				return err
			}
		}
	}
	found, logs, err := store.Inspect(ctx, v.files[LogFile].(kv.Tx))
	if err != nil {
		return err
	}
	found.Files = v.Damage.Files
	v.Damage = found
	if err := want.checkOwner(logs); err != nil {
		return err
	}
	_, err = want.ownLog(logs)
	return err
}

// Close ends the view. A second call does nothing.
func (v *View) Close() {
	for _, release := range slices.Backward(v.release) {
		release()
	}
	v.release = nil
}

const (
	// A destination that reads straight from a view has this long, and a second for each directRate bytes.
	directPatience = 10 * time.Minute
	directRate     = 5 << 20
)

var errSlow = errors.New("the destination is too slow, and the node's disk has no room to keep the backup meanwhile")

// Write writes the backup, and closes the view. free is the number of free bytes in the data folder. If
// the data fits there twice, the backup waits in a temporary file, so w may be as slow as it likes.
// Otherwise the backup of a running node fails after ten minutes and a second for each 5 MiB.
func (v *View) Write(ctx context.Context, w io.Writer, free uint64) error {
	defer v.Close()
	w = untilDone{ctx, w}
	if v.Damage.Lines() == nil { // otherwise a free page may have the only good copy of something
		for name, file := range v.files {
			v.files[name] = kv.WithoutFreePages(file)
		}
	}
	if len(v.source.Open) == 0 { // nobody writes, so the view costs nothing
		return pack(ctx, w, v.files)
	}
	size := sizeOf(v.files)
	if free/2 > uint64(size) {
		if spool, err := os.CreateTemp(v.source.Dir, atomicfile.Unfinished); err == nil {
			return errors.Join(v.writeThrough(ctx, spool, w), spool.Close())
		}
	}
	return v.writeWithin(ctx, directPatience+time.Duration(size/directRate)*time.Second, w)
}

func (v *View) writeThrough(ctx context.Context, spool *os.File, w io.Writer) error {
	if err := os.Remove(spool.Name()); err != nil { // so that a crash leaves nothing
		return err
	}
	if err := pack(ctx, untilDone{ctx, spool}, v.files); err != nil {
		return err
	}
	v.Close()
	if _, err := spool.Seek(0, io.SeekStart); err != nil {
		return err
	}
	_, err := io.Copy(w, spool)
	return err
}

// writeWithin closes the view when the time is up, even if w hangs.
func (v *View) writeWithin(ctx context.Context, limit time.Duration, w io.Writer) error {
	out, in := io.Pipe()
	defer time.AfterFunc(limit, func() { in.CloseWithError(errSlow) }).Stop()
	closed := make(chan struct{})
	go func() {
		defer close(closed)
		defer v.Close()
		in.CloseWithError(pack(ctx, in, v.files))
	}()
	_, err := io.Copy(w, out)
	_ = out.CloseWithError(err) // closing a pipe cannot fail
	<-closed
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
