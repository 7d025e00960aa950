package store

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"time"

	"mirnode/protocol"
	"mirnode/store/internal/boltfile"
	"mirnode/store/internal/dbfile"
	"mirnode/store/internal/envelope"
	"mirnode/store/internal/logdb"
	"mirnode/store/internal/logtree"
	"mirnode/store/kv"
)

// deriveBatch is how many records or keys one transaction of derive handles.
const deriveBatch = 10_000

// repair checks the state and the terms of declarations at the start, before anything relies on them,
// and repairs what it can. It also derives the codes again if an earlier run has found them damaged.
// Every step can be repeated after a crash.
func (s *Store) repair() error {
	if err := s.repairEnds(); err != nil {
		return err
	}
	var spaces []logdb.Space
	var underived bool
	look := func(tx kv.Tx) (err error) {
		underived = tx.Bucket(dbfile.MetaBucket).Get(logdb.DeriveKey) != nil
		if s.options.Shared != nil && s.options.acceptLoss == nil { // a failover must not wait for these reads
			return nil
		}
		underived = underived || !logdb.TermsWhole(tx)
		spaces, err = s.db.DamagedSpaces(tx)
		return err
	}
	if err := s.db.Read(look); err != nil || s.options.follower() || !underived && len(spaces) == 0 {
		return err
	}
	if err := salvageLog(s.db, false); err != nil {
		return err
	}
	if err := s.db.Read(look); err != nil {
		return err
	}
	for _, space := range spaces {
		if err := s.repairSpace(&space); err != nil {
			return err
		}
	}
	if underived {
		return s.derive()
	}
	return nil
}

// repairEnds salvages a file that has damage in the pages to which appends write.
func (s *Store) repairEnds() error {
	if s.options.Shared != nil {
		return nil
	}
	torn, mended, err := inspectEnds(s.db)
	if err != nil || !torn && !mended {
		return err
	}
	return salvageLog(s.db, torn)
}

// inspectEnds reports whether the last page of the records or of a log is damaged, and whether the
// edge of a log's tree needed a correction, in which case its page may be damaged.
func inspectEnds(db *logdb.File) (torn, mended bool, _ error) {
	err := db.Read(func(tx kv.Tx) error {
		end, err := db.ExtentIn(tx)
		if err != nil {
			return err
		}
		torn = end.Torn || !logdb.SparesWhole(tx)
		logs, err := logtree.LoadAll(db.Path, tx)
		for i := range logs {
			torn = torn || logs[i].Torn
			mended = mended || len(logs[i].Mended) > 0
		}
		return err
	})
	return torn, mended, err
}

// salvageLog calls [logdb.File.Salvage] with the logs as their signed trees prove them.
func salvageLog(db *logdb.File, torn bool) error {
	return db.Salvage(torn, func(tx kv.Tx, add func(boltfile.Item) error) error {
		logs, err := logtree.LoadAll(db.Path, tx)
		for i := 0; i < len(logs) && err == nil; i++ {
			err = logs[i].Copy(db.Path, tx, add)
		}
		return err
	})
}

func (s *Store) repairSpace(space *logdb.Space) error {
	if err := space.Err(); err != nil {
		if s.options.acceptLoss == nil {
			return err
		}
		s.options.acceptLoss(fmt.Sprintf("a part of the state %q", space.Name))
	}
	s.logger.Warn("repairing damage in the node's state; check the disk", "space", space.Name,
		"values_lost", space.Lacking)
	return s.db.Write(space.Rewrite)
}

// deriveAtNextStart notes that the terms or the codes are damaged. If that fails, they are found again.
func (s *Store) deriveAtNextStart() {
	if s.db.Healthy() == nil {
		_ = s.db.Write(markUnderived)
	}
}

func markUnderived(tx kv.Tx) error {
	return tx.Bucket(dbfile.MetaBucket).Put(logdb.DeriveKey, []byte{1})
}

