package backup

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"mirnode/internal/base/atomicfile"
	"mirnode/store/kv"
	"mirnode/store/kv/postgres"
)

// copyFile is a DB that has, while a copy is unfinished, a bucket named by the digest of its source.
// Afterwards that of the source has the bucket moved: two places that go on with one log would fork it.
const copyFile, moved = "copy.db", "moved"

// place is a data folder, or a database.
type place struct {
	dir    string
	server *postgres.Server
	open   map[string]kv.DB
	// commits are those of the database before anything was read. A folder's files are locked instead.
	commits []byte

	// These describe the place that a [Move] leaves. untouched means that nothing has changed its data since the node
	// last ran there.
	hasData, untouched bool
}

// IsURL reports whether a place is a database, and not a folder.
func IsURL(where string) bool { return strings.ContainsAny(where, ":=@") && !exists(where) }

func (p *place) connect(where string, o CopyOptions) (err error) {
	if p.open = map[string]kv.DB{}; !IsURL(where) {
		p.dir = where
		return nil
	}
	options := postgres.Options{
		Synchronous: o.Synchronous, NeverPromoted: postgres.SplitNames(o.NeverPromoted), Existing: o.existing,
	}
	if p.server, err = postgres.Open(where, options); err != nil {
		return err
	}
	lease, err := p.server.Lease()
	if lease.Live {
		return kv.ErrLocked
	}
	if err == nil {
		p.commits, err = p.server.Commits()
	}
	return err
}

// db opens a DB by the name of its file. It returns nil for one that is missing or empty, unless create is set.
func (p *place) db(name string, create bool) (db kv.DB, err error) {
	switch file := filepath.Join(p.dir, name); {
	case p.open[name] != nil:
		db = p.open[name]
	case p.server != nil:
		db = p.server.DB(dbName(name), 0)
	case !create && !exists(file):
		return nil, nil
	default:
		if err = os.MkdirAll(filepath.Dir(file), 0o700); err == nil {
			db, err = kv.OpenBolt(file, time.Second)
		}
		if err != nil {
			return nil, err
		}
		if create {
			p.giveToOwner(name)
		}
	}
	p.open[name] = db
	if first, err := firstBucket(db); err != nil || first == nil && !create {
		return nil, err
	}
	return db, nil
}

// giveToOwner gives a file, and the folder that it is in, to the owner of the data folder. Only root can, and
// anybody else's files need no other owner. The node reports a file that it cannot open.
func (p *place) giveToOwner(name string) {
	root, err := os.OpenRoot(p.dir)
	if err != nil {
		return
	}
	defer root.Close() //nolint:errcheck // it is only read
	if info, err := root.Stat("."); err == nil {
		owner := info.Sys().(*syscall.Stat_t)
		_ = root.Lchown(filepath.Dir(name), int(owner.Uid), int(owner.Gid))
		_ = root.Lchown(name, int(owner.Uid), int(owner.Gid))
	}
}

func firstBucket(db kv.DB) (name []byte, err error) {
	err = db.View(func(tx kv.Tx) error {
		if paths := tx.Paths(); paths != nil {
			name = bytes.Clone(paths[0][0])
		}
		return nil
	})
	return name, err
}

func (p *place) close() {
	for _, db := range p.open {
		_ = db.Close() // all is committed
	}
	if p.server != nil {
		p.server.Close()
	}
}

// digest returns the SHA-256 of all keys and values; nil if there are none.
func (p *place) digest(ctx context.Context) (sum []byte, _ error) {
	h := sha256.New()
	for _, name := range databases {
		db, err := p.db(name, false)
		if db != nil {
			fmt.Fprintln(h, name)
			err, sum = kv.Dump(ctx, db, h), h.Sum(nil)
		}
		if err != nil {
			return nil, err
		}
	}
	return sum, nil
}

// ErrNotCurrent means that no node may start from this data.
var ErrNotCurrent = errors.New("a node cannot start from this data")

