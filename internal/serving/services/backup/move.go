package backup

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"mirnode/internal/base/atomicfile"
	"mirnode/internal/serving/moderation/restore"
	"mirnode/store"
	"mirnode/store/kv"
	"mirnode/store/kv/postgres"
)

// restoring is the mark of a database while a restore fills it.
const restoring = "restoring"

// ErrReplaced means that the node's old data was retired before, so its successor may be running.
var ErrReplaced = errors.New("an earlier restore or copy has moved the node away from this data")

// ErrOldUnread means that the restore cannot read the old database, although nothing shows that it is gone.
var ErrOldUnread = errors.New("the old database cannot be read, so the node may still be running on it")

// Move describes a restore that moves a node to another place. At least one of the two is a database.
type Move struct {
	// From is where the node ran, and To is where it will run. Each is the URL of a database, or DataDir.
	From, To string
	DataDir  string // it also has the unpacked backup on its way into a database
	// Revocations is the path of this machine's file of revocations, which may be missing.
	Revocations string
	Options     CopyOptions // of them, Again and Expect are not used
}

// Moved is the result of a [Move].
type Moved struct {
	Report Report
	// Replaced is the folder with what a data folder had before, or "".
	Replaced string
	// Review is what the node will conclude when it starts.
	Review restore.Review
	// Retired means that the old place had data, on which no node can run any more.
	Retired bool
	// Gone shows that nothing answers at the old database's address, or that it is missing or damaged. It may be nil.
	Gone error
	// Unretired is why the old database, which was read, could not be retired, or nil.
	Unretired error
	// NodeKey is the file of the node's key, if the backup has it among its data. No database stores it.
	NodeKey []byte
}

// Restore checks a backup, and puts it into an empty database or a data folder. If the old place can be reached, the
// restored data inherits its revocations and the end of its log, and it is retired. After an interruption, no node
// starts from a database that was being filled, and the call can be repeated. Errors: kv.ErrLocked if a node runs
// on either place, ErrReplaced, ErrOldUnread, and those of [Restore].
func (m Move) Restore(ctx context.Context, archive io.Reader, want Expect) (done Moved, err error) {
	var from, to place
	defer from.close()
	defer to.close()
	resumes, err := to.openTarget(m.To, m.Options)
	if err != nil {
		return done, err
	}
	done.Gone, err = from.openOld(m.From, m.Options)
	if err != nil && (!resumes || !errors.Is(err, ErrReplaced)) {
		return done, err
	}
	dir := to.dir
	if to.server != nil {
		dir = filepath.Join(m.DataDir, stagingDir)
		if err := os.RemoveAll(dir); err != nil {
			return done, err
		}
		defer os.RemoveAll(dir) //nolint:errcheck // the next restore tries again
	}
	if done.Report, done.Replaced, err = Restore(ctx, archive, dir, want); err != nil {
		return done, err
	}
	knowsEnd, err := from.handOver(ctx, dir, want)
	if err == nil && knowsEnd {
		err = atomicfile.WriteFile(filepath.Join(dir, RestoredFile), nil, 0o600)
	} else if err == nil && IsURL(m.From) {
		err = atomicfile.WriteFile(filepath.Join(dir, RestoredFile), []byte(done.Report.Origin+FromDatabase), 0o600)
	}
	if err != nil {
		return done, err
	}
	if done.Review, err = restore.Folder(dir).Forecast(m.Revocations); err != nil {
		return done, err
	}
	if to.server != nil {
		done.NodeKey, _ = os.ReadFile(filepath.Join(dir, KeyFile)) // most backups have none there
		if err := to.fill(ctx, dir); err != nil {
			return done, err
		}
	}
	if from.hasData {
		switch err := from.retire(); {
		case errors.Is(err, kv.ErrUnavailable): // as when it is read-only, which may be the reason for the restore
			done.Unretired = err
		case err != nil:
			return done, fmt.Errorf("retiring the old data: %w", err)
		default:
			done.Retired = true
		}
	}
	if to.server != nil {
		err = to.server.DB(dbName(copyFile), 0).Clear()
	}
	return done, err
}