// derive makes the buckets of declarations and of codes again from the records.
func (s *Store) derive() error {
	s.logger.Warn("rebuilding the damaged lists of declarations and content codes; check the disk")
	end, err := s.db.Extent()
	for _, name := range [][]byte{logdb.DeclarationsBucket, logdb.CodesBucket} {
		for more := true; more && err == nil; {
			err = s.db.Write(func(tx kv.Tx) (err error) {
				more, err = logdb.DeleteKeys(tx.Bucket(name), deriveBatch)
				return errors.Join(err, tx.Bucket(name).SetSequence(0), markUnderived(tx))
			})
		}
	}
	for from := uint64(1); from <= end.Seq && err == nil; from += deriveBatch {
		err = s.db.Write(func(tx kv.Tx) error {
			t := &transaction{store: s, tx: tx}
			return s.db.EachRecord(tx, from, min(from+deriveBatch-1, end.Seq), t.derive)
		})
	}
	if err != nil {
		return err
	}
	s.saveDamaged() // neither bucket leads to a damaged record any more
	return s.db.Write(func(tx kv.Tx) error { return tx.Bucket(dbfile.MetaBucket).Delete(logdb.DeriveKey) })
}

func (t *transaction) derive(r *envelope.Decoded) error {
	if r.Damaged || r.Erased || !hasCodes(r.Kind) && !r.Kind.Declared() {
		return nil
	}
	parsed, err := protocol.ParseRecord(r.Kind, r.Raw)
	if err != nil {
		return t.store.db.Corrupt(r.Seq, err)
	}
	if code, ok := parsed.(*protocol.ContentCode); ok {
		return t.putCode(code, r.Seq, r.First.Log)
	}
	return t.putDeclaration(parsed.(protocol.Declaration), r.Seq)
}

// AcceptLoss gives up the damaged records and the damaged state of a store that is not open, and
// describes each thing that it has given up. The store then behaves as if it had never held them,
// although its logs keep their entries. Records that a damaged page only hides are kept. The errors are
// those of Open and Scrub.
func AcceptLoss(ctx context.Context, dir string, options Options) (lost []string, err error) {
	if options.Shared == nil {
		_, err := removeDamagedPages(filepath.Join(dir, logdb.Name))
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, err
		}
	}
	options.acceptLoss = func(what string) { lost = append(lost, what) }
	s, err := Open(dir, options)
	if err != nil {
		return lost, err
	}
	defer func() { err = errors.Join(err, s.Close()) }()
	if _, err := s.Scrub(ctx); err != nil {
		return lost, err
	}
	damaged := s.db.Damage.List()
	slices.Sort(damaged)
	for _, seq := range damaged {
		what := s.describeDamaged(seq)
		if err := s.giveUp(ctx, seq); err != nil {
			return lost, err
		}
		lost = append(lost, what)
	}
	return lost, s.db.SaveDamaged()
}

func (s *Store) describeDamaged(seq uint64) string {
	if was := s.db.Damage.Identity(seq); was != nil {
		return fmt.Sprintf("the %s record in entry %d of %s, which was logged at %s", was.Kind, was.Position.Index,
			was.Origin, time.UnixMilli(was.Position.Ingested).UTC().Format(time.RFC3339))
	}
	return fmt.Sprintf("record %d, whose kind is %s", seq, cmp.Or(s.db.Damage.Class(seq).Kind, "not known"))
}

// giveUp replaces a damaged record by the stub of a dropped claim, which every reader skips.
func (s *Store) giveUp(ctx context.Context, seq uint64) error {
	kind := s.db.Damage.Class(seq).Kind
	return s.mend(ctx, seq, &request{work: func(t *transaction) (refused, failed error) {
		if kind == protocol.KindClaim || kind == "" {
			t.statements++ // it no longer counts as a claim
		}
		return nil, t.rewrite(seq, envelope.Blank(s.db.IngestedUpTo(t.tx, seq), s.options.Now()))
	}})
}