// notCurrent returns what a mark means for a start; nil if there is none.
func notCurrent(mark []byte, err error) error {
	switch {
	case mark == nil:
		return err
	case string(mark) == moved:
		return fmt.Errorf("%w: a copy or a restore has moved it away. Use that command's target instead", ErrNotCurrent)
	case string(mark) == restoring:
		return fmt.Errorf("%w: `mir restore` has not finished writing it. Run that command again", ErrNotCurrent)
	}
	return fmt.Errorf("%w: `mir store copy` has not finished writing it. Run that command again", ErrNotCurrent)
}

// CheckFolder returns ErrNotCurrent if a data folder is the source or the unfinished target of a copy.
func CheckFolder(dir string) error {
	if !exists(filepath.Join(dir, copyFile)) {
		return nil
	}
	folder := place{dir: dir, open: map[string]kv.DB{}}
	defer folder.close()
	mark, err := folder.mark()
	if err != nil && !errors.Is(err, kv.ErrLocked) {
		return err
	}
	return notCurrent(append([]byte{}, mark...), nil) // also if it is empty, or a running copy has locked it
}

// WasMoved reports whether a copy or a restore has moved the node away from a data folder.
func WasMoved(dir string) bool {
	folder := place{dir: dir, open: map[string]kv.DB{}}
	defer folder.close()
	mark, _ := folder.mark() // a start reports a mark that cannot be read
	return string(mark) == moved
}

// CheckCurrent is CheckFolder for a database.
func CheckCurrent(server *postgres.Server) error {
	return notCurrent(firstBucket(server.DB("copy", 0)))
}

// CheckCopied refuses an empty database while the data folder has a log: the node would begin that log again.
func CheckCopied(server *postgres.Server, dir string) error {
	if !exists(filepath.Join(dir, LogFile)) {
		return nil
	}
	first, err := firstBucket(server.DB("log", 0))
	switch {
	case first != nil || err != nil:
		return err
	case exists(filepath.Join(dir, RestoredFile)):
		return errors.New("the database is empty, but data_dir has a restored backup: restore that into the " +
			"database with `mir restore --to`, or remove store.url")
	}
	return errors.New(
		"the database is empty, but data_dir has a log: move the log to the database with `mir store copy`")
}

// CopyOptions are the operator's word for what Copy cannot find out.
type CopyOptions struct {
	// Synchronous is that of [postgres.Options].
	Synchronous bool
	// NeverPromoted is that of [postgres.Options], separated by commas.
	NeverPromoted string
	// Again allows a source that was copied before: no node has run on that copy, and none will.
	Again bool
	// Expect names the node whose data [AcceptLoss] may open, or is nil for any. Copy does not use it.
	Expect *Expect

	existing bool // see [postgres.Options]
}

// ErrMoved means that the source was copied to another place before, where its log may have gone on.
var ErrMoved = errors.New("the source was copied before, and a second copy could fork its log")

// ErrReadOnly means that the source takes no writes, so a copy could not keep a node from going on with it.
var ErrReadOnly = errors.New("the source database is read-only, so the copy could not retire it")

// Copy copies a stopped node's data to an empty place, or continues doing so. Each is a data folder or the URL of a
// database. It compares both, and returns their digest. The index and the keys are left out. The error is kv.ErrLocked
// if a node runs on either.
func Copy(ctx context.Context, source, target string, o CopyOptions) ([]byte, error) {
	var from, to place
	defer from.close()
	defer to.close()
	err := from.connect(source, o)
	if postgres.IsReadOnly(err) {
		return nil, ErrReadOnly
	}
	if err := errors.Join(err, to.connect(target, o)); err != nil {
		return nil, err
	}
	if to.server != nil && to.server.Unsafe() != nil {
		return nil, to.server.Diagnose()
	}
	wasMoved, err := from.checkSource()
	if err != nil {
		return nil, fmt.Errorf("the source: %w", err)
	}
	sum, err := from.digest(ctx)
	if sum == nil {
		return nil, cmp.Or(err, errors.New(
			"the source has no data: name the node's data_dir, or its store.url. Are --from and --to swapped?"))
	}
	if err := to.begin(ctx, sum, !wasMoved || o.Again); err != nil {
		return nil, err
	}
	for _, name := range databases {
		if err := copyOne(ctx, &from, &to, name); err != nil {
			return nil, err
		}
	}
	if copied, err := to.digest(ctx); !bytes.Equal(copied, sum) {
		return nil, cmp.Or(err, errors.New("the copy differs from its source, perhaps because a node was started. "+
			"Copy again to an empty folder or database"))
	}
	if err := from.retire(); err != nil {
		return nil, fmt.Errorf("retiring the source: %w", err)
	}
	if to.server != nil {
		if err := from.noteCopied(time.Now()); err != nil {
			return nil, fmt.Errorf("marking the source as copied: %w", err)
		}
		return sum, to.server.DB("copy", 0).Clear()
	}
	if err := atomicfile.SyncDir(filepath.Join(to.dir, filepath.Dir(LogFile))); err != nil {
		return nil, err
	}
	return sum, cmp.Or(os.Remove(filepath.Join(to.dir, copyFile)), atomicfile.SyncDir(to.dir))
}

