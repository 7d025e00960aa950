package store

import (
	"bytes"
	"context"
	"fmt"
	"iter"
	"slices"
	"time"

	"mirnode/protocol"
	"mirnode/store/internal/dbfile"
	"mirnode/store/internal/envelope"
	"mirnode/store/internal/logdb"
	"mirnode/store/kv"
)

// Declarations are rare, so their terms are written to log.db with the record itself. They need
// neither the index nor a flush, and every process on a database can read them at once.

// LoggedDeclaration is a declaration that is held, with its positions in logs.
type LoggedDeclaration struct {
	protocol.Declaration
	Seq        uint64    // see Record
	IngestedAt time.Time // when this node took it in
	Positions  []LogPosition
}

// putDeclaration writes the terms of a declaration that was just appended or mended.
func (t *transaction) putDeclaration(d protocol.Declaration, seq uint64) error {
	bucket := t.tx.Bucket(logdb.DeclarationsBucket)
	keys := logdb.TermKeys(d, seq)
	if seq <= t.store.lastSeq { // it was mended
		keys = slices.DeleteFunc(keys, func(key []byte) bool { return logdb.Has(bucket, key) })
		t.store.codes.keypoints.addMended(seq, d)
		t.store.codes.sound.addMended(seq, d)
	}
	if err := logdb.PutTerms(bucket, keys); err != nil {
		return err
	}
	t.learned = append(t.learned, d)
	if c, ok := d.(*protocol.Confirmation); ok {
		return t.noteConfirmation(c, seq)
	}
	return nil
}

// learnDeclaration has Options.Learned called with a record that was read, if it is a declaration.
func (t *transaction) learnDeclaration(r *envelope.Decoded) {
	if r.Kind.Declared() {
		t.learned, _ = appendLearned(t.learned, r) // it was parsed before it was stored
		t.note.Placed = append(t.note.Placed, r.Seq)
	}
}

// Declarations returns the declarations of a kind that have a term, in order of arrival: up to limit
// (1 to MaxLimit) of those after the Seq after, which is 0 for the first page. The term "" finds all
// of the kind. Damaged records are left out. Errors wrap ErrInvalid.
func (s *Store) Declarations(
	ctx context.Context, kind protocol.Kind, term string, after uint64, limit int,
) (found []LoggedDeclaration, err error) {
	if limit < 1 || limit > MaxLimit {
		return nil, fmt.Errorf("%w: the limit is %d, must be 1 to %d", ErrInvalid, limit, MaxLimit)
	}
	err = s.view(ctx, func(tx kv.Tx) (err error) {
		found, err = s.declarationsIn(tx, s.db.Records(tx), DeclarationQuery{kind, term, limit}, after)
		return err
	})
	return found, err
}

// DeclarationQuery selects the first Limit declarations of a kind that have a term.
type DeclarationQuery struct {
	Kind  protocol.Kind
	Term  string
	Limit int
}

// DeclarationsOf returns the results of several queries, one after the other, without damaged records.
// It is faster than [Store.Declarations], because it uses the views that look-ups keep open. Like a
// look-up, it therefore fails while the index is being rebuilt.
func (s *Store) DeclarationsOf(ctx context.Context, queries []DeclarationQuery) (all []LoggedDeclaration, err error) {
	r, err := s.read(ctx)
	if err != nil {
		return nil, err
	}
	defer r.end(&err)
	for _, q := range queries {
		found, err := s.declarationsIn(r.db, r.records, q, 0)
		if err != nil {
			return nil, err
		}
		all = append(all, found...)
	}
	return all, nil
}

// declarationsIn returns the declarations that a query selects among those after a Seq.
func (s *Store) declarationsIn(
	tx kv.Tx, records *logdb.Cursor, q DeclarationQuery, after uint64,
) (found []LoggedDeclaration, _ error) {
	for seq := range withTerm(tx, q, after) {
		if len(found) >= q.Limit {
			break
		}
		d, err := s.declarationAt(tx, records, seq)
		// Records of which nothing was left may have changed places when they were mended.
		if d != nil && d.Kind() == q.Kind && (q.Term == "" || slices.Contains(d.Terms(), q.Term)) {
			found = append(found, *d)
		} else if err != nil && s.db.PassOver(err) != nil {
			return found, err
		}
	}
	return found, nil
}

// withTerm yields the sequences after a Seq that are filed under a query's kind and term.
func withTerm(tx kv.Tx, q DeclarationQuery, after uint64) iter.Seq[uint64] {
	return func(yield func(uint64) bool) {
		prefix := logdb.TermPrefix(q.Kind, q.Term)
		cursor := tx.Bucket(logdb.DeclarationsBucket).Cursor()
		k, _ := cursor.Seek(append(prefix, dbfile.Number(after+1)...))
		for len(k) == len(prefix)+8 && bytes.HasPrefix(k, prefix) && yield(beUint64(k[len(prefix):])) {
			k, _ = cursor.Next()
		}
	}
}

// AttachedSigner says who signed a detail code or an attachment, and where it is logged.
type AttachedSigner struct {
	Seq                    uint64 // see Record
	Issuer, KeyFingerprint string
	Positions              []LogPosition
}

// AttachedSigners is [Store.Declarations] for the detail codes or attachments of an assertion, whose ID is
// the query's term. It parses none of them, and is for callers that do not need their data.
func (s *Store) AttachedSigners(ctx context.Context, q DeclarationQuery) (found []AttachedSigner, err error) {
	r, err := s.read(ctx)
	if err != nil {
		return nil, err
	}
	defer r.end(&err)
	for seq := range withTerm(r.db, q, 0) {
		if len(found) >= q.Limit {
			break
		}
		var held envelope.Decoded
		if err = r.records.Read(&held, seq, false); err == nil {
			err = s.complete(&held, r.db)
		}
		if err != nil && s.db.PassOver(err) != nil {
			return nil, err
		}
		assertion, issuer, key := envelope.AttachedSigner(&held.Record)
		if err == nil && held.Kind == q.Kind && string(assertion) == q.Term {
			found = append(found, AttachedSigner{seq, string(issuer), string(key), held.Positions})
		}
	}
	return found, nil
}

// declarationAt reads a declaration. It returns nil for one that was erased.
func (s *Store) declarationAt(tx kv.Tx, records *logdb.Cursor, seq uint64) (*LoggedDeclaration, error) {
	r, err := records.Record(seq)
	if err != nil || r.Erased || !r.Kind.Declared() {
		return nil, err
	}
	d, err := protocol.ParseDeclaration(r.Kind, r.Raw)
	if err != nil {
		return nil, s.db.Corrupt(seq, err)
	}
	if err := s.complete(&r, tx); err != nil {
		return nil, err
	}
	return &LoggedDeclaration{Declaration: d, Seq: seq, IngestedAt: r.IngestedAt, Positions: r.Positions}, nil
}

// EachDeclaration passes all declarations of a kind to visit, in order of arrival, until visit
// returns an error. visit may call the store.
func (s *Store) EachDeclaration(ctx context.Context, kind protocol.Kind, visit func(LoggedDeclaration) error) error {
	for after := uint64(0); ; {
		page, err := s.Declarations(ctx, kind, "", after, MaxLimit)
		if err != nil {
			return err
		}
		for _, d := range page {
			if err := visit(d); err != nil {
				return err
			}
			after = d.Seq
		}
		if len(page) < MaxLimit {
			return nil
		}
	}
}