// openTarget refuses a database with any data but that of an unfinished restore, and reports whether it has that.
func (p *place) openTarget(where string, o CopyOptions) (resumes bool, _ error) {
	if err := p.connect(where, o); err != nil || p.server == nil {
		return false, err
	}
	if p.server.Unsafe() != nil {
		return false, p.server.Diagnose()
	}
	mark, err := p.mark()
	if err != nil || string(mark) == restoring {
		return err == nil, err
	}
	hasData, err := p.holdsData()
	if hasData || mark != nil {
		return false, p.occupied(mark)
	}
	return false, err
}

func (p *place) holdsData() (bool, error) {
	for _, name := range databases {
		if db, err := p.db(name, false); db != nil || err != nil {
			return db != nil, err
		}
	}
	return false, nil
}

// openOld opens the place where the node ran, and sets hasData if there is something to retire. A database that is
// gone is no error, since that may be the reason for the restore.
func (p *place) openOld(where string, o CopyOptions) (gone, _ error) {
	o.existing = true
	err := p.connect(where, o)
	if err == nil {
		err = p.examineOld()
	}
	switch {
	case err == nil, errors.Is(err, postgres.ErrNoSchema):
		return nil, nil
	case errors.Is(err, kv.ErrLocked), errors.Is(err, ErrReplaced), !IsURL(where):
		return nil, err
	case postgres.IsGone(err), isDamage(err):
		return err, nil
	}
	return nil, fmt.Errorf("%w: %w", ErrOldUnread, err)
}

func (p *place) examineOld() error {
	if p.server != nil {
		p.untouched, _ = p.server.CheckMark(0)
	} else {
		p.untouched = restore.Folder(p.dir).Untouched()
	}
	mark, err := p.mark()
	if err != nil || mark != nil && string(mark) != moved { // no node has run on an unfinished copy or restore
		return err
	}
	if p.hasData, err = p.holdsData(); isDamage(err) || postgres.IsGone(err) {
		p.hasData, err = true, nil
	}
	if err == nil && mark != nil {
		return ErrReplaced
	}
	return err
}

// handOver gives the restored data in a folder what the old place knows about the time after the backup. Whatever
// is damaged there stays unknown. It reports whether the old place knows where the log ended.
func (p *place) handOver(ctx context.Context, dir string, want Expect) (knowsEnd bool, _ error) {
	var failure error
	note := func(err error) {
		if errors.Is(err, kv.ErrUnavailable) && !postgres.IsGone(err) {
			failure = fmt.Errorf("%w: %w", ErrOldUnread, err)
		}
	}
	var log kv.DB
	var inherited []byte
	if p.hasData {
		db, err := p.db(LogFile, false)
		note(err)
		if db != nil {
			log = watched{db, note}
		}
		inherited, err = Marks{p.dir, p.server}.Read(restore.ReplacedFile)
		note(err)
	}
	if err := restore.Folder(dir).Inherit(log, inherited, p.untouched); err != nil || log == nil {
		return false, cmp.Or(err, failure)
	}
	found, err := store.InheritSigned(ctx, filepath.Join(dir, filepath.Dir(LogFile)), log, want.Origin.String())
	return found && p.untouched, cmp.Or(err, failure)
}

// watched is a DB that reports the errors of its views, for callers that take every error for damage.
type watched struct {
	kv.DB
	note func(error)
}

// View implements [kv.DB].
func (w watched) View(read func(kv.Tx) error) error {
	err := w.DB.View(read)
	w.note(err)
	return err
}

// fill copies the restored data in a folder into a database, along with the marks of the restore.
func (p *place) fill(ctx context.Context, dir string) error {
	folder := place{dir: dir, open: map[string]kv.DB{}}
	defer folder.close()
	if err := p.setMark([]byte(restoring)); err != nil {
		return err
	}
	for _, name := range databases {
		if err := p.server.DB(dbName(name), 0).Clear(); err != nil { // of an earlier attempt
			return err
		}
		if err := copyOne(ctx, &folder, p, name); err != nil {
			return err
		}
	}
	for _, name := range restoreMarks {
		content, err := Marks{Dir: dir}.Read(name)
		if err == nil {
			err = p.server.SetNote(name, content)
		}
		if err != nil {
			return err
		}
	}
	want, err := folder.digest(ctx)
	if err != nil {
		return err
	}
	has, err := p.digest(ctx)
	if err == nil && !bytes.Equal(has, want) {
		return errors.New("the database differs from the backup, perhaps because two restores ran at once: try again")
	}
	return err
}