func copyOne(ctx context.Context, from, to *place, name string) error {
	source, err := from.db(name, false)
	if source == nil {
		return err
	}
	target, err := to.db(name, true)
	if err != nil {
		return err
	}
	return kv.Copy(ctx, source, target)
}

// checkSource refuses data that no node may go on with as it is, since its copy would lack the mark of that.
func (p *place) checkSource() (wasMoved bool, _ error) {
	switch mark, err := p.mark(); {
	case err != nil:
		return false, err
	case mark != nil && string(mark) != moved:
		return false, errors.New("it is the unfinished target of a copy: are --from and --to swapped?")
	case p.server == nil && Interrupted(p.dir):
		return false, errors.New("a restore was interrupted: run `mir restore` again")
	case Marks{p.dir, p.server}.Has(RestoredFile):
		return false, errors.New("it was restored, and may lack the end of its log: run the node until it is ready")
	default:
		return mark != nil, nil
	}
}

// retire keeps every node from going on with the source.
func (p *place) retire() error {
	if p.server != nil {
		if err := p.server.Retire(p.commits); errors.Is(err, postgres.ErrWritten) {
			return fmt.Errorf("%w: stop all processes of the node, and copy to an empty folder or database", err)
		} else if err != nil {
			return err
		}
	}
	return p.setMark([]byte(moved))
}

// begin marks the target, which must be a copy of the same source, or else empty if a new copy is allowed.
func (p *place) begin(ctx context.Context, sum []byte, allowNew bool) error {
	if allowNew {
		if err := p.reclaim(); err != nil {
			return err
		}
	}
	mark, err := p.mark()
	has := mark
	if err == nil && (mark == nil || !allowNew && bytes.Equal(mark, sum)) { // only a whole copy has retired the source
		has, err = p.digest(ctx)
	}
	switch {
	case err != nil:
		return err
	case !allowNew && (has == nil || bytes.Equal(mark, sum) && !bytes.Equal(has, sum)):
		return ErrMoved
	case has == nil || bytes.Equal(has, sum):
		return p.setMark(sum)
	}
	return p.occupied(mark)
}

// occupied says what a target has that is not empty, and whether it is safe to remove.
func (p *place) occupied(mark []byte) error {
	other, remove := "name an empty folder", "remove the folder, but keep its keys"
	if p.server != nil {
		other = "name another schema with search_path=NAME"
		// The schema may have other people's tables too.
		remove = fmt.Sprintf("remove the node's tables with DROP TABLE %[1]s.keys, %[1]s.locks, %[1]s.lease, "+
			"%[1]s.version", p.server.Schema())
	}
	const refused = "the target has %s, which will not be overwritten: %s"
	switch {
	case mark == nil:
		return fmt.Errorf(refused, "other data, or the result of an earlier copy or restore", other)
	case string(mark) == moved:
		return fmt.Errorf(refused, "data that an earlier copy moved away", other+", or "+remove)
	}
	return fmt.Errorf(refused, "an unfinished copy of other or older data, on which no node has run", remove)
}

func (p *place) mark() ([]byte, error) {
	db, err := p.db(copyFile, false)
	if db == nil {
		return nil, err
	}
	return firstBucket(db)
}

func (p *place) setMark(name []byte) error {
	mark, err := p.db(copyFile, true)
	if err != nil {
		return err
	}
	return mark.Update(func(tx kv.Tx) error {
		_, err := tx.CreateBucket(name)
		return err
	})
}
